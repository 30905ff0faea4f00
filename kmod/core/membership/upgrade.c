// SPDX-License-Identifier: GPL-2.0
/*
 * Rules: what the same log comes to may change from one version of the module to the
 * next, while hosts are upgraded one at a time; yet every node must deliver the same.
 *
 * So the log itself names the version of its rules (table.c has what each of them says).
 * It begins with 1, and a no-op raises it for the slots that follow.  Each HELLO reports the
 * newest version that its sender supports.  A new log adopts the newest common version in
 * slot 1.  An existing log changes only when an administrator finalizes an upgrade, so until
 * then every host can return to its previous module.
 *
 * Who does not know a version cannot read the no-op that raises it, nor a table of it: a
 * node whose module was changed back, or that is added late, stops before that slot.
 */
#include "../state/state.h"

/* The newest version that @member knows: a module of version 1 does not say so. */
u16 paxos_peer_log_format(const struct paxos_replica *r, unsigned int member)
{
	return r->peer[member].log_format ?: 1;
}

/*
 * The newest version that all founders support.  For a founder that this incarnation has not
 * heard from, use what was recorded at the bootstrap: slot 1 is the only chance to get a seed.
 */
u8 paxos_founders_log_format(const struct paxos_replica *r)
{
	u16 log_format = PAXOS_LOG_FORMAT, recorded = r->founder.log_format ?: 1, known;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		known = r->peer[i].session ? paxos_peer_log_format(r, i) : recorded;
		if (r->other_members & paxos_bit(i))
			log_format = port_min(log_format, known);
	}
	return log_format;
}

/* The newest version that every member knows, as it says in its present life. */
static u16 common_log_format(const struct paxos_replica *r)
{
	u16 log_format = PAXOS_LOG_FORMAT;
	unsigned int i;

	if (r->next_slot == 1)
		return paxos_founders_log_format(r);
	for (i = 0; i < r->members; i++) {
		if (!(r->other_members & paxos_bit(i)))
			continue;
		if (!paxos_in_contact(r, i))
			return r->table.log_format;
		log_format = port_min(log_format, paxos_peer_log_format(r, i));
	}
	return log_format;
}

/* Is a caller on any member waiting for finalization? */
static bool is_requested(const struct paxos_replica *r)
{
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (r->peer[i].summary.finalize && r->other_members & paxos_bit(i))
			return true;
	return r->upgrade.announced;
}

/* Should our next no-op raise them?  Once is enough, as long as that slot is open. */
bool paxos_noop_raises_format(const struct paxos_replica *r)
{
	return r->table.log_format < PAXOS_LOG_FORMAT && (r->next_slot == 1 || is_requested(r)) &&
	       (r->raised <= r->delivered || r->raised == r->next_slot) &&
	       common_log_format(r) > r->table.log_format;
}

/* The journal has @entry from now on, whatever becomes of it. */
void paxos_note_log_format(struct paxos_replica *r, const struct paxos_entry *entry)
{
	if (entry->type == PAXOS_ENTRY_FORMAT)
		r->recorded_rules = port_max((u64)r->recorded_rules, entry->id.sequence);
}

/*
 * The newest version that the journal names with its next batch, for the shell: it marks the
 * disk with it before.  A module that does not know it would take the journal for damaged.
 */
u8 paxos_replica_log_format(const struct paxos_replica *r)
{
	return port_max(r->table.log_format, r->recorded_rules);
}

/* What fills the next slot, where there is nothing else to propose. */
struct paxos_entry paxos_noop(struct paxos_replica *r)
{
	struct paxos_entry noop = {
		.type = PAXOS_ENTRY_NOOP,
		.id.origin = r->settings.node,
	};

	if (paxos_noop_raises_format(r)) {
		noop.type = PAXOS_ENTRY_FORMAT;
		noop.id.sequence = common_log_format(r);
		r->raised = r->next_slot;
		if (r->next_slot == 1 && noop.id.sequence >= PAXOS_LOG_FORMAT_SEED)
			paxos_noop_seed(r, &noop.id);
	}
	return noop;
}

/* ---- finalizing an upgrade ---- */

static void finish_upgrade(struct paxos_replica *r, enum paxos_outcome outcome, u8 why, u16 node,
			   struct paxos_effects *fx)
{
	struct paxos_answer answer = { .outcome = outcome, .why = why, .slot = node };

	paxos_answer(fx, r->upgrade.cookie, &answer);
	if (r->upgrade.announced)
		paxos_schedule_hellos(r);
	r->upgrade = (struct paxos_upgrade) {};
}

void paxos_upgrade_add(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx)
{
	struct paxos_answer refused = { .outcome = PAXOS_OUTCOME_REFUSED };

	if (r->upgrade.cookie || !paxos_pending_allowed(r)) {
		refused.why = r->upgrade.cookie ? PAXOS_WHY_BUSY : PAXOS_WHY_NOT_MEMBER;
		paxos_answer(fx, cookie, &refused);
		return;
	}
	r->upgrade = (struct paxos_upgrade) { .cookie = cookie, .since_us = r->now_us };
}

bool paxos_upgrade_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx)
{
	if (!cookie || r->upgrade.cookie != cookie)
		return false;
	finish_upgrade(r, r->upgrade.announced ? PAXOS_OUTCOME_UNKNOWN : PAXOS_OUTCOME_WITHDRAWN,
		       PAXOS_WHY_NONE, 0, fx);
	return true;
}

/*
 * Announce the request once every member has been heard from since it was made.  A member that
 * was stopped a moment earlier may be on its way back to an older module.
 */
static void check_members(struct paxos_replica *r, struct paxos_effects *fx)
{
	bool late = r->now_us - r->upgrade.since_us >= paxos_election_us(r), all = true, heard;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		if (!(r->other_members & paxos_bit(i)))
			continue;
		heard = r->peer[i].heard_us > r->upgrade.since_us;
		if (heard ? paxos_peer_log_format(r, i) < PAXOS_LOG_FORMAT : late) {
			finish_upgrade(r, PAXOS_OUTCOME_REFUSED,
				       heard ? PAXOS_WHY_OLDER : PAXOS_WHY_NO_ANSWER,
				       r->member[i].node,
				       fx);
			return;
		}
		all &= heard;
	}
	r->upgrade.announced = all;
	if (all)
		paxos_schedule_hellos(r);
}

void paxos_upgrade_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (!r->upgrade.cookie || fx->answers == PAXOS_ANSWERS_MAX)
		return;
	if (r->table.log_format == PAXOS_LOG_FORMAT)
		finish_upgrade(r, PAXOS_OUTCOME_CHOSEN, PAXOS_WHY_NONE, 0, fx);
	else if (!r->upgrade.announced)
		check_members(r, fx);
}
