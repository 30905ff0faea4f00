/* SPDX-License-Identifier: GPL-2.0 */
/*
 * As much of the kernel as kmod/disk uses, for one thread of userspace.  Included before all
 * else; the kernel's own headers are empty here (Makefile).
 */
#ifndef _TESTS_DISK_KERNEL_H
#define _TESTS_DISK_KERNEL_H

#include <assert.h>
#include <errno.h>

#include "../../../kmod/core/port.h"
#include "../user/linux/gfp.h"
#include "../user/linux/refcount.h"

struct list_head {
	struct list_head *next, *prev;
};

/* Memory: only lazy buffers and chunks of the index can fail, while this is set. */
extern bool allocations_fail;
/* While this is set, kvcalloc() fails. */
extern bool arrays_fail;
/* While this is set, only the reserves are left. */
extern bool memory_is_low;
/* While this is set, clean pages fill the memory.  PF_MEMALLOC prevents their reclaim. */
extern bool memory_is_cached;

extern struct task_struct {
	unsigned long flags;
} the_task;

#define current				(&the_task)
#define PF_MEMALLOC			1
#define PF_MEMALLOC_NOIO		2
#define current_restore_flags(old, mask) \
	(current->flags ^= (current->flags ^ (old)) & (mask))

#define GFP_NOIO			0
#define __GFP_NORETRY			0
#define __GFP_NOWARN			0
#define __GFP_NOMEMALLOC		1
#define __GFP_ZERO			0
#define GFP_KERNEL_ACCOUNT		0
#define vmalloc(size)			malloc(size)
#define vzalloc(size)			calloc(1, size)
/* Recent kernels warn of this flag. */
#define __vmalloc(size, gfp) \
	(assert(!((gfp) & __GFP_NOMEMALLOC)), allocations_fail ? NULL : calloc(1, size))
#define only_reserves_are_left() \
	(memory_is_low || (memory_is_cached && (current->flags & PF_MEMALLOC)))
#define __get_free_page(gfp)		(!(only_reserves_are_left() && ((gfp) & __GFP_NOMEMALLOC)))
#define free_page(page)			((void)(page))
#define kcalloc(count, size, gfp)	(allocations_fail ? NULL : calloc(count, size))
#define kzalloc(size, gfp)		calloc(1, size)
#define kvmalloc(size, gfp)		malloc(size)
#define kvzalloc(size, gfp)		calloc(1, size)
#define kvcalloc(count, size, gfp)	(arrays_fail ? NULL : calloc(count, size))
#define kstrdup(text, gfp)		strdup(text)
#define vfree(memory)			free(memory)
#define kfree(memory)			free(memory)
#define kvfree(memory)			free((void *)(memory))
#define memalloc_noio_save()		0
#define memalloc_noio_restore(flags)	((void)(flags))
#define swap(a, b) \
	({ __auto_type a_ = &(a); __auto_type b_ = &(b); void *c_ = *a_; *a_ = *b_; *b_ = c_; })
#define ERR_PTR(error)			((void *)(long)(error))
#define container_of(at, type, member)	((type *)((char *)(at) - offsetof(type, member)))

/* Locks: who takes one twice, or gives back what he has not, is caught. */
struct mutex {
	bool held;
};

typedef struct mutex spinlock_t;

#define mutex_init(lock)		((lock)->held = false)
#define mutex_lock(lock)		(assert(!(lock)->held), (lock)->held = true)
#define mutex_trylock(lock)		(!__sync_lock_test_and_set(&(lock)->held, true))
#define mutex_unlock(lock)		(assert((lock)->held), (lock)->held = false)
#define lockdep_assert_held(lock)	assert((lock)->held)
#define spin_lock_init(lock)		mutex_init(lock)
#define spin_lock(lock)			mutex_lock(lock)
#define spin_unlock(lock)		mutex_unlock(lock)
#define spin_lock_irq(lock)		mutex_lock(lock)
#define spin_unlock_irq(lock)		mutex_unlock(lock)
#define spin_lock_irqsave(lock, flags)	((flags) = 0, mutex_lock(lock))
#define spin_unlock_irqrestore(lock, flags) ((void)(flags), mutex_unlock(lock))

/* One thread: all is in order, and nothing is waited for. */
typedef struct {
	int counter;
} atomic_t;

struct completion {
	bool done;
};

#define READ_ONCE(from)			(from)
/* These tests have one thread. */
#define data_race(expression)		(expression)
#define WRITE_ONCE(to, value)		((to) = (value))
#define smp_load_acquire(from)		(*(from))
#define smp_store_release(to, value)	(*(to) = (value))
#define atomic_set(atomic, value)	((atomic)->counter = (value))
#define atomic_inc(atomic)		((atomic)->counter++)
#define atomic_dec_and_test(atomic)	(!--(atomic)->counter)
#define init_completion(completion)	((completion)->done = false)
#define complete(ended)			(((struct completion *)(ended))->done = true)
#define wait_for_completion(completion)	assert((completion)->done)
#define wait_for_completion_io(ended)	(disk_finish_reads(), wait_for_completion(ended))
#define completion_done(completion)	((completion)->done)
#define cond_resched()			((void)0)
#define schedule_timeout_idle(jiffies)	0

/* Time passes only while a batch is written, or if a test advances it. */
extern u64 disk_now_us;

#define HZ				100
#define USEC_PER_MSEC			1000u
#define USEC_PER_SEC			1000000u
#define jiffies				((unsigned long)(disk_now_us / (USEC_PER_SEC / HZ)))
#define msecs_to_jiffies(ms)		(ms)
#define time_before(a, b)		((a) < (b))
#define ktime_get()			disk_now_us
#define ktime_to_us(time)		((u64)(time))

/* Numbers and bits */
#define U32_MAX				(~0u)
#define U64_MAX				(~0ull)
#define SZ_128K				(128u << 10)
#define SZ_1M				(1u << 20)
#define min(a, b) \
	({ typeof(a) a_ = (a); typeof(b) b_ = (b); a_ < b_ ? a_ : b_; })
#define max(a, b) \
	({ typeof(a) a_ = (a); typeof(b) b_ = (b); a_ > b_ ? a_ : b_; })
#define min3(a, b, c)			min(min(a, b), c)
#define min_t(type, a, b)		min((type)(a), (type)(b))
#define max_t(type, a, b)		max((type)(a), (type)(b))
#define round_down(a, b)		((a) & ~((__typeof__(a))(b) - 1))
#define div_u64(a, b)			((u64)(a) / (b))
#define div64_u64(a, b)			((u64)(a) / (b))
#define hweight64(word)			__builtin_popcountll(word)
#define BITS_TO_LONGS(bits)		(((bits) + 63) / 64)
#define BUILD_BUG_ON(condition)		_Static_assert(!(condition), #condition)

static inline bool test_bit(u64 bit, const unsigned long *map)
{
	return map[bit / 64] >> bit % 64 & 1;
}

static inline void assign_bit(u64 bit, unsigned long *map, bool on)
{
	map[bit / 64] = (map[bit / 64] & ~(1ul << bit % 64)) | (unsigned long)on << bit % 64;
}

/* Messages: all are kept for disk_logged(), and errors are also printed. */
struct nlattr;

struct netlink_ext_ack {
	const char *_msg;
};

#define __printf(text, values)		__attribute__((format(printf, text, values)))
#define scnprintf(...)			snprintf(__VA_ARGS__)
#define pr_err(...)			disk_log(true, __VA_ARGS__)
#define pr_err_ratelimited(...)		pr_err(__VA_ARGS__)
#define pr_warn(...)			disk_log(false, __VA_ARGS__)
#define pr_warn_ratelimited(...)	pr_warn(__VA_ARGS__)
#define pr_notice(...)			pr_warn(__VA_ARGS__)
#define pr_info(...)			pr_warn(__VA_ARGS__)
#define NL_SET_ERR_MSG(extack, text)	((void)(extack), pr_err("%s\n", text))
#define WARN_ON_ONCE(condition) \
	({ bool on_ = (condition); on_ && port_violated(#condition); })
#define trace_paxos_journal_write(...)	((void)0)
#define trace_paxos_journal_written(...) ((void)0)
#define trace_paxos_recovery(...)	((void)0)

__printf(2, 3) void disk_log(bool error, const char *format, ...);

/* Block devices: submit_bio() and the rest are in device.c. */
typedef unsigned int blk_opf_t;

#define SECTOR_SHIFT			9
#define REQ_OP_READ			0
#define REQ_OP_WRITE			1
#define REQ_SYNC			0
#define REQ_IDLE			0
#define REQ_FUA				0
#define REQ_PREFLUSH			0
#define bdev_is_zoned(bdev)		false
#define vmalloc_to_page(memory)		(memory)
#define offset_in_page(memory)		0
#define blk_status_to_errno(status)	(status)

struct bio_vec {
	void *bv_page;
	unsigned int bv_len, bv_offset;
};

struct bio {
	void *bi_bdev;
	const struct bio_vec *bi_io_vec;
	unsigned short bi_vcnt;
	struct {
		u64 bi_sector;
		unsigned int bi_size;
	} bi_iter;
	void (*bi_end_io)(struct bio *bio);
	void *bi_private;
	int bi_status;
	blk_opf_t bi_opf;
	void *buffer;			/* of a read */
};

static inline void bio_init(struct bio *bio, void *bdev, const struct bio_vec *vecs,
			    unsigned short count, blk_opf_t flags)
{
	*bio = (struct bio) { .bi_bdev = bdev, .bi_io_vec = vecs, .bi_opf = flags };
}

static inline void bio_uninit(struct bio *bio)
{
}

static inline void bio_io_error(struct bio *bio)
{
	bio->bi_status = -EIO;
	bio->bi_end_io(bio);
}

void submit_bio(struct bio *bio);
void disk_finish_reads(void);

#endif /* _TESTS_DISK_KERNEL_H */
