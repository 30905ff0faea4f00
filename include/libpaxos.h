/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * libpaxos: a replicated state machine on the log of a paxos.ko group.  See libpaxos(3).
 *
 * Functions return 0 or a negative errno, and paxos_error() describes the last failure.  The
 * library never prints, exits or starts a thread.  One thread may use a handle at a time.  In a
 * forked child, functions fail with -ECHILD, and paxos_close() does nothing.
 */
#ifndef LIBPAXOS_H
#define LIBPAXOS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define PAXOS_SUBMIT_MAX	(16u << 20)	/* bytes in one value */
#define PAXOS_PENDING_MAX	65536		/* pending requests of one handle */
#define PAXOS_PENDING_BYTES_MAX	(64u << 20)	/* bytes in their values */

#define PAXOS_SAVE_LATER	1		/* returned by a callback: paxos_saved() follows */

#define PAXOS_VERIFY_STORAGE	1		/* a flag: compare digests before serving */
#define PAXOS_DOUBT_STORAGE	2		/* with it: serve only if another host agrees */

struct paxos;

/* A place in the sequence of values, to be stored as it is.  All zeroes: before the first value. */
struct paxos_position {
	unsigned char bytes[48];
};

/*
 * Callbacks run only inside paxos_process() and paxos_wait().  They may call any function
 * except those two and paxos_close().
 */
struct paxos_options {
	size_t size;		/* sizeof(struct paxos_options) */
	const char *group;
	const char *directory;	/* for snapshots; NULL: this handle never trims the log */
	void *user;		/* passed to the callbacks */

	/*
	 * Applies a value.  Every host sees the same values in the same order, each once,
	 * except those that it gets in a snapshot.
	 *
	 * @request is the pointer given to paxos_submit() while that request is pending on this
	 * handle, and otherwise NULL.  @value is not aligned, and is valid during the call.
	 *
	 * NULL makes a handle that only submits.  It has no directory and no state.
	 */
	void (*apply)(void *user, const void *value, size_t length, void *request);
	/*
	 * Writes the current state to @fd, from its current position.  Returns 0, a negative
	 * errno or PAXOS_SAVE_LATER.  Required with @directory, as is restore().
	 */
	int (*save)(void *user, int fd);
	/* Replaces all state with the verified snapshot in @fd, from its position to its end. */
	int (*restore)(void *user, int fd);
	/*
	 * Optional; called once for each request.  @error is 0 on success.  -ETIMEDOUT means that
	 * the outcome is unknown: a value takes effect at most once, possibly later.  After any
	 * other error it never does.  @message is NULL on success.
	 */
	void (*done)(void *user, void *request, int error, const char *message);

	uint64_t timeout_ms;	/* a request fails after this long without progress; 0: 10 s */

	/*
	 * Optional.  Stores a hash of the current state in *@digest, which must be equal on hosts
	 * whose states are equal.  Returns 0 or a negative errno.  "paxosctl compare" calls for it.
	 * With PAXOS_VERIFY_STORAGE and sync(), the hosts are also compared before this one serves
	 * a state that it has found in its storage or has restored.  If no other host answers, the
	 * state is served unverified.  A program whose storage has failed a check of its own adds
	 * PAXOS_DOUBT_STORAGE.  The handle then waits for a host with the same digest.
	 */
	int (*digest)(void *user, uint64_t *digest);

	/*
	 * Optional, for a state on disk.  Makes the program's storage durable, and copies the
	 * position that is stored there to *@position.  The handle continues from that position
	 * instead of restoring a snapshot.  Returns 0, or a negative errno that stops the handle.
	 * Also set digest() and PAXOS_VERIFY_STORAGE, or a damaged storage is served.
	 */
	int (*sync)(void *user, struct paxos_position *position);
	/* Instead of save(): creates the file @path.  It returns as save() does. */
	int (*save_path)(void *user, const char *path);
	/* Instead of restore(): may read, change or rename @path, or return PAXOS_SAVE_LATER. */
	int (*restore_path)(void *user, const char *path);

	uint64_t flags;		/* PAXOS_VERIFY_STORAGE, PAXOS_DOUBT_STORAGE */
};

struct paxos_info {
	size_t size;		/* sizeof(struct paxos_info), set by the caller */
	uint64_t applied;	/* last slot that was applied; inside apply(), the value's slot */
	uint64_t chosen;	/* last slot that this node knows to be chosen */
	uint64_t saved;		/* last slot that is durable in the directory or storage */
	uint64_t skipped;	/* entries of other programs that this handle ignored */
	uint32_t node;
	uint32_t leader;	/* 0: none is known */
	bool ready;		/* the state has caught up, and the node can serve */
	char reason[255];	/* why it is not ready, or a warning; empty if there is neither */
};

/* On failure *@paxos is NULL, or a handle for paxos_error() and paxos_close(). */
int paxos_open(struct paxos **paxos, const struct paxos_options *options);
/* The outcome of pending requests is unknown, and done() is not called.  @paxos may be NULL. */
void paxos_close(struct paxos *paxos);
/* The text is valid until the next call on the handle.  @paxos may be NULL. */
const char *paxos_error(const struct paxos *paxos);
int paxos_info(struct paxos *paxos, struct paxos_info *info);

/*
 * These four start a request; -EAGAIN: too many are pending.  @request is the caller's pointer
 * for apply() and done(), and may be NULL.
 */

/* Copies @value and applies it once.  Values that are pending together have no defined order. */
int paxos_submit(struct paxos *paxos, const void *value, size_t length, void *request);
/* Done when every value that was acknowledged earlier, on any host, is applied here. */
int paxos_read(struct paxos *paxos, void *request);
/*
 * Done when DIRECTORY/snapshot holds everything applied so far.  A copy of it is a backup.  With
 * sync(), the library may delete that file ten minutes after it was saved.
 */
int paxos_snapshot(struct paxos *paxos, void *request);
/*
 * Makes the backup in @fd the state of all hosts.  -ENOTEMPTY: the group has a state already.  A
 * host that waits for a snapshot also takes a backup of its own log, and continues from there.
 */
int paxos_import(struct paxos *paxos, int fd, void *request);

/*
 * Blocks until no request is pending.  If any failed during this call, returns its error,
 * preferably -ETIMEDOUT.  -EDEADLK: a callback made the call, or the remaining requests wait for
 * paxos_saved(); they stay pending, and may still take effect.
 */
int paxos_wait(struct paxos *paxos);
/* A descriptor that is readable when paxos_process() has work, or a negative errno. */
int paxos_fd(struct paxos *paxos);
/*
 * Waits for work for at most @timeout_ms (-1: no limit), and does a bounded amount of it.  It may
 * return early.  -EDEADLK: a callback made the call.  Any other error is permanent: all requests
 * have completed, and the handle must be closed.
 */
int paxos_process(struct paxos *paxos, int timeout_ms);

/* Ends a callback that returned PAXOS_SAVE_LATER.  @error is 0 or a negative errno. */
int paxos_saved(struct paxos *paxos, int error);
/* With sync(), apply() and restore() store this position atomically with their change. */
int paxos_position(struct paxos *paxos, struct paxos_position *position);
/*
 * Fails the handle with -ECANCELED, for a program that cannot continue; only done() is called after
 * that.  If the handle has a directory, "paxosctl status" shows @reason on every host, with the
 * slot if apply() is running.
 */
void paxos_abort(struct paxos *paxos, const char *reason);

#ifdef __cplusplus
}
#endif

#endif
