/* SPDX-License-Identifier: GPL-2.0 */
/* Copies of a journal from which no node may start: see dormant.c. */
#ifndef PAXOSCTL_DORMANT_H
#define PAXOSCTL_DORMANT_H

#include "../core.h"

enum dormancy {
	DORMANT_NOT,
	DORMANT_BACKUP,
	DORMANT_ARRIVING,	/* the destination of a move, until the source has been retired */
	DORMANT_RETIRED,	/* the source of a move */
};

/* The last bytes of a dormant superblock. */
struct dormant_note {
	__le64 ring_size;	/* of the journal that a backup was taken from */
	uint8_t move[16];	/* random; the same on both devices of one move */
	char other[256];	/* the path of the other device of that move */
};

enum dormancy dormant_kind(const struct paxos_super *super);
struct dormant_note dormant_note(const struct paxos_super *super);
/* @note is NULL for DORMANT_NOT.  The superblock must be sealed afterwards. */
void dormant_set(struct paxos_super *super, enum dormancy kind, const struct dormant_note *note);

/* These return an exit status. */

/* Refuses @path, whose superblock is @super, if it is dormant. */
int dormant_refuse(const char *path, const struct paxos_super *super);
/* Retires the source of a move to @path.  @fd has it open, and @arriving is the new superblock. */
int dormant_retire(int fd, uint64_t size, const char *path, const struct paxos_super *arriving);
/*
 * Completes a move to the open device @path, or a change of its size, if one has passed the point
 * of no return.  Fails if the device remains dormant.
 */
int dormant_settle(const char *path, int fd, uint64_t size);

#endif
