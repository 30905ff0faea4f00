// SPDX-License-Identifier: GPL-2.0
/*
 * The initial state of every search: node 1 has won ballot 1.1, every node has delivered slot 1,
 * and no message is in flight.  Searching from an empty log would spend one campaign on this.
 */
#include "explore.h"

static const char *violation;

static void run_event(struct node *node, struct world *world, u8 kind, u16 argument)
{
	struct event event = { .node = node->index, .kind = kind, .argument = argument };
	struct observations seen;
	struct node next = *node;

	if (node_apply(&next, event, &seen) != OUTCOME_DONE)
		return;
	*node = next;
	for (u32 i = 0; i < seen.count; i++) {
		const char *found = world_observe(world, seen.item[i]);

		violation = violation ?: found;
	}
}

static void deliver(struct node *nodes, struct world *world, u16 message)
{
	for (u32 i = 0; i < NODES; i++)
		if (message_at(message)->to >> i & 1)
			run_event(&nodes[i], world, EVENT_RECEIVE, message);
}

/* Run an event on node 1, and then deliver every message once, until none is left. */
static void run_until_idle(struct node *nodes, struct world *world, u8 kind)
{
	struct world sent;

	run_event(&nodes[0], world, kind, 0);
	while (world->messages) {
		sent = *world;
		world->messages = 0;
		for (u32 i = 0; i < sent.messages; i++)
			deliver(nodes, world, sent.message[i]);
	}
}

/* Returns the first violation on the way, or NULL. */
const char *start_group(struct node *nodes, struct world *world)
{
	u32 lazy = budget.lazy;

	budget.lazy = false;
	for (u32 i = 0; i < NODES; i++) {
		nodes[i].index = i;
		run_event(&nodes[i], world, EVENT_CRASH, 0);
	}
	run_until_idle(nodes, world, EVENT_CAMPAIGN);
	for (u32 i = 0; i < budget.filled; i++)
		run_until_idle(nodes, world, EVENT_FILL);
	run_until_idle(nodes, world, EVENT_HEARTBEAT);
	budget.lazy = lazy;
	for (u32 i = 0; i < NODES; i++)
		if (nodes[i].delivered != FIRST_SLOT - 1 + budget.filled)
			fatal("node %u has not delivered all slots before the search", i + 1);
	world->votes = 0;
	return violation;
}
