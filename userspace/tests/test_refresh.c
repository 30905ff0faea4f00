// SPDX-License-Identifier: GPL-2.0
/* Which peers' names up --stay resolves again. */
#include "cli/output.h"
#include "config/refresh.h"
#include "config/resolve.h"
#include "fake_node.h"
#include "tap.h"

void resolve_for(struct conf_peer *peer, const union address *listen)
{
	(void)listen;
	address_parse("10.0.0.33:7400", &peer->address);
}

static bool is_followed(bool voter, uint8_t health, bool can_vote)
{
	static struct ipc_status status = { .node = 1, .peers = 1 };
	static struct conf conf = { .peers = 1, .peer = { { .node = 3, .host = "host3" } } };
	struct refresh refresh = { .conf = &conf };

	address_parse("10.0.0.3:7400", &conf.peer->address);
	*status.peer = (struct ipc_peer) {
		.node = 3, .voter = voter, .health = health, .can_vote = can_vote,
	};
	fake.requests = 0;
	refresh_names(&refresh, NULL, &status);
	return fake.requests;
}

int main(void)
{
	settings.brief = true;
	tap_ok(is_followed(true, PAXOS_HEALTH_UNREACHABLE, false), "a silent voter is looked up");
	tap_ok(is_followed(true, PAXOS_HEALTH_OK, false), "so is one that is heard but cannot vote");
	tap_ok(is_followed(false, PAXOS_HEALTH_CATCH_UP, false), "so is a learner that lags");
	tap_ok(!is_followed(true, PAXOS_HEALTH_OK, true), "a working voter is left alone");
	tap_ok(!is_followed(false, PAXOS_HEALTH_OK, false), "so is a working learner");
	return tap_done();
}
