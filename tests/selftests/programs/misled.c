// SPDX-License-Identifier: GPL-2.0
/*
 * A disk that says otherwise of who votes, and bears no trace of it.
 *
 *	misled DEVICE SLOT
 *
 * In each copy that the journal has of the configuration in SLOT, the last member becomes a
 * voter, or none if it is one.  All checksums hold: four bytes of that member's address that
 * nobody looks at make up for it.  Done a second time, the disk is as it was.  Exit status 1:
 * there is no such configuration.
 */
#include <endian.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <linux/types.h>

#include "../../../include/paxos/disk.h"

#define CONFIG		3u	/* of enum paxos_entry_type */
#define SPARE		12u	/* in struct paxos_config_node's address: behind one of IPv4 */

static uint32_t crc32c(const uint8_t *data, size_t length)
{
	uint32_t crc = ~0u;

	while (length--) {
		crc ^= *data++;
		for (int bit = 0; bit < 8; bit++)
			crc = crc >> 1 ^ (crc & 1 ? 0x82f63b78 : 0);
	}
	return ~crc;
}

static uint32_t sum_with(const uint8_t *data, size_t length, uint8_t *spare, uint32_t bytes)
{
	bytes = htole32(bytes);
	memcpy(spare, &bytes, sizeof(bytes));
	return crc32c(data, length);
}

/* What changes in the sum with those bits of the four bytes. */
struct equation {
	uint32_t sum, bits;
};

/* Such four bytes at @spare that @data sums up to @wanted: one linear equation a bit. */
static void make_up(const uint8_t *data, size_t length, uint8_t *spare, uint32_t wanted)
{
	uint32_t none = sum_with(data, length, spare, 0), bytes = 0;
	struct equation equation[32], one;

	for (int i = 0; i < 32; i++) {
		equation[i].bits = 1u << i;
		equation[i].sum = sum_with(data, length, spare, 1u << i) ^ none;
	}
	for (int i = 0; i < 32; i++) {
		int at = i;

		while (!(equation[at].sum >> i & 1))
			at++;
		one = equation[at];
		equation[at] = equation[i];
		equation[i] = one;
		for (int k = 0; k < 32; k++) {
			if (k == i || !(equation[k].sum >> i & 1))
				continue;
			equation[k].sum ^= one.sum;
			equation[k].bits ^= one.bits;
		}
	}
	for (int i = 0; i < 32; i++)
		if ((none ^ wanted) >> i & 1)
			bytes ^= equation[i].bits;
	sum_with(data, length, spare, bytes);
}

/* Byte @at of what is in @sectors, without their stamps. */
static uint8_t *place(uint8_t *sectors, uint32_t at)
{
	return sectors + at / PAXOS_SECTOR_DATA * PAXOS_SECTOR_SIZE + at % PAXOS_SECTOR_DATA;
}

static void get(uint8_t *sectors, uint32_t at, void *to, uint32_t length)
{
	for (uint32_t i = 0; i < length; i++)
		((uint8_t *)to)[i] = *place(sectors, at + i);
}

static void put(uint8_t *sectors, uint32_t at, const uint8_t *from, uint32_t length)
{
	for (uint32_t i = 0; i < length; i++) {
		struct paxos_sector *sector = (void *)(sectors + (at + i) / PAXOS_SECTOR_DATA *
						       PAXOS_SECTOR_SIZE);

		*place(sectors, at + i) = from[i];
		sector->crc = htole32(crc32c(sector->data, offsetof(struct paxos_sector, crc)));
	}
}

/* The configuration in @payload that @tag names. */
static void mislead(uint8_t *payload, const struct paxos_record_tag *tag)
{
	uint8_t value[sizeof(struct paxos_config_hdr) +
		      PAXOS_DISK_MEMBERS_MAX * sizeof(struct paxos_config_node)];
	uint32_t length = le32toh(tag->length);
	struct paxos_config_node last;
	uint8_t *at;

	if (length > sizeof(value) || length < sizeof(last))
		exit(2);
	get(payload, le32toh(tag->offset), value, length);
	at = value + length - sizeof(last);
	memcpy(&last, at, sizeof(last));
	last.voter = !last.voter;
	memcpy(at, &last, sizeof(last));
	make_up(value, length, at + offsetof(struct paxos_config_node, address) + SPARE,
		le32toh(tag->crc));
	put(payload, le32toh(tag->offset), value, length);
}

/* How many copies of it the batch has that begins at @batch, if one does. */
static unsigned int mislead_batch(uint8_t *batch, uint64_t address, uint64_t slot)
{
	struct paxos_batch_header header;
	struct paxos_record_tag tag;
	unsigned int found = 0;

	get(batch, 0, &header, sizeof(header));
	if (le32toh(header.magic) != PAXOS_BATCH_MAGIC || le64toh(header.address) != address)
		return 0;
	for (unsigned int i = 0; i < le16toh(header.records); i++) {
		get(batch, sizeof(header) + i * sizeof(tag), &tag, sizeof(tag));
		if (tag.entry != CONFIG || le64toh(tag.slot) != slot)
			continue;
		mislead(batch + le32toh(header.header_sectors) * PAXOS_SECTOR_SIZE, &tag);
		found++;
	}
	return found;
}

int main(int argc, char **argv)
{
	int fd = argc == 3 ? open(argv[1], O_RDWR) : -1;
	off_t size = lseek(fd, 0, SEEK_END), at;
	uint8_t *disk = size > 0 ? malloc(size) : NULL;
	unsigned int found = 0;

	if (!disk || pread(fd, disk, size, 0) != size) {
		perror("misled");
		return 2;
	}
	for (at = PAXOS_RING_OFFSET; at + PAXOS_BATCH_MAX <= size; at += PAXOS_BLOCK_SIZE)
		found += mislead_batch(disk + at, at, strtoull(argv[2], NULL, 10));
	if (pwrite(fd, disk, size, 0) != size || fsync(fd)) {
		perror("misled");
		return 2;
	}
	printf("%u copies\n", found);
	return !found;
}
