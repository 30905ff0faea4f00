/* SPDX-License-Identifier: GPL-2.0 */
/* The remaining TTL of a key, for a script of the log: the same on all hosts, by no wall clock. */
#ifndef PAXOS_REDIS_REMAINING_H
#define PAXOS_REDIS_REMAINING_H

#include "../server/bytes.h"

void remaining_open(void);
/* Appends this host's measurements to an operation that has OPERATION_TTLS. */
void remaining_attach(struct bytes *operation);
/* Takes them from the end of each operation that is executed, after its profile. */
void remaining_begin(uint32_t operation, struct reader *reader);
/* The current entry gives a key this stored time. */
void remaining_note(int64_t stored);
/* In ms, for a key with this stored time.  Negative if it is unknown. */
int64_t remaining_ms(int64_t stored);

#endif
