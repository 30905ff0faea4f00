/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_BACKING_H
#define PAXOSCTL_BACKING_H

#include <limits.h>
#include <stdint.h>
#include <sys/types.h>

/* A backing file is a regular file that serves as a node's device. */

/* Is @path a regular file? */
bool backing_is_file(const char *path);
/* No file is created in such a @directory, whose path has no links. */
bool backing_is_under_dev(const char *directory);
/* Opens and locks the existing file @path.  Returns an exit status. */
int backing_open(const char *path, int *fd, uint64_t *size);
/* Takes a shared lock, which keeps writers away until @fd is closed.  False: it is in use. */
bool backing_lock_shared(int fd);
/* Refuses a loop device whose file is in use by path as well.  Returns an exit status. */
int backing_check_alias(const char *path, dev_t device);
/* Waits briefly until the loop device of a group that has stopped lets go of @path. */
void backing_await_release(const char *path);
/* Is the file @path a complete, durable copy of the loop device @device, which may be in use? */
bool backing_is_copy(const char *path, const char *device);

/* fallocate() from @start up to @end, if that is later.  Returns 0 or a negative errno. */
int backing_fallocate(int fd, int mode, uint64_t start, uint64_t end);

/* A backing file while it is formatted. */
struct backing {
	const char *path;
	char directory[PATH_MAX];
	int fd;
	enum {
		BACKING_EXISTING,
		BACKING_UNNAMED,	/* new; gets its name when it is complete */
		BACKING_NAMED,		/* new, on a file system without O_TMPFILE */
	} origin;
	uint64_t old_size;
	uint64_t size;
	bool for_copy;		/* of an existing journal, which cannot shrink */
};

/* These return an exit status. */

/* Opens and locks @path, or creates it.  After a success, backing_finish() must follow. */
int backing_begin(struct backing *file, const char *path);
/* Refuses a file that contains anything but zeroes. */
int backing_check_blank(const struct backing *file);
#define BACKING_DEFAULT_RING (256u << 20)	/* bytes, in a new file */
/* Allocates the file, and grows it to hold a journal of @ring_size bytes (0: any). */
int backing_allocate(struct backing *file, uint64_t ring_size);
/* Allocates the bytes from @start up to @file->size.  A longer file keeps its length. */
int backing_reserve(const struct backing *file, uint64_t start);
/* If @code is 0, makes the file durable under its name.  Otherwise removes or shrinks it. */
int backing_finish(struct backing *file, int code);

#endif
