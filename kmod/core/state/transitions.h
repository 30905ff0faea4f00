/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The only functions that a lower directory of the core may call in a higher one.
 *
 * Each of them must take effect before the calling function continues.  A flag, a queue or a
 * function pointer would change the order of events, or hide it.  tests/static/layers reads this
 * list, and rejects any other upward call.
 */
#ifndef _PAXOS_CORE_TRANSITIONS_H
#define _PAXOS_CORE_TRANSITIONS_H

#include "../replica.h"

/*
 * leader/role.c, called by the acceptor; the first also by phase 1.  A higher ballot must end this
 * node's ballot before the next item of the same message is processed.
 */
void paxos_become_follower(struct paxos_replica *r);
void paxos_follow_leader(struct paxos_replica *r, u64 ballot);

/* leader/role.c, called by phase 1.  The promise that completes a majority fixes the first slot. */
void paxos_become_leader(struct paxos_replica *r);

/*
 * membership/, called by the learner and by trim.c.  New quorums must apply before the next slot
 * is delivered or its votes are counted (rule 13).
 */
void paxos_membership_changed(struct paxos_replica *r, bool new);
void paxos_members_refresh(struct paxos_replica *r);

/*
 * membership/membership.c, called by pending.c.  These complete this node's own CONFIG proposal,
 * whose entry pending.c releases next.
 */
void paxos_membership_delivered(struct paxos_replica *r, const struct paxos_chosen *chosen,
				struct paxos_effects *fx);
bool paxos_membership_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);

#endif /* _PAXOS_CORE_TRANSITIONS_H */
