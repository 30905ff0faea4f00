// SPDX-License-Identifier: GPL-2.0
/*
 * Device: kmod/disk/device.c, the ring as a start reads it (ahead.c), and the block layer, of a
 * disk in memory.
 */
#include "disk.h"
#include "../../kmod/disk/ahead.h"

/* The power goes with a write of which @left says so; some of its sectors come. */
static void put(struct disk *disk, u32 *left, u64 offset, const void *data, size_t bytes)
{
	bool last = *left && !--*left;
	u32 i;

	assert(offset + bytes <= DISK_SIZE);
	for (i = 0; !disk->off && i < bytes / PAXOS_SECTOR_SIZE; i++)
		if (!last || disk->torn >> i % 32 & 1)
			memcpy(disk->memory + offset + i * PAXOS_SECTOR_SIZE,
			       (const u8 *)data + i * PAXOS_SECTOR_SIZE, PAXOS_SECTOR_SIZE);
	disk->off |= last;
	if (!disk->off && disk->unreadable - offset < bytes)
		disk->unreadable = 0;
}

/* Read like paxos_device_read_tolerant(). */
static void get(const struct disk *disk, u64 offset, u8 *data, size_t bytes)
{
	u64 bad = disk->unreadable - offset;
	u32 at;

	assert(offset + bytes <= DISK_SIZE);
	memcpy(data, disk->memory + offset, bytes);
	if (!disk->unreadable || bad >= bytes)
		return;
	for (at = 0; at < PAXOS_BLOCK_SIZE; at += PAXOS_SECTOR_SIZE)
		paxos_sector_unreadable((struct paxos_sector *)(data + bad + at));
}

void submit_bio(struct bio *bio)
{
	const struct bio_vec *vec = bio->bi_io_vec;
	u8 *data = malloc(bio->bi_iter.bi_size);
	struct disk *disk = bio->bi_bdev;
	u32 i, bytes = 0;

	for (i = 0; i < bio->bi_vcnt; i++, bytes += vec->bv_len, vec++)
		memcpy(data + bytes, (u8 *)vec->bv_page + vec->bv_offset, vec->bv_len);
	put(disk, &disk->batches, bio->bi_iter.bi_sector << SECTOR_SHIFT, data, bytes);
	free(data);
	bio->bi_end_io(bio);
}

int paxos_device_open(struct paxos_device *device, int fd, struct netlink_ext_ack *extack)
{
	device->bdev = (void *)&disks[fd];
	device->size = DISK_SIZE;
	return 0;
}

void paxos_device_close(struct paxos_device *device)
{
}

int paxos_device_read(struct paxos_device *device, u64 offset, void *data, size_t bytes)
{
	assert(offset + bytes <= DISK_SIZE);
	memcpy(data, ((struct disk *)device->bdev)->memory + offset, bytes);
	return 0;
}

int paxos_device_read_tolerant(struct paxos_device *device, u64 offset, void *data, size_t bytes)
{
	struct disk *disk = (struct disk *)device->bdev;
	void (*meanwhile)(struct lab *lab) = disk->meanwhile;

	disk->meanwhile = NULL;
	if (meanwhile)
		meanwhile(disk->lab);
	get(disk, offset, data, bytes);
	return 0;
}

int paxos_device_write(struct paxos_device *device, u64 offset, void *data, size_t bytes,
		       blk_opf_t flags)
{
	struct disk *disk = (struct disk *)device->bdev;
	const struct paxos_ring *ring = &disk->journal->ring;
	bool batch = offset >= ring->offset && offset < ring->offset + ring->size;

	put(disk, batch ? &disk->batches : &disk->supers, offset, data, bytes);
	return 0;
}

int paxos_device_flush(struct paxos_device *device)
{
	return 0;
}

int paxos_ahead_open(struct paxos_ahead *ahead, struct paxos_device *device,
		     const struct paxos_ring *ring, u64 from)
{
	ahead->device = device;
	ahead->ring = ring;
	ahead->memory = malloc(PAXOS_REPLAY_WINDOW);
	return 0;
}

void paxos_ahead_close(struct paxos_ahead *ahead)
{
	free(ahead->memory);
}

int paxos_ahead_window(struct paxos_ahead *ahead, u64 offset, const u8 **at)
{
	const struct disk *disk = (struct disk *)ahead->device->bdev;
	const struct paxos_ring *ring = ahead->ring;
	u64 left = min_t(u64, ring->offset + ring->size - offset, PAXOS_REPLAY_WINDOW);

	*at = disk->memory + offset;
	if (left == PAXOS_REPLAY_WINDOW && (!disk->unreadable || disk->unreadable - offset >= left))
		return 0;
	*at = ahead->memory;
	get(disk, offset, ahead->memory, left);
	get(disk, ring->offset, (u8 *)ahead->memory + left, PAXOS_REPLAY_WINDOW - left);
	return 0;
}

u64 paxos_ahead_measure(struct paxos_device *device, const struct paxos_ring *ring,
			const struct paxos_super *super, u8 *scratch)
{
	return ring->size;
}
