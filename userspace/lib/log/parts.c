// SPDX-License-Identifier: LGPL-2.1-only
/*
 * The parts of a long value are delivered in any order, with other entries between them.  If their
 * proposer dies, the rest never arrives.  They therefore expire, and age is counted in slots so
 * that every host drops them at the same point.
 */
#include <errno.h>
#include <stdlib.h>

#include "parts.h"

#define PARTS_SLOTS 65536	/* between two parts of a value */

static void remove_at(struct parts *parts, struct unfinished **at)
{
	struct unfinished *value = *at;

	*at = value->next;
	parts->count--;
	for (uint32_t i = 0; i < value->count; i++)
		free(value->part[i].data);
	free(value);
}

void parts_clear(struct parts *parts)
{
	while (parts->first)
		remove_at(parts, &parts->first);
}

struct unfinished *parts_add(struct parts *parts, uint64_t origin, uint64_t number, uint64_t slot,
			     uint32_t count)
{
	struct unfinished *value = calloc(1, sizeof(*value) + (size_t)count * sizeof(struct part));

	if (!value)
		return NULL;
	value->next = parts->first;
	value->origin = origin;
	value->number = number;
	value->slot = slot;
	value->count = count;
	value->missing = count;
	parts->first = value;
	parts->count++;
	return value;
}

bool parts_put(struct unfinished *value, uint32_t index, const void *data, size_t size)
{
	struct part *part = &value->part[index];

	if (!size || part->data)
		return true;
	part->data = malloc(size);
	if (!part->data)
		return false;
	memcpy(part->data, data, size);
	part->size = size;
	value->missing--;
	return true;
}

static int join(const struct unfinished *value, struct part *whole)
{
	unsigned char *at;

	whole->size = 0;
	for (uint32_t i = 0; i < value->count; i++)
		whole->size += value->part[i].size;
	whole->data = malloc(whole->size);
	if (!whole->data)
		return -ENOMEM;
	at = whole->data;
	for (uint32_t i = 0; i < value->count; i++)
		at = write_bytes(at, value->part[i].data, value->part[i].size);
	return 0;
}

int parts_take(struct parts *parts, uint64_t slot, const struct entry_head *head,
	       const struct reader *data, struct part *whole)
{
	uint64_t number = head->number - head->part;
	struct unfinished **at = &parts->first;
	int error;

	while (*at && ((*at)->origin != head->origin || (*at)->number != number))
		at = &(*at)->next;
	if (!*at) {
		if (!parts_add(parts, head->origin, number, slot, head->count))
			return -ENOMEM;
		at = &parts->first;
	}
	if ((*at)->count != head->count || (*at)->part[head->part].data)
		return 0;
	if (!parts_put(*at, head->part, data->at, data->left))
		return -ENOMEM;
	(*at)->slot = slot;
	if ((*at)->missing)
		return 0;
	error = join(*at, whole);
	remove_at(parts, at);
	return error;
}

bool parts_drop(struct parts *parts, const struct entry_format *format, uint64_t slot,
		uint64_t *origin, uint64_t *number)
{
	struct unfinished **oldest = &parts->first;

	if (!*oldest)
		return false;
	/* No two values have the same slot, so the order of the list does not matter. */
	for (struct unfinished **at = oldest; *at; at = &(*at)->next)
		if ((*at)->slot < (*oldest)->slot)
			oldest = at;
	if (slot - (*oldest)->slot <= PARTS_SLOTS &&
	    (!format->unfinished_max || parts->count <= format->unfinished_max))
		return false;
	*origin = (*oldest)->origin;
	*number = (*oldest)->number;
	remove_at(parts, oldest);
	return true;
}
