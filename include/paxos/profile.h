/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * A profile holds the settings of one member that the others need to know: to rebuild its host, and
 * to detect conflicts.  Consensus does not depend on it.  The same layout is used in REPORT
 * messages, superblocks, join answers and STATUS, so it cannot change.
 */
#ifndef _PAXOS_PROFILE_H
#define _PAXOS_PROFILE_H

#include <linux/types.h>

#define PAXOS_PROFILES		31u	/* in a list: one for each possible member */

/* Bits of paxos_profile.flags */
#define PAXOS_PROFILE_GID	0x1	/* it has a gid */
#define PAXOS_PROFILE_SNAPSHOTS	0x2	/* gid-snapshots = yes */
#define PAXOS_PROFILE_NEVER	0x4	/* leader = never */
#define PAXOS_PROFILE_KEEP_COPY	0x8	/* single-copy = refuse */
#define PAXOS_PROFILE_EXCLUSIVE	0x10	/* its log is reserved for a kernel module */
#define PAXOS_PROFILE_JOINING	0x20	/* it is a learner that "paxosctl join" will promote */
#define PAXOS_PROFILE_VOTER	0x40	/* according to the node that keeps the list */

struct paxos_profile {
	__le16 node;			/* 0: unused */
	__le16 replaces;		/* with JOINING, the member whose place it takes, or 0 */
	__le32 election_ms;
	__u8 flags;
	__u8 kernel;			/* enum paxos_kernel, or 0 */
	__u8 priority;
	__u8 reserved;
	/* The name of the gid, or its number if it has none.  NUL-padded; empty: unknown. */
	char gid[32];
};

/* The index of @node in a list of PAXOS_PROFILES, or -1.  Node 0 finds an unused entry. */
static inline int paxos_profile_index(const struct paxos_profile *list, __le16 node)
{
	for (unsigned int i = 0; i < PAXOS_PROFILES; i++)
		if (list[i].node == node)
			return i;
	return -1;
}

#endif /* _PAXOS_PROFILE_H */
