/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The regular file behind a group's loop device.
 *
 * Writes to a deleted file succeed, but are lost when the loop device is released.  Writes to
 * a truncated file succeed too.  The engine therefore checks the file before it reports any write
 * as durable.
 */
#ifndef _PAXOS_BACKING_H
#define _PAXOS_BACKING_H

#include <linux/file.h>
#include <linux/fs.h>
#include <linux/netlink.h>

/* The journal's error once the file is deleted.  No block device reports it. */
#define PAXOS_BACKING_DELETED	(-EIDRM)

struct paxos_backing {
	struct file *file;		/* NULL: none was given */
	loff_t size;			/* at the start */
};

/* Watch the current task's file @fd, unless that is negative. */
static inline int paxos_backing_open(struct paxos_backing *backing, int fd,
				     struct netlink_ext_ack *extack)
{
	if (fd < 0)
		return 0;
	backing->file = fget(fd);
	if (backing->file && S_ISREG(file_inode(backing->file)->i_mode)) {
		backing->size = i_size_read(backing->file->f_mapping->host);
		return 0;
	}
	NL_SET_ERR_MSG(extack, "the backing file must be an open regular file");
	return -EBADF;
}

/* Also needed after paxos_backing_open() has failed. */
static inline void paxos_backing_close(struct paxos_backing *backing)
{
	if (backing->file)
		fput(backing->file);
	backing->file = NULL;
}

/* The error with which the journal must fail, or 0. */
static inline int paxos_backing_error(const struct paxos_backing *backing)
{
	if (!backing->file)
		return 0;
	if (i_size_read(backing->file->f_mapping->host) < backing->size)
		return -EIO;
	return READ_ONCE(file_inode(backing->file)->i_nlink) ? 0 : PAXOS_BACKING_DELETED;
}

#endif /* _PAXOS_BACKING_H */
