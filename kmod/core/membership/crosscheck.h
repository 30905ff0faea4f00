/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_CROSSCHECK_H
#define _PAXOS_CORE_CROSSCHECK_H

#include "../format/message.h"
#include "../format/table.h"

/* Which configurations a node knows, and through which slot it would know of others. */
struct paxos_config_digest {
	bool known;			/* false: it says nothing */
	bool voter;			/* it is one, by the newest */
	u64 through;
	u64 newest, older;		/* slots that they were chosen in */
	u32 newest_csum, older_csum;
};

void paxos_config_digest_of(const struct paxos_table *table, u16 node,
			    struct paxos_config_digest *out);
bool paxos_config_digest_conflicts(const struct paxos_config_digest *a,
				   const struct paxos_config_digest *b,
				   u64 *slot);
void paxos_config_digest_encode(const struct paxos_config_digest *own,
				struct paxos_watermark *watermark);
void paxos_config_digest_decode(const struct paxos_message *hello, u16 from,
				struct paxos_config_digest *out);

#endif /* _PAXOS_CORE_CROSSCHECK_H */
