// SPDX-License-Identifier: GPL-2.0
/*
 * A node is deterministic, so the core runs only once for each pair of a node's state and an
 * event.  A state is a number.  Its node is rebuilt from the events that first led to it.
 */
#include "explore.h"

#define CACHED_NODES	2048

/* How each state was first reached; an initial state has a node instead. */
static struct origin {
	const struct node *initial;
	u32 parent;
	struct event event;
} *origin;
static u32 states;
static struct map state_of_fingerprint;	/* the state plus 1 */

static struct transition *transition;
static u32 transitions;
static struct map transition_of_event;	/* the index plus 1 */

static struct cached {
	u32 state_plus_1;
	struct node node;
} cache[CACHED_NODES];

void transition_rebuild(struct node *node, u32 state)
{
	struct cached *cached = &cache[state % CACHED_NODES];
	struct observations seen;

	if (origin[state].initial) {
		*node = *origin[state].initial;
	} else if (cached->state_plus_1 == state + 1) {
		*node = cached->node;
	} else {
		transition_rebuild(node, origin[state].parent);
		node_apply(node, origin[state].event, &seen);
		cached->node = *node;
		cached->state_plus_1 = state + 1;
	}
}

static u32 state_of(const struct node *node, struct origin reached_by)
{
	u64 *value = map_value(&state_of_fingerprint, fingerprint_node(node));

	if (!*value) {
		origin = array_grow(origin, states, sizeof(*origin));
		origin[states++] = reached_by;
		*value = states;
	}
	return *value - 1;
}

/* @node must not change until the search and the audit have ended. */
u32 transition_add_initial(const struct node *node)
{
	return state_of(node, (struct origin) { .initial = node });
}

u32 transition_node_states(void)
{
	return states;
}

/* node_apply(), with the fingerprints of messages in place of the messages. */
enum outcome transition_apply(struct node *node, struct event event, struct observations *seen)
{
	enum outcome outcome = node_apply(node, event, seen);

	if (outcome != OUTCOME_DONE)
		seen->count = 0;
	for (u32 i = 0; i < seen->count; i++)
		if (seen->item[i].kind == OBSERVED_SEND)
			seen->item[i].number = fingerprint_message(seen->item[i].number);
	return outcome;
}

static struct transition compute(u32 from, struct event event)
{
	struct transition t = { .from = from, .to = from, .event = event };
	struct observations seen;
	struct node node;

	transition_rebuild(&node, from);
	t.outcome = transition_apply(&node, event, &seen);
	if (t.outcome == OUTCOME_DONE)
		t.to = state_of(&node, (struct origin) { .parent = from, .event = event });
	t.count = seen.count;
	t.observation = duplicate(seen.item, seen.count * sizeof(seen.item[0]));
	return t;
}

/* The result is valid until the next call. */
const struct transition *transition_get(u32 from, struct event event)
{
	u64 key = (from + 1ull) << 32 | event.kind << 16 | event.argument;
	u64 *value = map_value(&transition_of_event, key);

	if (!*value) {
		transition = array_grow(transition, transitions, sizeof(*transition));
		transition[transitions++] = compute(from, event);
		*value = transitions;
	}
	return &transition[*value - 1];
}

/* A copy of all transitions so far. */
struct transition *transition_list(u32 *count)
{
	*count = transitions;
	return duplicate(transition, transitions * sizeof(*transition));
}

/* Print the events that first led a node to @state, and then @last. */
void transition_print_history(u32 state, struct event last)
{
	struct node node;

	if (!origin[state].initial)
		transition_print_history(origin[state].parent, origin[state].event);
	transition_rebuild(&node, state);
	printf("#   ");
	story_event(&node, last);
}
