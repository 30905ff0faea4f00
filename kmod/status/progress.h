/* SPDX-License-Identifier: GPL-2.0 */
/* For how long this node has had work without progress.  Protected by the engine lock. */
#ifndef _PAXOS_PROGRESS_H
#define _PAXOS_PROGRESS_H

#include <linux/minmax.h>
#include <linux/types.h>

struct paxos_group;
struct paxos_view;

/* The requests of one kind that have failed since the last one succeeded. */
struct paxos_failures {
	u64 waited_us;			/* the time during which at least one was waiting */
	u64 counted_us;			/* no earlier time is added to that */
	u32 leaders;			/* the leaders that have taken over meanwhile */
};

struct paxos_progress {
	u64 log_us;			/* when the log last advanced, or did not need to */
	u64 link_us;			/* when it last waited only for a busy link */
	struct paxos_failures proposals, barriers;
	/* From the previous view. */
	u64 delivered;
	u16 leader;
	bool troubled;			/* it had a reason */
};

u32 paxos_progress_update(struct paxos_group *group, const struct paxos_view *view);

/* A request that was queued at @queued_us has ended with @error. */
static inline void paxos_progress_note(struct paxos_failures *failures, u64 queued_us, u64 now_us,
				       int error)
{
	if (error)
		failures->waited_us += now_us - max(queued_us, failures->counted_us);
	else
		*failures = (struct paxos_failures) { };
	failures->counted_us = now_us;
}

#endif /* _PAXOS_PROGRESS_H */
