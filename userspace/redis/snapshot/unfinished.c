// SPDX-License-Identifier: GPL-2.0
/*
 * A snapshot can fall between the parts of a long operation, so it includes the parts that have
 * been delivered.  A missing part is stored as an empty string.
 */
#include "../log/run.h"
#include "../server/host.h"
#include "unfinished.h"

void unfinished_save(struct redis_io *io)
{
	redis.save_unsigned(io, run.parts.count);
	for (const struct unfinished *value = run.parts.first; value; value = value->next) {
		redis.save_unsigned(io, value->origin);
		redis.save_unsigned(io, value->number);
		redis.save_unsigned(io, value->slot);
		redis.save_unsigned(io, value->count);
		for (uint32_t i = 0; i < value->count; i++)
			redis.save_text(io, (const char *)value->part[i].data, value->part[i].size);
	}
}

static void load_value(struct redis_io *io)
{
	uint64_t origin = redis.load_unsigned(io);
	uint64_t number = redis.load_unsigned(io);
	uint64_t slot = redis.load_unsigned(io);
	uint32_t count = redis.load_unsigned(io);
	struct unfinished *value = must(parts_add(&run.parts, origin, number, slot, count));

	for (uint32_t i = 0; i < count; i++) {
		size_t size;
		char *text = redis.load_text(io, &size);

		if (!parts_put(value, i, text, size))
			must(NULL);
		redis.free(text);
	}
}

void unfinished_load(struct redis_io *io)
{
	parts_clear(&run.parts);
	for (uint64_t count = redis.load_unsigned(io); count; count--)
		load_value(io);
}
