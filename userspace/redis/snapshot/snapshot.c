// SPDX-License-Identifier: GPL-2.0
/*
 * Snapshots are Redis's own: its fork holds the data and the slot of one moment, so that nothing
 * runs twice and nothing is left out, whenever the server dies.
 *
 * The log may be trimmed when the file is durable.  Redis says that a snapshot has ended in the
 * child that wrote it, also when it went to a socket.  So the child notes which file it began,
 * looks whether that is in its place, and tells the server by a pipe.  A server that died before it
 * heard of that trims when it is back.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../server/call.h"
#include "../clients/changes.h"
#include "../clients/watch.h"
#include "../expiry/saved.h"
#include "../log/log.h"
#include "../log/run.h"
#include "../commands/script.h"
#include "../commands/settings.h"
#include "guard.h"
#include "invalid.h"
#include "snapshot.h"
#include "source.h"
#include "tail.h"

struct position {
	uint8_t id[SOURCE_ID_BYTES];
	uint64_t slot;
};

static struct position durable;
static int told[2];		/* the pipe */
static ino_t begun;		/* 0: it goes to no file */

/*
 * A snapshot can fall between the parts of a long operation, so it includes the parts that have
 * been delivered.  A missing part is stored as an empty string.
 */
static void unfinished_save(struct redis_io *io)
{
	redis.save_unsigned(io, run.parts.count);
	for (const struct unfinished *value = run.parts.first; value; value = value->next) {
		redis.save_unsigned(io, value->origin);
		redis.save_unsigned(io, value->number);
		redis.save_unsigned(io, value->slot);
		redis.save_unsigned(io, value->count);
		for (uint32_t i = 0; i < value->count; i++)
			redis.save_text(io, (const char *)value->part[i].data, value->part[i].size);
	}
}

static void load_value(struct redis_io *io)
{
	uint64_t origin = redis.load_unsigned(io);
	uint64_t number = redis.load_unsigned(io);
	uint64_t slot = redis.load_unsigned(io);
	uint32_t count = redis.load_unsigned(io);
	struct unfinished *value = must(parts_add(&run.parts, origin, number, slot, count));

	for (uint32_t i = 0; i < count; i++) {
		size_t size;
		char *text = redis.load_text(io, &size);

		if (!parts_put(value, i, text, size))
			must(NULL);
		redis.free(text);
	}
}

static void unfinished_load(struct redis_io *io)
{
	parts_clear(&run.parts);
	for (uint64_t count = redis.load_unsigned(io); count; count--)
		load_value(io);
}

/* rdb.c depends on the order of the fields. */
static void save(struct redis_io *io, int when)
{
	char file[64];
	struct stat status;

	snprintf(file, sizeof(file), "temp-%d.rdb", getpid());
	begun = stat(file, &status) ? 0 : status.st_ino;
	redis.save_text(io, (const char *)source_of_data()->cluster, SOURCE_ID_BYTES);
	redis.save_unsigned(io, run.slot);
	redis.save_unsigned(io, run.clock_ms);
	unfinished_save(io);
	changes_save(io);
	script_save(io);
	settings_save(io);
	saved_write(io);
}

static bool load_cluster(struct redis_io *io)
{
	size_t size;
	char *cluster = redis.load_text(io, &size);

	if (size == SOURCE_ID_BYTES)
		source_reset(cluster);
	redis.free(cluster);
	return size == SOURCE_ID_BYTES;
}

static bool sync_path(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	bool synced = fd >= 0 && !fsync(fd);

	if (fd >= 0)
		close(fd);
	return synced;
}

bool snapshot_sync_directory(void)
{
	return sync_path(".");
}

bool snapshot_sync(void)
{
	return sync_path(snapshot_file()) && sync_path(".");
}

static struct position position_of_data(void)
{
	struct position position = { .slot = run.slot };

	memcpy(position.id, source_of_data()->id, sizeof(position.id));
	return position;
}

/* True if a save has completed since the last call. */
static bool collect_saves(void)
{
	bool any = false;

	while (read(told[0], &durable, sizeof(durable)) == sizeof(durable))
		any = true;
	return any;
}

static int load(struct redis_io *io, int version, int when)
{
	if (version != SNAPSHOT_FORMAT) {
		redis.log(NULL, "warning",
			  "paxos: the snapshot was written by a newer module: upgrade this host");
		return REDIS_ERR;
	}
	if (!load_cluster(io)) {
		redis.log(NULL, "warning", "paxos: the header of %s is corrupt", snapshot_file());
		return REDIS_ERR;
	}
	guard_suspend();
	/* While Redis loads it hears clients, also within snapshot_load(). */
	call_enter(CALL_NONE);
	run.slot = redis.load_unsigned(io);
	run.clock_ms = redis.load_unsigned(io);
	unfinished_load(io);
	changes_load(io);
	watch_all_changed();
	script_load(io);
	settings_load(io);
	saved_read(io);
	collect_saves();
	/* The file may have been copied here, or its writer may have died before syncing. */
	durable = snapshot_sync() ? position_of_data() : (struct position){ 0 };
	return REDIS_OK;
}

/* Only a restart changes the setting, and reading it is a command that the slow log shows. */
const char *snapshot_file(void)
{
	static char name[256];

	if (!name[0])
		call_setting("dbfilename", name, sizeof(name));
	return name;
}

const char *snapshot_path(char path[PATH_MAX], const char *suffix)
{
	snprintf(path, PATH_MAX, "%s%s", snapshot_file(), suffix);
	return path;
}

uint64_t snapshot_inode(void)
{
	struct stat status;

	return stat(snapshot_file(), &status) ? 0 : status.st_ino;
}

/* In the process that saved. */
static void on_saved(struct redis_ctx *ctx, struct redis_event event, uint64_t sub, void *data)
{
	struct position saved = position_of_data();
	struct stat status;

	if (sub != REDIS_PERSISTENCE_ENDED || !begun)
		return;
	if (stat(snapshot_file(), &status) || status.st_ino != begun || !snapshot_sync())
		return;
	/* The pipe holds thousands of these, and one that is lost only means less trimmed. */
	if (write(told[1], &saved, sizeof(saved)) < 0)
		redis.log(NULL, "notice", "paxos: trimming is deferred to the next snapshot");
}

static void on_durable(int fd, void *user, int mask)
{
	if (!collect_saves() || !guard_verified() || call_under_way())
		return;
	tail_release(durable.slot);
	guard_check();
}

bool snapshot_outdated(void)
{
	return durable.slot && memcmp(durable.id, source_of_data()->id, sizeof(durable.id));
}

uint64_t snapshot_slot(void)
{
	return snapshot_outdated() || invalid_reason() ? 0 : tail_reach(durable.slot);
}

bool snapshot_has_tail(void)
{
	return tail_reach(durable.slot) > durable.slot;
}

bool snapshot_missing(void)
{
	return durable.slot && access(snapshot_file(), F_OK) && errno == ENOENT;
}

/* Links @file to an unused name, which is returned in @name. */
static bool link_aside(const char *file, char name[PATH_MAX])
{
	for (unsigned int number = 1;; number++) {
		snprintf(name, PATH_MAX, "%s.kept-%u", file, number);
		if (!link(file, name))
			return sync_path(".");
		if (errno != EEXIST)
			return false;
	}
}

bool snapshot_keep(const char *file)
{
	char name[PATH_MAX];

	if (!link_aside(file, name))
		return errno == ENOENT;
	redis.log(NULL, "warning", "paxos: kept a copy of the data as %s", name);
	return true;
}

/* Redis saves only to its configured file, so the previous one is put back afterwards. */
bool snapshot_rescue(void)
{
	struct position before;
	char previous[PATH_MAX];
	bool existed, kept;

	collect_saves();
	before = durable;
	existed = !access(snapshot_file(), F_OK);
	if (existed && run.slot == durable.slot)
		return true;
	if (existed && !link_aside(snapshot_file(), previous))
		return false;
	redis.free_reply(call_plain(call_ctx, "SAVE", "E"));
	kept = collect_saves() && snapshot_keep(snapshot_file());
	durable = before;
	if (existed && rename(previous, snapshot_file()))
		return false;
	/* After a failed save both names are links to one file, which rename() leaves alone. */
	unlink(existed ? previous : snapshot_file());
	return kept && sync_path(".");
}

static bool has_debug(void)
{
	struct redis_reply *reply = call_plain(call_ctx, "DEBUG", "c", "HELP");

	call_free(reply);
	return reply;
}

static bool load_by_debug(void)
{
	struct redis_reply *reply = call_plain(call_ctx, "DEBUG", "Ecc", "RELOAD", "NOSAVE");
	bool loaded = !reply_is_error(reply);

	redis.free_reply(reply);
	return loaded;
}

/* DEBUG RELOAD NOSAVE consists of these two calls. */
static bool load_directly(void)
{
	long long (*empty)(int database, int flags, void *step) = redis_find_internal("emptyData");
	int (*read_file)(const char *name, void *info, int flags) = redis_find_internal("rdbLoad");
	char file[PATH_MAX];
	enum call_mode before;
	int error;

	snapshot_path(file, "");
	before = call_enter(CALL_PLAIN);
	empty(-1, 0, NULL);
	error = read_file(file, NULL, 0);
	call_leave(before);
	return !error;
}

bool snapshot_can_load(void)
{
	return has_debug() || (redis_find_internal("emptyData") && redis_find_internal("rdbLoad"));
}

void snapshot_load(void)
{
	if (has_debug() ? load_by_debug() : load_directly())
		return;
	redis.log(NULL, "warning", "paxos: cannot load the snapshot; exiting");
	exit(1);
}

int snapshot_open(struct redis_ctx *ctx)
{
	static struct redis_type_methods methods = {
		.version = REDIS_TYPE_VERSION,
		.aux_load = load,
		.aux_save = save,
		.aux_save_triggers = REDIS_AUX_BEFORE_RDB,
	};
	struct log_status status;

	log_status(&status);
	source_reset(status.cluster);
	if (!redis.create_type(ctx, SNAPSHOT_TYPE, SNAPSHOT_FORMAT, &methods) ||
	    pipe2(told, O_NONBLOCK | O_CLOEXEC) ||
	    redis.event_loop_add(told[0], REDIS_READABLE, on_durable, NULL))
		return REDIS_ERR;
	return redis.subscribe_event(ctx, (struct redis_event){ REDIS_EVENT_PERSISTENCE, 1 },
				     on_saved);
}
