// SPDX-License-Identifier: GPL-2.0
/*
 * After a missing slot, the merged log's table may have another last value than the old log's
 * (rule 15).  It would then deliver a loser, or discard a winner and each entry that follows from
 * it.  This file finds each conditional entry's outcome in the old log, where that is possible.
 *
 * The evidence is in the conditions themselves: a proposer names a slot in which it saw a value.
 * An entry has therefore lost if a later slot than the one that it names is *confirmed*: the merged
 * log delivers a value there, and some entry names it.  The delivery alone proves nothing, because
 * the value may be a retry of one in a missing slot.
 *
 * An entry has won if no slot between it and the one that it names can have held a value.  Any
 * other outcome is unknown.  Such an entry does not put later ones in doubt: if it won, the slots
 * since the one that it names held no value, so no proposer names them.  A counter thus continues
 * with the first entry that names a missing slot and follows all unreadable ones.
 *
 * A proposer may also name a slot blindly.  If that is a missing slot without a value, its entry is
 * taken for a winner.  Unless it is also confirmed blindly, the true winner is then reported as
 * missing, and its successors are kept.
 *
 * This runs in merge_run(), without I/O, and takes one byte for each slot.
 */
#include <stdlib.h>

#include "../cli/output.h"
#include "conditions.h"

#define MARK_NAMED	0x1
#define MARK_MISSING	0x2

struct conditions {
	uint64_t first;			/* the slot of @mark[0] */
	uint64_t lost;			/* last slot with an unknown effect on the last value */
	uint64_t confirmed;		/* the old log's last value is in this slot or later */
	uint8_t mark[];
};

struct conditions *conditions_new(const struct paxos_table *table, uint64_t last,
				  bool table_missing)
{
	struct conditions *c = must(calloc(1, sizeof(*c) + last - table->slot + 1));

	c->first = table->slot;
	if (table_missing) {
		c->lost = table->slot;
		c->mark[0] = MARK_MISSING;
	}
	return c;
}

void conditions_free(struct conditions *c)
{
	free(c);
}

void conditions_name(struct conditions *c, uint64_t after)
{
	if (after >= c->first)
		c->mark[after - c->first] |= MARK_NAMED;
}

/* The table also discards the entries of a proposer that it does not know, which may have won. */
static bool is_duplicate(const struct paxos_table *table, const struct paxos_proposal_id *id)
{
	u64 first;

	return paxos_table_delivered(table, id, &first) &&
	       (id->client ? first : paxos_config_find(&table->newest, id->origin) >= 0);
}

enum condition_outcome conditions_judge(struct conditions *c, const struct paxos_table *table,
					const struct paxos_entry *entry)
{
	uint64_t after = paxos_entry_after(entry);

	if (!entry->condition || (after == table->last_value && after >= c->lost))
		return CONDITION_HELD;
	if (!c->lost || after > table->slot || after < c->confirmed ||
	    is_duplicate(table, &entry->id))
		return CONDITION_FAILED;
	if (after >= c->lost && after != c->confirmed &&
	    !(c->mark[after - c->first] & MARK_MISSING))
		return CONDITION_FAILED;
	if (after >= c->lost && after > table->last_value)
		return CONDITION_HELD;
	c->mark[table->slot + 1 - c->first] |= MARK_MISSING;
	return CONDITION_UNKNOWN;
}

void conditions_skip(struct conditions *c, const struct paxos_table *table)
{
	uint8_t *mark = &c->mark[table->slot + 1 - c->first];

	if (*mark & MARK_MISSING)
		return;
	/* In an older format, the table has only an upper bound. */
	if (!c->lost && table->log_format >= PAXOS_LOG_FORMAT_CHECKED)
		c->confirmed = table->last_value;
	c->lost = table->slot + 1;
	*mark |= MARK_MISSING;
}

/* Does @entry raise the old log to format 6, with another last value than @table has? */
static bool contradicts(const struct paxos_table *table, const struct paxos_entry *entry)
{
	return entry->type == PAXOS_ENTRY_FORMAT && !entry->id.nonce &&
	       entry->id.sequence >= PAXOS_LOG_FORMAT_CHECKED &&
	       entry->id.incarnation != table->last_value;
}

void conditions_applied(struct conditions *c, const struct paxos_table *table,
			const struct paxos_entry *entry)
{
	if (c->lost && contradicts(table, entry))
		c->lost = table->slot;
	if (c->lost && table->last_value == table->slot &&
	    c->mark[table->slot - c->first] & MARK_NAMED)
		c->confirmed = table->slot;
}
