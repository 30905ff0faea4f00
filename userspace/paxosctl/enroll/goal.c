// SPDX-License-Identifier: GPL-2.0
/*
 * --idempotent for membership changes: does the goal of a refused change already hold?
 *
 * The refusal does not prove it.  This node may be partitioned or behind, so the member
 * list is read after a barrier, and only when its configuration has taken effect.
 */
#include <stdlib.h>
#include <unistd.h>

#include "../cli/output.h"
#include "goal.h"

#define POLL_MS 50

static bool satisfies(const struct ipc_member_change *change, const struct ipc_peer *list,
		      unsigned int count)
{
	const struct ipc_peer *node = NULL, *other = NULL;

	for (unsigned int i = 0; i < count; i++) {
		if (list[i].node == change->node)
			node = &list[i];
		if (list[i].node == change->other)
			other = &list[i];
	}
	switch (change->op) {
	case PAXOS_MEMBER_ADD:
		/* A refused host has the member's id, but another disk. */
		return node && node->health != PAXOS_HEALTH_REFUSED &&
		       address_equal(&node->address, &change->address);
	case PAXOS_MEMBER_PROMOTE:
		return node && node->voter;
	case PAXOS_MEMBER_REMOVE:
		return !node;
	case PAXOS_MEMBER_REPLACE:
		return !node && other && other->voter;
	}
	return false;
}

/*
 * Does the configuration of @slot govern the next slot?  If @status has not reached @slot, its
 * @governs belongs to an earlier configuration.
 */
static bool is_in_effect(const struct ipc_status *status, uint64_t slot)
{
	return status->delivered >= slot && status->delivered + 1 >= status->governs;
}

int goal_check(const struct queued *queued, const struct ipc_member_change *change, bool *holds,
	       uint64_t *slot)
{
	struct ipc_result barrier;
	struct ipc *ipc = queued->ipc;
	bool fenced = false;

	do {
		struct ipc_status status;
		struct ipc_peer *list;
		unsigned int count;
		int code, error = ipc_status(ipc, queued->group, &status);

		if (!error)
			error = ipc_member_list(ipc, queued->group, &list, &count, slot);
		if (error)
			return ipc_fail(ipc, error);
		*holds = satisfies(change, list, count);
		free(list);
		/* A removed node gets no barrier, but its own removal is permanent. */
		if (status.state == PAXOS_STATE_REMOVED) {
			*holds = change->node == status.node &&
				 (*holds || change->op == PAXOS_MEMBER_REMOVE);
			return EXIT_DONE;
		}
		if (!*holds || (fenced && status.delivered >= barrier.slot &&
				is_in_effect(&status, *slot)))
			return EXIT_DONE;
		if (!fenced) {
			error = ipc_barrier(ipc, queued->group, queued_left_ms(queued));
			code = queued_end(queued, error, &barrier);
			if (code)
				return code;
			fenced = true;
		}
		usleep(POLL_MS * 1000);
	} while (!queued_is_over(queued));
	return fail(EXIT_UNKNOWN,
		    "timed out waiting for the membership to take effect; see paxosctl status %s",
		    queued->group);
}
