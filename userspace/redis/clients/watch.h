/* SPDX-License-Identifier: GPL-2.0 */
/* The keys that this host's clients watch.  Unlike changes.h, this knows exactly what changed. */
#ifndef PAXOS_REDIS_WATCH_H
#define PAXOS_REDIS_WATCH_H

#include "../server/api.h"
#include "../server/bytes.h"

/* The keys of one connection.  NULL stands for none. */
struct watches;

/* A key counts as changed until it is added with @arm.  From then on, only real changes count. */
void watches_add(struct watches **watches, int database, struct redis_string **keys, int count,
		 bool arm);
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
