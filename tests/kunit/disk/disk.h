/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Disks in memory, below the nodes of tests/kunit/fixture.h, whose journals are kmod/disk's.
 *
 * The power of a node may go with one of its next writes.  The lab does not notice: what its
 * disk says from then on is in vain, until the test starts the node again.
 */
#ifndef _TESTS_DISK_H
#define _TESTS_DISK_H

#include "../fixture.h"
#include "../../../kmod/buf.h"
#include "../../../kmod/disk/log.h"
#include "../../../kmod/disk/private.h"
#include "../../../kmod/status/stats.h"

#define DISK_SIZE	((u64)PAXOS_DEVICE_MIN)

struct disk {
	u8 *memory;			/* DISK_SIZE */
	struct paxos_journal *journal;	/* NULL: the node is down */
	struct paxos_log *log;
	struct paxos_stats stats;

	bool late;			/* superblocks of trims and large batches must wait */
	u64 trimmed;			/* of which one waits; 0: none */

	u32 batches, supers;		/* writes until the power goes; 0: it stays */
	u32 torn;			/* which sectors of that write came: bits, over and over */
	bool off;
	u64 unreadable;			/* a block that fails until it is written; 0: none */
	/*
	 * If this is set, @memory is a cache in front of it.  The write that @batches or @supers
	 * selects then fails: it is torn here, but complete in the cache.
	 */
	u8 *medium;
	bool may_fail;			/* a start may fail, and sets @start_error */
	int start_error;
	u32 postponed;			/* writes that had to wait for memory */
	u32 latency_us;			/* of each batch that the engine writes */
	u32 bytes_per_ms;		/* the bandwidth for those batches; 0: unlimited */
	u32 largest;			/* of those batches, bytes */
	u64 read_bytes;			/* by the streams */

	struct lab *lab;
	void (*meanwhile)(struct lab *lab);	/* while the next slot is read back */
};

extern struct disk disks[NODES_MAX];
extern u32 reads_in_flight;

/* Bytes of the ring that are free. */
static inline u64 disk_left(u8 node)
{
	const struct paxos_journal *journal = disks[node].journal;

	return paxos_journal_size(journal) - paxos_journal_used(journal);
}

/* The number of streams that have buffers. */
static inline u32 disk_streams(u8 node)
{
	u32 count = 0, i;

	for (i = 0; i < PAXOS_STREAMS; i++)
		count += !!disks[node].journal->archive.stream[i].buffers.memory;
	return count;
}

/* shell.c */
int disk_lab_init(struct kunit *test);
void disk_lab_exit(struct kunit *test);
bool disk_logged(const char *text);
void disk_write_late(struct lab *lab, u8 node);
void disk_trim(struct lab *lab, u8 node, u64 slot);

/* voter.c: A is the one replica. */
u64 voter_ballot(const struct lab *lab);
void voter_write(struct lab *lab);
void voter_tick(struct lab *lab, u32 ms);
bool voter_barrier(struct lab *lab);
bool voter_accept(struct lab *lab, u64 ballot, u64 slot, const char *text);
void voter_chosen(struct lab *lab, u64 ballot, u64 slot);

/* bulk.c: B sends values to A. */
#define BULK_FULL	PAXOS_BATCH_RECORDS_MAX	/* as many values as fit in a batch */

extern struct bulk {
	u64 ballot;
	u32 length;			/* of each value */
	u64 sent, acknowledged;		/* the highest such slots */
	u64 address;			/* of the last batch */
	u32 bytes;
} bulk;

struct lab *bulk_start(struct kunit *test, u32 format, u32 length);
void bulk_accept(struct lab *lab, u32 count, bool chosen);
void bulk_write(struct lab *lab, u32 count, bool chosen);
void bulk_grow(struct lab *lab);
void bulk_expect(struct lab *lab, u64 from, u64 through);
void bulk_restart(struct lab *lab);
void bulk_trim(struct lab *lab);

#define DISK_SUITE(what, cases)						\
	static struct kunit_suite what##_suite = {			\
		.name = "disk_" #what,					\
		.init = disk_lab_init,					\
		.exit = disk_lab_exit,					\
		.test_cases = cases,					\
	};								\
	kunit_test_suite(what##_suite)

#endif /* _TESTS_DISK_H */
