// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl member list|add|promote|remove|replace: who belongs to a group.
 *
 * A change is done when the new configuration has taken effect, or failed.  The
 * kernel makes a voter only of a node that has caught up, and says so at once; here
 * that is waited for, with a line that shows how far the node has come.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "../application/application.h"
#include "../health/guard.h"
#include "../commands.h"
#include "../health/queued.h"
#include "../config/candidate.h"
#include "../config/conf.h"
#include "goal.h"
#include "../group/hostname.h"
#include "../group/lookup.h"
#include "member.h"
#include "../cli/node.h"
#include "../cli/output.h"
#include "../group/peers.h"
#include "../config/resolve.h"
#include "../cli/text.h"

#define TIMEOUT_MS 60000	/* without --timeout: catching up may take a while */
#define RETRY_MS 200

struct change {
	struct queued queued;
	struct ipc_member_change request;
	struct progress progress;
	uint16_t watched;	/* the node that catches up; 0: none */
	bool held;		/* the goal held already */
	int refusal;		/* exit status of the check of the applications */
};

/* Without a snapshot from its application, such a node never catches up. */
static bool needs_snapshot(const struct change *change, bool *automatic)
{
	struct ipc_status status;

	/* A kernel module that owns the log catches up by itself. */
	if (ipc_status(change->queued.ipc, change->queued.group, &status) ||
	    log_is_reserved(&status))
		return false;
	*automatic = has_application(&status);
	if (status.node == change->watched)
		return status.reason_code == PAXOS_REASON_SNAPSHOT_NEEDED;
	for (unsigned int i = 0; i < status.peers; i++)
		if (status.peer[i].node == change->watched)
			return status.peer[i].reason_code == PAXOS_REASON_SNAPSHOT_NEEDED;
	return false;
}

static bool lacks_quorum(const struct change *change)
{
	struct ipc_status status;

	return !ipc_status(change->queued.ipc, change->queued.group, &status) &&
	       status.state == PAXOS_STATE_NO_QUORUM;
}

static void show_node(struct change *change, const struct ipc_status *status,
		      const struct ipc_peer *peer)
{
	uint64_t behind = peer_lag(peer, status->chosen);
	char note[96];

	if (peer->health == PAXOS_HEALTH_UNREACHABLE)
		snprintf(note, sizeof(note), "waiting for node %u to reply", peer->node);
	else if (peer->reason_code == PAXOS_REASON_SNAPSHOT_NEEDED)
		snprintf(note, sizeof(note), "node %u needs a snapshot", peer->node);
	else
		snprintf(note, sizeof(note), "node %u is at slot %" PRIu64 ", %" PRIu64 " behind",
			 peer->node, peer->chosen, behind);
	change->progress.total = status->chosen;
	progress_update(&change->progress, peer->chosen, note);
}

static void show_catch_up(void *context)
{
	struct change *change = context;
	struct ipc_status status;

	if (!change->progress.active ||
	    ipc_status(change->queued.ipc, change->queued.group, &status))
		return;
	for (unsigned int i = 0; i < status.peers; i++) {
		if (status.peer[i].node == change->watched) {
			show_node(change, &status, &status.peer[i]);
			return;
		}
	}
	change->progress.total = 0;
	progress_update(&change->progress, 0, "waiting for the group to agree");
}

static int try_change(struct change *change, struct ipc_result *result)
{
	int error;

	change->request.timeout_ms = queued_left_ms(&change->queued);
	error = ipc_member_change(change->queued.ipc, &change->request);
	return queued_await(&change->queued, error, result);
}

/* With --idempotent, a competing change may be the same one, requested from another host. */
static bool is_too_early(int error)
{
	return error == EAGAIN || (settings.idempotent && (error == EBUSY || error == ESTALE));
}

static int guard_change(const struct change *change, bool first)
{
	const struct ipc_member_change *request = &change->request;

	if (request->force ||
	    (request->op != PAXOS_MEMBER_REMOVE && request->op != PAXOS_MEMBER_REPLACE))
		return EXIT_DONE;
	return guard_retire(&change->queued, request->node, request->other, first);
}

/* As try_change(), but what is too early is tried again. */
static int keep_trying(struct change *change, struct ipc_result *result)
{
	static const struct timespec pause = { .tv_nsec = RETRY_MS * 1000000l };

	for (bool first = true;; first = false) {
		int error;

		change->refusal = guard_change(change, first);
		if (change->refusal)
			return 0;
		error = try_change(change, result);
		if (!is_too_early(error ? -error : result->error))
			return error;
		if (queued_is_over(&change->queued))
			return error;
		show_catch_up(change);
		nanosleep(&pause, NULL);
	}
}

static int run_change(struct change *change, struct ipc_result *result)
{
	bool automatic;
	int error;

	change->queued.context = change;
	change->queued.meanwhile = show_catch_up;
	change->request.group = change->queued.group;
	progress_start(&change->progress, "catching up", 0);
	if (!change->progress.active)
		change->queued.meanwhile = NULL;
	error = keep_trying(change, result);
	progress_end(&change->progress);
	if (change->refusal)
		return change->refusal;
	if (settings.idempotent && !error && result->error && !queued_is_over(&change->queued)) {
		int code = goal_check(&change->queued, &change->request, &change->held,
				      &result->slot);

		if (code || change->held)
			return code;
	}
	if (!error && result->error == ESTALE)
		return fail(EXIT_REFUSED, "%s", result->message[0] ? result->message :
			    "another membership change was chosen first: nothing was changed");
	/* The module's message advises --force. */
	if (!error && result->error == EPERM && lacks_quorum(change))
		return fail(EXIT_REFUSED, "this node has no quorum, which even a forced change needs: start the other hosts, or see paxosctl status %s. If a majority is permanently lost, see the recovery guide",
			    change->queued.group);
	if ((error ? -error : result->error) == EAGAIN && needs_snapshot(change, &automatic))
		return fail(EXIT_REFUSED,
			    "node %u cannot catch up, because the slots that it lacks are trimmed: %s, and repeat this command",
			    change->watched, automatic ?
			    "start the application there, which fetches a snapshot" :
			    "install an application snapshot there, run paxosctl snapshot-installed");
	return queued_judge(&change->queued, error, result);
}

static int ensure(const char *group, struct ipc_member_change request)
{
	struct change change = { .request = request, .watched = request.other ?: request.node };
	struct settings saved = settings;
	struct ipc_result result;
	int code;
	struct ipc *ipc = ipc_get(&code);

	if (!ipc)
		return code;
	settings.idempotent = true;
	queued_start(&change.queued, ipc, group, TIMEOUT_MS);
	code = run_change(&change, &result);
	settings = saved;
	return code;
}

int member_ensure(const char *group, uint8_t op, uint16_t node, uint16_t other)
{
	return ensure(group, (struct ipc_member_change) { .op = op, .node = node, .other = other });
}

int member_ensure_address(const char *group, uint16_t node, const union address *address)
{
	return ensure(group, (struct ipc_member_change) {
		.op = PAXOS_MEMBER_MOVE, .node = node, .address = *address,
	});
}

static const char *op_name(unsigned int op)
{
	switch (op) {
	case PAXOS_MEMBER_ADD:
		return "add";
	case PAXOS_MEMBER_PROMOTE:
		return "promote";
	case PAXOS_MEMBER_REMOVE:
		return "remove";
	case PAXOS_MEMBER_MOVE:
		return "move";
	}
	return "replace";
}

/* A removal neither stops the node nor revokes its key. */
static void print_after_removal(const struct change *change)
{
	const struct ipc_member_change *request = &change->request;
	struct ipc_status status;

	printf("do: if node %u still runs, stop its application, then on its host: paxosctl retire %s\n",
	       request->node, request->group);
	if (!ipc_status(change->queued.ipc, request->group, &status) && status.keys.key)
		puts("do: then revoke that host's key: see \"Rotate the key\" in the security guide");
}

static void print_changed(const struct change *change, uint64_t slot)
{
	const struct ipc_member_change *request = &change->request;
	char address[ADDRESS_TEXT_MAX];

	printf("group %s: %s", request->group, change->held ? "nothing to change: " : "");
	switch (request->op) {
	case PAXOS_MEMBER_ADD:
		printf("node %u is a %s", request->node, change->held ? "member" : "learner");
		break;
	case PAXOS_MEMBER_PROMOTE:
		printf("node %u is a voter", request->node);
		break;
	case PAXOS_MEMBER_REMOVE:
		printf("node %u is no longer a member", request->node);
		break;
	case PAXOS_MEMBER_MOVE:
		printf("node %u is at %s", request->node,
		       address_print(&request->address, address));
		break;
	case PAXOS_MEMBER_REPLACE:
		printf("node %u is a voter in place of node %u", request->other, request->node);
		break;
	}
	printf(" (configuration of slot %" PRIu64 ")\n", slot);
	if (request->op == PAXOS_MEMBER_REMOVE && !change->held)
		print_after_removal(change);
}

static void print_changed_json(const struct change *change, uint64_t slot)
{
	const struct ipc_member_change *request = &change->request;
	json_t *json = json_pack("{s:s,s:s,s:i,s:I}", "group", request->group,
				 "change", op_name(request->op), "id", request->node,
				 "slot", (json_int_t)slot);

	if (request->other)
		json_object_set_new(json, "by", json_integer(request->other));
	if (settings.idempotent)
		json_object_set_new(json, "changed", json_boolean(!change->held));
	print_json(json);
}

/* @change->request has its operation, nodes and address. */
static int member_change(const struct args *args, struct change *change)
{
	struct ipc_result result;
	struct ipc *ipc;
	int code;

	ipc = ipc_get(&code);
	if (!ipc)
		return code;
	change->request.force = args->force;
	queued_start(&change->queued, ipc, args->word[0], TIMEOUT_MS);
	code = run_change(change, &result);
	if (code)
		return code;
	if (change->request.address.family)
		candidate_await_recorded(ipc, args->word[0], change->request.node,
					 &change->request.address);
	if (settings.json)
		print_changed_json(change, result.slot);
	else if (settings.brief)
		printf("%" PRIu64 "\n", result.slot);
	else
		print_changed(change, result.slot);
	return EXIT_DONE;
}

/* If all nodes of @group use one port, a node that moves is taken to keep it. */
static int keep_port(const char *group, union address *address)
{
	struct ipc_status status;
	int code;
	struct ipc *ipc = ipc_get(&code);

	if (!ipc)
		return code;
	if (ipc_status(ipc, group, &status) || !status.listen.family)
		return EXIT_DONE;
	for (const struct ipc_peer *at = status.peer; at < status.peer + status.peers; at++)
		if (at->first.family && at->first.v4.sin_port != status.listen.v4.sin_port)
			return EXIT_DONE;
	address->v4.sin_port = status.listen.v4.sin_port;
	return EXIT_DONE;
}

static int member_add_run(const struct args *args)
{
	struct change change = { .request.op = PAXOS_MEMBER_ADD };
	int code = args_words(args, 3, 3) ?: args_node(args, 1, &change.request.node) ?:
		   resolve_argument(args, 2, &change.request.address);

	change.watched = change.request.node;
	return code ?: member_change(args, &change);
}

static int member_move_run(const struct args *args)
{
	struct change change = { .request.op = PAXOS_MEMBER_MOVE };
	union address *address = &change.request.address;
	int code = args_words(args, 3, 3) ?: resolve_argument(args, 2, address) ?:
		   lookup_argument(args, address, false, &change.request.node);

	if (!code && !conf_has_port(args->word[2]))
		code = keep_port(args->word[0], address);
	change.watched = change.request.node;
	return code ?: member_change(args, &change);
}

static int member_promote_run(const struct args *args)
{
	struct change change = { .request.op = PAXOS_MEMBER_PROMOTE };
	int code = args_words(args, 2, 2);

	if (!code)
		code = args_node(args, 1, &change.request.node);
	change.watched = change.request.node;
	return code ? code : member_change(args, &change);
}

/* No member seems to be at the host.  This node may be behind, so look again after a barrier. */
static int remove_if_member(const struct args *args, struct change *change)
{
	const char *group = args->word[0];
	uint64_t slot;
	int code;
	struct ipc *ipc = ipc_get(&code);

	if (!ipc)
		return code;
	queued_start(&change->queued, ipc, group, TIMEOUT_MS);
	code = goal_check(&change->queued, &change->request, &change->held, &slot) ?:
	       lookup_argument(args, NULL, change->held, &change->request.node);
	if (code)
		return code;
	change->held = false;
	if (change->request.node)
		return member_change(args, change);
	if (settings.json)
		print_json(json_pack("{s:s,s:s,s:n,s:I,s:b}", "group", group, "change", "remove",
				     "id", "slot", (json_int_t)slot, "changed", false));
	else if (settings.brief)
		printf("%" PRIu64 "\n", slot);
	else
		printf("group %s: nothing to change: no member is at %s (configuration of slot %"
		       PRIu64 ")\n", group, args->word[1], slot);
	return EXIT_DONE;
}

static int member_remove_run(const struct args *args)
{
	struct change change = { .request.op = PAXOS_MEMBER_REMOVE };
	int code = args_words(args, 2, 2) ?:
		   lookup_argument(args, NULL, settings.idempotent, &change.request.node);

	if (code)
		return code;
	return change.request.node ? member_change(args, &change) : remove_if_member(args, &change);
}

static int member_replace_run(const struct args *args)
{
	struct change change = { .request.op = PAXOS_MEMBER_REPLACE };
	int code = args_words(args, 3, 3);

	if (!code)
		code = args_node(args, 1, &change.request.node);
	if (!code)
		code = args_node(args, 2, &change.request.other);
	if (!code && change.request.node == change.request.other)
		code = args_fail(args, "node %u cannot replace itself", change.request.node);
	change.watched = change.request.other;
	return code ? code : member_change(args, &change);
}

static json_t *members_json(const char *group, const struct ipc_peer *list, unsigned int count,
			    uint64_t slot, const struct hostnames *names)
{
	json_t *array = json_array();

	for (unsigned int i = 0; i < count; i++) {
		json_array_append_new(array, peer_json(&list[i]));
		hostname_json(json_array_get(array, i), names, list[i].node);
	}
	return json_pack("{s:s,s:I,s:o}", "group", group, "slot", (json_int_t)slot,
			 "members", array);
}

static void print_members(const struct ipc_peer *list, unsigned int count,
			  const struct hostnames *names)
{
	static const char * const head[] = { "ID", "ADDRESS", "VOTER", "HEALTH", "CHOSEN", "DISK" };
	char text[ADDRESS_TEXT_MAX], disk[UUID_TEXT_MAX];
	struct table *table = table_new(6 + !!names->count);

	for (int i = 0; count && i < 6; i++)
		table_cell(table, COLOR_HEAD, "%s", head[i]);
	if (count)
		hostname_cell(table, names, 0);
	for (unsigned int i = 0; i < count; i++) {
		table_cell(table, COLOR_NONE, "%u", list[i].node);
		table_cell(table, COLOR_NONE, "%s", address_print(&list[i].address, text));
		table_cell(table, COLOR_NONE, "%s", list[i].voter ? "yes" : "no");
		table_cell(table, health_color(list[i].health), "%s",
			   peer_listed_health(&list[i]));
		table_cell(table, COLOR_NONE, "%" PRIu64, list[i].chosen);
		table_cell(table, COLOR_NONE, "%s",
			   list[i].confirmed ? text_uuid(list[i].disk, disk) : "-");
		hostname_cell(table, names, list[i].node);
	}
	table_print(table);
}

static int member_list_run(const struct args *args)
{
	struct hostnames names = { 0 };
	struct ipc_status status;
	struct ipc_peer *list;
	unsigned int count;
	uint64_t slot;
	int error, code = args_words(args, 1, 1);
	struct ipc *ipc = code ? NULL : ipc_get(&code);

	if (!ipc)
		return code;
	error = ipc_member_list(ipc, args->word[0], &list, &count, &slot);
	if (error)
		return ipc_fail(ipc, error);
	if (!ipc_status(ipc, args->word[0], &status))
		hostnames_find(&names, &status);
	if (settings.json) {
		print_json(members_json(args->word[0], list, count, slot, &names));
	} else if (settings.brief) {
		for (unsigned int i = 0; i < count; i++)
			printf("%u\n", list[i].node);
	} else {
		print_members(list, count, &names);
	}
	free(list);
	return EXIT_DONE;
}

COMMAND(member_list, "member list", member_list_run, CATEGORY_MEMBERS, "GROUP",
	"list the members of a group", .example = "kv");
COMMAND(member_add, "member add", member_add_run, CATEGORY_STEPS, "GROUP ID ADDR:PORT",
	"add a running node, formatted with --join, as a learner", .example = "kv 4 10.0.0.4:7400",
	.changes = true);
COMMAND(member_promote, "member promote", member_promote_run, CATEGORY_STEPS, "GROUP ID",
	"make a learner a voter, once it has caught up", .example = "kv 4", .changes = true);
COMMAND(member_remove, "member remove", member_remove_run, CATEGORY_MEMBERS, "GROUP HOST|ID",
	"remove a node permanently; its id cannot be reused", .example = "kv host3",
	.changes = true,
	.force = "proceed even if the quorum or an application's state would be lost");
COMMAND(member_replace, "member replace", member_replace_run, CATEGORY_STEPS, "GROUP OLD NEW",
	"make learner NEW a voter, and remove OLD permanently", .example = "kv 3 4",
	.changes = true,
	.force = "proceed even if the quorum or an application's state would be lost");
COMMAND(member_move, "member move", member_move_run, CATEGORY_MEMBERS, "GROUP HOST|ID ADDR:PORT",
	"record a member's new address on all nodes", .example = "kv host2 10.0.1.2:7400",
	.changes = true);
