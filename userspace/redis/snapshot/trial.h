/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_TRIAL_H
#define PAXOS_REDIS_TRIAL_H

/* Precedes Redis's load at startup, and deals with the failed loads of earlier processes. */
void trial_open(void);
/* Follows that load. */
void trial_started(void);
/* Preserves Redis's file, which a peer's is about to replace.  False on failure. */
bool trial_keep_previous(void);
/* Loads Redis's file, which is now the peer's.  Ends the server if it cannot. */
void trial_load(void);

#endif
