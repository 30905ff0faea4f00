// SPDX-License-Identifier: GPL-2.0
/* What a salvage concludes about the conditional entries that follow a missing slot. */
#include <string.h>

#include "recover/conditions.h"
#include "tap.h"

/* Each log begins after slot TRIM, and its last value before that is in slot LAST_VALUE. */
#define TRIM		10
#define LAST_VALUE	5
#define SLOTS_MAX	4

#define BY_NODE(node, number)	{ .origin = node, .incarnation = 1, .nonce = 1, .sequence = number }
#define BY_CLIENT(number)	{ .origin = 1, .client = true, .incarnation = 7, \
				  .sequence = number }

/* An entry without an origin is a new proposal of node 1. */
#define GAP			{ .type = 0 }
#define NOOP			{ .type = PAXOS_ENTRY_NOOP }
#define VALUE(...)		{ .type = PAXOS_ENTRY_VALUE, __VA_ARGS__ }
#define AFTER(slot, ...)	VALUE(.condition = (slot) + 1, __VA_ARGS__)
#define FORMAT(format, last_value, widens) {						\
	.type = PAXOS_ENTRY_FORMAT,							\
	.id = { .origin = 1, .sequence = format, .incarnation = last_value, .nonce = widens }, \
}

static const struct log {
	const char *name;
	/* A letter for each slot: held, failed or unknown; a dot if it has no condition. */
	const char *outcomes;
	struct paxos_entry slot[SLOTS_MAX];
	enum { CHECKED_TABLE, OLDER_TABLE, NO_TABLE } start;
} logs[] = {
	{ "without a missing slot, only the last value's slot holds", "ffhh",
	  { AFTER(0), AFTER(TRIM), AFTER(LAST_VALUE), AFTER(13) }, CHECKED_TABLE },
	{ "an entry that names a missing slot wins, and so does its successor", ".hh",
	  { GAP, AFTER(11), AFTER(12) }, CHECKED_TABLE },
	{ "the rival of a missing slot has an unknown outcome", ".u",
	  { GAP, AFTER(LAST_VALUE) }, CHECKED_TABLE },
	{ "an unknown outcome does not put the next entry in doubt", ".uh",
	  { GAP, AFTER(LAST_VALUE), AFTER(11) }, CHECKED_TABLE },
	{ "an entry may name a slot whose outcome is unknown", ".uh",
	  { GAP, AFTER(LAST_VALUE), AFTER(12) }, CHECKED_TABLE },
	{ "a later missing slot may have been the winner", "..u",
	  { GAP, GAP, AFTER(11) }, CHECKED_TABLE },
	{ "an entry that names a slot before the known last value loses", ".f",
	  { GAP, AFTER(LAST_VALUE - 1) }, CHECKED_TABLE },
	{ "an older format's table has only an upper bound for that value", ".u",
	  { GAP, AFTER(LAST_VALUE - 1) }, OLDER_TABLE },
	{ "an entry that names its own or a later slot loses", ".ff",
	  { GAP, AFTER(12), AFTER(1ull << 40) }, CHECKED_TABLE },
	{ "an entry that names a readable no-op loses", "..f",
	  { GAP, NOOP, AFTER(12) }, CHECKED_TABLE },

	{ "a value that no entry names may be a retry, and proves nothing", "..u",
	  { GAP, VALUE(), AFTER(11) }, CHECKED_TABLE },
	{ "a further missing slot does not confirm such a value", "...u",
	  { GAP, VALUE(), GAP, AFTER(11) }, CHECKED_TABLE },
	{ "a value that an entry names defeats those that name earlier slots", "..fh",
	  { GAP, VALUE(), AFTER(11), AFTER(12) }, CHECKED_TABLE },
	{ "a no-op that an entry names defeats nothing", "..hf",
	  { GAP, NOOP, AFTER(11), AFTER(12) }, CHECKED_TABLE },
	{ "a confirmed value may still be the last one after an unconfirmed value", "...u",
	  { GAP, VALUE(), VALUE(), AFTER(12) }, CHECKED_TABLE },

	{ "a node's duplicate loses", "..f",
	  { GAP, VALUE(.id = BY_NODE(1, 1)), AFTER(11, .id = BY_NODE(1, 1)) }, CHECKED_TABLE },
	{ "a client's duplicate loses", "..f",
	  { GAP, VALUE(.id = BY_CLIENT(1)), AFTER(11, .id = BY_CLIENT(1)) }, CHECKED_TABLE },
	{ "the entry of an unknown node is not a duplicate", ".h",
	  { GAP, AFTER(11, .id = BY_NODE(9, 1)) }, CHECKED_TABLE },
	{ "nor is a client's entry whose delivery the table cannot show", "..u",
	  { GAP, VALUE(.id = BY_CLIENT(100)), AFTER(11, .id = BY_CLIENT(1)) }, CHECKED_TABLE },

	{ "without a table, an entry that names the trim point wins", "h",
	  { AFTER(TRIM) }, NO_TABLE },
	{ "without a table, an earlier slot may be that of the last value", "u",
	  { AFTER(LAST_VALUE) }, NO_TABLE },

	{ "a format change with another last value puts earlier slots in doubt", "..u",
	  { GAP, FORMAT(PAXOS_LOG_FORMAT_CHECKED, 8, 0), AFTER(11) }, CHECKED_TABLE },
	{ "an entry that names that format change loses", "..f",
	  { GAP, FORMAT(PAXOS_LOG_FORMAT_CHECKED, 8, 0), AFTER(12) }, CHECKED_TABLE },
	{ "a format change with the same last value leaves no doubt", "..h",
	  { GAP, FORMAT(PAXOS_LOG_FORMAT_CHECKED, LAST_VALUE, 0), AFTER(11) }, CHECKED_TABLE },
	{ "nor does one that widens the window", "..h",
	  { GAP, FORMAT(PAXOS_LOG_FORMAT_CHECKED, 8, 1), AFTER(11) }, CHECKED_TABLE },
	{ "nor does one to an older format", "..h",
	  { GAP, FORMAT(PAXOS_LOG_FORMAT_CHECKED - 1, 8, 0), AFTER(11) }, CHECKED_TABLE },
	{ "nor does one that follows no missing slot", ".h",
	  { FORMAT(PAXOS_LOG_FORMAT_CHECKED, 8, 0), AFTER(LAST_VALUE) }, CHECKED_TABLE },
};

static struct paxos_table table;

static struct conditions *begin(const struct log *log)
{
	const struct paxos_config config = { .members = 1, .member[0] = { .node = 1 } };
	struct conditions *conditions;

	paxos_table_first(&table, &config);
	paxos_table_skip(&table, TRIM, PAXOS_LOG_FORMAT_CHECKED - (log->start == OLDER_TABLE));
	if (log->start != NO_TABLE)
		table.last_value = LAST_VALUE;
	conditions = conditions_new(&table, TRIM + SLOTS_MAX, log->start == NO_TABLE);
	for (unsigned int i = 0; i < SLOTS_MAX; i++)
		if (log->slot[i].condition && paxos_entry_after(&log->slot[i]) <= TRIM + i)
			conditions_name(conditions, paxos_entry_after(&log->slot[i]));
	return conditions;
}

/* Applies @entry with its outcome, and returns the letter for that. */
static char apply(struct conditions *conditions, struct paxos_entry entry)
{
	static const char letter[] = {
		[CONDITION_HELD] = 'h', [CONDITION_FAILED] = 'f', [CONDITION_UNKNOWN] = 'u',
	};
	enum condition_outcome outcome = CONDITION_UNKNOWN;
	bool conditional = entry.condition;
	u64 first;

	if (!entry.id.origin)
		entry.id = (struct paxos_proposal_id)BY_NODE(1, table.slot);
	if (entry.type)
		outcome = conditions_judge(conditions, &table, &entry);
	if (outcome == CONDITION_HELD)
		entry.condition = 0;
	if (outcome == CONDITION_UNKNOWN) {
		conditions_skip(conditions, &table);
		entry = (struct paxos_entry)NOOP;
	}
	paxos_table_apply(&table, &entry, &first);
	conditions_applied(conditions, &table, &entry);
	return conditional ? letter[outcome] : '.';
}

int main(void)
{
	for (const struct log *log = logs; log < logs + ARRAY_SIZE(logs); log++) {
		struct conditions *conditions = begin(log);
		char outcomes[SLOTS_MAX + 1] = "";

		for (unsigned int i = 0; log->outcomes[i]; i++)
			outcomes[i] = apply(conditions, log->slot[i]);
		conditions_free(conditions);
		tap_ok(!strcmp(outcomes, log->outcomes), log->name);
		if (strcmp(outcomes, log->outcomes))
			printf("# %s instead of %s\n", outcomes, log->outcomes);
	}
	return tap_done();
}
