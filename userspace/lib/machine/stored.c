// SPDX-License-Identifier: LGPL-2.1-only
/*
 * An application that keeps its state in its own storage, together with a position.
 *
 * Decoding the log can start after any slot whose unfinished values are known, and the values that
 * the storage already has are skipped.  A position names such a slot, at which none was unfinished.
 * If that is too old for a trim, a checkpoint supplies a later one: a file in the format of a
 * snapshot, whose data is the position that the storage had then.
 */
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>
#include <xxhash.h>

#include "../clock.h"
#include "../history.h"
#include "machine.h"

#define CHECKPOINT "checkpoint"
#define CHECKPOINT_SAVING "checkpoint.saving"
#define SUMMED_BYTES (sizeof(struct paxos_position) - sizeof(uint64_t))
#define BACKUP_US 600000000	/* for the application to copy a snapshot */

void position_encode(const struct position *position, struct paxos_position *out)
{
	unsigned char *at = write_bytes(out->bytes, position->log, sizeof(position->log));

	at = write_u64(at, position->slot);
	at = write_u64(at, position->quiet.slot);
	at = write_u32(at, position->left);
	at = write_u32(at, position->quiet.used);
	write_u64(at, position->slot ? XXH64(out->bytes, SUMMED_BYTES, 0) : 0);
}

static bool is_encoding(const struct paxos_position *bytes, const struct position *position)
{
	struct paxos_position expected;

	position_encode(position, &expected);
	return !memcmp(bytes, &expected, sizeof(expected));
}

static bool decode(struct position *position, const struct paxos_position *bytes)
{
	struct reader reader = { bytes->bytes, sizeof(bytes->bytes), false };

	memcpy(position->log, reader.at, sizeof(position->log));
	read_bytes(&reader, sizeof(position->log));
	position->slot = read_u64(&reader);
	position->quiet.slot = read_u64(&reader);
	position->left = read_u32(&reader);
	position->quiet.used = read_u32(&reader);
	return is_encoding(bytes, position->slot ? position : &(struct position){ 0 });
}

static bool reaches(const struct position *position, uint64_t slot, uint32_t left)
{
	return position->slot > slot || (position->slot == slot && position->left <= left);
}

bool stored_has(const struct paxos *paxos, uint64_t slot, uint32_t left)
{
	return reaches(&paxos->stored.synced, slot, left);
}

bool stored_is_ahead(const struct paxos *paxos)
{
	return paxos->stored.synced.slot > paxos->replica.applied;
}

/* A value of the log sets the flag before it is applied, but only the last one of a backup does. */
bool stored_is_importing(const struct paxos *paxos, uint64_t slot)
{
	const struct position *position = &paxos->stored.synced;

	return position->slot == slot && position->left && position->quiet.slot == slot - 1 &&
	       !position->quiet.used;
}

void stored_begin_change(struct paxos *paxos, uint64_t slot, uint32_t left, bool used)
{
	struct stored *stored = &paxos->stored;

	if (!paxos->options.sync)
		return;
	if (!paxos->replica.parts.count)
		stored->quiet = (struct quiet){ left ? slot - 1 : slot, used };
	stored->change = (struct position){ .slot = slot, .left = left, .quiet = stored->quiet };
	memcpy(stored->change.log, paxos->replica.log, sizeof(stored->change.log));
}

/* A failure is permanent, because a later fsync() may succeed without writing the lost data. */
static int call_sync(struct paxos *paxos, struct position *position)
{
	struct paxos_position bytes = { 0 };
	int error = paxos->fatal ?: paxos->options.sync(paxos->options.user, &bytes);

	if (error || paxos->fatal)
		return machine_fail(paxos, error < 0 ? error : -EIO,
				    "the application could not sync its storage: %s",
				    strerror(error < 0 ? -error : EIO));
	if (!decode(position, &bytes))
		return machine_fail(paxos, -EBADMSG,
				    "sync() returned bytes that did not come from paxos_position()");
	return 0;
}

static void take_position(struct stored *stored, const struct position *position)
{
	stored->synced = *position;
	if (position->quiet.slot > stored->slot)
		stored->slot = position->quiet.slot;
}

/* It takes no space, and is created again with every snapshot and at every start. */
static void leave_sign(struct paxos *paxos)
{
	int directory = paxos->store.directory;
	int fd = openat(directory, STORED_SIGN, O_RDONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

	if (fd < 0)
		return;
	close(fd);
	fsync(directory);
}

int stored_restored(struct paxos *paxos, const struct position *expected)
{
	struct paxos_position bytes;
	struct position position;

	if (!paxos->options.sync || call_sync(paxos, &position))
		return paxos->fatal;
	position_encode(&position, &bytes);
	if (!is_encoding(&bytes, expected))
		return machine_fail(paxos, -EINVAL,
				    "the application restored a snapshot without storing paxos_position()");
	take_position(&paxos->stored, &position);
	leave_sign(paxos);
	return 0;
}

void stored_reread(struct paxos *paxos)
{
	struct stored *stored = &paxos->stored;
	struct position position;

	if (!paxos->options.sync || call_sync(paxos, &position))
		return;
	if (!position.slot || !reaches(&position, stored->synced.slot, stored->synced.left))
		stored->slot = 0;
	stored->quiet = position.quiet;
	take_position(stored, &position);
}

static int fill_checkpoint(struct snap *snap, const struct position *position)
{
	struct paxos_position bytes;
	int result;

	position_encode(position, &bytes);
	snap->header.data_size = sizeof(bytes);
	snap_rewind(snap);
	result = snap_write(snap->fd, &bytes, sizeof(bytes), snap_data_offset(&snap->header));
	if (result)
		return result;
	do
		result = snap_sum(snap, UINT64_MAX);
	while (result == SNAP_MORE);
	snap->header.parts_sum = snap->parts.value;
	snap->header.data_sum = snap->data.value;
	return result ?: snap_write_header(snap);
}

static int write_checkpoint(struct paxos *paxos)
{
	struct snap snap;
	int error = replica_create_file(paxos, &snap, CHECKPOINT_SAVING) ?:
		    fill_checkpoint(&snap, &paxos->stored.synced) ?:
		    store_rename(&paxos->store, &snap, CHECKPOINT_SAVING, CHECKPOINT);

	store_discard(&paxos->store, &snap, CHECKPOINT_SAVING);
	if (!error)
		paxos->stored.slot = paxos->replica.applied;
	return error;
}

void stored_advance(struct paxos *paxos, uint64_t goal)
{
	struct stored *stored = &paxos->stored;
	const struct save *save = &paxos->save;
	struct position position;
	int error;

	if (goal <= stored->slot || paxos->now_us < stored->retry_us || call_sync(paxos, &position))
		return;
	if (!reaches(&position, stored->synced.slot, stored->synced.left) ||
	    (position.slot > paxos->replica.applied && position.slot > stored->synced.slot)) {
		machine_fail(paxos, -EIO,
			     "the application's storage was replaced while it was in use: restart the program");
		return;
	}
	take_position(stored, &position);
	error = goal > stored->slot ? write_checkpoint(paxos) : 0;
	if (error) {
		stored->retry_us = now_us() + MACHINE_RETRY_US;
		machine_warn(paxos, REPORTER_CANNOT_SAVE " in %s: %s", paxos->directory,
			     strerror(-error));
	} else if (save->phase == SAVE_IDLE &&
		   paxos->now_us >= save->failed_us + save->pause_us + TRANSFER_STALL_US) {
		/* A snapshot would also end a warning, but nobody is waiting for one. */
		paxos->warning[0] = '\0';
	}
}

static bool is_of_this_log(const struct paxos *paxos, const struct snap_header *header)
{
	return history_match(&paxos->view.status.lineage, header->log, header->slot) ==
	       HISTORY_SAME;
}

/* Uses the checkpoint if it is later than the position's own slot, and the storage fits it. */
static int read_checkpoint(struct paxos *paxos, struct snap *snap)
{
	const struct snap_header *header = &snap->header;
	struct paxos_position bytes;
	int result = store_reopen(&paxos->store, snap, CHECKPOINT);

	if (result || header->slot <= paxos->stored.slot || !is_of_this_log(paxos, header))
		return result;
	if (header->data_size != sizeof(bytes))
		return -EBADMSG;
	do
		result = snap_verify(snap, UINT64_MAX);
	while (result == SNAP_MORE);
	result = result ?: snap_read(snap->fd, &bytes, sizeof(bytes), snap_data_offset(header));
	if (result)
		return result;
	if (!stored_has(paxos, header->slot, 0) && !is_encoding(&bytes, &paxos->stored.synced))
		return 0;
	/* Its writer may have died between the rename and the sync. */
	result = fsync(paxos->store.directory) ? -errno :
		 replica_read_parts(snap, &paxos->replica.parts);
	if (result) {
		parts_clear(&paxos->replica.parts);
		return result;
	}
	paxos->stored.slot = header->slot;
	paxos->replica.used = header->used;
	return 0;
}

void stored_open(struct paxos *paxos)
{
	if (!paxos->options.sync)
		return;
	paxos->stored.dormant = true;
	paxos->stored.expiry_us = now_us() + BACKUP_US;
	paxos->store.loaded = true;
}

bool stored_wake(struct paxos *paxos)
{
	if (!paxos->stored.dormant)
		return false;
	paxos->stored.dormant = false;
	paxos->store.loaded = false;
	session_wake(paxos->session);
	return true;
}

static int start(struct paxos *paxos)
{
	struct stored *stored = &paxos->stored;
	struct snap snap;
	int error;

	stored->quiet = stored->synced.quiet;
	paxos->replica.used = stored->quiet.used;
	error = read_checkpoint(paxos, &snap);
	snap_close(&snap);
	if (error == -EBADMSG)
		machine_warn(paxos, "ignored %s/" CHECKPOINT ": %s", paxos->directory,
			     snap_error(error));
	else if (error && error != -ENOENT)
		return machine_fail(paxos, error, "cannot load %s/" CHECKPOINT ": %s",
				    paxos->directory, snap_error(error));
	paxos->replica.applied = stored->slot;
	memcpy(paxos->replica.log, paxos->view.status.lineage.id, sizeof(paxos->replica.log));
	stored->started = true;
	/* A storage without a position should be empty, but only a comparison shows that. */
	verify_require(paxos);
	paxos->verify.doubt.blank = !stored->synced.slot;
	trash_remove(&paxos->trash, paxos->store.directory, STORE_SAVING);
	trash_remove(&paxos->trash, paxos->store.directory, STORE_FETCHING);
	trash_remove(&paxos->trash, paxos->store.directory, SAVE_TAIL);

	/* Loading deals with a snapshot that is damaged, foreign, on trial or half imported. */
	error = store_reopen(&paxos->store, &snap, STORE_SNAPSHOT);
	if (!error)
		leave_sign(paxos);
	if (!faccessat(paxos->store.directory, STORE_FETCHED, F_OK, 0) || snap.header.values ||
	    (error != -ENOENT && (error || !stored->slot || !is_of_this_log(paxos, &snap.header))))
		stored_wake(paxos);
	snap_close(&snap);
	return stored->dormant ? 0 : -EAGAIN;
}

int stored_check(struct paxos *paxos)
{
	struct stored *stored = &paxos->stored;
	struct position position = stored->synced;
	enum history_match match;

	if (!paxos->options.sync)
		return 0;
	if (!stored->started && !position.slot && call_sync(paxos, &position))
		return paxos->fatal;
	take_position(stored, &position);
	match = position.slot ? history_match(&paxos->view.status.lineage, position.log,
					      position.slot) : HISTORY_SAME;
	if (match == HISTORY_UNKNOWN) {
		paxos->recovery.activity = "waiting for the identity of the log";
		return -EAGAIN;
	}
	if (match != HISTORY_SAME)
		return machine_fail(paxos, -EXDEV,
				    "the application's storage %s. " ADVICE_STORAGE,
				    match == HISTORY_FOREIGN ? "belongs to a different log" :
				    "has values that a salvage discarded", paxos->directory);
	return stored->started ? 0 : start(paxos);
}

void stored_saved(struct paxos *paxos)
{
	if (paxos->options.sync)
		leave_sign(paxos);
	else
		unlinkat(paxos->store.directory, STORED_SIGN, 0);
	paxos->stored.tail_us = now_us() + TRANSFER_STALL_US;
	paxos->stored.expiry_us = now_us() + BACKUP_US;
}

/* A save that nobody needs is not retried, because it could take the storage's free space. */
static void expire_failure(struct paxos *paxos)
{
	const struct save *save = &paxos->save;

	if (save->phase == SAVE_IDLE &&
	    paxos->now_us >= save->failed_us + save->pause_us + TRANSFER_STALL_US &&
	    paxos->now_us >= paxos->stored.retry_us + TRANSFER_STALL_US &&
	    !strncmp(paxos->warning, REPORTER_CANNOT_SAVE, strlen(REPORTER_CANNOT_SAVE)))
		paxos->warning[0] = '\0';
}

void stored_expire(struct paxos *paxos)
{
	uint64_t first = paxos->view.status.first;
	struct stored *stored = &paxos->stored;
	struct store *store = &paxos->store;
	char tail[STORE_TAIL_BYTES];
	struct snap snap;

	expire_failure(paxos);
	if (paxos->now_us < stored->expiry_us || paxos->save.phase != SAVE_IDLE || store->trial ||
	    keeper_extensible(paxos) || stored->slot + 1 < first ||
	    stored->slot < store->durable.last)
		return;
	stored->expiry_us = paxos->now_us + BACKUP_US;
	if (!store_reopen(store, &snap, STORE_SNAPSHOT) && snap.header.slot + 1 < first &&
	    is_of_this_log(paxos, &snap.header)) {
		trash_remove(&paxos->trash, store->directory, STORE_SNAPSHOT);
		trash_remove(&paxos->trash, store->directory, store_tail_name(tail, &snap));
		unlinkat(store->directory, STORED_SIGN, 0);
		snap_close(&store->current);
		store->durable = (struct snap_mark){ 0 };
	}
	snap_close(&snap);
}
