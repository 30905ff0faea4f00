// SPDX-License-Identifier: GPL-2.0
/*
 * The advice of status that concerns applications.  They trim the log and fetch snapshots by
 * themselves, so the remedy is to make them work, and never to do that in their place.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "../../lib/health.h"
#include "../../lib/log/reporter.h"
#include "../../lib/log/skip.h"
#include "../cli/connection.h"
#include "why.h"
#include "advice.h"
#include "../application/application.h"
#include "../cli/output.h"

static bool needs_snapshot(const struct application *app)
{
	for (const struct replica *replica = app->replica; replica->node; replica++)
		if (replica->condition == CONDITION_NO_STATE)
			return true;
	return false;
}

static bool is_past(const struct replica *replica, uint64_t slot)
{
	return replica->claim &&
	       (replica->claim->report.applied >= slot || replica->claim->slot >= slot);
}

/* A server names an operation of @slot only if it knows that its host never applied that slot. */
static uint32_t unapplied_operation(const struct replica *replica, uint64_t slot)
{
	const char *error = replica->up ? replica_error(replica) : NULL;

	return error && reporter_slot(error) == slot ? replica->claim->report.unapplied : 0;
}

/* A host that was removed or rebuilt after @slot no longer reports what it has applied. */
static bool has_same_members_since(const struct ipc_status *status, uint64_t slot)
{
	struct ipc_peer *members;
	unsigned int count;
	uint64_t changed;
	int code;
	struct ipc *ipc = ipc_get(&code);

	if (!ipc || ipc_member_list(ipc, status->group, &members, &count, &changed))
		return false;
	free(members);
	return changed < slot;
}

/*
 * An entry may be skipped only if no host has applied it, and so none has acknowledged it.  That
 * then holds for the rest of the log too, which may have more copies of the request.
 */
static void advise_entry(json_t *list, const struct ipc_status *status,
			 const struct application *app, const struct replica *failed)
{
	uint64_t slot = reporter_slot(replica_error(failed)), last = health_log_end(status);
	const struct replica *doubtful = NULL;
	uint32_t first = UINT32_MAX;

	for (const struct replica *replica = app->replica; replica->node; replica++) {
		uint32_t operation = unapplied_operation(replica, slot);

		if (is_past(replica, slot)) {
			say(list, "Redis on node %u has stopped in slot %" PRIu64
			    ", but node %u is past it: give it the same server, memory and skip-entry arguments as that host, and start it",
			    failed->node, slot, replica->node);
			return;
		}
		if (operation)
			first = operation < first ? operation : first;
		else if (!replica->known || replica->claim)
			doubtful = replica;
	}
	if (doubtful)
		say(list, "Redis on node %u has stopped in slot %" PRIu64
		    ", which node %u may have acknowledged: start every node and server, with the version and at least the memory that it had; see RECOVERY in paxos-redis(7)",
		    failed->node, slot, doubtful->node);
	else if (!has_same_members_since(status, slot))
		say(list, "Redis on node %u has stopped in slot %" PRIu64
		    ", which a removed or rebuilt host may have acknowledged: start the server with that host's version and memory; see RECOVERY in paxos-redis(7)",
		    failed->node, slot);
	else
		say(list, "Redis on node %u has stopped in entry %" PRIu64 ".%" PRIu32
		    ": only if every server crashes there at each start, stop the clients, add the same module argument \"%s %s\" on all hosts, and start the servers",
		    failed->node, slot, first, SKIP_ENTRY,
		    skip_range(SKIP_ENTRY, slot, first, last > slot ? last : slot).text);
}

static void advise_replica(json_t *list, const struct ipc_status *status,
			   const struct application *app, const struct replica *replica)
{
	const char *error = replica_error(replica);

	if (replica->condition == CONDITION_FAILED && !strcmp(app->name, "redis") && error &&
	    reporter_slot(error) && !strstr(error, REPORTER_FAILED))
		advise_entry(list, status, app, replica);
	else if (replica->condition == CONDITION_FAILED)
		say(list, "application '%s' on node %u has failed (%s): correct the cause and restart it, and keep a copy of any file that you remove",
		    app->name, replica->node, error ?: "see its log");
	else if (replica->condition == CONDITION_STOPPED)
		say(list, "application '%s' on node %u is stopped: start it", app->name,
		    replica->node);
	else if (replica->condition == CONDITION_BUSY)
		say(list, "application '%s' on node %u is running, but has not reported for %"
		    PRIu64 " s: let it finish its work, and check that it is not paused or blocked",
		    app->name, replica->node, replica->claim->reported_ms / 1000);
	/* why.c advises on every claim of this node that is overtaken. */
	else if (replica->condition == CONDITION_NO_STATE && replica != app->replica)
		say(list, "application '%s' on node %u needs a snapshot: check that it runs there and on a host that has one",
		    app->name, replica->node);
	else if (replica->has_state && replica_cannot_save(replica) && needs_snapshot(app))
		say(list, "application '%s' on node %u reports (%s): correct that, because another host needs a snapshot",
		    app->name, replica->node, error);
	if (application_only_on(status, app, replica))
		say(list, "only node %u has the state of application '%s': keep that host's disk and directory, and start the application on another host",
		    replica->node, app->name);
}

static void advise_machine(json_t *list, const struct ipc_status *status,
			   const struct replica *replica)
{
	if (replica->condition == CONDITION_STOPPED)
		say(list, "load the state machine's module on node %u; only if that host is to be a tie-breaker, set leader = never, and run there: paxosctl claim del %s %s --idempotent",
		    replica->node, status->group, PAXOS_MACHINE_CLAIM);
	else if (replica->condition == CONDITION_BUSY)
		say(list, "the state machine on node %u has not reported for %" PRIu64
		    " s: check dmesg there for a blocked callback or disk",
		    replica->node, replica->claim->reported_ms / 1000);
	else if (replica->condition != CONDITION_UNKNOWN && replica_error(replica))
		say(list, "the state machine on node %u reports (%s): see \"Kernel state machines\" in the troubleshooting guide",
		    replica->node, replica_error(replica));
}

static void advise_divergence(json_t *list, const struct application *app)
{
	for (const struct replica *replica = app->replica; replica->node; replica++) {
		if (!application_suspects(app, replica))
			continue;
		say(list, "application '%s' has different states on nodes %u and %u at slot %"
		    PRIu64 ": stop its clients, copy its directory and any database on every host, and find out which state is right before you change anything",
		    app->name, replica->node, application_rival(app, replica)->node,
		    replica->claim->report.digest_slot);
		return;
	}
}

void applications_advise(json_t *list, const struct ipc_status *status)
{
	for (struct application app = { 0 }; application_next(status, &app);) {
		advise_divergence(list, &app);
		for (const struct replica *replica = app.replica; replica->node; replica++)
			if (paxos_is_machine(app.name))
				advise_machine(list, status, replica);
			else
				advise_replica(list, status, &app, replica);
	}
}

static void advise_saver(json_t *list, const struct application *app, const struct replica *replica)
{
	const char *error = replica_error(replica);

	if (error)
		say(list, "application '%s' on node %u frees journal space by saving its state, but reports (%s): correct that, and do not trim by hand",
		    app->name, replica->node, error);
	else
		say(list, "application '%s' on node %u frees journal space by saving its state: check that it runs and that its file system has free space%s, and do not trim by hand",
		    app->name, replica->node, strcmp(app->name, "redis") ? "" : ", run BGSAVE");
}

void applications_advise_room(json_t *list, const struct ipc_status *status)
{
	for (struct application app = { 0 }; application_next(status, &app);) {
		if (app.unheard)
			say(list, "application '%s' frees journal space by saving its state: start a host that has it, and do not trim by hand",
			    app.name);
		else if (!application_newest(&app))
			say(list, "application '%s' has not saved its state on any host: give it a directory, and do not trim by hand",
			    app.name);
		/* A node without the application waits for the other hosts to save. */
		for (const struct replica *replica = app.replica; replica->node; replica++)
			if (replica->claimed && (replica == app.replica || !app.replica->claimed))
				advise_saver(list, &app, replica);
	}
}

void applications_advise_snapshot(json_t *list, const struct ipc_status *status)
{
	bool expendable = true;

	for (struct application app = { 0 }; application_next(status, &app);) {
		const struct replica *newest = application_newest(&app);

		if (paxos_is_machine(app.name) && !app.in_log)
			say(list, "the other hosts run a kernel state machine: set kernel = machine here too, and restart the group");
		else
			say(list, "application '%s' fetches a snapshot by itself: check that it runs here and on a host that has one",
			    app.name);
		expendable &= !app.replica->claim && newest &&
			      newest->claim->slot >= status->snapshot;
	}
	if (expendable)
		say(list, "only if this host is a tie-breaker that runs no application: paxosctl snapshot-installed %s %"
		    PRIu64, status->group, status->snapshot);
}

void applications_advise_keep(json_t *list, const struct ipc_status *status)
{
	for (struct application app = { 0 }; application_next(status, &app);)
		if (app.in_log)
			say(list, "leave the state machine's module loaded: it continues if the log has all that it has applied");
		else if (!log_is_reserved(status))
			say(list, "keep the directories of application '%s' on all hosts: a disk lacks the trimmed slots%s",
			    app.name, app.replica->saved ? "" :
			    ", and this host lacks the state, so prefer the disk of a host that has it");
}
