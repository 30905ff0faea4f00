/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_NOTE_H
#define PAXOSCTL_LOCK_NOTE_H

#include "../application/queue.h"

/* The longest lock name that leaves room for any note's suffix. */
#define NOTE_LOCK_NAME_MAX 45

enum note_kind {
	NOTE_NONE,
	NOTE_MOVABLE,	/* the node's request obeys moves and standby */
	NOTE_MOVE,	/* an administrator wants the lock on another node */
	NOTE_ACCEPT,	/* that node is alive, and ready to take it */
	/* Why the node is not queueing. */
	NOTE_STANDBY,
	NOTE_ADDRESS,
	NOTE_CHECK,
	NOTE_BACKOFF,
	NOTE_KINDS,
};

struct note {
	char lock[PAXOS_LOCK_NAME_MAX + 1];
	enum note_kind kind;
	uint16_t target;	/* of NOTE_MOVE */
};

static inline bool note_is_absence(enum note_kind kind)
{
	return kind >= NOTE_STANDBY;
}

/* A kind as a keyword, and as an explanation of an absence. */
const char *note_keyword(enum note_kind kind);
const char *note_text(enum note_kind kind);

/* Returns a descriptor that keeps the note in the table, or a negative errno. */
int note_post(const char *group, const char *lock, enum note_kind kind, uint16_t target);
/* Returns false if @row is not a note that this program knows. */
bool note_parse(const struct paxos_lock_detail *row, struct note *note);
/* Has @node posted such a note after the slot @after? */
bool note_exists(const struct lock_queue *queue, const char *lock, enum note_kind kind,
		 uint16_t node, uint64_t after);
/* Why @node is not queueing for @lock, or NOTE_NONE if it has not said so. */
enum note_kind note_absence(const struct lock_queue *queue, const char *lock, uint16_t node);

/* Returns the waiter to which @lock is being moved, or NULL.  *@accepted: it has answered. */
const struct paxos_lock_detail *note_move_target(const struct lock_queue *queue, const char *lock,
						 bool *accepted);

#endif
