// SPDX-License-Identifier: GPL-2.0
/*
 * Quiet pairs: in a group with many learners, idle nodes do not keep repeating their HELLOs.
 *
 * The leader exchanges HELLOs with every member, and its own list the members that it hears.  Two
 * other nodes, of which at least one is a learner, can take its word that the other is alive.  A
 * node *offers* that while its report is unchanged and the leader vouches for the peer.  When both
 * offer it, the pair is *quiet*, and exchanges only a rare HELLO that tests its own link.
 *
 * A node that withdraws its offer resumes its HELLOs, and so does the peer when it gets one.  What
 * a node knows about a quiet peer is therefore as current as with periodic HELLOs.  Until the peer
 * has answered, an offer is repeated like any HELLO.
 *
 * This file owns struct paxos_quiet and the peers' @quiet and @vouched_us.  It runs in the steps
 * for a HELLO and a tick.
 */
#include "../state/state.h"

/* Election timeouts between two HELLOs of a quiet pair. */
#define QUIET_TIMEOUTS	16u
/* A NAT device or a firewall may forget an idle UDP flow after 30 seconds. */
#define QUIET_MAX_US	((u64)16000000)

u64 paxos_quiet_interval_us(const struct paxos_replica *r)
{
	u64 election_us = paxos_election_us(r);

	return port_max(port_min(QUIET_TIMEOUTS * election_us, QUIET_MAX_US), election_us / 4);
}

/* Two intervals of the periodic HELLOs. */
static u64 recent_us(const struct paxos_replica *r)
{
	return paxos_election_us(r) / 2;
}

static bool is_recent(const struct paxos_replica *r, u64 when_us)
{
	return r->drained_us <= when_us + recent_us(r);
}

/* The time since @member was heard: by this node or, at the most, by a leader that vouched. */
u64 paxos_quiet_silent_us(const struct paxos_replica *r, unsigned int member)
{
	const struct paxos_peer *peer = &r->peer[member];

	return port_min(r->now_us - peer->heard_us, r->now_us - peer->vouched_us + recent_us(r));
}

/* As leader: the members that it vouches for, by their positions in the newest configuration. */
u32 paxos_quiet_heard(const struct paxos_replica *r)
{
	const struct paxos_config *config = &r->table.newest;
	unsigned int i;
	u32 heard = 0;
	int at;

	if (!paxos_leads(r) || !paxos_has_many_learners(r))
		return 0;
	for (i = 0; i < config->members; i++) {
		at = paxos_replica_member(r, config->member[i].node);
		if (at >= 0 && paxos_linked(r, at) && is_recent(r, r->peer[at].heard_us))
			heard |= paxos_bit(i);
	}
	return heard;
}

/* The members that member @leader has just vouched for. */
static u32 vouched_members(const struct paxos_replica *r, unsigned int leader)
{
	const struct paxos_config *config = &r->table.newest;
	const struct paxos_peer *peer = &r->peer[leader];
	u32 members = 0;
	unsigned int i;
	int at;

	if (!is_recent(r, peer->order.arrived_us) || peer->config_digest.newest != config->slot ||
	    r->crosscheck.dissenters)
		return 0;
	for (i = 0; i < config->members; i++) {
		at = paxos_replica_member(r, config->member[i].node);
		if (at >= 0 && peer->summary.heard & paxos_bit(i))
			members |= paxos_bit(at);
	}
	return members;
}

/* A membership change and an upgrade need to hear from the members themselves. */
static bool is_idle(const struct paxos_replica *r)
{
	return r->now_us - r->quiet.changed_us >= paxos_election_us(r) && r->confirmed &&
	       !r->change.phase && !r->upgrade.cookie;
}

/* If the rare HELLO is missing, only ordinary ones can show whether the link still works. */
static bool may_offer(const struct paxos_replica *r, unsigned int i)
{
	const struct paxos_peer *peer = &r->peer[i];
	u64 patience_us = paxos_quiet_interval_us(r) + paxos_election_us(r) / 2;

	return (paxos_bit(r->self) | paxos_bit(i)) & ~r->voters && paxos_linked(r, i) &&
	       !peer->refused && r->drained_us < peer->order.arrived_us + patience_us;
}

/* Update the offers.  @checksum covers what this node's HELLOs would report about it now. */
void paxos_quiet_tick(struct paxos_replica *r, u32 checksum)
{
	int leader = paxos_leader(r);
	struct paxos_peer *peer;
	u32 vouched = 0;
	unsigned int i;

	if (checksum != r->quiet.checksum)
		r->quiet = (struct paxos_quiet) { .checksum = checksum, .changed_us = r->now_us };
	if (leader >= 0 && leader != r->self && is_idle(r) && paxos_has_many_learners(r))
		vouched = vouched_members(r, leader);
	for (i = 0; i < r->members; i++) {
		peer = &r->peer[i];
		if (!(vouched & paxos_bit(i)) || !may_offer(r, i)) {
			peer->hello_due |= peer->quiet == PAXOS_QUIET_AGREED;
			peer->quiet = PAXOS_QUIET_NONE;
		} else if (peer->quiet == PAXOS_QUIET_AGREED) {
			peer->vouched_us = port_max(peer->vouched_us,
						    r->peer[leader].order.arrived_us);
		} else {
			peer->quiet = PAXOS_QUIET_OFFERED;
		}
	}
}

/* A HELLO of member @from's session has been applied. */
void paxos_quiet_on_hello(struct paxos_replica *r, u8 from)
{
	struct paxos_peer *peer = &r->peer[from];

	if (peer->quiet == PAXOS_QUIET_NONE)
		return;
	peer->quiet = peer->summary.quiet ? PAXOS_QUIET_AGREED : PAXOS_QUIET_OFFERED;
	peer->hello_due |= peer->summary.quiet == PAXOS_QUIET_OFFERED;
}

/*
 * Rule 10: another session has appeared with the id of member @from.  The leader's word does not
 * say which of them it hears, so ask the established one, and give it the usual time to answer.
 */
void paxos_quiet_on_rival(struct paxos_replica *r, u8 from)
{
	struct paxos_peer *peer = &r->peer[from];

	if (peer->quiet != PAXOS_QUIET_AGREED)
		return;
	peer->quiet = PAXOS_QUIET_OFFERED;
	peer->vouched_us = r->now_us;
	peer->hello_due = true;
}
