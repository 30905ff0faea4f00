// SPDX-License-Identifier: GPL-2.0
/*
 * Keeping a stream from timing out behind its own values.
 *
 * The bytes in flight are limited to what the group commits in TARGET_US, at the rate that the last
 * answer has shown.  That keeps the queue short on a thin link, also for the other callers, and
 * lifts the limit after a round trip or two on any other path.
 *
 * Many streams together can fill the group's queue.  A stream that is refused then halves its bytes
 * in flight, and raises them by an eighth in each round trip.
 *
 * A link can become slow when megabytes are already in flight, and the module's timeout cannot be
 * extended then.  So each value gets a further timeout for each MINIMUM_BYTES ahead of it.
 */
#include <sys/param.h>

#include <linux/paxos.h>

#include "backlog.h"

#define MINIMUM_BYTES (PAXOS_INFLIGHT_MAX * 256u)	/* a narrow window of small values */
/* A wide window of large values would overflow the group's queue. */
#define MAXIMUM_BYTES (PAXOS_INFLIGHT_MAX * PAXOS_VALUE_MAX)
#define TARGET_US 2000000

bool backlog_is_full(const struct backlog *backlog)
{
	return backlog->bytes >= MAX(MIN(backlog->limit, backlog->share ?: MAXIMUM_BYTES),
				     MINIMUM_BYTES);
}

void backlog_halve(struct backlog *backlog)
{
	backlog->share = MAX(backlog->bytes / 2, MINIMUM_BYTES);
}

void backlog_remove(struct backlog *backlog, uint64_t length, uint64_t ahead, uint64_t latency_us)
{
	backlog->bytes -= length;
	backlog->limit = (ahead + length) * TARGET_US / (latency_us + 1);
	if (backlog->share)
		backlog->share = MIN(backlog->share + length / 8, MAXIMUM_BYTES);
}

uint32_t backlog_timeout_ms(uint32_t timeout_ms, uint64_t ahead)
{
	return MIN(timeout_ms * (1 + ahead / MINIMUM_BYTES), PAXOS_TIMEOUT_MAX_MS);
}
