// SPDX-License-Identifier: GPL-2.0
/* The values that bench proposes, and the check that keeps them out of an application's log. */
#include <string.h>

#include "../application/application.h"
#include "../cli/output.h"
#include "../log/barrier.h"
#include "../log/tail.h"
#include "../sandbox/plan.h"
#include "../../lib/filler.h"
#include "filler.h"

#define WINDOW 64	/* slots in one dump */
#define FOUND 1		/* ends a dump */

void filler_first(char *value, size_t size)
{
	memset(value, '.', size);
	memset(value, '0', filler_digits(size));
	value[filler_digits(size)] = ' ';
}

void filler_next(char *value, size_t size)
{
	size_t at = filler_digits(size);

	while (at-- && ++value[at] > '9')
		value[at] = '0';
}

struct sample {
	uint64_t generation;
	bool foreign;		/* a value that was read is not filler */
};

static int on_head(void *context, const struct ipc_log *log)
{
	((struct sample *)context)->generation = log->generation;
	return 0;
}

static int on_entry(void *context, const struct ipc_entry *entry)
{
	struct sample *sample = context;

	if (entry->type != PAXOS_ENTRY_VALUE)
		return 0;
	sample->foreign |= !is_filler(entry->value, entry->length);
	return FOUND;
}

/* Only a forced run puts filler after real values, so the first and the last value are enough. */
static int sample_log(struct ipc *ipc, const struct ipc_status *status, struct sample *sample)
{
	const struct ipc_reader reader = { sample, on_head, on_entry };
	uint64_t last;
	int error = 0;

	for (uint64_t from = status->first; !error && from <= status->delivered; from += WINDOW)
		error = ipc_learn(ipc, status->group, from, WINDOW, &reader);
	if (error != FOUND) {
		/* The trimmed slots may be in an application's snapshot. */
		sample->foreign = status->first > 1;
		return error;
	}
	return tail_find(ipc, status, sample->generation, 1, &last) ?:
	       ipc_learn(ipc, status->group, last, 1, &reader);
}

int filler_check_log(struct ipc *ipc, struct ipc_status *status)
{
	struct sample sample = { 0 };
	int error, code;

	/* The module refuses proposals to a reserved log. */
	if (log_is_reserved(status) || sandbox_has_device(status->device))
		return EXIT_DONE;
	code = barrier_catch_up(ipc, status->group, status);
	if (code)
		return code;
	error = sample_log(ipc, status, &sample);
	if (sample.foreign || status->claims || has_application(status))
		return fail(EXIT_REFUSED, "group %s may be in use, and the benchmark's values would stay in its log: use a new group or paxosctl sandbox, or add them with --force",
			    status->group);
	return error < 0 ? ipc_fail(ipc, error) : EXIT_DONE;
}
