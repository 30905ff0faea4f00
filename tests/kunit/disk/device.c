// SPDX-License-Identifier: GPL-2.0
/*
 * Device: kmod/disk/device.c, the ring as a start reads it (ahead.c), and the block layer, of a
 * disk in memory.
 */
#include "disk.h"
#include "../../../kmod/disk/ahead.h"

u64 disk_now_us;
u32 reads_in_flight;

/* A read sees the disk as it was at submission, but fills its buffer only when it is awaited. */
static struct {
	struct bio *bio;
	u8 *data;
} in_flight[NODES_MAX * PAXOS_STREAMS];

/* The power goes with a write of which @left says so; some of its sectors come. */
static int put(struct disk *disk, u32 *left, u64 offset, const void *data, size_t bytes)
{
	u8 *medium = disk->medium ?: disk->memory;
	bool last = *left && !--*left;
	u32 i;

	assert(offset + bytes <= DISK_SIZE);
	for (i = 0; !disk->off && i < bytes / PAXOS_SECTOR_SIZE; i++)
		if (!last || disk->torn >> i % 32 & 1)
			memcpy(medium + offset + i * PAXOS_SECTOR_SIZE,
			       (const u8 *)data + i * PAXOS_SECTOR_SIZE, PAXOS_SECTOR_SIZE);
	if (disk->medium && !disk->off)
		memcpy(disk->memory + offset, data, bytes);
	disk->off |= last;
	if (!disk->off && disk->unreadable - offset < bytes)
		disk->unreadable = 0;
	return disk->medium && disk->off ? -EIO : 0;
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

size_t paxos_device_map(struct bio *bio, void *data, size_t bytes)
{
	bio->buffer = data;
	bio->bi_iter.bi_size = bytes;
	return bytes;
}

static void submit_read(struct bio *bio)
{
	u64 offset = bio->bi_iter.bi_sector << SECTOR_SHIFT;
	struct disk *disk = bio->bi_bdev;
	void (*meanwhile)(struct lab *lab) = disk->meanwhile;
	u32 bytes = bio->bi_iter.bi_size;

	disk->meanwhile = NULL;
	if (meanwhile)
		meanwhile(disk->lab);
	assert(bytes <= SZ_1M && offset + bytes <= PAXOS_RING_OFFSET + PAXOS_RING_MIN);
	disk->read_bytes += bytes;
	if (disk->unreadable && disk->unreadable - offset < bytes)
		bio->bi_status = -EIO;
	in_flight[reads_in_flight].bio = bio;
	in_flight[reads_in_flight++].data = memcpy(malloc(bytes), disk->memory + offset, bytes);
}

void disk_finish_reads(void)
{
	struct bio *bio;

	while (reads_in_flight) {
		bio = in_flight[--reads_in_flight].bio;
		if (!bio->bi_status)
			memcpy(bio->buffer, in_flight[reads_in_flight].data, bio->bi_iter.bi_size);
		free(in_flight[reads_in_flight].data);
		bio->bi_end_io(bio);
	}
}

static void submit_write(struct bio *bio)
{
	const struct bio_vec *vec = bio->bi_io_vec;
	u8 *data = malloc(bio->bi_iter.bi_size);
	struct disk *disk = bio->bi_bdev;
	u32 i, bytes = 0;

	for (i = 0; i < bio->bi_vcnt; i++, bytes += vec->bv_len, vec++)
		memcpy(data + bytes, (u8 *)vec->bv_page + vec->bv_offset, vec->bv_len);
	put(disk, &disk->batches, bio->bi_iter.bi_sector << SECTOR_SHIFT, data, bytes);
	free(data);
	disk->largest = max(disk->largest, bytes);
	disk_now_us += disk->latency_us;
	if (disk->bytes_per_ms)
		disk_now_us += bytes * 1000ull / disk->bytes_per_ms;
	bio->bi_end_io(bio);
}

void submit_bio(struct bio *bio)
{
	if (bio->bi_opf == REQ_OP_READ)
		submit_read(bio);
	else
		submit_write(bio);
}

int paxos_device_open(struct paxos_device *device, int fd, struct netlink_ext_ack *extack)
{
	device->bdev = (void *)&disks[fd];
	device->size = DISK_SIZE;
	return 0;
}

void paxos_device_close(struct paxos_device *device)
{
	u32 i;

	for (i = 0; i < reads_in_flight; i++)
		assert(in_flight[i].bio->bi_bdev != device->bdev);
}

int paxos_device_read(struct paxos_device *device, u64 offset, void *data, size_t bytes)
{
	assert(offset + bytes <= DISK_SIZE);
	memcpy(data, ((struct disk *)device->bdev)->memory + offset, bytes);
	return 0;
}

int paxos_device_read_tolerant(struct paxos_device *device, u64 offset, void *data, size_t bytes)
{
	get((struct disk *)device->bdev, offset, data, bytes);
	return 0;
}

int paxos_device_write(struct paxos_device *device, u64 offset, void *data, size_t bytes,
		       blk_opf_t flags)
{
	struct disk *disk = (struct disk *)device->bdev;
	const struct paxos_ring *ring = &disk->journal->ring;
	bool batch = offset >= ring->offset && offset < ring->offset + ring->size;

	return put(disk, batch ? &disk->batches : &disk->supers, offset, data, bytes);
}

int paxos_ahead_open(struct paxos_ahead *ahead, struct paxos_device *device,
		     const struct paxos_ring *ring, u64 from)
{
	ahead->device = device;
	ahead->ring = ring;
	ahead->memory = malloc(paxos_ring_window(ring));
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
	u32 window = paxos_ring_window(ring);
	u64 left = min_t(u64, ring->offset + ring->size - offset, window);

	*at = disk->memory + offset;
	if (left == window && (!disk->unreadable || disk->unreadable - offset >= left))
		return 0;
	*at = ahead->memory;
	get(disk, offset, ahead->memory, left);
	get(disk, ring->offset, (u8 *)ahead->memory + left, window - left);
	return 0;
}

u64 paxos_ahead_measure(struct paxos_device *device, const struct paxos_ring *ring,
			const struct paxos_super *super, u8 *scratch)
{
	return ring->size;
}
