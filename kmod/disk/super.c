// SPDX-License-Identifier: GPL-2.0
/*
 * Reading and updating the four superblock copies.
 *
 * core/format/superblock.c chooses the authoritative copy; this file does the I/O and owns struct
 * paxos_supers.  An update is prepared as a draft and then written to each copy in turn, with
 * PREFLUSH | FUA.  It takes effect only when all four copies hold it (disk/README.md).  All
 * copies are rewritten before the first update, because one may be invalid, old or only cached.
 * Otherwise one more torn write could leave two invalid copies.  Nothing is written if a copy
 * holds a foreign signature, because something else then uses the device.
 *
 * There is no lock.  Updates come from the work item that starts the group, and later from the
 * superblock work item (engine/diskwork.c).  The engine thread may run paxos_supers_check()
 * concurrently, because it compares only fields that are constant after startup.  The functions
 * that do I/O sleep.
 */
#include <linux/blk_types.h>
#include <linux/netlink.h>
#include <linux/vmalloc.h>

#include "../extack.h"
#include "super.h"

static int explain_damage(u32 invalid, struct netlink_ext_ack *extack)
{
	char copies[2 * PAXOS_SUPER_COPIES + 1] = "";
	unsigned int i, at = 0;

	for (i = 0; i < PAXOS_SUPER_COPIES; i++)
		if (invalid & (1u << i))
			at += scnprintf(copies + at, sizeof(copies) - at, "%s%u", at ? "," : "", i);
	paxos_extack(extack, NULL,
		     "superblock copies %s are corrupt: replace or salvage; see paxosctl inspect",
		     copies);
	return -EUCLEAN;
}

static int explain_choice(enum paxos_super_result result, u32 invalid,
			  struct netlink_ext_ack *extack)
{
	switch (result) {
	case PAXOS_SUPER_GOOD:
		return 0;
	case PAXOS_SUPER_NONE:
		NL_SET_ERR_MSG(extack,
			       "device is not formatted: check its name (lsblk -f) before create, join or init");
		return -EMEDIUMTYPE;
	case PAXOS_SUPER_VERSION:
		NL_SET_ERR_MSG(extack,
			       "unsupported disk format version: use the module that wrote it");
		return -EPROTONOSUPPORT;
	case PAXOS_SUPER_DAMAGED:
		return explain_damage(invalid, extack);
	case PAXOS_SUPER_SHRUNK:
		NL_SET_ERR_MSG(extack, "device is smaller than when formatted; restore its size");
		return -ENOSPC;
	case PAXOS_SUPER_GROWN:
		NL_SET_ERR_MSG(extack, "device is larger than when formatted; restore its size");
		return -EMEDIUMTYPE;
	case PAXOS_SUPER_INCONSISTENT:
		break;
	}
	NL_SET_ERR_MSG(extack, "superblock is inconsistent: see paxosctl inspect");
	return -EUCLEAN;
}

/* Name the signature in @copy, which was read from the place of copy @i, or return NULL. */
static const char *foreign_signature(const struct paxos_device *device,
				     const struct paxos_super *copy, unsigned int i)
{
	if (paxos_super_valid(copy, paxos_super_offset(i, device->size)))
		return NULL;
	return paxos_super_foreign(copy);
}

static int check_not_reused(const struct paxos_device *device, const struct paxos_super *copies,
			    struct netlink_ext_ack *extack)
{
	const char *name = NULL;
	unsigned int i;

	for (i = 0; i < PAXOS_SUPER_COPIES && !name; i++)
		name = foreign_signature(device, &copies[i], i);
	if (!name)
		return 0;
	if (extack)
		paxos_extack(extack, NULL, "device holds %s: something else may use it", name);
	return -EMEDIUMTYPE;
}

/* Treat one unreadable copy as corrupt.  If a second read fails, return the device's error. */
static int read_copies(struct paxos_device *device, struct paxos_super *copies)
{
	unsigned int i, bad = 0;
	int err;

	for (i = 0; i < PAXOS_SUPER_COPIES; i++) {
		if (i == 2)
			device->size = paxos_super_size(copies, device->size);
		err = paxos_device_read(device, paxos_super_offset(i, device->size), &copies[i],
					sizeof(copies[i]));
		if (err && ++bad > 1)
			return err;
		if (err)
			memset(&copies[i], 0, sizeof(copies[i]));
	}
	return 0;
}

/**
 * paxos_supers_open() - read the copies and choose the authoritative one
 * @supers: zeroed structure to initialize
 * @device: open device
 * @extack: receives the cause of an error and the remedy
 *
 * Nothing is written.
 *
 * Return: 0, or a negative error, in which case nothing remains allocated.
 */
int paxos_supers_open(struct paxos_supers *supers, struct paxos_device *device,
		      struct netlink_ext_ack *extack)
{
	struct paxos_super *copies = vmalloc(PAXOS_SUPER_COPIES * sizeof(*copies));
	enum paxos_super_result result;
	unsigned int good, i;
	int err = -ENOMEM;

	supers->device = device;
	supers->block = vmalloc(sizeof(*supers->block));
	if (!copies || !supers->block)
		goto free;
	err = read_copies(device, copies);
	if (err) {
		NL_SET_ERR_MSG(extack, "cannot read the superblocks: see the kernel log");
		goto free;
	}
	result = paxos_super_choose(copies, device->size, &good, &supers->stale);
	err = check_not_reused(device, copies, extack) ?:
	      explain_choice(result, supers->stale, extack);
	if (err)
		goto free;
	supers->now = copies[good];
	for (i = 0; i < PAXOS_SUPER_COPIES; i++)
		if (!paxos_super_valid(&copies[i], paxos_super_offset(i, device->size)))
			supers->invalid |= 1u << i;
	vfree(copies);
	return 0;

free:
	vfree(supers->block);
	supers->block = NULL;
	vfree(copies);
	return err;
}

/**
 * paxos_supers_check() - check whether the node was started elsewhere from this device
 * @supers: superblocks that have been open since this node started
 *
 * Every startup increments the incarnation and records a random session tag, so comparing these
 * detects another startup.  After any error except -ENOMEM, all further updates fail, because
 * they could undo those of the other instance.
 *
 * Return: 0 if there was no other startup, -ESTALE if there was one or the superblocks are no
 * longer valid, -EMEDIUMTYPE if they hold a foreign signature, or another negative error if the
 * check could not be made.
 */
int paxos_supers_check(struct paxos_supers *supers)
{
	struct paxos_super *copies = vmalloc(PAXOS_SUPER_COPIES * sizeof(*copies));
	const struct paxos_super *ours = &supers->now, *found;
	unsigned int good;
	u32 stale;
	int err;

	if (!copies)
		return -ENOMEM;
	err = read_copies(supers->device, copies) ?: check_not_reused(supers->device, copies, NULL);
	if (err)
		goto free;
	err = -ESTALE;
	if (paxos_super_choose(copies, supers->device->size, &good, &stale) != PAXOS_SUPER_GOOD)
		goto free;
	found = &copies[good];
	if (found->incarnation == ours->incarnation &&
	    !memcmp(found->disk, ours->disk, sizeof(ours->disk)) &&
	    !memcmp(found->session_tag, ours->session_tag, sizeof(ours->session_tag)))
		err = 0;
free:
	vfree(copies);
	if (err && err != -ENOMEM)
		supers->error = err;
	return err;
}

void paxos_supers_close(struct paxos_supers *supers)
{
	vfree(supers->block);
}

/* Does @copy, from the place of copy @i, hold a foreign signature or belong to a new format? */
static bool is_taken_over(const struct paxos_supers *supers, const struct paxos_super *copy,
			  unsigned int i)
{
	if (paxos_super_valid(copy, paxos_super_offset(i, supers->device->size)))
		return memcmp(copy->disk, supers->now.disk, sizeof(copy->disk));
	return paxos_super_foreign(copy);
}

/*
 * The exclusive open stops neither fdisk nor another host, so check the copies again.
 * An unreadable copy counts as corrupt, and the update repairs it.
 */
static bool is_reused(struct paxos_supers *supers)
{
	struct paxos_device *device = supers->device;
	unsigned int i;

	for (i = 0; i < PAXOS_SUPER_COPIES; i++)
		if (!paxos_device_read(device, paxos_super_offset(i, device->size), supers->block,
				       sizeof(*supers->block)) &&
		    is_taken_over(supers, supers->block, i))
			return true;
	return false;
}

/* Write @super to each copy that is in @mask, one at a time. */
static int write_copies(struct paxos_supers *supers, const struct paxos_super *super, u32 mask)
{
	struct paxos_device *device = supers->device;
	unsigned int i;
	int err = 0;

	for (i = 0; i < PAXOS_SUPER_COPIES && !err; i++) {
		if (!(mask & (1u << i)))
			continue;
		*supers->block = *super;
		paxos_super_seal(supers->block, i, device->size);
		err = paxos_device_write(device, paxos_super_offset(i, device->size),
					 supers->block, sizeof(*supers->block),
					 REQ_PREFLUSH | REQ_FUA);
	}
	return err;
}

/**
 * paxos_supers_rewrite() - make the superblock that was read durable in all copies
 * @supers: open superblocks
 *
 * An invalid copy is written first, because a power cut may destroy the copy that is being written.
 * A copy that looks current may be old or torn behind a cache.  Those copies precede the old ones,
 * because a torn write cannot damage one that really is current.  The writes also flush the device.
 * Only the first call writes.
 *
 * Return: 0, or a negative error, after which all updates fail.
 */
int paxos_supers_rewrite(struct paxos_supers *supers)
{
	u32 old = supers->stale & ~supers->invalid;

	if (!supers->rewritten)
		supers->error = write_copies(supers, &supers->now, supers->invalid) ?:
				write_copies(supers, &supers->now, ~supers->stale) ?:
				write_copies(supers, &supers->now, old);
	supers->rewritten = true;
	return supers->error;
}

/**
 * paxos_supers_draft() - begin an update
 * @supers: open superblocks
 *
 * Return: a copy of the authoritative superblock, to be changed and then committed.
 */
struct paxos_super *paxos_supers_draft(struct paxos_supers *supers)
{
	supers->draft = supers->now;
	return &supers->draft;
}

/*
 * Other threads read single fields of @supers->now without a lock: with READ_ONCE() if the field
 * can change.  A structure assignment could tear those, and would also write the constant ones.
 */
static void adopt_draft(struct paxos_supers *supers)
{
	const u64 *draft = (const void *)&supers->draft;
	u64 *now = (void *)&supers->now;
	u32 i;

	for (i = 0; i < sizeof(supers->now) / sizeof(*now); i++)
		if (now[i] != draft[i])
			WRITE_ONCE(now[i], draft[i]);
}

/**
 * paxos_supers_commit() - write the draft
 * @supers: superblocks on which paxos_supers_draft() was called
 *
 * After an error the caller must not act on the draft.  All further updates fail too, because
 * some copies may already hold the draft.
 *
 * Return: 0 when the draft is durable in all four copies and has become authoritative, or a
 * negative error.
 */
int paxos_supers_commit(struct paxos_supers *supers)
{
	/*
	 * The first update is part of the startup, which has just read the copies.  Never store 0
	 * here: paxos_supers_check() may have failed during the reads.
	 */
	if (!supers->error && supers->updated && is_reused(supers))
		supers->error = -EMEDIUMTYPE;
	if (supers->error || paxos_supers_rewrite(supers))
		return supers->error;

	supers->updated = true;
	supers->draft.sequence = cpu_to_le64(le64_to_cpu(supers->now.sequence) + 1);
	supers->error = write_copies(supers, &supers->now, supers->suspect) ?:
			write_copies(supers, &supers->draft, ~0u);
	supers->suspect = 0;
	if (!supers->error)
		adopt_draft(supers);
	return supers->error;
}

/**
 * paxos_supers_test_read() - choose the copy that a disk test may rewrite
 * @supers: superblocks of a node that has started
 * @copy: receives the mask of that copy
 *
 * A power cut may destroy the copy that is being written, so the other three must be intact.  If
 * all are, the choice is copy 0, with which an update begins too.  Nothing may be written if
 * something else seems to use the device.
 *
 * Return: 0, the device's error if more than one copy is unreadable, or -EMEDIUMTYPE if nothing may
 * be written.  The node could then not restart from this disk.
 */
int paxos_supers_test_read(struct paxos_supers *supers, u32 *copy)
{
	const struct paxos_super *ours = &supers->now, *found = supers->block;
	u32 bad = supers->suspect, unreadable = 0, i;
	u64 offset;
	int err;

	for (i = 0; i < PAXOS_SUPER_COPIES; i++) {
		offset = paxos_super_offset(i, supers->device->size);
		err = paxos_device_read(supers->device, offset, supers->block, sizeof(*found));
		if (err && ++unreadable > 1)
			return err;
		if (!err && is_taken_over(supers, found, i))
			return -EMEDIUMTYPE;
		if (err || !paxos_super_valid(found, offset))
			bad |= 1u << i;
		else if (found->sequence != ours->sequence ||
			 memcmp(found->session_tag, ours->session_tag, sizeof(ours->session_tag)))
			return -EMEDIUMTYPE;
	}
	*copy = bad ?: 1;
	return bad & (bad - 1) ? -EMEDIUMTYPE : 0;
}

/* Rewrite @copy.  After a failure it counts as invalid, even if a cache shows it as intact. */
int paxos_supers_test_write(struct paxos_supers *supers, u32 copy)
{
	int err = write_copies(supers, &supers->now, copy);

	supers->suspect = err ? copy : supers->suspect & ~copy;
	return err;
}
