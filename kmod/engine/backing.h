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

#include <linux/bio.h>
#include <linux/file.h>
#include <linux/fs.h>
#include <linux/netlink.h>
#include <linux/workqueue.h>

struct paxos_journal;

/* The first has high priority, like the engines.  The second is for the groups of containers. */
extern struct workqueue_struct *paxos_file_workqueue, *paxos_confined_file_workqueue;

/* The journal's error once the file is deleted.  No block device reports it. */
#define PAXOS_BACKING_DELETED	(-EIDRM)

/* Writes a journal's bios to its file. */
struct paxos_file_writer {
	struct file *file;		/* NULL: the journal writes to its device */
	const struct file_operations *ops;	/* the file system's own */
	int flags;			/* IOCB_*; without IOCB_DSYNC, an fsync follows */
	spinlock_t lock;		/* protects @bios; process context */
	struct bio_list bios;		/* at most a batch and one synchronous write */
	struct workqueue_struct *queue;
	struct work_struct work;
};

struct paxos_backing {
	struct file *file;		/* NULL: none was given */
	loff_t size;			/* at the start */
	struct paxos_file_writer writer;
};

int paxos_backing_open(struct paxos_backing *backing, int fd, struct netlink_ext_ack *extack);
int paxos_backing_start(struct paxos_backing *backing, struct paxos_journal *journal,
			bool confined);
int paxos_backing_confirm(struct paxos_backing *backing, struct paxos_journal *journal);
void paxos_backing_close(struct paxos_backing *backing, struct paxos_journal *journal);

/* The error with which the journal must fail, or 0. */
static inline int paxos_backing_error(const struct paxos_backing *backing)
{
	if (!backing->file)
		return 0;
	if (i_size_read(backing->file->f_mapping->host) < backing->size)
		return -EIO;
	return READ_ONCE(file_inode(backing->file)->i_nlink) ? 0 : PAXOS_BACKING_DELETED;
}

static inline bool paxos_backing_frozen(const struct paxos_backing *backing)
{
	return backing->file &&
	       READ_ONCE(file_inode(backing->file)->i_sb->s_writers.frozen) != SB_UNFROZEN;
}

#endif /* _PAXOS_BACKING_H */
