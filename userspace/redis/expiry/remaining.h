/* SPDX-License-Identifier: GPL-2.0 */
/* The remaining TTL of a key or a hash field, without comparing the wall clocks of two hosts. */
#ifndef PAXOS_REDIS_REMAINING_H
#define PAXOS_REDIS_REMAINING_H

#include "../server/api.h"
#include "../server/bytes.h"

/* The options GT and LT. */
enum comparison { COMPARISON_NONE, COMPARISON_GREATER, COMPARISON_LESS };

void remaining_open(void);
/* Appends this host's measurements to an operation that has OPERATION_TTLS. */
void remaining_attach(struct bytes *operation);
/* Takes them from the end of each operation that is executed, after its profile. */
void remaining_begin(uint32_t operation, struct reader *reader);
/* The current entry gives a key or a field this stored time. */
void remaining_note(int64_t stored);
/* For a key, or its @field if that is not NULL.  In the log, all hosts get the same result. */
int64_t remaining_ms(struct redis_ctx *ctx, const struct redis_string *key,
		     const struct redis_string *field, int64_t stored);
/*
 * Redis is about to compare the stored time with @wanted, which is by the entry's clock.  If the
 * remaining TTL gives another outcome, that TTL is first set again by the entry's clock.
 */
void remaining_align(struct redis_ctx *ctx, struct redis_string *key, struct redis_string *field,
		     enum comparison comparison, int64_t wanted);

#endif
