// SPDX-License-Identifier: GPL-2.0
/*
 * Finds disks of one cluster that have different histories (rule 16).  merge.c notices that only in
 * a slot for which two disks have an entry, and trims may have left no such slot.
 *
 * Each disk's own chosen entries are applied to its table, and the checksum is compared with that
 * of each table that another disk has stored.  If the slots of two disks do not meet, the only
 * evidence is a DIVERGED record.  This file only reads.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "histories.h"

struct comparison {
	struct survey *disks;
	unsigned int count;
	uint64_t end;			/* the highest trim point */
	struct paxos_table own, stored;
};

/* Compares the table of @disk, which is in @c->own, with the other disks' tables for that slot. */
static int compare_tables(struct comparison *c, const struct survey *disk)
{
	for (struct survey *other = c->disks; other < c->disks + c->count; other++)
		if (other != disk && survey_table_at(other, c->own.slot, &c->stored) &&
		    c->stored.history != c->own.history)
			return fail(EXIT_REFUSED,
				    "%s and %s have different histories by slot %" PRIu64 ", so they hold different logs: omit one",
				    survey_path(disk), survey_path(other), (uint64_t)c->own.slot);
	return EXIT_DONE;
}

static bool apply_next(struct survey *disk, struct paxos_table *table)
{
	const struct survey_entry *at = survey_entry(disk, table->slot + 1);
	struct paxos_entry entry;

	return at && at->chosen && at->copy.sequence && survey_read_entry(disk, at, &entry) &&
	       paxos_restore_slot(table, &entry);
}

static int compare_disk(struct comparison *c, struct survey *disk)
{
	int code;

	if (!disk->trim && !paxos_super_joins(disk->seen->super))
		survey_first_table(disk, false, &c->own);
	else if (!survey_table_at(disk, disk->trim, &c->own))
		return EXIT_DONE;
	do
		code = compare_tables(c, disk);
	while (!code && c->own.slot < c->end && apply_next(disk, &c->own));
	return code;
}

/* Only an earlier image of the same node can be assumed to share a stopped node's history. */
static int check_verdict(const struct comparison *c, const struct survey *disk)
{
	for (const struct survey *other = c->disks; other < c->disks + c->count; other++)
		if (disk->diverged && !other->diverged && other->node != disk->node)
			return fail(EXIT_REFUSED,
				    "%s was stopped because its log differs from the majority's, so it cannot be merged with %s: omit one",
				    survey_path(disk), survey_path(other));
	return EXIT_DONE;
}

int histories_check(struct survey *disks, unsigned int count)
{
	struct comparison *c = must(calloc(1, sizeof(*c)));
	int code = EXIT_DONE;

	c->disks = disks;
	c->count = count;
	for (struct survey *disk = disks; disk < disks + count; disk++)
		c->end = port_max(c->end, disk->trim);
	for (struct survey *disk = disks; !code && count > 1 && disk < disks + count; disk++)
		code = check_verdict(c, disk) ?: compare_disk(c, disk);
	free(c);
	return code;
}
