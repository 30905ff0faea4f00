/* SPDX-License-Identifier: GPL-2.0 */
/* Priority: raises the engine threads above ordinary tasks, within a CPU budget. */
#ifndef _PAXOS_PRIORITY_H
#define _PAXOS_PRIORITY_H

#include <linux/types.h>

struct paxos_priority {
	u64 charged_ns;			/* CPU time of the thread that has been accounted for */
};

/* Both act on the calling thread, which owns @priority. */
void paxos_priority_init(struct paxos_priority *priority);
void paxos_priority_update(struct paxos_priority *priority);

#endif /* _PAXOS_PRIORITY_H */
