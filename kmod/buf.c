// SPDX-License-Identifier: GPL-2.0
/*
 * Allocation of the buffers of buf.h, and a cache of large ones.
 *
 * A reference may be taken in any context.  It must be dropped in process context, because a large
 * buffer may come from vmalloc() or return to the cache.  The exception is a buffer that was
 * allocated with flags that forbid blocking, which does neither.
 *
 * Some kernels, such as Debian's, zero every allocation (init_on_alloc).  For a large value that
 * takes as long as two copies, so some freed large buffers are cached as spares.  Buffers that are
 * charged to a memory cgroup are not cached, and none are with KASAN, which must be able to detect
 * a use after free.
 */
#include <linux/cpumask.h>
#include <linux/log2.h>
#include <linux/mm.h>
#include <linux/sched.h>
#include <linux/slab.h>
#include <linux/spinlock.h>
#include <linux/vmalloc.h>

#include "buf.h"
#include "container.h"
#include "core/format/message.h"

#define SPARE_SIZES	DIV_ROUND_UP(PAXOS_MESSAGE_MAX, PAGE_SIZE)	/* 1 page, 2 pages, ... */
#define SPARE_PER_CPU	16u	/* spares of each size for each online CPU, */
#define SPARE_MAX	64u	/* and in all */

static struct {
	spinlock_t lock;		/* process context */
	u32 users;
	u32 limit;			/* of each @count; 0 without users */
	u32 count[SPARE_SIZES];
	struct paxos_buf *buf[SPARE_SIZES][SPARE_MAX];
} spares = { .lock = __SPIN_LOCK_UNLOCKED(spares.lock) };

static noinline void *alloc_large(size_t size, gfp_t gfp)
{
	unsigned long before = current->flags;
	void *memory = NULL;

	if (is_power_of_2(PAGE_ALIGN(size)))
		memory = kmalloc(size, (gfp | __GFP_NOWARN) & ~(__GFP_RECLAIM | __GFP_NOFAIL));
	if (memory)
		return memory;
	/* vmalloc honors these two only as a scope. */
	current->flags |= (gfp & __GFP_FS ? 0 : PF_MEMALLOC_NOIO) |
			  (gfp & __GFP_MEMALLOC ? PF_MEMALLOC : 0);
	memory = __vmalloc(size, gfp & (GFP_KERNEL_ACCOUNT | __GFP_ZERO | __GFP_NORETRY |
					__GFP_NOWARN));
	current_restore_flags(before, PF_MEMALLOC_NOIO | PF_MEMALLOC);
	return memory;
}

/*
 * Like kvmalloc(), which rounds a large @size up to a power of two, and before Linux 5.17 needs
 * contiguous pages unless @gfp is GFP_KERNEL.  This does neither, if @gfp allows blocking.
 */
void *paxos_kvmalloc(size_t size, gfp_t gfp)
{
	if (!gfpflags_allow_blocking(gfp))
		return kmalloc(size, gfp | __GFP_NOWARN);
	return size > PAGE_SIZE ? alloc_large(size, gfp) : kmalloc(size, gfp);
}

static struct paxos_buf *take_spare(u32 class)
{
	struct paxos_buf *buf = NULL;

	spin_lock(&spares.lock);
	if (spares.count[class])
		buf = spares.buf[class][--spares.count[class]];
	spin_unlock(&spares.lock);
	return buf;
}

static bool keep_spare(struct paxos_buf *buf, u32 class)
{
	bool kept;

	spin_lock(&spares.lock);
	kept = spares.count[class] < spares.limit;
	if (kept)
		spares.buf[class][spares.count[class]++] = buf;
	spin_unlock(&spares.lock);
	return kept;
}

struct paxos_buf *paxos_buf_alloc(size_t length, gfp_t gfp)
{
	/*
	 * Allocate large data separately.  Its size is often a power of two, so adding the header
	 * would take another page.
	 */
	bool separate = sizeof(struct paxos_buf) + length > PAGE_SIZE;
	u32 class = (length - 1) / PAGE_SIZE;
	bool spare = separate && class < SPARE_SIZES && gfpflags_allow_blocking(gfp) &&
		     !(gfp & __GFP_ACCOUNT) && !IS_ENABLED(CONFIG_KASAN);
	struct paxos_buf *buf = spare ? take_spare(class) : NULL;

	if (buf)
		goto out;
	buf = paxos_kvmalloc(sizeof(*buf) + (separate ? 0 : length), gfp);
	if (!buf)
		return NULL;
	buf->spare = spare ? class + 1 : 0;
	buf->data = (u8 *)(buf + 1);
	if (separate)
		buf->data = paxos_kvmalloc(spare ? PAGE_ALIGN(length) : length, gfp);
	if (!buf->data) {
		kfree(buf);
		return NULL;
	}
out:
	refcount_set(&buf->refs, 1);
	buf->length = length;
	return buf;
}

/*
 * Allocate a buffer that belongs to the group, and is charged to its container if it has one.
 * Writeback may depend on the group, so this never waits for I/O.
 */
struct paxos_buf *paxos_buf_new(u32 length)
{
	return paxos_buf_alloc(length, GFP_NOIO | __GFP_NOWARN | paxos_container_current_gfp());
}

u8 *paxos_buf_data(struct paxos_buf *buf)
{
	return buf->data;
}

static bool has_separate_data(const struct paxos_buf *buf)
{
	return buf->data != (const u8 *)(buf + 1);
}

/* The memory that @buf occupies, with the allocator's rounding. */
static u32 footprint(const struct paxos_buf *buf)
{
	if (has_separate_data(buf))
		return sizeof(*buf) + PAGE_ALIGN((u32)buf->length);
	return roundup_pow_of_two(sizeof(*buf) + buf->length);
}

static void free_buf(struct paxos_buf *buf)
{
	if (has_separate_data(buf))
		kvfree(buf->data);
	kfree(buf);
}

/* Called when the last reference is dropped. */
void paxos_buf_free(struct paxos_buf *buf)
{
	if (!buf->spare || !keep_spare(buf, buf->spare - 1))
		free_buf(buf);
}

/**
 * paxos_pool_take() - allocate from a pool
 * @pool: zeroed except for its @gfp, before the first call
 * @size: bytes
 * @expected: how many allocations of about this size are to come, including this one
 * @buf: set to the buffer that holds the memory, with a reference for the caller
 *
 * Return: the memory, aligned to 8 bytes, or NULL.
 */
void *paxos_pool_take(struct paxos_pool *pool, u32 size, u32 expected, struct paxos_buf **buf)
{
	u32 fit;

	size = ALIGN(size, sizeof(u64));
	if (!pool->buf || size > pool->buf->length - pool->used) {
		fit = (PAGE_SIZE - sizeof(struct paxos_buf)) / size;
		paxos_buf_put(pool->buf);
		pool->buf = paxos_buf_alloc(max(min(expected, fit), 1u) * size, pool->gfp);
		pool->used = 0;
		if (!pool->buf)
			return NULL;
		pool->footprint += footprint(pool->buf);
	}
	refcount_inc(&pool->buf->refs);
	*buf = pool->buf;
	pool->used += size;
	return pool->buf->data + pool->used - size;
}

/*
 * Release the pool's current buffer, so that later allocations do not share it.  Each allocation
 * stays valid until its own reference is dropped.
 */
void paxos_pool_end(struct paxos_pool *pool)
{
	paxos_buf_put(pool->buf);
	pool->buf = NULL;
}

/* Enable the cache until the matching paxos_spares_end().  Each group is one user. */
void paxos_spares_begin(void)
{
	spin_lock(&spares.lock);
	spares.users++;
	spares.limit = min(SPARE_PER_CPU * num_online_cpus(), SPARE_MAX);
	spin_unlock(&spares.lock);
}

/* The last user empties the cache. */
void paxos_spares_end(void)
{
	struct paxos_buf *buf;
	u32 class;
	bool last;

	spin_lock(&spares.lock);
	last = !--spares.users;
	if (last)
		spares.limit = 0;
	spin_unlock(&spares.lock);
	for (class = 0; last && class < SPARE_SIZES; class++)
		while ((buf = take_spare(class)))
			free_buf(buf);
}
