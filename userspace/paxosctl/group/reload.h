/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_RELOAD_H
#define PAXOSCTL_RELOAD_H

#include "../config/conf.h"

/*
 * Applies @conf to its running group, completely or not at all, and prints the changes.
 * @conf has been placed and its keys have been read.  Returns an exit status.
 */
int reload(struct ipc *ipc, const struct conf *conf, bool force);

#endif
