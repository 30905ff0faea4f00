// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Importing a backup: into a group that has no state, or into the log that it came from.
 *
 * The backup is copied into the directory and verified, together with any tail that lies beside
 * it.  An entry with the copy's size and checksum then fixes the slot at which it becomes the
 * state.  A host that has the copy turns it into its snapshot at that slot, and the others fetch
 * that snapshot like any other.
 *
 * A backup that names this log already has its slot, and needs no entry.  A host that lacks a
 * snapshot takes it instead of a peer's, and continues with the log.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../history.h"
#include "machine.h"

#define NOT_EMPTY \
	"the group already has a state: start without the import to keep it, or import into a new group"

static struct backup identify(const struct snap_header *header)
{
	return (struct backup){
		.size = header->parts_size + header->data_size,
		.sum = header->parts_sum ^ header->data_sum,
	};
}

static bool same_backup(const struct backup *a, const struct backup *b)
{
	return a->size == b->size && a->sum == b->sum;
}

static void stop_staging(struct paxos *paxos)
{
	struct import *import = &paxos->import;

	if (import->phase != IMPORT_STAGING)
		return;
	backup_close(&import->writer);
	snap_close(&import->writer.from);
	store_discard(&paxos->store, &import->writer.to, STORE_STAGING);
}

void import_end(struct paxos *paxos, int error, const char *why)
{
	if (paxos->import.phase == IMPORT_IDLE)
		return;
	stop_staging(paxos);
	paxos->import.phase = IMPORT_IDLE;
	machine_done(paxos, paxos->import.request, error, why);
}

void import_close(struct paxos *paxos)
{
	stop_staging(paxos);
	snap_close(&paxos->import.found);
}

/* Returns the directory that holds the file @fd, and sets *@name to the file's name in @path. */
static int open_parent(int fd, char path[PATH_MAX], const char **name)
{
	char link[32], *slash;
	ssize_t length;

	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	length = readlink(link, path, PATH_MAX - 1);
	if (length < 0)
		return -errno;
	path[length] = '\0';
	slash = strrchr(path, '/');
	if (!slash)
		return -EINVAL;
	*slash = '\0';
	*name = slash + 1;
	fd = open(path[0] ? path : "/", O_PATH | O_DIRECTORY | O_CLOEXEC);
	return fd < 0 ? -errno : fd;
}

/* The snapshot of a directory is only a part of its state.  The tail beside it has the rest. */
static int find_tail(struct paxos *paxos, struct snap *from)
{
	char path[PATH_MAX];
	const char *name = "";
	int directory, error;
	bool outdated, superseded;

	if (!backup_names_log(&from->header))
		return 0;
	directory = open_parent(from->fd, path, &name);
	error = directory < 0 ? directory : backup_open_tail(from, directory);
	outdated = directory >= 0 && !strcmp(name, STORE_SNAPSHOT) && backup_is_outdated(directory);
	superseded = directory >= 0 && !strcmp(name, STORE_SNAPSHOT) &&
		     strcmp(name, store_newest(directory));
	if (directory >= 0)
		close(directory);
	if (superseded)
		return machine_refuse(paxos, -EINVAL,
				      "%s/" STORE_FETCHED " is more recent: import that file",
				      path);
	if (outdated)
		return machine_refuse(paxos, -EINVAL,
				      "the program of %s keeps a newer state in its own storage: see paxos_position(3)",
				      path);
	if (error && !strcmp(name, STORE_SNAPSHOT))
		return machine_refuse(paxos, error, "cannot open the snapshot's tail in %s: %s",
				      path, strerror(-error));
	if (error)
		machine_warn(paxos,
			     "cannot look for a tail beside the backup: %s; the import ends at slot %"
			     PRIu64, strerror(-error), from->header.slot);
	return 0;
}

static int open_source(struct paxos *paxos, int fd, struct snap *from)
{
	struct stat status;
	int error;

	if (fstat(fd, &status) || !S_ISREG(status.st_mode))
		return machine_refuse(paxos, -EINVAL, "the backup must be an open regular file");
	from->fd = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	error = from->fd < 0 ? -errno : snap_read_header(&from->header, fd);
	if (error)
		return machine_refuse(paxos, error, "cannot import the backup: %s",
				      snap_error(error));
	return find_tail(paxos, from);
}

static int create_copy(struct paxos *paxos, struct snap *to)
{
	int error = store_create(&paxos->store, to, STORE_STAGING);

	return error ? machine_refuse(paxos, error, "cannot copy the backup to %s: %s",
				      paxos->directory, strerror(-error)) : 0;
}

/* A host that is still recovering may have a state that the log no longer continues. */
static bool has_state(const struct paxos *paxos)
{
	return paxos->replica.used && paxos->recovery.running;
}

int import_begin(struct paxos *paxos, int fd, void *request)
{
	struct import *import = &paxos->import;
	struct backup_writer *writer = &import->writer;
	int error;

	if (import->phase != IMPORT_IDLE)
		return machine_refuse(paxos, -EBUSY, "another import is in progress");
	if (has_state(paxos))
		return machine_refuse(paxos, -ENOTEMPTY, NOT_EMPTY);
	*writer = (struct backup_writer){ .from = store_blank(&paxos->store) };
	error = open_source(paxos, fd, &writer->from) ?: create_copy(paxos, &writer->to);
	if (error) {
		snap_close(&writer->from);
		return error;
	}
	import->request = request;
	import->cleaned = false;
	import->phase = IMPORT_STAGING;
	return 0;
}

static int stage(struct backup_writer *writer)
{
	int result = writer->summing ? 0 : backup_read(writer, UINT64_MAX);

	return result ?: writer->torn ? -EBADMSG : backup_finish(writer);
}

static bool is_of_this_log(const struct paxos *paxos)
{
	const struct snap_header *staged = &paxos->import.staged;

	return history_match(&paxos->view.status.lineage, staged->log, staged->slot) ==
	       HISTORY_SAME;
}

/* True if the staged backup includes the one that this host is still waiting for. */
static bool supersedes(const struct paxos *paxos)
{
	const struct import *import = &paxos->import;

	return import->awaited_slot > paxos->store.current.header.slot &&
	       import->staged.slot >= import->awaited_slot && is_of_this_log(paxos);
}

static int keep_copy(struct paxos *paxos)
{
	struct import *import = &paxos->import;
	struct snap *copy = &import->writer.to;
	int error;

	import->staged = copy->header;
	import->backup = identify(&copy->header);
	if (import->awaited_slot && !same_backup(&import->backup, &import->awaited) &&
	    !supersedes(paxos))
		return -ENOTEMPTY;
	error = store_rename(&paxos->store, copy, STORE_STAGING, STORE_IMPORT);
	if (error)
		return error;
	snap_close(copy);
	stop_staging(paxos);
	snap_close(&import->found);
	import->searched = false;
	machine_progress(paxos);
	import->phase = IMPORT_STAGED;
	return 0;
}

static void offer(struct paxos *paxos, uint64_t slot)
{
	struct import *import = &paxos->import;
	char why[MACHINE_TEXT_MAX];

	if (import->staged.slot >= slot) {
		import->phase = IMPORT_CHOSEN;
		import->awaited_slot = import->staged.slot;
		import->awaited = import->backup;
		import->continued = true;
		return;
	}
	snprintf(why, sizeof(why),
		 "the backup ends at slot %" PRIu64 ", but this host needs slot %" PRIu64
		 ": import a later one, or extend it with paxosctl backup on a host that has the slots in between",
		 import->staged.slot, slot);
	unlinkat(paxos->store.directory, STORE_IMPORT, 0);
	import_end(paxos, -ESTALE, why);
}

static void announce(struct paxos *paxos)
{
	struct import *import = &paxos->import;
	unsigned char entry[2 * sizeof(uint64_t)];

	if (import->awaited_slot && same_backup(&import->backup, &import->awaited)) {
		import->phase = IMPORT_CHOSEN;
	} else if (supersedes(paxos)) {
		offer(paxos, import->awaited_slot);
	} else if (import->awaited_slot || has_state(paxos)) {
		import_end(paxos, -ENOTEMPTY, NOT_EMPTY);
	} else if (paxos->recovery.running) {
		import->phase = IMPORT_PROPOSED;
		write_u64(write_u64(entry, import->backup.size), import->backup.sum);
		if (outbox_add(&paxos->outbox, ENTRY_IMPORT, entry, sizeof(entry), import))
			import_end(paxos, -ENOMEM, "out of memory");
	}
}

static void continue_staging(struct paxos *paxos)
{
	struct import *import = &paxos->import;
	char why[MACHINE_TEXT_MAX];
	int result = has_state(paxos) ? -ENOTEMPTY : stage(&import->writer) ?: keep_copy(paxos);

	session_wake(paxos->session);
	if (result >= 0)
		return;
	if (result == -ENOTEMPTY)
		snprintf(why, sizeof(why), NOT_EMPTY);
	else if (import->writer.torn)
		snprintf(why, sizeof(why),
			 "the snapshot's tail is damaged after slot %" PRIu64 ": import another host's, or keep the slots until then with paxosctl backup --offline --force",
			 import->writer.last);
	else
		snprintf(why, sizeof(why), "cannot import the backup: %s", snap_error(result));
	import_end(paxos, result, why);
}

void import_step(struct paxos *paxos)
{
	struct import *import = &paxos->import;

	if (import->awaited_slot && paxos->replica.applied >= import->awaited_slot) {
		import->awaited_slot = 0;
		if (import->phase == IMPORT_CHOSEN)
			import_end(paxos, 0, NULL);
	}
	if (import->phase == IMPORT_STAGING)
		continue_staging(paxos);
	if (import->phase == IMPORT_STAGED)
		announce(paxos);
	if (has_state(paxos) && !import->cleaned && paxos->directory) {
		import->cleaned = true;
		snap_close(&import->found);
		unlinkat(paxos->store.directory, STORE_IMPORT, 0);
		unlinkat(paxos->store.directory, STORE_STAGING, 0);
	}
}

void import_expire(struct paxos *paxos, const char *why)
{
	struct import *import = &paxos->import;

	if (paxos->now_us < paxos->progress_us + paxos->outbox.timeout_us)
		return;
	if (import->phase == IMPORT_CHOSEN)
		import_end(paxos, -ETIMEDOUT, why);
	else if (import->phase == IMPORT_STAGED && paxos->receiver.active && !is_of_this_log(paxos))
		import_end(paxos, -EXDEV,
			   "this host needs a snapshot, but the backup does not name the group's log: if no host has the state, import it into a new group, which loses all later values");
	else if (import->phase == IMPORT_STAGED)
		import_end(paxos, -EHOSTUNREACH, why);
}

bool import_supplies(struct paxos *paxos, uint64_t slot)
{
	struct import *import = &paxos->import;

	if (import->phase == IMPORT_STAGED && !import->awaited_slot && is_of_this_log(paxos))
		offer(paxos, slot);
	return import->continued && !import->searched && import->awaited_slot >= slot &&
	       import->awaited_slot > paxos->store.current.header.slot;
}

bool import_decode(struct batch *batch, struct backup *backup)
{
	struct reader reader = { 0 };

	reader.at = (const unsigned char *)read_block(&batch->values, &reader.left);
	reader.bad = !reader.at;
	backup->size = read_u64(&reader);
	backup->sum = read_u64(&reader);
	return batch->count == 1 && !reader.bad && !reader.left;
}

bool import_apply(struct paxos *paxos, uint64_t slot, struct batch *batch)
{
	struct import *import = &paxos->import;
	struct backup backup;

	batch->foreign = !import_decode(batch, &backup);
	if (batch->foreign || paxos->replica.used) {
		if (batch->sent && import->phase == IMPORT_PROPOSED)
			import_end(paxos, -ENOTEMPTY, NOT_EMPTY);
		return false;
	}
	import->awaited_slot = slot;
	import->awaited = backup;
	import->continued = false;
	import->searched = false;
	recovery_begin(paxos);
	/* It does not matter which host proposed this backup. */
	if (import->phase == IMPORT_PROPOSED && same_backup(&backup, &import->backup)) {
		import->phase = IMPORT_CHOSEN;
		machine_progress(paxos);
	} else if (import->phase == IMPORT_PROPOSED && supersedes(paxos)) {
		offer(paxos, slot);
	} else if (import->phase == IMPORT_PROPOSED) {
		import_end(paxos, -ENOTEMPTY, NOT_EMPTY);
	}
	return true;
}

static int find_staged(struct paxos *paxos)
{
	struct import *import = &paxos->import;
	struct snap *snap = &import->found;
	int error = snap->fd < 0 ? store_reopen(&paxos->store, snap, STORE_IMPORT) : 0;
	struct backup found = identify(&snap->header);

	if (error)
		return error;
	if ((snap->header.parts_size && !snap->header.values) ||
	    !same_backup(&import->awaited, &found))
		return -ENOENT;
	return snap_verify(snap, UINT64_MAX);
}

/* An own snapshot may be the only other state, so it stays until the backup is restored. */
static int commit_staged(struct paxos *paxos)
{
	if (paxos->import.continued)
		return store_commit_trial(&paxos->store, &paxos->import.found, STORE_IMPORT);
	return store_commit(&paxos->store, &paxos->import.found, STORE_IMPORT);
}

int import_adopt(struct paxos *paxos)
{
	struct import *import = &paxos->import;
	struct snap *snap = &import->found;
	int result = import->searched ? -ENOENT : find_staged(paxos);

	if (!result) {
		receiver_stop(&paxos->receiver);
		snap->header.slot = import->awaited_slot;
		snap->end.last = import->awaited_slot;
		memcpy(snap->header.log, paxos->replica.log, sizeof(snap->header.log));
		result = snap_write_header(snap) ?: store_open_tail(&paxos->store, snap) ?:
			 commit_staged(paxos);
	}
	if (result >= 0)
		return result;
	snap_close(snap);
	import->searched = true;
	/* Any snapshot that the log continues can take its place. */
	if (import->continued)
		import->awaited_slot = 0;
	if (result != -ENOENT)
		machine_warn(paxos, "cannot use %s/" STORE_IMPORT ": %s; import the backup again",
			     paxos->directory, snap_error(result));
	if (import->phase == IMPORT_CHOSEN)
		import_end(paxos, -ETIMEDOUT, "the backup's copy is unusable: import it again");
	return -ENOENT;
}

struct replay {
	struct paxos *paxos;
	bool counting;
	uint32_t left;
};

static int replay_value(void *context, uint64_t slot, const void *value, size_t size)
{
	struct replay *replay = context;

	(void)slot;
	if (replay->counting)
		return ++replay->left == UINT32_MAX ? -EMSGSIZE : 0;
	replica_apply_value(replay->paxos, --replay->left, value, size, NULL);
	return 0;
}

static int scan_values(const struct snap *snap, struct replay *replay, bool counting)
{
	uint64_t done = 0;
	int result;

	replay->counting = counting;
	do {
		result = backup_scan(snap, &done, replay_value, replay);
	} while (result == SNAP_MORE);
	return result;
}

/* All values belong to one slot, so nothing may come between them. */
int import_replay(struct paxos *paxos, const struct snap *snap)
{
	struct replay replay = { .paxos = paxos };
	int result = scan_values(snap, &replay, true) ?: scan_values(snap, &replay, false);

	return result ? machine_fail(paxos, result, "cannot read the imported values in %s: %s",
				     paxos->directory, snap_error(result)) : 0;
}
