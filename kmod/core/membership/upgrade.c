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
