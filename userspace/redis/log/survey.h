/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Asks all running servers one question, outside the log, and collects their answers.  A server
 * that makes no progress for about a second is left out, as is one whose module lacks surveys.
 */
#ifndef PAXOS_REDIS_SURVEY_H
#define PAXOS_REDIS_SURVEY_H

#include "../server/bytes.h"

/* The longest question or answer. */
#define SURVEY_BYTES_MAX (64 << 20)

struct survey_events {
	/* Another server asks @question.  @answer must not remain empty. */
	void (*asked)(struct reader *question, struct bytes *answer);
	/* The survey has ended.  This may begin the next one, which invalidates @answers. */
	void (*ended)(struct reader *answers, unsigned int count);
};

void survey_open(const struct survey_events *events);
/* Takes @question, which must not be empty.  One at a time; it may end before this returns. */
void survey_begin(struct bytes *question);

#endif
