// SPDX-License-Identifier: GPL-2.0
/*
 * From operations to values.
 *
 * One value is filled at a time.  It is proposed as soon as there is room, so a single client does
 * not wait, and many clients share a value.  An operation that is too long for a slot is a value of
 * its own, in parts; it takes place where the last of them is learned.
 */
#include <linux/paxos.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "../server/host.h"
#include "../server/clock.h"
#include "../snapshot/guard.h"
#include "entry.h"
#include "log.h"
#include "outbox.h"

#define ROOM (PAXOS_VALUE_MAX - ENTRY_HEAD_BYTES)	/* for operations, in a slot */

static uint64_t origin, numbers;
/* Those with a number were proposed; then come some that are full, and one that is filled. */
static struct sent *first, **end = &first, *filled;

void outbox_open(void)
{
	if (getrandom(&origin, sizeof(origin), 0) != sizeof(origin))
		abort();
}

static struct sent *new_value(void)
{
	struct sent *sent = must(calloc(1, sizeof(*sent)));

	*end = sent;
	end = &sent->next;
	return sent;
}

static void add_client(struct sent *sent, struct client *client)
{
	/* Doubled whenever it is full: then its length is a power of two. */
	if (!(sent->count & (sent->count - 1)))
		sent->clients = must(realloc(sent->clients, (2 * sent->count + 1) *
							    sizeof(*sent->clients)));
	sent->clients[sent->count++] = client;
}

void outbox_add(struct client *client, struct bytes *operation)
{
	if (!filled || filled->bytes.size + sizeof(uint32_t) + operation->size > ROOM)
		filled = new_value();
	add_client(filled, client);
	bytes_put_block(&filled->bytes, operation->at, operation->size);
	bytes_free(operation);
}

static void propose(struct sent *sent, enum entry_kind kind, unsigned int part,
		    const unsigned char *at, size_t size)
{
	const struct entry_head head = {
		.kind = kind,
		.origin = origin,
		.number = ++numbers,
		.clock_ms = clock_wall_ms(),
		.count = kind == ENTRY_PART ? sent->parts : sent->count,
		.part = part,
	};
	struct bytes value = { 0 };

	entry_put_head(&value, &head);
	bytes_put(&value, at, size);
	log_propose(head.number, &value);
}

static void post(struct sent *sent)
{
	sent->parts = (sent->bytes.size + ROOM - 1) / ROOM;
	sent->number = numbers + 1;
	if (sent->parts == 1)
		propose(sent, ENTRY_OPERATIONS, 0, sent->bytes.at, sent->bytes.size);
	for (unsigned int i = 0; sent->parts > 1 && i < sent->parts; i++) {
		size_t at = (size_t)i * ROOM, left = sent->bytes.size - at;

		propose(sent, ENTRY_PART, i, sent->bytes.at + at, left < ROOM ? left : ROOM);
	}
	bytes_free(&sent->bytes);
}

static void refuse(struct sent *sent, const char *why)
{
	char text[256];

	snprintf(text, sizeof(text), "TRYAGAIN nothing was changed: %s", why);
	for (unsigned int i = 0; i < sent->count; i++)
		client_refuse(sent->clients[i], text);
	outbox_free(sent);
}

static void refuse_unproposed(const char *why)
{
	struct sent *sent, *next;

	for (end = &first; *end && (*end)->number; end = &(*end)->next)
		;
	sent = *end;
	*end = NULL;
	filled = NULL;
	for (; sent; sent = next) {
		next = sent->next;
		refuse(sent, why);
	}
}

void outbox_flush(void)
{
	if (guard_reason()) {
		if (guard_overdue())
			refuse_unproposed(guard_reason());
		return;
	}
	for (struct sent *sent = first; sent && log_has_room(); sent = sent->next) {
		if (sent->number)
			continue;
		if (sent == filled)
			filled = NULL;
		post(sent);
	}
}

/* Takes it out of the list. */
static struct sent *take(uint64_t number)
{
	for (struct sent **at = &first, *sent; (sent = *at) && sent->number; at = &sent->next) {
		if (number < sent->number || number >= sent->number + sent->parts)
			continue;
		*at = sent->next;
		if (!*at)
			end = at;
		return sent;
	}
	return NULL;
}

void outbox_learned(uint64_t from, uint64_t number)
{
	if (from == origin)
		log_chosen(number);
}

struct sent *outbox_take(uint64_t from, uint64_t number)
{
	return from == origin ? take(number) : NULL;
}

struct client *outbox_client(const struct sent *sent, uint32_t at)
{
	return sent && at < sent->count ? sent->clients[at] : NULL;
}

void outbox_free(struct sent *sent)
{
	bytes_free(&sent->bytes);
	free(sent->clients);
	free(sent);
}

void outbox_refused(uint64_t number, const char *why)
{
	struct sent *sent = take(number);

	if (sent)
		refuse(sent, why);
}

void outbox_dropped(uint64_t from, uint64_t number, const char *why)
{
	if (from == origin)
		outbox_refused(number, why);
}

void outbox_unknown(uint64_t number)
{
	struct sent *sent = take(number);

	if (!sent)
		return;
	for (unsigned int i = 0; i < sent->count; i++)
		client_close(sent->clients[i]);
	outbox_free(sent);
}

void outbox_all_unknown(void)
{
	while (first && first->number)
		outbox_unknown(first->number);
}
