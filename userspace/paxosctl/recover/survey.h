/* SPDX-License-Identifier: GPL-2.0 */
/* What a possibly damaged journal still proves about the log: see survey.c. */
#ifndef PAXOSCTL_SURVEY_H
#define PAXOSCTL_SURVEY_H

#include "../inspect/inspect.h"

#define BALLOT_UNKNOWN UINT64_MAX

/* The position of an intact record. */
struct survey_position {
	uint64_t sequence;	/* of its batch, which may have to be rebuilt; 0: there is none */
	uint32_t block;		/* device block of the batch */
	uint32_t index;		/* in the batch */
};

/* The newest readable entry of one slot on one disk. */
struct survey_entry {
	uint64_t slot;
	uint64_t ballot;
	uint64_t fingerprint;	/* of the whole entry, even if its value is lost */
	uint64_t condition;	/* as in struct paxos_entry */
	struct survey_position copy;
	uint32_t gaps;		/* number of gaps before the record */
	uint8_t type;		/* enum paxos_entry_type */
	bool chosen;		/* this disk alone proves it */
};

/* Two values that only increase along a journal. */
struct survey_mark {
	uint64_t commit;
	uint64_t promised;	/* bounds the ballots of all earlier votes */
};

/* An intact TABLE record. */
struct survey_table {
	uint64_t slot;
	struct survey_position copy;
};

struct survey_member {
	uint16_t node;
	uint8_t disk[16];
};

struct survey_reader;

struct survey {
	struct inspection *seen;	/* the device and its superblock */
	struct survey_reader *reader;
	uint16_t node;

	uint64_t trim, commit, promised;
	uint64_t last;			/* highest slot with an entry */
	uint64_t diverged;		/* slot of a DIVERGED record that is in effect; 0: none */
	uint64_t elected;		/* highest ballot of an entry */
	struct survey_entry *entry;	/* by slot modulo @capacity */
	uint64_t capacity;

	/* For each readable promise, the last commit index that was recorded under it. */
	struct survey_mark *term;
	uint32_t terms;
	/* For each run of lost batches, the commit index before it and the promise after it. */
	struct survey_mark *gap;
	uint32_t gaps;
	uint64_t last_before_gap;	/* the highest known slot when the last gap began */
	bool ends_in_gap;		/* the last gap may hide slots after @last */
	bool long_tail;			/* more than one batch may be lost at the end */

	struct survey_table *table;
	uint32_t tables;
	struct survey_member *member;	/* the disks that this one has recorded, and itself */
	uint32_t members;
	bool has_company;		/* there is a trace of another node */
};

/* Reads the journal on @path.  Returns an exit status; survey_close() must follow in any case. */
int survey_open(struct survey *disk, const char *path);
/* The same, but the disk may be in use, so the result is only a preview. */
int survey_peek(struct survey *disk, const char *path);
void survey_close(struct survey *disk);

static inline const char *survey_path(const struct survey *disk)
{
	return disk->seen->image.path;
}

/* NULL if the disk has no readable entry for @slot. */
const struct survey_entry *survey_entry(const struct survey *disk, uint64_t slot);
/* The highest ballot of a vote in @slot that may be lost or trimmed; 0: there is none. */
uint64_t survey_hidden_ballot(const struct survey *disk, uint64_t slot);

/* These read a record again, and return false if that fails.  A value lasts until the next call. */
bool survey_read_entry(struct survey *disk, const struct survey_entry *at,
		       struct paxos_entry *entry);
bool survey_read_table(struct survey *disk, const struct survey_table *at,
		       struct paxos_table *table);
/* Reads the disk's table for @slot.  Returns false if it has none. */
bool survey_table_at(struct survey *disk, uint64_t slot, struct paxos_table *table);
/* The table of an empty log with the disk's initial voters, or with its node @alone. */
void survey_first_table(const struct survey *disk, bool alone, struct paxos_table *table);

#endif
