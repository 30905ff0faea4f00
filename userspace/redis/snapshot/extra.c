// SPDX-License-Identifier: GPL-2.0
/* The registry of additions to a snapshot. */
#include <string.h>

#include "extra.h"

static struct extra *extras;

void extra_register(struct extra *extra)
{
	extra->next = extras;
	extras = extra;
}

unsigned int extra_count(void)
{
	unsigned int count = 0;

	for (struct extra *extra = extras; extra; extra = extra->next)
		count++;
	return count;
}

void extra_save(struct redis_io *io)
{
	for (struct extra *extra = extras; extra; extra = extra->next) {
		struct bytes bytes = { 0 };

		extra->save(&bytes);
		redis.save_text(io, extra->name, strlen(extra->name));
		redis.save_text(io, bytes.size ? (const char *)bytes.at : "", bytes.size);
		bytes_free(&bytes);
	}
}

void extra_load(const char *name, size_t name_size, const char *value, size_t size)
{
	for (struct extra *extra = extras; extra; extra = extra->next) {
		if (name_size != strlen(extra->name) || memcmp(name, extra->name, name_size))
			continue;
		extra->loaded = true;
		extra->load(&(struct reader){ .at = (const unsigned char *)value, .left = size });
	}
}

void extra_load_end(void)
{
	for (struct extra *extra = extras; extra; extra = extra->next) {
		if (!extra->loaded)
			extra->load(&(struct reader){ 0 });
		extra->loaded = false;
	}
}
