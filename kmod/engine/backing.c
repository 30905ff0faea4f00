// SPDX-License-Identifier: GPL-2.0
/*
 * A journal in a file: holding the file, and writing to it.
 *
 * Reads go through the loop device, but writes must not.  Some versions of its driver report a
 * partial write as complete, and all turn FUA into a full fsync.  A work item therefore takes the
 * journal's write bios one at a time, and completes each when it is durable in the file.
 * ../disk/README.md, "Journals in files", says why this is durable.
 *
 * backing.h notices that the file was deleted or truncated.
 *
 * This file owns struct paxos_backing.  Everything runs in process context.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/blkdev.h>
#include <linux/magic.h>
#include <linux/major.h>
#include <linux/pagemap.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <linux/uio.h>

#include "../compat.h"
#include "../disk/journal.h"
#include "backing.h"

struct workqueue_struct *paxos_file_workqueue, *paxos_confined_file_workqueue;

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
 * The file system's fsync might omit the flush of the disk's cache, or hide its failure.  Ours
 * comes first, because a flush proves nothing after one that has failed.
 */
static int flush_and_fsync(struct file *file, loff_t start, loff_t end, int datasync)
{
	struct inode *inode = file_inode(file);

	return file_write_and_wait(file) ?: blkdev_issue_flush(inode->i_sb->s_bdev) ?:
	       inode->i_fop->fsync(file, start, end, datasync);
}

/*
 * An O_DSYNC write either uses FUA or ends in the file's fsync operation, and does not tell which.
 * Replacing that operation adds the flush exactly when there was no FUA.
 */
static const struct file_operations flushing_ops = { .fsync = flush_and_fsync };

/*
 * No fsync is trusted to flush the disk, except that of a recent XFS.  Btrfs names no disk, and
 * flushes its own.  So does bcachefs, which keeps naming its first disk after it has released it.
 * paxosctl warns about both, and about every other file system that names none.
 */
static bool needs_flush(const struct super_block *sb)
{
	return sb->s_bdev && strcmp(sb->s_type->name, "bcachefs") &&
	       !(sb->s_magic == XFS_SUPER_MAGIC && PAXOS_XFS_ALWAYS_FLUSHES);
}

/* Make all earlier writes to the file durable. */
static int sync_file(const struct paxos_file_writer *writer, int datasync)
{
	/* An overlay passes the fsync on to its upper layer, with that layer's faults. */
	struct super_block *below = d_real_inode(writer->file->f_path.dentry)->i_sb;
	int err = vfs_fsync(writer->file, datasync);

	if (err || writer->file->f_op == &flushing_ops || !needs_flush(below))
		return err;
	/* After an emergency remount, an fsync may succeed without writing anything. */
	return sb_rdonly(below) ? -EROFS : blkdev_issue_flush(below->s_bdev);
}

/*
 * No fsync reliably commits a move of the file's blocks by e4defrag.  A power cut would undo the
 * move, and lose all later writes.  This is syncfs() without the writeback of other files' data.
 */
static int commit_block_moves(const struct paxos_file_writer *writer)
{
	struct super_block *sb = d_real_inode(writer->file->f_path.dentry)->i_sb;
	int err = 0;

	if (sb->s_magic != EXT4_SUPER_MAGIC)
		return 0;
	down_read(&sb->s_umount);
	/* Without a journal, the metadata is only in the disk's page cache. */
	if (!sb_rdonly(sb))
		err = sb->s_op->sync_fs(sb, 1) ?: sync_blockdev(sb->s_bdev);
	up_read(&sb->s_umount);
	return err ?: blkdev_issue_flush(sb->s_bdev);
}

/* Rule 1.  Returns 0 if all of @bio is durable. */
static int write_bio(struct paxos_file_writer *writer, struct bio *bio)
{
	struct file *file = writer->file;
	errseq_t since = filemap_sample_wb_err(file->f_mapping);
	size_t bytes = bio->bi_iter.bi_size;
	struct iov_iter iter;
	struct kiocb iocb;
	ssize_t written;
	int err;

	iov_iter_bvec(&iter, WRITE, bio->bi_io_vec, bio->bi_vcnt, bytes);
	init_sync_kiocb(&iocb, file);
	iocb.ki_pos = bio->bi_iter.bi_sector << SECTOR_SHIFT;
	iocb.ki_flags = writer->flags;
	file_start_write(file);
	written = writer->ops->write_iter(&iocb, &iter);
	file_end_write(file);
	if (written < 0)
		return written;
	if (written != bytes) {
		pr_err_ratelimited("%pD: only %zd of %zu bytes were written; is the file system or a quota full?\n",
				   file, written, bytes);
		return -EIO;
	}
	err = writer->flags & IOCB_DSYNC ? 0 : sync_file(writer, 0);
	/* The fsync of another user of the file may have consumed the error of this write. */
	return err ?: filemap_check_wb_err(file->f_mapping, since);
}

static struct bio *next_bio(struct paxos_file_writer *writer)
{
	struct bio *bio;

	spin_lock(&writer->lock);
	bio = bio_list_pop(&writer->bios);
	spin_unlock(&writer->lock);
	return bio;
}

/* Writes never overlap, so none can consume the error of another. */
static void write_bios(struct work_struct *work)
{
	struct paxos_file_writer *writer = container_of(work, struct paxos_file_writer, work);
	unsigned long flags = current->flags;
	struct bio *bio;

	/* As in the loop driver: the dirty pages of other disks may be waiting for this write. */
	current->flags |= PF_LOCAL_THROTTLE | PF_MEMALLOC_NOIO;
	while ((bio = next_bio(writer))) {
		int err = write_bio(writer, bio);

		if (err) {
			pr_err_ratelimited("%pD: a write to the file failed: error %d (%pe)\n",
					   writer->file, -err, ERR_PTR(err));
			/* Other errors have their own meanings for a journal. */
			bio->bi_status = err == -ENOSPC || err == -EDQUOT ? BLK_STS_NOSPC :
									    BLK_STS_IOERR;
		}
		bio_endio(bio);
	}
	current_restore_flags(flags, PF_LOCAL_THROTTLE | PF_MEMALLOC_NOIO);
}

static void submit_write(void *data, struct bio *bio)
{
	struct paxos_file_writer *writer = data;

	spin_lock(&writer->lock);
	bio_list_add(&writer->bios, bio);
	spin_unlock(&writer->lock);
	queue_work(writer->queue, &writer->work);
}

/* Returns 1 if @file holds the current superblock of @journal, 0 if not, or a negative error. */
static int holds_superblock(struct file *file, const struct paxos_journal *journal)
{
	const struct paxos_super *current_super = paxos_journal_super(journal);
	struct paxos_super *copy = kmalloc(sizeof(*copy), GFP_KERNEL);
	u64 size = le64_to_cpu(current_super->device_size);
	int result = 0;
	u32 i;

	if (!copy)
		return -ENOMEM;
	for (i = 0; i < PAXOS_SUPER_COPIES && result <= 0; i++) {
		loff_t offset = paxos_super_offset(i, size);
		ssize_t count = kernel_read(file, copy, sizeof(*copy), &offset);

		if (count == -EIO || count == -ENOMEM)
			result = count;
		else if (count == sizeof(*copy) &&
			 paxos_super_valid(copy, paxos_super_offset(i, size)) &&
			 copy->sequence == current_super->sequence &&
			 !memcmp(copy->disk, current_super->disk, sizeof(copy->disk)))
			result = 1;
	}
	kfree(copy);
	return result;
}

/* Choose how to write @file. */
static int open_writer(struct paxos_file_writer *writer, struct file *file)
{
	struct super_block *sb = file_inode(file)->i_sb;
	bool known = sb->s_magic == EXT4_SUPER_MAGIC || sb->s_magic == XFS_SUPER_MAGIC;

	/* A private file has its own writeback errors, and its operations can be replaced. */
	file = known ? dentry_open(&file->f_path, O_RDWR | O_LARGEFILE, file->f_cred) :
		       get_file(file);
	if (IS_ERR(file))
		return PTR_ERR(file);
	writer->file = file;
	writer->ops = file->f_op;
	spin_lock_init(&writer->lock);
	INIT_WORK(&writer->work, write_bios);
	if (!known)
		return 0;
	writer->flags = IOCB_DSYNC;
	if (bdev_logical_block_size(sb->s_bdev) <= PAXOS_BLOCK_SIZE)
		writer->flags |= IOCB_DIRECT;
	if (needs_flush(sb))
		file->f_op = &flushing_ops;
	return 0;
}

/**
 * paxos_backing_start() - take over all writes of a journal, if it is in the watched file
 * @backing: from paxos_backing_open()
 * @journal: open journal that has not been written yet
 * @confined: the group belongs to a container
 *
 * Called in a kernel thread.  paxos_backing_confirm() must follow paxos_journal_begin().
 *
 * Return: 0, also if the journal keeps writing to its device, or a negative error.
 */
int paxos_backing_start(struct paxos_backing *backing, struct paxos_journal *journal, bool confined)
{
	struct paxos_file_writer *writer = &backing->writer;
	struct file *file = backing->file;
	int err = 0;

	if (!file || MAJOR(paxos_journal_bdev(journal)->bd_dev) != LOOP_MAJOR)
		return 0;
	if (file->f_mode & FMODE_READ && file->f_mode & FMODE_WRITE && file->f_op->write_iter)
		err = holds_superblock(file, journal);
	if (!err)
		pr_warn("%s: the backing file is read-only or another file; writing to the loop device\n",
			paxos_journal_device(journal));
	if (err <= 0)
		return err;
	/* Every later write is durable by itself, so this is all that REQ_PREFLUSH needs. */
	err = open_writer(writer, file) ?: sync_file(writer, 1) ?: commit_block_moves(writer);
	if (err)
		return err;
	writer->queue = confined ? paxos_confined_file_workqueue : paxos_file_workqueue;
	paxos_journal_set_writer(journal, submit_write, writer);
	pr_info("%s: commits use %s\n", paxos_journal_device(journal),
		writer->flags & IOCB_DIRECT ? "direct I/O if the file system allows it" : "fsync");
	return 0;
}

/*
 * The loop driver does not tell a module which file it has, and paxos_backing_start() cannot tell
 * a fresh copy from the original.  So the new incarnation must be read back through the device.
 */
int paxos_backing_confirm(struct paxos_backing *backing, struct paxos_journal *journal)
{
	return backing->writer.file ? paxos_journal_check_supers(journal) : 0;
}

/* Close the file, if any, and @journal.  Also needed after paxos_backing_open() has failed. */
void paxos_backing_close(struct paxos_backing *backing, struct paxos_journal *journal)
{
	struct paxos_file_writer *writer = &backing->writer;

	/* In this order, the loop device drops the last reference to its file, without a delay. */
	if (backing->file && writer->file)
		__fput_sync(backing->file);
	else if (backing->file)
		fput(backing->file);
	backing->file = NULL;
	/* This waits for the last write. */
	paxos_journal_close(journal);
	if (!writer->file)
		return;
	cancel_work_sync(&writer->work);
	if (writer->file->f_op == &flushing_ops)
		writer->file->f_op = writer->ops;
	/* A group that has started ends in a kernel thread, where fput() would be deferred. */
	__fput_sync(writer->file);
	writer->file = NULL;
}
