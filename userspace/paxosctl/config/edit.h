/* SPDX-License-Identifier: GPL-2.0 */
/* Changes some lines of a configuration file, and keeps the others as they are. */
#ifndef PAXOSCTL_EDIT_H
#define PAXOSCTL_EDIT_H

#include "conf.h"

struct edit {
	const char *value[SETTINGS_MAX];	/* by SETTING(); NULL: keep it; "": remove it */
	/* Unless @alone is 0, no peer but @own stays.  It becomes [peer @alone], and may lead. */
	uint16_t own, alone;
	const char *append;			/* more sections, or NULL */
};

/* These return an exit status. */

/* Applies @edit atomically to the file @path. */
int edit_apply(const char *path, const struct edit *edit);
/* Fails if a file cannot hold @value as a path. */
int edit_check_path(const char *value);
/* Keeps other procedures from changing the files beside @path, until *@fd is closed. */
int edit_lock(const char *path, int *fd);

#endif
