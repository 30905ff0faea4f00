// SPDX-License-Identifier: GPL-2.0
/*
 * Marks this host's data as invalid until a peer's snapshot has replaced it.
 *
 * Redis may save the data at any time, so removing the snapshot file would not be enough.  The
 * marker is a file with three lines: the slot that a replacement must reach, the nodes to fetch it
 * from, and the reason.  An empty or torn marker also takes effect.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../clients/command.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "invalid.h"
#include "snapshot.h"

#define MARKER ".invalid"
#define COPIES_MAX 8		/* then a repair waits for the administrator */
#define SAVE_AGAIN_MS 2000

static struct invalid {
	bool marked;
	bool rotated;		/* the first copy is not that of an earlier repair */
	bool written;		/* the marker */
	bool keep;
	bool saving;
	uint64_t unsaved;	/* the inode that this save replaces */
	int64_t again_ms;
	const char *obstacle;
	uint64_t slot;
	char nodes[INVALID_NODES_BYTES];	/* that may replace the data; empty: any */
	char why[200];
} invalid;

static const char *copy_path(char path[PATH_MAX], unsigned int number)
{
	char suffix[32];

	snprintf(suffix, sizeof(suffix), ".diverged-%u", number);
	return snapshot_path(path, suffix);
}

static void read_line(FILE *file, char *line, int size)
{
	if (file && fgets(line, size, file))
		line[strcspn(line, "\n")] = '\0';
}

void invalid_open(void)
{
	char path[PATH_MAX], line[64] = "";
	FILE *file = fopen(snapshot_path(path, MARKER), "re");

	if (!file && errno == ENOENT)
		return;
	invalid = (struct invalid){
		.marked = true,
		.rotated = true,
		.written = true,
		.keep = true,
		.why = "the data is invalid",
	};
	read_line(file, line, sizeof(line));
	read_line(file, invalid.nodes, sizeof(invalid.nodes));
	read_line(file, invalid.why, sizeof(invalid.why));
	invalid.slot = strtoull(line, NULL, 10);
	if (file)
		fclose(file);
	redis.log(NULL, "warning", "paxos: %s exists, so this host needs a peer's snapshot: %s",
		  path, invalid.why);
}

static bool write_marker(void)
{
	char path[PATH_MAX];
	FILE *file = fopen(snapshot_path(path, MARKER), "we");
	bool written;

	if (!file)
		return false;
	fprintf(file, "%llu\n%s\n%s\n", (unsigned long long)invalid.slot, invalid.nodes,
		invalid.why);
	written = !fflush(file) && !fsync(fileno(file));
	fclose(file);
	return written && snapshot_sync_directory();
}

static bool has_copy(unsigned int number)
{
	char path[PATH_MAX];

	return !access(copy_path(path, number), F_OK);
}

unsigned int invalid_copies(void)
{
	unsigned int count = 0;

	for (unsigned int number = 1; number <= COPIES_MAX + 1; number++)
		count += has_copy(number);
	return count;
}

/* Frees the first name, and overwrites nothing. */
static bool rotate_copies(void)
{
	char from[PATH_MAX], to[PATH_MAX];
	unsigned int unused = 1;

	while (has_copy(unused))
		unused++;
	for (; unused > 1; unused--)
		if (rename(copy_path(from, unused - 1), copy_path(to, unused)))
			return false;
	return true;
}

static bool record(void)
{
	invalid.rotated = invalid.rotated || rotate_copies();
	invalid.written = invalid.written || (invalid.rotated && write_marker());
	return invalid.written;
}

static bool move_aside(void)
{
	char path[PATH_MAX], directory[PATH_MAX];

	if (has_copy(1) || rename(snapshot_file(), copy_path(path, 1)))
		return false;
	redis.log(NULL, "warning", "paxos: kept the diverged data as %s/%s",
		  getcwd(directory, sizeof(directory)) ?: ".", path);
	snapshot_sync_directory();
	return true;
}

void invalid_mark(const char *why, uint64_t slot, const char *trusted)
{
	struct invalid before = invalid;

	invalid = (struct invalid){
		.marked = true,
		.rotated = before.rotated,
		.keep = !before.marked || before.keep,
		.saving = before.saving,
		.unsaved = before.unsaved,
		.slot = slot > before.slot ? slot : before.slot,
	};
	snprintf(invalid.why, sizeof(invalid.why), "%s", why);
	snprintf(invalid.nodes, sizeof(invalid.nodes), "%s", trusted);
	record();
}

const char *invalid_reason(void)
{
	return invalid.marked ? invalid.why : NULL;
}

uint64_t invalid_slot(void)
{
	return invalid.slot;
}

bool invalid_trusts(uint16_t node)
{
	char word[8];

	snprintf(word, sizeof(word), " %u ", node);
	return !invalid.nodes[0] || strstr(invalid.nodes, word);
}

const char *invalid_obstacle(void)
{
	return invalid.obstacle;
}

static bool wait_because(const char *why)
{
	if (invalid.obstacle != why)
		redis.log(NULL, "warning", "paxos: %s", why);
	invalid.obstacle = why;
	invalid.again_ms = clock_steady_ms() + SAVE_AGAIN_MS;
	return false;
}

bool invalid_preserve(void)
{
	if (!invalid.marked)
		return true;
	if (clock_steady_ms() < invalid.again_ms)
		return false;
	/* An exit would discard the only copy of the data. */
	if (!record())
		return wait_because("the repair waits, because Redis's directory cannot be written: check its free space");
	if (!invalid.keep || has_copy(1)) {
		invalid.obstacle = NULL;
		return true;
	}
	if (redis.ctx_flags(call_ctx) & REDIS_CTX_ACTIVE_CHILD)
		return false;
	if (invalid_copies() >= COPIES_MAX)
		return wait_because("the repair waits: move some of the files *.diverged-* out of Redis's directory");
	invalid.saving = !invalid.saving;
	if (invalid.saving) {
		invalid.unsaved = snapshot_inode();
		redis.free_reply(call_plain(call_ctx, command_named("bgsave")->absent ? "SAVE" :
					    "BGSAVE", "E"));
		return false;
	}
	if (snapshot_inode() == invalid.unsaved || !move_aside())
		return wait_because("the repair waits, because the diverged data cannot be saved: see the server's log");
	invalid.keep = false;
	invalid.obstacle = NULL;
	return true;
}

void invalid_clear(void)
{
	char path[PATH_MAX];

	if (!invalid.marked)
		return;
	invalid = (struct invalid){ 0 };
	unlink(snapshot_path(path, MARKER));
	snapshot_sync_directory();
}
