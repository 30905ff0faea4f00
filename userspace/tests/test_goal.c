// SPDX-License-Identifier: GPL-2.0
/* When a membership change counts as being in effect already, for --idempotent. */
#include <string.h>

#include "captured.h"
#include "cli/output.h"
#include "enroll/goal.h"
#include "fake_clock.h"
#include "fake_node.h"
#include "tap.h"

static const struct state {
	const char *name;
	uint64_t slot, governs, delivered;
	int code;
} states[] = {
	{ "the initial configuration is always in effect", 0, 0, 1, EXIT_DONE },
	{ "a later one is once it governs the next slot", 10, 5000, 4999, EXIT_DONE },
	{ "and not before", 10, 5000, 4998, EXIT_UNKNOWN },
	{ "a status from before the configuration proves nothing", 900, 500, 899, EXIT_UNKNOWN },
}, *state;

int main(void)
{
	const struct ipc_member_change change = { .op = PAXOS_MEMBER_PROMOTE, .node = 2 };

	fake = (struct fake_node) {
		.status.state = PAXOS_STATE_OK, .result.slot = 1,
		.members = 1, .member = { { .node = 2, .voter = true } },
	};
	for (state = states; state < states + sizeof(states) / sizeof(states[0]); state++) {
		struct queued queued;
		uint64_t slot;
		bool holds;
		int code;

		fake.status.governs = state->governs;
		fake.status.delivered = state->delivered;
		fake.members_slot = state->slot;
		queued_start(&queued, NULL, "kv", 200);
		capture();
		code = goal_check(&queued, &change, &holds, &slot);
		release();
		tap_ok(code == state->code && holds && slot == state->slot &&
		       (!code || strstr(printed, "membership to take effect")), state->name);
	}
	return tap_done();
}
