// SPDX-License-Identifier: GPL-2.0
/*
 * Replays a counterexample on three nodes and prints it as TAP comments.  The replay merges no
 * states and uses no cached transition, and a node receives exactly the bytes that its peer sent.
 * So a mistake in a fingerprint cannot produce a false counterexample.
 */
#include <ctype.h>

#include "explore.h"

#define INDENT		"#       "

static const char *ballot_text(u64 ballot)
{
	char text[32];

	snprintf(text, sizeof(text), "%llu.%u", paxos_ballot_round(ballot),
		 paxos_ballot_node(ballot));
	return text_at(intern_text(text));
}

static const char *nodes_text(u32 mask)
{
	static const char * const text[1 << NODES] = {
		"no node", "node 1", "node 2", "nodes 1 and 2",
		"node 3", "nodes 1 and 3", "nodes 2 and 3", "all nodes",
	};

	return text[mask % ARRAY_SIZE(text)];
}

const char *story_entry(u16 number)
{
	const struct paxos_entry *entry = entry_at(number);
	u32 origin = entry->id.origin;
	char text[64];

	if (entry->type == PAXOS_ENTRY_CONFIG)
		snprintf(text, sizeof(text), "node %u's change of voters", origin);
	else if (entry->type == PAXOS_ENTRY_FORMAT)
		snprintf(text, sizeof(text), "node %u's widening", origin);
	else if (entry->type != PAXOS_ENTRY_VALUE)
		snprintf(text, sizeof(text), entry->type ? "node %u's no-op" : "no entry", origin);
	else if (!entry->value.data)
		snprintf(text, sizeof(text), "a lost value");
	else if (entry->id.client)
		snprintf(text, sizeof(text), "value %.2s via node %u", entry->value.data, origin);
	else
		snprintf(text, sizeof(text), "value %.2s", entry->value.data);
	return text_at(intern_text(text));
}

static void print_item(u8 type, const struct paxos_item *item)
{
	if (type == PAXOS_ACCEPTED) {
		for (u64 i = 0; i < item->ballot; i++)
			printf(", slot %llu", item->slot + i);
		return;
	}
	printf(", slot %llu: %s", item->slot, item->flags & PAXOS_ITEM_FAULTY ?
	       "a lost value" : story_entry(intern_entry(&item->entry)));
	if (type != PAXOS_ACCEPT)
		printf(" %s at %s", type == PAXOS_LEARNT || item->flags & PAXOS_ITEM_CHOSEN ?
		       "chosen" : "accepted", ballot_text(item->ballot));
}

static void print_fields(const struct paxos_message *m)
{
	switch (m->type) {
	case PAXOS_PREPARE:
		printf("ballot %s, from slot %llu", ballot_text(m->ballot), m->slot);
		if (m->echo)
			printf(", holds %s through slot %llu", ballot_text(m->number), m->echo);
		break;
	case PAXOS_PROMISE:
	case PAXOS_ACCEPT:
		printf("ballot %s, commit %llu", ballot_text(m->ballot), m->commit);
		break;
	case PAXOS_HEARTBEAT:
		printf("ballot %s, commit %llu, number %llu", ballot_text(m->ballot),
		       m->commit, m->number);
		break;
	case PAXOS_HEARTBEAT_ACK:
		printf("ballot %s, number %llu", ballot_text(m->ballot), m->number);
		break;
	case PAXOS_LEARNT:
		printf("commit %llu", m->commit);
		break;
	case PAXOS_BARRIER:
		printf("request %llu, promise %s", m->number, ballot_text(m->ballot));
		break;
	case PAXOS_READ:
		printf("request %llu", m->number);
		break;
	case PAXOS_READ_ACK:
	case PAXOS_BARRIER_ANSWER:
		printf("request %llu, slot %llu", m->number, m->slot);
		break;
	case PAXOS_TRIMMED:
	case PAXOS_TABLE_WANTED:
	case PAXOS_TABLE:
		printf("through slot %llu", m->slot);
		break;
	case PAXOS_FORWARD:
		break;
	default:
		printf("ballot %s", ballot_text(m->ballot));
	}
	if (m->flags & PAXOS_FLAG_DIRECT)
		printf(", direct");
	if (m->flags & PAXOS_FLAG_DIRECT && m->type == PAXOS_ACCEPTED)
		printf(", commit %llu", m->commit);
}

static void print_message(u16 number)
{
	struct paxos_message m = message_fields(number);
	struct paxos_cursor cursor = {};
	struct paxos_item item;

	for (const char *c = paxos_message_name(m.type); *c; c++)
		putchar(*c == '-' ? '_' : toupper(*c));
	putchar('(');
	print_fields(&m);
	while (m.type != PAXOS_TABLE && paxos_message_next(&m, &cursor, &item))
		if (m.type == PAXOS_FORWARD)
			printf("%s%s", cursor.item > 1 ? ", " : "",
			       story_entry(intern_entry(&item.entry)));
		else
			print_item(m.type, &item);
	putchar(')');
}

/* One line about @event, which is about to happen to @node. */
void story_event(const struct node *node, struct event event)
{
	static const char * const simple[] = {
		[EVENT_CAMPAIGN] = "times out and starts phase 1",
		[EVENT_HEARTBEAT] = "reaches its heartbeat interval",
		[EVENT_FEED] = "is asked by its peers for its log",
		[EVENT_BARRIER] = "is asked for a barrier",
		[EVENT_CRASH] = "crashes and restarts",
		[EVENT_TRIM] = "trims the slots that it has delivered",
		[EVENT_WIDEN] = "is asked for a wide window",
		[EVENT_WRITE] = "completes a disk write",
	};
	u16 name = node_value_name(node, event.kind);

	printf("Node %u ", event.node + 1);
	switch (event.kind) {
	case EVENT_PROPOSE:
	case EVENT_CLIENT:
		printf("is asked %sto propose value %c%c",
		       event.kind == EVENT_CLIENT ? "by the client " : "", name >> 8, name & 0xff);
		break;
	case EVENT_CORRUPT:
		printf("restarts and finds the value of slot %u corrupt", event.argument);
		break;
	case EVENT_SNAPSHOT:
		printf("installs a snapshot through slot %u", event.argument);
		break;
	case EVENT_CHANGE:
		printf("is asked to let only %s vote", nodes_text(budget_new_voters()));
		break;
	case EVENT_RECEIVE:
		printf("receives ");
		print_message(event.argument);
		printf(" from node %u", message_at(event.argument)->from + 1);
		break;
	default:
		printf("%s", simple[event.kind]);
	}
	printf(".\n");
}

static void print_observation(struct observation seen)
{
	switch (seen.kind) {
	case OBSERVED_SEND:
		printf(INDENT "It sends ");
		print_message(seen.number);
		printf(" to %s.\n", nodes_text(message_at(seen.number)->to));
		break;
	case OBSERVED_VOTE:
		printf(INDENT "It durably accepts %s in slot %u at ballot %s.\n",
		       story_entry(vote_at(seen.number)->entry), seen.slot,
		       ballot_text(vote_at(seen.number)->ballot));
		break;
	case OBSERVED_DELIVERY:
	case OBSERVED_NOOP:
		if (seen.slot >= FIRST_SLOT)
			printf(INDENT "It delivers %s in slot %u%s.\n", story_entry(seen.number),
			       seen.slot, seen.kind == OBSERVED_NOOP &&
			       entry_at(seen.number)->value.length ? ", as a no-op" : "");
		break;
	case OBSERVED_REPAIR:
		printf(INDENT "It repairs slot %u with %s.\n", seen.slot, story_entry(seen.number));
		break;
	case OBSERVED_SNAPSHOT:
		printf(INDENT "It continues after slot %u.\n", seen.slot);
		break;
	case OBSERVED_PROPOSAL_DONE:
		printf(INDENT "It tells its caller that value %c%c has slot %u.\n",
		       seen.number >> 8, seen.number & 0xff, seen.slot);
		break;
	case OBSERVED_PROPOSAL_LOST:
		printf(INDENT "It tells its caller that value %c%c has lost to slot %u.\n",
		       seen.number >> 8, seen.number & 0xff, seen.slot);
		break;
	case OBSERVED_BARRIER_DONE:
		printf(INDENT "It answers the barrier with slot %u.\n", seen.slot);
		break;
	}
}

/* A message in @world that the search knows as @merged; 0 if none was sent. */
static u16 real_message(const struct world *world, u16 merged)
{
	for (u32 i = world->messages; i--;)
		if (fingerprint_message(world->message[i]) == merged)
			return world->message[i];
	return 0;
}

static const char *tell(struct world *world, struct observation seen)
{
	bool was_chosen = seen.kind == OBSERVED_VOTE && world->chosen[seen.slot];
	const char *violation;

	print_observation(seen);
	violation = world_observe(world, seen);
	if (seen.kind == OBSERVED_VOTE && !was_chosen && world->chosen[seen.slot])
		printf(INDENT "Now %s is chosen in slot %u.\n",
		       story_entry(world->chosen[seen.slot]), seen.slot);
	return violation;
}

/* Returns the first violation, or NULL if there is none or the schedule is impossible. */
const char *story_replay(struct node *nodes, struct world *world, const struct event *schedule,
			 u32 steps)
{
	const char *violation = NULL;
	struct observations seen;

	printf("# All three nodes vote and have delivered slot 1.  %s\n", budget.basic ?
	       "They have promised ballot 1.1." : "Node 1 leads with ballot 1.1.");
	for (u32 step = 0; step < steps && !violation; step++) {
		struct event event = schedule[step];
		struct node *node = &nodes[event.node];

		if (event.kind == EVENT_RECEIVE)
			event.argument = real_message(world, event.argument);
		if ((event.kind == EVENT_RECEIVE && !event.argument) ||
		    (event.kind == EVENT_BARRIER && event.argument != world->delivered) ||
		    (event.kind == EVENT_SNAPSHOT && event.argument > world->delivered))
			return NULL;
		printf("# %3u. ", step + 1);
		story_event(node, event);
		if (node_apply(node, event, &seen) != OUTCOME_DONE)
			return NULL;
		for (u32 i = 0; i < seen.count && !violation; i++)
			violation = tell(world, seen.item[i]);
	}
	return violation;
}
