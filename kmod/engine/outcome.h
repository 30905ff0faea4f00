/* SPDX-License-Identifier: GPL-2.0 */
/* Outcome: what the core's answers mean to a caller. */
#ifndef _PAXOS_OUTCOME_H
#define _PAXOS_OUTCOME_H

#include "../request.h"

struct paxos_group;

/* Under the engine lock. */
void paxos_outcome_finish(struct paxos_group *group, struct paxos_request *request,
			  const struct paxos_answer *answer);
void paxos_outcome_answer(struct paxos_group *group, const struct paxos_answer *answer);

/*
 * What is wrong with an answered @request, and what to do; empty if nothing is, or
 * if the error says it all.  At most PAXOS_MESSAGE_TEXT_MAX bytes and a zero.
 */
void paxos_outcome_text(const struct paxos_request *request, char *text);

#endif /* _PAXOS_OUTCOME_H */
