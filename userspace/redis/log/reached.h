/* SPDX-License-Identifier: GPL-2.0 */
/* The last slot that any server process of this host may have applied, and so acknowledged. */
#ifndef PAXOS_REDIS_REACHED_H
#define PAXOS_REDIS_REACHED_H

#include <stdint.h>

void reached_open(void);
/* The server exits. */
void reached_close(void);
/* UINT64_MAX while it is unknown. */
uint64_t reached_slot(void);
/* Call it after each slot, before any reply is sent. */
void reached_note(uint64_t slot);
/* No process of this host has applied a slot after this one. */
void reached_limit(uint64_t slot);
/* If the server dies in this operation, the next one logs it. */
void reached_suspect(uint64_t slot, uint32_t operation);

#endif
