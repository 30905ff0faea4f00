// SPDX-License-Identifier: GPL-2.0
/* The bounds of a search, from the words of the command line. */
#include "explore.h"

struct budget budget = { .slots = 3, .voters = 1, .states = 10000000 };

static const struct word {
	const char *name;
	u32 *value;
	u32 min, max;
} words[] = {
	{ "campaigns", &budget.events[EVENT_CAMPAIGN], 0, 4 },
	{ "proposals", &budget.events[EVENT_PROPOSE], 0, 3 },
	{ "clients", &budget.events[EVENT_CLIENT], 0, 2 },
	{ "heartbeats", &budget.events[EVENT_HEARTBEAT], 0, 4 },
	{ "feeds", &budget.events[EVENT_FEED], 0, 4 },
	{ "barriers", &budget.events[EVENT_BARRIER], 0, 3 },
	{ "crashes", &budget.events[EVENT_CRASH], 0, 3 },
	{ "corruptions", &budget.events[EVENT_CORRUPT], 0, 3 },
	{ "trims", &budget.events[EVENT_TRIM], 0, 3 },
	{ "snapshots", &budget.events[EVENT_SNAPSHOT], 0, 3 },
	{ "changes", &budget.events[EVENT_CHANGE], 0, 2 },
	{ "widenings", &budget.events[EVENT_WIDEN], 0, 2 },
	{ "slots", &budget.slots, FIRST_SLOT, SLOTS_MAX },
	{ "filled", &budget.filled, 0, SLOTS_MAX - FIRST_SLOT },
	{ "voters", &budget.voters, 1, NODES - 1 },
	{ "states", &budget.states, 1, 1000000000 },
	{ "lazy", &budget.lazy, 0, 1 },
	{ "forward", &budget.forward, 0, 1 },
	{ "ordered", &budget.ordered, 0, 1 },
	{ "conditional", &budget.conditional, 0, 1 },
	{ "broadcast", &budget.broadcast, 0, 2 },
	{ "indirect", &budget.indirect, 0, 1 },
	{ "relay", &budget.relay, 0, 1 },
	{ "basic", &budget.basic, 0, 1 },
	{ "audit", &budget.audit, 0, 1 },
	{ "crosscheck", &budget.crosscheck, 0, 1 },
};

static const struct word *find_word(const char *text, size_t length)
{
	for (const struct word *word = words; word < words + ARRAY_SIZE(words); word++)
		if (strlen(word->name) == length && !strncmp(word->name, text, length))
			return word;
	fatal("unknown word '%s'; tests/explore/README.md lists the words of a budget", text);
}

/* NAME=NUMBER, or NAME for NAME=1. */
static void parse_word(const char *text)
{
	size_t length = strcspn(text, "=");
	const struct word *word = find_word(text, length);
	const char *digits = text[length] ? text + length + 1 : "1";
	char *end;
	u64 value = strtoull(digits, &end, 10);

	if (end == digits || *end || value < word->min || value > word->max)
		fatal("%s must be a number from %u to %u", word->name, word->min, word->max);
	*word->value = value;
}

void budget_parse(char **texts)
{
	for (; *texts; texts++)
		parse_word(*texts);
}

/* With broadcast=2, the first leader has the other setting. */
u8 budget_learn(u32 index)
{
	return budget.broadcast == 1 || (budget.broadcast && index) ? PAXOS_LEARN_BROADCAST :
								      PAXOS_LEARN_LEADER;
}

/* Can a journal ever be replayed? */
bool budget_restarts(void)
{
	return budget.events[EVENT_CRASH] || budget.events[EVENT_CORRUPT];
}

/*
 * The mask of the voters after a change: the nodes with the highest ids.  With one voter, a
 * majority of the old voters need not include a new voter.
 */
u32 budget_new_voters(void)
{
	return ((1u << budget.voters) - 1) << (NODES - budget.voters);
}
