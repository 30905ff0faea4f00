/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * Descriptors that a forked child must not share.  With them it would keep the channel and the
 * directory's lock after its parent has died, and could take the parent's events.
 */
#ifndef PAXOS_LIB_FORK_H
#define PAXOS_LIB_FORK_H

/* All zeroes is an entry that is not in use.  One that is in use must not be moved. */
struct unshared {
	struct unshared *next, **link;
	int fd;
};

/* Makes fork() replace the child's @fd with an inert descriptor.  Ignores a negative @fd. */
void unshared_add(struct unshared *entry, int fd);
/* Call this before closing the descriptor.  The entry need not be in use. */
void unshared_remove(struct unshared *entry);

/* A number that differs between a process and its forked descendants.  No system call is made. */
unsigned int fork_depth(void);

#endif
