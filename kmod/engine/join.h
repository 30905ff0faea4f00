/* SPDX-License-Identifier: GPL-2.0 */
/* The requests of new hosts. */
#ifndef _PAXOS_JOIN_H
#define _PAXOS_JOIN_H

#include "../core/replica.h"
#include "../request.h"

/* Protected by the engine lock, except that add_done() sets @done without it. */
struct paxos_joins {
	struct paxos_sponsor sponsor;
	struct paxos_request request;	/* the last "member add" for a new host */
	bool done;			/* @request has completed */
};

/* Under the engine lock. */
bool paxos_join_receive(struct paxos_group *group, const u8 *data, u32 length);

#endif /* _PAXOS_JOIN_H */
