/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_MEMBER_H
#define PAXOSCTL_MEMBER_H

#include <stdint.h>

/*
 * Makes a membership change without an address, as with --idempotent and without --force.  Prints
 * only errors and warnings, and returns an exit status.
 */
int member_ensure(const char *group, uint8_t op, uint16_t node, uint16_t other);

#endif
