// SPDX-License-Identifier: LGPL-2.1-only
/* Taking a snapshot: the application writes it, and the library makes it verifiable and durable. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "../clock.h"
#include "../history.h"
#include "../snapshot/space.h"
#include "machine.h"

#define DURABLE_US 2000000	/* a node with a failed disk must not prevent a backup */
#define FOLLOW_SLOTS 256	/* in one step */
#define HEADROOM_BYTES (256u << 20)	/* more than a save writes between two checks */
#define PROBE_BYTES 4096
#define RESERVE_FRACTION 8	/* of the free space, which a snapshot leaves to the storage */

static const char *describe(int error)
{
	if (error == -ESPIPE)
		return "save() must not write before the descriptor's position";
	if (error == -EMEDIUMTYPE)
		return "save_path() must create a regular file";
	return error == -EXDEV ? "the log was replaced meanwhile" : strerror(-error);
}

/* The directory's file system.  One without a fixed size reports no blocks, and is never short. */
struct room {
	uint64_t free, used;
};

static struct room find_room(const struct paxos *paxos)
{
	struct statvfs status;

	if (fstatvfs(paxos->store.directory, &status) || !status.f_blocks)
		return (struct room){ UINT64_MAX, 0 };
	return (struct room){
		.free = (uint64_t)status.f_bavail * status.f_frsize,
		.used = (uint64_t)(status.f_blocks - status.f_bfree) * status.f_frsize,
	};
}

/*
 * A save that fills the disk must not make apply() fail, so no value is applied while it might.
 * The size of the storage is unknown, but if it shares the file system, it is part of what is used.
 */
void save_guard_storage(struct paxos *paxos)
{
	bool writing = paxos->save.phase == SAVE_WRITING || paxos->save.phase == SAVE_WRITTEN;
	struct room room;

	if (!writing || !paxos->options.sync || !paxos->recovery.running)
		return;
	room = find_room(paxos);
	if (room.free >= HEADROOM_BYTES || room.free >= room.used)
		return;
	recovery_begin(paxos);
	paxos->recovery.activity = "waiting for a snapshot that may fill the disk";
	machine_progress(paxos);
}

/* A snapshot that only just fits would stop the program at its next write. */
static int check_reserve(const struct paxos *paxos)
{
	uint64_t size = snap_size(&paxos->save.snap.header), free;

	if (!paxos->options.sync)
		return 0;
	free = find_room(paxos).free;
	return free >= HEADROOM_BYTES || free >= (free + size) / RESERVE_FRACTION ? 0 : -ENOSPC;
}

void save_discard(struct paxos *paxos)
{
	struct save *save = &paxos->save;

	if (save->snap.fd < 0)
		return;
	trash_hold(&paxos->trash, paxos->store.directory, STORE_SAVING);
	store_discard(&paxos->store, &save->snap, STORE_SAVING);
	if (paxos->options.sync)
		trash_remove(&paxos->trash, paxos->store.directory, SAVE_TAIL);
	scratch_end(paxos);
}

/* Nobody has asked for the save of the initial state, so its outcome is not reported. */
static bool end_initial(struct paxos *paxos, struct snap *saved)
{
	if (paxos->initial.phase != INITIAL_SAVING && paxos->initial.phase != INITIAL_BACKGROUND)
		return false;
	initial_end(paxos, saved);
	save_discard(paxos);
	paxos->save.phase = SAVE_IDLE;
	return true;
}

static void fail(struct paxos *paxos, int error)
{
	if (end_initial(paxos, NULL))
		return;
	save_discard(paxos);
	/* The storage may need that space for the next value. */
	if (paxos->options.sync && !paxos->recovery.running)
		trash_close(&paxos->trash);
	paxos->save.phase = SAVE_IDLE;
	paxos->save.failed_us = now_us();
	paxos->save.pause_us = space_pause_us(paxos->save.failures++,
					      paxos->save.failed_us - paxos->save.begun_us);
	machine_warn(paxos, REPORTER_CANNOT_SAVE " in %s: %s", paxos->directory, describe(error));
	waiters_complete(paxos, &paxos->save.waiters, UINT64_MAX,
			 error == -ETIMEDOUT ? -EIO : error, paxos->warning);
}

static int prepare(struct paxos *paxos)
{
	struct snap *snap = &paxos->save.snap;
	int error = replica_create_file(paxos, snap, STORE_SAVING) ?: snap_write_header(snap);

	if (error)
		return error;
	snap_rewind(snap);
	if (paxos->options.save_path)
		scratch_begin(paxos);
	return lseek(snap->fd, snap_data_offset(&snap->header), SEEK_SET) < 0 ? -errno : 0;
}

/*
 * A program may ignore a write error, and the disk may have space again when it returns.  Only
 * errno is left of that.  If the disk had plenty of space, the error concerned another file.
 */
static int call_save(struct paxos *paxos)
{
	const struct paxos_options *options = &paxos->options;
	uint64_t before = find_room(paxos).free;
	int result, error;

	errno = 0;
	result = options->save ? options->save(options->user, paxos->save.snap.fd) :
				 options->save_path(options->user, paxos->scratch.path);
	error = errno;
	if (result || error != ENOSPC)
		return result;
	return before < HEADROOM_BYTES || find_room(paxos).free < HEADROOM_BYTES ? -ENOSPC : 0;
}

static bool begin(struct paxos *paxos, bool for_peer)
{
	const struct paxos_options *options = &paxos->options;
	struct save *save = &paxos->save;
	int result;

	/* The program's own request does not wait for the whole pause. */
	if (save->phase != SAVE_IDLE || stored_is_ahead(paxos) || verify_is_pending(paxos) ||
	    (save->failures && paxos->now_us < save->failed_us +
			       (save->waiters.first ? MACHINE_RETRY_US : save->pause_us)))
		return false;
	save->for_peer = for_peer;
	save->begun_us = now_us();
	result = prepare(paxos);
	if (result) {
		fail(paxos, result);
		return true;
	}
	save->phase = SAVE_WRITING;
	save->split = paxos->store.current.end.size;
	save->copied = 0;
	save->following = options->sync;
	paxos->sender.wanted = false;
	result = call_save(paxos);
	if (for_peer)
		pace_charge(paxos, save->begun_us);
	if (result != PAXOS_SAVE_LATER) {
		save->phase = SAVE_WRITTEN;
		save->error = result > 0 ? -EIO : result;
	}
	save_step(paxos);
	save_guard_storage(paxos);
	return true;
}

void save_begin(struct paxos *paxos)
{
	begin(paxos, false);
}

bool save_begin_for_peer(struct paxos *paxos)
{
	return begin(paxos, true);
}

static int append_entry(void *appender, uint64_t slot, const void *value, size_t size)
{
	(void)slot;
	return snap_append(appender, value, size);
}

/*
 * With sync(), the log is trimmed during a save although there is no old tail.  A peer could never
 * use the new snapshot without those entries.  After an error the trim is more important.
 */
bool save_follow(struct paxos *paxos, uint64_t goal)
{
	struct save *save = &paxos->save;
	struct snap *snap = &save->snap;
	struct snap_appender appender = { snap, snap->end };
	uint64_t count = goal - snap->end.last;

	if (save->phase == SAVE_IDLE || !save->following || goal <= snap->end.last)
		return true;
	if (snap->tail < 0)
		snap->tail = openat(paxos->store.directory, SAVE_TAIL,
				    O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (count > FOLLOW_SLOTS)
		count = FOLLOW_SLOTS;
	save->following = snap->tail >= 0 &&
			  !session_read(paxos->session, snap->end.last + 1, count, append_entry,
					&appender) &&
			  !snap_append_flush(&appender) &&
			  (snap->end.last < goal || !fdatasync(snap->tail));
	if (!save->following)
		snap->end = (struct snap_mark){ 0, snap->header.slot };
	session_wake(paxos->session);
	return !save->following || snap->end.last >= goal;
}

static int collect(struct paxos *paxos)
{
	int result = paxos->save.error;
	uint64_t now = now_us();

	space_saved(&paxos->keeper.space, now - paxos->save.begun_us, now);
	if (result || !paxos->options.save_path)
		return result;
	result = scratch_collect(paxos, &paxos->save.snap);
	if (!result)
		scratch_end(paxos);
	return result;
}

/* A program may have ignored a write error.  A full disk or quota then fails this write too. */
static int probe_space(struct snap *snap, uint64_t size)
{
	memset(snap->buffer, 0xff, PROBE_BYTES);
	return snap_write(snap->fd, snap->buffer, PROBE_BYTES, size) ?:
	       ftruncate(snap->fd, size) ? -errno : 0;
}

/* Also checks that the application has not rewound the descriptor. */
static int measure(struct save *save)
{
	struct snap *snap = &save->snap;
	unsigned char bytes[SNAP_HEADER_BYTES];
	struct snap_mark end = snap->end;
	struct stat status;
	int error;

	if (fstat(snap->fd, &status))
		return -errno;
	if ((uint64_t)status.st_size < snap_data_offset(&snap->header))
		return -ESPIPE;
	snap_encode(&snap->header, bytes);
	error = snap_read(snap->fd, snap->buffer, sizeof(bytes), 0);
	if (error || memcmp(bytes, snap->buffer, sizeof(bytes)))
		return error ?: -ESPIPE;
	error = probe_space(snap, status.st_size);
	if (error)
		return error;
	snap->header.data_size = status.st_size - snap_data_offset(&snap->header);
	snap_rewind(snap);
	snap->end = end;
	save->phase = SAVE_SUMMING;
	return 0;
}

/* The name of a tail depends on the checksums of its snapshot. */
static int name_tail(struct store *store, struct snap *snap)
{
	char name[STORE_TAIL_BYTES];

	if (snap->tail < 0)
		return store_open_tail(store, snap);
	store_tail_name(name, snap);
	return renameat(store->directory, SAVE_TAIL, store->directory, name) ? -errno : 0;
}

static int seal(struct paxos *paxos)
{
	struct snap *snap = &paxos->save.snap;
	int result = snap_sum(snap, UINT64_MAX);

	if (result)
		return result;
	snap->header.parts_sum = snap->parts.value;
	snap->header.data_sum = snap->data.value;
	paxos->save.phase = SAVE_COPYING;
	return snap_write_header(snap) ?: name_tail(&paxos->store, snap);
}

/* The log may have been trimmed beyond the new snapshot, relying on the old tail. */
static int copy_tail(struct paxos *paxos)
{
	const struct snap *old = &paxos->store.current;
	struct save *save = &paxos->save;
	struct snap *snap = &save->snap;
	int result;

	if (old->end.last <= snap->header.slot)
		return 0;
	result = snap_copy(snap->buffer, old->tail, save->split, snap->tail, 0,
			   old->end.size - save->split, &save->copied);
	if (result < 0)
		return result;
	result = snap_scan_tail(snap, &snap->end, save->copied, NULL, NULL) ?: result;
	return result ?: snap->end.last < old->end.last ? -EBADMSG : 0;
}

/*
 * A node records that a slot is chosen shortly after delivering it.  If the snapshot were ahead of
 * that record, a salvage from this node's disk could not use it.  Returns SNAP_MORE to wait.
 */
static int check_with_node(struct paxos *paxos)
{
	const struct snap_header *header = &paxos->save.snap.header;
	struct view *view = &paxos->view;
	enum history_match match = history_match(&view->status.lineage, header->log, header->slot);

	if (!header->slot)
		return 0;
	if (!view->valid || match == HISTORY_UNKNOWN)
		return SNAP_MORE;
	if (match != HISTORY_SAME)
		return -EXDEV;
	if (view->status.durable >= header->slot || view->status.snapshot ||
	    paxos->now_us >= paxos->save.begun_us + DURABLE_US)
		return 0;
	if (view->growth) {
		view->stale = true;
		session_wake(paxos->session);
	}
	return SNAP_MORE;
}

static int commit(struct paxos *paxos)
{
	struct store *store = &paxos->store;
	char name[STORE_TAIL_BYTES];

	trash_hold(&paxos->trash, store->directory, STORE_SNAPSHOT);
	trash_hold(&paxos->trash, store->directory, store_tail_name(name, &store->current));
	stored_saved(paxos);
	return store_commit(store, &paxos->save.snap, STORE_SAVING);
}

static void finish_step(struct paxos *paxos)
{
	struct save *save = &paxos->save;
	int result = 0;

	if (save->phase == SAVE_WRITTEN)
		result = collect(paxos) ?: measure(save) ?: check_reserve(paxos);
	if (!result && save->phase == SAVE_SUMMING)
		result = seal(paxos);
	if (!result && end_initial(paxos, &save->snap))
		return;
	if (!result) {
		result = check_with_node(paxos);
		if (result == SNAP_MORE)
			return;
	}
	if (!result)
		result = copy_tail(paxos) ?: fingerprint_secure(paxos, save->snap.header.slot) ?:
			 commit(paxos);
	session_wake(paxos->session);
	if (result < 0)
		fail(paxos, result);
	if (result)
		return;
	save->phase = SAVE_IDLE;
	save->failures = 0;
	paxos->sender.wanted = false;
	paxos->sender.damaged = 0;
	paxos->warning[0] = '\0';
	waiters_complete(paxos, &save->waiters, paxos->store.current.header.slot, 0, NULL);
}

void save_step(struct paxos *paxos)
{
	struct save *save = &paxos->save;
	uint64_t now;

	if (save->phase == SAVE_IDLE || save->phase == SAVE_WRITING)
		return;
	now = now_us();
	finish_step(paxos);
	if (save->for_peer)
		pace_charge(paxos, now);
	if (save->for_peer && save->phase == SAVE_IDLE)
		budget_spend(&paxos->pace.saving, now - save->begun_us, now);
}
