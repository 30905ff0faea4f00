/* SPDX-License-Identifier: GPL-2.0 */
/* Compares the digests of a check with those of the other hosts. */
#ifndef PAXOS_REDIS_VOTE_H
#define PAXOS_REDIS_VOTE_H

#include "../server/api.h"
#include "../server/bytes.h"

struct digests {
	uint64_t data;
	uint64_t results;	/* of the commands since the previous check */
	bool has_results;
};

struct dispute {
	uint64_t slot;		/* 0: there was none */
	uint64_t digest;	/* of this host */
};

void vote_open(void);
/* This host has executed the check with the random @token in the current slot. */
void vote_cast(uint64_t token, const struct digests *digests);
/* Asks again about the last check, if it is undecided. */
void vote_repeat(void);
void vote_save(struct bytes *bytes);
/* The data was replaced, so this host's votes are void. */
void vote_load(struct reader *reader);
/* The last check of the current data in which another host differed. */
struct dispute vote_dispute(void);
void vote_info(struct redis_info *info);

#endif
