// SPDX-License-Identifier: GPL-2.0
/*
 * Procedures that have begun and not ended.  A node cannot tell one that is in progress from one
 * that was abandoned, so both make the group degraded, and neither makes a node unhealthy.
 */
#include "../cli/node.h"
#include "../group/keyrotate.h"
#include "../group/keys.h"
#include "../group/profile.h"
#include "../group/restart.h"
#include "unfinished.h"
#include "why.h"

uint16_t unfinished_rotation(const struct ipc_status *status)
{
	if (status->state == PAXOS_STATE_REMOVED)
		return 0;
	if (status->keys.two)
		return status->node;
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->member && peer_is_up(at) && at->keys.two)
			return at->node;
	return 0;
}

static bool is_joining(const struct ipc_status *status, uint16_t node)
{
	const struct paxos_profile *profile = profile_of(status->profile, node);

	return profile && profile->flags & PAXOS_PROFILE_JOINING &&
	       status->state != PAXOS_STATE_REMOVED;
}

uint16_t unfinished_join(const struct ipc_status *status)
{
	if (!status->voter && is_joining(status, status->node))
		return status->node;
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->member && !at->voter && is_joining(status, at->node))
			return at->node;
	return 0;
}

void unfinished_list(const struct ipc_status *status, FILE *file)
{
	if (unfinished_join(status))
		fprintf(file, "; node %u has not finished joining", unfinished_join(status));
	if (unfinished_rotation(status))
		fprintf(file, "; node %u has not finished a key rotation",
			unfinished_rotation(status));
}

/* Learners need not hear each other, and a node without a quorum may itself be cut off. */
static bool is_absent(const struct ipc_status *status, const struct ipc_peer *peer)
{
	return peer->member && !peer_is_up(peer) && status->state == PAXOS_STATE_OK &&
	       (status->voter || peer->voter);
}

/* This host has run key rotate, which keeps the new key @id in the file @path. */
static void advise_pending(json_t *list, const struct ipc_status *status, const char *path,
			   uint32_t id)
{
	size_t lines = json_array_size(list);
	char text[SHELL_TEXT_MAX];

	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++) {
		if (is_absent(status, at) && at->voter)
			say(list, "the key rotation waits for node %u: bring it back, or replace it",
			    at->node);
		else if (is_absent(status, at))
			say(list, "the key rotation waits for learner %u: bring it back; only if it is permanently gone: paxosctl member remove %s %u",
			    at->node, status->group, at->node);
		else if (at->member && peer_is_up(at) && !keys_accept(&at->keys, id))
			say(list, "the key rotation waits for node %u: on that host, with this host's %s as input: paxosctl key rotate %s /dev/stdin",
			    at->node, path, status->group);
	}
	if (lines == json_array_size(list))
		say(list, "if the key rotation does not finish by itself, run on each host that has two keys: paxosctl key rotate %s %s",
		    FILE_ARGUMENT(status), text_shell(path, text));
}

static void advise_rotation(json_t *list, const struct ipc_status *status, uint16_t node)
{
	const struct ipc_keys *keys = &status->keys;
	char file[PATH_MAX], path[ROTATION_PATH_MAX];
	bool sending;

	if (node != status->node)
		say(list, "node %u has two keys; for advice, run on that node: paxosctl status %s",
		    node, status->group);
	else if (restart_find_file(status, file) && rotation_find(file, path, &sending))
		advise_pending(list, status, path, sending ? keys->key : keys->other);
	else if (!keys->key)
		say(list, "this node has a key, but does not use it: see \"Enable encryption\" in the security guide");
	else if (keys->other)	/* keys_advise() covers the other case */
		say(list, "this node has two keys: finish the rotation as under \"Manual procedures\" in paxosctl(8)");
}

static void advise_join(json_t *list, const struct ipc_status *status, uint16_t node)
{
	if (node == status->node)
		say(list, "this node has not finished joining; unless that command still runs, repeat it: paxosctl join %s",
		    FILE_ARGUMENT(status));
	else
		say(list, "node %u has not finished joining; unless that command still runs, repeat it on that host: paxosctl join %s",
		    node, status->group);
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->node == node && is_absent(status, at))
			say(list, "only if that host is permanently gone: paxosctl member remove %s %u",
			    status->group, node);
}

void unfinished_advise(json_t *list, const struct ipc_status *status)
{
	if (unfinished_join(status))
		advise_join(list, status, unfinished_join(status));
	if (unfinished_rotation(status))
		advise_rotation(list, status, unfinished_rotation(status));
}
