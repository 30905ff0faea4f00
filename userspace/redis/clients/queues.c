// SPDX-License-Identifier: GPL-2.0
/*
 * Queues of those who wait for keys, found by the key.
 */
#include <stdlib.h>

#include "../server/host.h"
#include "changes.h"
#include "queues.h"

#define BUCKETS 16384		/* more than a server has clients, as a rule */

static struct queue *table[BUCKETS];
static struct queue *changed;
static size_t count;

static struct queue **bucket_of(int database, const struct redis_string *name)
{
	return &table[changes_place(database, name) % BUCKETS];
}

static bool is_same(struct redis_string *a, struct redis_string *b)
{
	return a && b ? !redis.compare(a, b) : a == b;
}

struct queue *queue_of(int database, enum redis_key_type type, struct redis_string *name,
		       struct redis_string *group)
{
	struct queue **bucket = bucket_of(database, name), *queue = *bucket;

	while (queue && (queue->database != database || queue->type != type ||
			 !is_same(queue->name, name) || !is_same(queue->group, group)))
		queue = queue->next;
	if (queue)
		return queue;
	queue = must(calloc(1, sizeof(*queue)));
	queue->database = database;
	queue->type = type;
	queue->name = redis.string_copy(NULL, name);
	queue->group = group ? redis.string_copy(NULL, group) : NULL;
	queue->next = *bucket;
	*bucket = queue;
	count++;
	return queue;
}

/*
 * Who tried for nothing comes back to its place, which most often is behind the one that came back
 * before.
 */
void queue_put(struct place *place)
{
	struct queue *queue = place->queue;
	struct place *before = queue->back, *after;

	while (before && before->number > place->number)
		before = before->previous;
	after = before ? before->next : queue->first;
	while (after && after->number < place->number) {
		before = after;
		after = after->next;
	}
	place->previous = before;
	place->next = after;
	*(before ? &before->next : &queue->first) = place;
	if (after)
		after->previous = place;
	queue->back = place;
}

void queue_remove(struct place *place)
{
	struct queue *queue = place->queue;

	*(place->previous ? &place->previous->next : &queue->first) = place->next;
	if (place->next)
		place->next->previous = place->previous;
	if (queue->back == place)
		queue->back = place->previous;
}

void queue_has_changed(struct queue *queue)
{
	if (queue->changed)
		return;
	queue->changed = true;
	queue->next_changed = changed;
	changed = queue;
}

void queues_key_changed(int database, struct redis_string *name)
{
	if (!count)
		return;
	for (struct queue *queue = *bucket_of(database, name); queue; queue = queue->next) {
		if (queue->database != database || redis.compare(queue->name, name))
			continue;
		queue->changes++;
		queue_has_changed(queue);
	}
}

void queues_all_changed(void)
{
	for (size_t i = 0; count && i < BUCKETS; i++) {
		for (struct queue *queue = table[i]; queue; queue = queue->next) {
			queue->changes++;
			queue_has_changed(queue);
		}
	}
}

struct queue *queue_next_changed(void)
{
	struct queue *queue = changed;

	if (!queue)
		return NULL;
	changed = queue->next_changed;
	queue->changed = false;
	return queue;
}

void queue_settle(struct queue *queue)
{
	struct queue **at = bucket_of(queue->database, queue->name);

	if (queue->first || queue->trying || queue->changed)
		return;
	while (*at != queue)
		at = &(*at)->next;
	*at = queue->next;
	redis.free_string(NULL, queue->name);
	if (queue->group)
		redis.free_string(NULL, queue->group);
	free(queue);
	count--;
}
