/* SPDX-License-Identifier: LGPL-2.1-only */
/* The parts of a handle that serve an application whose state is on disk. */
#ifndef PAXOS_LIB_STORED_H
#define PAXOS_LIB_STORED_H

#include <libpaxos.h>
#include <limits.h>

#include "../snapshot/snap.h"

/* The last known slot after which no value was unfinished. */
struct quiet {
	uint64_t slot;
	bool used;		/* as in struct replica, after that slot */
};

/* An empty file beside the snapshot, which tells an import that the storage is newer. */
#define STORED_SIGN "storage-is-newer"

/* A decoded struct paxos_position.  All zeroes is the position of the empty state. */
struct position {
	uint8_t log[16];
	uint64_t slot;
	uint32_t left;		/* decreases with each value of @slot; 0: none comes later */
	struct quiet quiet;
};

/* What the library knows about the storage of an application that has sync(). */
struct stored {
	bool started;		/* @synced is valid */
	bool dormant;		/* the directory's snapshot has not been loaded */
	struct position synced;	/* the last result of sync() */
	struct position change;	/* of the running apply() or restore(); slot 0: none */
	struct quiet quiet;
	uint64_t slot;		/* a restart can continue after it without a snapshot */
	uint64_t tail_us;	/* until then, a new snapshot's tail is extended before a trim */
	uint64_t expiry_us;	/* the snapshot is not removed before then */
	uint64_t retry_us;	/* of a checkpoint */
};

/* The temporary file of save_path() and restore_path(). */
struct scratch {
	char path[PATH_MAX + 32];
	char *name;		/* in @path; empty: there is no file */
	uint32_t serial;
	int fd;
	uint64_t size, copied;
};

/* stored.c.  Errors are fatal. */
void position_encode(const struct position *position, struct paxos_position *out);
void stored_open(struct paxos *paxos);
/* Continues from the storage's position, once, and checks that it belongs to the log. */
int stored_check(struct paxos *paxos);
/* Returns true if the snapshot is now being loaded, which may make a transfer unnecessary. */
bool stored_wake(struct paxos *paxos);
/* True if the storage already has the value at @slot and @left. */
bool stored_has(const struct paxos *paxos, uint64_t slot, uint32_t left);
/* True while the storage has values after the applied slot. */
bool stored_is_ahead(const struct paxos *paxos);
/* True if the storage has only a part of the values of a backup that ends at @slot. */
bool stored_is_importing(const struct paxos *paxos, uint64_t slot);
/* Sets the result of paxos_position(), for a change to the application's state. */
void stored_begin_change(struct paxos *paxos, uint64_t slot, uint32_t left, bool used);
/* Confirms that the storage is durably at the position @expected. */
int stored_restored(struct paxos *paxos, const struct position *expected);
/* After a failed restore, the storage either is unchanged or has lost its position. */
void stored_reread(struct paxos *paxos);
/* Tries to make the storage sufficient for a restart after slot @goal, which is applied. */
void stored_advance(struct paxos *paxos, uint64_t goal);
/* Notes that there is a new snapshot. */
void stored_saved(struct paxos *paxos);
/* Removes a snapshot that the log no longer continues, after a while. */
void stored_expire(struct paxos *paxos);

/* scratch.c.  Functions return as described in snap.h. */
int scratch_open(struct paxos *paxos);
/* Chooses a new path, which does not exist. */
void scratch_begin(struct paxos *paxos);
/* Moves the file into the data section of @snap, in steps. */
int scratch_collect(struct paxos *paxos, struct snap *snap);
/* Creates the file from the data section of @snap, in steps. */
int scratch_extract(struct paxos *paxos, const struct snap *snap);
/* Removes the file, and those that earlier attempts and processes have left. */
void scratch_end(struct paxos *paxos);

#endif
