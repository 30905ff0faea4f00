/* SPDX-License-Identifier: GPL-2.0 */
/* What the members' profiles say about a group.  Each @list has PAXOS_PROFILES entries. */
#ifndef PAXOSCTL_PROFILE_H
#define PAXOSCTL_PROFILE_H

#include <stdio.h>

#include "../../lib/ipc.h"

/* NULL if the profile of @node is unknown. */
const struct paxos_profile *profile_of(const struct paxos_profile *list, uint16_t node);
/* A tie-breaker runs no application.  A server may be barred from leading too, but has a gid. */
bool is_tie_breaker(bool never_leads, bool has_gid);
bool profile_is_tie_breaker(const struct paxos_profile *profile);
/* The name or number of its gid; NULL if it has none, or that is unknown. */
const char *profile_gid(const struct paxos_profile *profile);
/* A server whose gid and gid-snapshots at least half of the servers share, or NULL. */
const struct paxos_profile *profile_common_access(const struct paxos_profile *list);
/* Writes the settings that conflict, in parts that begin with "; ". */
void profile_list_conflicts(const struct ipc_status *status, FILE *file);

#endif
