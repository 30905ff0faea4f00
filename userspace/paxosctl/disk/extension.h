/* SPDX-License-Identifier: GPL-2.0 */
/* The space that a journal is about to gain: see extension.c. */
#ifndef PAXOSCTL_EXTENSION_H
#define PAXOSCTL_EXTENSION_H

#include <stdint.h>

struct paxos_super;

struct extension {
	const char *path;
	int lock;		/* excludes other users of the space */
	int journal;		/* @path, open but not locked */
	int fd;			/* takes the writes: the file of a loop device, or else @journal */
	bool in_file;		/* @fd is a regular file */
	uint64_t length;	/* of @path when it was opened, if that is a regular file; or 0 */
};

/* These return an exit status. */

/*
 * Opens the journal @path, which may be in use, and from which @super was read.  After a success,
 * extension_close() must follow.
 */
int extension_open(struct extension *extension, const char *path, const struct paxos_super *super);
/* Allocates the bytes from @start up to @end of a file, which grows if necessary. */
int extension_allocate(const struct extension *extension, uint64_t start, uint64_t end);
/* Refuses @fd unless it is the journal that was opened, and still has the sizes in @super. */
int extension_check(const struct extension *extension, int fd, const struct paxos_super *super);

/*
 * If the path names a regular file, frees its blocks after the first @needed bytes, and shortens it
 * to that size, but not below @min_length.
 */
void extension_release(const struct extension *extension, uint64_t needed, uint64_t min_length);
void extension_close(const struct extension *extension);

#endif
