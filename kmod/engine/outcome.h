/* SPDX-License-Identifier: GPL-2.0 */
/* Finishing requests, and describing their errors. */
#ifndef _PAXOS_OUTCOME_H
#define _PAXOS_OUTCOME_H

#include "../request.h"

struct paxos_group;

/* Under the engine lock. */
void paxos_outcome_finish(struct paxos_group *group, struct paxos_request *request,
			  const struct paxos_answer *answer);
void paxos_outcome_answers(struct paxos_group *group, const struct paxos_answer *answer, u32 count);

/*
 * Describe the error of the failed @request, with advice, in @text: 1 to PAXOS_MESSAGE_TEXT_MAX
 * bytes and a NUL.
 */
void paxos_outcome_text(const struct paxos_request *request, char *text);

#endif /* _PAXOS_OUTCOME_H */
