/* SPDX-License-Identifier: GPL-2.0 */
/* Passing queued requests to the core, and timing them out.  The caller holds the engine lock. */
#ifndef _PAXOS_DISPATCH_H
#define _PAXOS_DISPATCH_H

#include <linux/types.h>

struct paxos_group;

bool paxos_dispatch_due(struct paxos_group *group);
void paxos_dispatch_take(struct paxos_group *group);
bool paxos_dispatch_has_more(struct paxos_group *group);
void paxos_dispatch_refuse(struct paxos_group *group);

#endif /* _PAXOS_DISPATCH_H */
