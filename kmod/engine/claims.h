/* SPDX-License-Identifier: GPL-2.0 */
/* Log claims: named, durable bounds that automatic trimming never passes. */
#ifndef _PAXOS_CLAIMS_H
#define _PAXOS_CLAIMS_H

#include "diskwork.h"

struct paxos_request;

/* Guarded by the engine lock, except as noted. */
struct paxos_claims {
	/* Changed under published.lock as well, so either lock is enough for reading. */
	struct paxos_super_claim durable[PAXOS_CLAIMS_MAX];
	/* Equal to @durable unless a change is being written; constant during the write. */
	struct paxos_super_claim next[PAXOS_CLAIMS_MAX];
	enum paxos_work_state writing;
	int error;			/* set by the work item before it is done */
	u64 cookie;			/* identifies the request that is being written */
};

void paxos_claims_load(struct paxos_group *group);
void paxos_claims_write(struct paxos_group *group);
const struct paxos_super_claim *paxos_claims_find(const struct paxos_super_claim *claim,
						  const char *name);

/* Under the engine lock. */
bool paxos_claims_change(struct paxos_group *group, struct paxos_request *request);
void paxos_claims_complete(struct paxos_group *group);

static inline const struct paxos_super_claim *
paxos_claims_lower(const struct paxos_super_claim *lowest, const struct paxos_super_claim *claim)
{
	if (!*claim->name || (lowest && le64_to_cpu(lowest->slot) <= le64_to_cpu(claim->slot)))
		return lowest;
	return claim;
}

/* The claim that bounds automatic trimming, or NULL if there is none. */
static inline const struct paxos_super_claim *paxos_claims_lowest(const struct paxos_claims *claims)
{
	const struct paxos_super_claim *lowest = NULL;
	u32 i;

	for (i = 0; i < PAXOS_CLAIMS_MAX; i++) {
		lowest = paxos_claims_lower(lowest, &claims->durable[i]);
		lowest = paxos_claims_lower(lowest, &claims->next[i]);
	}
	return lowest;
}

#endif /* _PAXOS_CLAIMS_H */
