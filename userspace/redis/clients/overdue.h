/* SPDX-License-Identifier: GPL-2.0 */
/* Answers every write before client libraries time out, because they would send it again. */
#ifndef PAXOS_REDIS_OVERDUE_H
#define PAXOS_REDIS_OVERDUE_H

#include "client.h"

/* @client has sent a write.  Does nothing if it is watched already, or is a blocking command. */
void overdue_watch(struct client *client);
/* @client has been answered. */
void overdue_forget(struct client *client);
/* An entry of this host is being applied. */
void overdue_note_progress(void);

#endif
