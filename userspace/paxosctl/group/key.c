// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl key add|use|drop: the keys of a group that runs, changed one host after the other.
 *
 * What members have is known to this node when they have said something since.  So what the
 * kernel refuses for their sake is tried again for a while: a script may go from host to host.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "../commands.h"
#include "../config/keyfile.h"
#include "keys.h"
#include "../config/marker.h"
#include "../cli/node.h"
#include "../cli/output.h"
#include "../cli/text.h"

static void retire(const struct ipc_status *status, uint32_t id, bool retired)
{
	struct marker marker;
	int error = 0;

	marker_retired(&marker, status->cluster, status->node, id);
	if (retired)
		error = marker_set(&marker);
	else
		marker_clear(&marker);
	if (error)
		warning("cannot create %s: %s; a stale configuration file could bring this key back",
			marker.path, strerror(-error));
}

/* The kernel protects only the members that are reachable. */
static void warn_of_absent(const struct ipc_status *status, const struct ipc_keys *keys)
{
	char text[KEY_TEXT_MAX];

	for (unsigned int i = 0; i < status->peers; i++) {
		const struct ipc_peer *peer = &status->peer[i];

		if (peer->member && !peer_is_up(peer) &&
		    !(peer->keys.known && peer->keys.key == keys->key))
			warning("node %u is unreachable: make sure that its configuration file has key %s",
				peer->node, text_key(keys->key, text));
	}
}

void keys_changed(const struct ipc_status *before, const struct ipc_keys *keys)
{
	const struct ipc_keys *old = &before->keys;
	bool dropped = false;

	for (int i = 0; i < 1 + keys->two; i++) {
		uint32_t id = i ? keys->other : keys->key;

		if (!keys_accept(old, id))
			retire(before, id, false);
	}
	for (int i = 0; i < 1 + old->two; i++) {
		uint32_t id = i ? old->other : old->key;

		if (!keys_accept(keys, id)) {
			retire(before, id, true);
			dropped = true;
		}
	}
	if (dropped || keys->key != old->key)
		warn_of_absent(before, keys);
}

static int key_change(struct ipc *ipc, uint8_t command, const char *group, uint32_t id, bool force)
{
	static const struct timespec pause = { .tv_nsec = KEY_RETRY_MS * 1000000l };
	int left_ms = settings.timeout_ms ? settings.timeout_ms : KEY_WAIT_MS;
	int error = ipc_key_change(ipc, command, group, id, force);

	for (; error == -EBUSY && left_ms > 0; left_ms -= KEY_RETRY_MS) {
		nanosleep(&pause, NULL);
		error = ipc_key_change(ipc, command, group, id, force);
	}
	return error;
}

static int print_key(const char *group, uint32_t id, const char *what)
{
	char text[KEY_TEXT_MAX];

	text_key(id, text);
	if (settings.json)
		print_json(json_pack("{s:s,s:s}", "group", group, "key", text));
	else if (settings.brief)
		puts(text);
	else
		printf(what, group, text);
	return EXIT_DONE;
}

static int key_add_run(const struct args *args)
{
	int error, code = args_words(args, 2, 2);
	struct ipc *ipc = code ? NULL : ipc_get(&code);
	struct ipc_status status;
	uint8_t key[PAXOS_KEY_SIZE];
	uint32_t id;
	bool none;

	if (!ipc)
		return code;
	none = !strcmp(args->word[1], "none");
	code = none ? EXIT_DONE : keyfile_read(args->word[1], key);
	if (code)
		return code;
	error = ipc_key_add(ipc, args->word[0], none ? NULL : key, &id);
	explicit_bzero(key, sizeof(key));
	if (!error && !ipc_status(ipc, args->word[0], &status))
		retire(&status, id, false);
	return error ? ipc_fail(ipc, error) :
		       print_key(args->word[0], id, "group %s: accepts key %s\n");
}

static bool parse_id(const char *text, uint32_t *id)
{
	bool none = !strcmp(text, "none");

	if (!none && (strlen(text) != KEY_TEXT_MAX - 1 ||
		      strspn(text, "0123456789abcdefABCDEF") != KEY_TEXT_MAX - 1))
		return false;
	*id = none ? 0 : strtoul(text, NULL, 16);
	return true;
}

static int change(const struct args *args, uint8_t command, const char *what)
{
	int error, code = args_words(args, 2, 2);
	struct ipc_status before, after;
	struct ipc *ipc;
	uint32_t id = 0;

	if (!code && !parse_id(args->word[1], &id))
		code = args_fail(args, "'%s' is not a key id: use the 8 hexadecimal digits shown by status, or none",
				 args->word[1]);
	ipc = code ? NULL : ipc_get(&code);
	if (!ipc)
		return code;
	error = ipc_status(ipc, args->word[0], &before);
	if (error)
		return ipc_fail(ipc, error);
	if (settings.idempotent && command == PAXOS_CMD_KEY_DROP && !keys_accept(&before.keys, id))
		return print_key(args->word[0], id, what);
	error = key_change(ipc, command, args->word[0], id, args->force);
	if (!error && !ipc_status(ipc, args->word[0], &after))
		keys_changed(&before, &after.keys);
	return error ? ipc_fail(ipc, error) : print_key(args->word[0], id, what);
}

static int key_use_run(const struct args *args)
{
	return change(args, PAXOS_CMD_KEY_USE, "group %s: sends with key %s\n");
}

static int key_drop_run(const struct args *args)
{
	return change(args, PAXOS_CMD_KEY_DROP,
		      "group %s: no longer accepts key %s; check the file with paxosctl config diff\n");
}

#define KEY_NOTES \
	"A restart or reload applies the configuration file, so edit that too, " \
	"or use key rotate instead. " \
	"The key none means no encryption."

COMMAND(key_add, "key add", key_add_run, CATEGORY_STEPS, "GROUP FILE|none",
	"accept a second key, until this node restarts", .example = "kv /etc/paxos/new.key",
	.changes = true, .notes = KEY_NOTES);
COMMAND(key_use, "key use", key_use_run, CATEGORY_STEPS, "GROUP ID|none",
	"encrypt with an added key, until this node restarts", .example = "kv 5f3a9c01",
	.changes = true, .notes = KEY_NOTES,
	.force = "proceed even if a reachable member does not accept the key");
COMMAND(key_drop, "key drop", key_drop_run, CATEGORY_STEPS, "GROUP ID|none",
	"stop accepting a key, until this node restarts", .example = "kv 5f3a9c01", .changes = true,
	.notes = KEY_NOTES,
	.force = "proceed even if a reachable member still encrypts with the key");
