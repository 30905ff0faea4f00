/* SPDX-License-Identifier: GPL-2.0 */
/* Hides the entries that are replayed after a restart from the clients that connected since. */
#ifndef PAXOS_REDIS_REPLAY_H
#define PAXOS_REDIS_REPLAY_H

#include "../server/api.h"

void replay_open(void);
/* Old entries remain to be executed. */
bool replay_pending(void);
/* For a client's command.  True: it must wait for the replay, and was replaced by an error. */
bool replay_refuses(struct redis_filter *filter);

/* Around each entry.  @own: this process proposed it. */
void replay_begin(bool own);
void replay_end(void);

#endif
