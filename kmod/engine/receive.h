/* SPDX-License-Identifier: GPL-2.0 */
/* Reading datagrams from a group's socket.  For the engine thread, under the engine lock. */
#ifndef _PAXOS_RECEIVE_H
#define _PAXOS_RECEIVE_H

#include <linux/types.h>

struct paxos_group;

bool paxos_receive(struct paxos_group *group);
bool paxos_receive_drop(struct paxos_group *group);

#endif /* _PAXOS_RECEIVE_H */
