// SPDX-License-Identifier: GPL-2.0
/*
 * Sector stamps.  Every sector of the journal ring has a stamp from the time that the disk is
 * formatted.  The stamp names the batch that wrote the sector, the sector's address and the disk,
 * and has a CRC that also covers the sector's data.
 *
 * This file has no state and may be called from any context.
 */
#include "record.h"

/* The partial CRC of a sector's data.  Sectors with the same data can share the result. */
u32 paxos_sector_csum(const struct paxos_sector *sector)
{
	return port_crc32c(~0u, sector->data, sizeof(sector->data));
}

/* Stamp @sector for batch @sequence at @address.  @csum is its paxos_sector_csum(). */
void paxos_sector_seal(struct paxos_sector *sector, const struct paxos_ring *ring, u64 sequence,
		       u64 address, u32 csum)
{
	sector->sequence = cpu_to_le64(sequence);
	sector->address = cpu_to_le64(address);
	sector->disk_tag = cpu_to_le32(ring->disk_tag);
	csum = ~port_crc32c(csum, &sector->sequence,
			    offsetof(struct paxos_sector, crc) - sizeof(sector->data));
	if (port_read_once(ring->scrambled))
		csum *= PAXOS_SECTOR_CRC_FACTOR;
	sector->crc = cpu_to_le32(csum);
}

/* Checksum and stamp @sector for batch @sequence at @address.  Sequence 0 means unused. */
void paxos_sector_stamp(struct paxos_sector *sector, const struct paxos_ring *ring, u64 sequence,
			u64 address)
{
	paxos_sector_seal(sector, ring, sequence, address, paxos_sector_csum(sector));
}

/* True if the CRC in the stamp of @sector is correct, in either of its forms (disk.h). */
bool paxos_sector_intact(const struct paxos_sector *sector)
{
	u32 crc = port_crc(sector, offsetof(struct paxos_sector, crc));
	u32 stored = le32_to_cpu(sector->crc);

	return stored == crc * PAXOS_SECTOR_CRC_FACTOR || stored == crc;
}

/*
 * Marks an unreadable sector in memory.  No batch reaches this sequence number, and the marked
 * sector has no valid stamp.
 */
#define UNREADABLE	0x4c4244414552554eull

/* Fill the buffer @sector with a marker for a sector that the device could not read. */
void paxos_sector_unreadable(struct paxos_sector *sector)
{
	memset(sector, 0, sizeof(*sector));
	sector->sequence = cpu_to_le64(UNREADABLE);
	sector->address = cpu_to_le64(UNREADABLE);
}

static bool is_unreadable(const struct paxos_sector *sector)
{
	return le64_to_cpu(sector->sequence) == UNREADABLE &&
	       sector->address == sector->sequence;
}

/* True if any sector in the @bytes at @sectors is marked as unreadable. */
bool paxos_sectors_unreadable(const u8 *sectors, u32 bytes)
{
	const struct paxos_sector *sector = (const struct paxos_sector *)sectors;
	u32 i;

	for (i = 0; i < bytes / PAXOS_SECTOR_SIZE; i++)
		if (is_unreadable(&sector[i]))
			return true;
	return false;
}

/* Classify @sector, which was read from @address, relative to batch @sequence. */
enum paxos_stamp paxos_sector_check(const struct paxos_sector *sector,
				    const struct paxos_ring *ring, u64 sequence, u64 address)
{
	u64 stamped = le64_to_cpu(sector->sequence);

	if (is_unreadable(sector))
		return PAXOS_STAMP_UNREADABLE;
	if (le32_to_cpu(sector->disk_tag) != ring->disk_tag || !paxos_sector_intact(sector))
		return PAXOS_STAMP_INVALID;
	if (le64_to_cpu(sector->address) != address)
		return PAXOS_STAMP_ELSEWHERE;
	if (stamped == sequence)
		return PAXOS_STAMP_OURS;
	return stamped < sequence ? PAXOS_STAMP_OLDER : PAXOS_STAMP_LATER;
}
