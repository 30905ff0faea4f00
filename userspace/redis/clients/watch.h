/* SPDX-License-Identifier: GPL-2.0 */
/* The keys that this host's clients watch.  Unlike changes.h, this knows exactly what changed. */
#ifndef PAXOS_REDIS_WATCH_H
#define PAXOS_REDIS_WATCH_H

#include <stdbool.h>

#include "../server/api.h"
#include "../server/bytes.h"

/* The keys of one connection.  NULL stands for none. */
struct watches;

/* Adds a key, which counts as changed until watches_arm(). */
void watches_add(struct watches **watches, int database, const struct redis_string *key);
/* From now on, only real changes of the added keys count. */
void watches_arm(struct watches *watches);
bool watches_changed(const struct watches *watches);
/* Appends them for an OPERATION_EXEC, as unchanged through the last applied slot. */
void watches_put(struct bytes *operation, const struct watches *watches);
void watches_free(struct watches *watches);
/* Reads what watches_put() wrote.  True if a key may have changed since; the same on all hosts. */
bool watches_conflict(struct reader *reader);

void watch_key_changed(int database, const struct redis_string *key);
/* @database, or all if it is -1, was flushed or swapped. */
void watch_database_changed(int database);
/* A snapshot replaces the data. */
void watch_all_changed(void);

#endif
