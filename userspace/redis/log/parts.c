// SPDX-License-Identifier: GPL-2.0
/*
 * Operations that are longer than a slot come in parts, in any order, with others between them.
 *
 * If their host dies in the middle the rest never comes.  So parts are dropped when none came for
 * PARTS_SLOTS slots: by slots and not by time, so that every host does it at the same place.
 */
#include <stdlib.h>
#include <string.h>

#include "../server/host.h"
#include "outbox.h"
#include "parts.h"
#include "run.h"

#define PARTS_MAX 65536		/* of one operation: 2 GiB */
#define PARTS_SLOTS 65536	/* between two of them */

struct whole {
	uint64_t origin;
	uint64_t number;	/* of the first part */
	uint64_t slot;		/* of the newest */
	uint32_t count;
	uint32_t missing;
	struct bytes *part;
	struct whole *next;
};

static struct whole *wholes;

static void free_whole(struct whole *whole)
{
	for (uint32_t i = 0; i < whole->count; i++)
		bytes_free(&whole->part[i]);
	free(whole->part);
	free(whole);
}

void parts_drop_old(void)
{
	struct whole **at = &wholes, *whole;

	while ((whole = *at)) {
		if (run.slot - whole->slot <= PARTS_SLOTS) {
			at = &whole->next;
			continue;
		}
		*at = whole->next;
		outbox_dropped(whole->origin, whole->number,
			       "the command's fragments took too long to commit");
		free_whole(whole);
	}
}

static struct whole *add_whole(uint64_t origin, uint64_t number, uint32_t count)
{
	struct whole *whole = must(calloc(1, sizeof(*whole)));

	whole->origin = origin;
	whole->number = number;
	whole->count = count;
	whole->missing = count;
	whole->part = must(calloc(count, sizeof(*whole->part)));
	whole->next = wholes;
	wholes = whole;
	return whole;
}

static struct whole *whole_of(const struct entry_head *head)
{
	uint64_t number = head->number - head->part;
	struct whole *whole = wholes;

	while (whole && (whole->origin != head->origin || whole->number != number))
		whole = whole->next;
	return whole ? whole : add_whole(head->origin, number, head->count);
}

static void join(struct whole *whole, struct bytes *all)
{
	struct whole **at = &wholes;

	for (uint32_t i = 0; i < whole->count; i++)
		bytes_put(all, whole->part[i].at, whole->part[i].size);
	while (*at != whole)
		at = &(*at)->next;
	*at = whole->next;
	free_whole(whole);
}

bool parts_take(const struct entry_head *head, struct reader *reader, struct bytes *all)
{
	struct whole *whole;

	if (head->count > PARTS_MAX || !reader->left)
		return false;
	whole = whole_of(head);
	if (whole->count != head->count || whole->part[head->part].size)
		return false;
	bytes_put(&whole->part[head->part], reader->at, reader->left);
	whole->slot = run.slot;
	if (--whole->missing)
		return false;
	join(whole, all);
	return true;
}

static void save_whole(struct redis_io *io, const struct whole *whole)
{
	redis.save_unsigned(io, whole->origin);
	redis.save_unsigned(io, whole->number);
	redis.save_unsigned(io, whole->slot);
	redis.save_unsigned(io, whole->count);
	for (uint32_t i = 0; i < whole->count; i++)
		redis.save_text(io, (const char *)whole->part[i].at, whole->part[i].size);
}

void parts_save(struct redis_io *io)
{
	unsigned int count = 0;

	for (struct whole *whole = wholes; whole; whole = whole->next)
		count++;
	redis.save_unsigned(io, count);
	for (struct whole *whole = wholes; whole; whole = whole->next)
		save_whole(io, whole);
}

static void load_whole(struct redis_io *io)
{
	uint64_t origin = redis.load_unsigned(io), number = redis.load_unsigned(io);
	uint64_t slot = redis.load_unsigned(io);
	struct whole *whole = add_whole(origin, number, redis.load_unsigned(io));

	whole->slot = slot;
	for (uint32_t i = 0; i < whole->count; i++) {
		size_t size;
		char *text = redis.load_text(io, &size);

		bytes_put(&whole->part[i], text, size);
		if (size)
			whole->missing--;
		redis.free(text);
	}
}

void parts_load(struct redis_io *io)
{
	while (wholes) {
		struct whole *whole = wholes;

		wholes = whole->next;
		free_whole(whole);
	}
	for (uint64_t count = redis.load_unsigned(io); count; count--)
		load_whole(io);
}
