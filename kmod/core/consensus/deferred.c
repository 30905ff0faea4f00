// SPDX-License-Identifier: GPL-2.0
/*
 * Spare followers: batching the ACCEPTs that no commit waits for.
 *
 * When small values arrive one at a time and in quick succession, only the fastest majority gets
 * each ACCEPT at once.  The other members get them together, twice a millisecond, which saves a
 * datagram, a reply and a disk write for each value.  Every batch also lets them compete for the
 * newest slot, so a follower that has become the faster one takes over.  If the majority stalls,
 * a commit is delayed by at most HOLD_US.
 */
#include "../state/state.h"

#define BATCH_US	500u	/* a proposal this long after a batch triggers the next one */
#define HOLD_US		PAXOS_TELL_US	/* without such a proposal, the next batch leaves then */
#define VALUE_BYTES	512u	/* larger ones cost more to encrypt twice than a reply costs */
#define SLOTS_MAX	16u

/* Is exactly one small value waiting for a slot? */
static bool is_light(const struct paxos_replica *r)
{
	u32 queued = r->queue_tail - r->queue_head, waiting = r->waiting_tail - r->waiting_head;
	const struct paxos_value *value = queued ?
		&r->queue[r->queue_head % PAXOS_QUEUE_MAX].entry.value :
		&r->waiting[r->waiting_head % PAXOS_WAITING_MAX].value;

	return queued + waiting == 1 && value->length <= VALUE_BYTES;
}

/* The members whose ACCEPTs can wait.  One whose callers wait for slots is not among them. */
static u32 spare_members(const struct paxos_replica *r)
{
	u32 live = paxos_feed_live(r), spare = live & ~r->spare.fastest;
	unsigned int i;

	if (r->settings.mode == PAXOS_MODE_BASIC || paxos_broadcasts(r) || r->transfer_to)
		return 0;
	for (i = 0; i < r->members; i++)
		if (!paxos_reliable(&r->paths, i) ||
		    r->now_us < r->peer[i].called_us + paxos_heartbeat_us(r))
			spare &= ~paxos_bit(i);
	return paxos_is_window_majority(r, (live & ~spare) | paxos_bit(r->self)) ? spare : 0;
}

/* Send the slots that were held back.  Whatever finds no room is lost, and fetched later. */
static void release(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_spare *spare = &r->spare;

	while (spare->from < r->next_slot && paxos_room(fx, 2 * PAXOS_MESSAGE_MAX))
		spare->from = paxos_proposer_replay(r, fx, spare->members, spare->from);
	spare->members = 0;
	spare->sent_us = r->now_us;
}

/* The leader is about to propose.  Decide who gets that later: @r->spare.members. */
void paxos_spare_begin(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_spare *spare = &r->spare;
	bool soon = spare->members || r->now_us - spare->sent_us < BATCH_US;
	u32 members = soon && is_light(r) ? spare_members(r) : 0;

	if (spare->members && spare->members != members)
		release(r, fx);
	if (!members) {
		spare->sent_us = r->now_us;
	} else if (!spare->members) {
		spare->members = members;
		spare->from = r->next_slot;
	}
}

/* The leader has @proposed, or had nothing to propose. */
void paxos_spare_flush(struct paxos_replica *r, struct paxos_effects *fx, bool proposed)
{
	struct paxos_spare *spare = &r->spare;

	if (!spare->members ||
	    (r->now_us - spare->sent_us < (proposed ? BATCH_US : HOLD_US) &&
	     r->next_slot - spare->from < SLOTS_MAX && !(spare->members & ~spare_members(r))))
		return;
	release(r, fx);
	/* Between them, the two ACCEPTs have told everyone. */
	if (proposed)
		r->told = r->commit;
}

/* When the held slots are due; ~0: there are none. */
u64 paxos_spare_due_us(const struct paxos_replica *r)
{
	return r->spare.members ? r->spare.sent_us + HOLD_US : PAXOS_NEVER;
}
