// SPDX-License-Identifier: GPL-2.0
/*
 * Membership changes (rule 13).
 *
 * Any member can be asked for a change.  It builds the whole new configuration and proposes it as a
 * CONFIG entry.  The slot in which the entry is chosen, and the base configuration that it names,
 * determine whether it is applied (format/table.c).  The new configuration governs from one
 * window later, and the old voters still decide the slots before that.  The change is therefore
 * complete only when a majority of the new voters durably knows all those slots as chosen.  Only
 * then is the request answered, and only then can the next change begin.
 *
 * An unforced change of the voters first commits a *probe*.  A voter counts towards the new
 * majority only if it reports the probe's slot as durable, which shows that it receives, writes and
 * sends now.  A follower cannot forward a no-op, so the probe is a CONFIG entry with an impossible
 * base, which modules of all versions deliver as a no-op.
 *
 * This file owns struct paxos_membership and the replica's @complete.  A request begins in the step
 * for PAXOS_EVENT_MEMBER, and advances in the slow path of the flush.
 */
#include "../state/state.h"

#define PROBE_BASE	(~0ull)

enum phase {
	PHASE_NONE,
	PHASE_CONTACT,			/* ADD only: waiting to learn the new node's disk */
	PHASE_READY,			/* waiting for the previous change, or for the voters */
	PHASE_PROBING,			/* waiting for the probe's delivery; then READY again */
	PHASE_PROPOSED,			/* waiting for the CONFIG entry to be delivered */
	PHASE_SETTLE,			/* it was applied; waiting for the change to complete */
};

/* The last slot that the configuration before the newest governs. */
static u64 last_slot_of_older(const struct paxos_replica *r)
{
	return r->table.newest.slot ? paxos_newest_governs(r) - 1 : 0;
}

static bool has_durable_commit(const struct paxos_replica *r, unsigned int member, u64 slot)
{
	if (member == r->self)
		return r->journal.commit.durable >= slot;
	return r->peer[member].watermark.durable >= slot && !paxos_is_unreliable(r, member);
}

/* The members that durably know all slots through @slot as chosen. */
static u32 durable_members(const struct paxos_replica *r, u64 slot)
{
	u32 members = 0;
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (has_durable_commit(r, i, slot))
			members |= paxos_bit(i);
	return members;
}

/*
 * Rule 13: the change in slot s is complete when a majority of config(s + alpha) durably knows all
 * slots through s + alpha - 1 as chosen, where alpha is the window.  The removed members are not
 * needed after that.
 */
static bool change_is_complete(const struct paxos_replica *r)
{
	u64 last = last_slot_of_older(r);

	return r->commit >= last && paxos_quorum_has(&r->newest, durable_members(r, last));
}

static void mark_complete(struct paxos_replica *r)
{
	r->complete = r->table.newest.slot;
	if (r->complete_reported < r->complete)
		paxos_notice(r, PAXOS_NOTICE_COMPLETE, 0, r->complete, 0);
	r->complete_reported = r->complete;
	paxos_members_refresh(r);
}

/*
 * A peer has refused this node as removed, and reports that the change in @slot is complete.  A
 * removed node may have no other way to learn that.
 */
void paxos_membership_on_report(struct paxos_replica *r, u64 slot)
{
	if (r->complete < r->table.newest.slot && slot >= r->table.newest.slot &&
	    paxos_table_removed(&r->table, r->settings.node))
		mark_complete(r);
}

/*
 * Called after a delivery that changes the quorums.  @new is true if a CONFIG entry was applied,
 * and false if the last slot of the previous configuration was delivered.
 */
void paxos_membership_changed(struct paxos_replica *r, bool new)
{
	const struct paxos_table *t = &r->table;

	if (new && !r->restoring) {
		paxos_notice(r, PAXOS_NOTICE_CONFIG, 0, t->newest.slot, 0);
		if (paxos_table_removed(t, r->settings.node) &&
		    paxos_config_find(&t->older, r->settings.node) >= 0)
			paxos_notice(r, PAXOS_NOTICE_REMOVED, r->settings.node, t->newest.slot, 0);
	}
	paxos_members_refresh(r);
}

/* Was @node removed from the group?  A removed id can never be used again. */
bool paxos_replica_removed(const struct paxos_replica *r, u16 node)
{
	return paxos_table_removed(&r->table, node);
}

/* ---- changes requested on this node ---- */

static void finish_change(struct paxos_replica *r, const struct paxos_answer *answer,
			  struct paxos_effects *fx)
{
	struct paxos_membership *c = &r->change;
	bool applicant = c->applicant;

	if (c->phase == PHASE_PROBING)
		paxos_pending_cancel(r, PAXOS_MEMBERSHIP_COOKIE, fx);
	paxos_answer(fx, c->cookie, answer);
	paxos_membership_clear(r);
	if (applicant)
		paxos_members_refresh(r);
}

static void finish_change_with(struct paxos_replica *r, enum paxos_outcome outcome, u8 why,
			       struct paxos_effects *fx)
{
	struct paxos_answer answer = { .outcome = outcome, .why = why, .slot = r->change.slot };

	finish_change(r, &answer, fx);
}

static void enter_phase(struct paxos_replica *r, u8 phase)
{
	r->change.phase = phase;
	r->change.since_us = r->now_us;
}

static bool is_voter(const struct paxos_replica *r, u16 node)
{
	int at = paxos_config_find(&r->table.newest, node);

	if (paxos_predates_salvage(r, &r->table.newest))
		return node == r->settings.node;
	return at >= 0 && r->table.newest.member[at].voter;
}

static bool is_member(const struct paxos_replica *r, u16 node)
{
	return paxos_config_find(&r->table.newest, node) >= 0;
}

/* The mask bit of @node; 0 if @node is 0 or has no index. */
static u32 bit_of(const struct paxos_replica *r, u16 node)
{
	int at = paxos_replica_member(r, node);

	return at < 0 ? 0 : paxos_bit(at);
}

static u32 voters_after(const struct paxos_replica *r, const struct paxos_change *change)
{
	u32 voters = r->newest.voters, named = bit_of(r, change->node);

	switch (change->op) {
	case PAXOS_MEMBER_PROMOTE:
		return voters | named;
	case PAXOS_MEMBER_REMOVE:
		return voters & ~named;
	case PAXOS_MEMBER_REPLACE:
		return (voters & ~named) | bit_of(r, change->other);
	default:
		return voters;
	}
}

static u8 check_add(const struct paxos_replica *r, u16 node)
{
	if (is_member(r, node))
		return PAXOS_WHY_IS_MEMBER;
	if (paxos_table_removed(&r->table, node))
		return PAXOS_WHY_USED_ID;
	return r->table.newest.members == PAXOS_NODES_MAX ? PAXOS_WHY_TOO_MANY : PAXOS_WHY_NONE;
}

/* Rule 13: a voter is added only from a learner that has caught up. */
static u8 check_promote(const struct paxos_replica *r, u16 node)
{
	int at = paxos_replica_member(r, node);

	if (at < 0 || !is_member(r, node))
		return PAXOS_WHY_NOT_MEMBER;
	if (is_voter(r, node))
		return PAXOS_WHY_IS_VOTER;
	if (!paxos_health_works(r, at) || !r->member[at].known || r->peer[at].refused)
		return PAXOS_WHY_BEHIND;
	return PAXOS_WHY_NONE;
}

static u8 check_remove(const struct paxos_replica *r, u16 node)
{
	if (!is_member(r, node))
		return PAXOS_WHY_NOT_MEMBER;
	return r->table.removed_count == PAXOS_REMOVED_MAX ? PAXOS_WHY_TOO_MANY : PAXOS_WHY_NONE;
}

/* Returns the reason to refuse @change in the current state, or PAXOS_WHY_NONE. */
static u8 check_change(const struct paxos_replica *r, const struct paxos_change *change)
{
	u8 voters = paxos_count(r->newest.voters), why;

	if (paxos_joining(r) || !is_member(r, r->settings.node))
		return PAXOS_WHY_NOT_MEMBER;
	/*
	 * The first change records the disks of the initial voters (rule 10).  Only those voters
	 * are sure of them: a learner may have recorded a reformatted disk under a voter's id.
	 */
	if (!r->table.newest.slot && !is_voter(r, r->settings.node))
		return PAXOS_WHY_NOT_VOTER;
	switch (change->op) {
	case PAXOS_MEMBER_ADD:
		return check_add(r, change->node);
	case PAXOS_MEMBER_MOVE:
		return is_member(r, change->node) ? PAXOS_WHY_NONE : PAXOS_WHY_NOT_MEMBER;
	case PAXOS_MEMBER_PROMOTE:
		why = check_promote(r, change->node);
		return !why && voters == PAXOS_VOTERS_MAX ? PAXOS_WHY_TOO_MANY : why;
	case PAXOS_MEMBER_REMOVE:
		why = check_remove(r, change->node);
		return !why && !voters_after(r, change) ? PAXOS_WHY_LAST_VOTER : why;
	default:	/* PAXOS_MEMBER_REPLACE */
		why = check_remove(r, change->node);
		if (!why && !is_voter(r, change->node))
			why = PAXOS_WHY_NOT_VOTER;
		return why ?: check_promote(r, change->other);
	}
}

/* Add to @config the disks that this node has durably recorded. */
static void fill_in_disks(const struct paxos_replica *r, struct paxos_config *config)
{
	unsigned int i;
	int at;

	for (i = 0; i < config->members; i++) {
		at = paxos_replica_member(r, config->member[i].node);
		if (at >= 0 && r->member[at].known && paxos_is_durable(r, r->peer[at].disk_lsn))
			memcpy(config->member[i].disk, r->member[at].disk, 16);
	}
}

/*
 * Fill in missing addresses from those that the caller supplied.  The initial configuration has
 * none, and a joiner that was given only one peer needs them to find the others.
 */
static void fill_in_addresses(const struct paxos_change *change, struct paxos_config *config)
{
	struct paxos_config_member member;
	unsigned int i;
	int at;

	for (i = 0; i < change->addresses; i++) {
		if (!paxos_config_node_decode(&member,
					      change->data + i * sizeof(struct paxos_config_node)))
			continue;
		at = paxos_config_find(config, member.node);
		if (at >= 0 && !config->member[at].endpoint.family)
			config->member[at].endpoint = member.endpoint;
	}
}

static void insert_member(struct paxos_config *config, const struct paxos_change *change)
{
	unsigned int at = config->members++;

	for (; at && config->member[at - 1].node > change->node; at--)
		config->member[at] = config->member[at - 1];
	config->member[at] = (struct paxos_config_member) {
		.node = change->node, .endpoint = change->endpoint,
	};
}

static void remove_member(struct paxos_config *config, u16 node)
{
	unsigned int at = paxos_config_find(config, node);

	config->members--;
	for (; at < config->members; at++)
		config->member[at] = config->member[at + 1];
}

static void promote_member(struct paxos_config *config, u16 node)
{
	config->member[paxos_config_find(config, node)].voter = true;
}

/*
 * The first change after a salvage removes all other members of the old cluster.  Nodes that join
 * later then derive the same voters from the log as this node.
 */
static void drop_salvaged_members(const struct paxos_replica *r, struct paxos_config *config)
{
	const struct paxos_config *newest = &r->table.newest;
	unsigned int i;

	if (!paxos_predates_salvage(r, newest))
		return;
	for (i = 0; i < newest->members; i++)
		if (newest->member[i].node != r->settings.node &&
		    paxos_config_find(config, newest->member[i].node) >= 0)
			remove_member(config, newest->member[i].node);
	promote_member(config, r->settings.node);
}

/* Build the configuration that results from the change, in the table's scratch space. */
static const struct paxos_config *build_config(struct paxos_replica *r)
{
	const struct paxos_change *change = &r->change.change;
	struct paxos_config *config = &r->table.draft;

	*config = r->table.newest;
	switch (change->op) {
	case PAXOS_MEMBER_ADD:
		insert_member(config, change);
		break;
	case PAXOS_MEMBER_PROMOTE:
		promote_member(config, change->node);
		break;
	case PAXOS_MEMBER_REMOVE:
		remove_member(config, change->node);
		break;
	case PAXOS_MEMBER_MOVE:
		config->member[paxos_config_find(config, change->node)].endpoint = change->endpoint;
		break;
	default:	/* PAXOS_MEMBER_REPLACE */
		promote_member(config, change->other);
		remove_member(config, change->node);
	}
	drop_salvaged_members(r, config);
	fill_in_addresses(change, config);
	fill_in_disks(r, config);
	return config;
}

/* If memory or the queue is exhausted, the next flush tries again. */
static void propose_probe(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_waiting probe = {
		.value.buf = paxos_buf_new(PAXOS_CONFIG_SIZE_MAX),
		.cookie = PAXOS_MEMBERSHIP_COOKIE,
		.type = PAXOS_ENTRY_CONFIG,
	};
	u8 *data;

	if (!probe.value.buf)
		return;
	data = paxos_buf_data(probe.value.buf);
	probe.value.data = data;
	probe.value.length = paxos_config_encode(&r->table.newest, PROBE_BASE, data);
	if (paxos_pending_add(r, &probe, fx))
		enter_phase(r, PHASE_PROBING);
	paxos_buf_put(probe.value.buf);
}

/*
 * A probe tests only this node's links.  If another node must lead @voters, wait until the peers
 * would have reported a link between them that failed just before the probe.
 */
static u64 report_delay_us(const struct paxos_replica *r, u32 voters)
{
	if (paxos_count(voters) == 1 ||
	    (voters & paxos_bit(r->self) && !paxos_never_leads(r, r->self)))
		return 0;
	return paxos_election_us(r) * 3 / 2 + 2 * paxos_heartbeat_us(r);
}

/*
 * Has a probe shown that the group would work with @voters?  If not, propose one, wait, or refuse
 * the change.  A refusal waits for the next HELLOs, because a voter may have just returned.
 */
static bool verify_voters(struct paxos_replica *r, u32 voters, struct paxos_effects *fx)
{
	struct paxos_membership *c = &r->change;
	u64 patience_us = paxos_election_us(r) / 4 + paxos_heartbeat_us(r);

	if (paxos_health_would_work(r, voters, voters)) {
		if (!c->probe_slot) {
			if (c->phase == PHASE_READY)
				propose_probe(r, fx);
			return false;
		}
		if (paxos_health_would_work(r, voters, durable_members(r, c->probe_slot)))
			return r->now_us - c->since_us >= report_delay_us(r, voters);
		/* Each voter writes twice. */
		patience_us += 2 * paxos_hung_us(r);
	}
	if (r->now_us - c->since_us >= patience_us)
		finish_change_with(r, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_MAJORITY, fx);
	return false;
}

static void propose_config(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_membership *c = &r->change;
	struct paxos_waiting waiting = {
		.value = { .buf = c->change.buf, .data = c->change.data },
		.cookie = PAXOS_MEMBERSHIP_COOKIE,
		.type = PAXOS_ENTRY_CONFIG,
	};
	u32 voters = voters_after(r, &c->change);
	u8 why = check_change(r, &c->change);

	if (why) {
		finish_change_with(r, PAXOS_OUTCOME_REFUSED, why, fx);
		return;
	}
	if (!c->change.force && voters != r->newest.voters && !verify_voters(r, voters, fx))
		return;
	/*
	 * Encoding overwrites the caller's addresses in change.data, so it cannot be repeated.
	 * Make sure first that the proposal can be queued.
	 */
	if (r->pending.waiting_tail - r->pending.waiting_head == PAXOS_WAITING_MAX)
		return;
	waiting.value.length = paxos_config_encode(build_config(r), r->table.newest.slot,
						   c->change.data);
	if (paxos_pending_add(r, &waiting, fx))
		enter_phase(r, PHASE_PROPOSED);
}

/* Begin an ADD: give the new node an index and an address, so that HELLOs reveal its disk. */
static void begin_contact(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_membership *c = &r->change;
	int at;

	c->applicant = c->change.node;
	at = paxos_peer_alloc(r, c->applicant);
	if (at < 0) {
		finish_change_with(r, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_TOO_MANY, fx);
		return;
	}
	/* It may have been reformatted since an earlier attempt failed. */
	if (!paxos_in_contact(r, at)) {
		paxos_members_reset(r, at);
		r->member[at].known = false;
	}
	r->member[at].endpoint = c->change.endpoint;
	r->config_reported = false;
	enter_phase(r, PHASE_CONTACT);
}

/*
 * Begin @change.  @cookie is answered when the change is complete, is refused, or has an unknown
 * outcome.  Only one change can be pending on a node.  Takes a reference to @change->buf.
 */
void paxos_membership_begin(struct paxos_replica *r, const struct paxos_change *change,
			    u64 cookie, struct paxos_effects *fx)
{
	struct paxos_membership *c = &r->change;
	struct paxos_answer refused = { .outcome = PAXOS_OUTCOME_REFUSED };

	refused.why = c->phase ? PAXOS_WHY_BUSY : check_change(r, change);
	if (refused.why) {
		paxos_answer(fx, cookie, &refused);
		return;
	}
	c->cookie = cookie;
	c->change = *change;
	if (change->buf)
		paxos_buf_get(change->buf);
	if (change->op == PAXOS_MEMBER_ADD)
		begin_contact(r, fx);
	else
		enter_phase(r, PHASE_READY);
}

/* Is this node's CONFIG proposal still in the queue of unsent proposals? */
static bool config_is_unsent(const struct paxos_replica *r)
{
	u32 i;

	for (i = r->pending.waiting_head; i != r->pending.waiting_tail; i++)
		if (r->pending.waiting[i % PAXOS_WAITING_MAX].cookie == PAXOS_MEMBERSHIP_COOKIE)
			return true;
	return false;
}

/*
 * Stop waiting for the change with @cookie; returns false if there is none.  The outcome is
 * WITHDRAWN if its entry was never sent, and UNKNOWN otherwise (rule 11).
 */
bool paxos_membership_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx)
{
	bool withdrawn = r->change.phase < PHASE_PROPOSED;

	if (!r->change.phase || r->change.cookie != cookie)
		return false;
	if (r->change.phase == PHASE_PROPOSED) {
		withdrawn = config_is_unsent(r);
		paxos_pending_cancel(r, PAXOS_MEMBERSHIP_COOKIE, fx);
	}
	finish_change_with(r, withdrawn ? PAXOS_OUTCOME_WITHDRAWN : PAXOS_OUTCOME_UNKNOWN,
			   PAXOS_WHY_NONE, fx);
	return true;
}

/* This node's probe or CONFIG was delivered.  A CONFIG is a no-op if another one overtook it. */
void paxos_membership_delivered(struct paxos_replica *r, const struct paxos_chosen *chosen,
				struct paxos_effects *fx)
{
	if (r->change.phase == PHASE_PROBING) {
		r->change.probe_slot = chosen->slot;
		enter_phase(r, PHASE_READY);
	}
	if (r->change.phase != PHASE_PROPOSED)
		return;
	if (chosen->type != PAXOS_ENTRY_CONFIG) {
		finish_change_with(r, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_OVERTAKEN, fx);
		return;
	}
	r->change.slot = chosen->slot;
	enter_phase(r, PHASE_SETTLE);
}

static bool phase_timed_out(const struct paxos_replica *r, u32 timeouts)
{
	return r->now_us - r->change.since_us >= timeouts * paxos_election_us(r);
}

static void step_contact(struct paxos_replica *r, struct paxos_effects *fx)
{
	int at = paxos_replica_member(r, r->change.applicant);

	if (at >= 0 && r->member[at].known && paxos_is_durable(r, r->peer[at].disk_lsn) &&
	    paxos_in_contact(r, at)) {
		enter_phase(r, PHASE_READY);
	} else if (at >= 0 && paxos_refused_for(r, at, PAXOS_REFUSED_UNKNOWN)) {
		finish_change_with(r, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_NOT_JOINING, fx);
	} else if (at >= 0 && paxos_refused_for(r, at, PAXOS_REFUSED_VERSION)) {
		finish_change_with(r, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_OLDER, fx);
	} else if (phase_timed_out(r, 3)) {
		finish_change_with(r, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_NO_ANSWER, fx);
	}
}

static void step_ready(struct paxos_replica *r, struct paxos_effects *fx)
{
	int at = paxos_replica_member(r, r->change.applicant);

	/* Rule 10: the first change lists every founder's disk, so it waits for the bootstrap. */
	if (!r->confirmed)
		return;
	/*
	 * The new node must support the log's format, including one that is accepted but not yet
	 * chosen (upgrade.c).
	 */
	if (at >= 0 && r->peer[at].log_format < paxos_replica_log_format(r))
		finish_change_with(r, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_OLDER, fx);
	else if (r->complete == r->table.newest.slot)
		propose_config(r, fx);
	else if (phase_timed_out(r, 2))
		finish_change_with(r, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_BUSY, fx);
}

static void step_change(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (r->change.phase == PHASE_CONTACT)
		step_contact(r, fx);
	if (r->change.phase == PHASE_READY)
		step_ready(r, fx);
	if (r->change.phase == PHASE_PROBING)
		verify_voters(r, voters_after(r, &r->change.change), fx);
	/* A node that lost durable state or was removed may never learn the outcome. */
	if (r->change.phase == PHASE_PROPOSED &&
	    (r->forgotten || r->admission.removal_complete || !is_member(r, r->settings.node)))
		finish_change_with(r, PAXOS_OUTCOME_UNKNOWN, PAXOS_WHY_NONE, fx);
	if (r->change.phase == PHASE_SETTLE &&
	    (r->complete >= r->change.slot || r->table.newest.slot > r->change.slot))
		finish_change_with(r, PAXOS_OUTCOME_CHOSEN, PAXOS_WHY_NONE, fx);
}

/*
 * The commit index is normally recorded lazily.  Write it at once when it covers the last slot of
 * the old configuration, because change_is_complete() on every node is waiting for that.
 */
static void record_commit_early(struct paxos_replica *r, struct paxos_effects *fx)
{
	u64 last = last_slot_of_older(r);

	if (r->commit < last || r->journal.commit.value >= last || fx->journal_full ||
	    !paxos_batch_has_room(fx->batch, 1, 0))
		return;
	paxos_record_commit(r, fx);
	fx->batch->urgent = true;
}

/* They are also waiting to hear of that write, and the next periodic HELLO may be far off. */
static void announce_durable_commit(struct paxos_replica *r)
{
	if (r->announced == r->table.newest.slot || !(r->voters & paxos_bit(r->self)) ||
	    !has_durable_commit(r, r->self, last_slot_of_older(r)))
		return;
	r->announced = r->table.newest.slot;
	paxos_schedule_hellos(r);
}

/* Check whether the newest change has become complete, and advance this node's own request. */
void paxos_membership_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (r->complete < r->table.newest.slot) {
		record_commit_early(r, fx);
		announce_durable_commit(r);
		if (change_is_complete(r))
			mark_complete(r);
	}
	if (r->change.phase && fx->answers < PAXOS_ANSWERS_MAX)
		step_change(r, fx);
}

/* Drop the pending request without answering it, and release its buffer. */
void paxos_membership_clear(struct paxos_replica *r)
{
	if (r->change.change.buf)
		paxos_buf_put(r->change.change.buf);
	r->change = (struct paxos_membership) {};
}
