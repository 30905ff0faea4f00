// SPDX-License-Identifier: GPL-2.0
/*
 * Probes of a peer's addresses, and failover between two networks.  This file owns struct
 * paxos_failover.
 *
 * A new address is probed while the previous one is in use, and takes over when it answers.  If a
 * user and the configuration disagree, both addresses are probed, and the user's is the first
 * address for as long as it answers.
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
 * The configuration has no second addresses.  A peer that no user has listed gets the source of its
 * own probes of this node's second address, for as long as it sends probes.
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

/* A token is the round shifted left by one, and at most one of these flags. */
#define TOKEN_SECOND		1ull
#define TOKEN_CONFIGURED	BIT_ULL(61)	/* a message with a higher slot is malformed */

static const u64 token_flag[PAXOS_ADDRESS_PREVIOUS] = {
	[PAXOS_ADDRESS_SECOND] = TOKEN_SECOND,
	[PAXOS_ADDRESS_CONFIGURED] = TOKEN_CONFIGURED,
};

static u64 election_us(const struct paxos_group *group)
{
	return (u64)group->election_ms * USEC_PER_MSEC;
}

/* The configuration's address has changed after @round. */
void paxos_failover_reconfigured(struct paxos_failover *f, u64 round)
{
	f->set_round = round;
	f->configured_until_us = 0;
	f->unanswered = 0;
	f->superseded = false;
}

/* Copy the addresses of @peer that need probes to @to, which is indexed by their sources. */
static void select_addresses(const struct paxos_peer_address *peer, struct paxos_address *to)
{
	const struct paxos_address *given = &peer->from[PAXOS_ADDRESS_GIVEN];
	const struct paxos_address *configured = &peer->from[PAXOS_ADDRESS_CONFIGURED];
	bool agree = paxos_address_equal(given, configured);

	if (!paxos_peer_has_second(peer) && !paxos_peer_has(peer, PAXOS_ADDRESS_PREVIOUS) &&
	    (agree || !given->sa.sa_family || !configured->sa.sa_family))
		return;
	to[PAXOS_ADDRESS_GIVEN] = *given;
	to[PAXOS_ADDRESS_SECOND] = peer->from[PAXOS_ADDRESS_SECOND];
	if (!agree)
		to[PAXOS_ADDRESS_CONFIGURED] = *configured;
}

static void probe_peer(struct paxos_group *group, u32 member, u16 node)
{
	struct paxos_address to[ARRAY_SIZE(token_flag)] = {};
	struct paxos_peers *peers = &group->peers;
	struct paxos_peer_address *peer;
	u32 i;

	spin_lock(&peers->lock);
	peer = paxos_peers_find(peers, node);
	if (peer)
		select_addresses(peer, to);
	spin_unlock(&peers->lock);
	for (i = 0; i < ARRAY_SIZE(to); i++)
		if (to[i].sa.sa_family)
			paxos_transmit_address_probe(group, member, &to[i],
						     peers->round << 1 | token_flag[i],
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
	u8 used = paxos_peer_source(peer);
	bool other_failed;

	/* The peer itself may have been silent, so the first reply must not win by a moment. */
	if (round >= f->heard[i] + MISSED_ROUNDS)
		f->heard[!i] = max(f->heard[!i], round - 1);
	other_failed = round >= f->heard[!i] + MISSED_ROUNDS;
	f->heard[i] = round;
	if (other_failed)
		f->suspect_until[!i] = round + STABLE_ROUNDS;
	/* The address in use may be one that is not monitored. */
	if (other_failed || (used != PAXOS_ADDRESS_SECOND && used != paxos_peer_first(peer)))
		return true;
	return !i && round >= f->suspect_until[i];
}

/* @peer has two networks, and has replied at its address from @source to a probe of @round. */
static void choose_network(struct paxos_group *group, struct paxos_peer_address *peer, u8 source,
			   u64 round)
{
	struct paxos_failover *f = &peer->failover;
	u32 i = source == PAXOS_ADDRESS_SECOND;
	u64 now = group->peers.round;

	if (!(round % PADDED_EVERY))
		f->heard_padded[i] = now;
	if (drops_padded(f, i, now))
		return;
	if (note_reply(peer, i, now) && paxos_peer_source(peer) != source) {
		paxos_peers_use(group, peer, source);
		pr_notice_ratelimited("group %s: traffic to node %u now goes to its %s address, %pISpc\n",
				      group->name, peer->node, i ? "second" : "first",
				      &peer->from[source].sa);
	}
	if (paxos_peer_source(peer) == source || now >= f->suspect_until[i])
		f->up_until_us[i] = group->now_us + election_us(group);
}

/* Decide between the user's address and the configuration's, after a reply at one of them. */
static void choose_first(struct paxos_group *group, struct paxos_failover *f, u8 source)
{
	if (source == PAXOS_ADDRESS_GIVEN) {
		f->unanswered = 0;
	} else {
		f->configured_until_us = group->now_us + election_us(group);
		f->unanswered += f->unanswered < LATE_ROUNDS;
	}
	f->superseded = f->unanswered == LATE_ROUNDS;
}

/* @peer has answered at its first address, so forget the addresses that it no longer has. */
static void drop_outdated(struct paxos_group *group, struct paxos_peer_address *peer)
{
	u8 used = paxos_peer_source(peer);

	memset(&peer->from[PAXOS_ADDRESS_PREVIOUS], 0, sizeof(struct paxos_address));
	if (!paxos_peer_has(peer, PAXOS_ADDRESS_GIVEN) &&
	    group->peers.round > peer->failover.probed + STABLE_ROUNDS)
		memset(&peer->from[PAXOS_ADDRESS_SECOND], 0, sizeof(struct paxos_address));
	if (used != paxos_peer_first(peer) &&
	    (!paxos_peer_has(peer, used) || !paxos_peer_has_second(peer)))
		paxos_peers_use(group, peer, paxos_peer_first(peer));
}

/* @node has replied to the probe that carried @token. */
void paxos_failover_on_reply(struct paxos_group *group, u16 node, u64 token)
{
	u8 source = token & TOKEN_CONFIGURED ? PAXOS_ADDRESS_CONFIGURED :
		    token & TOKEN_SECOND ? PAXOS_ADDRESS_SECOND : PAXOS_ADDRESS_GIVEN;
	u64 round = (token & ~TOKEN_CONFIGURED) >> 1;
	struct paxos_peers *peers = &group->peers;
	struct paxos_peer_address *peer;

	lockdep_assert_held(&group->lock);
	spin_lock(&peers->lock);
	peer = paxos_peers_find(peers, node);
	if (!peer || !paxos_peer_has(peer, source) || round <= peer->failover.set_round ||
	    peers->round - round > LATE_ROUNDS)
		goto unlock;
	if (source != PAXOS_ADDRESS_SECOND) {
		choose_first(group, &peer->failover, source);
		if (source != paxos_peer_first(peer))
			goto unlock;
		drop_outdated(group, peer);
	}
	if (paxos_peer_has_second(peer))
		choose_network(group, peer, source, round);
unlock:
	spin_unlock(&peers->lock);
}

/* The current datagram is a probe from @node, which carries @token. */
void paxos_failover_on_probe(struct paxos_group *group, u16 node, u64 token)
{
	const struct paxos_address *source = &group->incoming->source;
	struct paxos_peers *peers = &group->peers;
	struct paxos_peer_address *peer;

	lockdep_assert_held(&group->lock);
	spin_lock(&peers->lock);
	peer = paxos_peers_find(peers, node);
	if (!peer || paxos_peer_has(peer, PAXOS_ADDRESS_GIVEN) ||
	    !paxos_peer_has(peer, PAXOS_ADDRESS_CONFIGURED))
		goto unlock;
	peer->failover.probed = peers->round;
	if (!(token & TOKEN_SECOND) || paxos_peer_is_at_host(peer, source))
		goto unlock;
	peer->turn = paxos_peer_source(peer);
	peer->from[PAXOS_ADDRESS_SECOND] = *source;
	WRITE_ONCE(peers->changed, true);
unlock:
	spin_unlock(&peers->lock);
}
