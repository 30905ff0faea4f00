// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl create: the same command on each host of a new group.
 *
 * The key and the group's name determine the cluster UUID, and the order of the hosts their ids.
 *
 * A rebuilt host looks like a new one, so it first asks the others.  If they have a log, it joins
 * them.  If they are silent, it becomes an initial voter, which begins no log before every listed
 * host has done the same on a blank disk (rule 10).  One surviving host therefore prevents a second
 * log, reachable or not.  A single host has no such witness, so it only ever begins a log with a
 * key that it has just generated.  A member that is not listed is a witness too, for as long as it
 * sends to a listed host (overhear.c).
 */
#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>

#include "../commands.h"
#include "../config/keyfile.h"
#include "../config/marker.h"
#include "../group/up.h"
#include "../inspect/inspect.h"
#include "../cli/step.h"
#include "../config/unit.h"
#include "host.h"
#include "overhear.h"

static bool same_host(const struct conf_peer *a, const struct conf_peer *b)
{
	if (a->host[0] && !strcmp(a->host, b->host))
		return a->port == b->port;
	return a->address.family && address_equal(&a->address, &b->address);
}

static const struct conf_peer *find_listed(const struct conf *list, const struct conf_peer *peer)
{
	for (unsigned int i = 0; i < list->peers; i++)
		if (same_host(&list->peer[i], peer))
			return &list->peer[i];
	return NULL;
}

/* Finds this host in the list, and sets list.node to its id in a new group. */
static int find_own(struct host *host)
{
	struct conf *list = &host->list;
	const struct conf_peer *own = host->address ? find_listed(list, &host->own) :
						      conf_find_peer(list, list->node);
	struct conf_peer named = { 0 };
	int code = host->tie_breaker_host ? host_parse(host->tie_breaker_host, &named) : EXIT_DONE;

	if (code)
		return code;
	for (const struct conf_peer *at = list->peer; at < list->peer + list->peers; at++)
		if ((find_listed(list, at) ?: at) != at)
			return fail(EXIT_USAGE, "host %u of the list is a repetition", at->node);
	if (host->tie_breaker_host && !conf_has_port(host->tie_breaker_host) &&
	    !find_listed(list, &named))
		host_set_port(&named, list->peer->port ?: ntohs(list->peer->address.v4.sin_port));
	if (host->tie_breaker_host && (!find_listed(list, &named) || list->peers < 2))
		return fail(EXIT_USAGE, "--tie-breaker must be one of several listed hosts");
	if (!own)
		return conf_require_names(list) ?:
		       fail(EXIT_USAGE, "cannot tell which of the listed hosts this is: list one of its addresses, or name its entry with --address");
	list->node = own->node;
	host->own = *own;
	host->tie_breaker = find_listed(list, &named) == own;
	return EXIT_DONE;
}

static void plan(const struct host *host, const uint8_t key[PAXOS_KEY_SIZE], struct layout *layout)
{
	const char *group = host->conf.group;

	crypto_generichash(layout->cluster, sizeof(layout->cluster), (const uint8_t *)group,
			   strlen(group), key, PAXOS_KEY_SIZE);
	/* RFC 9562, version 8. */
	layout->cluster[6] = (layout->cluster[6] & 0x0f) | 0x80;
	layout->cluster[8] = (layout->cluster[8] & 0x3f) | 0x80;
	layout->node = host->list.node;
	for (unsigned int i = 0; i < host->list.peers; i++)
		layout_add_voter(layout, host->list.peer[i].node);
}

static bool has_run(const uint8_t cluster[16], uint16_t node)
{
	struct marker marker;

	marker_started(&marker, cluster, node);
	return marker_exists(&marker);
}

/* Refuses to format an initial voter if anything shows that the group is not new. */
static int check_new(const struct host *host, const struct layout *layout, bool new_key)
{
	const struct conf *conf = &host->conf;

	if (!host_owns_disk(host) && (has_run(layout->cluster, layout->node) ||
				      has_run(conf->add.cluster, conf->add.node ?: conf->node)))
		return fail(EXIT_REFUSED, "this host has run group %s before, but %s does not hold its node, and no member answers: repeat this command when one does. For a new, empty group, run paxosctl retire %s on every host, and delete %s if it remains",
			    conf->group, conf->add.device, conf->group, conf->add.key_file);
	if (host->list.peers == 1 && !new_key)
		return fail(EXIT_REFUSED, "%s exists, so group %s may exist too, and a single host could begin a second log: run paxosctl join %s HOST, or remove the key to create a new, empty group",
			    conf->add.key_file, conf->group, conf->group);
	return EXIT_DONE;
}

static bool lists_same_hosts(const struct host *host)
{
	for (unsigned int i = 0; i < host->list.peers; i++) {
		const struct conf_peer *listed = &host->list.peer[i];
		const struct conf_peer *peer = conf_find_peer(&host->conf, listed->node);

		if (!peer || !same_host(peer, listed) ||
		    !address_equal(&peer->second, &listed->second))
			return false;
	}
	return true;
}

static int check_names(const struct conf *list)
{
	for (const struct conf_peer *peer = list->peer; peer < list->peer + list->peers; peer++)
		if (peer->error && (peer->node != list->node || !peer->is_self))
			return fail(peer->error, "%s; correct /etc/hosts or DNS, or use a numeric address",
				    peer->problem);
	return EXIT_DONE;
}

/* Hosts that have been set up already must be able to correct their lists in any order. */
static int check_order(const struct host *host)
{
	const struct roster *roster = &host->roster;
	char text[ADDRESS_TEXT_MAX];

	for (unsigned int i = 0; !host->configured && i < roster->seeds; i++) {
		const struct conf_peer seed = { .address = roster->seed[i] };
		const struct conf_peer *listed = find_listed(&host->list, &seed);

		if (listed && roster->answered[i] && roster->answered[i] != listed->node)
			return fail(EXIT_REFUSED, "%s is host %u of this list, but host %u of its own: list the hosts in the same order everywhere",
				    address_print(&seed.address, text), listed->node,
				    roster->answered[i]);
	}
	return EXIT_DONE;
}

/* Makes this host an initial voter.  A new key is saved last, once nothing can refuse the disk. */
static int found(struct host *host, const struct layout *layout, const uint8_t *new_key)
{
	bool formatted = host_holds(host, layout->cluster) && !layout_mismatch(layout, &host->disk);
	const struct conf *list = &host->list;
	struct ipc_status status;
	int code = check_names(list) ?: check_order(host) ?: host_apply_role(host, false);

	if (!code && !formatted)
		code = check_new(host, layout, new_key) ?:
		       host_set_up(host, layout, list->peer, list->peers,
				   "which was set up with another key or list of hosts");
	else if (!code && (!host_owns_disk(host) || !lists_same_hosts(host) || host->differs))
		code = host_set_up(host, layout, list->peer, list->peers, NULL);
	if (!code && new_key) {
		step("key", "creating %s; copy it to the other hosts with scp -p, unless they already run this group",
		     host->conf.add.key_file);
		code = keyfile_create(host->conf.add.key_file, new_key);
		if (!code)
			host_note_key(host);
	}
	return code ?: host_start(host, &status) ?: unit_enable(&host->conf) ?:
	       init_await_verdict(host->conf.path) ?: host_start_service(host) ?: host_finish(host);
}

/* Whether this host's node knows a member that is, or may be, at @address. */
static bool may_be_peer(const struct host *host, const union address *address)
{
	struct ipc_status status;

	if (ipc_status(host->ipc, host->conf.group, &status) || !status.voters)
		return true;
	for (const struct ipc_peer *at = status.peer; at < status.peer + status.peers; at++)
		if (at->member && (!at->first.family || address_equal(&at->first, address)))
			return true;
	return false;
}

/* A member whose address is unknown may be any host. */
static bool may_be_member(const struct host *host, const union address *address)
{
	const struct roster *roster = &host->roster;

	if (!address->family)
		return true;
	/* This host's node is not asked over the network if its name yields no address. */
	if (!roster->members)
		return may_be_peer(host, address);
	for (unsigned int i = 0; i < roster->members; i++)
		if (!roster->member[i].first.family ||
		    address_equal(&roster->member[i].first, address))
			return true;
	return false;
}

/* This is no error, because a playbook's list may still have a host that was replaced. */
static void warn_of_non_members(const struct host *host)
{
	const struct conf *list = &host->list;
	char text[ADDRESS_TEXT_MAX];

	for (const struct conf_peer *at = list->peer; at < list->peer + list->peers; at++)
		if (at->node != list->node && !may_be_member(host, &at->address))
			warning("group %s has no member at %s, and create adds none: to add that host, run paxosctl join there",
				host->conf.group,
				at->host[0] ? at->host : address_print(&at->address, text));
}

/* A host that was removed on purpose must not return because an old command was repeated. */
static int rejoin(struct host *host)
{
	const struct roster *roster = &host->roster;
	bool listed = !roster_says(roster, PAXOS_JOIN_ABLE) ||
		      (host_holds(host, roster->answer.cluster) &&
		       roster->answer.standing == PAXOS_STANDING_MEMBER);
	int code = listed ? EXIT_DONE : host_find_addresses(host);

	for (unsigned int i = 0; i < roster->members; i++)
		listed |= address_equal(&roster->member[i].first, &host->own.address);
	if (!code && listed && host->force)
		warning("group %s exists, and keeps its log: --force does not empty it. For a new, empty group, first run paxosctl retire %s on every host",
			host->conf.group, host->conf.group);
	if (!code && listed)
		warn_of_non_members(host);
	if (code || listed)
		return code ?: host_join(host);
	return fail(EXIT_REFUSED, "group %s exists, and this host is not a member: to add it, run paxosctl join %s with the same hosts",
		    host->conf.group, host->conf.group);
}

/* Checks a node that sends to this host from seed @at, which is not among the @listed seeds. */
static int check_sender(const struct host *host, unsigned int at, unsigned int listed, bool has_key)
{
	const struct roster *roster = &host->roster;
	const char *group = host->conf.group;
	char text[ADDRESS_TEXT_MAX];
	bool known = false;

	address_print(&roster->seed[at], text);
	if (!has_key)
		return fail(EXIT_REFUSED, "the node at %s has a member at this host's address, so group %s may exist: copy its key from there and repeat this command. For a new, empty group, retire or stop that node instead",
			    text, group);
	if (!roster->answered[at])
		return fail(EXIT_REFUSED, "the node at %s is not listed, but has a member at this host's address, so group %s may exist: list the same hosts everywhere, and use the same key. If that group has begun, run paxosctl join; for a new, empty group, retire or stop that node",
			    text, group);
	/* A listed host may send from another of its addresses. */
	for (unsigned int i = 0; i < listed; i++)
		known |= roster->answered[i] == roster->answered[at];
	/* As in check_order(), a host that is set up may correct its list first. */
	if (known || host->configured)
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "the node at %s waits for this host to begin group %s, but is not listed: list the same hosts everywhere, or retire that node",
		    text, group);
}

/* Asks the listed hosts, and then any other that sends to this one.  @has_key: they can answer. */
static int find_group(struct host *host, bool has_key)
{
	union address listen = host_wildcard(host, host->list.peer, host->list.peers);
	struct roster *roster = &host->roster;
	unsigned int listed = has_key ? roster->seeds : 0;
	struct overhearing overhearing;
	int code;

	/* A new key cannot be that of any running node, listed or not. */
	roster->seeds = listed;
	overhear_begin(&overhearing, listen.family ? &listen : &host->own.address);
	code = has_key ? roster_fetch(roster, &host->disk) : EXIT_DONE;
	if (!code && !roster_says(roster, PAXOS_JOIN_EXISTS))
		overhear_collect(&overhearing, roster);
	overhear_end(&overhearing);
	if (has_key && roster->seeds > listed)
		code = roster_fetch(roster, &host->disk);
	if (code || roster_says(roster, PAXOS_JOIN_EXISTS))
		return code;
	for (unsigned int i = listed; !code && i < roster->seeds; i++)
		code = check_sender(host, i, listed, has_key);
	return code;
}

static int create_with(struct host *host, uint8_t key[PAXOS_KEY_SIZE])
{
	const struct conf *conf = &host->conf;
	bool new_key = access(conf->add.key_file, F_OK) && errno == ENOENT;
	bool in_group = host_owns_disk(host) &&
			(host->disk.join || !inspect_is_unused(conf->add.device));
	struct layout layout = { 0 };
	int code;

	if (new_key && (host->list.node != 1 || in_group))
		return host_fail_without_key(host, in_group ?
					     "copy it with scp -p from another member" :
					     "copy it with scp -p from the first host, where this command creates it");
	code = new_key ? keyfile_draw(key) : keyfile_read(conf->add.key_file, key);
	if (code)
		return code;
	roster_set_key(&host->roster, key);
	code = in_group ? roster_fetch(&host->roster, &host->disk) : find_group(host, !new_key);
	if (code)
		return code;
	if (in_group || roster_says(&host->roster, PAXOS_JOIN_EXISTS))
		return rejoin(host);
	plan(host, key, &layout);
	return found(host, &layout, new_key ? key : NULL);
}

static int create(struct host *host)
{
	uint8_t key[PAXOS_KEY_SIZE];
	int code;

	host->keeps_role = true;
	code = find_own(host) ?: host_open(host) ?: create_with(host, key);
	explicit_bzero(key, sizeof(key));
	return code;
}

static int create_run(const struct args *args)
{
	return host_run(args, 1, PAXOS_VOTERS_MAX, create);
}

#define OPTIONS_OF struct host
static const struct option_row create_options[] = {
#include "options.h"
	{ "tie-breaker", "HOST", "this listed host votes, but never leads or runs the application",
	  AS_TEXT(tie_breaker_host) },
	{ 0 },
};

COMMAND(create, "create", create_run, CATEGORY_SETUP, "GROUP|FILE HOST...",
	"create an encrypted group; run it on each host",
	.example = "kv host1 host2 host3 --for redis", .options = create_options, .changes = true,
	.notes = "The first host creates /etc/paxos/GROUP.key; copy it to the others. List the "
		 "hosts in the same order everywhere. The command can be repeated, and on a "
		 "rebuilt host it rejoins the group in its old role.",
	.force = "erase a device that holds other data, or a node that cannot be a member");
