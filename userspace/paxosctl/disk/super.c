// SPDX-License-Identifier: GPL-2.0
/*
 * The four superblock copies that format writes, and the order of format's
 * writes: wipe all superblocks, stamp the ring, write the superblocks.  Cut off
 * anywhere, the device is either no paxos device or a whole one.
 */
#include <endian.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../core.h"
#include "../cli/file.h"
#include "layout.h"

uint64_t layout_ring_size(uint64_t device_size)
{
	uint64_t whole = device_size & ~(uint64_t)(PAXOS_BLOCK_SIZE - 1);

	if (whole < PAXOS_DEVICE_MIN)
		return 0;
	whole -= PAXOS_RING_OFFSET + PAXOS_RING_TAIL;
	return whole < PAXOS_RING_LIMIT ? whole : PAXOS_RING_LIMIT - PAXOS_BLOCK_SIZE;
}

static void add_member(struct paxos_super *super, const struct layout *layout, uint16_t node,
		       bool voter)
{
	struct paxos_super_member *member = &super->member[super->members++];

	member->node = htole16(node);
	member->voter = voter;
	if (node != layout->node)
		return;
	member->known = 1;
	memcpy(member->disk, layout->disk, sizeof(member->disk));
}

void super_build(struct paxos_super *super, const struct layout *layout, unsigned int copy)
{
	memset(super, 0, sizeof(*super));
	super->magic = htole64(PAXOS_SUPER_MAGIC);
	super->version = htole32(PAXOS_DISK_VERSION);
	super->sequence = htole64(1);
	memcpy(super->cluster, layout->cluster, sizeof(super->cluster));
	memcpy(super->disk, layout->disk, sizeof(super->disk));
	super->node = htole16(layout->node);
	super->state = PAXOS_SUPER_FRESH;
	super->device_size = htole64(layout->device_size);
	super->ring_offset = htole64(PAXOS_RING_OFFSET);
	super->ring_size = htole64(layout->ring_size);
	super->start_offset = htole64(PAXOS_RING_OFFSET);
	super->start_sequence = htole64(1);
	if (layout->join)
		add_member(super, layout, layout->node, false);
	for (unsigned int i = 0; i < layout->voters; i++)
		add_member(super, layout, layout->voter[i], true);
	paxos_super_seal(super, copy, layout->device_size);
}

/* Writes all copies, or zeroes in their places. */
static int write_copies(int fd, const struct layout *layout, bool wipe)
{
	struct paxos_super *super = aligned_alloc(PAXOS_BLOCK_SIZE, PAXOS_BLOCK_SIZE);
	int error = 0;

	if (!super)
		return -ENOMEM;
	memset(super, 0, sizeof(*super));
	for (unsigned int copy = 0; !error && copy < PAXOS_SUPER_COPIES; copy++) {
		if (!wipe)
			super_build(super, layout, copy);
		error = write_at(fd, super, sizeof(*super),
				 paxos_super_offset(copy, layout->device_size));
	}
	if (!error && fsync(fd))
		error = -errno;
	free(super);
	return error;
}

int super_wipe(int fd, const struct layout *layout)
{
	return write_copies(fd, layout, true);
}

int super_write(int fd, const struct layout *layout)
{
	return write_copies(fd, layout, false);
}

/* One at a time: a write that is torn leaves the others whole. */
static int write_each(int fd, const struct paxos_super *super, unsigned int mask, uint64_t size)
{
	struct paxos_super *block = aligned_alloc(PAXOS_BLOCK_SIZE, PAXOS_BLOCK_SIZE);
	int error = block ? 0 : -ENOMEM;

	for (unsigned int copy = 0; !error && copy < PAXOS_SUPER_COPIES; copy++) {
		if (!(mask & 1u << copy))
			continue;
		*block = *super;
		paxos_super_seal(block, copy, size);
		error = write_at(fd, block, sizeof(*block), paxos_super_offset(copy, size));
		if (!error && fsync(fd))
			error = -errno;
	}
	free(block);
	return error;
}

int super_replace(int fd, const struct paxos_super *now, unsigned int stale,
		  const struct paxos_super *next, uint64_t size)
{
	int error = write_each(fd, now, stale, size);

	return error ? error : write_each(fd, next, ~0u, size);
}

static bool read_copy(int fd, unsigned int copy, uint64_t size, struct paxos_super *super)
{
	_Alignas(PAXOS_BLOCK_SIZE) struct paxos_super block;
	uint64_t offset = paxos_super_offset(copy, size);
	bool valid = pread(fd, &block, sizeof(block), offset) == sizeof(block) &&
		     paxos_super_valid(&block, offset);

	*super = valid ? block : (struct paxos_super) { 0 };
	return valid;
}

bool super_read(int fd, uint64_t size, struct paxos_super *super)
{
	struct paxos_super copy[PAXOS_SUPER_COPIES];

	*super = (struct paxos_super) { 0 };
	for (unsigned int i = 0; size >= PAXOS_DEVICE_MIN && i < PAXOS_SUPER_COPIES; i++) {
		if (i == 2)
			size = paxos_super_size(copy, size);
		if (read_copy(fd, i, size, &copy[i]) &&
		    le64toh(copy[i].sequence) > le64toh(super->sequence))
			*super = copy[i];
	}
	return super->sequence;
}

static unsigned int stale_copies(int fd, const struct paxos_super *now)
{
	struct paxos_super copy;
	unsigned int mask = 0;

	for (unsigned int i = 0; i < PAXOS_SUPER_COPIES; i++)
		if (!read_copy(fd, i, le64toh(now->device_size), &copy) ||
		    copy.sequence != now->sequence)
			mask |= 1u << i;
	return mask;
}

int super_advance(int fd, const struct paxos_super *now, struct paxos_super *next)
{
	next->sequence = htole64(le64toh(now->sequence) + 1);
	return super_replace(fd, now, stale_copies(fd, now), next, le64toh(now->device_size));
}

static int stamp_last_copies(int fd, const struct paxos_super *super);

/* The first two copies say where the others are, so they are written last. */
int super_extend(int fd, const struct paxos_super *now, uint64_t size)
{
	struct paxos_super next = *now;

	next.sequence = htole64(le64toh(now->sequence) + 1);
	next.device_size = htole64(size);
	return write_each(fd, now, stale_copies(fd, now), le64toh(now->device_size)) ?:
	       write_each(fd, &next, 0xc, size) ?: write_each(fd, &next, 0x3, size) ?:
	       stamp_last_copies(fd, now);
}

int super_finish_extension(int fd, uint64_t size)
{
	struct paxos_super first, second;

	if (!read_copy(fd, 0, size, &first) || !read_copy(fd, 1, size, &second) ||
	    memcmp(first.disk, second.disk, sizeof(first.disk)) ||
	    le64toh(first.sequence) != le64toh(second.sequence) + 1 ||
	    le64toh(first.device_size) <= le64toh(second.device_size))
		return 0;
	return write_each(fd, &first, 0x3, le64toh(first.device_size));
}

int layout_write(int fd, const struct layout *layout, struct progress *progress)
{
	int error = super_wipe(fd, layout);

	if (!error)
		error = stamp_ring(fd, layout, progress);
	return error ? error : super_write(fd, layout);
}

/*
 * Stamping the ring: every sector gets sequence 0, its own address, the disk's
 * tag and a crc, so that from now on a sector without a valid stamp of this disk
 * is damage.
 */

/* Of one write.  The block layer splits it into commands that the device carries out at once. */
#define STAMP_BYTES (8u << 20)
/* The same beside a running node, whose commits may have to wait for a whole write. */
#define STAMP_BYTES_SHARED (1u << 20)

#define ESTIMATE_AFTER_S 5

/* The offsets are from the start of the ring. */
struct stamping {
	const uint8_t *disk;
	uint64_t start, end;
	uint64_t spared;	/* unless 0, PAXOS_RING_TAIL bytes are skipped here */
	unsigned int write_bytes;
};

struct pace {
	uint64_t start;		/* bytes that needed no stamps */
	uint64_t began_us;
	uint64_t next_line_s;	/* seconds after the beginning */
	bool advised;
};

/*
 * If a minute or more is left, say so once.  Without a terminal, add a line every minute.  With
 * --json, programs parse the lines of standard error, so there are none.
 */
static void report_stamped(struct progress *progress, uint64_t done, struct pace *pace)
{
	double took_s = (now_us() - pace->began_us) / 1e6;
	unsigned int left_min = took_s * (progress->total - done) / (done - pace->start) / 60;
	char note[80];
	int length = snprintf(note, sizeof(note), "%llu of %llu MiB",
			      (unsigned long long)done >> 20,
			      (unsigned long long)progress->total >> 20);

	if (left_min && took_s >= ESTIMATE_AFTER_S)
		snprintf(note + length, sizeof(note) - length, ", about %u min left", left_min + 1);
	if (left_min && took_s >= pace->next_line_s && !settings.json &&
	    !(pace->advised && progress->active)) {
		fprintf(stderr, "%s%s: %s%s\n", progress->active ? "\r\033[K" : "", progress->what,
			note, pace->advised ? "" : "; the time grows with the journal's size");
		pace->advised = true;
		pace->next_line_s = took_s + 60;
	}
	progress_update(progress, done, note);
}

static int stamp_all(int fd, const struct stamping *job, struct paxos_sector *sector,
		     struct progress *progress)
{
	struct pace pace = {
		.start = job->start, .began_us = now_us(), .next_line_s = ESTIMATE_AFTER_S,
	};
	struct paxos_super super = { 0 };
	struct paxos_ring ring;
	uint64_t done = job->start;

	memcpy(super.disk, job->disk, sizeof(super.disk));
	paxos_super_ring(&super, &ring);
	while (done < job->end) {
		uint64_t end = done < job->spared ? port_min(job->spared, job->end) : job->end;
		unsigned int length = port_min(end - done, (uint64_t)job->write_bytes);
		uint64_t address = PAXOS_RING_OFFSET + done;
		int error;

		if (job->spared && done == job->spared) {
			done += PAXOS_RING_TAIL;
			continue;
		}
		for (unsigned int i = 0; i < length / PAXOS_SECTOR_SIZE; i++)
			paxos_sector_seal(&sector[i], &ring, 0, address + i * PAXOS_SECTOR_SIZE,
					  PAXOS_SECTOR_EMPTY_CSUM);
		error = write_at(fd, sector, length, address);
		if (error)
			return error;
		done += length;
		if (progress)
			report_stamped(progress, done, &pace);
	}
	return fsync(fd) ? -errno : 0;
}

static int stamp(int fd, const struct stamping *job, struct progress *progress)
{
	struct paxos_sector *sector = aligned_alloc(PAXOS_BLOCK_SIZE, job->write_bytes);
	int error;

	if (!sector)
		return -ENOMEM;
	memset(sector, 0, job->write_bytes);
	error = stamp_all(fd, job, sector, progress);
	free(sector);
	return error;
}

/* The offset of the last two superblock copies from the start of the ring. */
static uint64_t last_copies(const struct paxos_super *super)
{
	return paxos_super_offset(2, le64toh(super->device_size)) - PAXOS_RING_OFFSET;
}

static int stamp_last_copies(int fd, const struct paxos_super *super)
{
	const struct stamping job = {
		.disk = super->disk, .write_bytes = PAXOS_RING_TAIL,
		.start = last_copies(super), .end = last_copies(super) + PAXOS_RING_TAIL,
	};

	return stamp(fd, &job, NULL);
}

int stamp_added(int fd, const struct paxos_super *super, uint64_t ring_size,
		struct progress *progress)
{
	const struct stamping job = {
		.disk = super->disk, .write_bytes = STAMP_BYTES_SHARED,
		.start = le64toh(super->ring_size), .end = ring_size, .spared = last_copies(super),
	};

	return stamp(fd, &job, progress);
}

int stamp_rest(int fd, const struct layout *layout, uint64_t kept, struct progress *progress)
{
	const struct stamping job = {
		.disk = layout->disk, .write_bytes = STAMP_BYTES,
		.start = kept, .end = layout->ring_size,
	};

	return stamp(fd, &job, progress);
}

int stamp_ring(int fd, const struct layout *layout, struct progress *progress)
{
	return stamp_rest(fd, layout, 0, progress);
}
