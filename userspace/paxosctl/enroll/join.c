// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl join: makes this host a member of a running group.
 *
 * A member reserves an id and adds the node as a learner (roster.c).  The node then requests its
 * own promotion like any member, so the guards of "member replace" apply.
 *
 * No progress is recorded.  The disk and the group's membership show what is left to do.  Every
 * format gets a new id, so an id never belongs to two disks that this command has formatted.
 */
#include <endian.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../cli/node.h"
#include "../cli/queued.h"
#include "../cli/text.h"
#include "../commands.h"
#include "../group/keyfile.h"
#include "../group/keys.h"
#include "../group/member.h"
#include "../group/resolve.h"
#include "../procedure/step.h"
#include "../procedure/unit.h"
#include "../status/wait.h"
#include "host.h"

#define ANSWER_MS 30000		/* without --timeout: for an id, and again for the addition */
#define CATCH_UP_MS 300000	/* without --timeout */
#define RETRY_MS 200
#define DISKS_MAX 4		/* formats in one run, while other hosts take the same ids */

static uint8_t standing(const struct host *host)
{
	const struct paxos_join_answer *answer = &host->roster.answer;

	return host_holds(host, answer->cluster) ? answer->standing : PAXOS_STANDING_UNKNOWN;
}

static bool is_running(const struct host *host)
{
	struct ipc_status status;

	return !ipc_status(host->ipc, host->conf.group, &status);
}

/* The member with the id of this host's disk; NULL if there is none. */
static const struct roster_member *own_member(const struct host *host)
{
	const struct roster *roster = &host->roster;

	for (unsigned int i = 0; i < roster->members; i++)
		if (roster->member[i].node == host->disk.node)
			return &roster->member[i];
	return NULL;
}

static int require_sponsor(const struct host *host)
{
	const struct roster *roster = &host->roster;

	if (roster_says(roster, PAXOS_JOIN_ABLE))
		return EXIT_DONE;
	if (roster_says(roster, PAXOS_JOIN_EXISTS))
		return fail(EXIT_UNHEALTHY, "group %s exists, but has no quorum: start its other hosts or, if a majority is lost for good, recover it on a survivor; then run paxosctl join here",
			    host->conf.group);
	return fail(EXIT_UNHEALTHY, "no member of group %s answers: check the addresses, the firewall, and that %s is the key that the group sends with, which is the key_file of a member's file. A group without a key, or whose members run version 0.3.0 or older, never answers: use init --join and member add",
		    host->conf.group, host->conf.add.key_file);
}

/* ---- the members that this host replaces ---- */

struct outgoing {
	uint16_t voter;			/* 0: none */
	unsigned int learners;
	uint16_t learner[PAXOS_JOIN_MEMBERS];
	uint16_t named;			/* the one that --replace names; 0: none */
};

/* Parses --replace into a node id or an address. */
static int parse_replaced(const struct host *host, struct conf_peer *named)
{
	int code;

	if (!host->replace || parse_node(host->replace, &named->node))
		return EXIT_DONE;
	code = host_parse(host->replace, named);
	if (code || !named->host[0])
		return code;
	resolve_for(named, &host->roster.sponsor);
	if (named->is_self)
		named->address = host->own.address;
	else if (named->error)
		return fail(EXIT_USAGE, "%s; give --replace a node id", named->problem);
	return EXIT_DONE;
}

/* Does @member answer at this host's address, although it is not this host's node? */
static bool runs_elsewhere(const struct host *host, const struct roster_member *member)
{
	return member->answers && address_equal(&member->first, &host->own.address) &&
	       !(host_holds(host, host->roster.answer.cluster) && member == own_member(host) &&
		 is_running(host));
}

/* A member at this host's address is a predecessor of its node, and cannot run any more. */
static int find_outgoing(const struct host *host, uint16_t own, struct outgoing *outgoing)
{
	const struct roster *roster = &host->roster;
	struct conf_peer named = { 0 };
	int code = parse_replaced(host, &named);

	*outgoing = (struct outgoing) { 0 };
	for (unsigned int i = 0; !code && i < roster->members; i++) {
		const struct roster_member *member = &roster->member[i];
		/* A later member at that address is not the one that this node was to replace. */
		bool is_named = member->node == named.node ||
				(named.address.family && (!own || member->node < own) &&
				 address_equal(&member->first, &named.address));

		if (member->node == own ||
		    (!is_named && !address_equal(&member->first, &host->own.address)))
			continue;
		if (is_named)
			outgoing->named = member->node;
		if (runs_elsewhere(host, member))
			code = fail(EXIT_REFUSED, "node %u is running at this host's address: --address must be an address of this host, with a port that no node uses",
				    member->node);
		else if (!member->voter)
			outgoing->learner[outgoing->learners++] = member->node;
		else if (outgoing->voter || host->learner)
			code = fail(EXIT_REFUSED, "this host cannot replace voter %u %s: run paxosctl member remove %s %u first",
				    member->node, host->learner ? "as a learner" : "as well",
				    host->conf.group, member->node);
		else
			outgoing->voter = member->node;
	}
	return code;
}

static int check_outgoing(const struct host *host)
{
	struct outgoing outgoing;
	int code = find_outgoing(host, 0, &outgoing);

	if (code || !host->replace || outgoing.named)
		return code;
	return fail(EXIT_MISSING, "%s is not a member of group %s: see paxosctl member list there",
		    host->replace, host->conf.group);
}

/* ---- the file and the disk ---- */

/* The settings that must agree come from the group.  Those of this host are kept. */
static int adopt_settings(struct host *host)
{
	const struct paxos_join_answer *answer = &host->roster.answer;
	bool locks = answer->flags & PAXOS_JOIN_EXCLUSIVE && !answer->kernel;
	enum kind reserved = locks ? KIND_LOCKS : answer->kernel ? KIND_MACHINE : KIND_UNSET;
	struct ipc_group_add *add = &host->conf.add;

	if (host->kind && host->kind != reserved && (reserved || host->kind >= KIND_LOCKS))
		return fail(EXIT_REFUSED, "group %s is for another kind of application than --for",
			    host->conf.group);
	add->locks = locks;
	add->kernel = answer->kernel;
	add->mode = answer->mode == PAXOS_MODE_MULTI ? 0 : answer->mode;
	add->learn = answer->learn == PAXOS_LEARN_LEADER ? 0 : answer->learn;
	if (le32toh(answer->heartbeat_ms) != conf_heartbeat_ms(&host->conf))
		add->heartbeat_ms = le32toh(answer->heartbeat_ms);
	if (le32toh(answer->election_ms) != conf_election_ms(&host->conf))
		add->election_ms = le32toh(answer->election_ms);
	if (!host->configured && !add->retain && host->kind <= KIND_RAW)
		add->retain = host->roster.retain;
	return EXIT_DONE;
}

/* Keeps the name and the second address that @conf has for the address of @peer. */
static void keep_details(struct conf_peer *peer, const struct conf *conf)
{
	for (const struct conf_peer *at = conf->peer; at < conf->peer + conf->peers; at++) {
		if (!address_equal(&at->address, &peer->address))
			continue;
		if (at->host[0]) {
			strcpy(peer->host, at->host);
			peer->port = at->port;
		}
		if (!peer->second.family)
			peer->second = at->second;
	}
}

static int configure(struct host *host, uint16_t node)
{
	const struct roster *roster = &host->roster;
	struct conf_peer *peer = must(calloc(PAXOS_JOIN_MEMBERS, sizeof(*peer)));
	int code;

	for (unsigned int i = 0; i < roster->members; i++) {
		peer[i].node = roster->member[i].node;
		peer[i].address = roster->member[i].first;
		peer[i].second = roster->member[i].second;
		keep_details(&peer[i], &host->conf);
		keep_details(&peer[i], &host->list);
		if (!host->own.second.family)
			peer[i].second = (union address) { .v6 = { 0 } };
	}
	code = host_configure(host, roster->answer.cluster, node, peer, roster->members);
	free(peer);
	return code;
}

static int reserve(struct host *host, uint16_t *node)
{
	struct queued time;
	int code;

	queued_start(&time, host->ipc, host->conf.group, ANSWER_MS);
	step_wait("reserve", "asking node %u for an id", le16toh(host->roster.answer.sponsor));
	while (!roster_reserve(&host->roster, node)) {
		if (queued_is_over(&time))
			return fail(EXIT_UNKNOWN, "timed out asking for an id: repeat this command");
		usleep(RETRY_MS * 1000);
		code = roster_fetch(&host->roster, &host->disk) ?: require_sponsor(host);
		if (code)
			return code;
	}
	return *node ? EXIT_DONE : fail(EXIT_REFUSED, "the group has used its highest node id: choose an unused one, with init --join and member add");
}

/* Gives this host a new id and an empty disk.  @why: the old node, if any, is of no use. */
static int renew(struct host *host, const char *why)
{
	const struct paxos_join_answer *answer = &host->roster.answer;
	struct layout layout = { .join = true };
	int code = require_sponsor(host) ?: host_find_addresses(host) ?: adopt_settings(host) ?:
		   host_check_erase(host, why) ?: check_outgoing(host) ?:
		   reserve(host, &layout.node);

	memcpy(layout.cluster, answer->cluster, sizeof(layout.cluster));
	code = code ?: host_erase(host, why) ?: configure(host, layout.node) ?:
	       host_format(host, &layout, le64toh(answer->journal_size));
	if (!code && host->disk.ring_size < le64toh(answer->journal_size))
		warning("this host's journal has %" PRIu64 " MiB, and that of node %u has %" PRIu64 " MiB; if the log does not fit, move the journal with paxosctl resize",
			host->disk.ring_size >> 20, le16toh(answer->sponsor),
			(uint64_t)le64toh(answer->journal_size) >> 20);
	return code;
}

/* Is it a stopped member whose superblocks do not allow a start? */
static bool is_damaged(const struct host *host)
{
	return standing(host) == PAXOS_STANDING_MEMBER && !is_running(host) &&
	       device_is_overwritten(host->conf.add.device, host->disk.cluster, host->disk.node, 0);
}

/* Is it a copy of a running member's disk, as in a cloned VM? */
static bool is_copy(const struct host *host)
{
	return own_member(host) && own_member(host)->answers && !is_running(host);
}

/* Why the disk cannot become or remain a member; NULL if it may. */
static const char *obstacle(const struct host *host)
{
	bool able = roster_says(&host->roster, PAXOS_JOIN_ABLE);

	if (is_damaged(host))
		return "whose superblocks are corrupt";
	if (standing(host) == PAXOS_STANDING_MEMBER)
		return is_copy(host) ? "which is running on another host" : NULL;
	if (standing(host) == PAXOS_STANDING_REMOVED)
		return "which was removed";
	if (standing(host) == PAXOS_STANDING_TAKEN)
		return "whose id belongs to another disk";
	if (host_holds(host, host->roster.answer.cluster) && host->disk.join)
		return NULL;
	return !able && host_owns_disk(host) ? NULL : "which is not part of the running group";
}

static int prepare(struct host *host)
{
	/* The members' quorum may still count a node that has just stopped. */
	if (is_damaged(host)) {
		int code;

		poll(NULL, 0, 2 * le32toh(host->roster.answer.election_ms));
		code = roster_fetch(&host->roster, &host->disk);
		if (code)
			return code;
	}
	if (obstacle(host))
		return renew(host, obstacle(host));
	if (host_owns_disk(host))
		return host_keep_file(host);
	return host_find_addresses(host) ?: adopt_settings(host) ?:
	       configure(host, host->disk.node);
}

/* ---- the membership ---- */

static int fail_to_add(const struct host *host, int code)
{
	const struct paxos_join_answer *answer = &host->roster.answer;
	char address[ADDRESS_TEXT_MAX];

	return fail(code, "node %u could not add this host as node %u at %s: %s",
		    le16toh(answer->sponsor), host->disk.node,
		    address_print(&host->own.address, address),
		    le16toh(answer->failed) == host->disk.node ? answer->error :
		    "it is busy with another change; repeat this command");
}

/* Returns when the node is a member, or cannot become one. */
static int await_addition(struct host *host)
{
	struct roster *roster = &host->roster;
	bool announced = false, asked = false;
	struct queued time;

	queued_start(&time, host->ipc, host->conf.group, ANSWER_MS);
	for (;; usleep(RETRY_MS * 1000)) {
		int code = roster_fetch(roster, &host->disk);

		if (code || standing(host) || obstacle(host))
			return code;
		code = require_sponsor(host) ?: host_find_addresses(host);
		if (code)
			return code;
		if (roster_says(roster, PAXOS_JOIN_BUSY) && !queued_is_over(&time))
			continue;
		if (asked && roster_says(roster, PAXOS_JOIN_HOPELESS) &&
		    le16toh(roster->answer.failed) == host->disk.node)
			return fail_to_add(host, EXIT_REFUSED);
		if (queued_is_over(&time))
			return fail_to_add(host, EXIT_UNKNOWN);
		if (!announced)
			step("add", "asking node %u to add node %u as a learner",
			     le16toh(roster->answer.sponsor), host->disk.node);
		announced = true;
		asked |= roster_request_add(roster, &host->disk, &host->own.address);
	}
}

/* Its answer counts if the others are down. */
static void ask_own_node(struct host *host, union address listen)
{
	if (!address_is_host(&listen) && listen.family == AF_INET6)
		listen.v6.sin6_addr = in6addr_loopback;
	else if (!address_is_host(&listen))
		listen.v4.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	roster_add_seed(&host->roster, &listen);
}

/* A node learns that its disk is a stale copy only when it hears from a member. */
static int await_contact(const struct host *host, struct ipc_status *status)
{
	uint64_t end_us = now_us() + 2000ull * conf_election_ms(&host->conf);

	for (;; usleep(RETRY_MS * 1000)) {
		int error = ipc_status(host->ipc, host->conf.group, status);

		if (error)
			return ipc_fail(host->ipc, error);
		if (status->state != PAXOS_STATE_NO_QUORUM || now_us() >= end_us ||
		    !roster_says(&host->roster, PAXOS_JOIN_ABLE))
			return EXIT_DONE;
	}
}

static int become_member(struct host *host)
{
	struct ipc_status status;
	int code = prepare(host);

	for (int disks = 0; !code && disks < DISKS_MAX; disks++) {
		code = host_start(host, &status);
		if (code)
			return code;
		ask_own_node(host, status.listen);
		code = await_addition(host) ?: await_contact(host, &status);
		if (code || (!obstacle(host) && status.state != PAXOS_STATE_FORGOTTEN))
			return code;
		code = renew(host, obstacle(host) ?: "which has lost durable state");
	}
	return code ?: fail(EXIT_UNKNOWN, "other hosts kept taking this host's id: repeat this command");
}

static int catch_up(struct host *host)
{
	const char *group = host->conf.group, *outer;
	struct ipc_status status;
	struct ipc_result result;
	struct queued queued;
	int code;

	step_wait("catch-up", "waiting for the log and the state; start the application now, if there is one");
	outer = output_context("this host is a learner; repeat this command once it can catch up: ");
	code = wait_for(host->ipc, group, "restored", CATCH_UP_MS, &status);
	queued_start(&queued, host->ipc, group, CATCH_UP_MS);
	if (!code)
		code = queued_end(&queued, ipc_barrier(host->ipc, group, queued_left_ms(&queued)),
				  &result);
	output_context(outer);
	return code;
}

static bool is_voter(const struct host *host)
{
	return own_member(host) && own_member(host)->voter;
}

/* The promotion comes last, so a voter has nothing left to do. */
static int take_over(struct host *host)
{
	const struct ipc_group_add *add = &host->conf.add;
	const char *group = host->conf.group;
	uint16_t own = host->disk.node;
	struct outgoing outgoing;
	int code = catch_up(host) ?: roster_fetch(&host->roster, &host->disk) ?:
		   require_sponsor(host) ?: host_find_addresses(host) ?:
		   find_outgoing(host, own, &outgoing);

	if (code || is_voter(host))
		return code;
	for (unsigned int i = 0; !code && i < outgoing.learners; i++) {
		step("remove", "removing learner %u", outgoing.learner[i]);
		code = member_ensure(group, PAXOS_MEMBER_REMOVE, outgoing.learner[i], 0);
	}
	if (code || host->learner)
		return code;
	if (outgoing.voter && add->never_lead && !add->keep_copy && !log_is_reserved(add))
		warning("this tie-breaker has single-copy = allow: if node %u had refuse, set that in %s and reload",
			outgoing.voter, host->conf.path);
	if (outgoing.voter) {
		step("replace", "making node %u a voter in place of node %u", own, outgoing.voter);
		return member_ensure(group, PAXOS_MEMBER_REPLACE, outgoing.voter, own);
	}
	step("promote", "making node %u a voter", own);
	return member_ensure(group, PAXOS_MEMBER_PROMOTE, own, 0);
}

/* A host that is a voter already does not add a vote, so removing another would lose one. */
static int check_nothing_left(struct host *host)
{
	struct outgoing outgoing = { 0 };
	int code = EXIT_DONE;

	if (host->replace)
		code = host_find_addresses(host) ?: find_outgoing(host, host->disk.node, &outgoing);
	if (code || !outgoing.named)
		return code;
	return fail(EXIT_REFUSED, "this host is a voter already, so it cannot replace node %u: see paxosctl member remove",
		    outgoing.named);
}

/* Can this node know the second address of @member only from the other members? */
static bool lacks_second(const struct ipc_status *status, const struct roster_member *member)
{
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->node == member->node)
			return peer_is_up(at) && !at->given.family && !at->second.family;
	return false;
}

/*
 * A node learns a peer's second address from that peer's probes, so one of the two files must list
 * the other host.  That is not so if both hosts have joined at the same time.
 */
static int complete_second_network(struct host *host)
{
	struct roster *roster = &host->roster;
	uint64_t end_us = now_us() + 2000ull * conf_election_ms(&host->conf);
	int code = EXIT_DONE;

	for (bool lacking = host->own.second.family; !code && lacking && now_us() < end_us;) {
		struct ipc_status status;

		usleep(RETRY_MS * 1000);
		if (ipc_status(host->ipc, host->conf.group, &status))
			break;
		code = roster_fetch(roster, &host->disk);
		lacking = false;
		for (unsigned int i = 0; !code && i < roster->members; i++) {
			const struct roster_member *member = &roster->member[i];
			const struct conf_peer peer = {
				.node = member->node,
				.address = member->first, .second = member->second,
			};

			if (!lacks_second(&status, member) ||
			    conf_find_peer(&host->conf, peer.node))
				continue;
			if (peer.address.family && peer.second.family)
				code = host_add_peer(host, &peer);
			else
				lacking = true;
		}
	}
	return code;
}

/* A key is never sent over the network, because the old one may have been stolen. */
static void warn_of_rotation(const struct host *host)
{
	const char *group = host->conf.group;
	char key[KEY_TEXT_MAX];
	struct ipc_status status;

	if (ipc_status(host->ipc, group, &status))
		return;
	for (const struct ipc_peer *at = status.peer; at < status.peer + status.peers; at++) {
		if (!peer_is_up(at) || !at->keys.two || keys_accept(&status.keys, at->keys.other))
			continue;
		warning("node %u also accepts key %s: if the group is rotating to that key, it waits until you run paxosctl key rotate %s FILE here too",
			at->node, text_key(at->keys.other, key), group);
		return;
	}
}

int host_join(struct host *host)
{
	int code = become_member(host) ?: unit_enable(&host->conf);

	if (!code)
		code = is_voter(host) ? check_nothing_left(host) : take_over(host);
	code = code ?: complete_second_network(host);
	if (!code)
		warn_of_rotation(host);
	return code ?: host_finish(host);
}

/*
 * The file and the disk may be from before a recovery.  If the recovered group is silent, as it is
 * to an old key, they would lead this host back to the old log.
 */
static int require_named(const struct host *host)
{
	struct roster *named;
	int code;

	if (!host->configured || !host->list.peers)
		return EXIT_DONE;
	named = must(calloc(1, sizeof(*named)));
	memcpy(named->secret, host->roster.secret, sizeof(named->secret));
	roster_add_peers(named, &host->list);
	code = roster_fetch(named, NULL);
	if (!code && !roster_says(named, PAXOS_JOIN_EXISTS))
		code = fail(EXIT_UNHEALTHY, "no member of group %s answers on the named hosts: check the addresses, the firewall, and that %s is their current key. Name no host only if the group has not been recovered since %s was written",
			    host->conf.group, host->conf.add.key_file, host->conf.path);
	explicit_bzero(named, sizeof(*named));
	free(named);
	return code;
}

static int find_and_join(struct host *host)
{
	uint8_t key[PAXOS_KEY_SIZE];
	int code = host_open(host);

	if (code)
		return code;
	if (access(host->conf.add.key_file, F_OK))
		return fail(EXIT_MISSING, "%s does not exist: copy the group's key there with scp -p. A group without a key needs init --join and member add",
			    host->conf.add.key_file);
	if (!host->roster.seeds)
		return conf_require_names(&host->list) ?:
		       fail(EXIT_USAGE, "name a host that runs group %s", host->conf.group);
	code = keyfile_read(host->conf.add.key_file, key);
	if (!code)
		roster_set_key(&host->roster, key);
	explicit_bzero(key, sizeof(key));
	return code ?: require_named(host) ?: roster_fetch(&host->roster, &host->disk) ?:
	       host_join(host);
}

static int join_run(const struct args *args)
{
	return host_run(args, 0, PAXOS_VOTERS_MAX, find_and_join);
}

#define OPTIONS_OF struct host
static const struct option_row join_options[] = {
	{ "replace", "HOST|ID", "remove this member once the new one has caught up",
	  AS_TEXT(replace) },
	{ "learner", NULL, "do not become a voter", AS_FLAG(learner) },
	{ "tie-breaker", NULL, "vote, but never lead or run the application",
	  AS_FLAG(tie_breaker) },
#include "options.h"
	{ 0 },
};

COMMAND(join, "join", join_run, CATEGORY_SETUP, "GROUP|FILE [HOST...]",
	"make this host a member of a running group", .example = "kv host1 --replace host3",
	.options = join_options, .changes = true,
	.notes = "Copy the group's key to /etc/paxos/GROUP.key first. HOST is any running member. "
		 "A member at this host's own address is replaced. Repeat the command if it is "
		 "interrupted.",
	.force = "erase a device that holds other data, or a node that cannot be a member");
