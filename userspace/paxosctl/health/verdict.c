// SPDX-License-Identifier: GPL-2.0
/*
 * Whether a node is ready and healthy, including its applications.  The module does not judge
 * these: an application that has lost its state moves its claim below the trim point, and the
 * node keeps voting.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../../lib/history.h"
#include "../application/application.h"
#include "../group/profile.h"
#include "../group/restart.h"
#include "../application/table.h"
#include "copies.h"
#include "retain.h"
#include "unfinished.h"
#include "verdict.h"

bool verdict_unrestored(const struct ipc_status *status, const struct ipc_claim *claim)
{
	return !paxos_is_machine(claim->name) && claim->slot + 1 < status->first;
}

/*
 * The module does not report which cluster a datagram was from, and cannot authenticate it.  It is
 * therefore only a reason to call the group degraded.  A node sends several per election timeout.
 */
const union address *verdict_old_member(const struct ipc_status *status)
{
	const struct ipc_stray *stray = &status->stray[PAXOS_STRAY_CLUSTER - 1];

	if (!status->lineage.ancestors || !stray->count || stray->ago_ms > 2 * status->election_ms)
		return NULL;
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (peer_is_up(at) && address_equal(&at->address, &stray->address))
			return NULL;
	return &stray->address;
}

struct finding {
	char text[VERDICT_TEXT_MAX];	/* empty: nothing was found */
	const char *code;		/* NULL: it needs no attention */
	const char *claim;
};

static struct finding describe(const char *name, const char *code, const char *what,
			       const char *error)
{
	struct finding finding = { .code = code, .claim = name };

	snprintf(finding.text, sizeof(finding.text), "application '%s' %s%s%s", name, what,
		 error ? ": " : "", error ?: "");
	return finding;
}

static struct finding examine_state(const struct ipc_status *status)
{
	static const char * const codes[] = {
		[CONDITION_STOPPED] = "application-stopped",
		[CONDITION_BUSY] = "application-busy",
		[CONDITION_NO_STATE] = "not-restored",
		[CONDITION_STARTING] = "not-restored",
		[CONDITION_FAILED] = "application-failed",
	};
	const struct ipc_claim *claim = claim_lowest(status);

	for (struct application app = { 0 }; application_next(status, &app);) {
		enum condition condition = app.replica->condition;

		if (condition > CONDITION_STOPPED || application_is_down(&app))
			return describe(app.name, codes[condition], condition_text(condition),
					replica_error(app.replica));
	}
	if (claim && verdict_unrestored(status, claim))
		return describe(claim->name, codes[CONDITION_NO_STATE],
				condition_text(CONDITION_NO_STATE), NULL);
	return (struct finding) { 0 };
}

static struct finding examine_digests(const struct ipc_status *status)
{
	for (struct application app = { 0 }; application_next(status, &app);)
		if (application_suspects(&app, app.replica))
			return describe(app.name, "application-diverged",
					"has a different state here than on another host", NULL);
	return (struct finding) { 0 };
}

/* What a reason about journal space amounts to, without its request for a trim; else NULL. */
static const char *shortage(const struct ipc_status *status)
{
	switch (health_reason(status)) {
	case PAXOS_REASON_GROUP_FULL:
		return "no majority has journal space for new values";
	case PAXOS_REASON_JOURNAL_FILLING:
	case PAXOS_REASON_JOURNAL_FULL:
	case PAXOS_REASON_JOURNAL_EXHAUSTED:
	case PAXOS_REASON_JOURNAL_CLAIMED:
	case PAXOS_REASON_JOURNAL_UNSAVED:
		return journal_full(status) ? "the journal is full" : "the journal is almost full";
	}
	return NULL;
}

/* Writes @reason, or a text that names the node or application which has not freed space. */
static void explain(const struct ipc_status *status, const char *reason,
		    char text[VERDICT_TEXT_MAX])
{
	const struct ipc_claim *lowest = claim_lowest(status);
	const struct keeper keeper = copies_keeper(status);

	if (health_reason(status) == PAXOS_REASON_GROUP_FULL && keeper.full) {
		snprintf(text, VERDICT_TEXT_MAX,
			 "%s: node %u keeps the values that too few servers have", shortage(status),
			 keeper.node);
		return;
	}
	strcpy(text, reason);
	if (!*reason || !shortage(status) || (lowest && !paxos_is_application(lowest->name)))
		return;
	for (struct application app = { 0 }; application_next(status, &app);) {
		const struct replica *saver = NULL;

		/* Prefer this host, but an error elsewhere if this journal has space. */
		for (const struct replica *replica = app.replica; replica->node; replica++)
			if (replica->claimed &&
			    (!saver || (replica_error(replica) && !replica_error(saver) &&
					(saver != app.replica || status->room == PAXOS_ROOM_OK))))
				saver = replica;
		if (!saver || app.in_log)
			continue;
		snprintf(text, VERDICT_TEXT_MAX,
			 "%s: application '%s' on node %u has saved only through slot %" PRIu64
			 "%s%s", shortage(status), app.name, saver->node, saver->claim->slot,
			 replica_error(saver) ? ": " : "", replica_error(saver) ?: "");
		return;
	}
	if (has_application(status))
		strcpy(text, shortage(status));
}

static struct finding examine_locks(const struct ipc_status *status)
{
	struct finding finding = { 0 };
	struct lock_table table;
	int error;

	if (!status->locks)
		return finding;
	error = lock_table_peek(status->group, &table);
	if (error == -ENXIO)
		return (struct finding) { "the group is not attached to paxos_lock: run paxosctl up",
					  "locks-detached", NULL };
	if (error || table.head.health == PAXOS_LOCK_CURRENT)
		return finding;
	finding.code = lock_health_halted(table.head.health) ? "locks-halted" : NULL;
	snprintf(finding.text, sizeof(finding.text), "%s%s",
		 finding.code ? "the lock table has halted: " : "",
		 lock_health_text(table.head.health));
	return finding;
}

/* Writes what is wrong apart from the voters, in parts that begin with "; ". */
static void list_flaws(const struct ipc_status *status, char *text, size_t size)
{
	FILE *file = must(fmemopen(text, size, "w"));
	const union address *old = verdict_old_member(status);
	char address[ADDRESS_TEXT_MAX];

	text[0] = '\0';
	if (old)
		fprintf(file, "; the group from before the recovery seems to run at %s",
			address_print(old, address));
	if (status->untrimmed)
		fprintf(file, "; the journal is filling up and %s",
			status->retain ? "retain cannot trim the log" : "nothing trims the log");
	retain_list_flaws(status, file);
	if (status->single_copy)
		fprintf(file, "; %s slots %" PRIu64 " to %" PRIu64,
			status->voters < 5 ? "only one host has" : "too few hosts have",
			status->first - status->single_copy, status->first - 1);
	for (struct application app = { 0 }; application_next(status, &app);) {
		for (const struct replica *replica = app.replica; replica->node; replica++) {
			if (replica->condition >= CONDITION_STOPPED)
				fprintf(file, "; node %u: %s %s", replica->node, app.name,
					condition_text(replica->condition));
			else if (app.in_log && replica->up && replica_error(replica))
				fprintf(file, "; node %u: %s reports an error", replica->node,
					app.name);
			if (application_suspects(&app, replica))
				fprintf(file, "; node %u: the state of %s differs", replica->node,
					app.name);
			if (application_only_on(status, &app, replica))
				fprintf(file, "; only node %u has the state of %s", replica->node,
					app.name);
		}
	}
	unfinished_list(status, file);
	profile_list_conflicts(status, file);
	fclose(file);
	text[size - 1] = '\0';
}

static void summarize(const struct ipc_status *status, struct verdict *verdict)
{
	size_t used = strlen(group_health(status, verdict->summary));

	list_flaws(status, verdict->summary + used, sizeof(verdict->summary) - used);
	verdict->degraded = verdict->summary[used] || group_degraded(status);
}

void verdict_of(const struct ipc_status *status, struct verdict *verdict)
{
	const struct finding locks = examine_locks(status), state = examine_state(status);
	const struct finding digests = examine_digests(status);
	const struct finding *worst = digests.code ? &digests : state.code ? &state : &locks;
	const struct health health = health_of(status);

	*verdict = (struct verdict) {
		.code = health.code,
		.can_serve = health_serves(&health) && !worst->code,
	};
	explain(status, health.text, verdict->trouble);
	strcpy(verdict->unusable, health.accepts ? locks.text : verdict->trouble);
	strcpy(verdict->unready, verdict->unusable[0] ? verdict->unusable : state.text);
	if (health.scope == SCOPE_NONE && worst->code) {
		strcpy(verdict->trouble, worst->text);
		verdict->code = worst->code;
		verdict->claim = worst->claim;
	}
	if (status->reason[0])
		explain(status, status->reason, verdict->reason);
	else
		strcpy(verdict->reason, verdict->trouble);
	summarize(status, verdict);
}

void verdict_check_restart(const struct ipc_status *status, struct verdict *verdict)
{
	char text[RESTART_TEXT_MAX];
	const char *obstacle = verdict->trouble[0] ? NULL : restart_obstacle(status, false, text);

	if (!obstacle)
		return;
	snprintf(verdict->trouble, sizeof(verdict->trouble),
		 "node %u would fail to restart after a stop: %s", status->node, obstacle);
	verdict->cannot_restart = true;
	verdict->code = "cannot-restart";
}

const char *verdict_indispensable(const struct ipc_status *status, uint64_t age_ms)
{
	static char text[VERDICT_TEXT_MAX];

	for (struct application app = { 0 }; application_next(status, &app);) {
		bool last = app.replica->has_state && application_depends_on(&app, status->node);
		uint16_t small = application_small_voter(&app, status->node);

		if (small) {
			snprintf(text, sizeof(text), PAXOS_MACHINE_TOO_SMALL " for application '%s'",
				 small, app.name);
			return text;
		}
		if (!last && !application_serves_alone(&app, age_ms))
			continue;
		snprintf(text, sizeof(text), "no other host %s application '%s'",
			 last ? "has the state of" : "is ready to serve", app.name);
		return text;
	}
	return NULL;
}
