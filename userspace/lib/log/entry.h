/* SPDX-License-Identifier: LGPL-2.1-only */
/* The envelope around the values in a log entry.  ../README.md describes the format. */
#ifndef PAXOS_LIB_ENTRY_H
#define PAXOS_LIB_ENTRY_H

#include <linux/paxos.h>

#include "reader.h"

/* All hosts of a group must use the same format, because it decides which values are applied. */
struct entry_format {
	uint32_t magic;
	uint32_t parts_max;		/* of one value */
	unsigned int unfinished_max;	/* values whose parts are being collected; 0: no limit */
};

enum entry_kind {
	ENTRY_BATCH = 1,	/* @count values, each preceded by its length */
	ENTRY_PART = 2,		/* a part of a batch that holds one long value */
	ENTRY_IMPORT = 3,	/* a batch whose one value identifies a backup */
	ENTRY_KIND_MAX = 255,	/* later versions may use the kinds up to this one */
};

struct entry_head {
	uint32_t kind;
	uint64_t origin;	/* a random number that identifies the proposer's outbox */
	uint64_t number;	/* of its proposals, from 1 */
	int64_t clock_ms;	/* the proposer's wall clock */
	uint32_t count;		/* of values or parts */
	uint32_t part;		/* from 0 */
};

#define ENTRY_HEAD_BYTES 40
#define ENTRY_ROOM (PAXOS_VALUE_MAX - ENTRY_HEAD_BYTES)

void entry_write_head(unsigned char *at, const struct entry_format *format,
		      const struct entry_head *head);
/* False if the entry belongs to another program or is malformed.  The kind may be unknown. */
bool entry_read_head(struct reader *reader, const struct entry_format *format,
		     struct entry_head *head);

#endif
