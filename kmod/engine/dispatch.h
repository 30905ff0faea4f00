/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Callers: how the engine brings requests of this host to the core, and answers
 * back.  All of it under the engine's lock.
 */
#ifndef _PAXOS_DISPATCH_H
#define _PAXOS_DISPATCH_H

struct paxos_group;

void paxos_dispatch_due(struct paxos_group *group);
void paxos_dispatch_take(struct paxos_group *group);
void paxos_dispatch_refuse(struct paxos_group *group);

#endif /* _PAXOS_DISPATCH_H */
