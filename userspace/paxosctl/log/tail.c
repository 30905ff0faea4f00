// SPDX-License-Identifier: GPL-2.0
/*
 * Finds the last values of a log.  A dump only runs forward, so this reads windows of slots from
 * the end toward the start.  The windows grow, because a run of no-ops can be long.
 */
#include <errno.h>
#include <sys/param.h>

#include "tail.h"

#define WINDOW_MAX 1024

struct window {
	uint64_t generation;
	uint64_t first;			/* the oldest slot of the log */
	unsigned int values;
	uint64_t slot[WINDOW_MAX];	/* of each value */
};

static int on_head(void *context, const struct ipc_log *log)
{
	struct window *window = context;

	window->first = log->first;
	window->values = 0;
	return log->generation == window->generation ? 0 : -EIDRM;
}

static int on_entry(void *context, const struct ipc_entry *entry)
{
	struct window *window = context;

	if (entry->type == PAXOS_ENTRY_VALUE && window->values < WINDOW_MAX)
		window->slot[window->values++] = entry->slot;
	return 0;
}

int tail_find(struct ipc *ipc, const struct ipc_status *status, uint64_t generation,
	      uint64_t values, uint64_t *start)
{
	struct window window = { .generation = generation, .first = status->first };
	const struct ipc_reader reader = { &window, on_head, on_entry };
	uint64_t from = status->delivered + 1, size = values;

	while (values && from > window.first) {
		int error;

		size = MIN(MIN(size, WINDOW_MAX), from - window.first);
		from -= size;
		error = ipc_learn(ipc, status->group, from, size, &reader);
		if (error == -ESTALE)
			return -EINTR;	/* a trim overtook the search, which must be repeated */
		if (error)
			return error;
		if (window.values >= values) {
			*start = window.slot[window.values - values];
			return 0;
		}
		values -= window.values;
		size *= 2;
	}
	*start = values ? 0 : from;
	return 0;
}
