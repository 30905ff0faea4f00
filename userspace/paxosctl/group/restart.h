/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_RESTART_H
#define PAXOSCTL_RESTART_H

#include <limits.h>

#include "../../lib/ipc.h"

#define RESTART_TEXT_MAX 512

/* Records that the running node was configured from @file; NULL: from a command line. */
void restart_remember(const struct ipc_group *group, const char *file);

/*
 * Returns why the running node would not come back from its files, or NULL.  This resolves
 * host names, and can take a few seconds.  A @planned stop may be meant to change its address.
 */
const char *restart_obstacle(const struct ipc_status *status, bool planned,
			     char text[RESTART_TEXT_MAX]);
/* The file that the node was configured from, or else the one that its service would read. */
bool restart_find_file(const struct ipc_status *status, char path[PATH_MAX]);
/* Does that file exist?  If so, a restart would undo a manual command such as "peer add". */
bool restart_has_file(const struct ipc_status *status);

#endif
