/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_MEMORY_H
#define PAXOS_REDIS_MEMORY_H

#include <stdint.h>

#include "command.h"

#define MEMORY_SHORT "OOM command not allowed when used memory > 'maxmemory'."

/*
 * How much memory data may take before clients of this host are refused to add to them; 0: any.
 * It is judged where the client is: on another host there may be room, but what the log has all
 * run.
 */
void memory_limit(uint64_t bytes);
uint64_t memory_limited_to(void);
bool memory_is_short(void);
/*
 * May the command join a batch, whose earlier commands can add *@growth bytes beyond their own
 * size?  Adds this one's share.  If not, it must be sent alone, and the memory measured before it.
 */
bool memory_admits(const struct command *command, struct redis_string **argv, int argc,
		   uint64_t *growth);

void memory_open(void);
/* The hard limit of client-output-buffer-limit for normal clients, or 0.  For any thread. */
uint64_t memory_output_limit(void);

#endif
