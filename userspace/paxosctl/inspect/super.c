// SPDX-License-Identifier: GPL-2.0
/*
 * The four superblock copies of a device that is inspected: which are whole, which
 * one counts, and whether a start would take it.
 */
#include <endian.h>
#include <inttypes.h>
#include <string.h>

#include "../disk/dormant.h"
#include "inspect.h"

#define COPY_BYTES PAXOS_BLOCK_SIZE

static void read_copies(struct inspection *seen)
{
	void *block = image_buffer(COPY_BYTES);

	for (unsigned int i = 0; i < PAXOS_SUPER_COPIES; i++) {
		uint64_t offset;
		int error;

		if (i == 2)
			seen->image.size = paxos_super_size(seen->copy, seen->image.size);
		offset = paxos_super_offset(i, seen->image.size);
		error = image_read(&seen->image, offset, block, COPY_BYTES);

		if (error)
			inspect_damage(seen, offset, COPY_BYTES, 0,
				       "superblock copy %u cannot be read: %s", i,
				       strerror(-error));
		else
			memcpy(&seen->copy[i], block, sizeof(seen->copy[i]));
	}
	free(block);
}

/* A backup is examined like the disk that it was taken from. */
static void unwrap_backup(struct inspection *seen)
{
	for (unsigned int i = 0; i < PAXOS_SUPER_COPIES; i++) {
		struct paxos_super *copy = &seen->copy[i];

		if (!paxos_super_valid(copy, paxos_super_offset(i, seen->image.size)) ||
		    dormant_kind(copy) != DORMANT_BACKUP)
			continue;
		seen->backup_of = le64toh(dormant_note(copy).ring_size);
		dormant_set(copy, DORMANT_NOT, NULL);
		paxos_super_seal(copy, i, seen->image.size);
	}
}

/* Do two copies say the same?  Each has its own address and checksum. */
static bool same_contents(const struct paxos_super *a, struct paxos_super b)
{
	b.address = a->address;
	b.crc = a->crc;
	return !memcmp(a, &b, sizeof(b));
}

static enum copy_status compare(const struct inspection *seen, unsigned int i)
{
	const struct paxos_super *copy = &seen->copy[i];

	if (!paxos_super_valid(copy, paxos_super_offset(i, seen->image.size)))
		return COPY_INVALID;
	if (copy == seen->super)
		return COPY_COUNTS;
	if (copy->sequence != seen->super->sequence)
		return COPY_OLDER;
	return same_contents(seen->super, *copy) ? COPY_SAME : COPY_DIFFERS;
}

/* The newest whole copy, whether or not a start would take it. */
static const struct paxos_super *newest(const struct inspection *seen)
{
	const struct paxos_super *best = NULL;

	for (unsigned int i = 0; i < PAXOS_SUPER_COPIES; i++) {
		const struct paxos_super *copy = &seen->copy[i];

		if (paxos_super_valid(copy, paxos_super_offset(i, seen->image.size)) &&
		    (!best || le64toh(copy->sequence) > le64toh(best->sequence)))
			best = copy;
	}
	return best;
}

static void note_copies(struct inspection *seen)
{
	for (unsigned int i = 0; i < PAXOS_SUPER_COPIES; i++) {
		uint64_t offset = paxos_super_offset(i, seen->image.size);

		seen->status[i] = compare(seen, i);
		if (seen->status[i] == COPY_INVALID)
			inspect_damage(seen, offset, COPY_BYTES, 0,
				       "superblock copy %u is corrupt", i);
		else if (seen->status[i] == COPY_DIFFERS)
			inspect_damage(seen, offset, COPY_BYTES, 0,
				       "superblock copy %u differs from the authoritative copy", i);
	}
}

static void refuse_damaged(struct inspection *seen, uint32_t invalid)
{
	char copies[2 * PAXOS_SUPER_COPIES + 1] = "";

	for (unsigned int i = 0, at = 0; i < PAXOS_SUPER_COPIES; i++)
		if (invalid & 1u << i)
			at += snprintf(copies + at, sizeof(copies) - at, "%s%u", at ? "," : "", i);
	inspect_outcome(seen, OUTCOME_REFUSED, "superblock copies %s are corrupt", copies);
}

/* What startup would decide if the newest intact copy were in all four places. */
static enum paxos_super_result judge_survivor(const struct inspection *seen)
{
	struct paxos_super *copy = must(calloc(PAXOS_SUPER_COPIES, sizeof(*copy)));
	enum paxos_super_result result;
	unsigned int good;
	uint32_t invalid;

	for (unsigned int i = 0; i < PAXOS_SUPER_COPIES; i++) {
		copy[i] = *seen->super;
		paxos_super_seal(&copy[i], i, seen->image.size);
	}
	result = paxos_super_choose(copy, seen->image.size, &good, &invalid);
	free(copy);
	return result;
}

/* A copy that counts may still be of a device that had more room. */
static void check_room(struct inspection *seen)
{
	paxos_super_ring(seen->super, &seen->ring);
	if (seen->ring.offset + seen->ring.size + PAXOS_RING_TAIL > seen->image.size)
		inspect_outcome(seen, OUTCOME_REFUSED,
				"the journal does not fit the device: restore its original size");
	else if (seen->ring.size >= PAXOS_RING_LIMIT)
		inspect_outcome(seen, OUTCOME_REFUSED,
				"the journal exceeds 16 TiB: run paxosctl format with a smaller --size");
	else
		seen->readable = true;
}

static int judge(struct inspection *seen, enum paxos_super_result result, uint32_t invalid)
{
	switch (result) {
	case PAXOS_SUPER_GOOD:
		check_room(seen);
		seen->good = seen->readable;
		break;
	case PAXOS_SUPER_NONE:
		return fail(EXIT_MISSING,
			    "no paxos superblock on %s: it was never formatted, or has been overwritten; check the device name",
			    seen->image.path);
	case PAXOS_SUPER_VERSION:
		if (dormant_kind(seen->super))
			return dormant_refuse(seen->image.path, seen->super);
		return fail(EXIT_REFUSED,
			    "%s has format version %u, but this paxosctl supports up to %u: upgrade paxosctl",
			    seen->image.path, le32toh(seen->super->version), PAXOS_LOG_FORMAT);
	case PAXOS_SUPER_DAMAGED:
		if (seen->super && judge_survivor(seen) == PAXOS_SUPER_GOOD)
			check_room(seen);
		refuse_damaged(seen, invalid);
		break;
	case PAXOS_SUPER_SHRUNK:
		inspect_outcome(seen, OUTCOME_REFUSED,
				"device is smaller than when it was formatted; restore its original size");
		break;
	case PAXOS_SUPER_GROWN:
		inspect_outcome(seen, OUTCOME_REFUSED,
				"device is larger than when it was formatted; restore its original size");
		break;
	case PAXOS_SUPER_INCONSISTENT:
		inspect_outcome(seen, OUTCOME_REFUSED, "superblock is inconsistent");
		break;
	}
	return EXIT_DONE;
}

int inspect_super(struct inspection *seen)
{
	enum paxos_super_result result;
	unsigned int good;
	uint32_t invalid;

	if (seen->image.size < PAXOS_SUPER_COPIES * COPY_BYTES)
		return fail(EXIT_MISSING,
			    "no paxos superblock on %s: it is %" PRIu64 " bytes, which is too small",
			    seen->image.path, seen->image.size);
	read_copies(seen);
	unwrap_backup(seen);
	result = paxos_super_choose(seen->copy, seen->image.size, &good, &invalid);
	seen->super = result == PAXOS_SUPER_GOOD ? &seen->copy[good] : newest(seen);
	if (seen->super)
		seen->now = *seen->super;
	if (result != PAXOS_SUPER_NONE)
		note_copies(seen);
	return judge(seen, result, invalid);
}
