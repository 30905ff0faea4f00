/* SPDX-License-Identifier: LGPL-2.1-only */
/* The snapshot directory.  Functions return as described in snap.h. */
#ifndef PAXOS_LIB_STORE_H
#define PAXOS_LIB_STORE_H

#include "../log/fork.h"
#include <dirent.h>

#include "snap.h"

#define STORE_SNAPSHOT	"snapshot"
#define STORE_DAMAGED	"snapshot.damaged"
#define STORE_REJECTED	"snapshot.rejected"
#define STORE_FETCHED	"snapshot.fetched"
#define STORE_INITIAL	"initial"
#define STORE_REPLACED	"initial.replaced"
#define STORE_SAVING	"snapshot.saving"
#define STORE_FETCHING	"snapshot.fetching"
#define STORE_STAGING	"import.staging"
#define STORE_IMPORT	"import"
#define STORE_TAIL_BYTES sizeof("tail-0123456789abcdef")

struct store {
	int directory;		/* -1: there is none */
	struct unshared unshared;
	bool loaded;		/* @current is verified, or absent */
	struct snap current;
	bool trial;		/* @current is STORE_FETCHED, and STORE_SNAPSHOT is older */
	uint64_t kept;		/* then the id of that one, whose tail is kept too */
	bool torn;		/* the tail that was loaded ends with an invalid record */
	uint64_t ceiling;	/* the tail's entries after this slot are ignored */
	struct snap_mark durable;	/* of @current; zeroes without one */
};

/* Creates and locks the directory.  -EBUSY: it is locked.  Call store_close() in any case. */
int store_open(struct store *store, const char *path);
void store_close(struct store *store);
/* Has something else removed a file of the current snapshot? */
bool store_is_missing(const struct store *store);
/* Creates the directory at @path again if it was deleted.  The next save reports a failure. */
void store_recreate(struct store *store, const char *path);
/* An empty snapshot object for this store. */
struct snap store_blank(const struct store *store);
/* Opens the directory for readdir().  NULL: that failed. */
DIR *store_list(const struct store *store);

static inline const char *store_name(const struct store *store)
{
	return store->trial ? STORE_FETCHED : STORE_SNAPSHOT;
}

/* For readers of a directory: the file with the most recent snapshot. */
const char *store_newest(int directory);

/* Opens and verifies the current snapshot and its tail, in steps. */
int store_load(struct store *store);
/* Renames the current snapshot to STORE_DAMAGED, and continues with the kept one or none. */
int store_set_aside(struct store *store);
/* Ignores the entries after @slot in the current tail.  Call store_load() again. */
void store_cut(struct store *store, uint64_t slot);
/* Makes the verified part of the current tail durable. */
int store_sync(struct store *store);

/* Creates the file @name for @snap. */
int store_create(struct store *store, struct snap *snap, const char *name);
/* Opens the existing file @name, and reads its header. */
int store_reopen(struct store *store, struct snap *snap, const char *name);
/* Reads the first @size bytes of the file @name. */
int store_read(const struct store *store, const char *name, void *data, size_t size);
const char *store_tail_name(char name[STORE_TAIL_BYTES], const struct snap *snap);
/* Opens or creates the tail that belongs to the header of @snap. */
int store_open_tail(struct store *store, struct snap *snap);
/* Makes @snap durable under the name @to. */
int store_rename(struct store *store, struct snap *snap, const char *from, const char *to);
/* Makes @snap and its tail the current snapshot, and leaves @snap empty if that succeeds. */
int store_commit(struct store *store, struct snap *snap, const char *name);
/* The same, but keeps STORE_SNAPSHOT until store_accept() or store_commit(). */
int store_commit_trial(struct store *store, struct snap *snap, const char *name);
/* These end a trial.  The second removes the current snapshot; call store_load() again. */
int store_accept(struct store *store);
int store_withdraw(struct store *store);
/* Closes @snap, and removes the file @name and its tail. */
void store_discard(struct store *store, struct snap *snap, const char *name);

#endif
