// SPDX-License-Identifier: GPL-2.0
/*
 * Checks rule 17 at each automatic step of a node with retain: a value is discarded only for newer
 * values.  It uses the model's log and the journals' contents, and not the input of the rules.
 */
#include "trims.h"

#define SLACK	(64u << 10)	/* bytes; the rules measure space in thousandths */
#define MISSED	100u		/* values; more than a node that keeps up can lack */

bool kept_no_new_values;
u64 kept_displaced;

static u64 values_after(struct sim *sim, u64 slot, u64 through, u64 enough)
{
	u64 count = 0, at;

	for (at = model_slot(sim, through)->value_slot; at > slot && count < enough; count++)
		at = model_slot(sim, at - 1)->value_slot;
	return count;
}

/* A member that @node knows, and that would lack @slot after a restart; 0: none. */
static u16 lacking_member(const struct node *node, const struct paxos_view *view, u64 slot)
{
	const struct paxos_peer_view *peer;

	for (peer = view->peer; peer < view->peer + view->peers; peer++)
		if (peer->member && !peer->self && node->sim->node[peer->node - 1]->recorded < slot)
			return peer->node;
	return 0;
}

/* The value in @slot is one that @node should keep.  Do newer values need its space? */
static const char *needless_loss(const struct node *node, const struct paxos_view *view, u64 slot,
				 bool overdue)
{
	const struct disk *disk = &node->disk;
	u64 capacity = paxos_ring_capacity(&disk->ring), half = disk_value_bytes(disk) / 2;
	u64 excess = disk->used - port_min(disk->used, capacity);

	if (kept_no_new_values && !overdue)
		return "no new value has arrived";
	if (disk->used + half + SLACK < capacity)
		return "the journal has space";
	if (slot == view->last_value && !paxos_ring_low(&disk->ring, disk->used))
		return "a newer value would fit";
	if (slot > node->trimmer.kept.checkpoint &&
	    disk_trim_point(disk, port_max(half, 1u << 20) + excess + SLACK) < slot)
		return "a smaller trim would do";
	return NULL;
}

static void check_trim(struct node *node, const struct paxos_view *view, u64 slot, bool tie_breaker)
{
	u64 retain = node->trimmer.kept.retain;
	u64 newer = values_after(node->sim, slot, node->delivered, retain);
	u16 member = lacking_member(node, view, slot);
	const char *although;

	if (newer == retain && !member)
		return;
	kept_displaced++;
	/*
	 * A tie-breaker postpones the trim for earlier values while it has their second copy.  To a
	 * node that joins, all values are new.
	 */
	although = needless_loss(node, view, slot, (tie_breaker && member) || node->joins);
	if (although && newer < retain)
		sim_fail(node->sim, "kept: n%u trims the value in slot %llu, with %llu newer ones of %llu, although %s",
			 node->id, (unsigned long long)slot, (unsigned long long)newer,
			 (unsigned long long)retain, although);
	if (although)
		sim_fail(node->sim, "kept: n%u trims the value in slot %llu, which n%u lacks, although %s",
			 node->id, (unsigned long long)slot, member, although);
}

/* The node cannot know what its missed slots hold, so each of them counts as a value. */
static void check_skip(struct node *node, u64 slot)
{
	struct sim *sim = node->sim;
	u32 i;

	if (sim->model.top - slot >= node->trimmer.kept.retain)
		return;
	for (i = 0; i < sim->nodes; i++)
		if (i != node->index &&
		    trims_peak(sim->node[i]) >= paxos_ring_capacity(&sim->node[i]->disk.ring) / 4)
			return;
	sim_fail(sim, "kept: n%u skips, and thereby discards the recent value in slot %llu",
		 node->id, (unsigned long long)slot);
}

void kept_check_step(struct node *node, const struct paxos_view *view, bool tie_breaker)
{
	const struct paxos_trimming_step *step = &node->trimmer.rules.step;
	u64 newest = model_slot(node->sim, port_min(step->through, node->delivered))->value_slot;

	if (!node->trimmer.kept.retain || newest <= port_max(view->trim, view->trim_requested))
		return;
	if (!step->skip)
		check_trim(node, view, newest, tie_breaker);
	else if (!tie_breaker)
		check_skip(node, newest);
}

/* A node that catches up makes room for the values that it has missed, so it needs no operator. */
void kept_check_report(const struct node *node, const struct paxos_view *view)
{
	const struct paxos_peer_view *peer;

	if (paxos_trimming_filling(&node->trimmer.rules) != PAXOS_FILLING_UNTRIMMED)
		return;
	for (peer = view->peer; peer < view->peer + view->peers; peer++)
		if (peer->up && peer->commit > node->delivered &&
		    values_after(node->sim, node->delivered, peer->commit, MISSED) == MISSED)
			sim_fail(node->sim, "report: n%u asks for a trim while it catches up",
				 node->id);
}
