// SPDX-License-Identifier: GPL-2.0
/*
 * Merges the surveys of several disks into one log.  An entry is the chosen one of its slot if:
 *
 * - one disk proves that (survey.c);
 * - a majority of the slot's voters accepted it at one ballot; or
 * - the entry has the highest readable ballot, and every majority includes a witness: a voter whose
 *   disk has a commit index that covers the slot, and cannot have lost a vote at a higher ballot.
 *
 * Each of these holds even if some disks are earlier images.  A witness's disk was written after
 * the slot was first chosen, so one witness shows its vote in that majority, or a later vote.  A
 * disk without such a commit index proves nothing by lacking a vote, unless the operator states
 * that the disks are the latest ones.  Then any voter is a witness of a slot that is known to be
 * chosen, if it cannot have lost a vote at a higher ballot.
 *
 * Above the highest commit index, a slot may be undecided although its value was acknowledged.  It
 * gets the entry that phase 1 would propose, unless a lost vote could change that outcome.  This
 * does assume current disks, so find_outdated() looks for evidence against that.  Every other slot
 * is missing, and so is one whose entry has no intact copy.
 *
 * The slots are decided in order and applied to a table, because the voters of a slot depend on
 * the slots before it (rule 13).  The result depends only on the surveys, so a run without a sink
 * predicts what a later run writes.  This file does not write.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "conditions.h"
#include "histories.h"
#include "merge.h"
#include "../../../include/paxos/lost.h"
#include "rescue.h"

/* The state of one merge_run(). */
struct run {
	struct merge *merge;
	struct paxos_table table;	/* through the last decided slot */
	uint64_t commit;		/* the highest commit index on any disk */
	uint64_t elected;		/* the highest ballot of an entry on any disk */
	uint64_t doubtful;		/* first slot whose effect on @table is lost; 0: none */
	uint64_t unsure;		/* first slot whose voters may be unknown; 0: none */
	struct paxos_table stored;	/* scratch space for a disk's table */
	bool diverged;			/* a slot so far may differ from the old log */
	struct rescue *rescue;
	struct conditions *conditions;
};

/* The voters of one slot; @count is 0 if they are unknown. */
struct voters {
	unsigned int count;
	uint16_t node[PAXOS_NODES_MAX];
};

enum verdict {
	VERDICT_CHOSEN,			/* the entry is the chosen one */
	VERDICT_OPEN,			/* undecided: phase 1 would propose the entry, or a no-op */
	VERDICT_UNCONFIRMED,		/* the chosen one, unless some disks are earlier images */
	VERDICT_MISSING,
	VERDICT_CONFLICT,		/* the disks cannot hold the same log */
};

static struct survey *disks_end(const struct merge *merge)
{
	return merge->disk + merge->disks;
}

static bool is_outdated(const struct merge *merge, const struct survey *disk)
{
	return merge->outdated >> (disk - merge->disk) & 1;
}

/* Returns the number of nodes for which both recorded the same disk, or -1 if one differs. */
static int shared_members(const struct survey *a, const struct survey *b)
{
	int shared = 0;

	for (uint32_t i = 0; i < a->members; i++) {
		for (uint32_t k = 0; k < b->members; k++) {
			if (a->member[i].node != b->member[k].node)
				continue;
			if (memcmp(a->member[i].disk, b->member[k].disk, sizeof(a->member[i].disk)))
				return -1;
			shared++;
		}
	}
	return shared;
}

/*
 * Each salvage has its own cluster UUID.  A bootstrap may reuse one, and its seed may be lost or
 * zero, but its disks have new UUIDs (rule 10).  Each disk must therefore be connected to the first
 * one by recorded disk UUIDs.
 */
int merge_check_disks(const struct merge *merge)
{
	const struct survey *own = merge->disk;
	uint64_t linked = 1;

	for (struct survey *disk = merge->disk; disk < disks_end(merge); disk++) {
		if (memcmp(disk->seen->super->cluster, own->seen->super->cluster, 16))
			return fail(EXIT_REFUSED,
				    "%s belongs to another cluster than %s, or only one of them was salvaged: omit it",
				    survey_path(disk), survey_path(own));
		for (const struct survey *other = own; other < disk; other++)
			if (shared_members(disk, other) < 0)
				return fail(EXIT_REFUSED,
					    "%s and %s belong to different bootstraps of the cluster: omit one",
					    survey_path(other), survey_path(disk));
	}
	for (unsigned int round = 1; round < merge->disks; round++)
		for (unsigned int i = 0; i < merge->disks; i++)
			for (unsigned int k = 0; k < merge->disks; k++)
				if (linked >> k & 1 && shared_members(own + i, own + k))
					linked |= 1ull << i;
	for (struct survey *disk = merge->disk; disk < disks_end(merge); disk++)
		if (!(linked >> (disk - own) & 1))
			return fail(EXIT_REFUSED,
				    "nothing shows that %s holds the same log as %s: omit it",
				    survey_path(disk), survey_path(own));
	return histories_check(merge->disk, merge->disks);
}

static void find_voters(const struct run *run, uint64_t slot, struct voters *voters)
{
	const struct paxos_config *config = paxos_table_config(&run->table, slot);
	bool unknown = run->unsure && slot >= run->unsure;

	voters->count = 0;
	for (struct survey *disk = run->merge->disk; disk < disks_end(run->merge); disk++) {
		uint64_t alone = le64_to_cpu(disk->seen->super->alone);

		/* Votes from before an earlier salvage belong to another log. */
		if (slot < alone || (disk->has_company && (unknown || run->merge->table_missing)))
			return;
	}
	for (struct survey *disk = run->merge->disk; disk < disks_end(run->merge); disk++) {
		if (config->slot < le64_to_cpu(disk->seen->super->alone)) {
			voters->node[voters->count++] = disk->node;
			return;
		}
	}
	for (unsigned int i = 0; i < config->members; i++)
		if (config->member[i].voter)
			voters->node[voters->count++] = config->member[i].node;
}

/* The mask bit of @disk's node among @voters; 0 if it is not one of them. */
static uint32_t voter_bit(const struct voters *voters, const struct survey *disk)
{
	for (unsigned int i = 0; i < voters->count; i++)
		if (voters->node[i] == disk->node)
			return 1u << i;
	return 0;
}

static bool is_majority(const struct voters *voters, uint32_t mask)
{
	return 2u * __builtin_popcount(mask) > voters->count;
}

/* Does every majority include a voter in @mask? */
static bool meets_every_majority(const struct voters *voters, uint32_t mask)
{
	return mask && 2u * __builtin_popcount(mask) >= voters->count;
}

/*
 * The highest ballot that can have chosen anything.  Some voter was in both of its majorities, and
 * wrote its promise in an earlier batch than its vote.  That promise is readable if every voter's
 * disk is here and lacks at most one batch at its end.  An earlier image cannot stand in for it,
 * and neither can a disk whose newest superblock, which also holds a promise, may be lost.
 */
static uint64_t ballot_limit(const struct run *run, const struct voters *voters)
{
	uint32_t complete = 0;

	for (struct survey *disk = run->merge->disk; disk < disks_end(run->merge); disk++) {
		if ((disk->long_tail || !disk->seen->good) && voter_bit(voters, disk))
			return BALLOT_UNKNOWN;
		complete |= is_outdated(run->merge, disk) ? 0 : voter_bit(voters, disk);
	}
	return complete && complete == (1u << voters->count) - 1 ? run->merge->promised :
								   BALLOT_UNKNOWN;
}

/* No disk proves an entry chosen by itself.  @best has the highest ballot, or is NULL. */
static enum verdict weigh_votes(const struct run *run, uint64_t slot,
				const struct survey_entry *best)
{
	uint32_t present = 0, votes = 0, doubts = 0, witnesses = 0;
	uint64_t ballot = best ? best->ballot : 0, limit;
	struct voters voters;
	bool doubted = false, covered;

	find_voters(run, slot, &voters);
	limit = ballot_limit(run, &voters);
	for (struct survey *disk = run->merge->disk; disk < disks_end(run->merge); disk++) {
		const struct survey_entry *at = survey_entry(disk, slot);
		uint64_t hidden = survey_hidden_ballot(disk, slot);
		uint32_t bit = voter_bit(&voters, disk);

		present |= is_outdated(run->merge, disk) ? 0 : bit;
		if (at && at->ballot == ballot)
			votes |= bit;
		if (disk->commit >= slot && hidden <= ballot)
			witnesses |= bit;
		if (port_min(hidden, limit) > ballot) {
			doubts |= bit;
			doubted = true;
		}
	}
	if (is_majority(&voters, votes) || (best && meets_every_majority(&voters, witnesses)))
		return VERDICT_CHOSEN;
	covered = meets_every_majority(&voters, present & ~doubts);
	if (slot > run->commit)
		return doubted && !covered ? VERDICT_MISSING : VERDICT_OPEN;
	if (!best || !covered)
		return VERDICT_MISSING;
	return run->merge->latest ? VERDICT_CHOSEN : VERDICT_UNCONFIRMED;
}

/*
 * A majority has voted for the entry of a chosen slot, and has promised the ballot of any entry.
 * If the disks that did neither leave no such majority, then one of them is an earlier image.
 */
static void find_outdated(struct run *run, uint64_t slot, const struct survey_entry *chosen)
{
	struct merge *merge = run->merge;
	uint32_t behind = 0, current = 0;
	struct voters voters;

	find_voters(run, slot, &voters);
	for (struct survey *disk = merge->disk; disk < disks_end(merge); disk++) {
		const struct survey_entry *at = survey_entry(disk, slot);
		bool absent;

		if (slot > run->commit)
			absent = disk->promised < run->elected;
		else
			absent = !at || (chosen && at->fingerprint != chosen->fingerprint);
		if (absent && !survey_hidden_ballot(disk, slot))
			behind |= voter_bit(&voters, disk);
		else
			current |= voter_bit(&voters, disk);
	}
	behind &= ~current;
	if (!meets_every_majority(&voters, behind))
		return;
	for (unsigned int i = 0; i < merge->disks; i++)
		if (voter_bit(&voters, merge->disk + i) & behind)
			merge->outdated |= 1ull << i;
}

static enum verdict decide(struct run *run, uint64_t slot, const struct survey_entry **best)
{
	*best = NULL;
	for (struct survey *disk = run->merge->disk; disk < disks_end(run->merge); disk++) {
		const struct survey_entry *at = survey_entry(disk, slot), *old = *best;

		if (at && (!old || (at->chosen == old->chosen ? at->ballot > old->ballot :
								at->chosen)))
			*best = at;
	}
	for (struct survey *disk = run->merge->disk; disk < disks_end(run->merge); disk++) {
		const struct survey_entry *at = survey_entry(disk, slot);

		if (at && at->fingerprint != (*best)->fingerprint &&
		    (at->chosen || at->ballot == (*best)->ballot))
			return VERDICT_CONFLICT;
	}
	find_outdated(run, slot, *best && (*best)->chosen ? *best : NULL);
	return *best && (*best)->chosen ? VERDICT_CHOSEN : weigh_votes(run, slot, *best);
}

/* Could a lost batch have held chosen slots after the last readable one? */
static bool is_end_missing(const struct run *run)
{
	uint32_t present = 0, doubts = 0;
	struct voters voters;
	bool doubted = false;

	find_voters(run, run->merge->last + 1, &voters);
	for (struct survey *disk = run->merge->disk; disk < disks_end(run->merge); disk++) {
		present |= voter_bit(&voters, disk);
		doubts |= disk->ends_in_gap ? voter_bit(&voters, disk) : 0;
		doubted |= disk->ends_in_gap;
	}
	return doubted && !meets_every_majority(&voters, present & ~doubts);
}

/* Any copy of the entry serves, whatever its ballot.  Returns 1, 0 without a copy, or -1. */
static int fetch(const struct run *run, const struct survey_entry *best, struct paxos_entry *entry)
{
	int result = 0;

	for (struct survey *disk = run->merge->disk; disk < disks_end(run->merge); disk++) {
		const struct survey_entry *at = survey_entry(disk, best->slot);

		if (!at || !at->copy.sequence || at->fingerprint != best->fingerprint)
			continue;
		if (survey_read_entry(disk, at, entry))
			return 1;
		result = -1;
	}
	return result;
}

static void note_missing(struct merge *merge, uint64_t first, uint64_t last)
{
	size_t count = merge->ranges;

	if (count && merge->missing[count - 1].last + 1 == first) {
		merge->missing[count - 1].last = last;
		return;
	}
	if (!(count & (count - 1)))
		merge->missing = must(reallocarray(merge->missing, count ? 2 * count : 1,
						   sizeof(*merge->missing)));
	merge->missing[merge->ranges++] = (struct slot_range) { first, last };
}

/*
 * The no-op for a missing slot.  The slot may have raised the log format, and an older format would
 * discard more of the later values as duplicates, so the no-op raises it to that of the disks.
 */
static struct paxos_entry placeholder(const struct run *run)
{
	struct paxos_entry entry = { .type = PAXOS_ENTRY_NOOP, .id.origin = PAXOS_LOST_ORIGIN };
	uint32_t version = run->merge->version;

	/* A salvage also raises the version to 2. */
	if (version > run->table.log_format &&
	    (version > 2 || !run->merge->disk->seen->super->alone)) {
		entry.type = PAXOS_ENTRY_FORMAT;
		entry.id.sequence = version;
		if (version >= PAXOS_LOG_FORMAT_CHECKED)
			entry.id.incarnation = run->table.last_value;
	}
	return entry;
}

/*
 * Does a disk's table show that the missing slots so far changed no voters?  Each configuration
 * names its predecessor, so the slot of the newest one identifies them all.  The window determines
 * when they take effect.
 */
static bool is_membership_confirmed(struct run *run)
{
	for (struct survey *disk = run->merge->disk; disk < disks_end(run->merge); disk++)
		if (survey_table_at(disk, run->table.slot, &run->stored))
			return run->stored.newest.slot == run->table.newest.slot &&
			       run->stored.widened == run->table.widened;
	return false;
}

/* Changes @entry so that it keeps its old outcome.  Returns false if that is unknown. */
static bool keep_outcome(struct run *run, struct paxos_entry *entry)
{
	enum condition_outcome outcome = conditions_judge(run->conditions, &run->table, entry);

	if (outcome != CONDITION_HELD)
		return outcome == CONDITION_FAILED;
	if (paxos_entry_after(entry) != run->table.last_value)
		entry->condition = 0;
	return rescue_entry(run->rescue, &run->table, entry);
}

static int merge_slot(struct run *run, struct merge_sink *sink)
{
	struct merge *merge = run->merge;
	struct paxos_entry entry = { .type = PAXOS_ENTRY_NOOP, .id.origin = merge->disk->node };
	uint64_t slot = run->table.slot + 1, ballot;
	const struct survey_entry *best;
	enum verdict verdict = decide(run, slot, &best);
	bool config = best && best->type == PAXOS_ENTRY_CONFIG;
	bool may_be_config;
	u64 first;
	int found;

	if (verdict == VERDICT_UNCONFIRMED) {
		merge->unconfirmed += fetch(run, best, &entry) > 0;
		verdict = VERDICT_MISSING;
	}
	may_be_config = config || verdict == VERDICT_MISSING;
	if (verdict == VERDICT_CONFLICT)
		return fail(EXIT_REFUSED,
			    "the disks contradict each other in slot %" PRIu64 ", so they hold different logs: omit one",
			    slot);
	/* As in a salvage in place, an undecided membership change is abandoned. */
	if (best && (verdict == VERDICT_CHOSEN || (verdict == VERDICT_OPEN && !config))) {
		found = fetch(run, best, &entry);
		if (found < 0)
			return fail(EXIT_UNHEALTHY,
				    "slot %" PRIu64 " could not be read a second time: copy the disks to images, and salvage those",
				    slot);
		if (found && (!run->doubtful || keep_outcome(run, &entry)))
			may_be_config = false;
		else
			verdict = VERDICT_MISSING;
	}
	if (verdict == VERDICT_MISSING) {
		entry = placeholder(run);
		note_missing(merge, slot, slot);
		conditions_skip(run->conditions, &run->table);
		rescue_skip(run->rescue);
	}
	if ((may_be_config || verdict == VERDICT_MISSING) && !run->doubtful)
		run->doubtful = slot;
	if (may_be_config && !run->unsure)
		run->unsure = slot + paxos_table_window(&run->table);
	run->diverged |= verdict != VERDICT_CHOSEN;
	if (!run->diverged)
		merge->identical = slot;
	rescue_order(run->rescue, &run->table, &entry);
	paxos_table_apply(&run->table, &entry, &first);
	conditions_applied(run->conditions, &run->table, &entry);
	if (run->unsure && is_membership_confirmed(run))
		run->unsure = 0;
	if (verdict == VERDICT_MISSING)
		ballot = PAXOS_LOST_BALLOT;
	else
		ballot = best ? best->ballot : merge->promised;
	return sink ? sink->entry(sink, slot, ballot, &entry) : EXIT_DONE;
}

/* Is a table at @slot a better start than one at @other, for a log trimmed through @trim? */
static bool is_closer(uint64_t slot, uint64_t other, uint64_t trim)
{
	return other > trim ? slot < other : slot > other && slot <= trim;
}

/* Would a log that begins after @slot omit entries that the node has not trimmed? */
static bool skips_entries(const struct merge *merge, uint64_t slot)
{
	uint64_t trim = merge->disk->trim;

	for (struct survey *disk = merge->disk; disk < disks_end(merge); disk++)
		if (slot > port_max(trim, disk->trim) && disk->last > port_max(trim, disk->trim))
			return true;
	return false;
}

/*
 * Begin with the table at the node's own trim point.  If that is lost, use an earlier one from a
 * disk whose slots reach the trim point, or else a later one that costs no entries, or else a table
 * of the node alone.
 */
static int load_table(struct run *run)
{
	struct merge *merge = run->merge;
	const struct survey_table *table = NULL;
	uint64_t trim = merge->disk->trim, slot = UINT64_MAX;
	struct survey *from = NULL;

	for (struct survey *disk = merge->disk; disk < disks_end(merge); disk++) {
		if (port_max(disk->last, disk->commit) < trim)
			continue;
		if (!disk->trim && !paxos_super_joins(disk->seen->super) &&
		    is_closer(0, slot, trim)) {
			from = disk;
			table = NULL;
			slot = 0;
		}
		for (uint32_t i = 0; i < disk->tables; i++) {
			if (!is_closer(disk->table[i].slot, slot, trim) ||
			    skips_entries(merge, disk->table[i].slot))
				continue;
			from = disk;
			table = &disk->table[i];
			slot = table->slot;
		}
	}
	merge->table_missing = !from;
	if (!table)
		survey_first_table(from ?: merge->disk, !from, &run->table);
	else if (!survey_read_table(from, table, &run->table))
		return fail(EXIT_UNHEALTHY, "the table on %s could not be read a second time",
			    survey_path(from));
	if (!from) {
		paxos_table_skip(&run->table, trim, merge->version);
		run->doubtful = trim + 1;
		rescue_skip(run->rescue);
		run->diverged = true;
	}
	merge->trim = port_max(trim, run->table.slot);
	merge->identical = from ? slot : 0;
	if (merge->trim > trim)
		note_missing(merge, trim + 1, merge->trim);
	return EXIT_DONE;
}

static void collect_conditions(struct run *run)
{
	const struct merge *merge = run->merge;

	run->conditions = conditions_new(&run->table, merge->last, merge->table_missing);
	for (struct survey *disk = merge->disk; disk < disks_end(merge); disk++) {
		for (uint64_t slot = run->table.slot + 1; slot <= disk->last; slot++) {
			const struct survey_entry *at = survey_entry(disk, slot);

			if (at && at->condition && at->condition <= slot)
				conditions_name(run->conditions, at->condition - 1);
		}
	}
}

static int merge_log(struct run *run, struct merge_sink *sink)
{
	struct merge *merge = run->merge;
	uint64_t capacity = 0;
	int own, code = load_table(run);

	for (struct survey *disk = merge->disk; disk < disks_end(merge); disk++)
		capacity = port_max(capacity, disk->capacity);
	if (!code && merge->last - merge->trim > capacity)
		code = fail(EXIT_REFUSED,
			    "%s is too far behind slot %" PRIu64 ": salvage the disk that has this slot instead",
			    survey_path(merge->disk), merge->last);
	if (!code)
		collect_conditions(run);
	while (!code && run->table.slot < merge->trim)
		code = merge_slot(run, NULL);
	if (!code && sink)
		code = sink->table(sink, &run->table);
	while (!code && run->table.slot < merge->last)
		code = merge_slot(run, sink);
	if (code)
		return code;
	for (struct survey *disk = merge->disk; merge->latest && disk < disks_end(merge); disk++)
		if (is_outdated(merge, disk))
			return fail(EXIT_REFUSED,
				    "%s lacks votes and may be an earlier image: use the member's disk or a new image, or omit --latest",
				    survey_path(disk));
	if (merge->outdated)
		merge->unconfirmed = 0;
	own = paxos_config_find(&run->table.newest, merge->disk->node);
	if (own < 0)
		return fail(EXIT_REFUSED,
			    "node %u is not a member in the merged log: salvage another member's disk, with --from %s",
			    merge->disk->node, survey_path(merge->disk));
	merge->incarnation = run->table.dedup[own].incarnation;
	merge->version = port_max(merge->version, run->table.log_format);
	merge->end_missing = merge->outdated || is_end_missing(run);
	return EXIT_DONE;
}

int merge_run(struct merge *merge, struct merge_sink *sink)
{
	struct run *run = must(calloc(1, sizeof(*run)));
	uint64_t client;
	int code;

	free(merge->missing);
	*merge = (struct merge) {
		.disk = merge->disk,
		.disks = merge->disks,
		.latest = merge->latest,
		.promised = paxos_ballot(1, merge->disk->node),
	};
	run->merge = merge;
	memcpy(&client, merge->disk->seen->super->disk, sizeof(client));
	run->rescue = rescue_new(client / 2 + 1);
	for (struct survey *disk = merge->disk; disk < disks_end(merge); disk++) {
		run->commit = port_max(run->commit, disk->commit);
		run->elected = port_max(run->elected, disk->elected);
		merge->last = port_max(merge->last, port_max(disk->last, disk->commit));
		merge->promised = port_max(merge->promised, disk->promised);
		merge->version = port_max(merge->version, le32_to_cpu(disk->seen->super->version));
	}
	code = merge_log(run, sink);
	conditions_free(run->conditions);
	rescue_free(run->rescue);
	free(run);
	return code;
}
