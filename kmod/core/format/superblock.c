// SPDX-License-Identifier: GPL-2.0
/*
 * The superblock has four copies.  The newest valid one is authoritative, even if no other copy has
 * its sequence number (disk/README.md).  One invalid copy is repaired by the next write.  With two
 * or more, the newest state may be lost, so the disk is refused.
 *
 * This file has no state and does no I/O.  Its callers, mainly disk/ and paxosctl, own the
 * superblocks in memory and serialize access to them.
 */
#include "message.h"
#include "superblock.h"

/* Lowest version of a salvaged disk.  Modules that know only version 1 do not support salvage. */
#define SALVAGED_VERSION	2u

static u32 super_crc(const struct paxos_super *super)
{
	static const __le32 zero;
	u32 crc;

	crc = port_crc32c(~0u, super, offsetof(struct paxos_super, crc));
	crc = port_crc32c(crc, &zero, sizeof(zero));
	crc = port_crc32c(crc, &super->address,
			  sizeof(*super) - offsetof(struct paxos_super, address));
	return ~crc;
}

/* Set the address and CRC of @super, so that it can be written as copy number @copy. */
void paxos_super_seal(struct paxos_super *super, unsigned int copy, u64 device_size)
{
	super->address = cpu_to_le64(paxos_super_offset(copy, device_size));
	super->crc = cpu_to_le32(super_crc(super));
}

/* True if @super is an intact copy, of any version, that belongs at @address. */
bool paxos_super_valid(const struct paxos_super *super, u64 address)
{
	return le64_to_cpu(super->magic) == PAXOS_SUPER_MAGIC &&
	       le32_to_cpu(super->crc) == super_crc(super) &&
	       le64_to_cpu(super->address) == address;
}

#define SIGNATURE(name, offset, magic)	{ name, magic, offset, sizeof(magic) - 1 }

/*
 * Signatures that other software writes where a superblock copy is.  Each has at least 32 bits, so
 * that corruption is not mistaken for it.  The names are those of libblkid.
 */
static const struct {
	const char *name;
	const char *magic;
	u16 offset;			/* within the block, bytes */
	u16 length;
} signatures[] = {
	SIGNATURE("LVM2_member", 512, "LABELONE"),
	SIGNATURE("linux_raid_member", 0, "\xfc\x4e\x2b\xa9"),
	SIGNATURE("crypto_LUKS", 0, "LUKS\xba\xbe"),
	SIGNATURE("swap", 4086, "SWAPSPACE2"),
	SIGNATURE("swsuspend", 4086, "S1SUSPEND"),
	SIGNATURE("ext4", 1080, "\x53\xef\x01\x00"),
	SIGNATURE("xfs", 0, "XFSB"),
	SIGNATURE("bcache", 24, "\xc6\x85\x73\xf6\x4e\x1a\x45\xca"),
	SIGNATURE("ceph_bluestore", 0, "bluestore block device"),
	SIGNATURE("a partition table (gpt)", 0, "EFI PART"),
	SIGNATURE("a partition table (gpt)", 512, "EFI PART"),
};

/* The magic number of an MBR has only 16 bits, so check the status of its four partitions too. */
static bool is_mbr(const u8 *sector)
{
	unsigned int i;

	for (i = 0; i < 4; i++)
		if (sector[446 + 16 * i] & 0x7f)
			return false;
	return sector[510] == 0x55 && sector[511] == 0xaa;
}

/*
 * Name what something else has written over the invalid @copy, or return NULL if it is merely
 * corrupt.  Repairing such a copy would destroy the other user's data.
 */
const char *paxos_super_foreign(const struct paxos_super *copy)
{
	const u8 *block = (const u8 *)copy;
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(signatures); i++)
		if (!memcmp(block + signatures[i].offset, signatures[i].magic,
			    signatures[i].length))
			return signatures[i].name;
	return is_mbr(block) ? "a partition table (dos)" : NULL;
}

/*
 * The member list must hold either the initial voters, including this node and without duplicates,
 * or only this node as a non-voter that will join a group (rule 10).
 */
static bool members_valid(const struct paxos_super *super)
{
	unsigned int voters = 0, i, k;
	bool self = false;

	if (!super->members || super->members > PAXOS_DISK_MEMBERS_MAX)
		return false;
	for (i = 0; i < super->members; i++) {
		if (!super->member[i].node || super->member[i].voter > 1 ||
		    super->member[i].known > 1)
			return false;
		for (k = 0; k < i; k++)
			if (super->member[i].node == super->member[k].node)
				return false;
		self |= super->member[i].node == super->node;
		voters += super->member[i].voter;
	}
	return self && voters <= PAXOS_VOTERS_MAX && (voters || super->members == 1);
}

/* True if a batch can start at device offset @offset. */
static bool batch_offset_valid(const struct paxos_super *super, u64 offset)
{
	u64 ring = le64_to_cpu(super->ring_offset);

	return offset >= ring && !(offset % PAXOS_BLOCK_SIZE) &&
	       offset - ring <= le64_to_cpu(super->ring_size) - PAXOS_BATCH_MAX;
}

/* Check the position where replay begins.  A trimmed log also needs the position of its table. */
static bool replay_start_valid(const struct paxos_super *super)
{
	u64 trim = le64_to_cpu(super->trim);
	u64 table = le64_to_cpu(super->table_offset);

	if (!batch_offset_valid(super, le64_to_cpu(super->start_offset)) ||
	    trim >= PAXOS_SLOT_LIMIT)
		return false;
	if (!trim)
		return !table && super->start_offset == super->ring_offset &&
		       le64_to_cpu(super->start_sequence) == 1;
	return batch_offset_valid(super, table) && super->start_sequence;
}

static bool super_fields_valid(const struct paxos_super *super)
{
	u64 offset = le64_to_cpu(super->ring_offset);
	u64 size = le64_to_cpu(super->ring_size);
	u64 device = le64_to_cpu(super->device_size);

	return super->node && super->state >= PAXOS_SUPER_FRESH &&
	       super->state <= PAXOS_SUPER_FORGOTTEN && members_valid(super) &&
	       offset == PAXOS_RING_OFFSET && size >= PAXOS_RING_MIN &&
	       !(size % PAXOS_BLOCK_SIZE) && size <= device &&
	       (!super->batch_max || le32_to_cpu(super->version) >= PAXOS_FORMAT_LARGE) &&
	       offset + size + PAXOS_RING_TAIL <= device && replay_start_valid(super);
}

/*
 * Returns the size to use for a device of @device_size bytes: its size when it was formatted,
 * unless it has shrunk.  A volume may grow, but the last two copies stay at its original end.
 * @first holds the two copies at the start of the device.
 */
u64 paxos_super_size(const struct paxos_super first[2], u64 device_size)
{
	u64 size = device_size, newest = 0;
	unsigned int i;

	for (i = 0; i < 2; i++) {
		if (!paxos_super_valid(&first[i], paxos_super_offset(i, device_size)) ||
		    le64_to_cpu(first[i].sequence) <= newest)
			continue;
		newest = le64_to_cpu(first[i].sequence);
		size = port_min(device_size, le64_to_cpu(first[i].device_size));
	}
	return size;
}

/*
 * Check whether the device has changed size since it was formatted.  In that case the last two
 * copies were read from the wrong place, which holds either no superblocks or those of an earlier
 * format.  Only the first two copies are therefore examined.  A device that has grown passes this
 * check if @device_size comes from paxos_super_size().
 */
static enum paxos_super_result check_size(const struct paxos_super copy[PAXOS_SUPER_COPIES],
					  u64 device_size, u32 invalid_mask)
{
	u64 size, end = paxos_super_offset(2, device_size);
	unsigned int i;

	for (i = 0; i < 2; i++) {
		size = le64_to_cpu(copy[i].device_size);
		if (invalid_mask & (1u << i))
			continue;
		if (size > device_size)
			return PAXOS_SUPER_SHRUNK;
		if (paxos_super_offset(2, size) < end)
			return PAXOS_SUPER_GROWN;
	}
	return PAXOS_SUPER_GOOD;
}

/*
 * Choose the authoritative superblock among the four blocks in @copy.  On PAXOS_SUPER_GOOD, *@good
 * is its index, and *@invalid_mask has a bit for each invalid or older copy.  Those copies must be
 * rewritten before any other write.
 */
enum paxos_super_result paxos_super_choose(const struct paxos_super copy[PAXOS_SUPER_COPIES],
					   u64 device_size, unsigned int *good, u32 *invalid_mask)
{
	unsigned int invalid = 0, ours = 0, i;
	enum paxos_super_result size;
	int best = -1;

	*invalid_mask = 0;
	for (i = 0; i < PAXOS_SUPER_COPIES; i++) {
		ours += le64_to_cpu(copy[i].magic) == PAXOS_SUPER_MAGIC;
		if (!paxos_super_valid(&copy[i], paxos_super_offset(i, device_size))) {
			*invalid_mask |= 1u << i;
			invalid++;
			continue;
		}
		if (best < 0 || le64_to_cpu(copy[i].sequence) > le64_to_cpu(copy[best].sequence))
			best = i;
	}
	size = check_size(copy, device_size, *invalid_mask);
	if (size != PAXOS_SUPER_GOOD)
		return size;
	if (!ours)
		return PAXOS_SUPER_NONE;
	if (invalid >= 2)
		return PAXOS_SUPER_DAMAGED;
	if (le32_to_cpu(copy[best].version) - PAXOS_DISK_VERSION > PAXOS_LOG_FORMAT -
	    PAXOS_DISK_VERSION || le32_to_cpu(copy[best].batch_max) > PAXOS_LARGE_BATCH_MAX)
		return PAXOS_SUPER_VERSION;
	if (!super_fields_valid(&copy[best]))
		return PAXOS_SUPER_INCONSISTENT;
	for (i = 0; i < PAXOS_SUPER_COPIES; i++)
		if (copy[i].sequence != copy[best].sequence)
			*invalid_mask |= 1u << i;
	*good = best;
	return PAXOS_SUPER_GOOD;
}

void paxos_super_ring(const struct paxos_super *super, struct paxos_ring *ring)
{
	__le32 tag;

	memcpy(&tag, super->disk, sizeof(tag));
	memcpy(ring->cluster, super->alone ? super->ring_cluster : super->cluster,
	       sizeof(ring->cluster));
	ring->node = le16_to_cpu(super->node);
	ring->large = le32_to_cpu(super->batch_max) > PAXOS_BATCH_MAX;
	ring->scrambled = le32_to_cpu(super->version) >= PAXOS_FORMAT_SCRAMBLED;
	ring->disk_tag = le32_to_cpu(tag);
	ring->offset = le64_to_cpu(super->ring_offset);
	ring->size = le64_to_cpu(super->ring_size);
}

/* True if this node was formatted to join an existing group, whose members it does not know. */
bool paxos_super_joins(const struct paxos_super *super)
{
	return super->members == 1 && !super->member[0].voter;
}

/*
 * Copy the contents of a PEER or CONFIRMED record into @super, so that they survive when the record
 * leaves the ring: a member's recorded disk, or that all disks are confirmed (rule 10).
 */
void paxos_super_note(struct paxos_super *super, const struct paxos_record *record)
{
	struct paxos_super_member *member;
	unsigned int i;

	if (record->type == PAXOS_RECORD_CONFIRMED && super->state == PAXOS_SUPER_FRESH)
		super->state = PAXOS_SUPER_OK;
	for (i = 0; record->type == PAXOS_RECORD_PEER && i < super->members; i++) {
		member = &super->member[i];
		if (le16_to_cpu(member->node) != record->slot)
			continue;
		member->known = 1;
		member->incarnation = cpu_to_le64(port_max(le64_to_cpu(member->incarnation),
							   record->entry.id.incarnation));
		memcpy(member->disk, record->disk, sizeof(member->disk));
	}
}

/*
 * Copy the members' disks and the state from @noted, which paxos_super_note() has updated.  Only a
 * FRESH state is replaced, because FORGOTTEN is permanent (rule 7).
 */
void paxos_super_merge_noted(struct paxos_super *super, const struct paxos_super *noted)
{
	memcpy(super->member, noted->member, sizeof(super->member));
	if (super->state == PAXOS_SUPER_FRESH)
		super->state = noted->state;
}

/* Record the present cluster as the newest ancestor, dropping the oldest if necessary. */
static void add_ancestor(struct paxos_super *super, u64 through)
{
	struct paxos_super_ancestor *ancestor = super->ancestor;
	unsigned int i;

	for (i = PAXOS_DISK_ANCESTORS - 1; i; i--)
		ancestor[i] = ancestor[i - 1];
	memcpy(ancestor->cluster, super->cluster, sizeof(ancestor->cluster));
	ancestor->through = cpu_to_le64(through);
}

/*
 * Make this node the only member of the new cluster @cluster, with the log on its disk.  The node
 * and its former peers then drop each other's datagrams, so neither counts the other's votes.  The
 * version is raised so that older modules report an unsupported version instead of a damaged
 * journal.
 *
 * @chosen is the commit index on this disk; the old log may have other values in later slots.
 * @last is the highest slot in the journal.
 */
void paxos_super_salvage(struct paxos_super *super, const u8 cluster[16], u64 chosen, u64 last)
{
	add_ancestor(super, chosen);
	if (!super->alone)
		memcpy(super->ring_cluster, super->cluster, sizeof(super->ring_cluster));
	memcpy(super->cluster, cluster, sizeof(super->cluster));
	super->alone = cpu_to_le64(last + 1);
	super->version = cpu_to_le32(port_max(le32_to_cpu(super->version), SALVAGED_VERSION));
	super->sequence = cpu_to_le64(le64_to_cpu(super->sequence) + 1);
}

/* Begin a new incarnation with the session @nonce.  Incarnation numbers are never reused. */
void paxos_super_new_incarnation(struct paxos_super *super, u64 nonce)
{
	u64 incarnation = le64_to_cpu(super->incarnation) + 1;

	super->incarnation = cpu_to_le64(incarnation);
	super->session_tag[incarnation % PAXOS_SESSION_TAGS] =
		cpu_to_le32(paxos_session_tag(nonce));
}

/*
 * Record that the slots through @trim are replaced by the table in the batch at device offset
 * @table, and that replay begins with batch @start_sequence at @start_offset.
 */
void paxos_super_trim(struct paxos_super *super, u64 trim, u64 table, u64 start_offset,
		      u64 start_sequence)
{
	super->trim = cpu_to_le64(trim);
	super->table_offset = cpu_to_le64(table);
	super->start_offset = cpu_to_le64(start_offset);
	super->start_sequence = cpu_to_le64(start_sequence);
}
