/* SPDX-License-Identifier: GPL-2.0 */
/* Digests of replies, independent of the protocol version and of the order of elements. */
#ifndef PAXOS_REDIS_RESULTS_H
#define PAXOS_REDIS_RESULTS_H

#include "../clients/command.h"

/* Extends a digest with a number.  The order matters. */
uint64_t results_chain(uint64_t digest, uint64_t number);
/* Of the reply to a command of the log, leaving out what may differ between hosts.  0: nothing. */
uint64_t results_digest_of(const struct command *command, struct redis_reply *reply);

#endif
