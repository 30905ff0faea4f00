// SPDX-License-Identifier: GPL-2.0
/*
 * Fields of a hash that share a deadline: found, compared with the hash, read from the log and
 * deleted.  Only hash_all() looks at a whole hash.
 */
#include <stdlib.h>

#include "../server/host.h"
#include "../server/call.h"
#include "hash.h"
#include "../clients/keys.h"

struct hash_fields *hash_make(const struct redis_string *key, int64_t stored, size_t room)
{
	struct hash_fields *fields = must(malloc(sizeof(*fields) + room * sizeof(*fields->names)));

	fields->key = redis.string_copy(NULL, key);
	fields->stored = stored;
	fields->count = 0;
	return fields;
}

void hash_free(struct hash_fields *fields)
{
	for (size_t i = 0; i < fields->count; i++)
		redis.free_string(NULL, fields->names[i]);
	redis.free_string(NULL, fields->key);
	free(fields);
}

int64_t hash_deadline(struct redis_key *key, struct redis_string *name)
{
	long long stored = REDIS_NO_EXPIRE;

	if (key)
		redis.hash_get(key, REDIS_HASH_DEADLINE, name, &stored, NULL);
	return stored;
}

bool hash_expires(struct redis_ctx *ctx, struct redis_string *name)
{
	struct redis_key *key = redis.open_key(ctx, name, REDIS_LOOK);
	bool expires = key && redis.hash_first_deadline(key) != REDIS_NO_EXPIRE;

	if (key)
		redis.close_key(key);
	return expires;
}

size_t hash_keep(struct redis_ctx *ctx, struct hash_fields *fields, enum hash_which which)
{
	struct redis_key *key = redis.open_key(ctx, fields->key, REDIS_LOOK);
	size_t kept = 0;

	for (size_t i = 0; i < fields->count; i++) {
		bool has = hash_deadline(key, fields->names[i]) == fields->stored;

		if (has == (which == HASH_WITH_DEADLINE))
			fields->names[kept++] = fields->names[i];
		else
			redis.free_string(NULL, fields->names[i]);
	}
	if (key)
		redis.close_key(key);
	fields->count = kept;
	return kept;
}

struct field {
	int64_t stored;
	struct redis_string *name;
};

static void on_field(struct redis_key *key, struct redis_string *name, struct redis_string *value,
		     void *found)
{
	struct field field = { .stored = hash_deadline(key, name) };

	if (field.stored == REDIS_NO_EXPIRE)
		return;
	field.name = redis.string_copy(NULL, name);
	bytes_put(found, &field, sizeof(field));
}

/* Appends a struct field for each with a deadline. */
static void scan(struct redis_ctx *ctx, struct redis_string *name, struct bytes *found)
{
	struct redis_key *key = redis.open_key(ctx, name, REDIS_LOOK);
	struct redis_cursor *cursor = redis.create_cursor();

	while (redis.scan_key(key, cursor, on_field, found))
		;
	redis.free_cursor(cursor);
	redis.close_key(key);
}

static int by_stored(const void *left, const void *right)
{
	const struct field *a = left, *b = right;

	return (a->stored > b->stored) - (a->stored < b->stored);
}

struct hash_fields **hash_all(struct redis_ctx *ctx, struct redis_string *key, size_t *count)
{
	struct bytes found = { 0 };
	struct hash_fields **all;
	struct field *each;
	size_t size;

	*count = 0;
	if (hash_expires(ctx, key))
		scan(ctx, key, &found);
	if (!found.size)
		return NULL;
	each = (struct field *)found.at;
	size = found.size / sizeof(*each);
	qsort(each, size, sizeof(*each), by_stored);
	all = must(malloc(size * sizeof(*all)));
	for (size_t at = 0, end = 0; at < size;) {
		struct hash_fields *fields;

		while (end < size && each[end].stored == each[at].stored)
			end++;
		fields = hash_make(key, each[at].stored, end - at);
		while (at < end)
			fields->names[fields->count++] = each[at++].name;
		all[(*count)++] = fields;
	}
	bytes_free(&found);
	return all;
}

/* By the command: the function for modules would leave INFO keysizes wrong. */
void hash_delete(struct redis_ctx *ctx, struct hash_fields *fields)
{
	redis.free_reply(call_plain(ctx, "HDEL", "Esv", fields->key, fields->names, fields->count));
}

void hash_expire(struct redis_ctx *ctx, struct hash_fields *fields)
{
	struct redis_key *key;

	keys_mute();
	hash_delete(ctx, fields);
	keys_unmute();
	redis.notify_key(ctx, REDIS_NOTIFY_HASH, "hexpired", fields->key);
	key = redis.open_key(ctx, fields->key, REDIS_LOOK);
	if (key)
		redis.close_key(key);
	else
		redis.notify_key(ctx, REDIS_NOTIFY_GENERIC, "del", fields->key);
}

/* Empty if @reader has none: then that is bad. */
static struct redis_string *read_string(struct reader *reader)
{
	size_t size;
	const char *text = read_block(reader, &size);

	return text ? redis.string(NULL, text, size) : redis.string(NULL, "", 0);
}

struct hash_fields *hash_read(struct reader *reader)
{
	int64_t stored = read_u64(reader);
	struct redis_string *key = read_string(reader);
	uint32_t count = read_u32(reader);
	/* Each name has a length at least. */
	bool fits = stored > 0 && count <= reader->left / sizeof(uint32_t);
	struct hash_fields *fields = fits ? hash_make(key, stored, count) : NULL;

	redis.free_string(NULL, key);
	if (!fields)
		return NULL;
	while (fields->count < count)
		fields->names[fields->count++] = read_string(reader);
	if (!reader->bad)
		return fields;
	hash_free(fields);
	return NULL;
}
