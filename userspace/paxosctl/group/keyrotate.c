// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl key rotate: replaces a group's key, with one command on each host.
 *
 * The files hold the whole state, and each stage is an ordinary configuration, so a node can
 * restart at any time.  KEY is the key file, and NEW is KEY.rotating:
 *
 *	stage		key_file	next_key_file	ends when
 *	ACCEPTING	KEY		NEW		every member accepts the new key
 *	SENDING		NEW		KEY		every member sends with it
 *	SETTLED		KEY		-
 *
 * The files change before the node does, so a node never reports a key that a restart would lose.
 * A member that is a stage ahead has checked all members, so the others follow it.  Learners,
 * which need not hear each other, rely on that.  So does a node that returns after the others have
 * dropped the old key: it hears them, but they do not hear it until it has followed.
 *
 * The command does not wait for the other hosts.  It leaves a process behind that takes the
 * remaining steps, and that "paxosctl up" starts again.
 */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../cli/node.h"
#include "../cli/text.h"
#include "../config/edit.h"
#include "../cli/file.h"
#include "../cli/step.h"
#include "groups.h"
#include "../config/keyfile.h"
#include "keyrotate.h"
#include "keys.h"
#include "rekey.h"

#define BACKGROUND_POLL_MS 500
#define PATIENCE_MS 3000	/* for the other hosts' next step, without --timeout */

enum stage { STAGE_SETTLED, STAGE_ACCEPTING, STAGE_SENDING };

struct rotation {
	const char *name;		/* of the group or its file */
	const uint8_t *key;		/* the requested key; NULL once it is in the files */
	bool skip_absent;		/* --force */

	/* What look() found. */
	struct conf conf;
	struct ipc *ipc;
	struct ipc_status status;
	bool running;
	enum stage stage;
	char key_path[PATH_MAX], new_path[ROTATION_PATH_MAX];
	uint32_t id;			/* of the new key, if the node is running */

	bool moved;			/* the last call of advance() took a step */
	char obstacle[REKEY_OBSTACLE_MAX];
};

static enum stage find_paths(const struct conf *conf, char key[PATH_MAX], char *new)
{
	const char *first = conf->add.key_file, *next = conf->add.next_key_file;

	if (next) {
		sprintf(new, "%s" ROTATION_SUFFIX, strcpy(key, next));
		if (!strcmp(first, new))
			return STAGE_SENDING;
	}
	sprintf(new, "%s" ROTATION_SUFFIX, strcpy(key, first));
	return next && !strcmp(next, new) ? STAGE_ACCEPTING : STAGE_SETTLED;
}

bool rotation_find(const char *file, char new_path[ROTATION_PATH_MAX], bool *sending)
{
	struct conf *conf = must(malloc(sizeof(*conf)));
	enum stage stage = STAGE_SETTLED;
	char key_path[PATH_MAX];

	if (conf_peek(file, conf) && conf->add.key_file)
		stage = find_paths(conf, key_path, new_path);
	free(conf);
	*sending = stage == STAGE_SENDING;
	return stage != STAGE_SETTLED;
}

static const uint8_t *newest_key(const struct rotation *rotation)
{
	const struct ipc_group_add *add = &rotation->conf.add;

	return rotation->stage == STAGE_ACCEPTING ? add->next_key : add->key;
}

static int look(struct rotation *rotation)
{
	struct conf *conf = &rotation->conf;
	int code = conf_read(rotation->name, conf);

	if (code)
		return code;
	if (!conf->add.key_file || conf->add.insecure)
		return conf_fail(conf, EXIT_REFUSED, 0,
				 "the group does not encrypt yet: see Enable encryption in the security guide");
	rotation->stage = find_paths(conf, rotation->key_path, rotation->new_path);
	if (conf->add.next_key_file && rotation->stage == STAGE_SETTLED)
		return conf_fail(conf, EXIT_REFUSED, conf->line[SETTING(next_key_file)],
				 "a manual rotation is in progress: finish it, and remove next_key_file");
	code = group_read_keys(&conf->add);
	rotation->ipc = code ? NULL : ipc_get(&code);
	code = code ?: node_look(conf, &rotation->status, &rotation->running);
	rotation->id = key_id(newest_key(rotation), rotation->status.cluster);
	return code;
}

/* Is @peer known to be ready for this node's next stage? */
static bool is_ready(const struct rotation *rotation, const struct ipc_peer *peer)
{
	if (!peer_is_up(peer) || !peer->keys.known)
		return false;
	return rotation->stage == STAGE_ACCEPTING ? keys_accept(&peer->keys, rotation->id) :
						    peer->keys.key == rotation->id;
}

static bool is_ahead(const struct rotation *rotation, const struct ipc_peer *peer)
{
	return peer->keys.known && peer->keys.key == rotation->id &&
	       (rotation->stage == STAGE_ACCEPTING || !peer->keys.two);
}

static bool may_advance(const struct rotation *rotation)
{
	const struct ipc_status *status = &rotation->status;
	/* A node without a quorum may have missed the addition of a member. */
	bool all = status->state == PAXOS_STATE_OK, ahead = false;

	if (!rotation->running || status->state == PAXOS_STATE_STARTING)
		return false;
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++) {
		if (!at->member)
			continue;
		if (peer_is_up(at) && at->keys.known && !is_ready(rotation, at))
			return false;
		all &= is_ready(rotation, at);
		ahead |= is_ahead(rotation, at);
	}
	return all || ahead || rotation->skip_absent;
}

static int write_key(const char *path, const uint8_t key[PAXOS_KEY_SIZE])
{
	char *text = text_base64(key, PAXOS_KEY_SIZE);
	size_t length = strlen(text);
	int code;

	text[length] = '\n';
	code = file_replace(path, text, length + 1);
	explicit_bzero(text, length);
	free(text);
	return code;
}

static int name_keys(const struct rotation *rotation, const char *key, const char *next)
{
	struct edit edit = { 0 };

	/* A line that stays keeps its comment. */
	if (strcmp(key, rotation->conf.add.key_file))
		edit.value[SETTING(key_file)] = key;
	edit.value[SETTING(next_key_file)] = next;
	return edit_apply(rotation->conf.path, &edit);
}

/* The other group would restart with a key that its members lack. */
static int check_unshared(const struct rotation *rotation)
{
	const char *path = rotation->conf.path, *slash = strrchr(path, '/');
	char pattern[PATH_MAX + sizeof("*.conf")];
	struct conf *other = must(malloc(sizeof(*other)));
	int code = EXIT_DONE;
	glob_t files = { 0 };

	sprintf(pattern, "%.*s*.conf", slash ? (int)(slash + 1 - path) : 0, path);
	glob(pattern, 0, NULL, &files);
	for (size_t i = 0; !code && i < files.gl_pathc; i++) {
		if (device_same(files.gl_pathv[i], path))
			continue;
		/* An unrelated file that is not valid must not hold up a rotation. */
		conf_peek(files.gl_pathv[i], other);
		if (device_same(other->key_file[0], rotation->key_path) ||
		    device_same(other->key_file[1], rotation->key_path))
			code = fail(EXIT_REFUSED,
				    "%s also uses %s: give each group its own copy of the key file first",
				    files.gl_pathv[i], rotation->key_path);
	}
	globfree(&files);
	free(other);
	return code;
}

/* A mistaken key may be replaced as long as no member can have begun to send with it. */
static bool may_replace(const struct rotation *rotation)
{
	const struct ipc_status *status = &rotation->status;
	bool lacking = false;

	if (rotation->stage != STAGE_ACCEPTING || !rotation->running)
		return false;
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++) {
		if (at->member && is_ahead(rotation, at))
			return false;
		lacking |= at->member && !is_ready(rotation, at);
	}
	return lacking;
}

static int check_node(const struct rotation *rotation)
{
	const struct ipc_status *status = &rotation->status;
	const struct ipc_keys wanted = {
		.known = true,
		.key = key_id(rotation->conf.add.key, status->cluster),
		.two = true,
		.other = key_id(rotation->key, status->cluster),
	};
	char obstacle[REKEY_OBSTACLE_MAX];

	if (status->keys.known && status->keys.key != wanted.key)
		return fail(EXIT_REFUSED,
			    "the node does not send with the key in %s: see paxosctl config diff",
			    rotation->key_path);
	rekey_check(status, &wanted, false, obstacle);
	return obstacle[0] ? fail(EXIT_REFUSED, "%s", obstacle) : EXIT_DONE;
}

static int store_key(struct rotation *rotation)
{
	int code = edit_check_path(rotation->new_path) ?: check_unshared(rotation) ?:
		   rotation->running ? check_node(rotation) : EXIT_DONE;

	if (code)
		return code;
	step("store", "writing the new key to %s", rotation->new_path);
	code = write_key(rotation->new_path, rotation->key);
	if (code || rotation->stage == STAGE_ACCEPTING)
		return code;
	step("accept", "adding the new key to %s", rotation->conf.path);
	return name_keys(rotation, rotation->key_path, rotation->new_path);
}

/* Gives the running node the keys of its files. */
static int load_keys(struct rotation *rotation, const struct ipc_keys *wanted)
{
	char key[KEY_TEXT_MAX], other[KEY_TEXT_MAX];
	int error;

	rotation->moved = !rekey_check(&rotation->status, wanted, false, rotation->obstacle);
	if (!rotation->moved)
		return EXIT_DONE;
	if (rotation->obstacle[0])
		return fail(EXIT_REFUSED, "%s", rotation->obstacle);
	step("load", "the node sends with key %s, and accepts %s", text_key(wanted->key, key),
	     wanted->two ? text_key(wanted->other, other) : "no other");
	error = rekey_apply(rotation->ipc, &rotation->status, &rotation->conf.add, false);
	if (error)
		return ipc_fail(rotation->ipc, error);
	keys_changed(&rotation->status, wanted);
	return EXIT_DONE;
}

static int take_step(struct rotation *rotation)
{
	const struct ipc_group_add *add = &rotation->conf.add;
	const struct ipc_keys wanted = rekey_wanted(add, rotation->status.cluster);
	bool settled = rotation->stage == STAGE_SETTLED;

	if (rotation->key && !memcmp(rotation->key, newest_key(rotation), PAXOS_KEY_SIZE))
		rotation->key = NULL;
	if (rotation->key && (settled || may_replace(rotation)))
		return store_key(rotation);
	if (rotation->running && !keys_equal(&wanted, &rotation->status.keys))
		return load_keys(rotation, &wanted);
	if (settled && !access(rotation->new_path, F_OK)) {
		step("clean", "removing %s", rotation->new_path);
		return file_remove(rotation->new_path);
	}
	if (!settled && !memcmp(add->key, add->next_key, PAXOS_KEY_SIZE)) {
		step("settle", "removing next_key_file from %s", rotation->conf.path);
		return name_keys(rotation, rotation->key_path, "");
	}
	rotation->moved = !settled && may_advance(rotation);
	if (!rotation->moved)
		return EXIT_DONE;
	if (rotation->stage == STAGE_ACCEPTING) {
		step("use", "the members accept the new key; making it the sending key");
		return name_keys(rotation, rotation->new_path, rotation->key_path);
	}
	step("drop", "the members send with the new key; overwriting %s", rotation->key_path);
	return write_key(rotation->key_path, add->key);
}

/* Takes one step, if one is possible now. */
static int advance(struct rotation *rotation)
{
	int lock, code = edit_lock(rotation->name, &lock);

	if (code)
		return code;
	rotation->moved = true;
	rotation->obstacle[0] = '\0';
	code = look(rotation) ?: take_step(rotation);
	group_wipe_keys(&rotation->conf.add);
	close(lock);
	return code;
}

static bool is_complete(const struct rotation *rotation)
{
	return rotation->stage == STAGE_SETTLED && !rotation->moved && !rotation->obstacle[0];
}

/* Runs until the rotation is complete or the node stops.  A lock on NEW keeps it unique. */
static void finish_in_background(const struct conf *conf, const char *new_path)
{
	struct rotation rotation = { .name = conf->path };
	int fd, code;

	ipc_close();
	for (long i = sysconf(_SC_OPEN_MAX) < 4096 ? sysconf(_SC_OPEN_MAX) : 4096; i--;)
		close(i);
	if (open("/dev/null", O_RDWR) || dup(0) < 0 || dup(0) < 0)
		return;
	fd = open(new_path, O_RDONLY);
	if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB))
		return;
	signal(SIGTERM, SIG_DFL);
	unsetenv("PAXOSCTL_KILL_AT");
	unsetenv("PAXOSCTL_STOP_AT");
	settings = (struct settings) { .brief = true };
	do {
		struct ipc *ipc = ipc_get(&code);

		if (!ipc || ipc_status(ipc, conf->group, &rotation.status) == -ENOENT)
			return;
		step_reset();
		code = advance(&rotation);
		if (code || !rotation.moved)
			usleep(BACKGROUND_POLL_MS * 1000);
	} while (code ? !access(new_path, F_OK) : !is_complete(&rotation));
}

void rotation_resume(const struct conf *conf)
{
	char key_path[PATH_MAX], new_path[ROTATION_PATH_MAX];
	pid_t child;

	if (!conf->add.key_file)
		return;
	find_paths(conf, key_path, new_path);
	if (access(new_path, F_OK))
		return;
	fflush(NULL);
	child = fork();
	if (!child) {
		if (setsid() > 0 && !fork())
			finish_in_background(conf, new_path);
		_exit(EXIT_DONE);
	}
	if (child < 0)
		warning("cannot start a process that finishes the key rotation: %s; repeat paxosctl key rotate",
			strerror(errno));
	else
		waitpid(child, NULL, 0);
}

static const char *peer_needs(const struct rotation *rotation, const struct ipc_peer *peer)
{
	if (!peer_is_up(peer) || !peer->keys.known)
		return "is unreachable: bring it back or remove it; --force would cut it off";
	if (!keys_accept(&peer->keys, rotation->id))
		return "lacks the new key: run key rotate there";
	return "still sends with the old key";
}

static int report(const struct rotation *rotation)
{
	static const char *const stages[] = { "complete", "accepting", "sending" };
	const struct ipc_status *status = &rotation->status;
	const char *group = rotation->conf.group;
	bool complete = is_complete(rotation);
	json_t *pending = json_array(), *result;
	char key[KEY_TEXT_MAX];

	for (unsigned int i = 0; !complete && rotation->running && i < status->peers; i++) {
		const struct ipc_peer *peer = &status->peer[i];

		if (!peer->member || is_ready(rotation, peer))
			continue;
		json_array_append_new(pending, json_integer(peer->node));
		if (!settings.json && !settings.brief)
			printf("pending: node %u %s\n", peer->node, peer_needs(rotation, peer));
	}
	text_key(rotation->id, key);
	result = json_pack("{s:s,s:s?,s:s,s:o}", "group", group,
			   "key", rotation->running ? key : NULL,
			   "stage",
			   stages[complete ? STAGE_SETTLED : rotation->stage ?: STAGE_SENDING],
			   "pending", pending);
	if (complete)
		return step_finish(result, "group %s: this host has only the new key", group);
	if (!rotation->running)
		return step_finish(result, "group %s: the rotation continues when the node starts",
				   group);
	return step_finish(result, "group %s: this host finishes the rotation to key %s by itself once %s",
			   group, key, json_array_size(pending) ? "those nodes are ready" :
			   "its node is in contact with the group");
}

static int take_steps(struct rotation *rotation)
{
	uint64_t wait_us = (settings.timeout_ms ?: PATIENCE_MS) * 1000ull;
	uint64_t end_us = now_us() + wait_us;
	int code;

	while (!(code = advance(rotation)) && !is_complete(rotation)) {
		if (rotation->moved && !settings.timeout_ms)
			end_us = now_us() + wait_us;
		if (rotation->moved)
			continue;
		if (!rotation->running || now_us() >= end_us)
			break;
		usleep(KEY_RETRY_MS * 1000);
	}
	if (!code && rotation->key)
		code = fail(EXIT_REFUSED,
			    "a rotation to another key is in progress: finish it first; paxosctl key rotate %s %s shows what is pending",
			    rotation->name, rotation->new_path);
	/* No process is left behind without the file, and a restart would cut this node off. */
	if (!code && rotation->obstacle[0] && access(rotation->new_path, F_OK))
		code = fail(EXIT_REFUSED,
			    "%s was overwritten before the members had the new key: copy the old key back from another host, and give this command the new key in a separate file",
			    rotation->key_path);
	return code;
}

static int key_rotate_run(const struct args *args)
{
	uint8_t key[PAXOS_KEY_SIZE];
	struct conf conf;
	struct rotation rotation = { .name = conf.path, .key = key, .skip_absent = args->force };
	int code = args_words(args, 2, 2) ?: conf_read(args->word[0], &conf) ?:
		   keyfile_read(args->word[1], key);

	step_reset();
	code = code ?: take_steps(&rotation);
	explicit_bzero(key, sizeof(key));
	if (rotation.running)
		rotation_resume(&conf);
	return code ?: report(&rotation);
}

COMMAND(key_rotate, "key rotate", key_rotate_run, CATEGORY_KEYS, "GROUP FILE",
	"replace the key; run it once on each host, in any order", .example = "kv new.key",
	.changes = true,
	.notes = "FILE holds the new key, as genkey prints it. The command updates the key file. "
		 "It returns without waiting for the other hosts, and this host drops the old key "
		 "by itself once every member uses the new one. Until then, status --strict fails.",
	.force = "do not wait for unreachable members, which are then cut off");
