// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Importing a backup into a group that has no state.
 *
 * The backup is copied into the directory and verified.  An entry with its size and checksum then
 * fixes the slot at which it becomes the state.  A host that has the copy turns it into its
 * snapshot at that slot, and the others fetch that snapshot like any other.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "machine.h"

#define NOT_EMPTY "the group already has a state: import into a new group"

static bool same_backup(const struct backup *a, const struct backup *b)
{
	return a->size == b->size && a->sum == b->sum;
}

static void stop_staging(struct paxos *paxos)
{
	struct import *import = &paxos->import;

	if (import->phase != IMPORT_STAGING)
		return;
	close(import->source);
	store_discard(&paxos->store, &import->staged, STORE_STAGING);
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

static int read_source(struct paxos *paxos, int fd, struct snap_header *header)
{
	struct stat status;
	int error;

	if (fstat(fd, &status) || !S_ISREG(status.st_mode))
		return machine_refuse(paxos, -EINVAL, "the backup must be an open regular file");
	error = snap_read_header(header, fd);
	if (error)
		return machine_refuse(paxos, error, "cannot import the backup: %s",
				      snap_error(error));
	return 0;
}

int import_begin(struct paxos *paxos, int fd, void *request)
{
	struct import *import = &paxos->import;
	struct snap_header header = { 0 };
	int error;

	if (import->phase != IMPORT_IDLE)
		return machine_refuse(paxos, -EBUSY, "another import is in progress");
	if (paxos->replica.used)
		return machine_refuse(paxos, -ENOTEMPTY, NOT_EMPTY);
	error = read_source(paxos, fd, &header);
	if (error)
		return error;
	import->source = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	error = import->source < 0 ? -errno :
				     store_create(&paxos->store, &import->staged, STORE_STAGING);
	if (error) {
		if (import->source >= 0)
			close(import->source);
		return machine_refuse(paxos, error, "cannot copy the backup to %s: %s",
				      paxos->directory, strerror(-error));
	}
	/* Unfinished values belong to the old log, and are left out. */
	import->staged.header = (struct snap_header){
		.used = true,
		.data_size = header.data_size,
		.data_sum = header.data_sum,
	};
	snap_rewind(&import->staged);
	import->backup = (struct backup){ header.data_size, header.data_sum };
	import->source_offset = snap_data_offset(&header);
	import->copied = 0;
	import->request = request;
	import->phase = IMPORT_STAGING;
	return 0;
}

static int stage(struct paxos *paxos)
{
	struct import *import = &paxos->import;
	struct snap *staged = &import->staged;
	int copying = snap_copy(staged->buffer, import->source, import->source_offset, staged->fd,
				SNAP_HEADER_BYTES, import->backup.size, &import->copied);

	if (copying < 0)
		return copying;
	return snap_verify(staged, SNAP_HEADER_BYTES + import->copied) ?: copying ?:
	       snap_write_header(staged);
}

static int announce(struct paxos *paxos)
{
	struct import *import = &paxos->import;
	unsigned char entry[2 * sizeof(uint64_t)];
	int error = store_rename(&paxos->store, &import->staged, STORE_STAGING, STORE_IMPORT);

	if (error)
		return error;
	snap_close(&import->staged);
	stop_staging(paxos);
	snap_close(&import->found);
	import->searched = false;
	machine_progress(paxos);
	import->phase = import->awaited_slot ? IMPORT_CHOSEN : IMPORT_PROPOSED;
	if (import->awaited_slot)
		return 0;
	write_u64(write_u64(entry, import->backup.size), import->backup.sum);
	return outbox_add(&paxos->outbox, ENTRY_IMPORT, entry, sizeof(entry), import);
}

static void continue_staging(struct paxos *paxos)
{
	struct import *import = &paxos->import;
	char why[MACHINE_TEXT_MAX];
	int result;

	if (paxos->replica.used ||
	    (import->awaited_slot && !same_backup(&import->backup, &import->awaited))) {
		import_end(paxos, -ENOTEMPTY, NOT_EMPTY);
		return;
	}
	result = stage(paxos) ?: announce(paxos);
	session_wake(paxos->session);
	if (result >= 0)
		return;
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
	if (paxos->replica.used && !import->cleaned && paxos->directory) {
		import->cleaned = true;
		snap_close(&import->found);
		unlinkat(paxos->store.directory, STORE_IMPORT, 0);
		unlinkat(paxos->store.directory, STORE_STAGING, 0);
	}
}

bool import_apply(struct paxos *paxos, uint64_t slot, struct batch *batch)
{
	struct import *import = &paxos->import;
	struct reader reader = { 0 };
	struct backup backup;

	reader.at = (const unsigned char *)read_block(&batch->values, &reader.left);
	reader.bad = !reader.at;
	backup.size = read_u64(&reader);
	backup.sum = read_u64(&reader);
	batch->foreign = batch->count != 1 || reader.bad || reader.left;
	if (batch->foreign || paxos->replica.used) {
		if (batch->sent && import->phase == IMPORT_PROPOSED)
			import_end(paxos, -ENOTEMPTY, NOT_EMPTY);
		return false;
	}
	import->awaited_slot = slot;
	import->awaited = backup;
	import->searched = false;
	recovery_begin(paxos);
	/* It does not matter which host proposed this backup. */
	if (import->phase == IMPORT_PROPOSED && same_backup(&backup, &import->backup)) {
		import->phase = IMPORT_CHOSEN;
		machine_progress(paxos);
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

	if (error)
		return error;
	if (snap->header.parts_size ||
	    !same_backup(&import->awaited,
			 &(struct backup){ snap->header.data_size, snap->header.data_sum }))
		return -ENOENT;
	return snap_verify(snap, UINT64_MAX);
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
			 store_commit(&paxos->store, snap, STORE_IMPORT);
	}
	if (result >= 0)
		return result;
	snap_close(snap);
	import->searched = true;
	if (result != -ENOENT)
		machine_warn(paxos, "cannot use %s/" STORE_IMPORT ": %s; import the backup again",
			     paxos->directory, snap_error(result));
	if (import->phase == IMPORT_CHOSEN)
		import_end(paxos, -ETIMEDOUT, "the backup's copy is unusable: import it again");
	return -ENOENT;
}
