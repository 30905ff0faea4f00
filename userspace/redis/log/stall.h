/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_STALL_H
#define PAXOS_REDIS_STALL_H

/* Fails the commands that wait for the log, if it has stopped advancing.  Call it periodically. */
void stall_check(void);

#endif
