// SPDX-License-Identifier: GPL-2.0
/*
 * Decides whether a data set belongs to this node's log.
 *
 * The log's identity and ancestry normally decide.  The data is compared with the entries of the
 * log in the cases where they cannot:
 *
 * - A snapshot of version 0.1.0 records only the cluster UUID.
 * - The identity of a log begun by version 0.1.0 is its cluster UUID, which can be reused, and a
 *   salvage by that version records no ancestor.
 * - A log whose disks were all restored from older copies keeps its identity.
 * - The commit index is written lazily, so a salvaged log usually agrees with its ancestor for a
 *   few more slots than it guarantees.
 */
#include <string.h>

#include "../../lib/history.h"
#include "../log/entry.h"
#include "verify.h"

#define SCAN_SLOTS 16		/* read at a time while searching backwards for a command */

struct comparison {
	const struct source *source;
	uint64_t agreed;	/* later slots may have been lost in a salvage */
	bool differs;
	bool doubtful;		/* a no-op may have replaced a lost command */
	int64_t clock_ms;	/* of the last command read; 0: none */
};

static bool same(const uint8_t *a, const uint8_t *b)
{
	return !memcmp(a, b, SOURCE_ID_BYTES);
}

static int compare_entry(void *context, uint64_t slot, const void *value, size_t size)
{
	struct comparison *result = context;
	uint32_t expected = source_fingerprint_at(result->source, slot);
	struct entry_head head;

	if (expected != FINGERPRINT_UNKNOWN)
		result->differs |= expected != source_fingerprint(value, size);
	else if (!value && slot > result->agreed)
		result->doubtful = true;
	if (entry_is_ours(value, size, &head))
		result->clock_ms = head.clock_ms;
	return 0;
}

/* Compares every slot after @agreed, and at least the last command that the data contains. */
static enum verdict compare_entries(const struct source *source, uint64_t first, uint64_t agreed)
{
	struct comparison result = { .source = source, .agreed = agreed };
	uint64_t end = source->slot;
	uint64_t count = end > agreed ? end - agreed : SCAN_SLOTS;

	for (; end >= first && !result.clock_ms; end -= count, count = SCAN_SLOTS) {
		if (count > end - first + 1)
			count = end - first + 1;
		if (!log_read(end - count + 1, count, compare_entry, &result))
			return VERDICT_UNDECIDED;
	}
	if (result.differs)
		return VERDICT_FOREIGN;
	if (!result.clock_ms && end) {
		/* The last command is trimmed.  That is harmless only if ancestry covers it. */
		if (agreed >= source->slot)
			return VERDICT_UNDECIDED;
	} else if (result.clock_ms != source->clock_ms) {
		return VERDICT_FOREIGN;
	}
	if (result.doubtful || agreed + 1 < first)
		return VERDICT_UNDECIDED;
	return VERDICT_VALID;
}

static enum verdict compare(const struct source *source, const struct log_status *status,
			    uint64_t agreed)
{
	uint64_t end;

	if (source->slot <= status->chosen)
		return compare_entries(source, status->first, agreed);
	if (status->needs_snapshot)
		return VERDICT_UNDECIDED;
	/* Either this node lags, or the log never reached that slot. */
	return status->ready && log_end(&end) && end < source->slot ? VERDICT_FOREIGN :
								      VERDICT_PENDING;
}

static enum verdict verify_after_salvage(const struct source *source,
					 const struct log_status *status)
{
	const struct ipc_ancestor *ancestor = status->lineage.ancestor;
	enum verdict verdict;

	while (!same(ancestor->id, source->id))
		ancestor++;
	verdict = compare(source, status, ancestor->through);
	return verdict == VERDICT_FOREIGN ? VERDICT_AHEAD : verdict;
}

/* The identities match: accept unless the log contradicts the data. */
static enum verdict verify_same_id(const struct source *source, const struct log_status *status)
{
	enum verdict verdict = compare(source, status, source->slot);

	if (verdict == VERDICT_UNDECIDED &&
	    (source->slot <= status->chosen || !same(source->id, source->cluster)))
		return VERDICT_VALID;
	return verdict;
}

/* A snapshot of version 0.1.0 on a log with its own identity. */
static enum verdict verify_without_id(const struct source *source, const struct log_status *status)
{
	uint64_t agreed = source->slot;
	enum verdict verdict;

	if (!same(source->cluster, status->cluster)) {
		if (!status->lineage.ancestors)
			return VERDICT_FOREIGN;
		if (status->lineage.ancestor[0].through < agreed)
			agreed = status->lineage.ancestor[0].through;
	}
	verdict = compare(source, status, agreed);
	if (agreed < source->slot)
		return verdict == VERDICT_FOREIGN ? VERDICT_AHEAD : verdict;
	/*
	 * A log trimmed at exactly this slot was trimmed for this snapshot, unless a claim shows
	 * that a newer module did it, whose snapshot would have an identity.
	 */
	if (verdict == VERDICT_UNDECIDED && status->first == source->slot + 1 &&
	    status->claim < source->slot)
		return VERDICT_VALID;
	return verdict;
}

enum verdict verify(const struct source *source, const struct log_status *status)
{
	bool id_is_uuid = same(status->lineage.id, status->cluster);

	if (!source->slot)
		return VERDICT_VALID;
	switch (history_match(&status->lineage, source->id, source->slot)) {
	case HISTORY_UNKNOWN:
		return VERDICT_PENDING;
	case HISTORY_SAME:
		return verify_same_id(source, status);
	case HISTORY_DIVERGED:
		return verify_after_salvage(source, status);
	case HISTORY_FOREIGN:
		break;
	}
	if (!id_is_uuid)
		return source->has_id ? VERDICT_FOREIGN : verify_without_id(source, status);
	/* Version 0.1.0 may have salvaged this log from the data's without recording it. */
	return same(source->id, source->cluster) ? compare(source, status, source->slot) :
						   VERDICT_FOREIGN;
}
