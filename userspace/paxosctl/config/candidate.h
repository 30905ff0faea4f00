/* SPDX-License-Identifier: GPL-2.0 */
/* Whether a peer answers at an address that a user has given or the log has recorded. */
#ifndef PAXOSCTL_CANDIDATE_H
#define PAXOSCTL_CANDIDATE_H

#include "../../lib/ipc.h"

/* By this time, a peer that is up has answered at any address that works. */
uint64_t candidate_deadline_us(const struct ipc_status *status);
/* Is @peer known to answer at its address in the log? */
bool candidate_record_works(const struct ipc_peer *peer);

/* These wait for an answer, and print a warning if none comes. */

/* False: @node is up, but not at the address that a user has given. */
bool candidate_await_given(struct ipc *ipc, const char *group, uint16_t node, uint64_t end_us);
/* A membership change has recorded @address for @node. */
void candidate_await_recorded(struct ipc *ipc, const char *group, uint16_t node,
			      const union address *address);
/* Checks the recorded addresses of all peers that are up. */
void candidate_check_records(struct ipc *ipc, const struct ipc_status *status);

#endif
