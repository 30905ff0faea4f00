/* SPDX-License-Identifier: GPL-2.0 */
/* Compares the wall clocks of the servers.  A lone server counts as its own peer. */
#ifndef PAXOS_REDIS_CLOCKS_H
#define PAXOS_REDIS_CLOCKS_H

#include <stdint.h>

void clocks_open(void);
/* True if a peer's clock confirms the timestamps of this host's new entries. */
bool clocks_confirmed(void);
/* The timestamp of a new entry. */
int64_t clocks_timestamp(void);
/* True if a peer's clock confirms the @stored time of a countdown that ends at @at. */
bool clocks_confirm(int64_t stored, int64_t at);

/* True if peers answered in the last round, and all their clocks agreed with this host's. */
bool clocks_agree(void);
/* The same, but false for a lone server. */
bool clocks_agree_with_peers(void);
/* True if the last round had no answer, but one is still expected since the start. */
bool clocks_undecided(void);
/* When a confirmed @stored time has certainly passed, by the steady clock.  Needs agreement. */
int64_t clocks_end(int64_t stored);

#endif
