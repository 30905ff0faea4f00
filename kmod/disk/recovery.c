// SPDX-License-Identifier: GPL-2.0
/*
 * Reports the result of recovery in the kernel log, in a tracepoint, and in the status for the
 * lifetime of the group.
 *
 * replay.c fills in journal->recovery, in the work item that starts the group.  After
 * paxos_recovery_end() the structure is constant, and may be read from any context.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/math64.h>
#include <linux/printk.h>

#include "../trace.h"
#include "private.h"

static void print_damage(const struct paxos_journal *journal)
{
	const struct paxos_recovery *found = &journal->recovery;

	if (found->damaged)
		pr_warn("%s: %llu slots have corrupt values, starting at slot %llu; they will be repaired from peers\n",
			journal->path, found->damaged, found->first_damaged);
	if (found->torn)
		pr_notice("%s: torn batch %llu was dropped; it was never acknowledged\n",
			  journal->path, found->torn);
	if (found->lost)
		pr_err("%s: this node has lost durable state and will never vote again; replace it, or salvage if no quorum remains: %s\n",
		       journal->path, found->lost);
}

/* Log and publish the result of recovery.  @error is 0 if recovery succeeded. */
void paxos_recovery_end(struct paxos_journal *journal, int error)
{
	struct paxos_recovery *found = &journal->recovery;

	found->error = error;
	if (found->lost || !error)
		pr_info("%s: replayed %llu batches, %llu records, %llu slots, %llu KiB in %llu ms\n",
			journal->path, found->batches, found->records, found->slots,
			found->bytes >> 10, div_u64(found->took_us, USEC_PER_MSEC));
	print_damage(journal);
	trace_paxos_recovery(journal->path, found);
	/* Pairs with paxos_journal_recovery(). */
	smp_store_release(&journal->recovered, true);
}

/**
 * paxos_journal_recovery() - get the result of recovery
 * @journal: open journal
 *
 * Return: the final result, or NULL while recovery is running.
 */
const struct paxos_recovery *paxos_journal_recovery(const struct paxos_journal *journal)
{
	/* Pairs with paxos_recovery_end(). */
	return smp_load_acquire(&journal->recovered) ? &journal->recovery : NULL;
}
