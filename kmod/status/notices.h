/* SPDX-License-Identifier: GPL-2.0 */
/* Notices: what the core wants people to know, as lines of the kernel log. */
#ifndef _PAXOS_NOTICES_H
#define _PAXOS_NOTICES_H

#include "../core/effects.h"

/* When the log may be told again of a refusal: [by a peer][PAXOS_REFUSED_...; 0: another]. */
struct paxos_quiet {
	u64 until_us[2][PAXOS_REFUSED_REMOVED + 1];
};

bool paxos_notice_due(struct paxos_quiet *quiet, const struct paxos_notice *notice, u64 now_us);
void paxos_notice_leader(const char *group, u16 node);
void paxos_notice_claim(const char *group, const char *claim);
void paxos_notice_print(const char *group, u16 self, const struct paxos_notice *notice);
const char *paxos_refused_why(u8 why);

#endif /* _PAXOS_NOTICES_H */
