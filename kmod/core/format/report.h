/* SPDX-License-Identifier: GPL-2.0 */
/* What a node tells its peers about its claims and its applications. */
#ifndef _PAXOS_CORE_REPORT_H
#define _PAXOS_CORE_REPORT_H

#include "message.h"

/* What an application says about itself; see enum paxos_report_attr. */
struct paxos_report {
	bool known;			/* it has reported, so the rest is valid */
	bool ready;
	u64 at_us;			/* when it reported, by this node's clock */
	u64 applied;
	u64 digest_slot;
	u64 digest;
	char error[PAXOS_REASON_MAX + 1];
};

#endif /* _PAXOS_CORE_REPORT_H */
