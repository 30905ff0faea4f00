/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_DURABILITY_H
#define PAXOSCTL_DURABILITY_H

/* Warns, once for each file system, if a journal in @fd, the open file @path, is at risk. */
void durability_warn(const char *path, int fd);

#endif
