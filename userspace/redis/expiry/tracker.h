/* SPDX-License-Identifier: GPL-2.0 */
/* Keeps one countdown for each key and each hash field that has a TTL. */
#ifndef PAXOS_REDIS_TRACKER_H
#define PAXOS_REDIS_TRACKER_H

#include "../commands/hash.h"
#include "countdowns.h"

enum tracked { TRACKED_KEYS, TRACKED_FIELDS, TRACKED_KINDS };

/* What a countdown stands for.  The names point into the countdown. */
struct target {
	const char *key, *field;	/* @field is NULL for a whole key */
	size_t key_size, field_size;
	int64_t stored;			/* its expiry time as Redis has it; 0: it has lost it */
};

/* A keyspace event in the database that @ctx has selected. */
void tracker_event(struct redis_ctx *ctx, int type, const char *event, struct redis_string *key);
/* COPY is about to run.  No event names its source. */
void tracker_copying(const struct redis_string *source);
/* The current entry gives @key its time. */
void tracker_set_key(int database, struct redis_string *key, int64_t stored);
/* The current entry gives @fields their time.  With @only_extend, no countdown is shortened. */
void tracker_set_fields(int database, const struct hash_fields *fields, bool only_extend);
/* While this is on, no key's countdown is shortened: GT may compare the times of two clocks. */
void tracker_only_extend(bool on);
/* Shortens the countdowns that began late, in the background, while the clocks agree. */
void tracker_correct(void);
/*
 * True while requests must wait, because the server has just started with a key that has expired
 * if its clock is right.  This ends with the first correction.
 */
bool tracker_in_doubt(void);
/* @database is -1 for all. */
void tracker_flushed(int database, bool async);
void tracker_swapped(int first, int second);
/* Drops some countdowns of deleted fields.  Call this periodically. */
void tracker_sweep(void);

/* Databases from this number on have no countdowns. */
int tracker_databases(void);
/* Valid until the next call. */
struct countdowns *tracker_set(int database, enum tracked kind);
/* The countdown of a key, or of its @field if that is not NULL.  NULL if there is none. */
struct countdown *tracker_find(int database, const struct redis_string *key,
			       const struct redis_string *field);
struct target tracker_resolve(int database, enum tracked kind, const struct countdown *countdown);
size_t tracker_count(void);

#endif
