/* SPDX-License-Identifier: GPL-2.0 */
/* Stepping and flushing the core.  The caller holds the engine lock. */
#ifndef _PAXOS_STEP_H
#define _PAXOS_STEP_H

#include <linux/types.h>

struct paxos_event;
struct paxos_group;

bool paxos_step_event(struct paxos_group *group, struct paxos_event *event);
bool paxos_step_flush(struct paxos_group *group);
bool paxos_step_out_of_time(const struct paxos_group *group);

#endif /* _PAXOS_STEP_H */
