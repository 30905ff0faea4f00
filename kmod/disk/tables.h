/* SPDX-License-Identifier: GPL-2.0 */
/* Copies of the table from along the log.  Private to the journal. */
#ifndef _PAXOS_TABLES_H
#define _PAXOS_TABLES_H

#include <linux/mutex.h>

#include "../core/format/table.h"

/* A copy is kept whenever the journal has grown by this many bytes. */
#define PAXOS_TABLES_SPACING	(4u << 20)
/* Beyond either bound, the copies are thinned out. */
#define PAXOS_TABLES_MAX	16384u
#define PAXOS_TABLES_BYTES	(16u << 20)

struct paxos_kept_table {
	u64 slot;
	u64 position;			/* of the journal's end when the copy was made, bytes */
	struct paxos_buf *encoded;
};

struct paxos_tables {
	struct mutex lock;		/* held to change the fields below, and by other readers */
	struct paxos_kept_table *kept;	/* in the order of their slots */
	u32 count, capacity;
	u32 bytes;			/* of all encoded tables */
	u64 start;			/* position of the last copy that was trimmed; 0: none */
};

int paxos_tables_init(struct paxos_tables *tables, u64 ring_size);
void paxos_tables_exit(struct paxos_tables *tables);

/* For the log's writer. */
void paxos_tables_trim(struct paxos_tables *tables, u64 through);
void paxos_tables_offer(struct paxos_tables *tables, const struct paxos_table *table, u64 position);
u64 paxos_tables_slot(const struct paxos_tables *tables, u64 slot);

int paxos_tables_advance(struct paxos_tables *tables, struct paxos_table *table, u64 slot);

#endif /* _PAXOS_TABLES_H */
