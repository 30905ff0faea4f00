/* SPDX-License-Identifier: GPL-2.0 */
/* What a join is going to do.  These return an exit status.  @own is this host's node, or 0. */
#ifndef PAXOSCTL_ENROLL_PLAN_H
#define PAXOSCTL_ENROLL_PLAN_H

#include "host.h"

/* The members that this host replaces.  An id of 0 means none. */
struct outgoing {
	uint16_t voter;
	unsigned int learners;
	uint16_t learner[PAXOS_JOIN_MEMBERS];
	uint16_t named;			/* by --replace */
	uint16_t here;			/* at this host's address; a voter if there is one */
};

int plan_outgoing(const struct host *host, uint16_t own, struct outgoing *outgoing);
/* Checks that the group is the intended one, and completes the settings.  It changes nothing. */
int plan_node(struct host *host, uint16_t own);
/* Decides whether the running node will be promoted, and records that in its profile. */
int plan_promotion(struct host *host);

#endif
