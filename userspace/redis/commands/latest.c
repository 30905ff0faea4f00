// SPDX-License-Identifier: GPL-2.0
/*
 * A countdown is valid while its key has the stored expiry time that it was started for.  If two
 * hosts' clocks differ, a key can get the same stored time twice, meaning two different moments.
 * The earlier countdown then still looks valid, so it must yield to the later one.
 */
#include <stdlib.h>
#include <xxhash.h>

#include "../server/host.h"
#include "latest.h"

static struct redis_dict *by_id;

uint64_t latest_id(int database, const struct redis_string *key, bool of_fields, int64_t stored)
{
	const int64_t numbers[] = { database, of_fields, stored };
	size_t size;
	const char *text = redis.text(key, &size);

	return XXH64(text, size, XXH64(numbers, sizeof(numbers), 0));
}

static struct latest *find(uint64_t id)
{
	if (!by_id)
		by_id = redis.create_dict(NULL);
	return redis.dict_get(by_id, &id, sizeof(id), NULL);
}

bool latest_covers(uint64_t id, int64_t at)
{
	const struct latest *latest = find(id);

	return latest && latest->at >= at;
}

struct latest *latest_get(uint64_t id, int64_t at)
{
	struct latest *latest = find(id);

	if (!latest) {
		latest = must(malloc(sizeof(*latest)));
		*latest = (struct latest){ .at = at, .id = id };
		redis.dict_set(by_id, &id, sizeof(id), latest);
	}
	if (at > latest->at)
		latest->at = at;
	latest->countdowns++;
	return latest;
}

void latest_put(struct latest *latest)
{
	if (--latest->countdowns)
		return;
	redis.dict_delete(by_id, &latest->id, sizeof(latest->id), NULL);
	free(latest);
}
