/* SPDX-License-Identifier: GPL-2.0 */
/* Which server versions have computed a host's data. */
#ifndef PAXOS_REDIS_PEDIGREE_H
#define PAXOS_REDIS_PEDIGREE_H

#include "../server/bytes.h"

struct pedigree {
	uint32_t version;	/* of the running server */
	uint64_t earlier;	/* a digest of the earlier versions and their last slots; 0: none */
};

struct pedigree pedigree_own(void);
/* True if each entry was executed by the same version for that data as for this host's. */
bool pedigree_is_shared(struct pedigree other);

void pedigree_save(struct bytes *bytes);
/* A snapshot of module 0.4.0 or older has only its server's @version, or 0. */
void pedigree_load(struct reader *reader, uint32_t version);

#endif
