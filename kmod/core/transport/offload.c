// SPDX-License-Identifier: GPL-2.0
/*
 * Detects a path that loses segmented sends.
 *
 * With segmentation offload, the datagrams of a burst pass through the sender's network stack as
 * one packet.  Some drivers and traffic policers drop such packets without an error.  That differs
 * from other loss in two ways: all datagrams of a send are lost together, and datagrams that were
 * sent singly still arrive.  Offload is then suspended, except for an occasional trial.
 *
 * This file owns struct paxos_offload.  lane.c reports the fate of each send, and the time.
 */
#include "offload.h"

#define HISTORY		256u		/* sends that a tally covers, at most */
#define LOSSES_MIN	2u		/* a single overflow of a queue is no evidence */
#define TOLERANCE	32u		/* one segmented send in so many may be lost */
#define PAUSE_US	1000000ull	/* before the first trial */
#define DOUBLINGS_MAX	6u

/* Returns true if @tally was full, and has been halved. */
static bool count_sends(struct paxos_send_tally *tally, u32 sends, bool lost)
{
	tally->sends += sends;
	tally->lost += lost ? sends : 0;
	if (tally->sends < HISTORY)
		return false;
	tally->sends /= 2;
	tally->lost /= 2;
	return true;
}

/* Does the loss rate of segmented sends exceed twice that of single ones, plus the tolerance? */
static bool is_faulty(const struct paxos_offload *offload)
{
	const struct paxos_send_tally *segmented = &offload->segmented, *single = &offload->single;
	u32 singles = single->sends ?: 1;

	return segmented->lost >= LOSSES_MIN &&
	       TOLERANCE * segmented->lost * singles >
	       (2 * TOLERANCE * single->lost + singles) * segmented->sends;
}

/* A lost trial delays a message, so trials become rarer while the fault lasts. */
static void schedule_trial(struct paxos_offload *offload, u64 now_us)
{
	offload->trial_us = now_us + (PAUSE_US << offload->doublings);
	offload->doublings += offload->doublings < DOUBLINGS_MAX;
}

/* A burst was sent with offload.  If that is suspended, this was the trial. */
void paxos_offload_sent(struct paxos_offload *offload, u64 now_us)
{
	if (!offload->trial_us)
		return;
	schedule_trial(offload, now_us);
	offload->works = false;
}

/* At least one datagram of a segmented send at @sent_us has arrived. */
void paxos_offload_arrived(struct paxos_offload *offload, u64 sent_us)
{
	offload->works = true;
	if (!offload->trial_us) {
		if (count_sends(&offload->segmented, 1, false))
			offload->doublings = 0;
	} else if (sent_us > offload->lost_us) {
		offload->trial_us = 0;
		offload->segmented = (struct paxos_send_tally) {};
	}
}

/*
 * All datagrams of a segmented send at @sent_us are lost.  Congestion and outages lose many sends
 * in a row, so the losses of one round trip count once.
 */
void paxos_offload_lost(struct paxos_offload *offload, u64 sent_us, u64 now_us)
{
	if (offload->trial_us || sent_us < offload->lost_us)
		return;
	offload->lost_us = now_us;
	count_sends(&offload->segmented, 1, true);
	if (is_faulty(offload))
		schedule_trial(offload, now_us);
}

/* So many @datagrams that were sent without offload have arrived, or are @lost. */
void paxos_offload_count_singles(struct paxos_offload *offload, u32 datagrams, bool lost)
{
	count_sends(&offload->single, datagrams, lost);
}
