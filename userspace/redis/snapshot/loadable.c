// SPDX-License-Identifier: GPL-2.0
/*
 * Decides whether this server can load an RDB file.
 *
 * Redis does not say which data types its modules have registered.  So a snapshot records the names
 * of the loaded modules, and one that has another module's data requires all of them.  The names
 * are stored as a Bloom filter, which is short enough for Redis to leave it uncompressed.
 */
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#include "../server/call.h"
#include "../server/version.h"
#include "extra.h"
#include "loadable.h"

#define FILTER_HASHES 4

/* Returns the number of modules. */
static size_t list_modules(uint8_t filter[RDB_MODULES_BYTES])
{
	struct redis_reply *list = call_plain(call_ctx, "MODULE", "Ec", "LIST");
	size_t count = redis.reply_type(list) == REDIS_REPLY_ARRAY ? redis.reply_length(list) : 0;

	memset(filter, 0, RDB_MODULES_BYTES);
	for (size_t i = 0; i < count; i++) {
		struct redis_reply *module = redis.reply_element(list, i);
		size_t size;
		const char *name = redis.reply_text(redis.reply_element(module, 1), &size);

		for (unsigned int seed = 0; seed < FILTER_HASHES; seed++) {
			unsigned int bit = XXH64(name, size, seed) % (RDB_MODULES_BYTES * 8);

			filter[bit / 8] |= 1 << bit % 8;
		}
	}
	redis.free_reply(list);
	return count;
}

static void save_modules(struct bytes *bytes)
{
	uint8_t filter[RDB_MODULES_BYTES];

	list_modules(filter);
	bytes_put(bytes, filter, sizeof(filter));
}

static void ignore_modules(struct reader *reader)
{
}

/* A file without the list may need any module besides this one. */
static bool has_modules(const struct rdb *rdb)
{
	uint8_t filter[RDB_MODULES_BYTES];
	size_t count = list_modules(filter);

	for (size_t i = 0; i < sizeof(filter); i++)
		if (rdb->modules[i] & ~filter[i])
			return false;
	return rdb->has_modules || count != 1;
}

const char *loadable_version(const struct rdb *rdb)
{
	unsigned int own = version_of_server();

	if (!rdb->version)
		return "it is not an RDB file";
	if (!own)
		return "FUNCTION must not be renamed: restrict it with an ACL instead";
	if (version_is_readable(rdb->version, own))
		return NULL;
	return formatted("this server, with RDB version %u, cannot load RDB version %u: install the same server version as on the other hosts",
			 own, rdb->version);
}

const char *loadable(const struct rdb *rdb)
{
	const char *why = loadable_version(rdb);
	char databases[24];

	if (why)
		return why;
	if (!rdb->intact)
		return "the RDB file is corrupt";
	call_setting("databases", databases, sizeof(databases));
	if (rdb->databases > strtoull(databases, NULL, 10))
		return formatted("it needs %llu databases, but this server has %s: raise the option databases",
				 (unsigned long long)rdb->databases, databases);
	if (rdb->module_type[0] && !has_modules(rdb))
		return formatted("it has data of the module type %s: load the same modules as on the other hosts",
				 rdb->module_type);
	return NULL;
}

void loadable_open(void)
{
	static struct extra extra = {
		.name = RDB_MODULES_NAME,
		.save = save_modules,
		.load = ignore_modules,
	};

	extra_register(&extra);
}
