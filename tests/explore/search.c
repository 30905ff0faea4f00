// SPDX-License-Identifier: GPL-2.0
/*
 * The search.  All orders expand every reachable state or one that covers it (visited.c).
 *
 * ORDER_FASTEST takes the state with the most messages first, because it is the least likely to
 * be covered later.  ORDER_SHORTEST is breadth-first, and lets no deeper state cover a state.  It
 * visits many times as many states, but the first violation that it finds has the fewest steps.
 * ORDER_PLAIN leaves no state out, and serves to check the others.
 */
#include "explore.h"

#define EVENTS_MAX	(NODES * (MESSAGES_MAX + BUDGETED_KINDS * SLOTS_MAX))

/* States that wait to be expanded, by priority. */
static struct queue {
	u32 *state;
	u32 head, tail;
} queues[MESSAGES_MAX + 1];

static enum order order;
static u32 next_level;			/* ORDER_SHORTEST: the first state that is deeper */
static struct result result;

static void visit(const struct state *state)
{
	struct queue *queue = &queues[order == ORDER_FASTEST ? state->world.messages : 0];

	if (!visited_add(state, next_level))
		return;
	queue->state = array_grow(queue->state, queue->tail, sizeof(*queue->state));
	queue->state[queue->tail++] = visited_count() - 1;
	if (visited_count() > budget.states)
		result.status = STATUS_STATE_LIMIT;
}

static bool dequeue(u32 *number)
{
	for (struct queue *queue = queues + ARRAY_SIZE(queues); queue-- > queues;) {
		if (queue->head < queue->tail) {
			*number = queue->state[queue->head++];
			return true;
		}
	}
	return false;
}

/* The range of arguments that an event of @kind can have in @world. */
static void argument_range(const struct world *world, u8 kind, u16 *first, u16 *last)
{
	*first = 0;
	*last = 0;
	if (kind == EVENT_BARRIER) {
		*first = world->delivered;
		*last = world->delivered;
	} else if (kind == EVENT_CORRUPT || kind == EVENT_SNAPSHOT) {
		*first = FIRST_SLOT;
		*last = kind == EVENT_CORRUPT ? budget.slots : world->delivered;
	}
}

static u32 list_events(const struct world *world, struct event *event)
{
	u16 first, last;
	u32 count = 0;

	for (u32 i = 0; i < world->messages; i++) {
		u16 message = world->message[i];

		for (u8 node = 0; node < NODES; node++)
			if (message_at(message)->to >> node & 1)
				event[count++] = (struct event) { node, EVENT_RECEIVE, message };
	}
	for (u8 node = 0; node < NODES && budget.lazy; node++)
		event[count++] = (struct event) { node, EVENT_WRITE, 0 };
	for (u8 kind = 0; kind < BUDGETED_KINDS; kind++) {
		if (world->used[kind] == budget.events[kind])
			continue;
		for (argument_range(world, kind, &first, &last); first <= last; first++)
			for (u8 node = 0; node < NODES; node++)
				event[count++] = (struct event) { node, kind, first };
	}
	return count;
}

/* The schedule that leads to state @number, followed by @last. */
static void record_schedule(u32 number, struct event last)
{
	u32 step;

	result.steps = 1;
	for (u32 at = number; at; at = visited_at(at)->parent)
		result.steps++;
	result.schedule = allocate(result.steps * sizeof(last));
	step = result.steps - 1;
	for (result.schedule[step] = last; step--; number = visited_at(number)->parent)
		result.schedule[step] = visited_at(number)->event;
}

static void follow(u32 number, struct event event)
{
	const struct state *state = visited_at(number);
	const struct transition *t = transition_get(state->node[event.node], event);
	struct state next;

	result.cut_off += t->outcome == OUTCOME_OUT_OF_BOUNDS;
	if (t->to == t->from && !t->count)
		return;
	next = *state;
	for (u32 i = 0; i < t->count; i++) {
		result.violation = world_observe(&next.world, t->observation[i]);
		if (result.violation) {
			result.status = STATUS_VIOLATION;
			record_schedule(number, event);
			return;
		}
	}
	/* An event without any effect would only use up the budget. */
	if (t->to == t->from && !memcmp(&next.world, &state->world, sizeof(next.world)))
		return;
	if (event.kind < BUDGETED_KINDS)
		next.world.used[event.kind]++;
	next.node[event.node] = t->to;
	next.parent = number;
	next.event = event;
	visit(&next);
}

/* A successor can cover the state itself, if a node only replies to a message. */
static void expand(u32 number)
{
	const struct state *state = visited_at(number);
	struct event event[EVENTS_MAX];
	u32 events = state->covered ? 0 : list_events(&state->world, event);

	for (u32 i = 0; i < events && !state->covered && result.status == STATUS_EXHAUSTED; i++)
		follow(number, event[i]);
}

struct result search(const struct node *nodes, const struct world *world, enum order wanted)
{
	struct state initial = { .world = *world };
	u32 number;

	order = wanted;
	next_level = 0;
	result = (struct result) { .status = STATUS_EXHAUSTED };
	for (u32 i = 0; i < ARRAY_SIZE(queues); i++) {
		queues[i].head = 0;
		queues[i].tail = 0;
	}
	visited_reset(order != ORDER_PLAIN);
	for (u32 i = 0; i < NODES; i++)
		initial.node[i] = transition_add_initial(&nodes[i]);
	visit(&initial);
	while (result.status == STATUS_EXHAUSTED && dequeue(&number)) {
		if (order == ORDER_SHORTEST && number == next_level)
			next_level = visited_count();
		expand(number);
	}
	result.states = port_min(visited_count(), budget.states);
	result.combinations = visited_lists();
	return result;
}
