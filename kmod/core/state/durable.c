// SPDX-License-Identifier: GPL-2.0
/*
 * Tracking which journal batches are durable, and how long the replica has waited for the disk.
 *
 * This file maintains struct paxos_journal_state.  It runs at the start of each step and flush, at
 * the end of each flush, for PAXOS_EVENT_WRITTEN, and whenever the commit index is recorded.
 */
#include "state.h"

/* Copy the journal state that the caller passes in @fx, at the start of each step and flush. */
void paxos_durable_begin(struct paxos_replica *r, const struct paxos_effects *fx)
{
	r->journal.low = fx->journal_low;
	if (r->journal.lsn_known || r->restoring)
		return;
	/* Every replayed batch is durable, and the batch being filled follows them. */
	r->journal.lsn_known = true;
	r->journal.durable_lsn = port_max(r->journal.durable_lsn, fx->batch->sequence - 1);
}

/* The caller writes an urgent batch after this flush, so the wait for the disk begins now. */
void paxos_durable_flush(struct paxos_replica *r, const struct paxos_effects *fx)
{
	if (!fx->batch->urgent)
		return;
	if (paxos_is_durable(r, r->journal.awaited_lsn))
		r->journal.waiting_us = r->now_us;
	r->journal.awaited_lsn = fx->batch->sequence;
}

/* All batches through @lsn are durable. */
void paxos_durable_written(struct paxos_replica *r, u64 lsn)
{
	if (lsn > r->journal.durable_lsn) {
		r->journal.durable_lsn = lsn;
		r->journal.waiting_us = r->now_us;
	}
	paxos_durable_advance(&r->journal.commit, r->journal.durable_lsn);
}

/* A record in batch @lsn shows that all slots through @slot are chosen. */
void paxos_note_commit_recorded(struct paxos_replica *r, u64 slot, u64 lsn)
{
	paxos_durable_set(&r->journal.commit, slot, lsn);
}

/* The same for a replayed record, which is durable already. */
void paxos_note_commit_restored(struct paxos_replica *r, u64 slot)
{
	r->journal.commit.value = slot;
	r->journal.commit.durable = slot;
}

/*
 * The caller has found without a batch that the disk fails or hangs.  @reason is an enum
 * paxos_reason, or 0 if the disk works.  This affects only the health that the node reports.
 */
void paxos_replica_set_disk_fault(struct paxos_replica *r, u16 reason)
{
	r->journal.fault = reason;
}
