// SPDX-License-Identifier: GPL-2.0
/*
 * Sector: the stamp that each sector of the ring bears, from format on.  It says
 * which batch wrote the sector, where, and on which disk, and vouches for the data
 * beside it.  Pure.
 */
#include "record.h"

/* Begin the sum of a stamp: over the data, which two sectors may have in common. */
u32 paxos_sector_csum(const struct paxos_sector *sector)
{
	return port_crc32c(~0u, sector->data, sizeof(sector->data));
}

/* Go on with @csum, of the data in @sector, which are batch @sequence's. */
void paxos_sector_seal(struct paxos_sector *sector, const struct paxos_ring *ring, u64 sequence,
		       u64 address, u32 csum)
{
	sector->sequence = cpu_to_le64(sequence);
	sector->address = cpu_to_le64(address);
	sector->disk_tag = cpu_to_le32(ring->disk_tag);
	sector->crc = cpu_to_le32(~port_crc32c(csum, &sector->sequence,
					       offsetof(struct paxos_sector, crc) -
					       sizeof(sector->data)));
}

/* Make the data in @sector that of batch @sequence; 0: nobody's. */
void paxos_sector_stamp(struct paxos_sector *sector, const struct paxos_ring *ring, u64 sequence,
			u64 address)
{
	paxos_sector_seal(sector, ring, sequence, address, paxos_sector_csum(sector));
}

/* No batch gets so far; and no stamp vouches for it. */
#define UNREADABLE	0x4c4244414552554eull

/* Say in the place of @sector that the device could not read it. */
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

/* Was that said of any sector in these @bytes? */
bool paxos_sectors_unreadable(const u8 *sectors, u32 bytes)
{
	const struct paxos_sector *sector = (const struct paxos_sector *)sectors;
	u32 i;

	for (i = 0; i < bytes / PAXOS_SECTOR_SIZE; i++)
		if (is_unreadable(&sector[i]))
			return true;
	return false;
}

enum paxos_stamp paxos_sector_check(const struct paxos_sector *sector,
				    const struct paxos_ring *ring, u64 sequence, u64 address)
{
	u64 stamped = le64_to_cpu(sector->sequence);

	if (is_unreadable(sector))
		return PAXOS_STAMP_UNREADABLE;
	if (le32_to_cpu(sector->disk_tag) != ring->disk_tag ||
	    le32_to_cpu(sector->crc) != port_crc(sector, offsetof(struct paxos_sector, crc)))
		return PAXOS_STAMP_INVALID;
	if (le64_to_cpu(sector->address) != address)
		return PAXOS_STAMP_ELSEWHERE;
	if (stamped == sequence)
		return PAXOS_STAMP_OURS;
	return stamped < sequence ? PAXOS_STAMP_OLDER : PAXOS_STAMP_LATER;
}
