/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_MEMBER_H
#define PAXOSCTL_MEMBER_H

#include "../../lib/ipc.h"

/*
 * Makes a membership change, as with --idempotent and without --force.  Prints only errors and
 * warnings, and returns an exit status.
 */
int member_ensure(const char *group, uint8_t op, uint16_t node, uint16_t other);
/* The same for "member move". */
int member_ensure_address(const char *group, uint16_t node, const union address *address);

#endif
