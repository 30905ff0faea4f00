// SPDX-License-Identifier: GPL-2.0
/*
 * Growth: moving the arrays whose size depends on the window to a larger allocation (rule 13).
 *
 * A replica begins with arrays for the narrow window, which most groups never leave.  The accessors
 * in state/state.h select the arrays in use.  Links between elements stay valid, and the references
 * to values move with their elements.
 */
#include "state/state.h"

bool paxos_replica_cramped(const struct paxos_replica *r)
{
	return r->table.widened && !r->wide;
}

bool paxos_replica_grow(struct paxos_replica *r)
{
	const struct paxos_outstanding *own = r->pending.outstanding;
	struct paxos_wide *wide;
	u32 i;

	r->wide_buf = paxos_buf_new(sizeof(*wide));
	if (!r->wide_buf)
		return false;
	wide = memset(paxos_buf_data(r->wide_buf), 0, sizeof(*wide));
	for (i = 0; i < PAXOS_SLOTS; i++)
		if (r->slot[i].slot)
			wide->slot[r->slot[i].slot % PAXOS_WIDE_SLOTS] = r->slot[i];
	for (i = 0; i < PAXOS_DEDUP_WINDOW; i++)
		if (own[i].entry.type)
			wide->outstanding[own[i].entry.id.sequence % PAXOS_WIDE_DEDUP_WINDOW] =
				own[i];
	memcpy(wide->clients, r->pending.clients.element, sizeof(r->pending.clients.element));
	memcpy(wide->promised, r->acceptor.promise.item, sizeof(r->acceptor.promise.item));
	memcpy(wide->queued, r->turns.element, sizeof(r->turns.element));
	r->wide = wide;
	return true;
}
