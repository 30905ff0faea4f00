// SPDX-License-Identifier: GPL-2.0
/*
 * The entries that arrived with a peer's snapshot, and bridge the gap from it to this node's log.
 *
 * They stay on disk until a local snapshot includes them, so that the node can skip ahead before
 * Redis has loaded anything.  The file is a tail of libpaxos, followed by a trailer: the identity
 * of the log, the slot before the first entry, and the last slot.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../lib/history.h"
#include "../log/run.h"
#include "../server/call.h"
#include "snapshot.h"
#include "source.h"
#include "tail.h"

#define SUFFIX ".tail"
#define TRAILER_BYTES (SOURCE_ID_BYTES + 16)

static unsigned char buffer[SNAP_BUFFER_BYTES];
static struct snap tail = { .fd = -1, .tail = -1, .buffer = buffer };
static struct snap_mark replayed;

static void tail_remove(void)
{
	char path[PATH_MAX];

	snap_close(&tail);
	unlink(snapshot_path(path, SUFFIX));
}

/* After a salvage, the tail may be the only copy of acknowledged commands.  False on failure. */
static bool tail_set_aside(void)
{
	char path[PATH_MAX];

	snap_close(&tail);
	return snapshot_keep(snapshot_path(path, SUFFIX)) && !unlink(path);
}

static bool tail_open(void)
{
	unsigned char trailer[TRAILER_BYTES];
	struct reader reader = { .at = trailer + SOURCE_ID_BYTES, .left = 16 };
	char path[PATH_MAX];
	struct stat status;

	snap_close(&tail);
	tail.tail = open(snapshot_path(path, SUFFIX), O_RDONLY | O_CLOEXEC);
	if (tail.tail < 0 || fstat(tail.tail, &status) || status.st_size < TRAILER_BYTES ||
	    snap_read(tail.tail, trailer, TRAILER_BYTES, status.st_size - TRAILER_BYTES)) {
		snap_close(&tail);
		return false;
	}
	memcpy(tail.header.log, trailer, SOURCE_ID_BYTES);
	tail.header.slot = read_u64(&reader);
	tail.end = (struct snap_mark){ status.st_size - TRAILER_BYTES, read_u64(&reader) };
	replayed = (struct snap_mark){ 0, tail.header.slot };
	return true;
}

bool tail_install(const struct snap *snap, const char *path)
{
	unsigned char trailer[TRAILER_BYTES];
	unsigned char *at = write_bytes(trailer, snap->header.log, SOURCE_ID_BYTES);
	bool in_use = tail.tail >= 0;
	char target[PATH_MAX];

	if ((in_use || tail_open()) &&
	    memcmp(tail.header.log, snap->header.log, SOURCE_ID_BYTES) && !tail_set_aside())
		return false;
	if (!in_use)
		snap_close(&tail);
	if (!snap->end.size)
		return true;
	write_u64(write_u64(at, snap->header.slot), snap->end.last);
	return !ftruncate(snap->tail, snap->end.size) &&
	       !snap_write(snap->tail, trailer, sizeof(trailer), snap->end.size) &&
	       !fdatasync(snap->tail) && !rename(path, snapshot_path(target, SUFFIX)) &&
	       snapshot_sync() && tail_open();
}

void tail_verify(const struct log_status *status)
{
	bool needed = run.slot + 1 < status->first || status->needs_snapshot;
	bool in_use = tail.tail >= 0;

	if (!in_use && !tail_open())
		return;
	if (history_match(&status->lineage, tail.header.log, tail.end.last) != HISTORY_SAME)
		tail_set_aside();
	else if (!in_use && !needed)
		tail_remove();
	/* Its writer may have died before syncing the directory. */
	else if (!in_use && !snapshot_sync())
		snap_close(&tail);
}

uint64_t tail_reach(uint64_t slot)
{
	return slot >= tail.header.slot && slot < tail.end.last ? tail.end.last : slot;
}

void tail_warn(void)
{
	if ((tail.tail >= 0 || tail_open()) && tail_reach(run.slot) > run.slot)
		redis.log(NULL, "warning",
			  "paxos: %s" SUFFIX " has the later commands through slot %llu, which a restore of this host's snapshot would lack: prefer the snapshot of a host that reports that slot or a later one",
			  snapshot_file(), (unsigned long long)tail.end.last);
}

static int apply(void *proceed, uint64_t slot, const void *value, size_t size)
{
	if (slot <= run.slot)
		return 0;
	run_entry(slot, value, size);
	return *(const bool *)proceed ? 0 : -ECANCELED;
}

void tail_replay(const bool *proceed)
{
	int result;

	if (replayed.last > run.slot)
		replayed = (struct snap_mark){ 0, tail.header.slot };
	result = snap_scan_tail(&tail, &replayed, tail.end.size, apply, (void *)proceed);
	if (!result && run.slot < tail.end.last)
		result = -EBADMSG;
	if (result >= 0 || result == -ECANCELED)
		return;
	redis.log(call_ctx, "warning", "paxos: discarding %s" SUFFIX ": %s", snapshot_file(),
		  snap_error(result));
	tail_remove();
}

void tail_release(uint64_t slot)
{
	if (tail.tail >= 0 && slot >= tail.end.last)
		tail_remove();
}
