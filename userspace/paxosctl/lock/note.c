// SPDX-License-Identifier: GPL-2.0
/*
 * Notes are how the paxosctl processes of a lock group inform each other.  A note is named
 * LOCK~KEYWORD, or LOCK~to.NODE for a move, and vanishes with its process.  Notes affect only who
 * queues and who stops voluntarily, so exclusion does not depend on them.
 *
 * A move works as follows.  The waiters ahead of the target queue again, and the target accepts.
 * Once the target is next and has accepted, the holder stops its command.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "../cli/args.h"
#include "note.h"
#include "../application/table.h"

static const struct {
	const char *keyword, *text;
} kinds[NOTE_KINDS] = {
	[NOTE_MOVABLE] = { "movable", NULL },
	[NOTE_MOVE] = { "to.", NULL },
	[NOTE_ACCEPT] = { "accept", NULL },
	[NOTE_STANDBY] = { "standby", "on standby" },
	[NOTE_ADDRESS] = { "address", "link down" },
	[NOTE_CHECK] = { "check", "check failed" },
	[NOTE_BACKOFF] = { "backoff", "backing off" },
};

const char *note_keyword(enum note_kind kind)
{
	return kinds[kind].keyword;
}

const char *note_text(enum note_kind kind)
{
	return kinds[kind].text;
}

int note_post(const char *group, const char *lock, enum note_kind kind, uint16_t target)
{
	struct paxos_lock_acquire post = { .flags = PAXOS_LOCK_POST };
	int fd, device;

	if (strlen(lock) > NOTE_LOCK_NAME_MAX)
		return -ENAMETOOLONG;
	/* With a precision of 0, the number 0 prints nothing. */
	snprintf(post.name, sizeof(post.name), "%s~%s%.0u", lock, kinds[kind].keyword, target);
	device = lock_device_call(PAXOS_LOCK_SELECT, group);
	if (device < 0)
		return device;
	fd = ioctl(device, PAXOS_LOCK_ACQUIRE, &post);
	if (fd < 0)
		fd = -errno;
	close(device);
	return fd;
}

bool note_parse(const struct paxos_lock_detail *row, struct note *note)
{
	const char *name = row->entry.name, *suffix = strrchr(name, '~');

	if (!(row->entry.flags & PAXOS_LOCK_NOTE) || !suffix)
		return false;
	*note = (struct note) { 0 };
	memcpy(note->lock, name, suffix++ - name);
	for (note->kind = NOTE_NONE + 1; note->kind < NOTE_KINDS; note->kind++) {
		const char *keyword = kinds[note->kind].keyword;
		size_t length = strlen(keyword);

		if (!strncmp(suffix, keyword, length))
			return note->kind == NOTE_MOVE ?
			       parse_node(suffix + length, &note->target) : !suffix[length];
	}
	return false;
}

bool note_exists(const struct lock_queue *queue, const char *lock, enum note_kind kind,
		 uint16_t node, uint64_t after)
{
	struct note note;

	for (const struct paxos_lock_detail *row = queue->row; row < lock_queue_end(queue); row++)
		if (row->entry.node == node && row->entry.token > after && note_parse(row, &note) &&
		    note.kind == kind && !strcmp(note.lock, lock))
			return true;
	return false;
}

enum note_kind note_absence(const struct lock_queue *queue, const char *lock, uint16_t node)
{
	for (enum note_kind kind = NOTE_STANDBY; kind < NOTE_KINDS; kind++)
		if (note_exists(queue, lock, kind, node, 0))
			return kind;
	return NOTE_NONE;
}

const struct paxos_lock_detail *note_move_target(const struct lock_queue *queue, const char *lock,
						 bool *accepted)
{
	const struct paxos_lock_detail *target;
	struct note note;

	for (const struct paxos_lock_detail *row = queue->row; row < lock_queue_end(queue); row++) {
		if (!(row->entry.flags & PAXOS_LOCK_ADMIN) || !note_parse(row, &note) ||
		    note.kind != NOTE_MOVE || strcmp(note.lock, lock))
			continue;
		target = lock_queue_find(queue, lock, note.target, 0);
		/* A move does not apply to later requests, or it could cause a fail-back. */
		if (!target || target->entry.token > row->entry.token ||
		    target->entry.flags & (PAXOS_LOCK_FIRST | PAXOS_LOCK_CHALLENGED))
			continue;
		*accepted = note_exists(queue, lock, NOTE_ACCEPT, note.target, row->entry.token);
		return target;
	}
	return NULL;
}
