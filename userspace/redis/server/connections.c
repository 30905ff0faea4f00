// SPDX-License-Identifier: GPL-2.0
/* Parses CLIENT LIST. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "call.h"
#include "connections.h"

/* Client names cannot contain spaces, so a @label that begins with one is unambiguous. */
static void get_field(const char *line, const char *end, const char *label, char *value,
		      size_t size)
{
	const char *from = memmem(line, end - line, label, strlen(label)), *to;

	from = from ? from + strlen(label) : end;
	to = memchr(from, ' ', end - from) ?: end;
	snprintf(value, size, "%.*s", (int)(to - from), from);
}

void connections_visit(uint64_t id, void (*visit)(const struct connection *connection, void *user),
		       void *user)
{
	struct redis_reply *reply = call_plain(call_ctx, "CLIENT", id ? "Eccl" : "Ec", "LIST", "ID",
					       (long long)id);
	size_t size;
	const char *text = redis.reply_text(reply, &size), *end;

	for (const char *line = text; text && (end = memchr(line, '\n', text + size - line));
	     line = end + 1) {
		struct connection found = { .id = strtoull(line + strlen("id="), NULL, 10) };
		char fd[16];

		get_field(line, end, " fd=", fd, sizeof(fd));
		found.fd = fd[0] ? atoi(fd) : -1;
		get_field(line, end, " laddr=", found.local, sizeof(found.local));
		get_field(line, end, " flags=", found.flags, sizeof(found.flags));
		get_field(line, end, " cmd=", found.command, sizeof(found.command));
		visit(&found, user);
	}
	redis.free_reply(reply);
}
