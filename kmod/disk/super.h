/* SPDX-License-Identifier: GPL-2.0 */
/* Reading and updating the four superblock copies.  Private to the journal. */
#ifndef _PAXOS_SUPER_H
#define _PAXOS_SUPER_H

#include "device.h"

struct paxos_supers {
	struct paxos_device *device;
	struct paxos_super now;		/* the authoritative superblock */
	struct paxos_super draft;	/* the next superblock, until all copies are written */
	struct paxos_super *block;	/* page-aligned buffer for writing one copy */
	u32 stale;			/* mask of the copies that were invalid or old when read */
	u32 invalid;			/* the invalid ones among them */
	u32 suspect;			/* mask of the copy whose test write has failed */
	bool rewritten;			/* paxos_supers_rewrite() was called */
	bool updated;			/* an update has begun since the device was opened */
	int error;			/* from a write or a check; prevents all further updates */
};

int paxos_supers_open(struct paxos_supers *supers, struct paxos_device *device,
		      struct netlink_ext_ack *extack);
int paxos_supers_check(struct paxos_supers *supers);
void paxos_supers_close(struct paxos_supers *supers);

int paxos_supers_rewrite(struct paxos_supers *supers);
struct paxos_super *paxos_supers_draft(struct paxos_supers *supers);
int paxos_supers_commit(struct paxos_supers *supers);

int paxos_supers_test_read(struct paxos_supers *supers, u32 *copy);
int paxos_supers_test_write(struct paxos_supers *supers, u32 copy);

#endif /* _PAXOS_SUPER_H */
