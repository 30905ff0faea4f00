// SPDX-License-Identifier: GPL-2.0
/*
 * Sizing: decides how large the next batch may be.  This file owns struct paxos_sizing.
 *
 * One write is in flight, so the size of a batch limits the bandwidth on a disk with a long
 * latency.  But votes and promises wait for that write, and a disk that completes none counts as
 * hung.  A batch therefore exceeds PAXOS_BATCH_MAX only by as much as the disk writes within a
 * time budget, at the rate of the last completed write.  That rate includes the disk's latency, so
 * it underestimates a larger write.
 *
 * The superblock must announce large batches, because recovery then has to examine more of the
 * ring.  It does so only after the first full batch, so other groups never pay for that.
 */
#include <linux/math64.h>

#include "private.h"

/* The budget is a tenth of the election timeout, and at most this. */
#define BUDGET_MAX_US	100000u
/* A disk that writes a full ordinary batch faster than this outruns the engine anyway. */
#define FAST_US		500u
/* A batch of this size had little or no space for another large value. */
#define FULL_BYTES	(PAXOS_BATCH_MAX / 4 * 3)

void paxos_journal_set_election(struct paxos_journal *journal, u32 election_ms)
{
	journal->sizing.budget_us = min_t(u32, election_ms * (USEC_PER_MSEC / 10), BUDGET_MAX_US);
}

/* A write of @bytes has taken @took_us.  Called by the completion handler, in any context. */
void paxos_sizing_update(struct paxos_sizing *sizing, u32 bytes, u64 took_us)
{
	u64 affordable = div64_u64((u64)bytes * sizing->budget_us, took_us ?: 1);

	sizing->affordable = min_t(u64, affordable, PAXOS_LARGE_BATCH_MAX);
	if (bytes >= FULL_BYTES && took_us >= FAST_US && affordable > PAXOS_BATCH_MAX)
		WRITE_ONCE(sizing->wanted, true);
}

/*
 * Returns the number of sectors by which the batch after the one just prepared may exceed
 * PAXOS_BATCH_MAX.  Called by the engine.
 */
u32 paxos_sizing_extra(const struct paxos_journal *journal)
{
	if (journal->sizing.lacks_memory)
		return 0;
	return paxos_ring_extra(&journal->ring, paxos_journal_used(journal),
				journal->flight.address, journal->flight.bytes,
				journal->sizing.affordable);
}

/**
 * paxos_journal_wants_large() - check whether the superblock should announce large batches
 * @journal: open journal
 *
 * Return: true if they would help, the disk's version permits them, and they are not allowed yet.
 */
bool paxos_journal_wants_large(const struct paxos_journal *journal)
{
	return READ_ONCE(journal->sizing.wanted) && !READ_ONCE(journal->ring.large) &&
	       paxos_journal_has_format(journal, PAXOS_FORMAT_LARGE);
}

/**
 * paxos_journal_allow_large() - allow large batches, if paxos_journal_wants_large() is true
 * @journal: replayed journal
 *
 * Process context, one caller at a time; sleeps.
 *
 * Return: 0, or a negative error, in which case the journal has failed.
 */
int paxos_journal_allow_large(struct paxos_journal *journal)
{
	int err;

	if (!paxos_journal_wants_large(journal) || paxos_journal_error(journal))
		return 0;
	paxos_supers_draft(&journal->supers)->batch_max = cpu_to_le32(PAXOS_LARGE_BATCH_MAX);
	err = paxos_supers_commit(&journal->supers);
	if (err)
		paxos_journal_fail(journal, err);
	else
		WRITE_ONCE(journal->ring.large, true);
	return err;
}
