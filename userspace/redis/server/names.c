// SPDX-License-Identifier: GPL-2.0
/* Lists of names, separated by spaces. */
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "names.h"

static size_t length_of(const char *at, const char *end)
{
	const char *space = memchr(at, ' ', end - at);

	return (space ?: end) - at;
}

void names_add(struct bytes *list, const char *name)
{
	bytes_put(list, name, strlen(name));
	bytes_put(list, " ", 1);
}

bool names_find(const char *list, size_t size, const char *name, size_t length)
{
	for (size_t at = 0, step; at < size; at += step + 1) {
		step = length_of(list + at, list + size);
		if (length && step == length && !strncasecmp(list + at, name, length))
			return true;
	}
	return false;
}

bool names_has(const char *list, const char *name)
{
	return names_find(list, strlen(list), name, strlen(name));
}

bool names_holds(const struct bytes *list, const char *name)
{
	return names_find((const char *)list->at, list->size, name, strlen(name));
}

struct names names_in(const char *list)
{
	return (struct names){ .at = list, .end = list + strlen(list) };
}

struct names names_of(const struct bytes *list)
{
	return (struct names){ .at = (char *)list->at, .end = (char *)list->at + list->size };
}

bool names_next(struct names *each)
{
	size_t length;

	while (each->at < each->end && *each->at == ' ')
		each->at++;
	if (each->at >= each->end)
		return false;
	length = length_of(each->at, each->end);
	snprintf(each->name, sizeof(each->name), "%.*s", (int)length, each->at);
	each->at += length;
	return true;
}
