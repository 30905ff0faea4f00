/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_AGREEMENT_H
#define _PAXOS_CORE_AGREEMENT_H

#include "../format/message.h"
#include "../format/table.h"

/* Which configurations a node knows, and through which slot it would know of others. */
struct paxos_governs {
	bool known;			/* false: it says nothing */
	bool voter;			/* it is one, by the newest */
	u64 through;
	u64 newest, older;		/* slots that they were chosen in */
	u32 newest_sum, older_sum;
};

void paxos_governs_of(const struct paxos_table *table, u16 node, struct paxos_governs *out);
bool paxos_governs_differ(const struct paxos_governs *a, const struct paxos_governs *b,
			  u64 *slot);
void paxos_governs_say(const struct paxos_governs *own, struct paxos_claim *claim);
void paxos_governs_hear(const struct paxos_message *hello, u16 from, struct paxos_governs *out);

#endif /* _PAXOS_CORE_AGREEMENT_H */
