// SPDX-License-Identifier: GPL-2.0
/*
 * Redis's functions, found by name when the module is loaded.
 */
#include <dlfcn.h>

#include "api.h"
#include "version.h"

struct redis_api redis;

/* The start of the server's structure behind a struct redis_filter. */
struct filter_layout {
	struct redis_string **argv;
	int capacity, count;
};

static int (*server_insert)(struct redis_filter *filter, int at, struct redis_string *string);

/*
 * Valkey 9.1 lends a script's arguments to the filter, and copies the array at the first change.
 * It never enlarges that copy, so a later insertion writes past its end.  Enlarge it here.
 */
static int insert_with_room(struct redis_filter *filter, int at, struct redis_string *string)
{
	struct filter_layout *layout = (struct filter_layout *)filter;
	struct redis_string *first = redis.filter_get(filter, 0);

	if (layout->count == redis.filter_count(filter) && layout->capacity == layout->count) {
		/* After any replacement, the array is no longer borrowed. */
		redis.retain_string(NULL, first);
		redis.filter_replace(filter, 0, first);
		layout->argv = redis.realloc(layout->argv, ++layout->capacity * sizeof(first));
	}
	return server_insert(filter, at, string);
}

/* The first pointer of that context is the function that finds the others. */
const char *redis_find_api(struct redis_ctx *ctx)
{
	int (*find)(const char *name, void *function) = *(int (**)(const char *, void *))ctx;
	const char *names[sizeof(redis) / sizeof(void *)];
	size_t count = 0;
	void *unused;

#define FUNCTION(name, member) (names[count++] = "RedisModule_" #name)
#include "functions.h"
	for (size_t i = 0; i < count; i++) {
		if (find(names[i], (void **)&redis + i))
			return names[i];
	}
	find("RedisModule_CommandFilterGetClientId", &redis.filter_client);
	find("RedisModule_HashFieldMinExpire", &redis.hash_first_deadline);
	redis.valkey = find("ValkeyModule_Alloc", &unused) == REDIS_OK;
	if (redis.valkey && redis.server_version() >= VERSION(9, 1, 0)) {
		server_insert = redis.filter_insert;
		redis.filter_insert = insert_with_room;
	}
	return NULL;
}

void *redis_find_internal(const char *name)
{
	return version_is_supported() ? dlsym(RTLD_DEFAULT, name) : NULL;
}
