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
#include "../../lib/names.h"
#include "../application/application.h"
#include "../lock/table.h"
#include "verdict.h"

bool verdict_unrestored(const struct ipc_status *status, const struct ipc_claim *claim)
{
	return claim->slot + 1 < status->first;
}

struct finding {
	const char *text, *code;
	bool passing;		/* it needs no attention */
	const char *claim;
};

static struct finding describe(const char *name, const char *code, const char *what,
			       const char *error)
{
	static char text[3 * PAXOS_REASON_MAX];

	snprintf(text, sizeof(text), "application '%s' %s%s%s", name, what, error ? ": " : "",
		 error ?: "");
	return (struct finding) { text, code, false, name };
}

static struct finding examine_state(const struct ipc_status *status)
{
	const struct ipc_claim *claim = claim_lowest(status);

	for (struct application app = { 0 }; application_next(status, &app);) {
		enum condition condition = app.replica->condition;

		if (condition >= CONDITION_NO_STATE)
			return describe(app.name, condition == CONDITION_FAILED ? VERDICT_FAILED :
					VERDICT_NOT_RESTORED, condition_text(condition),
					replica_error(app.replica));
	}
	if (claim && verdict_unrestored(status, claim))
		return describe(claim->name, VERDICT_NOT_RESTORED,
				condition_text(CONDITION_NO_STATE), NULL);
	return (struct finding) { 0 };
}

static struct finding examine_applications(const struct ipc_status *status)
{
	for (struct application app = { 0 }; application_next(status, &app);)
		if (application_suspects(&app, app.replica))
			return describe(app.name, VERDICT_DIVERGED,
					"has a different state here than on another host", NULL);
	return examine_state(status);
}

/* What a reason about journal space amounts to, without its request for a trim; else NULL. */
static const char *shortage(const struct ipc_status *status)
{
	switch (node_reason(status)) {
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

/* Returns @reason, or a text that names the application which has not freed journal space. */
static const char *explain(const struct ipc_status *status, const char *reason)
{
	const struct ipc_claim *lowest = claim_lowest(status);
	static char text[4 * PAXOS_REASON_MAX];

	if (!reason || !shortage(status) || (lowest && !paxos_is_application(lowest->name)))
		return reason;
	for (struct application app = { 0 }; application_next(status, &app);) {
		const struct replica *saver = NULL;

		/* Prefer this host, but an error elsewhere if this journal has space. */
		for (const struct replica *replica = app.replica; replica->node; replica++)
			if (replica->claimed &&
			    (!saver || (replica_error(replica) && !replica_error(saver) &&
					(saver != app.replica || status->room == PAXOS_ROOM_OK))))
				saver = replica;
		if (!saver)
			continue;
		snprintf(text, sizeof(text),
			 "%s: application '%s' on node %u has saved only through slot %" PRIu64
			 "%s%s", shortage(status), app.name, saver->node, saver->claim->slot,
			 replica_error(saver) ? ": " : "", replica_error(saver) ?: "");
		return text;
	}
	return has_application(status) ? shortage(status) : reason;
}

static struct finding examine_locks(const struct ipc_status *status)
{
	static char text[2 * PAXOS_REASON_MAX];
	struct lock_table table;
	int error;

	if (!status->locks)
		return (struct finding) { 0 };
	error = lock_table_peek(status->group, &table);
	if (error == -ENXIO)
		return (struct finding) { "the group is not attached to paxos_lock: run paxosctl up",
					  VERDICT_LOCKS_DETACHED, false, NULL };
	if (error || table.head.health == PAXOS_LOCK_CURRENT)
		return (struct finding) { 0 };
	if (!lock_health_halted(table.head.health))
		return (struct finding) { lock_health_text(table.head.health), NULL, true, NULL };
	snprintf(text, sizeof(text), "the lock table has halted: %s",
		 lock_health_text(table.head.health));
	return (struct finding) { text, VERDICT_LOCKS_HALTED, false, NULL };
}

const char *verdict_unusable(const struct ipc_status *status)
{
	return explain(status, node_unready(status)) ?: examine_locks(status).text;
}

const char *verdict_unready(const struct ipc_status *status)
{
	return verdict_unusable(status) ?: examine_state(status).text;
}

const char *verdict_trouble(const struct ipc_status *status)
{
	struct finding locks = examine_locks(status);

	return explain(status, node_trouble(status)) ?: examine_applications(status).text ?:
	       (locks.passing ? NULL : locks.text);
}

const char *verdict_reason(const struct ipc_status *status)
{
	return status->reason[0] ? explain(status, status->reason) : verdict_trouble(status);
}

const char *verdict_code(const struct ipc_status *status)
{
	if (node_reason(status))
		return name_of_reason(node_reason(status));
	if (node_trouble(status))
		return NULL;
	return examine_applications(status).code ?: examine_locks(status).code;
}

const char *verdict_claim(const struct ipc_status *status)
{
	return node_reason(status) || node_trouble(status) ? NULL :
	       examine_applications(status).claim;
}

/* Writes what is wrong with the applications, in parts that begin with "; ". */
static void list_flaws(const struct ipc_status *status, char *text, size_t size)
{
	FILE *file = must(fmemopen(text, size, "w"));

	text[0] = '\0';
	for (struct application app = { 0 }; application_next(status, &app);) {
		for (const struct replica *replica = app.replica; replica->node; replica++) {
			if (replica->condition >= CONDITION_STOPPED)
				fprintf(file, "; node %u: %s %s", replica->node, app.name,
					condition_text(replica->condition));
			if (application_suspects(&app, replica))
				fprintf(file, "; node %u: the state of %s differs", replica->node,
					app.name);
			if (application_only_on(status, &app, replica))
				fprintf(file, "; only node %u has the state of %s", replica->node,
					app.name);
		}
	}
	fclose(file);
	text[size - 1] = '\0';
}

bool verdict_degraded(const struct ipc_status *status)
{
	char flaws[GROUP_HEALTH_MAX];

	list_flaws(status, flaws, sizeof(flaws));
	return flaws[0] || group_degraded(status);
}

const char *verdict_health(const struct ipc_status *status, char text[VERDICT_HEALTH_MAX])
{
	size_t used = strlen(group_health(status, text));

	list_flaws(status, text + used, VERDICT_HEALTH_MAX - used);
	return text;
}

const char *verdict_indispensable(const struct ipc_status *status)
{
	for (struct application app = { 0 }; application_next(status, &app);)
		if (app.replica->has_state && application_depends_on(&app, status->node))
			return app.name;
	return NULL;
}
