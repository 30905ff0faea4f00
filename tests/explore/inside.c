// SPDX-License-Identifier: GPL-2.0
/*
 * Events that the replica's interface cannot trigger while time stands still and no HELLOs are
 * exchanged.  Only this file and fingerprint.c use the replica's fields and internal functions.
 */
#include "explore.h"
#include "include/paxos/version.h"

#define BARRIERS_PER_INCARNATION	16

/*
 * Instead of a handshake.  A restarted node gets the same sessions again, so that old messages
 * still reach it, as retransmissions would.  Replies to the barriers of an earlier incarnation
 * would not, so its barriers get higher numbers.
 */
void inside_connect(struct paxos_replica *r)
{
	r->barriers.next_number = BARRIERS_PER_INCARNATION * r->settings.incarnation;
	for (u32 i = 0; i < NODES; i++) {
		r->peer[i].session = i != r->self;
		r->peer[i].heard_us = NOW_US;
		/* A peer that follows this node neither needs a relay nor can be one. */
		r->peer[i].leader_ballot = paxos_ballot(1, r->settings.node);
		r->peer[i].log_format = PAXOS_LOG_FORMAT;
		r->peer[i].summary.version = PAXOS_VERSION_CODE;
		r->peer[i].summary.learn = budget_learn(i);
		/* The leader does not rely on its direct vote to a follower with a slow disk. */
		r->peer[i].summary.write_us = budget.indirect ? ~0u : 0;
	}
}

/* Time stands still, so a deferred ACCEPT would never leave.  The network delays it instead. */
void inside_defer_nothing(struct paxos_replica *r)
{
	r->deferred.fastest = ~0u;
}

bool inside_leads(const struct paxos_replica *r)
{
	return paxos_leads(r);
}

/* How many barriers this incarnation has begun, for its own callers or for peers. */
u32 inside_barriers(const struct paxos_replica *r)
{
	return r->barriers.next_number % BARRIERS_PER_INCARNATION;
}

/* An election timeout with successful pre-votes; in mode basic, the end of any backoff. */
bool inside_campaign(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (!paxos_may_lead(r))
		return false;
	paxos_become_follower(r);
	if (budget.basic) {
		r->basic.next_round_us = 0;
		r->basic.gap = true;
		return true;
	}
	paxos_become_candidate(r, fx);
	return true;
}

bool inside_heartbeat(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (!paxos_leads(r) || budget.basic)
		return false;
	paxos_heartbeat_send(r, fx);
	return true;
}

void inside_want_noop(struct paxos_replica *r)
{
	r->proposer.noop_due = true;
}

/* As if a follower had asked the leader for a wide window. */
bool inside_widen(struct paxos_replica *r)
{
	r->pipeline.asked = true;
	return paxos_leads(r) && paxos_pipeline_wants_wide(r);
}

/*
 * Both peers request the whole log, as with LEARN.  The feeds end within
 * @flush.  A feed would skip the slots that its peer is known to have, so hide that knowledge.
 */
void inside_feed(struct paxos_replica *r, void (*flush)(void))
{
	u64 commit[NODES];

	for (u32 i = 0; i < NODES; i++) {
		commit[i] = r->peer[i].commit;
		r->peer[i].commit = 0;
		r->feeds.feed[i] = (struct paxos_feed) {
			.next = FIRST_SLOT, .last = PAXOS_LEARN_ALL,
		};
	}
	r->feeds.active = r->other_members;
	r->feeds.following = r->other_members;
	flush();
	for (u32 i = 0; i < NODES; i++) {
		r->peer[i].commit = commit[i];
		/* A relay would keep its feed open.  A later request stands for what it sends. */
		paxos_feed_end(r, i);
	}
}

/* Every peer has reported a commit index of at least @slot. */
void inside_peers_know(struct paxos_replica *r, u64 slot)
{
	for (u32 i = 0; i < NODES; i++)
		r->peer[i].commit = port_max(r->peer[i].commit, slot);
}

/* Skips the checks of PAXOS_EVENT_MEMBER, which need HELLOs and allow only small changes. */
bool inside_propose_config(struct paxos_replica *r, struct paxos_value value,
			   struct paxos_effects *fx)
{
	struct paxos_waiting waiting = { .value = value, .type = PAXOS_ENTRY_CONFIG };

	return paxos_pending_add(r, &waiting, fx);
}

/* What an idle node does after PAXOS_COMMIT_LAZY_US. */
void inside_record_commit(struct paxos_replica *r, struct paxos_effects *fx)
{
	paxos_record_commit(r, fx);
}

/* Instead of reading the journal: the ring has room for every slot of a search. */
const struct paxos_entry *inside_entry(const struct paxos_replica *r, u64 slot)
{
	const struct paxos_slot *at = paxos_slot_at(r, slot);

	return at ? &at->entry : NULL;
}
