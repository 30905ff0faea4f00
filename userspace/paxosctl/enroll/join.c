// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl join: makes this host a member of a running group.
 *
 * A member reserves an id and adds the node as a learner (roster.c).  The node then requests its
 * own promotion like any member, so the guards of "member replace" apply.
 *
 * The disk, the group's membership and the node's profile show what is left to do.  Every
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
#include "../cli/text.h"
#include "../commands.h"
#include "../config/keyfile.h"
#include "../group/keys.h"
#include "member.h"
#include "../cli/step.h"
#include "../config/unit.h"
#include "../health/queued.h"
#include "../health/wait.h"
#include "plan.h"

#define ANSWER_MS 30000		/* without --timeout: for an id, and again for the addition */
#define CATCH_UP_MS 300000	/* without --timeout */
#define RETRY_MS 200
#define DISKS_MAX 4		/* formats in one run, while other hosts take the same ids */

static uint8_t standing(const struct host *host)
{
	const struct paxos_join_answer *answer = &host->roster.answer;

	return host_holds(host, answer->cluster) ? answer->standing : PAXOS_STANDING_UNKNOWN;
}

static bool is_voter(const struct host *host)
{
	const struct roster_member *own = roster_find(&host->roster, host->disk.node);

	return own && own->voter;
}

static int require_sponsor(const struct host *host)
{
	const struct roster *roster = &host->roster;

	if (roster_says(roster, PAXOS_JOIN_ABLE))
		return EXIT_DONE;
	if (roster_says(roster, PAXOS_JOIN_EXISTS))
		return fail(EXIT_UNHEALTHY, "group %s exists, but has no quorum: start its other hosts or, if a majority is lost for good, recover it on a survivor; then run paxosctl join here",
			    host->conf.group);
	return fail(EXIT_UNHEALTHY, "no member of group %s answers: check the addresses, the firewall, and that %s is the key that the group sends with, which is the key_file of a member's file. A group without a key never answers: use init --join and member add",
		    host->conf.group, host->conf.add.key_file);
}

/* ---- the file and the disk ---- */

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

/* With @why, it also formats the disk; see host_set_up(). */
static int configure(struct host *host, uint16_t node, const char *why)
{
	struct layout layout = { .join = true, .node = node };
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
			peer[i].second = (union address) {};
	}
	memcpy(layout.cluster, roster->answer.cluster, sizeof(layout.cluster));
	code = host_set_up(host, &layout, peer, roster->members, why);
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
	uint16_t node;
	int code = require_sponsor(host) ?: host_check_format(host, why) ?: plan_node(host, 0) ?:
		   reserve(host, &node) ?: configure(host, node, why);

	if (!code && host->disk.ring_size < le64toh(answer->journal_size))
		warning("this host's journal has %" PRIu64 " MiB, and that of node %u has %" PRIu64 " MiB; if the log does not fit, move the journal with paxosctl resize",
			host->disk.ring_size >> 20, le16toh(answer->sponsor),
			(uint64_t)le64toh(answer->journal_size) >> 20);
	return code ?: roster_fetch(&host->roster, &host->disk);
}

/* Is it a stopped member whose superblocks do not allow a start? */
static bool is_damaged(const struct host *host)
{
	return standing(host) == PAXOS_STANDING_MEMBER && !host_is_running(host) &&
	       device_is_overwritten(host->conf.add.device, host->disk.cluster, host->disk.node, 0);
}

/* Why the disk cannot become or remain a member; NULL if it may. */
static const char *obstacle(const struct host *host)
{
	bool able = roster_says(&host->roster, PAXOS_JOIN_ABLE);

	if (is_damaged(host))
		return "whose superblocks are corrupt";
	if (standing(host) == PAXOS_STANDING_MEMBER)
		return host_is_copy(host) ? "which is running on another host" : NULL;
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
	int code;

	/* The members' quorum may still count a node that has just stopped. */
	if (is_damaged(host)) {
		poll(NULL, 0, 2 * le32toh(host->roster.answer.election_ms));
		code = roster_fetch(&host->roster, &host->disk);
		if (code)
			return code;
	}
	if (obstacle(host))
		return renew(host, obstacle(host));
	if (host_owns_disk(host) &&
	    (is_voter(host) || host->other_device || !roster_says(&host->roster, PAXOS_JOIN_ABLE)))
		return host_apply_role(host, true) ?: host_keep_file(host);
	/* Until the node votes, a corrected command can restart it with other settings. */
	code = plan_node(host, host->disk.node);
	if (code || (host_owns_disk(host) && !host->differs))
		return code;
	return configure(host, host->disk.node, NULL);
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
		    "it cannot reach this host there, or is busy with another change; check that this host's firewall admits that UDP port, and repeat this command");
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
		code = plan_promotion(host) ?: await_addition(host) ?: await_contact(host, &status);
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

	step_wait("catch-up", "waiting for the log and the state%s",
		  host->service ? "" : "; start the application now, if there is one");
	outer = output_context("this host is a learner; repeat this command once it can catch up: ");
	code = wait_for(host->ipc, group, "restored", CATCH_UP_MS, &status);
	queued_start(&queued, host->ipc, group, CATCH_UP_MS);
	if (!code)
		code = queued_end(&queued, ipc_barrier(host->ipc, group, queued_left_ms(&queued)),
				  &result);
	output_context(outer);
	return code;
}

/* This is no error, because a finished join can be repeated. */
static void warn_if_not_replacing(const struct host *host, const struct outgoing *outgoing)
{
	if (host->replace && !outgoing->named)
		warning("--replace is ignored, because this host has already joined as node %u; if a member is still to be removed, see paxosctl member remove",
			host->disk.node);
}

/* The promotion comes last, so a voter has nothing left to do. */
static int take_over(struct host *host)
{
	const char *group = host->conf.group;
	uint16_t own = host->disk.node;
	struct outgoing outgoing;
	int code = catch_up(host) ?: roster_fetch(&host->roster, &host->disk) ?:
		   require_sponsor(host) ?: host_find_addresses(host) ?: plan_promotion(host) ?:
		   plan_outgoing(host, own, &outgoing);

	if (code || is_voter(host))
		return code;
	warn_if_not_replacing(host, &outgoing);
	for (unsigned int i = 0; !code && i < outgoing.learners; i++) {
		step("remove", "removing learner %u", outgoing.learner[i]);
		code = member_ensure(group, PAXOS_MEMBER_REMOVE, outgoing.learner[i], 0);
	}
	if (code || host->learner)
		return code;
	if (outgoing.voter) {
		step("replace", "making node %u a voter in place of node %u", own, outgoing.voter);
		code = member_ensure(group, PAXOS_MEMBER_REPLACE, outgoing.voter, own);
		if (!code && outgoing.voter != outgoing.here)
			step_wait("revoke", "the old host still has the key; see \"Rotate the key\" in the security guide");
		return code;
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
		code = host_find_addresses(host) ?: plan_outgoing(host, host->disk.node, &outgoing);
	if (!code)
		warn_if_not_replacing(host, &outgoing);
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
	int code = become_member(host) ?: unit_enable(&host->conf) ?: host_start_service(host);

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
		return host_fail_without_key(host, "copy the group's key there with scp -p. A group without a key needs init --join and member add");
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
	{ "server", NULL, "run the application, even in place of a tie-breaker", AS_FLAG(server) },
#include "options.h"
	{ 0 },
};

COMMAND(join, "join", join_run, CATEGORY_SETUP, "GROUP|FILE [HOST...]",
	"make this host a member of a running group", .example = "kv host1 --replace host3",
	.options = join_options, .changes = true,
	.notes = "Copy the group's key to /etc/paxos/GROUP.key first. HOST is any running member. "
		 "A member at this host's own address is replaced. The node inherits the settings "
		 "of the group and of the replaced member. Repeat the command if it is interrupted.",
	.force = "erase a device that holds other data, or a node that cannot be a member");
