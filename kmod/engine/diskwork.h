/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Chores: what a group does now and then that waits for the disk, in work items:
 * tables at new trim points, and superblocks.  And what readers of the disk found
 * out, for the engine.
 */
#ifndef _PAXOS_DISKWORK_H
#define _PAXOS_DISKWORK_H

#include <linux/spinlock.h>
#include <linux/workqueue.h>

#include "../core/effects.h"
#include "../disk/log.h"
#include "../lazy.h"

struct paxos_group;

enum paxos_work_state {
	PAXOS_WORK_IDLE,
	PAXOS_WORK_QUEUED,		/* the work item has it */
	PAXOS_WORK_DONE,		/* the engine has it again */
};

struct paxos_diskwork {
	struct work_struct table_work;
	struct work_struct super_work;

	/* The engine's. */
	struct paxos_lazy tables;	/* holds @table and @checkpoint */
	u64 free_idle_us;			/* when paxos_diskwork_free_idle() is due */
	bool reserved;			/* it has seen that the group backs storage */

	/* The engine's, but the table and its error while asked. */
	enum paxos_work_state table_state;
	u64 table_slot;
	struct paxos_table *table;
	int table_error;
	u64 table_retry_us;		/* if it lacks a slot: when to look whether that has come */

	/*
	 * The engine's.  No table can be rebuilt across a corrupt record, so when one is found,
	 * the replica's table is saved here.  Trims through its slot or later start from it.
	 */
	struct paxos_table *checkpoint;

	u64 missing_slot;		/* slot that is lost here, for anybody; 0: none */

	/* From the engine to the work item and back. */
	enum paxos_work_state forget_state;	/* rule 7; final */
	int forget_error;		/* valid when done */
	u64 trimmed;			/* to be written; 0: nothing */
	u8 log_format;			/* version that the superblock is to bear */

	spinlock_t lock;		/* of what follows; process context */
	u32 lost_count;
	u64 lost[PAXOS_LOST_MAX];	/* slots whose value a reader found lost */
};

void paxos_diskwork_init(struct paxos_diskwork *diskwork);
void paxos_diskwork_exit(struct paxos_diskwork *diskwork);
bool paxos_diskwork_writing(struct paxos_diskwork *diskwork);
void paxos_diskwork_stop(struct paxos_diskwork *diskwork);

void paxos_diskwork_attach(struct paxos_group *group);
void paxos_diskwork_add_lost(struct paxos_diskwork *diskwork, u64 slot);

/* The slot that a trim waits for, since it is lost here; 0: none. */
static inline u64 paxos_diskwork_missing_slot(const struct paxos_diskwork *diskwork)
{
	return READ_ONCE(diskwork->missing_slot);
}

/* The engine. */
void paxos_diskwork_free_idle(struct paxos_group *group);
bool paxos_diskwork_take_lost(struct paxos_diskwork *diskwork, u64 *slot);
const struct paxos_table *paxos_diskwork_table(struct paxos_group *group, u64 slot,
					       bool await_repair);
void paxos_diskwork_table_done(struct paxos_group *group);
void paxos_diskwork_forget(struct paxos_group *group);
void paxos_diskwork_trimmed(struct paxos_group *group, u64 slot);
void paxos_diskwork_set_format(struct paxos_group *group, u8 log_format);

/* If the last trim met a corrupt record, the first slot after it that works; otherwise 0. */
static inline u64 paxos_diskwork_checkpoint(const struct paxos_diskwork *diskwork)
{
	return paxos_diskwork_missing_slot(diskwork) ? diskwork->checkpoint->slot : 0;
}

/*
 * Rule 7: is this node about to write down that it has forgotten, or did that fail?
 * Until then it says nothing, and writes nothing else.
 */
static inline bool paxos_diskwork_hold(const struct paxos_diskwork *diskwork)
{
	/* Pairs with super_work(). */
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
