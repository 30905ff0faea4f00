/* SPDX-License-Identifier: GPL-2.0 */
/* Rebuilding a replica, or a table, from the contents of a journal. */
#ifndef _PAXOS_CORE_RESTORE_H
#define _PAXOS_CORE_RESTORE_H

#include "format/superblock.h"
#include "replica.h"

/* The most slots that a journal retains.  The caller indexes their positions on the device. */
#define PAXOS_LOG_SLOTS_MAX	(4u << 20)

/* Arguments of paxos_restore_damaged(), for corruption that the caller detects itself. */
#define PAXOS_DAMAGE_MALFORMED	"a record is malformed"
#define PAXOS_DAMAGE_VALUES	"more values are lost than can be repaired"

/* The state of one journal replay. */
struct paxos_restore {
	struct paxos_replica *replica;
	struct paxos_replay at;		/* replay position; @at.damage describes a failure */
	/* Merged from the superblock and the batch headers that were read so far. */
	struct paxos_hard_state hard_state;
	bool newer;			/* the failure is an unknown record type, not corruption */
	u64 table_sequence;		/* batch that holds the table at the trim point; 0: none */
	/*
	 * @base: the slot from which the journal's capacity is counted.  This is the trim point,
	 * or the slot of a later snapshot.
	 * @highest: the highest slot with an entry so far, and at least the trim point.
	 */
	u64 base, highest;
};

void paxos_restore_settings(const struct paxos_super *super, struct paxos_settings *settings);
bool paxos_restore_begin(struct paxos_restore *restore, struct paxos_replica *replica,
			 const struct paxos_ring *ring, const struct paxos_super *super);
bool paxos_restore_table(struct paxos_restore *restore, const struct paxos_super *super,
			 const struct paxos_batch_view *view, struct paxos_table *table);
bool paxos_restore_batch(struct paxos_restore *restore, const struct paxos_batch_view *view);
bool paxos_restore_record(struct paxos_restore *restore, const struct paxos_record *record);
bool paxos_restore_end(struct paxos_restore *restore);
bool paxos_restore_slot(struct paxos_table *table, const struct paxos_entry *entry);
bool paxos_restore_damaged(struct paxos_restore *restore, const char *reason);

u64 paxos_ring_slots(const struct paxos_ring *ring);

#endif /* _PAXOS_CORE_RESTORE_H */
