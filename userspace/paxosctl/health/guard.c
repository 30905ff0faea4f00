// SPDX-License-Identifier: GPL-2.0
/*
 * Refuses commands that could lose the state of an application.  With --force, they skip this.
 *
 * A claim moves shortly after a snapshot is saved, and peers learn of it later still.  So a command
 * is refused only if the objection lasts for a moment.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "../cli/node.h"
#include "../cli/output.h"
#include "../application/application.h"
#include "copies.h"
#include "guard.h"

#define PATIENCE_MS (2 * IPC_REPORT_MS)
#define POLL_MS 100

/* In order of precedence. */
enum level {
	ALLOWED,
	RISKY,		/* the command proceeds with a warning */
	PENDING,	/* it is refused at its timeout, because an application is starting */
	REFUSED,
};

struct guard {
	void (*check)(struct guard *guard, const struct application *app);
	const char *name;		/* of the claim, or NULL for all applications */
	uint64_t slot;
	uint16_t node, successor;
	bool warn;
	bool passing;			/* the next report may remove the objection */
	enum level level;
	char text[512];
};

static void object(struct guard *guard, enum level level, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

static void object(struct guard *guard, enum level level, const char *format, ...)
{
	va_list arguments;

	if (level <= guard->level)
		return;
	guard->level = level;
	va_start(arguments, format);
	vsnprintf(guard->text, sizeof(guard->text), format, arguments);
	va_end(arguments);
}

/* A node without the application may discard what another host has saved. */
static void check_discard(struct guard *guard, const struct application *app)
{
	const struct replica *own = app->replica;
	const struct replica *saver = own->claimed ? own : application_newest(app);

	/* The module refuses this, even with --force. */
	if (app->in_log)
		return;
	if (saver && guard->slot > saver->claim->slot && guard->slot > own->trim)
		object(guard, REFUSED, "application '%s' on node %u has saved its state only through slot %"
		       PRIu64 ", so the log may be the only durable copy of the later writes",
		       app->name, saver->node, saver->claim->slot);
	else if (app->unheard && guard->slot > own->trim)
		object(guard, REFUSED, "no host with application '%s' has reported what it has saved, so the log may be the only durable copy of the latest writes",
		       app->name);
}

static int run_guard(const struct queued *queued, struct guard *guard)
{
	uint64_t end_us = now_us() + PATIENCE_MS * 1000ull;
	struct ipc_status status;

	for (;; usleep(POLL_MS * 1000)) {
		int error = ipc_status(queued->ipc, queued->group, &status);
		bool patient = now_us() < end_us && !queued_is_over(queued);

		/* The command itself fails likewise, and names the permission that it needs. */
		if (error)
			return error == -EPERM ? EXIT_DONE : ipc_fail(queued->ipc, error);
		guard->level = ALLOWED;
		guard->passing = false;
		for (struct application app = { 0 }; application_next(&status, &app);)
			if (!guard->name || !strcmp(guard->name, app.name))
				guard->check(guard, &app);
		if (guard->level == PENDING && !queued_is_over(queued))
			continue;
		if (patient && (guard->level == REFUSED || guard->passing ||
				(guard->check != check_discard && reports_pending(&status))))
			continue;
		if (guard->level > RISKY)
			return fail(EXIT_REFUSED, "%s; see paxosctl status %s, or accept the loss with --force",
				    guard->text, queued->group);
		if (guard->level == RISKY && guard->warn)
			warning("%s", guard->text);
		break;
	}
	return EXIT_DONE;
}

int guard_discard(const struct queued *queued, uint64_t slot)
{
	return run_guard(queued, &(struct guard) { .check = check_discard, .slot = slot });
}

/* An application gets a snapshot if it lacks slots, but the owner of any other claim loses them. */
static const struct ipc_claim *ordinary_claim_below(const struct ipc_peer *peer, uint64_t slot)
{
	for (const struct ipc_claim *at = peer->claim; at < peer->claim + peer->claims; at++)
		if (at->slot < slot && !paxos_is_application(at->name))
			return at;
	return NULL;
}

/*
 * A member that lacks slots through @slot, and has claimed them or may have; NULL: none.  One with
 * another history will never fetch them.
 */
static const struct ipc_peer *claiming_member(const struct ipc_status *status, uint64_t slot)
{
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->member && at->durable < slot && !peer_differs(at) &&
		    (!at->reports || ordinary_claim_below(at, slot)))
			return at;
	return NULL;
}

/* A member that keeps up takes a moment to report that its newest slots are durable. */
static int guard_members(const struct queued *queued, struct ipc_status *status, uint64_t slot)
{
	uint64_t end_us = now_us() + PATIENCE_MS * 1000ull;
	const struct ipc_peer *peer;

	while ((peer = claiming_member(status, slot)) && peer_is_up(peer) && now_us() < end_us &&
	       !queued_is_over(queued)) {
		usleep(POLL_MS * 1000);
		int error = ipc_status(queued->ipc, queued->group, status);

		if (error)
			return ipc_fail(queued->ipc, error);
	}
	if (!peer)
		return EXIT_DONE;
	if (!peer->reports)
		return fail(EXIT_REFUSED, "node %u may lack the slots after %" PRIu64 ", and may have claimed them, because it has not reported since this node started: bring it back or remove it, or discard them with --force",
			    peer->node, peer->durable);
	return fail(EXIT_REFUSED, "node %u may lack the slots after %" PRIu64 ", and its claim %s needs them: let it catch up, or discard them with --force",
		    peer->node, peer->durable, ordinary_claim_below(peer, slot)->name);
}

int guard_trim(const struct queued *queued, uint64_t slot)
{
	int code = guard_discard(queued, slot);
	struct ipc_status status;

	/* A state machine's trim loses nothing, and other reserved logs refuse the command. */
	if (code || ipc_status(queued->ipc, queued->group, &status) || log_is_reserved(&status) ||
	    slot < status.first)
		return code;
	for (const struct ipc_claim *at = status.claim; at < status.claim + status.claims; at++)
		if (at->slot < slot)
			return fail(EXIT_REFUSED, "claim %s keeps the slots after %" PRIu64 ": have its application save them and move the claim, or discard them with --force",
				    at->name, at->slot);
	if (copies_keeper(&status).own && slot > status.copied)
		return fail(EXIT_REFUSED, "this tie-breaker keeps the slots after %" PRIu64 ", which too few servers have; see paxosctl status %s, or accept the risk with --force",
			    status.copied, queued->group);
	return guard_members(queued, &status, MIN(slot, status.delivered));
}

int guard_claim_set(const struct queued *queued, const char *name, uint64_t slot, bool force)
{
	struct ipc_status status;

	if (paxos_is_machine(name))
		return fail(EXIT_REFUSED, "only a kernel state machine sets the claim %s: use another name",
			    name);
	if (ipc_status(queued->ipc, queued->group, &status))
		status = (struct ipc_status) { 0 };
	if (status.kernel == PAXOS_KERNEL_MACHINE)
		return fail(EXIT_REFUSED, "group %s runs a kernel state machine, whose trims ignore claims: to keep its state, use paxosctl backup",
			    queued->group);
	if (force || !slot || !paxos_is_application(name))
		return EXIT_DONE;
	for (unsigned int i = 0; i < status.claims; i++)
		if (!strcmp(status.claim[i].name, name) && slot <= status.claim[i].slot)
			return EXIT_DONE;
	return fail(EXIT_REFUSED, "application '%s' moves its claim by itself, when it has saved its state; a higher claim lets the group trim unsaved writes: accept that with --force",
		    name);
}

/* @leaving may have the last copy of the state. */
static void check_last(struct guard *guard, const struct application *app,
		       const struct replica *leaving)
{
	enum level level = REFUSED;

	if (application_heir(app, leaving->node))
		return;
	for (const struct replica *other = app->replica; other->node; other++) {
		if (other == leaving || !other->up)
			continue;
		if (!other->known) {
			object(guard, RISKY, "node %u does not report its applications: check that another host than node %u has the state of '%s'",
			       other->node, leaving->node, app->name);
			return;
		}
		if (other->claim && ipc_claim_running(other->claim))
			level = PENDING;
	}
	object(guard, level, "no reachable host other than node %u has the state of application '%s': start the application on another host, and wait until it is restored",
	       leaving->node, app->name);
}

/* Without any claim, the disks could be started with settings that discard the checkpoints. */
static void check_last_machine(struct guard *guard, const struct application *app)
{
	for (const struct replica *other = app->replica + 1; other->node; other++)
		if (other->claimed)
			return;
	object(guard, REFUSED, "no other host is known to have the claim %s, which protects the state from a start without kernel = machine: load the module on another host",
	       app->name);
}

static void check_claim_del(struct guard *guard, const struct application *app)
{
	if (app->in_log && app->replica->claimed)
		check_last_machine(guard, app);
	else if (app->replica->saved)
		check_last(guard, app, app->replica);
}

int guard_claim_del(const struct queued *queued, const char *name)
{
	struct guard guard = { .check = check_claim_del, .name = name, .warn = true };

	return paxos_is_application(name) ? run_guard(queued, &guard) : EXIT_DONE;
}

/* Replacing a node that is down takes no state away, and restores the failure tolerance. */
static void check_successor(struct guard *guard, const struct application *app,
			    const struct replica *leaving, const struct replica *successor)
{
	bool running = successor->claim && ipc_claim_running(successor->claim);
	enum level level = REFUSED;

	guard->passing |= running;
	if (!leaving->up || (successor->up && !successor->known))
		level = RISKY;
	else if (!successor->up || running)
		level = PENDING;
	object(guard, level, "node %u is not known to have the state of application '%s', unlike node %u: start the application there, and wait until it is restored",
	       successor->node, app->name, leaving->node);
}

static void check_retire(struct guard *guard, const struct application *app)
{
	const struct replica *leaving = application_on(app, guard->node);
	const struct replica *successor = application_on(app, guard->successor);

	/* The module refuses a change of nodes that are not members. */
	if (!leaving || (guard->successor && !successor))
		return;
	if (!successor && application_small_voter(app, guard->node))
		object(guard, REFUSED, PAXOS_MACHINE_TOO_SMALL " for application '%s', so updates could stop without node %u: enlarge it first with paxosctl resize",
		       application_small_voter(app, guard->node), app->name, guard->node);
	if (successor && app->in_log && replica_small_journal(leaving) == successor->node)
		object(guard, REFUSED, PAXOS_MACHINE_TOO_SMALL " for application '%s', unlike that of node %u: enlarge it first with paxosctl resize",
		       successor->node, app->name, leaving->node);
	/* A state in the log is as safe as any chosen value. */
	if (app->in_log)
		return;
	if (leaving->saved && successor && !successor->has_state)
		check_successor(guard, app, leaving, successor);
	if (leaving->saved || (!leaving->known && (application_newest(app) || app->unheard)))
		check_last(guard, app, leaving);
}

int guard_retire(const struct queued *queued, uint16_t node, uint16_t successor, bool warn)
{
	struct guard guard = {
		.check = check_retire, .node = node, .successor = successor, .warn = warn,
	};

	return run_guard(queued, &guard);
}
