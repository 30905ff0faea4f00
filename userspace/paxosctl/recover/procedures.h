/* SPDX-License-Identifier: GPL-2.0 */
/* The procedures that rewrite a node's journal. */
#ifndef PAXOSCTL_DISK_PROCEDURES_H
#define PAXOSCTL_DISK_PROCEDURES_H

#include "../cli/args.h"

extern const struct command resize_command, recover_command;

/* paxosctl backup GROUP FILE.  Returns an exit status. */
int backup_journal(const char *group, const char *file, bool force);

#endif
