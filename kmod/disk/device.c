// SPDX-License-Identifier: GPL-2.0
/*
 * A group's dedicated block device, and synchronous I/O on it.
 *
 * Userspace opens the device exclusively and passes the file descriptor.  The caller's
 * permissions, mount namespace and device cgroup therefore apply.  It also avoids a path lookup
 * under the generic netlink lock, which could block on an unresponsive file system.  The same
 * open file could be passed twice, so this file keeps a list of the devices in use in all
 * namespaces.
 *
 * Transfers bypass the page cache.  They move whole 4 KiB blocks between the device and the
 * caller's memory, and wait for completion.  The engine's batches are asynchronous, and journal.c
 * submits them itself.
 *
 * Callers must be in process context and able to sleep.  The device's mutex serializes its
 * transfers, which share one preallocated bio.  Storage may be backed by this module, so a
 * transfer must not wait for memory that only writeback to that storage could free.
 */
#include <linux/blkdev.h>
#include <linux/file.h>
#include <linux/fs.h>
#include <linux/ktime.h>
#include <linux/mm.h>
#include <linux/netlink.h>
#include <linux/sched.h>
#include <linux/sched/mm.h>
#include <linux/vmalloc.h>

#include "../extack.h"
#include "device.h"

static LIST_HEAD(devices_in_use);	/* devices in use by a group */
static DEFINE_MUTEX(devices_lock);		/* protects the list; never held across I/O */

static int register_device(struct paxos_device *device)
{
	struct paxos_device *other;
	int err = 0;

	mutex_lock(&devices_lock);
	list_for_each_entry(other, &devices_in_use, node)
		if (other->bdev == device->bdev)
			err = -EBUSY;
	if (!err)
		list_add(&device->node, &devices_in_use);
	mutex_unlock(&devices_lock);
	return err;
}

/* Check that @file is a block device, opened exclusively for reading and writing. */
static int check_file(const struct file *file, struct netlink_ext_ack *extack)
{
	if (!S_ISBLK(file_inode(file)->i_mode)) {
		NL_SET_ERR_MSG(extack, "not a block device: use a disk, partition, LV or loop");
		return -ENOTBLK;
	}
	if (!(file->f_mode & FMODE_READ) || !(file->f_mode & FMODE_WRITE)) {
		NL_SET_ERR_MSG(extack,
			       "permission denied: the device must be open for reading and writing");
		return -EACCES;
	}
	/* O_EXCL is not kept in f_flags, but an exclusive open makes the file the holder. */
	if (READ_ONCE(I_BDEV(file->f_mapping->host)->bd_holder) != file) {
		NL_SET_ERR_MSG(extack, "the device must be opened with O_EXCL");
		return -EINVAL;
	}
	return 0;
}

/* Check that the device is suitable for a journal. */
static int check_device(const struct paxos_device *device, struct netlink_ext_ack *extack)
{
	unsigned int sector = bdev_logical_block_size(device->bdev);

	if (bdev_read_only(device->bdev)) {
		NL_SET_ERR_MSG(extack, "device is read-only: make it writable or use another");
		return -EROFS;
	}
	if (sector > PAXOS_BLOCK_SIZE || sector % PAXOS_SECTOR_SIZE) {
		NL_SET_ERR_MSG(extack,
			       "logical block size exceeds 4096 bytes: use another device");
		return -EINVAL;
	}
	if (device->size < PAXOS_DEVICE_MIN) {
		paxos_extack(extack, NULL,
			     "device is too small: at least %u bytes are required",
			     PAXOS_DEVICE_MIN);
		return -ENOSPC;
	}
	return 0;
}

/**
 * paxos_device_open() - take over a device that userspace has opened
 * @device: zeroed structure to initialize
 * @fd: the current task's descriptor of a block device, opened with O_RDWR | O_EXCL
 * @extack: receives the cause of an error and the remedy
 *
 * Does not wait for the disk.  Userspace may close @fd afterwards.
 *
 * Return: 0, or a negative error, in which case paxos_device_close() must not be called.
 */
int paxos_device_open(struct paxos_device *device, int fd, struct netlink_ext_ack *extack)
{
	struct file *file = fget(fd);
	int err;

	if (!file) {
		NL_SET_ERR_MSG(extack, "the device's file descriptor is not open");
		return -EBADF;
	}
	err = check_file(file, extack);
	if (err)
		goto put;
	device->file = file;
	/* f_mapping belongs to the device itself, whereas file_inode() is the node in /dev. */
	device->bdev = I_BDEV(file->f_mapping->host);
	device->size = bdev_nr_bytes(device->bdev);
	mutex_init(&device->lock);
	err = check_device(device, extack);
	if (err)
		goto put;
	err = register_device(device);
	if (!err)
		return 0;
	NL_SET_ERR_MSG(extack, "device is in use by another group");
put:
	fput(file);
	return err;
}

/**
 * paxos_device_close() - release the device
 * @device: open device with no transfer in flight
 *
 * Unless the file has other references, the exclusive open ends before this function returns.  If
 * a user task calls it to undo a failed request, the open ends when the system call returns.
 */
void paxos_device_close(struct paxos_device *device)
{
	mutex_lock(&devices_lock);
	list_del(&device->node);
	mutex_unlock(&devices_lock);
	/* In a kernel thread fput() is deferred.  Only kernel threads may use __fput_sync(). */
	if (current->flags & PF_KTHREAD)
		__fput_sync(device->file);
	else
		fput(device->file);
	device->file = NULL;
	device->bdev = NULL;
}

/**
 * paxos_device_map() - add memory to a bio
 * @bio: bio with free vectors for the pages
 * @data: page-aligned memory, from vmalloc() or the direct mapping
 * @bytes: size of @data
 *
 * Return: the number of bytes added, which is less than @bytes if the bio is full.
 */
size_t paxos_device_map(struct bio *bio, void *data, size_t bytes)
{
	size_t mapped = 0;

	while (mapped < bytes) {
		void *at = data + mapped;
		struct page *page = is_vmalloc_addr(at) ? vmalloc_to_page(at) : virt_to_page(at);
		unsigned int part = min_t(size_t, bytes - mapped, PAGE_SIZE - offset_in_page(at));

		if (bio_add_page(bio, page, part, offset_in_page(at)) != part)
			break;
		mapped += part;
	}
	return mapped;
}

static void wake_writer(struct bio *bio)
{
	complete(bio->bi_private);
}

static int submit_and_wait(struct paxos_device *device, struct bio *bio)
{
	DECLARE_COMPLETION_ONSTACK(done);

	if (!device->writer || !op_is_write(bio_op(bio)))
		return submit_bio_wait(bio);
	bio->bi_private = &done;
	bio->bi_end_io = wake_writer;
	device->writer(device->writer_data, bio);
	/* Like submit_bio_wait(), do not let a slow disk look like a hung task. */
	while (!wait_for_completion_io_timeout(&done, HZ))
		;
	return blk_status_to_errno(bio->bi_status);
}

static int sync_transfer(struct paxos_device *device, blk_opf_t operation, u64 offset, void *data,
			 size_t bytes)
{
	unsigned int flags;
	size_t part;
	int err = 0;

	if (WARN_ON_ONCE((offset | bytes) % PAXOS_BLOCK_SIZE || offset > device->size ||
			 bytes > device->size - offset))
		return -EINVAL;

	flags = memalloc_noio_save();
	mutex_lock(&device->lock);
	while (bytes && !err) {
		if (op_is_write(operation) && READ_ONCE(device->disowned)) {
			err = -ESTALE;
			break;
		}
		bio_init(&device->bio, device->bdev, device->vecs, ARRAY_SIZE(device->vecs),
			 operation);
		device->bio.bi_iter.bi_sector = offset >> SECTOR_SHIFT;
		part = paxos_device_map(&device->bio, data, min_t(size_t, bytes,
								  PAXOS_DEVICE_CHUNK));
		if (WARN_ON_ONCE(!part)) {
			err = -EIO;
			break;
		}
		WRITE_ONCE(device->transfer_us, ktime_to_us(ktime_get()));
		err = submit_and_wait(device, &device->bio);
		WRITE_ONCE(device->transfer_us, 0);
		bio_uninit(&device->bio);
		offset += part;
		data += part;
		bytes -= part;
	}
	mutex_unlock(&device->lock);
	memalloc_noio_restore(flags);
	return err;
}

/**
 * paxos_device_read() - read whole blocks synchronously
 * @device: open device
 * @offset: device offset in bytes, a multiple of PAXOS_BLOCK_SIZE
 * @data: page-aligned memory
 * @bytes: a multiple of PAXOS_BLOCK_SIZE
 *
 * Return: 0 or a negative error.
 */
int paxos_device_read(struct paxos_device *device, u64 offset, void *data, size_t bytes)
{
	return sync_transfer(device, REQ_OP_READ | REQ_SYNC, offset, data, bytes);
}

/* True if @err may indicate an unreadable block rather than a failure of the whole device. */
static bool is_media_error(int err)
{
	return err == -ENODATA || err == -EIO || err == -EILSEQ;
}

/**
 * paxos_device_read_tolerant() - read whole blocks of the ring synchronously, tolerating bad blocks
 * @device: open device
 * @offset: device offset in bytes, a multiple of PAXOS_BLOCK_SIZE
 * @data: page-aligned memory
 * @bytes: a multiple of PAXOS_BLOCK_SIZE
 *
 * After a media error, the range is read again block by block.  Each sector of an unreadable
 * block is marked in @data with paxos_sector_unreadable().  This is unrelated to paxosctl salvage.
 *
 * Return: 0, or a negative error if the device as a whole is failing.
 */
int paxos_device_read_tolerant(struct paxos_device *device, u64 offset, void *data, size_t bytes)
{
	int err = paxos_device_read(device, offset, data, bytes);
	u32 bad = 0, i;
	size_t at;

	if (!is_media_error(err))
		return err;
	for (at = 0; at < bytes; at += PAXOS_BLOCK_SIZE) {
		err = paxos_device_read(device, offset + at, data + at, PAXOS_BLOCK_SIZE);
		if (!err)
			continue;
		if (!is_media_error(err) || ++bad > PAXOS_DEVICE_BAD_MAX)
			return err;
		for (i = 0; i < PAXOS_BLOCK_SIZE; i += PAXOS_SECTOR_SIZE)
			paxos_sector_unreadable(data + at + i);
	}
	return 0;
}

/**
 * paxos_device_write() - write whole blocks synchronously
 * @device: open device
 * @offset: device offset in bytes, a multiple of PAXOS_BLOCK_SIZE
 * @data: page-aligned memory
 * @bytes: a multiple of PAXOS_BLOCK_SIZE
 * @flags: any of REQ_PREFLUSH and REQ_FUA
 *
 * Return: 0 or a negative error.
 */
int paxos_device_write(struct paxos_device *device, u64 offset, void *data, size_t bytes,
		       blk_opf_t flags)
{
	return sync_transfer(device, REQ_OP_WRITE | REQ_SYNC | flags, offset, data, bytes);
}
