/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_DIGEST_H
#define PAXOS_REDIS_DIGEST_H

#include "../server/api.h"

/* PAXOS.DIGEST: every host notes what all of its data come to, at the same place of the log. */
void digest_open(void);

/* The newest; slot 0: none was asked for. */
#define DIGEST_TEXT 40
extern struct digest {
	uint64_t slot;
	char text[DIGEST_TEXT + 1];
} digest;

#endif
