// SPDX-License-Identifier: GPL-2.0
/*
 * A fingerprint that merges too much can hide a schedule, and no replay would show that.  The
 * audit therefore runs the transitions of a finished search again, with the nodes and messages
 * that were merged away.  Each must have the same effects and lead to the same fingerprint.
 */
#include "explore.h"

static struct transition *first, *end;	/* ordered by the state in which they begin */
static u64 compared;

static bool contains(const struct observations *seen, const struct observation *wanted)
{
	for (u32 i = 0; i < seen->count; i++)
		if (!memcmp(&seen->item[i], wanted, sizeof(*wanted)))
			return true;
	return false;
}

/* Does @t describe what @event does to @before?  The order of observations may differ. */
static bool describes(const struct transition *t, const struct node *before, struct event event)
{
	struct node after = *before, expected;
	struct observations seen;

	compared++;
	if (transition_apply(&after, event, &seen) != t->outcome || seen.count != t->count)
		return false;
	for (u32 i = 0; i < t->count; i++)
		if (!contains(&seen, &t->observation[i]))
			return false;
	if (t->outcome != OUTCOME_DONE)
		return true;
	transition_rebuild(&expected, t->to);
	return fingerprint_node(&after) == fingerprint_node(&expected);
}

static int compare_from(const void *a, const void *b)
{
	const struct transition *x = a, *y = b;

	return (x->from > y->from) - (x->from < y->from);
}

static const struct transition *first_transition_from(u32 state)
{
	const struct transition key = { .from = state }, *t;

	t = bsearch(&key, first, end - first, sizeof(key), compare_from);
	while (t && t > first && t[-1].from == state)
		t--;
	return t ?: end;
}

/* The node that @merge produces must behave like the node that stands for its state. */
static void audit_node(const struct transition *merge)
{
	const struct transition *t = first_transition_from(merge->to);
	struct observations seen;
	struct node merged, kept;

	transition_rebuild(&merged, merge->from);
	node_apply(&merged, merge->event, &seen);
	transition_rebuild(&kept, merge->to);
	if (!memcmp(&merged, &kept, sizeof(kept)))
		return;
	for (; t < end && t->from == merge->to; t++) {
		if (describes(t, &merged, t->event))
			continue;
		printf("# The node after these events:\n");
		transition_print_history(merge->from, merge->event);
		printf("# is merged with the node before the last of these, but reacts differently:\n");
		transition_print_history(t->from, t->event);
		fatal("the audit failed: fingerprint.c clears a field of a node that matters");
	}
}

static void audit_message(u16 message)
{
	u16 merged = fingerprint_message(message);
	struct event event;
	struct node node;

	for (const struct transition *t = first; t < end && merged != message; t++) {
		event = t->event;
		if (event.kind != EVENT_RECEIVE || event.argument != merged)
			continue;
		event.argument = message;
		transition_rebuild(&node, t->from);
		if (describes(t, &node, event))
			continue;
		printf("# The last message has another effect without its cleared fields:\n");
		transition_print_history(t->from, event);
		fatal("the audit failed: fingerprint.c clears a field of a message that matters");
	}
}

/* Returns the number of comparisons. */
u64 audit_fingerprints(void)
{
	u32 count;

	first = transition_list(&count);
	end = first + count;
	qsort(first, count, sizeof(*first), compare_from);
	for (const struct transition *t = first; t < end; t++)
		if (t->outcome == OUTCOME_DONE)
			audit_node(t);
	for (u32 message = message_count(); message; message--)
		audit_message(message);
	return compared;
}
