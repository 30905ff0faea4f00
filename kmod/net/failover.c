// SPDX-License-Identifier: GPL-2.0
/*
 * Failover between two networks.  This file owns struct paxos_failover.
 *
 * A peer that has a second address is probed at both addresses in every round.  It replies to the
 * source of each probe, so a reply shows that one network works in both directions.  Traffic moves
 * when one address answers and the other has been silent for MISSED_ROUNDS.  A reply may take
 * LATE_ROUNDS, so the group's own queues do not move it.  A peer that is down or busy is silent at
 * both addresses, and moves nothing either.  An address that has failed is suspect until it has
 * kept up for STABLE_ROUNDS.  Only then is it reported as up and, if it is the first, used again,
 * so a lossy network stays visible.  Some probes are padded, and an address that loses all of those
 * counts as silent.
 *
 * The core sees one path to the peer, which loses some datagrams at a failover and retransmits
 * them.  Probes need a session, so an unresponsive peer is sent HELLOs at both addresses.
 *
 * Called by the engine thread, under the engine lock.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/printk.h>

#include "../group.h"
#include "failover.h"

#define ROUNDS_PER_TIMEOUT	16u	/* rounds in an election timeout */
#define MISSED_ROUNDS		3u
#define LATE_ROUNDS		(3u * ROUNDS_PER_TIMEOUT / 4)	/* a later reply counts as lost */
#define PADDED_EVERY		4u	/* rounds */
#define PADDED_MISSED_ROUNDS	(4u * PADDED_EVERY)
#define STABLE_ROUNDS		(10u * ROUNDS_PER_TIMEOUT)

static u64 election_us(const struct paxos_group *group)
{
	return (u64)group->election_ms * USEC_PER_MSEC;
}

static void probe_peer(struct paxos_group *group, u32 member, u16 node)
{
	struct paxos_peers *peers = &group->peers;
	struct paxos_peer_address *peer;
	struct paxos_address to[2];
	bool monitored;
	u32 i;

	spin_lock(&peers->lock);
	peer = paxos_peers_find(peers, node);
	monitored = peer && paxos_peer_has_second(peer);
	if (monitored)
		memcpy(to, peer->from, sizeof(to));
	spin_unlock(&peers->lock);
	for (i = 0; monitored && i < ARRAY_SIZE(to); i++)
		paxos_transmit_address_probe(group, member, &to[i], peers->round << 1 | i,
					     !(peers->round % PADDED_EVERY));
}

/* Send a round of probes if one is due. */
void paxos_failover_poll(struct paxos_group *group)
{
	struct paxos_peers *peers = &group->peers;
	struct paxos_endpoint endpoint;
	u32 member;
	u16 node;

	lockdep_assert_held(&group->lock);
	if (group->now_us < peers->next_round_us || group->phase != PAXOS_PHASE_RUNNING)
		return;
	peers->next_round_us = group->now_us + election_us(group) / ROUNDS_PER_TIMEOUT;
	WRITE_ONCE(peers->round, peers->round + 1);
	for (member = 0; member < PAXOS_MEMBERS_MAX; member++) {
		node = paxos_replica_peer(group->replica, member, &endpoint);
		if (node && node != group->node)
			probe_peer(group, member, node);
	}
}

/* Does address @i lose the padded probes, while the other address answers them? */
static bool drops_padded(const struct paxos_failover *f, u32 i, u64 round)
{
	return round < f->heard_padded[!i] + PADDED_MISSED_ROUNDS &&
	       f->heard_padded[!i] >= f->heard_padded[i] + PADDED_MISSED_ROUNDS;
}

/* A reply from address @i has arrived in @round.  Returns true if traffic should move to it. */
static bool note_reply(struct paxos_peer_address *peer, u32 i, u64 round)
{
	struct paxos_failover *f = &peer->failover;
	bool other_failed;

	/* The peer itself may have been silent, so the first reply must not win by a moment. */
	if (round >= f->heard[i] + MISSED_ROUNDS)
		f->heard[!i] = max(f->heard[!i], round - 1);
	other_failed = round >= f->heard[!i] + MISSED_ROUNDS;
	f->heard[i] = round;
	if (other_failed)
		f->suspect_until[!i] = round + STABLE_ROUNDS;
	/* peers.c may have moved on to an address that is not monitored. */
	if (other_failed || peer->turn > PAXOS_ADDRESS_SECOND)
		return true;
	return i == PAXOS_ADDRESS_GIVEN && round >= f->suspect_until[i];
}

/* @node has replied to the probe that carried @token. */
void paxos_failover_on_reply(struct paxos_group *group, u16 node, u64 token)
{
	struct paxos_peers *peers = &group->peers;
	struct paxos_peer_address *peer;
	struct paxos_failover *f;
	u64 round = token >> 1;
	u32 i = token & 1;

	lockdep_assert_held(&group->lock);
	spin_lock(&peers->lock);
	peer = paxos_peers_find(peers, node);
	if (!peer || !paxos_peer_has_second(peer) || round <= peer->failover.set_round ||
	    peers->round - round > LATE_ROUNDS)
		goto unlock;
	f = &peer->failover;
	if (!(round % PADDED_EVERY))
		f->heard_padded[i] = peers->round;
	if (drops_padded(f, i, peers->round))
		goto unlock;
	if (note_reply(peer, i, peers->round) && peer->turn != i) {
		paxos_peers_use(group, peer, i);
		pr_notice_ratelimited("group %s: traffic to node %u now goes to its %s address, %pISpc\n",
				      group->name, node, i ? "second" : "first", &peer->from[i].sa);
	}
	if (peer->turn == i || peers->round >= f->suspect_until[i])
		f->up_until_us[i] = group->now_us + election_us(group);
unlock:
	spin_unlock(&peers->lock);
}
