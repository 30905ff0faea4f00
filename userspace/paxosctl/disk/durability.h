/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_DURABILITY_H
#define PAXOSCTL_DURABILITY_H

struct paxos_super;

/*
 * Warns, once for each file system, if a journal in @fd, the open file @path, is at risk.  @source
 * is the superblock of a journal that is about to be copied there, or NULL.
 */
void durability_warn(const char *path, int fd, const struct paxos_super *source);

#endif
