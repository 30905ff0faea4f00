/* SPDX-License-Identifier: GPL-2.0 */
/* The replica's view of its journal: which of its records are durable. */
#ifndef _PAXOS_CORE_DURABLE_H
#define _PAXOS_CORE_DURABLE_H

#include "../replica.h"

/*
 * A number that only grows, and whose changes are written to the journal.  Under steady load, the
 * batch being filled holds a new value while the batch with the previous one is still in flight.
 * Both are tracked, or the durable value would never advance.
 *
 * Once the replica has started, @durable <= @value and @previous <= @value.
 */
struct paxos_durable_value {
	u64 value;			/* the current value, which may not be durable yet */
	u64 lsn;			/* the batch that holds @value */
	u64 previous;			/* the last value in a batch before @lsn */
	u64 previous_lsn;		/* the batch that holds @previous */
	u64 durable;			/* the highest value known to be durable */
};

/* Batch @lsn holds the new @value. */
static inline void paxos_durable_set(struct paxos_durable_value *v, u64 value, u64 lsn)
{
	if (v->lsn < lsn) {
		v->previous = v->value;
		v->previous_lsn = v->lsn;
	}
	v->value = value;
	v->lsn = lsn;
}

/* All batches through @durable_lsn are durable. */
static inline void paxos_durable_advance(struct paxos_durable_value *v, u64 durable_lsn)
{
	if (v->lsn <= durable_lsn)
		v->durable = v->value;
	else if (v->previous_lsn <= durable_lsn)
		v->durable = port_max(v->durable, v->previous);
}

/* Written by durable.c and slots.c. */
struct paxos_journal_state {
	u64 durable_lsn;		/* all batches through this one are durable; only grows */
	bool lsn_known;			/* @durable_lsn includes the replayed batches */
	u64 awaited_lsn;		/* the newest urgent batch */
	/* While @awaited_lsn > @durable_lsn: no write has completed since this time. */
	u64 waiting_us;
	/* The commit index as recorded in the journal.  It is at most the replica's @commit. */
	struct paxos_durable_value commit;
	u16 fault;			/* see paxos_replica_set_disk_fault() */
	bool low;			/* only the space reserved for a trim is left (record.h) */
	u8 log_format;			/* the newest format that a recorded entry switches to */
};

/* durable.c */
void paxos_durable_begin(struct paxos_replica *r, const struct paxos_effects *fx);
void paxos_durable_flush(struct paxos_replica *r, const struct paxos_effects *fx);
void paxos_durable_written(struct paxos_replica *r, u64 lsn);
void paxos_note_commit_recorded(struct paxos_replica *r, u64 slot, u64 lsn);
void paxos_note_commit_restored(struct paxos_replica *r, u64 slot);

#endif /* _PAXOS_CORE_DURABLE_H */
