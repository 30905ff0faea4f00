// SPDX-License-Identifier: GPL-2.0
/*
 * Inside: the only file of the simulator that looks into a replica, to see that
 * nothing stays behind there when all is answered.
 */
#include "../sim.h"
#include "../../../kmod/core/state/state.h"

/* What the replica still waits for; NULL: nothing. */
const char *inside_busy(const struct node *node)
{
	struct paxos_replica *r = node->replica;
	u32 i;

	if (r->turns.members && !paxos_leads(r))
		return "queue of who does not lead";
	if (r->pending.waiting_head != r->pending.waiting_tail || r->pending.waiting_bytes)
		return "waiting proposals";
	if (r->conditions.count || r->conditions.attempts || r->conditions.attempt)
		return "conditional proposals";
	for (i = 0; i < paxos_own_max(r); i++)
		if (paxos_own_at(r, i)->entry.type)
			return "outstanding proposals";
	for (i = 0; i < (r->wide ? PAXOS_WIDE_CLIENTS : PAXOS_CLIENTS_OUTSTANDING); i++)
		if (r->pending.clients.element[i].entry.type)
			return "clients' proposals";
	if (r->pending.order.first || r->pending.order.last || r->pending.order.early)
		return "the list of ordered proposals";
	for (i = 0; i < PAXOS_BARRIERS_MAX; i++)
		if (r->barriers.pool[i].number && r->barriers.pool[i].from == r->self)
			return "barriers";
	if (r->change.phase)
		return "a change of the members";
	if (r->install.active)
		return "a snapshot";
	if (r->transfer.request_node)
		return "a transfer";
	return NULL;
}

/* Does the replica know that the value of @slot is lost here? */
bool inside_lost(const struct node *node, u64 slot)
{
	return paxos_repair_is_queued(node->replica, slot);
}

/*
 * As after many that came and went: an index is another's as soon as it is given back.
 * The core takes the others first, which is only luck.
 */
void inside_come_round(struct node *node)
{
	((struct paxos_replica *)node->replica)->next_index = 0;
}

/* As if the node had measured that its path needs @slots.  @lasting: it stops measuring. */
void inside_set_pipeline(struct node *node, u32 slots, bool lasting)
{
	node->replica->pipeline.slots = slots;
	node->replica->pipeline.confined = slots > PAXOS_WINDOW;
	if (lasting)
		node->replica->pipeline.goal = ~0u;
}

/* Make a node in mode basic run a round, although it has nothing to propose. */
void inside_want_round(struct node *node)
{
	paxos_basic_want_round(node->replica);
	node_run(node);
}

bool inside_wants_round(const struct node *node)
{
	return node->replica->basic.gap;
}

/* The bytes of the delivered values through @slot that the replica has in memory. */
u64 inside_value_bytes(const struct node *node, u64 slot)
{
	const struct paxos_slot *at;
	u64 bytes = 0, i;

	for (i = 0; i < port_min(slot, PAXOS_WIDE_SLOTS); i++) {
		at = paxos_slot_at(node->replica, slot - i);
		bytes += at ? at->entry.value.length : 0;
	}
	return bytes;
}

bool inside_on_detour(const struct node *node)
{
	return node->replica->detour.active;
}

/* The slots that the node has proposed in as the leader, and not delivered. */
u64 inside_in_flight(const struct node *node)
{
	const struct paxos_replica *r = node->replica;

	if (!paxos_leads(r) || r->proposer.next_slot <= r->delivered)
		return 0;
	return r->proposer.next_slot - r->delivered - 1;
}

/* Rule 16 must never fire between nodes that have the model's log. */
void inside_check_history(const struct node *node)
{
	const struct paxos_replica *r = node->replica;
	u32 i;

	if (node->forked)
		return;
	for_each_node(i, r->history.differing)
		if (!node->sim->node[r->member[i].node - 1]->forked)
			sim_fail(node->sim, "rule 16: n%u believes that n%u has another history",
				 node->id, r->member[i].node);
}

/* Rule 13: whose votes does the node count in @slot?  It must be those of all others. */
void inside_check_governs(const struct node *node, u64 slot)
{
	const struct paxos_replica *r = node->replica;
	const struct paxos_config *config = paxos_table_config(&r->table, slot);

	if (r->crosscheck.dissenters & ~r->history.differing)
		sim_fail(node->sim, "rule 13: n%u believes that others differ about who votes, and nobody does",
			 node->id);
	/* Elsewhere nobody counts votes: it is long decided, or who governs it is not known. */
	if (slot <= r->table.slot || slot > r->table.slot + paxos_window(r) || !config->members)
		return;
	if (config->slot != history_config(node->sim, slot)->slot)
		sim_fail(node->sim, "rule 13: for n%u the configuration of slot %llu governs slot %llu; it is that of %llu",
			 node->id, (unsigned long long)config->slot, (unsigned long long)slot,
			 (unsigned long long)history_config(node->sim, slot)->slot);
}

/* The node has counted @votes.  A miscount rarely shows at delivery, when more votes are in. */
void inside_check_counted(const struct node *node, const struct paxos_message *votes)
{
	struct paxos_cursor cursor = {};
	const struct paxos_slot *at;
	struct paxos_item range;
	u64 slot;

	if (node->forked)
		return;
	if (node->replica->proposer.open_bytes > PAXOS_OPEN_BYTES + PAXOS_VALUE_MAX)
		fault_did(FAULT_WIDE);
	while (paxos_message_next(votes, &cursor, &range)) {
		for (slot = range.slot; slot < range.slot + range.ballot; slot++) {
			at = paxos_slot_at(node->replica, slot);
			if (at && at->chosen)
				model_must_be_chosen(node->sim, "a vote count", slot, 0);
		}
	}
}

/* Every node's table is the same at the same slot, byte for byte. */
void inside_check_table(struct node *node)
{
	static u8 ours[PAXOS_TABLE_SIZE_MAX], core[PAXOS_TABLE_SIZE_MAX];
	const struct paxos_replica *r = node->replica;
	u32 length;

	if (r->table.slot != node->delivered)
		sim_fail(node->sim, "rule 8: n%u has delivered %llu, and its table is at %llu",
			 node->id, (unsigned long long)node->delivered,
			 (unsigned long long)r->table.slot);
	length = paxos_table_encode(history_table(node->sim, r->table.slot), ours);
	if (paxos_table_encode(&r->table, core) != length || memcmp(ours, core, length))
		sim_fail(node->sim, "rule 8: n%u has another table at slot %llu", node->id,
			 (unsigned long long)r->table.slot);
}
