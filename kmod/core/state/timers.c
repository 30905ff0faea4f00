// SPDX-License-Identifier: GPL-2.0
/*
 * Retry intervals and the election timer.
 *
 * The transport retransmits lost datagrams.  One retry rule covers the remaining failures of
 * ACCEPT, FORWARD, BARRIER and LEARN: a peer that restarted, had no space or was cut off.
 *
 * Any step or flush may call these functions.  Only paxos_election_reset_timer() changes state.
 */
#include "state.h"

/* How long to wait for @member, or for this node if that is -1, after @retries repetitions. */
u64 paxos_retry_us(const struct paxos_replica *r, int member, u8 retries)
{
	const struct paxos_path *path = member < 0 ? NULL : paxos_path_to(&r->paths, member);
	u64 us = 2 * paxos_heartbeat_us(r);

	if (path)
		us += port_min(paxos_rtt_timeout_us(&path->control.rtt), paxos_election_us(r));
	return port_min(us << retries, port_max(us, paxos_election_us(r)));
}

/* Should the ACCEPT of slot @at be repeated to @member? */
bool paxos_retry_accept(const struct paxos_replica *r, unsigned int member,
			const struct paxos_slot *at)
{
	if (r->now_us - at->sent_us < paxos_retry_us(r, member, at->resent))
		return false;
	/*
	 * All members share @at->sent_us.  Repeating to a member that is down would therefore delay
	 * the retries to the others.
	 */
	if (!(paxos_feed_live(r) & paxos_bit(member)) ||
	    paxos_paths_pending(&r->paths, member, at->sent_us))
		return false;
	/*
	 * The peer may still be writing the entry to a slow disk, so wait for a HEARTBEAT_ACK that
	 * reports an idle disk.  Mode basic has no heartbeats.
	 */
	return r->peer[member].idle_us > at->sent_us || paxos_is_basic(r);
}

/* Restart the election timer with a random duration of one to two election timeouts. */
void paxos_election_reset_timer(struct paxos_replica *r)
{
	u64 timeout = paxos_election_us(r);

	/* Scale by a 16-bit random fraction, because the core avoids 64-bit division. */
	r->deadline_us = r->now_us + timeout + ((timeout * (paxos_random(r) & 0xffff)) >> 16);
	r->awaits_voters = false;
}
