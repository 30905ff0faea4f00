// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl recover: after a lost majority, salvages the log, rewrites the configuration file for
 * the new cluster, and starts its only member.
 *
 * The salvage is the one step that loses data, and it is atomic.  A repetition recognizes its
 * result on the disk, and takes only the remaining steps.  The old members drop the datagrams of
 * the new cluster, because its UUID is random.
 */
#include <errno.h>
#include <grp.h>
#include <inttypes.h>
#include <libgen.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "../cli/node.h"
#include "../cli/systemd.h"
#include "../cli/text.h"
#include "../enroll/host.h"
#include "../enroll/overhear.h"
#include "../group/groups.h"
#include "../config/keyfile.h"
#include "../enroll/member.h"
#include "../group/profile.h"
#include "../config/resolve.h"
#include "../group/up.h"
#include "../inspect/inspect.h"
#include "../config/edit.h"
#include "../enroll/node.h"
#include "../cli/step.h"
#include "../config/unit.h"
#include "../disk/durability.h"
#include "../disk/layout.h"
#include "procedures.h"
#include "salvage.h"
#include "survey.h"

#define LISTEN_ELECTIONS 3	/* election timeouts, for peers to appear or to time out */

struct recovery {
	const struct args *args;
	struct conf conf;
	struct salvage_request request;
	const char *path;		/* of the recovered journal */
	bool has_own;			/* the file's device is a source */
	struct inspection seen;		/* of @path */
	struct ipc_status status;
	bool running;
	struct conf_peer own;		/* this host's section; no node: it has none */
	union address listen;
	struct roster roster;		/* its seeds are the hosts that this one knows of */
	bool answered[ROSTER_SEEDS_MAX];	/* by seed, with either key */
	bool has_company;		/* another survivor has answered */
};

static bool is_files_cluster(const struct conf *conf, const uint8_t cluster[16])
{
	return !conf->line[SETTING(cluster)] || !memcmp(conf->add.cluster, cluster, 16);
}

static int examine(struct inspection *seen, const char *path)
{
	int code = image_open(path, &seen->image) ?: inspect_replay(seen, NULL);

	image_close(&seen->image);
	return code;
}

/* A salvage to a block device may have been cut off between its superblock copies. */
static int complete_superblocks(struct recovery *recovery)
{
	struct paxos_super next = *recovery->seen.super;
	uint64_t size;
	int fd, error, code = device_open(recovery->path, &fd, &size);

	if (code)
		return code;
	step("salvage", "completing %s", recovery->path);
	error = super_advance(fd, recovery->seen.super, &next);
	close(fd);
	return error ? fail(EXIT_REFUSED, "cannot write %s: %s", recovery->path, strerror(-error)) :
		       examine(&recovery->seen, recovery->path);
}

/* Sets *@done if the journal is already the result of this request. */
static int find_result(struct recovery *recovery, bool *done)
{
	const struct salvage_request *request = &recovery->request;
	const struct inspection *seen = &recovery->seen;
	const struct conf *conf = &recovery->conf;
	struct device_label label;
	const uint8_t *before;
	int code;

	*done = false;
	if (!device_label(recovery->path, &label))
		return EXIT_DONE;
	code = examine(&recovery->seen, recovery->path);
	if (code || !seen->readable || !seen->super->alone)
		return code;
	before = seen->super->ancestor[0].cluster;
	if (request->sources &&
	    (!device_label(request->source[0], &label) || memcmp(label.cluster, before, 16)))
		return EXIT_DONE;
	if (!request->sources && !is_files_cluster(conf, before) &&
	    !is_files_cluster(conf, seen->super->cluster))
		return EXIT_DONE;
	if (!seen->good && !is_files_cluster(conf, seen->super->cluster))
		code = complete_superblocks(recovery);
	*done = seen->good && seen->outcome == OUTCOME_OK && seen->voters == 1 && seen->is_voter;
	return code;
}

/* Would a merge with @disk have ended later than the salvage @super, or diverged later? */
static bool adds_to(const struct survey *disk, const struct paxos_super *super)
{
	uint64_t identical = le64_to_cpu(super->ancestor[0].through);
	const struct survey_entry *next = identical ? survey_entry(disk, identical + 1) : NULL;

	return memcmp(disk->seen->super->cluster, super->ancestor[0].cluster, 16) ||
	       port_max(disk->last, disk->commit) >= le64_to_cpu(super->alone) ||
	       (next && next->chosen && next->copy.sequence);
}

static int refuse_other_source(const struct recovery *recovery, const char *source)
{
	char name[SHELL_TEXT_MAX], path[SHELL_TEXT_MAX], *sources = NULL;
	const char *group = text_shell(recovery->args->word[0], name);
	const struct conf *conf = &recovery->conf;
	size_t size;
	FILE *list = must(open_memstream(&sources, &size));

	for (unsigned int i = 0; i < recovery->request.sources; i++)
		fprintf(list, " %s", text_shell(recovery->request.source[i], path));
	fclose(list);
	if (device_same(recovery->path, conf->device))
		fail(EXIT_REFUSED, "%s is already recovered, and may lack values that %s has, so keep both. To continue, and lose those values, run: paxosctl recover %s. To start over, and lose the values written since the recovery, run: paxosctl down %s; then set device in %s to a blank device or a new file, and run, with any other old disks added: paxosctl recover %s%s",
		     recovery->path, source, group, conf->group, conf->path, group, sources);
	else
		fail(EXIT_REFUSED, "%s is already recovered, and may lack values that %s has, so keep both. To continue, and lose those values, run: paxosctl recover %s --to %s. To start over, and lose only what the named disks lack, run: paxosctl recover %s%s --to BLANK",
		     recovery->path, source, group, text_shell(recovery->path, path), group,
		     sources);
	free(sources);
	return EXIT_REFUSED;
}

/* A run with a newer backup or a further disk is no repetition, and must not report success. */
static int check_same_sources(const struct recovery *recovery)
{
	const struct salvage_request *request = &recovery->request;
	const struct paxos_super *super = recovery->seen.super;
	int code = EXIT_DONE;

	for (unsigned int i = 0; !code && i < request->sources; i++) {
		struct survey disk;

		code = survey_peek(&disk, request->source[i]);
		if (!code && adds_to(&disk, super))
			code = refuse_other_source(recovery, request->source[i]);
		survey_close(&disk);
	}
	if (!code && request->sources &&
	    le64_to_cpu(super->ancestor[0].through) + 1 < le64_to_cpu(super->alone))
		warning("%s is already recovered, so the disks are not merged again",
			recovery->path);
	return code;
}

/* A merge keeps the journal's later values, which is not what the restore of a backup means. */
static int refuse_overwrite(struct recovery *recovery)
{
	const struct conf *conf = &recovery->conf;
	int code = examine(&recovery->seen, recovery->request.source[0]);

	if (code)
		return code;
	if (recovery->has_own && recovery->seen.backup_of)
		return fail(EXIT_USAGE,
			    "%s holds a journal, which is never overwritten. To go back to the backup, and lose all later values, stop the group on every host, set device in %s to a blank device or a new file, and repeat this command. To keep the later values, and only fill gaps from the backup, add --to BLANK",
			    conf->device, conf->path);
	return args_fail(recovery->args,
			 "%s holds a journal, which is never overwritten: add --to BLANK for the result",
			 conf->device);
}

/* The node's own disk comes first, so that the node keeps its id. */
static int choose_sources(struct recovery *recovery)
{
	struct salvage_request *request = &recovery->request;
	const struct conf *conf = &recovery->conf;
	struct device_label label;
	bool labeled = device_label(conf->device, &label);

	recovery->has_own = labeled && is_files_cluster(conf, label.cluster);
	if (!recovery->has_own && !request->sources)
		return fail(EXIT_MISSING,
			    "%s holds no journal of this group: name a surviving disk or a backup",
			    conf->device);
	if (labeled && request->sources && !request->target)
		return refuse_overwrite(recovery);
	if (!recovery->has_own) {
		request->target = recovery->path;
		return EXIT_DONE;
	}
	memmove(request->source + 1, request->source, request->sources++ * sizeof(char *));
	request->source[0] = conf->device;
	return EXIT_DONE;
}

/* A voter counts even if it is full or lags, because that can be repaired without a loss. */
static bool has_majority(const struct ipc_status *status)
{
	unsigned int alive = status->voter && status->state != PAXOS_STATE_FORGOTTEN &&
			     status->state != PAXOS_STATE_SUSPENDED;

	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		alive += at->voter && peer_is_up(at);
	return (status->voters && alive >= quorum_need(status)) ||
	       (status->leader && status->leader != status->node);
}

/*
 * A node of this cluster with a key that this node lacks is alive, and may have a majority.  It may
 * have joined after this disk was last written.
 */
static int check_keys(const struct ipc_status *status, uint64_t listened_ms)
{
	const struct ipc_stray *stray = &status->stray[PAXOS_STRAY_NO_KEY - 1];
	char address[ADDRESS_TEXT_MAX];

	if (!stray->count || stray->ago_ms >= listened_ms)
		return EXIT_DONE;
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->node == stray->node && peer_is_up(at))
			return EXIT_DONE;
	return fail(EXIT_REFUSED,
		    "node %u is running with another key at %s, so group %s may still have a majority: give both hosts the current key, or stop that node if it has no quorum either",
		    stray->node, address_print(&stray->address, address), status->group);
}

/* A masked unit stays masked, so that a reboot does not start the old node again. */
static int start_to_listen(struct recovery *recovery)
{
	const struct conf *conf = &recovery->conf;
	int code = EXIT_DONE;

	if (!recovery->running && unit_is_masked(conf)) {
		step("start", "starting the node without its unit");
		code = up_node(conf->path);
	}
	return code ?: node_start(conf, &recovery->status);
}

static int check_lost(struct recovery *recovery)
{
	const struct ipc_status *status = &recovery->status;
	const struct conf *conf = &recovery->conf;
	int listen_ms, code = start_to_listen(recovery);

	if (code)
		return code;
	step_wait("listen", "checking that no majority answers");
	listen_ms = LISTEN_ELECTIONS * (status->election_ms ?: conf_election_ms(conf));
	poll(NULL, 0, listen_ms);
	code = node_look(conf, &recovery->status, &recovery->running);
	if (code)
		return code;
	if (has_majority(status))
		return fail(EXIT_REFUSED,
			    "group %s still has a majority, and recovering it would split it: replace the lost members instead",
			    conf->group);
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->member && peer_is_up(at) && at->chosen > status->chosen &&
		    recovery->request.sources == 1)
			return fail(EXIT_REFUSED,
				    "node %u has slots through %" PRIu64 ", but this node only through %"
				    PRIu64 ": recover the group there", at->node, at->chosen,
				    status->chosen);
	return check_keys(status, listen_ms);
}

static void find_hosts(struct recovery *recovery)
{
	const struct ipc_status *status = &recovery->status;
	struct conf conf = recovery->conf;

	conf_identify(&conf);
	roster_add_peers(&recovery->roster, &conf);
	for (unsigned int i = 0; recovery->running && i < status->peers; i++) {
		roster_add_seed(&recovery->roster, &status->peer[i].address);
		recovery->has_company |= peer_is_up(&status->peer[i]);
	}
}

/*
 * Asks the other hosts as a new host would.  That needs no journal, and also finds a group that
 * another survivor has recovered, whose datagrams this host's node drops.  @own is the cluster that
 * may work, or NULL.
 */
static int check_no_rival(struct recovery *recovery, const uint8_t *own)
{
	const struct ipc_group_add *add = &recovery->conf.add;
	const char *const key_file[] = { add->key_file, add->next_key_file };
	struct roster *roster = &recovery->roster;
	char address[ADDRESS_TEXT_MAX];
	uint8_t key[PAXOS_KEY_SIZE];
	int code = EXIT_DONE;

	for (int i = 0; !code && i < 2 && key_file[i]; i++) {
		code = keyfile_read(key_file[i], key);
		if (code)
			break;
		roster_set_key(roster, key);
		code = roster_fetch(roster, NULL);
		for (unsigned int seed = 0; seed < roster->seeds; seed++)
			recovery->answered[seed] |= roster->answered[seed];
		if (code || !roster_says(roster, PAXOS_JOIN_ABLE) ||
		    (own && !memcmp(own, roster->answer.cluster, 16)))
			continue;
		address_print(&roster->sponsor, address);
		if (own)
			code = fail(EXIT_REFUSED, "group %s was also recovered at %s, so there are two working groups now: stop one of them at once, and run paxosctl join on its host",
				    add->name, address);
		else
			code = fail(EXIT_REFUSED, "group %s still has a majority at %s, or was recovered there, and recovering it here would split it: run paxosctl join instead. A separate copy of the group needs a new key",
				    add->name, address);
	}
	explicit_bzero(key, sizeof(key));
	explicit_bzero(roster->secret, sizeof(roster->secret));
	return code;
}

/*
 * For a host that cannot run a node.  Its file and its key may be as old as its backup, but the
 * members still send to it.  A sender is harmless only if it answers that it has no quorum.
 */
static int check_senders(struct recovery *recovery)
{
	const struct conf *conf = &recovery->conf;
	struct roster *roster = &recovery->roster;
	struct overhearing overhearing;
	char address[ADDRESS_TEXT_MAX];
	int code;

	overhear_begin(&overhearing, &recovery->listen);
	overhearing.end_us = port_max(overhearing.end_us,
				      now_us() + conf_election_ms(conf) * UINT64_C(1000));
	overhear_collect(&overhearing, roster);
	overhear_end(&overhearing);
	code = check_no_rival(recovery, NULL);
	for (unsigned int i = 0; !code && i < roster->seeds; i++)
		if (overhearing.heard[i] && !recovery->answered[i])
			code = fail(EXIT_REFUSED, "the node at %s still sends to this host, so group %s may have a majority, perhaps with a newer key: run paxosctl status there. If it has a quorum, copy its key and run paxosctl join here; otherwise stop that node",
				    address_print(&roster->seed[i], address), conf->group);
	if (!code)
		warning("no host in %s reports a majority, but this host has no node that knows the current members: make sure that group %s does not run elsewhere",
			conf->path, conf->group);
	return code;
}

/* Older members answer only a node, so a stopped one is started if its disk is intact. */
static int check_group(struct recovery *recovery)
{
	const struct conf *conf = &recovery->conf;
	int code = node_look(conf, &recovery->status, &recovery->running);
	bool can_start = !code && !recovery->running && recovery->has_own &&
			 !examine(&recovery->seen, conf->device) && !recovery->seen.backup_of &&
			 recovery->seen.outcome <= OUTCOME_FORGOTTEN;

	if (!code && (recovery->running || (can_start && recovery->request.force)))
		code = check_lost(recovery);
	if (code)
		return code;
	find_hosts(recovery);
	return can_start || recovery->running ? check_no_rival(recovery, NULL) :
						check_senders(recovery);
}

static void warn_of_applications(const struct conf *conf)
{
	if (conf->add.locks)
		warning("the recovered log may lack grants, so two hosts could hold a lock and tokens could repeat: first stop every holder on the other hosts");
	else if (!conf->add.kernel)
		warning("the application's files may have values that the recovered log lacks: first copy them on every host");
}

static bool was_tie_breaker(const struct recovery *recovery)
{
	const struct ipc_group_add *add = &recovery->conf.add;
	const struct conf_peer *own = &recovery->own;

	return is_tie_breaker(own->leader_line ? own->never_lead : add->never_lead, add->shared);
}

/*
 * The server whose gid a tie-breaker takes over, or NULL.  A missing Unix group is no reason to
 * refuse, because the application can run on the hosts that join.
 */
static const struct paxos_profile *find_access(const struct recovery *recovery)
{
	const struct paxos_profile *server;

	if (!was_tie_breaker(recovery) || !recovery->seen.readable)
		return NULL;
	server = profile_common_access(recovery->seen.super->profile);
	if (!server || getgrnam(server->gid))
		return server;
	warning("this host lacks the application's Unix group: install the application before the recovery, or else set gid = %s%s in %s afterwards, and restart the node",
		server->gid,
		server->flags & PAXOS_PROFILE_SNAPSHOTS ? " and gid-snapshots = yes" : "",
		recovery->conf.path);
	return NULL;
}

/* What the steps after the salvage need. */
static int check_host(const struct conf *conf)
{
	struct ipc_group_add add = conf->add;
	char path[PATH_MAX];
	int code;
	struct ipc *ipc = ipc_get(&code);

	if (!ipc)
		return code;
	if (!realpath(conf->path, path) || access(dirname(path), W_OK))
		return fail(EXIT_REFUSED, "cannot rewrite %s: %s", conf->path, strerror(errno));
	code = group_read_keys(&add) ?: group_check_module(ipc, &add);
	group_wipe_keys(&add);
	return code;
}

/* A recovery in place chooses no storage, and may be the only way to keep the log. */
static int check_target(const struct recovery *recovery)
{
	if (!recovery->request.target)
		return EXIT_DONE;
	return durability_require(recovery->path,
				  "give --to a block device, or a new file on a disk");
}

/* Makes every check. */
static int rehearse(struct recovery *recovery)
{
	const struct conf *conf = &recovery->conf;
	int code = choose_sources(recovery) ?: check_target(recovery) ?: check_host(conf) ?:
		   check_group(recovery);

	if (!code && !recovery->request.force) {
		warn_of_applications(conf);
		if (recovery->has_own && was_tie_breaker(recovery) &&
		    !examine(&recovery->seen, conf->device))
			find_access(recovery);
	}
	recovery->request.preview = true;
	return code ?: salvage_disks(recovery->args, recovery->request);
}

/* A node that was started only to listen is stopped again, also after a refusal or Ctrl-C. */
static int rehearse_and_stop(struct recovery *recovery)
{
	const struct conf *conf = &recovery->conf;
	bool may_start = !recovery->running && recovery->request.force;
	sigset_t deferred, before;
	int code;

	sigemptyset(&deferred);
	sigaddset(&deferred, SIGHUP);
	sigaddset(&deferred, SIGINT);
	sigaddset(&deferred, SIGTERM);
	sigprocmask(SIG_BLOCK, may_start ? &deferred : NULL, &before);
	code = rehearse(recovery);
	if (!code && recovery->running)
		code = node_stop(conf);
	else if (may_start && recovery->running && !node_stop(conf))
		unit_stop(conf);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return code;
}

static int salvage(struct recovery *recovery)
{
	struct salvage_request *request = &recovery->request;
	int code = rehearse_and_stop(recovery);

	if (code)
		return code;
	step("salvage", "making %s the only member of a new cluster", recovery->path);
	request->preview = false;
	return salvage_disks(recovery->args, *request) ?: examine(&recovery->seen, recovery->path);
}

/* The file still names the old disk, from which the node may have run since the salvage. */
static int adopt(struct recovery *recovery)
{
	const struct conf *conf = &recovery->conf;
	struct inspection *old = must(calloc(1, sizeof(*old)));
	uint64_t last = le64_to_cpu(recovery->seen.super->alone) - 1;
	struct device_label label;
	int code = check_target(recovery);

	if (!code && recovery->running)
		code = check_lost(recovery);
	if (!code && device_label(conf->device, &label))
		code = examine(old, conf->device);
	if (!code && old->delivered > last)
		code = fail(EXIT_REFUSED,
			    "%s is an earlier salvage through slot %" PRIu64 ", but %s now has slots through %"
			    PRIu64 ": give --to a blank device or a new file", recovery->path, last,
			    conf->device, old->delivered);
	if (!code && !recovery->request.force)
		code = fail(EXIT_REFUSED,
			    "%s is already salvaged, and values that it lacks will be lost: to continue from it, add --force",
			    recovery->path);
	free(old->live);
	free(old);
	return code ?: recovery->running ? node_stop(conf) : EXIT_DONE;
}

/*
 * Finds the [peer] section of this host.  Its address counts for more than a node id, because the
 * file or the backup may be another host's.
 */
static int find_own(struct recovery *recovery)
{
	struct conf conf = recovery->conf;
	uint16_t local;
	int code;

	conf_identify(&conf);
	local = conf.node;
	conf = recovery->conf;
	code = conf_place(&conf, local);
	recovery->own = conf.own;
	recovery->listen = conf.add.listen;
	if (code || recovery->running)
		return code;
	if (!conf.add.listen.family)
		return conf_fail(&conf, EXIT_REFUSED, 0,
				 "no [peer] section has an address of this host: change one of the addresses");
	return conf_check_listen(&conf);
}

static int configure(struct recovery *recovery)
{
	const struct paxos_super *super = recovery->seen.super;
	struct conf *conf = &recovery->conf;
	char cluster[UUID_TEXT_MAX], node[8], listen[ADDRESS_TEXT_MAX];
	struct edit edit = { .alone = le16_to_cpu(super->node) };
	const struct paxos_profile *server;
	bool moved = !device_same(recovery->path, conf->device);

	/* The file may have gained peers since it was rewritten. */
	if (conf->line[SETTING(cluster)] && is_files_cluster(conf, super->cluster) && !moved)
		return EXIT_DONE;
	step("configure", "rewriting %s for the new cluster", conf->path);
	sprintf(node, "%u", edit.alone);
	edit.own = recovery->own.node;
	edit.value[SETTING(cluster)] = text_uuid(super->cluster, cluster);
	edit.value[SETTING(device)] = moved ? recovery->path : NULL;
	edit.value[SETTING(node)] = conf->add.node ? node : NULL;
	/* Without the other peers, nothing would show that its name does not mean loopback. */
	if (recovery->own.is_self)
		edit.value[SETTING(listen)] = address_print(&recovery->listen, listen);
	edit.value[SETTING(never_lead)] = "";
	edit.value[SETTING(role)] = "";
	server = find_access(recovery);
	edit.value[SETTING(gid)] = server ? server->gid : NULL;
	if (server && server->flags & PAXOS_PROFILE_SNAPSHOTS)
		edit.value[SETTING(gid_snapshots)] = "yes";
	/* A tie-breaker needed no slots for an application, and hosts that join copy its retain. */
	if (conf->add.retain && was_tie_breaker(recovery)) {
		warning("removing the tie-breaker's retain = %" PRIu64 ": set it again only if the servers had it too",
			conf->add.retain);
		edit.value[SETTING(retain)] = "";
	}
	return edit_apply(conf->path, &edit) ?: conf_read(recovery->args->word[0], conf);
}

static union address address_of(const struct paxos_endpoint *endpoint)
{
	union address address = {};

	address.family = endpoint->family == 6 ? AF_INET6 : AF_INET;
	address.v4.sin_port = htons(endpoint->port);
	if (endpoint->family == 6)
		memcpy(&address.v6.sin6_addr, endpoint->address, sizeof(address.v6.sin6_addr));
	else
		memcpy(&address.v4.sin_addr, endpoint->address, sizeof(address.v4.sin_addr));
	return address;
}

/* The log may have the address of the host that the disk or the backup came from. */
static int record_address(const struct recovery *recovery)
{
	const union address recorded = address_of(&recovery->seen.endpoint);
	struct conf_peer own = recovery->own;
	const union address *address = &own.address;
	const char *group = recovery->conf.group;
	char text[ADDRESS_TEXT_MAX];

	if (!recovery->seen.endpoint.family)
		return EXIT_DONE;
	if (own.host[0])
		resolve_for(&own, &recovery->listen);
	if (own.is_self) {
		own.address = address_is_local(&recorded) ? recorded :
							    host_route_to(&recorded, own.port);
		own.address.v4.sin_port = htons(own.port);
	}
	if (!address->family && !address_is_local(&recorded))
		warning("the log has %s as this node's address; if other hosts cannot reach it there, run: paxosctl member move %s %u ADDRESS",
			address_print(&recorded, text), group, recovery->status.node);
	if (!address->family || address_equal(&recorded, address) ||
	    (address->family == AF_INET6 && address->v6.sin6_scope_id))
		return EXIT_DONE;
	step("record", "recording %s as this node's address", address_print(address, text));
	return member_ensure_address(group, recovery->status.node, address);
}

static int report(const struct recovery *recovery)
{
	const struct inspection *seen = &recovery->seen;
	const struct conf *conf = &recovery->conf;
	uint64_t identical = le64_to_cpu(seen->super->ancestor[0].through);
	json_t *result = json_incref(recovery->request.result);
	char cluster[UUID_TEXT_MAX];

	json_object_update_new(result,
			       json_pack("{s:s,s:i,s:s,s:o,s:I}", "group", conf->group,
					 "node", recovery->status.node,
					 "cluster", text_uuid(seen->super->cluster, cluster),
					 "device", json_text(conf->device),
					 "identical", (json_int_t)identical));
	if (!settings.json && !settings.brief) {
		if (!log_is_reserved(&conf->add)) {
			salvage_advise_snapshots(seen);
			printf("do: start the application and check its data; keep any snapshot beyond slot %"
			       PRIu64 ", because the log may lack its values\n", identical);
		}
		printf("do: on every other old host that has not joined yet, keep the old node from starting: "
		       MASK_COMMAND "\n", conf->group, conf->group, conf->group);
		puts("do: let any other survivors join as new nodes, then rotate the key, and then add new hosts");
	}
	return step_finish(result, "group %s: node %u is the only voter of cluster %s, whose log equals the old one through slot %"
			   PRIu64, conf->group, recovery->status.node, cluster, identical);
}

static int recover(struct recovery *recovery)
{
	const struct conf *conf = &recovery->conf;
	bool done = false;
	int code = node_look(conf, &recovery->status, &recovery->running);

	/* An unreadable journal must not be taken for a lost one. */
	if (!code && access(conf->device, R_OK) && errno == EACCES)
		code = fail(EXIT_REFUSED, "no permission to read %s", conf->device);
	code = code ?: find_own(recovery) ?: find_result(recovery, &done);
	if (code)
		return code;
	code = done ? check_same_sources(recovery) : salvage(recovery);
	if (!code && done && !device_same(recovery->path, conf->device))
		code = adopt(recovery);
	/* The result may be from an earlier recovery, and the mask from a later one. */
	if (!code && !recovery->request.force && unit_is_masked(conf))
		code = fail(EXIT_REFUSED, "%s is already recovered, but paxos@%s is masked: to start the node, add --force. If the group has been recovered on another host since, run paxosctl join instead",
			    recovery->path, conf->group);
	code = code ?: configure(recovery) ?: unit_unmask(conf) ?:
	       node_start(conf, &recovery->status) ?: node_wait(conf, "voter") ?:
	       record_address(recovery);
	/* Survivors that run this command at the same time all pass the first check. */
	if (!code && recovery->has_company)
		code = check_no_rival(recovery, recovery->status.cluster);
	return code ?: unit_enable(conf) ?: report(recovery);
}

static int recover_run(const struct args *args)
{
	struct recovery *recovery = must(calloc(1, sizeof(*recovery)));
	struct salvage_request *request = &recovery->request;
	struct conf *conf = &recovery->conf;
	int lock, code = args_words(args, 1, 1 + SALVAGE_WORDS_MAX);

	step_reset();
	for (int i = 1; !code && i < args->count; i++)
		request->source[request->sources++] = args->word[i];
	code = code ?: args_store(args, request) ?: conf_read(args->word[0], conf);
	recovery->args = args;
	request->force = args->force;
	recovery->path = request->target ?: conf->device;
	request->result = json_object();
	code = code ?: edit_check_path(recovery->path) ?: edit_lock(conf->path, &lock);
	if (!code) {
		code = conf_read(args->word[0], conf) ?: recover(recovery);
		close(lock);
	}
	json_decref(request->result);
	free(recovery->seen.live);
	free(recovery);
	return code;
}

COMMAND(recover, "recover", recover_run, CATEGORY_RECOVERY, "GROUP [DISK|BACKUP]...",
	"continue on this host alone after a majority is lost", .example = "kv --force",
	.options = salvage_options, .changes = true,
	.notes = "This is a last resort: values that the disks lack are lost permanently. The log "
		 "comes from this node's disk and from those given. Without --force, the command "
		 "only says what would be lost.",
	.force = "accept the loss, and recover the group");
