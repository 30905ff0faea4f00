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
#define PAXOS_PUBLISH_MAX_US	25000u

/* What readers of the status see: published by the engine. */
struct paxos_published {
	spinlock_t lock;		/* of the rest; process context */
	struct paxos_view view;		/* valid once running */
	enum paxos_phase phase;
	u8 stopped_state;		/* enum paxos_state */
	u8 state;			/* the same, whatever the phase; 0: not yet */
	u8 room;			/* enum paxos_room; valid once running */
	u64 since_us;			/* when @state became so */
	u64 published_us;		/* when the engine last wrote this, */
	u64 viewed_us;			/* and when more than how far the log is */
	struct paxos_strays strays;
	struct paxos_keys_view keys;
	char reason[PAXOS_REASON_MAX + 1];	/* of having stopped */
	u16 reason_code;		/* enum paxos_reason, of @reason */
};

void paxos_publish(struct paxos_group *group);

#endif /* _PAXOS_PUBLISH_H */
