/* SPDX-License-Identifier: GPL-2.0 */
/* Recovery from an entry that crashes the servers, or from a script that never ends. */
#ifndef PAXOS_REDIS_STUCK_H
#define PAXOS_REDIS_STUCK_H

#include "../server/api.h"

void stuck_open(void);

enum stuck_unit {
	STUCK_OPERATION,	/* the module argument skip-entry */
	STUCK_SCRIPT,		/* skip-script */
};

/* Takes the value of a module argument.  False if it is malformed or mistyped. */
bool stuck_skip(enum stuck_unit unit, const char *position);
/* The first operation of this slot, from @number on, that is to be skipped; or UINT32_MAX. */
uint32_t stuck_next_operation(uint32_t number);
/* Call for each script or function of the log.  Replaces it with an error if it is skipped. */
void stuck_note(struct redis_filter *filter);

#endif
