/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_REBUILD_H
#define PAXOSCTL_REBUILD_H

#include "merge.h"

/*
 * Writes the merged log to @path, a blank block device or a new file, as the only member of a new
 * cluster.  merge_run() must have succeeded.  A @preview makes the same checks, but writes
 * nothing.  Returns an exit status.
 */
int rebuild_disk(struct merge *merge, const char *path, bool preview);

#endif
