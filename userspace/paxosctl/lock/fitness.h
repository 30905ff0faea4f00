/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_FITNESS_H
#define PAXOSCTL_LOCK_FITNESS_H

#include "../config/marker.h"
#include "floating.h"
#include "note.h"
#include "request.h"

#define FITNESS_FDS (1 + CHECK_ROLES)

/* Everything that can make this host unfit to hold a lock. */
struct fitness {
	const struct lock_request *request;
	struct floating floating;
	struct check check[CHECK_ROLES];
	struct marker standby;
	uint64_t backoff_us;

	/* Set by fitness_serve(). */
	enum note_kind obstacle;	/* NOTE_NONE: none is known */
	char why[160];
};

/* The caller prepares and serves @floating, and begins the checks. */
void fitness_begin(struct fitness *fitness, const struct lock_request *request);
/* Serves the checks, and judges the host again.  It may be called at any time. */
void fitness_serve(struct fitness *fitness);
/* Fills @fds, and returns the now_us() at which serving is due without an event. */
uint64_t fitness_sources(const struct fitness *fitness, struct pollfd fds[FITNESS_FDS]);

#endif
