/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * Values on their way into the log.  Small values share an entry, and a long one is split into
 * parts.  The outbox remembers which request belongs to each value.
 */
#ifndef PAXOS_LIB_OUTBOX_H
#define PAXOS_LIB_OUTBOX_H

#include "entry.h"
#include "session.h"

/* The values that are applied together. */
struct sent {
	struct sent *next;
	enum entry_kind kind;
	uint64_t queued_us;
	uint64_t number;	/* of its first proposal; 0 until that is made */
	uint64_t after;		/* all of them are chosen after this slot; valid with @number */
	uint32_t parts;		/* proposals in all; valid with @number */
	uint32_t proposed;
	unsigned char *data;	/* room for a head, then the values; NULL once it is proposed */
	unsigned char *kept;	/* the data of a proposed long value that may be repeated */
	bool repeated;
	size_t size;		/* of the values, with their lengths */
	size_t room;
	unsigned int count;
	void **request;		/* one for each value */
};

struct outbox {
	/* The owner sets these, zeroes the rest, and calls outbox_open(). */
	struct session *session;
	const struct entry_format *format;
	uint64_t timeout_us;	/* without progress */
	/* -ETIMEDOUT: the outcome is unknown.  Otherwise the value is never applied. */
	void (*failed)(void *context, void *request, int error, const char *why);
	void *context;
	int64_t (*clock_ms)(void);	/* optional: replaces the wall clock in timestamps */
	bool repeats;		/* the owner calls outbox_dropped(), so long values need no limit */

	uint64_t chosen;	/* optional: a slot that the owner knows to be chosen */
	uint64_t origin;
	uint64_t numbers;
	uint64_t progress_us;	/* when an own entry was last delivered */
	size_t bytes;		/* in all pending values */
	struct sent *first, *last;
};

int outbox_open(struct outbox *outbox);
/* Frees the pending values without reporting them. */
void outbox_close(struct outbox *outbox);

/* Copies @value.  Fails with -EMSGSIZE or -ENOMEM. */
int outbox_add(struct outbox *outbox, enum entry_kind kind, const void *value, size_t size,
	       void *request);
/* Proposes as much as the session has room for.  It does not call failed(). */
void outbox_flush(struct outbox *outbox);
/* Proposes a copy of a whole entry that has no values.  Returns its number, or 0: try later. */
uint64_t outbox_propose(struct outbox *outbox, const void *entry, size_t size,
			uint64_t deadline_us);

/* Extends the timeouts of the pending values by @us, or restarts them if that is less. */
void outbox_postpone(struct outbox *outbox, uint64_t us);

/* Fails the values that are not fully proposed: all, or only those past their timeout. */
void outbox_refuse_unsent(struct outbox *outbox, bool all, int error, const char *why);
/* Reports every proposed value as unknown, because slots will be skipped. */
void outbox_abandon(struct outbox *outbox, const char *why);
/* Fails the values of proposal @number.  For session_events.failed. */
void outbox_fail(struct outbox *outbox, uint64_t number, int error, const char *why);

/* For readers of the log. */
void outbox_delivered(struct outbox *outbox, uint64_t number);
/* Every host has dropped the parts of this value.  It is queued again, or it fails. */
void outbox_dropped(struct outbox *outbox, uint64_t number);
const struct sent *outbox_find(const struct outbox *outbox, uint64_t number);
struct sent *outbox_take(struct outbox *outbox, uint64_t number);
void sent_free(struct sent *sent);

#endif
