/* SPDX-License-Identifier: LGPL-2.1-only */
/* Frees large files in steps.  The last close() of such a file would block for too long. */
#ifndef PAXOS_LIB_TRASH_H
#define PAXOS_LIB_TRASH_H

#define TRASH_FILES 4

/* All zeroes is the empty set. */
struct trash {
	unsigned int count;
	int fd[TRASH_FILES];
};

/* True if the file has no name left, and @fd is the only way to read it. */
bool trash_is_private(int fd);
/* Closes @fd, in steps if it is private by then. */
void trash_take(struct trash *trash, int fd);
/* Call this before the file @name is removed or replaced.  It is left alone if that fails. */
void trash_hold(struct trash *trash, int directory, const char *name);
void trash_remove(struct trash *trash, int directory, const char *name);
/* Returns true if there is more to do. */
bool trash_step(struct trash *trash);
void trash_close(struct trash *trash);

#endif
