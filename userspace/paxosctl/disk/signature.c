// SPDX-License-Identifier: GPL-2.0
/*
 * Finding and erasing the signatures of partition tables, file systems and other users of a device.
 *
 * libblkid must not probe a journal directly, because a proposed value can imitate any signature.
 * It probes a sparse copy in memory instead.  That copy omits every superblock and sector with a
 * valid paxos checksum, so it holds only what something else wrote, and corruption.
 *
 * This file has no state.
 */
#include <blkid/blkid.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../core.h"
#include "../cli/file.h"
#include "layout.h"
#include "signature.h"

/* Bytes that are copied from each end of the device.  Primary signatures lie within them. */
#define WINDOW (512u << 10)
/* After this many unreadable blocks in a window, the device is failing and the rest is skipped. */
#define UNREADABLE_MAX 8

struct extract {
	int device;
	uint64_t size;		/* of the device, and of the copy */
	uint8_t *window;	/* block-aligned buffer */
	int copy;
	bool empty;		/* nothing was written to the copy */
	const char *known;	/* a signature that the module refuses, or NULL */
};

static int last_error(void)
{
	return errno ? -errno : -EIO;
}

static blkid_probe open_probe(int fd)
{
	blkid_probe probe = blkid_new_probe();

	if (!probe)
		return NULL;
	if (blkid_probe_set_device(probe, fd, 0, 0)) {
		blkid_free_probe(probe);
		return NULL;
	}
	blkid_probe_enable_superblocks(probe, 1);
	/* A damaged file system can be repaired, unless it is overwritten. */
	blkid_probe_set_superblocks_flags(probe, BLKID_SUBLKS_TYPE | BLKID_SUBLKS_MAGIC |
					  BLKID_SUBLKS_BADCSUM);
	blkid_probe_enable_partitions(probe, 1);
	blkid_probe_set_partitions_flags(probe, BLKID_PARTS_MAGIC);
	return probe;
}

/* Describes the first signature, and frees @probe. */
static int run_probe(blkid_probe probe, char text[SIGNATURE_TEXT_MAX])
{
	const char *type;
	int result;

	errno = 0;
	result = blkid_do_probe(probe);
	if (result)
		result = result < 0 ? last_error() : 0;
	else if (!blkid_probe_lookup_value(probe, "TYPE", &type, NULL))
		snprintf(text, SIGNATURE_TEXT_MAX, "%s", type);
	else if (!blkid_probe_lookup_value(probe, "PTTYPE", &type, NULL))
		snprintf(text, SIGNATURE_TEXT_MAX, "a partition table (%s)", type);
	else
		snprintf(text, SIGNATURE_TEXT_MAX, "an unknown signature");
	blkid_free_probe(probe);
	return result;
}

int signature_find(int fd, char text[SIGNATURE_TEXT_MAX])
{
	blkid_probe probe = open_probe(fd);

	text[0] = '\0';
	return probe ? run_probe(probe, text) : last_error();
}

int signature_wipe(int fd)
{
	blkid_probe probe = open_probe(fd);
	int error = 0;

	if (!probe)
		return last_error();
	errno = 0;
	while (!error && !blkid_do_probe(probe))
		error = blkid_do_wipe(probe, 0) ? last_error() : 0;
	blkid_free_probe(probe);
	return error ?: fsync(fd) ? -errno : 0;
}

/* Unreadable blocks, and those beyond the end of the device, become zeroes. */
static void read_window(const struct extract *extract, uint64_t offset)
{
	ssize_t count = pread(extract->device, extract->window, WINDOW, offset);
	unsigned int bad = 0;

	if (count >= 0) {
		memset(extract->window + count, 0, WINDOW - count);
		return;
	}
	memset(extract->window, 0, WINDOW);
	for (size_t at = 0; at < WINDOW && bad <= UNREADABLE_MAX; at += PAXOS_BLOCK_SIZE) {
		uint8_t *block = extract->window + at;

		if (pread(extract->device, block, PAXOS_BLOCK_SIZE, offset + at) >= 0)
			continue;
		memset(block, 0, PAXOS_BLOCK_SIZE);
		bad++;
	}
}

/* Zeroes the parts of @block that paxos wrote, on this disk or before it was last formatted. */
static void erase_own(uint8_t *block, uint64_t offset)
{
	struct paxos_sector *sector = (struct paxos_sector *)block;

	if (paxos_super_valid((struct paxos_super *)block, offset)) {
		memset(block, 0, PAXOS_BLOCK_SIZE);
		return;
	}
	for (unsigned int i = 0; i < PAXOS_BLOCK_SECTORS; i++)
		if (paxos_sector_intact(&sector[i]))
			memset(&sector[i], 0, sizeof(sector[i]));
}

static int copy_window(struct extract *extract, uint64_t start)
{
	static const uint8_t zeroes[PAXOS_BLOCK_SIZE];
	uint64_t end = port_min(start + WINDOW, extract->size);
	int error = 0;

	read_window(extract, start);
	for (uint64_t offset = start; !error && offset < end; offset += PAXOS_BLOCK_SIZE) {
		uint8_t *block = extract->window + (offset - start);

		erase_own(block, offset);
		if (!memcmp(block, zeroes, sizeof(zeroes)))
			continue;
		for (unsigned int i = 0; !extract->known && i < PAXOS_SUPER_COPIES; i++)
			if (offset == paxos_super_offset(i, extract->size))
				extract->known = paxos_super_foreign((struct paxos_super *)block);
		extract->empty = false;
		error = write_at(extract->copy, block, port_min(end - offset, PAXOS_BLOCK_SIZE),
				 offset);
	}
	return error;
}

/* The page cache may be stale: the module bypasses it, and so does another host. */
static int copy_ends(struct extract *extract)
{
	uint64_t end = (extract->size + PAXOS_BLOCK_SIZE - 1) & ~(uint64_t)(PAXOS_BLOCK_SIZE - 1);
	int error, flags = fcntl(extract->device, F_GETFL);

	device_try_direct_io(extract->device);
	error = copy_window(extract, 0) ?: copy_window(extract, end - WINDOW);
	fcntl(extract->device, F_SETFL, flags);
	return error;
}

static int probe_copy(const struct extract *extract, char text[SIGNATURE_TEXT_MAX])
{
	/* This format has no magic number, so a corrupt block can pass for it. */
	char atari[] = "atari", *unreliable[] = { atari, NULL };
	blkid_probe probe = ftruncate(extract->copy, extract->size) ? NULL :
			    open_probe(extract->copy);
	int sector_size;

	if (!probe)
		return last_error();
	if (!ioctl(extract->device, BLKSSZGET, &sector_size))
		blkid_probe_set_sectorsize(probe, sector_size);
	blkid_probe_filter_partitions_type(probe, BLKID_FLTR_NOTIN, unreliable);
	/* Setting a filter makes its chain the current one, which would skip the file systems. */
	blkid_reset_probe(probe);
	return run_probe(probe, text);
}

int signature_find_foreign(int fd, char text[SIGNATURE_TEXT_MAX])
{
	off_t size = lseek(fd, 0, SEEK_END);
	struct extract extract = { .device = fd, .size = size, .empty = true };
	int error;

	text[0] = '\0';
	if (size < (off_t)PAXOS_DEVICE_MIN)
		return 0;
	extract.copy = memfd_create("signatures", MFD_CLOEXEC);
	if (extract.copy < 0)
		return -errno;
	extract.window = must(aligned_alloc(PAXOS_BLOCK_SIZE, WINDOW));
	error = copy_ends(&extract);
	if (!error && !extract.empty)
		error = probe_copy(&extract, text);
	if (!text[0] && extract.known)
		snprintf(text, SIGNATURE_TEXT_MAX, "%s", extract.known);
	free(extract.window);
	close(extract.copy);
	return error;
}
