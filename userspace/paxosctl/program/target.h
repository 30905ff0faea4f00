/* SPDX-License-Identifier: GPL-2.0 */
/* A new private file that gets its name only when it is complete.  Errors are negative errnos. */
#ifndef PAXOSCTL_TARGET_H
#define PAXOSCTL_TARGET_H

#include <limits.h>

struct target {
	const char *path;
	int directory, fd;		/* the owner starts both at -1 */
	char temporary[PATH_MAX];	/* empty: the file has no name yet */
};

/* -EEXIST, here and from target_commit(): @path exists.  Call target_close() in any case. */
int target_open(struct target *target, const char *path);
/* Syncs the file, and names it durably. */
int target_commit(struct target *target);
void target_close(struct target *target);

#endif
