// SPDX-License-Identifier: LGPL-2.1-only
/*
 * From values to proposals.
 *
 * Values are appended to the last batch until it is full or proposed.  A batch is proposed as soon
 * as the session has room, so a single caller does not wait and many callers share a slot.
 *
 * Hosts drop a long value if too many are unfinished.  Parts are normally chosen in order, but a
 * change of leader can shuffle a whole window of them.  So an outbox has only a few long values in
 * flight, unless it can propose a dropped one again.
 */
#include <errno.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>

#include "../clock.h"
#include "outbox.h"

#define LONG_VALUES_MAX 8	/* in flight, when one that cannot be repeated begins */

int outbox_open(struct outbox *outbox)
{
	if (getrandom(&outbox->origin, sizeof(outbox->origin), 0) != sizeof(outbox->origin))
		return -errno;
	return 0;
}

void sent_free(struct sent *sent)
{
	if (!sent)
		return;
	free(sent->data);
	free(sent->kept);
	free(sent->request);
	free(sent);
}

/* Removes the batch after @previous, or the first if that is NULL. */
static struct sent *remove_after(struct outbox *outbox, struct sent *previous)
{
	struct sent **at = previous ? &previous->next : &outbox->first, *sent = *at;

	*at = sent->next;
	if (outbox->last == sent)
		outbox->last = previous;
	outbox->bytes -= sent->size - sent->count * sizeof(uint32_t);
	if (sent->number)
		session_forget(outbox->session, sent->number, sent->number + sent->parts - 1);
	return sent;
}

void outbox_close(struct outbox *outbox)
{
	while (outbox->first)
		sent_free(remove_after(outbox, NULL));
}

static int make_room(struct sent *sent, size_t size)
{
	if (sent->size + size > sent->room) {
		size_t room = sent->size + size;
		void *data;

		if (sent->count)
			room = 4 * room < ENTRY_ROOM ? 4 * room : ENTRY_ROOM;
		data = realloc(sent->data, ENTRY_HEAD_BYTES + room);
		if (!data)
			return -ENOMEM;
		sent->data = data;
		sent->room = room;
	}
	/* The array doubles whenever the count is a power of two. */
	if (!(sent->count & (sent->count - 1))) {
		void *request = realloc(sent->request, (2 * sent->count + 1) * sizeof(void *));

		if (!request)
			return -ENOMEM;
		sent->request = request;
	}
	return 0;
}

/* The values of a batch time out together, so they have to be of about the same age. */
static bool can_share(const struct outbox *outbox, enum entry_kind kind, size_t size)
{
	const struct sent *sent = outbox->last;

	return sent && !sent->number && kind == ENTRY_BATCH && sent->kind == ENTRY_BATCH &&
	       sent->size + size <= ENTRY_ROOM &&
	       now_us() - sent->queued_us < outbox->timeout_us / 16;
}

static void append(struct outbox *outbox, struct sent *sent)
{
	sent->queued_us = now_us();
	*(outbox->last ? &outbox->last->next : &outbox->first) = sent;
	outbox->last = sent;
}

static struct sent *add_batch(struct outbox *outbox, enum entry_kind kind, size_t size)
{
	struct sent *sent = calloc(1, sizeof(*sent));

	if (!sent || make_room(sent, size)) {
		sent_free(sent);
		return NULL;
	}
	sent->kind = kind;
	append(outbox, sent);
	return sent;
}

int outbox_add(struct outbox *outbox, enum entry_kind kind, const void *value, size_t size,
	       void *request)
{
	size_t block = sizeof(uint32_t) + size;
	struct sent *sent = outbox->last;

	if (size > (size_t)outbox->format->parts_max * ENTRY_ROOM - sizeof(uint32_t))
		return -EMSGSIZE;
	if (!can_share(outbox, kind, block))
		sent = add_batch(outbox, kind, block);
	else if (make_room(sent, block))
		sent = NULL;
	if (!sent)
		return -ENOMEM;
	write_bytes(write_u32(sent->data + ENTRY_HEAD_BYTES + sent->size, size), value, size);
	sent->size += block;
	sent->request[sent->count++] = request;
	outbox->bytes += size;
	return 0;
}

static uint64_t deadline_of(const struct outbox *outbox, const struct sent *sent)
{
	uint64_t since = sent->queued_us > outbox->progress_us ? sent->queued_us :
								 outbox->progress_us;

	return since + outbox->timeout_us;
}

static int64_t wall_clock_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return now.tv_sec * 1000ll + now.tv_nsec / 1000000;
}

static bool can_repeat(const struct outbox *outbox, const struct sent *sent)
{
	return outbox->repeats && !sent->repeated;
}

/* Proposes the batch, or its next part.  False if that has to wait. */
static bool propose_next(struct outbox *outbox, struct sent *sent)
{
	uint32_t parts = (sent->size + ENTRY_ROOM - 1) / ENTRY_ROOM;
	uint64_t first = sent->number ?: outbox->numbers + 1;
	size_t offset = (size_t)sent->proposed * ENTRY_ROOM;
	size_t size = sent->size - offset < ENTRY_ROOM ? sent->size - offset : ENTRY_ROOM;
	struct entry_head head = {
		.kind = parts > 1 ? ENTRY_PART : sent->kind,
		.origin = outbox->origin,
		.number = first + sent->proposed,
		.count = parts > 1 ? parts : sent->count,
		.part = sent->proposed,
	};
	bool full = sent->next || sent->size > ENTRY_ROOM / 2;
	unsigned char *value = sent->data;

	if (!session_make_room(outbox->session, full))
		return false;
	if (parts > 1) {
		value = malloc(ENTRY_HEAD_BYTES + size);
		if (!value)
			return false;
		write_bytes(value + ENTRY_HEAD_BYTES, sent->data + ENTRY_HEAD_BYTES + offset, size);
	}
	head.clock_ms = outbox->clock_ms ? outbox->clock_ms() : wall_clock_ms();
	entry_write_head(value, outbox->format, &head);
	if (!sent->number)
		sent->after = outbox->chosen;
	sent->number = first;
	sent->parts = parts;
	outbox->numbers = first + parts - 1;
	if (++sent->proposed == parts) {
		if (parts > 1 && can_repeat(outbox, sent))
			sent->kept = sent->data;
		else if (parts > 1)
			free(sent->data);
		sent->data = NULL;
	}
	session_propose(outbox->session, head.number, value, ENTRY_HEAD_BYTES + size, full,
			deadline_of(outbox, sent));
	return true;
}

void outbox_flush(struct outbox *outbox)
{
	unsigned int long_values = 0;

	for (struct sent *sent = outbox->first; sent; sent = sent->next) {
		if (sent->size > ENTRY_ROOM && ++long_values > LONG_VALUES_MAX && !sent->number &&
		    outbox->format->unfinished_max && !can_repeat(outbox, sent))
			return;
		while (sent->data)
			if (!propose_next(outbox, sent))
				return;
	}
}

uint64_t outbox_propose(struct outbox *outbox, const void *entry, size_t size,
			uint64_t deadline_us)
{
	void *copy;

	/* Numbers must increase, and a long value has reserved those of its remaining parts. */
	if ((outbox->first && outbox->first->number) || !session_make_room(outbox->session, false))
		return 0;
	copy = malloc(size);
	if (!copy)
		return 0;
	write_bytes(copy, entry, size);
	session_propose(outbox->session, ++outbox->numbers, copy, size, false, deadline_us);
	return outbox->numbers;
}

void outbox_postpone(struct outbox *outbox, uint64_t us)
{
	uint64_t now = now_us();

	outbox->progress_us = postponed(outbox->progress_us, us, now);
	for (struct sent *sent = outbox->first; sent; sent = sent->next)
		sent->queued_us = postponed(sent->queued_us, us, now);
	session_postpone(outbox->session, us, now + outbox->timeout_us);
}

static void report(struct outbox *outbox, struct sent *sent, int error, const char *why)
{
	for (unsigned int i = 0; i < sent->count; i++)
		outbox->failed(outbox->context, sent->request[i], error, why);
	sent_free(sent);
}

/* The callbacks may add values, so the batches are removed before any is reported. */
static void report_all(struct outbox *outbox, struct sent *list, int error, const char *why)
{
	while (list) {
		struct sent *next = list->next;

		report(outbox, list, error, why);
		list = next;
	}
}

void outbox_refuse_unsent(struct outbox *outbox, bool all, int error, const char *why)
{
	struct sent *previous = NULL, *sent = outbox->first, *list = NULL, **end = &list;
	uint64_t now = now_us();

	/* A value with a part that was never proposed cannot be applied. */
	for (; sent && !sent->data; sent = sent->next)
		previous = sent;
	while (sent && (all || now >= deadline_of(outbox, sent))) {
		sent = sent->next;
		*end = remove_after(outbox, previous);
		end = &(*end)->next;
	}
	*end = NULL;
	report_all(outbox, list, error, why);
}

void outbox_abandon(struct outbox *outbox, const char *why)
{
	struct sent *list = NULL, **end = &list;

	while (outbox->first && outbox->first->number) {
		*end = remove_after(outbox, NULL);
		end = &(*end)->next;
	}
	*end = NULL;
	report_all(outbox, list, -ETIMEDOUT, why);
}

static bool has_number(const struct sent *sent, uint64_t number)
{
	return number >= sent->number && number - sent->number < sent->parts;
}

const struct sent *outbox_find(const struct outbox *outbox, uint64_t number)
{
	for (const struct sent *sent = outbox->first; sent && sent->number; sent = sent->next)
		if (has_number(sent, number))
			return sent;
	return NULL;
}

struct sent *outbox_take(struct outbox *outbox, uint64_t number)
{
	struct sent *previous = NULL;

	for (struct sent *sent = outbox->first; sent && sent->number; sent = sent->next) {
		if (has_number(sent, number))
			return remove_after(outbox, previous);
		previous = sent;
	}
	return NULL;
}

void outbox_fail(struct outbox *outbox, uint64_t number, int error, const char *why)
{
	struct sent *sent = outbox_take(outbox, number);

	if (sent)
		report(outbox, sent, error, why);
}

/* A part that was dropped is never delivered again, so the old numbers cannot form a value. */
void outbox_dropped(struct outbox *outbox, uint64_t number)
{
	struct sent *sent = outbox_take(outbox, number);

	if (!sent)
		return;
	if (!can_repeat(outbox, sent)) {
		report(outbox, sent, -ENOBUFS, "the value's fragments took too long to commit");
		return;
	}
	sent->data = sent->data ?: sent->kept;
	sent->kept = NULL;
	sent->next = NULL;
	sent->number = 0;
	sent->proposed = 0;
	sent->repeated = true;
	outbox->bytes += sent->size - sizeof(uint32_t);
	append(outbox, sent);
}

void outbox_delivered(struct outbox *outbox, uint64_t number)
{
	session_delivered(outbox->session, number);
	/* Only values that are still waiting need the time. */
	if (outbox->last && outbox->last->data)
		outbox->progress_us = now_us();
}
