/* SPDX-License-Identifier: LGPL-2.1-only */
/* The fields that a fake of the module computes from the rest of its status. */
#ifndef PAXOS_MODEL_DERIVED_H
#define PAXOS_MODEL_DERIVED_H

#include <sys/param.h>

#include "../../health.h"
#include "../../journal.h"

/* A caller's record of a node's progress.  It starts as zeroes. */
struct derived_progress {
	uint64_t delivered;
	uint64_t since_us;	/* when the node was first seen waiting there; 0: it is not */
};

static inline unsigned int derived_fullness(const struct ipc_status *status)
{
	uint64_t reserve = MIN(status->disk_size / 4, JOURNAL_RESERVE) + JOURNAL_MARGIN;

	return status->disk_size > reserve ?
	       MIN(status->disk_used * 1000 / (status->disk_size - reserve), UINT16_MAX) : 0;
}

/* This follows kmod/status/progress.c, except that a status does not show the node's requests. */
static inline void derive_status(struct derived_progress *progress, struct ipc_status *status,
				 uint64_t now_us)
{
	bool waits = health_log_end(status) > status->delivered || !health_of(status).accepts;

	if (!waits || status->state != PAXOS_STATE_OK)
		progress->since_us = 0;
	else if (!progress->since_us || progress->delivered != status->delivered)
		*progress = (struct derived_progress){ status->delivered, now_us };
	status->stalled_ms = progress->since_us ? (now_us - progress->since_us) / 1000 : 0;
	status->fullness = derived_fullness(status);
}

#endif
