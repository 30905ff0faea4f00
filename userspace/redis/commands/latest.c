// SPDX-License-Identifier: GPL-2.0
/*
 * A countdown is valid while its key has the stored expiry time that it was started for.  If two
 * hosts' clocks differ, a key can get the same stored time twice, meaning two different moments.
 * The earlier countdown then still looks valid, so it must wait for the later one.
 *
 * The database is left out, because SWAPDB changes it.  A false match can only delay an expiry.
 */
#include <stdlib.h>
#include <xxhash.h>

#include "../server/host.h"
#include "latest.h"

static struct redis_dict *by_id;

static uint64_t id_of(const struct redis_string *key, int64_t stored)
{
	size_t size;
	const char *text = redis.text(key, &size);

	return XXH64(text, size, stored);
}

static struct latest *find(uint64_t id)
{
	if (!by_id)
		by_id = redis.create_dict(NULL);
	return redis.dict_get(by_id, &id, sizeof(id), NULL);
}

const struct latest *latest_find(const struct redis_string *key, int64_t stored)
{
	return find(id_of(key, stored));
}

struct latest *latest_get(const struct redis_string *key, int64_t stored, int64_t at)
{
	uint64_t id = id_of(key, stored);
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
