/* SPDX-License-Identifier: GPL-2.0 */
/* The outcomes of the conditional entries that follow a missing slot: see conditions.c. */
#ifndef PAXOSCTL_CONDITIONS_H
#define PAXOSCTL_CONDITIONS_H

#include "../core.h"

struct conditions;

/* What the old log did with an entry's condition. */
enum condition_outcome {
	CONDITION_HELD,			/* or the entry has none */
	CONDITION_FAILED,		/* or it is a duplicate; the table agrees */
	CONDITION_UNKNOWN,		/* the entry must be reported as missing */
};

/* For a log from @table through slot @last.  @table_missing: @table is only a substitute. */
struct conditions *conditions_new(const struct paxos_table *table, uint64_t last,
				  bool table_missing);
void conditions_free(struct conditions *conditions);

/* Must be called first, for each known entry whose condition names the earlier slot @after. */
void conditions_name(struct conditions *conditions, uint64_t after);

/* These two concern the slot that @table applies next.  The second reports it as missing. */
enum condition_outcome conditions_judge(struct conditions *conditions,
					const struct paxos_table *table,
					const struct paxos_entry *entry);
void conditions_skip(struct conditions *conditions, const struct paxos_table *table);
/* Must be called for each @entry that @table has applied. */
void conditions_applied(struct conditions *conditions, const struct paxos_table *table,
			const struct paxos_entry *entry);

#endif
