// SPDX-License-Identifier: GPL-2.0
/* The stall time and the fullness that the test backend derives from a node's status. */
#include "../lib/testing/model/derived.h"
#include "tap.h"

static struct ipc_status status;

/* The steps are one second apart, and each continues from the one before it. */
static void test_stalls(void)
{
	static const struct {
		const char *name;
		uint8_t state;
		uint16_t leader;
		uint64_t delivered, chosen, stalled_ms;
	} steps[] = {
		{ "a node that has caught up is not stalled", PAXOS_STATE_OK, 1, 5, 5, 0 },
		{ "nor does it stall by being idle", PAXOS_STATE_OK, 1, 5, 5, 0 },
		{ "a stall begins when a peer is ahead", PAXOS_STATE_OK, 1, 5, 9, 0 },
		{ "it lasts while nothing is delivered", PAXOS_STATE_OK, 1, 5, 9, 1000 },
		{ "a delivery restarts it", PAXOS_STATE_OK, 1, 6, 9, 0 },
		{ "it is then counted from that delivery", PAXOS_STATE_OK, 1, 6, 9, 1000 },
		{ "it ends when the quorum is lost", PAXOS_STATE_NO_QUORUM, 0, 6, 9, 0 },
		{ "time without a quorum is not counted", PAXOS_STATE_OK, 0, 6, 6, 0 },
		{ "time without a leader is counted", PAXOS_STATE_OK, 0, 6, 6, 1000 },
		{ "an election ends that stall", PAXOS_STATE_OK, 1, 6, 6, 0 },
	};
	struct derived_progress progress = { 0 };

	status.mode = PAXOS_MODE_MULTI;
	status.peers = 1;
	status.peer[0].health = PAXOS_HEALTH_OK;
	for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
		status.state = steps[i].state;
		status.leader = steps[i].leader;
		status.delivered = steps[i].delivered;
		status.peer[0].chosen = steps[i].chosen;
		derive_status(&progress, &status, (i + 1) * 1000000);
		tap_ok(status.stalled_ms == steps[i].stalled_ms, steps[i].name);
	}
}

static void test_fullness(void)
{
	status.disk_size = 17 << 20;
	status.disk_used = 5 << 20;
	tap_ok(derived_fullness(&status) == 500, "fullness leaves out the reserve and the margin");
	status.disk_size = 4 << 20;
	tap_ok(!derived_fullness(&status), "it is 0 if these take the whole journal");
}

int main(void)
{
	test_stalls();
	test_fullness();
	return tap_done();
}
