/* SPDX-License-Identifier: GPL-2.0 */
/* Which version of the execution rules new operations use.  See run.rules for the current one. */
#ifndef PAXOS_REDIS_RULES_H
#define PAXOS_REDIS_RULES_H

#include <stdint.h>

#include "../server/api.h"

#define RULES_NEWEST 6

/* The end of an error about a feature that needs the current rules. */
#define RULES_ADVICE "upgrade the paxos module on all hosts, then run PAXOS.FINALIZE"

void rules_open(void);
/* The version of this host's new operations.  It never decreases. */
unsigned int rules_version(void);
/* True from version 2 on. */
bool rules_finalized(void);
/* NULL, or why the group's rules endanger its data now. */
const char *rules_warning(void);
/* The flags for a new operation. */
uint32_t rules_flags(void);

/* Marks the random origin of this process as that of a current module. */
uint64_t rules_mark_origin(uint64_t origin);
void rules_note_origin(uint64_t origin);
/* Call with the first word of each operation that is applied; updates struct run. */
void rules_note_operation(uint32_t operation);

#endif
