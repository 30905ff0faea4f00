// SPDX-License-Identifier: GPL-2.0
/* Derives a group's settings from its members' profiles, and finds the members that conflict. */
#include <endian.h>
#include <string.h>

#include "../application/application.h"
#include "../cli/text.h"
#include "profile.h"

/* A node takes a peer for unreachable at times if the peer's timeout is that much longer. */
#define ELECTION_RATIO_MAX 4ull

const struct paxos_profile *profile_of(const struct paxos_profile *list, uint16_t node)
{
	int at = node ? paxos_profile_index(list, htole16(node)) : -1;

	return at < 0 ? NULL : &list[at];
}

bool is_tie_breaker(bool never_leads, bool has_gid)
{
	return never_leads && !has_gid;
}

bool profile_is_tie_breaker(const struct paxos_profile *profile)
{
	return is_tie_breaker(profile->flags & PAXOS_PROFILE_NEVER,
			      profile->flags & PAXOS_PROFILE_GID);
}

const char *profile_gid(const struct paxos_profile *profile)
{
	const char *name = profile->gid;

	return *name && !name[sizeof(profile->gid) - 1] && !text_has_control(name) ? name : NULL;
}

/* With gid = root, the administrator says that no other user needs the group on that host. */
static bool is_server(const struct paxos_profile *profile)
{
	return profile->flags & PAXOS_PROFILE_VOTER && !profile_is_tie_breaker(profile) &&
	       strcmp(profile_gid(profile) ?: "", "root");
}

static bool is_name(const char *gid)
{
	return gid && gid[strspn(gid, "0123456789")];
}

/* Does @profile grant what @common does?  Numbers are local to a host, so they may differ. */
static bool grants(const struct paxos_profile *profile, const struct paxos_profile *common)
{
	return !(common->flags & ~profile->flags & (PAXOS_PROFILE_GID | PAXOS_PROFILE_SNAPSHOTS)) &&
	       (!is_name(profile_gid(profile)) || !is_name(common->gid) ||
		!strcmp(profile->gid, common->gid));
}

/* The choice must not depend on the order of the list, so that all hosts name the same member. */
static bool is_preferred(const struct paxos_profile *a, const struct paxos_profile *b)
{
	if ((a->flags ^ b->flags) & PAXOS_PROFILE_SNAPSHOTS)
		return a->flags & PAXOS_PROFILE_SNAPSHOTS;
	return le16toh(a->node) < le16toh(b->node);
}

const struct paxos_profile *profile_common_access(const struct paxos_profile *list)
{
	const struct paxos_profile *common = NULL;

	for (const struct paxos_profile *at = list; at < list + PAXOS_PROFILES; at++) {
		int balance = 0;

		if (!is_server(at) || !profile_gid(at))
			continue;
		for (unsigned int i = 0; i < PAXOS_PROFILES; i++)
			if (is_server(&list[i]))
				balance += grants(&list[i], at) ? 1 : -1;
		if (balance >= 0 && (!common || is_preferred(at, common)))
			common = at;
	}
	return common;
}

/* An application that has claimed the log there has the access that it needs. */
static bool has_claimed(const struct ipc_status *status, uint16_t node)
{
	for (struct application app = { 0 }; application_next(status, &app);)
		for (const struct replica *replica = app.replica; replica->node; replica++)
			if (replica->node == node && replica->claimed && !app.in_log)
				return true;
	return false;
}

static const char *kind_of(const struct paxos_profile *profile)
{
	if (profile->kernel)
		return profile->kernel == PAXOS_KERNEL_MACHINE ? "kernel = machine" :
								 "kernel = exclusive";
	if (profile->flags & PAXOS_PROFILE_EXCLUSIVE)
		return "locks = yes";
	return "neither locks nor kernel";
}

void profile_list_conflicts(const struct ipc_status *status, FILE *file)
{
	const struct paxos_profile *own = status->profile, *common = profile_common_access(own);
	uint32_t own_ms = le32toh(own->election_ms);

	for (const struct paxos_profile *at = own; at < own + PAXOS_PROFILES; at++) {
		uint32_t ms = le32toh(at->election_ms);
		uint16_t node = le16toh(at->node);

		if (!node)
			continue;
		if (strcmp(kind_of(at), kind_of(own)))
			fprintf(file, "; node %u has %s, but node %u has %s", node, kind_of(at),
				status->node, kind_of(own));
		else if (ms > ELECTION_RATIO_MAX * own_ms || own_ms > ELECTION_RATIO_MAX * ms)
			fprintf(file, "; node %u has election = %u, but node %u has %u", node, ms,
				status->node, own_ms);
		else if (common && is_server(at) && !grants(at, common) &&
			 !has_claimed(status, node))
			fprintf(file, "; node %u needs gid = %s%s, as node %u has", node,
				common->gid, common->flags & PAXOS_PROFILE_SNAPSHOTS ?
				" and gid-snapshots = yes" : "", le16toh(common->node));
	}
}
