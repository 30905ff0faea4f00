/* SPDX-License-Identifier: GPL-2.0 */
/* The members' profiles, which outlast their hosts. */
#ifndef _PAXOS_PROFILES_H
#define _PAXOS_PROFILES_H

#include <paxos/profile.h>

struct paxos_group;

struct paxos_profiles {
	char gid[PAXOS_NAME_MAX + 1];	/* this node's, from "group add"; constant */

	/* Under published.lock. */
	bool joining;			/* as last set by GROUP_SET, like the next field */
	u16 replaces;

	/* Changed under both the engine lock and published.lock.  The first is this node's. */
	struct paxos_profile list[PAXOS_PROFILES];

	struct paxos_profile writing[PAXOS_PROFILES];	/* owned by super_work */
};

void paxos_profiles_load(struct paxos_group *group);
void paxos_profiles_set_joining(struct paxos_group *group, bool joining, u16 replaces);
void paxos_profiles_poll(struct paxos_group *group);
void paxos_profiles_write(struct paxos_group *group);

#endif /* _PAXOS_PROFILES_H */
