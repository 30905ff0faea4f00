// SPDX-License-Identifier: GPL-2.0
/*
 * The client's host may execute a command with RESP3 while the others use RESP2, and sets are
 * returned in hash order.  A reply's digest is therefore the sum over its scalar elements.
 */
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#include "../commands/verdicts.h"
#include "results.h"

#define ERROR_DIGEST 0x9e3779b97f4a7c15ull	/* the text is left out: it may have addresses */

uint64_t results_chain(uint64_t digest, uint64_t number)
{
	unsigned char bytes[sizeof(number)];

	write_u64(bytes, number);
	return XXH64(bytes, sizeof(bytes), digest);
}

/* Consumes one line, and the string that it announces.  Aggregates and nulls count as 0. */
static uint64_t digest_element(const char **at, const char *end)
{
	const char *line = *at, *stop = memchr(line, '\r', end - line);
	long long size;

	if (!stop || end - stop < 2) {
		*at = end;
		return 0;
	}
	*at = stop + 2;
	if (*line == ':' || *line == ',')
		return XXH64(line + 1, stop - line - 1, 0);
	if (*line == '-')
		return ERROR_DIGEST;
	if (*line != '$')
		return 0;
	size = strtoll(line + 1, NULL, 10);
	if (size < 0 || size > end - *at - 2)
		return 0;
	*at += size + 2;
	return XXH64(stop + 2, size, 0);
}

static uint64_t results_digest(struct redis_reply *reply)
{
	size_t size;
	const char *at = redis.reply_protocol(reply, &size), *end = at + size;
	uint64_t sum = 0;

	while (at < end)
		sum += digest_element(&at, end);
	return sum;
}

/* These report on the host: its subscribers, its statistics or its internal encodings. */
static bool is_local(const struct command *command)
{
	static const char *const names[] = {
		"publish", "spublish", "function", "script", "config", "pfdebug",
	};
	static const struct command *local[sizeof(names) / sizeof(*names)];

	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
		if (!local[i])
			local[i] = command_named(names[i]);
		if (command == local[i])
			return true;
	}
	return false;
}

/*
 * A script may return a memory address or a duration without any harm to the data, and another
 * module may reply differently in RESP3.  The comparison of the data covers their writes.
 */
uint64_t results_digest_of(const struct command *command, struct redis_reply *reply)
{
	if (!command || !command->verdict || command->runs_others || is_local(command))
		return 0;
	/* Reads in a transaction are not rewritten, and may return the time or a random member. */
	if (command->class != COMMAND_WRITE && command->verdict->kind != DETERMINISTIC)
		return 0;
	return results_digest(reply);
}
