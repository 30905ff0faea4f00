// SPDX-License-Identifier: GPL-2.0
/*
 * Another module, which adds data to each snapshot.  With one argument it refuses to load that, and
 * with two it crashes.
 */
#include <signal.h>

#include "../../../userspace/redis/server/api.h"

static int arguments;

static void save(struct redis_io *io, int when)
{
	redis.save_unsigned(io, when);
}

static int load(struct redis_io *io, int version, int when)
{
	redis.load_unsigned(io);
	if (arguments > 1)
		raise(SIGKILL);
	return arguments ? REDIS_ERR : REDIS_OK;
}

__attribute__((visibility("default")))
int RedisModule_OnLoad(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_type_methods methods = {
		.version = REDIS_TYPE_VERSION,
		.aux_load = load,
		.aux_save = save,
		.aux_save_triggers = REDIS_AUX_BEFORE_RDB << 1,		/* after the keys */
	};

	if (redis_find_api(ctx))
		return REDIS_ERR;
	arguments = argc;
	redis.set_attributes(ctx, "datatype", 1, REDIS_API_VERSION);
	return redis.create_type(ctx, "test-type", 1, &methods) ? REDIS_OK : REDIS_ERR;
}
