/* SPDX-License-Identifier: GPL-2.0 */
/* One log from the surveys of several disks: see merge.c. */
#ifndef PAXOSCTL_MERGE_H
#define PAXOSCTL_MERGE_H

#include "survey.h"
#include "../../../kmod/core/format/ballot.h"

struct slot_range {
	uint64_t first, last;
};

/* Receives the merged log: its first table, and then each later slot.  Returns exit statuses. */
struct merge_sink {
	int (*table)(struct merge_sink *sink, const struct paxos_table *table);
	int (*entry)(struct merge_sink *sink, uint64_t slot, uint64_t ballot,
		     const struct paxos_entry *entry);
};

struct merge {
	struct survey *disk;		/* the first one belongs to the node that continues */
	unsigned int disks;
	bool latest;			/* the operator states that no disk is an earlier image */

	/* The results of merge_run(). */
	uint64_t trim, last;		/* the merged log has the slots after @trim through @last */
	uint64_t identical;		/* it is known to equal the old log through this slot */
	uint64_t promised;		/* no ballot in it is higher */
	uint64_t incarnation;		/* the node's newest incarnation in it */
	uint32_t version;		/* the highest superblock version or log format */
	struct slot_range *missing;	/* ascending; the caller frees it */
	size_t ranges;
	uint64_t unconfirmed;		/* number of missing slots that @latest would recover */
	uint64_t outdated;		/* mask of disks, one of which is an earlier image */
	bool end_missing;		/* slots after @last may have been chosen */
	bool table_missing;		/* no disk has a table to begin with */
};

/* Refuses disks that do not provably hold the same log.  Returns an exit status. */
int merge_check_disks(const struct merge *merge);
/* Merges the disks into @sink, or only sets the results if it is NULL.  Returns an exit status. */
int merge_run(struct merge *merge, struct merge_sink *sink);

#endif
