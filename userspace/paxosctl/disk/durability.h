/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_DURABILITY_H
#define PAXOSCTL_DURABILITY_H

struct paxos_super;

/* Does an overwrite of the open file @fd need free space? */
bool durability_is_copy_on_write(int fd);
/*
 * Warns, once for each file system, if a journal in @fd, the open file @path, is at risk.  @source
 * is the superblock of a journal that is about to be copied there, or NULL.
 */
void durability_warn(const char *path, int fd, const struct paxos_super *source);
/*
 * Returns the open file that the module is to write in place of @fd, the block device @path, or -1.
 * Warns about a device that durability_require() would refuse.
 */
int durability_open_loop_file(const char *path, int fd);
/*
 * Refuses @path, which need not exist, as the place of a new journal if that would not survive a
 * power failure.  Changes nothing, and leaves any other problem with @path to the caller.  @remedy
 * ends the message.  Returns an exit status.
 */
int durability_require(const char *path, const char *remedy);

#endif
