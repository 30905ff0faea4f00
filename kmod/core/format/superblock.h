/* SPDX-License-Identifier: GPL-2.0 */
/* Validating, choosing among and updating the copies of the superblock. */
#ifndef _PAXOS_CORE_SUPERBLOCK_H
#define _PAXOS_CORE_SUPERBLOCK_H

#include "record.h"

enum paxos_super_result {
	PAXOS_SUPER_GOOD,
	PAXOS_SUPER_NONE,		/* no copy has the magic number */
	PAXOS_SUPER_VERSION,		/* the version is not supported */
	PAXOS_SUPER_DAMAGED,		/* two or more copies are invalid */
	PAXOS_SUPER_SHRUNK,		/* the device is smaller than at format */
	PAXOS_SUPER_GROWN,		/* the device is larger than at format */
	PAXOS_SUPER_INCONSISTENT,	/* the CRC is valid, but the fields are inconsistent */
};

enum paxos_super_result paxos_super_choose(const struct paxos_super copy[PAXOS_SUPER_COPIES],
					   u64 device_size, unsigned int *good,
					   u32 *invalid_mask);

bool paxos_super_valid(const struct paxos_super *super, u64 address);
const char *paxos_super_foreign(const struct paxos_super *copy);

u64 paxos_super_size(const struct paxos_super first[2], u64 device_size);
void paxos_super_seal(struct paxos_super *super, unsigned int copy, u64 device_size);

void paxos_super_salvage(struct paxos_super *super, const u8 cluster[16], u64 chosen, u64 last);
void paxos_super_ring(const struct paxos_super *super, struct paxos_ring *ring);

bool paxos_super_joins(const struct paxos_super *super);
void paxos_super_note(struct paxos_super *super, const struct paxos_record *record);
void paxos_super_merge_noted(struct paxos_super *super, const struct paxos_super *noted);
void paxos_super_new_incarnation(struct paxos_super *super, u64 nonce);
void paxos_super_trim(struct paxos_super *super, u64 trim, u64 table, u64 start_offset,
		      u64 start_sequence);

#endif /* _PAXOS_CORE_SUPERBLOCK_H */
