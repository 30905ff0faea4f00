// SPDX-License-Identifier: GPL-2.0
/*
 * The meaning of each result of a proposal: its outcome, exit status and message.
 * tests/static/outcomes checks that the headers and raw-log.md agree with this table.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "outcome.h"
#include "../cli/output.h"

#define MAY_BE_CHOSEN "outcome unknown, the value may still be chosen"

static const struct result {
	int error;
	enum outcome outcome;
	const char *text;
} results[] = {
	{ 0, OUTCOME_CHOSEN, "the value is chosen" },
	{ EALREADY, OUTCOME_CHOSEN, "the value was chosen earlier" },
	{ EHOSTUNREACH, OUTCOME_NEVER,
	  "no quorum, or this node is busy: the value was never sent and is withdrawn" },
	{ ENOSPC, OUTCOME_NEVER, "the journal is full until the log is trimmed" },
	{ ECANCELED, OUTCOME_NEVER, "the previous value was not sent, so this one is withdrawn" },
	{ EOPNOTSUPP, OUTCOME_NEVER,
	  "order and conditions need a newer log format: run paxosctl upgrade finalize" },
	{ EEXIST, OUTCOME_NEVER,
	  "the value differs from the one that this client has proposed with its sequence number; "
	  "a new value needs a new number or client id" },
	{ EBADSLT, OUTCOME_NEVER, "the log's last value is in another slot" },
	{ ETIMEDOUT, OUTCOME_UNKNOWN, MAY_BE_CHOSEN },
	{ ESHUTDOWN, OUTCOME_UNKNOWN, "the group was stopped before it replied: " MAY_BE_CHOSEN },
	{ EIO, OUTCOME_UNKNOWN, "this node is suspended: " MAY_BE_CHOSEN },
	{ ESTALE, OUTCOME_UNKNOWN,
	  "the client's sequence number is too old, or the client was evicted: "
	  "outcome unknown, the value may have been chosen" },
	{ ENOLINK, OUTCOME_UNKNOWN,
	  "the client's previous value is not in the log: " MAY_BE_CHOSEN },
};

static struct result find_result(int error)
{
	for (size_t i = 0; i < sizeof(results) / sizeof(*results); i++)
		if (results[i].error == error)
			return results[i];
	return (struct result) { error, OUTCOME_UNKNOWN, strerror(error) };
}

enum outcome outcome_of(int error)
{
	return find_result(error).outcome;
}

int outcome_status(int error)
{
	static const int status[] = {
		[OUTCOME_CHOSEN] = EXIT_DONE,
		[OUTCOME_NEVER] = EXIT_UNHEALTHY,
		[OUTCOME_UNKNOWN] = EXIT_UNKNOWN,
	};

	/* The usual status would invite a retry, which cannot succeed. */
	if (error == EEXIST)
		return EXIT_REFUSED;
	return error == EBADSLT ? EXIT_LOST : status[outcome_of(error)];
}

void outcome_text(int error, const char *message, uint32_t timeout_ms, char *text, size_t size)
{
	char late[48] = "";

	/* Only the module knows why a value was withdrawn, and older ones do not say. */
	if (error != EHOSTUNREACH || !*message)
		message = find_result(error).text;
	if (error == ETIMEDOUT && timeout_ms)
		snprintf(late, sizeof(late), "timed out after %.*f s: ", timeout_ms < 100 ? 3 : 1,
			 timeout_ms / 1000.0);
	snprintf(text, size, "%s%s", late, message);
}
