/* SPDX-License-Identifier: GPL-2.0 */
/* The remaining TTL of a key or a hash field. */
#ifndef PAXOS_REDIS_REMAINING_H
#define PAXOS_REDIS_REMAINING_H

#include "../server/api.h"
#include "../server/bytes.h"

/* The options GT and LT. */
enum comparison { COMPARISON_NONE, COMPARISON_GREATER, COMPARISON_LESS };

void remaining_open(void);
/* Takes any measured TTLs from the end of each operation that is executed, after its profile. */
void remaining_begin(uint32_t operation, struct reader *reader);
/* The current entry gives a key or a field this stored time. */
void remaining_note(int64_t stored);
/* In the log, all hosts get the same result. */
int64_t remaining_ms(int64_t stored);
/*
 * Redis is about to compare the stored time with @wanted, which is by the entry's clock.  If a
 * measured TTL gives another outcome, that TTL is first set again by the entry's clock.
 */
void remaining_align(struct redis_ctx *ctx, struct redis_string *key, struct redis_string *field,
		     enum comparison comparison, int64_t wanted);

#endif
