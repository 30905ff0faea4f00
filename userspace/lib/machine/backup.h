/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * Writes a backup: a snapshot's data, and the values that were applied after it.  An import and
 * "paxosctl backup" both use this.  Functions return as described in snap.h.
 */
#ifndef PAXOS_LIB_BACKUP_H
#define PAXOS_LIB_BACKUP_H

#include "../log/batch.h"
#include "../snapshot/snap.h"

struct backup_writer {
	/* The owner sets these, zeroes the rest, and closes their files. */
	struct snap from;	/* without a file: the empty state before slot 1 */
	struct snap to;		/* an empty file */
	const uint8_t *log;	/* the identity of the added slots; NULL: that of @from */

	uint64_t last;		/* the slot that the backup reaches so far */
	uint64_t values;	/* after the snapshot's data */
	bool torn;		/* the tail has an invalid record after slot @last */

	bool begun, used, summing;
	uint64_t ceiling, scanned, copied;
	struct outbox outbox;	/* has no values; decoding needs one */
	struct parts parts;
};

/* False for a backup that no log can continue.  Only a file that names its log has a tail. */
bool backup_names_log(const struct snap_header *header);
/* True if the snapshot in @directory is only a copy of a state that is on disk elsewhere. */
bool backup_is_outdated(int directory);
/* Opens the tail of @snap in @directory for reading, if there is one. */
int backup_open_tail(struct snap *snap, int directory);

/*
 * Takes the snapshot, and its tail through slot @ceiling, in steps.  It may be called again if the
 * tail has grown.
 */
int backup_read(struct backup_writer *writer, uint64_t ceiling);
/* Takes the slot after @last.  -EINPROGRESS: it is an import, whose state the log lacks. */
int backup_add(void *writer, uint64_t slot, const void *value, size_t size);
/* Copies and verifies the data, and completes the file, in steps.  It does not sync. */
int backup_finish(struct backup_writer *writer);
void backup_close(struct backup_writer *writer);

/* Visits the values that @snap carries in steps, and advances *@done, which starts at 0. */
int backup_scan(const struct snap *snap, uint64_t *done, snap_visitor *visit, void *context);

#endif
