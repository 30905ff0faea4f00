// SPDX-License-Identifier: GPL-2.0
/*
 * Widening (rule 13).  The arrays of a replica have room for the wide window, but a narrow log uses
 * only their beginnings.  Two of them are rings, whose elements then move to their new places.
 */
#include "state.h"

/* Call this when r->table may have changed, and no pointer into a ring is held. */
void paxos_widen_rings(struct paxos_replica *r)
{
	struct paxos_outstanding *own = r->pending.outstanding;
	u32 i, to;

	if (r->wide || !r->table.widened)
		return;
	for (i = 0; i < PAXOS_SLOTS; i++) {
		to = r->slot[i].slot % PAXOS_WIDE_SLOTS;
		if (to >= PAXOS_SLOTS) {
			r->slot[to] = r->slot[i];
			r->slot[i] = (struct paxos_slot) {};
		}
	}
	for (i = 0; i < PAXOS_DEDUP_WINDOW; i++) {
		to = own[i].entry.id.sequence % PAXOS_WIDE_DEDUP_WINDOW;
		if (own[i].entry.type && to >= PAXOS_DEDUP_WINDOW) {
			own[to] = own[i];
			own[i] = (struct paxos_outstanding) {};
		}
	}
	r->wide = true;
}
