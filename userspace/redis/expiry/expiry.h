/* SPDX-License-Identifier: GPL-2.0 */
/* Proposes the deletion of keys and fields whose countdown has ended. */
#ifndef PAXOS_REDIS_EXPIRY_H
#define PAXOS_REDIS_EXPIRY_H

#include "../server/api.h"
#include "../server/bytes.h"

/* A countdown will end at @at. */
void expiry_expect(int64_t at);

/* Queues the expiry of the overdue keys that @operation names.  Call this before queueing it. */
void expiry_before_write(const struct bytes *operation);
/*
 * Queues the expiry of whatever this read could see although it was overdue at @by.  Returns 0 if
 * there is nothing.  Otherwise, ask again once expiry_has_ended() is true for the result.
 */
uint64_t expiry_before_read(int database, struct redis_string **argv, int argc, int64_t by);
/* False if expiry_before_read() would find nothing for any read. */
bool expiry_is_due(int64_t by);
bool expiry_has_ended(uint64_t ticket);

#endif
