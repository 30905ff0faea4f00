/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Background disk work of a group: building tables, writing superblocks, and collecting the slots
 * that readers found corrupt.
 */
#ifndef _PAXOS_DISKWORK_H
#define _PAXOS_DISKWORK_H

#include <linux/spinlock.h>
#include <linux/workqueue.h>

#include "../core/effects.h"
#include "../disk/log.h"
#include "../lazy.h"

struct paxos_group;

/* Tracks the ownership of data that the engine hands to a work item. */
enum paxos_work_state {
	PAXOS_WORK_IDLE,
	PAXOS_WORK_QUEUED,		/* the work item owns the data */
	PAXOS_WORK_DONE,		/* the engine owns the data again, with the result */
};

struct paxos_diskwork {
	struct work_struct table_work;
	struct work_struct super_work;

	/* Used only by the engine thread. */
	struct paxos_lazy tables;	/* holds @table and @checkpoint */
	u64 free_idle_us;		/* when paxos_diskwork_free_idle() is due */
	bool reserved;			/* pins.storage as of that function's last pass */

	/*
	 * Owned by the engine, except that table_work owns @table and @table_error while
	 * @table_state is PAXOS_WORK_QUEUED.
	 */
	enum paxos_work_state table_state;
	u64 table_slot;			/* the slot at which @table is wanted */
	struct paxos_table *table;
	int table_error;
	u64 table_retry_us;		/* when to retry a build that met a corrupt slot */

	/*
	 * Owned by the engine.  No table can be rebuilt across a corrupt record, so when one is
	 * found, the replica's table is saved here.  Trims through its slot or later start from it.
	 */
	struct paxos_table *checkpoint;

	/* The corrupt slot at which the last build stopped; 0: none.  Read without a lock. */
	u64 missing_slot;

	/* Requests from the engine to super_work, and their results. */
	enum paxos_work_state forget_state;	/* rule 7; never returns to idle */
	int forget_error;		/* valid once @forget_state is PAXOS_WORK_DONE */
	u64 trimmed;			/* trim point to write; 0: none */
	u8 log_format;			/* log format version to write */

	spinlock_t lock;		/* protects the fields below; process context */
	u32 lost_count;
	u64 lost[PAXOS_LOST_MAX];	/* slots that readers found corrupt */
};

void paxos_diskwork_init(struct paxos_diskwork *diskwork);
void paxos_diskwork_exit(struct paxos_diskwork *diskwork);
bool paxos_diskwork_writing(struct paxos_diskwork *diskwork);
void paxos_diskwork_stop(struct paxos_diskwork *diskwork);

void paxos_diskwork_attach(struct paxos_group *group);
void paxos_diskwork_add_lost(struct paxos_diskwork *diskwork, u64 slot);

/* The corrupt slot whose repair a trim is waiting for; 0: none. */
static inline u64 paxos_diskwork_missing_slot(const struct paxos_diskwork *diskwork)
{
	return READ_ONCE(diskwork->missing_slot);
}

/* Called by the engine. */
void paxos_diskwork_free_idle(struct paxos_group *group);
bool paxos_diskwork_take_lost(struct paxos_diskwork *diskwork, u64 *slot);
const struct paxos_table *paxos_diskwork_table(struct paxos_group *group, u64 slot,
					       bool await_repair);
void paxos_diskwork_table_done(struct paxos_group *group);
void paxos_diskwork_forget(struct paxos_group *group);
void paxos_diskwork_trimmed(struct paxos_group *group, u64 slot);
void paxos_diskwork_set_format(struct paxos_group *group, u8 log_format);

/*
 * If the last build stopped at a corrupt record, the lowest slot after it through which a trim can
 * succeed; otherwise 0.
 */
static inline u64 paxos_diskwork_checkpoint(const struct paxos_diskwork *diskwork)
{
	return paxos_diskwork_missing_slot(diskwork) ? diskwork->checkpoint->slot : 0;
}

/*
 * Rule 7: true while the loss of durable state is being recorded in the superblock, or if recording
 * it failed.  The node must then send nothing and write no batch.
 */
static inline bool paxos_diskwork_hold(const struct paxos_diskwork *diskwork)
{
	/* Pairs with write_forgotten(). */
	switch (smp_load_acquire(&diskwork->forget_state)) {
	case PAXOS_WORK_IDLE:
		return false;
	case PAXOS_WORK_QUEUED:
		return true;
	default:
		return diskwork->forget_error;
	}
}

#endif /* _PAXOS_DISKWORK_H */
