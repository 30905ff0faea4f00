// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl sandbox up|down|start|stop: a whole cluster on this host, for trying things out.
 *
 * Node N is the ordinary group sandboxN, which init starts from a generated configuration
 * file.  A group of that name belongs to the sandbox only if it runs on the sandbox's file.
 */
#include <errno.h>
#include <grp.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../cli/node.h"
#include "../cli/text.h"
#include "../commands.h"
#include "../disk/layout.h"
#include "../group/groups.h"
#include "../config/setting.h"
#include "../group/up.h"
#include "../application/attach.h"
#include "../health/verdict.h"
#include "example.h"
#include "plan.h"

#define DOC_DIRECTORY "/share/doc/paxos"	/* below the installation prefix */
#define DEFAULT_NODES 3
#define DEFAULT_SIZE (64u << 20)
#define READY_TIMEOUT_MS 60000
#define READY_POLL_MS 50

enum presence {
	ABSENT,
	RUNNING,
	FOREIGN,	/* another group has the name */
};

static int find_group(struct ipc *ipc, const struct sandbox_node *node, enum presence *presence)
{
	struct ipc_status status;
	int error = ipc_status(ipc, node->group, &status);

	*presence = error ? ABSENT : strcmp(status.device, node->device) ? FOREIGN : RUNNING;
	return error && error != -ENOENT ? ipc_fail(ipc, error) : EXIT_DONE;
}

static int find_own_group(struct ipc *ipc, const struct sandbox_node *node, enum presence *presence)
{
	int code = find_group(ipc, node, presence);

	if (code || *presence != FOREIGN)
		return code;
	return fail(EXIT_REFUSED,
		    "group %s exists but does not belong to the sandbox; to free its name, run paxosctl down %s",
		    node->group, node->group);
}

/* Runs @action with the directory locked. */
static int with_sandbox(const struct args *args, const void *request,
			int (*action)(struct sandbox *sandbox, const void *request))
{
	struct sandbox sandbox;
	int code;

	if (geteuid())
		return fail(EXIT_REFUSED, "no permission to manage the sandbox: run sudo paxosctl %s",
			    args->command->name);
	code = sandbox_open(&sandbox) ?: action(&sandbox, request);
	sandbox_close(&sandbox);
	return code;
}

/* A command that was interrupted may have started the group without its peers. */
static int add_missing_peers(struct ipc *ipc, const struct plan *plan, const char *group)
{
	struct ipc_status status;
	int error = ipc_status(ipc, group, &status);

	for (unsigned int i = 0; !error && i < status.peers; i++) {
		const struct ipc_peer *peer = &status.peer[i];
		union address address = { .v4.sin_family = AF_INET };

		if (peer->address.family || peer->node > plan->nodes)
			continue;
		address.v4.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
		address.v4.sin_port = htons(plan->port[peer->node - 1]);
		error = ipc_peer_add(ipc, group, peer->node, &address, NULL);
	}
	return error ? ipc_fail(ipc, error) : EXIT_DONE;
}

static int start_node(struct ipc *ipc, const struct sandbox *sandbox, unsigned int id)
{
	struct sandbox_node node;
	enum presence presence;
	int code;

	sandbox_node(sandbox, id, &node);
	code = find_own_group(ipc, &node, &presence);
	if (code)
		return code;
	if (presence == RUNNING)
		return add_missing_peers(ipc, &sandbox->plan, node.group) ?:
		       (sandbox->plan.locks ? lock_attach(node.group) : EXIT_DONE);
	return init_node(node.conf, sandbox->plan.size);
}

static int await_ready(struct ipc *ipc, const struct sandbox *sandbox)
{
	int timeout_ms = settings.timeout_ms ? settings.timeout_ms : READY_TIMEOUT_MS;
	uint64_t end_us = now_us() + timeout_ms * 1000ull;
	struct ipc_status status;
	struct sandbox_node node;

	for (unsigned int id = 1; id <= sandbox->plan.nodes;) {
		struct verdict verdict;
		int error;

		sandbox_node(sandbox, id, &node);
		error = ipc_status(ipc, node.group, &status);
		if (error)
			return ipc_fail(ipc, error);
		verdict_of(&status, &verdict);
		if (!verdict.unusable[0] || status.state == PAXOS_STATE_REMOVED)
			id++;
		else if (now_us() < end_us)
			usleep(READY_POLL_MS * 1000);
		else
			return fail(EXIT_UNKNOWN,
				    "timed out after %.1f s: %s is running but not ready: %s; see paxosctl status %s",
				    timeout_ms / 1000.0, node.group, verdict.unusable, node.group);
	}
	return EXIT_DONE;
}

#define OPTIONS_OF struct plan
static const struct option_row sandbox_up_options[] = {
	{ "gid", "GID", "let this Unix group use the sandbox without root", AS(value_gid, gid) },
	{ "size", "BYTES", "each journal's size (default 64M)", AS_SIZE(size, PAXOS_RING_MIN) },
	{ "locks", NULL, "make it a lock group", AS_FLAG(locks) },
	{ KERNEL_OPTION },
	{ 0 },
};

/* Fields that the command line does not set stay zero. */
static int parse_request(const struct args *args, struct plan *request)
{
	int code = args_words(args, 0, 1) ?: args_store(args, request);
	uint64_t nodes = 0;

	if (!code && args->count && !parse_u64(args->word[0], 1, PAXOS_VOTERS_MAX, &nodes))
		code = args_fail(args, "a sandbox has 1 to %u nodes, not '%s'", PAXOS_VOTERS_MAX,
				 args->word[0]);
	if (!code && request->locks && request->kernel)
		code = args_fail(args,
				 "--locks cannot be combined with --kernel: " CONFLICT_REASON);
	request->nodes = nodes;
	request->shared = args_has(args, "gid");
	return code;
}

static void apply_defaults(struct plan *plan)
{
	const char *sudo_gid = secure_getenv("SUDO_GID");
	uint64_t gid;

	plan->nodes = plan->nodes ?: DEFAULT_NODES;
	plan->size = plan->size ?: DEFAULT_SIZE;
	if (!plan->shared && sudo_gid && parse_u64(sudo_gid, 1, UINT32_MAX - 1, &gid)) {
		plan->shared = true;
		plan->gid = gid;
	}
}

static int create(struct ipc *ipc, struct sandbox *sandbox, const struct plan *request)
{
	const struct ipc_group_add encrypted = {
		.key_file = "", .locks = request->locks, .kernel = request->kernel,
	};
	int code = group_check_module(ipc, &encrypted);
	struct sandbox_node node;
	enum presence presence;

	sandbox->plan = *request;
	apply_defaults(&sandbox->plan);
	for (unsigned int id = 1; !code && id <= sandbox->plan.nodes; id++) {
		sandbox_node(sandbox, id, &node);
		code = find_own_group(ipc, &node, &presence);
		if (!code && presence == RUNNING)
			code = fail(EXIT_REFUSED,
				    "group %s is left from a sandbox whose files were deleted: run paxosctl sandbox down",
				    node.group);
	}
	return code ?: sandbox_create(sandbox);
}

static int check_same(const struct plan *plan, const struct plan *request)
{
	const char *other = NULL;

	if (request->nodes && request->nodes != plan->nodes)
		other = "number of nodes";
	else if (request->size && request->size != plan->size)
		other = "--size";
	else if (request->shared && (!plan->shared || request->gid != plan->gid))
		other = "--gid";
	else if (request->locks && !plan->locks)
		other = "--locks setting";
	else if (request->kernel && request->kernel != plan->kernel)
		other = "--kernel setting";
	if (!other)
		return EXIT_DONE;
	return fail(EXIT_REFUSED,
		    "the existing sandbox has a different %s; to discard it and its data, run paxosctl sandbox down",
		    other);
}

static json_t *sandbox_json(const struct sandbox *sandbox, bool created)
{
	const struct plan *plan = &sandbox->plan;
	char cluster[UUID_TEXT_MAX];
	json_t *groups = json_array();
	struct sandbox_node node;

	for (unsigned int id = 1; id <= plan->nodes; id++) {
		sandbox_node(sandbox, id, &node);
		json_array_append_new(groups, json_string(node.group));
	}
	return json_pack("{s:o,s:s,s:o,s:o,s:b}", "groups", groups,
			 "cluster", text_uuid(plan->cluster, cluster),
			 "directory", json_text(sandbox->directory),
			 "gid", plan->shared ? json_integer(plan->gid) : json_null(),
			 "created", created);
}

static void print_access(const struct plan *plan)
{
	const struct group *group = plan->shared ? getgrgid(plan->gid) : NULL;

	if (group)
		printf("members of the Unix group %s can use it without root\n", group->gr_name);
	else if (plan->shared)
		printf("members of the Unix group %u can use it without root\n", plan->gid);
}

/* The tool is PREFIX/sbin/paxosctl, unless it runs from a build tree. */
static const char *find_documents(char path[PATH_MAX])
{
	char *tool = realpath("/proc/self/exe", NULL);

	snprintf(path, PATH_MAX, "%s" DOC_DIRECTORY, tool ? dirname(dirname(tool)) : "/usr");
	free(tool);
	return access(path, F_OK) ? "/usr" DOC_DIRECTORY : path;
}

static void print_next_steps(const struct plan *plan)
{
	const char *sudo = secure_getenv("SUDO_GID") ? "sudo " : "";
	const char *user = plan->shared ? "" : sudo;
	char path[PATH_MAX];

	if (plan->locks)
		printf("\nRun a command under a lock, and list the locks:\n"
		       "  %spaxosctl lock sandbox1 demo -- sleep 60 &\n"
		       "  %spaxosctl locks sandbox%u\n", sudo, user, plan->nodes);
	else if (plan->kernel)
		printf("\nLoad your module for one of these groups (see kernel.md in %s), then:\n"
		       "  %spaxosctl status sandbox1\n", find_documents(path), user);
	else
		printf("\nPropose a value, and read the log:\n"
		       "  %spaxosctl propose sandbox1 hello\n"
		       "  %spaxosctl learn sandbox%u\n", user, user, plan->nodes);
	printf("Stop and restart a node:\n"
	       "  %spaxosctl sandbox stop 1\n"
	       "  %spaxosctl sandbox start 1\n", sudo, sudo);
	if (!log_is_reserved(plan))
		example_suggest(find_documents(path), user);
	printf("Remove the sandbox and its data:\n"
	       "  %spaxosctl sandbox down\n", sudo);
}

static void print_sandbox(const struct sandbox *sandbox, bool created)
{
	const struct plan *plan = &sandbox->plan;

	if (settings.json) {
		print_json(sandbox_json(sandbox, created));
		return;
	}
	if (!settings.brief)
		printf("sandbox %s in %s; ready:", created ? "created" : "resumed",
		       sandbox->directory);
	for (unsigned int id = 1; id <= plan->nodes; id++)
		printf(settings.brief ? "sandbox%u\n" : " sandbox%u", id);
	if (settings.brief)
		return;
	putchar('\n');
	print_access(plan);
	print_next_steps(plan);
}

/*
 * Stops the sandbox's groups, and appends their names to @stopped.  Lock groups are all detached
 * first: if one has a holder, the others must keep running, or it would lose its quorum.
 */
static int stop_all(const struct sandbox *sandbox, json_t *stopped)
{
	int code = EXIT_DONE;
	/* After a reboot, the module may not even exist for the running kernel. */
	struct ipc *ipc = ipc_module_loaded() ? ipc_get(&code) : NULL;
	enum presence presence[PAXOS_VOTERS_MAX] = { ABSENT };
	struct sandbox_node node[PAXOS_VOTERS_MAX];
	bool detached[PAXOS_VOTERS_MAX] = { false };

	for (unsigned int i = 0; ipc && !code && i < PAXOS_VOTERS_MAX; i++) {
		sandbox_node(sandbox, i + 1, &node[i]);
		code = find_group(ipc, &node[i], &presence[i]);
		if (!code && presence[i] == RUNNING)
			code = lock_detach(node[i].group, &detached[i]);
	}
	for (unsigned int i = 0; i < PAXOS_VOTERS_MAX; i++) {
		if (!code && presence[i] == RUNNING) {
			code = group_stop(ipc, node[i].group);
			json_array_append_new(stopped, json_string(node[i].group));
		}
		if (code && detached[i])
			group_reattach(ipc, node[i].group);
	}
	return code;
}

static int bring_up(struct sandbox *sandbox, const void *request)
{
	int code = sandbox_read_plan(sandbox);
	struct ipc *ipc = code ? NULL : ipc_get(&code);
	bool created = !sandbox->plan.nodes, removed;

	if (!ipc)
		return code;
	code = created ? create(ipc, sandbox, request) : check_same(&sandbox->plan, request);
	if (code)
		return code;
	code = sandbox_write_files(sandbox);
	for (unsigned int id = 1; !code && id <= sandbox->plan.nodes; id++)
		code = start_node(ipc, sandbox, id);
	/* A new sandbox has no data yet, and the next attempt may need other options. */
	if (code && created && !stop_all(sandbox, NULL))
		sandbox_remove_files(sandbox, &removed);
	if (!code)
		code = await_ready(ipc, sandbox);
	if (!code)
		print_sandbox(sandbox, created);
	return code;
}

static int sandbox_up_run(const struct args *args)
{
	struct plan request = { 0 };

	return parse_request(args, &request) ?: with_sandbox(args, &request, bring_up);
}

static int take_down(struct sandbox *sandbox, const void *unused)
{
	json_t *stopped = json_array();
	bool removed = false;
	int code = stop_all(sandbox, stopped) ?: sandbox_remove_files(sandbox, &removed);

	(void)unused;
	removed |= json_array_size(stopped) > 0;
	if (!code && settings.json)
		print_json(json_pack("{s:O,s:b}", "stopped", stopped, "removed", removed));
	else if (!code && !settings.brief)
		puts(removed ? "sandbox removed" : "there is no sandbox");
	json_decref(stopped);
	return code;
}

static int sandbox_down_run(const struct args *args)
{
	return args_words(args, 0, 0) ?: with_sandbox(args, NULL, take_down);
}

/* A request to start or stop one node. */
struct change {
	uint16_t id;
	bool start;
};

static int check_node(const struct plan *plan, unsigned int id)
{
	if (!plan->nodes)
		return fail(EXIT_MISSING, "there is no sandbox: run paxosctl sandbox up");
	if (id > plan->nodes)
		return fail(EXIT_MISSING, "the sandbox has no node %u: its last node is %u", id,
			    plan->nodes);
	return EXIT_DONE;
}

static int change_node(struct sandbox *sandbox, const void *request)
{
	const struct change *change = request;
	int code = sandbox_read_plan(sandbox);
	struct ipc *ipc = code ? NULL : ipc_get(&code);
	struct sandbox_node node;
	enum presence presence;
	bool changed;

	if (ipc)
		code = check_node(&sandbox->plan, change->id);
	if (code)
		return code;
	sandbox_node(sandbox, change->id, &node);
	code = find_own_group(ipc, &node, &presence);
	changed = change->start != (presence == RUNNING);
	if (!code && change->start)
		code = sandbox_write_files(sandbox) ?: start_node(ipc, sandbox, change->id);
	else if (!code && changed)
		code = group_stop(ipc, node.group);
	if (code)
		return code;
	if (settings.json)
		print_json(json_pack("{s:s,s:i,s:b}", "group", node.group, "node", change->id,
				     "changed", changed));
	else if (!settings.brief)
		printf("group %s: %s%s\n", node.group, changed ? "" : "already ",
		       change->start ? "started" : "stopped");
	return EXIT_DONE;
}

static int run_change(const struct args *args, bool start)
{
	struct change change = { .start = start };

	return args_words(args, 1, 1) ?: args_node(args, 0, &change.id) ?:
	       with_sandbox(args, &change, change_node);
}

static int sandbox_start_run(const struct args *args)
{
	return run_change(args, true);
}

static int sandbox_stop_run(const struct args *args)
{
	return run_change(args, false);
}

COMMAND(sandbox_up, "sandbox up", sandbox_up_run, CATEGORY_SANDBOX, "[NODES]",
	"start or resume a trial cluster, backed by files", .example = "5 --size 128M",
	.options = sandbox_up_options, .changes = true);
COMMAND(sandbox_stop, "sandbox stop", sandbox_stop_run, CATEGORY_SANDBOX, "ID",
	"stop one node of the sandbox", .example = "2", .changes = true);
COMMAND(sandbox_start, "sandbox start", sandbox_start_run, CATEGORY_SANDBOX, "ID",
	"restart one node of the sandbox", .example = "2", .changes = true);
COMMAND(sandbox_down, "sandbox down", sandbox_down_run, CATEGORY_SANDBOX, "",
	"remove the sandbox and all its data", .example = "", .changes = true);
