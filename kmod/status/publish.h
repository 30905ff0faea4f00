/* SPDX-License-Identifier: GPL-2.0 */
/* The status snapshot, through which readers see a group without taking the engine lock. */
#ifndef _PAXOS_PUBLISH_H
#define _PAXOS_PUBLISH_H

#include <linux/spinlock.h>

#include "../core/replica.h"
#include "../engine/engine.h"
#include "../net/seal.h"
#include "../net/strays.h"

struct paxos_group;

/* After a partial update, the engine runs again by the time that the view is this old. */
#define PAXOS_PUBLISH_MAX_US	50000u

/*
 * The status snapshot.  paxos_publish() writes it under both @lock and the engine lock, so either
 * is enough for reading.  The exception is a failed start, which sets @stopped_state, @reason and
 * @reason_code under @lock alone, before it changes the group's phase.
 */
struct paxos_published {
	spinlock_t lock;		/* protects the fields below; process context */
	struct paxos_view view;		/* valid in PAXOS_PHASE_RUNNING */
	enum paxos_phase phase;
	u8 stopped_state;		/* enum paxos_state after a failed start */
	u8 state;			/* enum paxos_state in any phase; 0: not published yet */
	u8 room;			/* enum paxos_room; valid in PAXOS_PHASE_RUNNING */
	u8 filling;			/* enum paxos_filling; likewise */
	bool disk_idle;			/* see paxos_diagnose_disk_idle() */
	bool overwritten;		/* a test of the disk found overwritten superblocks */
	bool trim_due;			/* see struct paxos_status */
	u32 stalled_ms;			/* see progress.c */
	u64 single_copy;		/* see paxos_trimming_single_copy() */
	u64 copied;			/* see paxos_trimming_copied() */
	bool lacks_space;		/* as in struct paxos_trimming */
	u64 retained;			/* the values that retain keeps */
	u64 since_us;			/* when @state last changed */
	u64 published_us;		/* time of the last update, partial or whole */
	u64 viewed_us;			/* time of the last whole update */
	bool outdated;			/* this run needs one; only the engine uses this */
	u64 viewed_slot;		/* the last delivered slot at that time */
	struct paxos_strays strays;
	struct paxos_keys_view keys;
	char reason[PAXOS_REASON_MAX + 1];	/* why the start failed */
	u16 reason_code;		/* enum paxos_reason that goes with @reason */
};

void paxos_publish(struct paxos_group *group);

#endif /* _PAXOS_PUBLISH_H */
