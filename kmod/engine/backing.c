// SPDX-License-Identifier: GPL-2.0
/*
 * A journal in a file: holding the file, and flushing batches with fdatasync.
 *
 * The loop driver turns FUA into a full fsync.  Each write changes the file's timestamps, so that
 * also commits the file system's own journal.  On ext4 and XFS, a batch is therefore written
 * without FUA, and a work item then does an fdatasync.  All reads and writes still go through the
 * loop device, and all other writes keep their FUA.  ../disk/README.md, "Journals in files", says
 * why this is durable.
 *
 * This file owns struct paxos_backing.  Everything but queue_flush() runs in process context.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/blkdev.h>
#include <linux/magic.h>
#include <linux/major.h>
#include <linux/pagemap.h>
#include <linux/sched/mm.h>
#include <linux/sizes.h>
#include <linux/slab.h>

#include "../compat.h"
#include "../disk/journal.h"
#include "backing.h"

#define FOLIO_PAGES	(SZ_2M >> PAGE_SHIFT)	/* in the largest usual folio */

struct workqueue_struct *paxos_flush_workqueue;

/* Watch the current task's file @fd, unless that is negative. */
int paxos_backing_open(struct paxos_backing *backing, int fd, struct netlink_ext_ack *extack)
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

/*
 * Read-ahead leaves large folios in the cache, and XFS before Linux 6.6 writes a whole folio back
 * for each batch in it.  So drop the clean pages around and ahead of the write position.
 */
static void drop_large_folios(struct paxos_backing *backing)
{
	pgoff_t first = round_down(backing->offset >> PAGE_SHIFT, FOLIO_PAGES);

	if (backing->dropped_end == first + 2 * FOLIO_PAGES)
		return;
	backing->dropped_end = first + 2 * FOLIO_PAGES;
	invalidate_mapping_pages(backing->own->f_mapping, first, backing->dropped_end - 1);
}

/*
 * Flush the disk's cache if fdatasync might not, or might hide a failure.  This must come first,
 * because a flush proves nothing after one that has failed.
 */
static int flush_disk(struct file *file)
{
	struct super_block *sb = file_inode(file)->i_sb;

	if (sb->s_magic == XFS_SUPER_MAGIC ? PAXOS_XFS_ALWAYS_FLUSHES : PAXOS_EXT4_ALWAYS_FLUSHES)
		return 0;
	return file_write_and_wait(file) ?: blkdev_issue_flush(sb->s_bdev);
}

/* Rule 1.  Like the loop driver, report every failure as -EIO. */
static void flush_batch(struct work_struct *work)
{
	struct paxos_backing *backing = container_of(work, struct paxos_backing, work);
	unsigned int noio = memalloc_noio_save();
	int err = flush_disk(backing->own) ?: vfs_fsync(backing->own, 1);

	if (!err)
		drop_large_folios(backing);
	memalloc_noio_restore(noio);
	paxos_journal_written(backing->journal, err ? -EIO : 0);
}

static void queue_flush(void *data, u64 offset)
{
	struct paxos_backing *backing = data;

	backing->offset = offset;
	queue_work(paxos_flush_workqueue, &backing->work);
}

/*
 * Is @file really behind the journal's device?  The loop driver does not tell a module, but no
 * other file has the superblock that was just written, with this incarnation's random session tag.
 */
static bool holds_journal(struct file *file, const struct paxos_journal *journal)
{
	const struct paxos_super *written = paxos_journal_super(journal);
	struct paxos_super *found = kmalloc(sizeof(*found), GFP_KERNEL);
	loff_t offset = paxos_super_offset(0, i_size_read(file_inode(file)));
	bool same;

	same = found && kernel_read(file, found, sizeof(*found), &offset) == sizeof(*found) &&
	       !memcmp(found->disk, written->disk, sizeof(found->disk)) &&
	       !memcmp(found->session_tag, written->session_tag, sizeof(found->session_tag));
	kfree(found);
	return same;
}

/*
 * Take over the flushes of @journal's batches, if that is known to be durable.  Called in a kernel
 * thread, after paxos_journal_begin() and before the engine's first write.
 */
void paxos_backing_start(struct paxos_backing *backing, struct paxos_journal *journal)
{
	struct file *file = backing->file, *own;
	unsigned long type = file ? file_inode(file)->i_sb->s_magic : 0;

	if ((type != EXT4_SUPER_MAGIC && type != XFS_SUPER_MAGIC) ||
	    MAJOR(paxos_journal_bdev(journal)->bd_dev) != LOOP_MAJOR ||
	    !(file->f_mode & FMODE_READ))
		return;
	/*
	 * Linux reports a writeback error once to each open file.  With the loop driver's file, the
	 * flush of a superblock could consume the error of a batch, or the reverse.
	 */
	own = dentry_open(&file->f_path, O_RDONLY | O_LARGEFILE | O_NOATIME, file->f_cred);
	if (IS_ERR(own))
		return;
	if (!holds_journal(own, journal)) {
		__fput_sync(own);
		return;
	}
	backing->own = own;
	backing->journal = journal;
	INIT_WORK(&backing->work, flush_batch);
	paxos_journal_set_flush(journal, queue_flush, backing);
	pr_info("%s: commits use fdatasync\n", paxos_journal_device(journal));
}

/* Keep the error of a disk test from failing the next batch.  No batch may be in flight. */
void paxos_backing_clear_error(struct paxos_backing *backing)
{
	if (backing->own && file_check_and_advance_wb_err(backing->own))
		pr_debug("%s: cleared a writeback error\n", paxos_journal_device(backing->journal));
}

/* Close the file, if any, and @journal.  Also needed after paxos_backing_open() has failed. */
void paxos_backing_close(struct paxos_backing *backing, struct paxos_journal *journal)
{
	/* In this order, the loop device drops the last reference to its file, without a delay. */
	if (backing->file)
		fput(backing->file);
	backing->file = NULL;
	/* This waits for the last flush. */
	paxos_journal_close(journal);
	/* A group that has started ends in a kernel thread, where fput() would be deferred. */
	if (backing->own)
		__fput_sync(backing->own);
	backing->own = NULL;
}
