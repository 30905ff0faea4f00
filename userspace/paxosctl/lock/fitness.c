// SPDX-License-Identifier: GPL-2.0
/* Judges whether this host should queue for a lock or go on holding it, and says why not. */
#include <stdio.h>

#include "../../lib/clock.h"
#include "backoff.h"
#include "fitness.h"
#include "process.h"

#define STANDBY_EVERY_US 500000

void fitness_begin(struct fitness *fitness, const struct lock_request *request)
{
	fitness->request = request;
	marker_standby(&fitness->standby, request->group);
	if (lock_has_checks(request))
		fitness->backoff_us = backoff_until_us(request);
}

static enum note_kind explain(struct fitness *fitness, enum note_kind obstacle,
			      const char *subject, const char *predicate)
{
	snprintf(fitness->why, sizeof(fitness->why), "%s%s", subject, predicate);
	return obstacle;
}

static enum note_kind judge(struct fitness *fitness)
{
	static const char *const subjects[CHECK_ROLES] = { "the check ", "the holder's check " };
	const struct floating *floating = &fitness->floating;

	if (fitness->request->movable && marker_exists(&fitness->standby))
		return explain(fitness, NOTE_STANDBY, "this host is on standby", "");
	if (*floating->fault && now_us() >= floating->fault_us)
		return explain(fitness, NOTE_ADDRESS, floating->fault, "");
	for (int i = 0; i < CHECK_ROLES; i++)
		if (fitness->check[i].verdict == CHECK_FAILING)
			return explain(fitness, NOTE_CHECK, subjects[i], fitness->check[i].failure);
	if (fitness->backoff_us)
		return explain(fitness, NOTE_BACKOFF, "backing off after repeated failures", "");
	return NOTE_NONE;
}

void fitness_serve(struct fitness *fitness)
{
	for (int i = 0; i < CHECK_ROLES; i++)
		check_serve(&fitness->check[i]);
	if (now_us() >= fitness->backoff_us)
		fitness->backoff_us = 0;
	fitness->obstacle = judge(fitness);
}

uint64_t fitness_sources(const struct fitness *fitness, struct pollfd fds[FITNESS_FDS])
{
	uint64_t due_us = earlier(floating_due_us(&fitness->floating),
				  fitness->backoff_us ?: UINT64_MAX);

	fds[CHECK_ROLES] = (struct pollfd) { fitness->floating.fd[FLOATING_POLL], POLLIN, 0 };
	for (int i = 0; i < CHECK_ROLES; i++)
		due_us = earlier(due_us, check_source(&fitness->check[i], &fds[i]));
	return fitness->request->movable ? earlier(due_us, now_us() + STANDBY_EVERY_US) : due_us;
}
