/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_HISTORIES_H
#define PAXOSCTL_HISTORIES_H

#include "survey.h"

/* Refuses to merge @count disks whose histories are known to differ.  Returns an exit status. */
int histories_check(struct survey *disks, unsigned int count);

#endif
