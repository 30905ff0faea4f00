/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The slots in which keys last changed, for WATCH and expiry.  Every host gives the same answers.
 * An answer may report a change that did not happen, but never misses one.
 */
#ifndef PAXOS_REDIS_CHANGES_H
#define PAXOS_REDIS_CHANGES_H

#include <stdint.h>

#include "../server/api.h"

void changes_open(void);
/* The key's index in the table of rules 1 and 2. */
uint32_t changes_place(int database, const struct redis_string *key);

void changes_key(int database, const struct redis_string *key);
/* The key, or one of its fields, starts a countdown for this stored time. */
void changes_ttl(int database, const struct redis_string *key, int64_t stored);
void changes_flushed(void);
void changes_swapped(int first, int second);

/* Whether the key changed after @slot, given whether it @existed then and @exists now. */
bool changes_since(int database, const struct redis_string *key, uint64_t slot, bool existed,
		   bool exists);
/* A cruder answer, which also counts every flush. */
bool changes_maybe_since(int database, const struct redis_string *key, uint64_t slot);
/* For rules 3 only. */
bool changes_ttl_since(int database, const struct redis_string *key, int64_t stored, uint64_t slot);

void changes_save(struct redis_io *io);
void changes_load(struct redis_io *io);

#endif
