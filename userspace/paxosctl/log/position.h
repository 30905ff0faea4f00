/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_POSITION_H
#define PAXOSCTL_POSITION_H

#include "../../lib/ipc.h"

struct value;

/* Parses the option --log into 16 bytes. */
bool position_parse_log(struct value *value);
/*
 * Refuses the position @slot of log @saved, unless it is also one in the log of @status.
 * UINT64_MAX requires the same log.  Returns an exit status.
 */
int position_check(const struct ipc_status *status, const uint8_t saved[16], uint64_t slot);
/* Reads only the header of @group's log.  Returns 0 or a negative errno. */
int position_read(struct ipc *ipc, const char *group, struct ipc_log *log);

#endif
