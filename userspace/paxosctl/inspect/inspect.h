/* SPDX-License-Identifier: GPL-2.0 */
/* What inspect finds on a device; who finds it, and who shows it. */
#ifndef PAXOSCTL_INSPECT_H
#define PAXOSCTL_INSPECT_H

#include "../core.h"
#include "../cli/output.h"
#include "image.h"

#define DAMAGES_MAX	64	/* places that are listed; more are counted */
#define FAULTS_MAX	1024	/* slots that are listed */
#define MAP_COLUMNS	64
#define MAP_CELLS	(8 * MAP_COLUMNS)

/* What a start of the node would come to. */
enum outcome {
	OUTCOME_OK,
	OUTCOME_REPAIR,			/* it votes on, and repairs lost values from peers */
	OUTCOME_FORGOTTEN,		/* rule 7 */
	OUTCOME_SUSPENDED,		/* it cannot run */
	OUTCOME_REFUSED,		/* the group cannot be added */
};

enum copy_status {
	COPY_COUNTS,
	COPY_SAME,
	COPY_OLDER,			/* a start writes it again */
	COPY_DIFFERS,			/* the same sequence, other contents */
	COPY_INVALID,
};

/* What is worst in a part of the ring, ascending. */
enum cell {
	CELL_FREE,			/* never written */
	CELL_OLD,			/* of batches that are not needed any more */
	CELL_LIVE,			/* of batches that a start reads */
	CELL_TORN,			/* of a write that was torn */
	CELL_BEYOND,			/* of batches that a start does not get to */
	CELL_DAMAGED,
};

struct damage {
	uint64_t offset, bytes;		/* on the device */
	uint64_t batch;			/* sequence; 0: of none */
	char what[112];
};

/* A slot of which a value was found lost (rule 9). */
struct fault {
	uint64_t slot, ballot, batch;	/* of the newest such record */
	bool repaired;			/* another record has it, or it is trimmed */
};

struct inspection {
	struct image image;

	struct paxos_super copy[PAXOS_SUPER_COPIES];
	enum copy_status status[PAXOS_SUPER_COPIES];
	const struct paxos_super *super;	/* that counts, or may be looked at; NULL */
	bool good;			/* it counts */
	bool readable;			/* it locates the journal, but may be out of date */
	struct paxos_super now;		/* with what the journal says of disks: as a start has it */
	struct paxos_ring ring;
	uint64_t backup_of;		/* a backup of a ring of this size; 0: not a backup */

	unsigned int voters;		/* of the newest configuration in the journal */
	bool is_voter;			/* there: this node */
	struct paxos_endpoint endpoint;	/* there: this node's address */
	unsigned int state;		/* enum paxos_state, as a start would find it */
	unsigned int log_format;
	struct paxos_lineage lineage;

	uint64_t batches, bytes;	/* of the journal, gaps included */
	uint64_t records[PAXOS_RECORD_TYPES];	/* by enum paxos_record_type */
	uint64_t slot_first, slot_last;	/* with an entry; 0: none */
	uint64_t accepted, learned, chosen;	/* newest slot of such a record */
	uint64_t delivered, trim;
	uint64_t last_value, widened, history;	/* as in the table; 0 before log format 6 */
	uint64_t diverged;		/* the node stays stopped for a difference by this slot */
	struct paxos_hard_state vow;
	uint64_t next, end;		/* where the journal ends: batch, and device offset */
	enum paxos_replay_result tail;

	uint64_t faulty;		/* records whose value is lost, as the kernel counts */
	unsigned int faults;
	struct fault fault[FAULTS_MAX];
	uint64_t faults_more, lost;	/* lost: slots that are not repaired */

	unsigned int damages;
	struct damage damage[DAMAGES_MAX];
	uint64_t damages_more;

	uint64_t cell_bytes;
	unsigned int cells;
	unsigned char cell[MAP_CELLS];	/* enum cell */
	unsigned char *live;		/* a bit for each block of the ring: of a batch */

	enum outcome outcome;
	char reason[160];		/* why not ok */
};

/* inspect.c: takes note of damage; next to what was noted last, it is the same. */
void inspect_damage(struct inspection *seen, uint64_t offset, uint64_t bytes, uint64_t batch,
		    const char *format, ...) __attribute__((format(printf, 5, 6)));
void inspect_outcome(struct inspection *seen, enum outcome outcome, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Reads the superblocks and the journal of an open device; an exit status if it is not ours. */
typedef void inspect_record_fn(const struct paxos_batch_view *view,
			       const struct paxos_record *record);
int inspect_replay(struct inspection *seen, inspect_record_fn *show);
/* A start refuses a device that holds a foreign signature, and so does a salvage in place. */
void inspect_signature(struct inspection *seen);

/*
 * Replaces *@word by the device of a group, if it names a configuration file or a configured group
 * and no disk.  Returns an exit status.
 */
int inspect_find_device(const char **word, char device[PAXOS_DEVICE_PATH_MAX + 1]);

/* Is it certain that the node on @path has never voted and holds no part of a log? */
bool inspect_is_unused(const char *path);

/* super.c: reads the copies; an exit status, if it is no device of ours. */
int inspect_super(struct inspection *seen);

/* journal.c: what a start would read, and make of it. */
void inspect_journal(struct inspection *seen, inspect_record_fn *show);

/* map.c: all of the ring, sector by sector. */
void inspect_ring(struct inspection *seen);

/* words.c */
const char *word_record(unsigned int type);
const char *word_entry(unsigned int type);
const char *word_copy(enum copy_status status);
const char *word_outcome(enum outcome outcome);
const char *word_tail(const struct inspection *seen);
const char *word_super_state(unsigned int state);
char cell_letter(unsigned int cell);

/* text.c, json.c */
void inspect_print(const struct inspection *seen);
json_t *inspect_json(const struct inspection *seen);
/* The identity, format, ancestors and claims of the log. */
void inspect_log_print(const struct inspection *seen);
void inspect_log_json(json_t *json, const struct inspection *seen);
void record_print(const struct paxos_batch_view *view, const struct paxos_record *record);
void record_json(const struct paxos_batch_view *view, const struct paxos_record *record);

#endif
