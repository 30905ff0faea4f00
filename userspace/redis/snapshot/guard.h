/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_GUARD_H
#define PAXOS_REDIS_GUARD_H

#include <stdint.h>

#define GUARD_UNVERIFIED "the data has not been verified against the log yet"

void guard_open(void);
/* The data in memory is known to belong to the group's log. */
bool guard_verified(void);
/* NULL, or why writes are held back.  Reads are held back only while the data is unverified. */
const char *guard_reason(void);
/* Requests have been held back for too long and should fail. */
bool guard_overdue(void);

/* The data or the group was replaced: stop serving until the data is verified again. */
void guard_suspend(void);
/* Accept data at @slot once, if it can be neither verified nor shown to be foreign. */
void guard_trust(uint64_t slot);
/* The same, and without waiting for the node: a peer has it under this log's identity. */
void guard_vouch(uint64_t slot);
/* Verifies the data if necessary, then updates the claim.  Exits if it or the log is foreign. */
void guard_check(void);

#endif
