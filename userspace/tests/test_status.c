// SPDX-License-Identifier: GPL-2.0
/* What status and the metrics show of versions, the peers' positions and the VM generation id. */
#include <glob.h>

#include <paxos/version.h>

#include "captured.h"
#include "commands.h"
#include "fake_node.h"
#include "line.h"
#include "status/prometheus.h"
#include "tap.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

static struct ipc_peer *const peer = fake.status.peer;
static bool has_vmgenid_device;

int glob(const char *pattern, int flags, int (*on_error)(const char *, int), glob_t *found)
{
	*found = (glob_t) { 0 };
	return has_vmgenid_device && strstr(pattern, "/vmgenid/") ? 0 : GLOB_NOMATCH;
}

/* The widths of the columns do not matter here. */
static void squeeze_spaces(char *text)
{
	char *to = text;

	for (; *text; text++)
		if (*text != ' ' || text[1] != ' ')
			*to++ = *text;
	*to = '\0';
}

static bool shows(const char *line, const char *text)
{
	int code;

	capture();
	code = line_run(&status_command, line);
	release();
	squeeze_spaces(printed);
	return !code && strstr(printed, text);
}

static void begin(void)
{
	fake.status = (struct ipc_status) {
		.group = "kv", .node = 1, .state = PAXOS_STATE_OK, .voter = true, .voters = 2,
		.chosen = 100, .durable = 99, .first = 1, .disk_size = 64 << 20,
		.version = PAXOS_VERSION_CODE_OF(1, 2, 3), .peers = 1,
	};
	*peer = (struct ipc_peer) {
		.node = 2, .member = true, .voter = true, .can_vote = true,
		.health = PAXOS_HEALTH_OK, .chosen = 70, .told_used = true, .used = 120,
		.version = PAXOS_VERSION_CODE_OF(1, 2, 4),
	};
}

static void test_table(void)
{
	begin();
	tap_ok(shows("kv", " yes ok here - 100 99 0 0% of 64 MiB 1.2.3 - -"), "this node's row");
	tap_ok(shows("kv", " yes ok never - 70 - 30 12% 1.2.4 "), "a peer's row");
	tap_ok(shows("kv --color=always", " 70 - 30 "), "a healthy peer's lag has no color");
	peer->health = PAXOS_HEALTH_CATCH_UP;
	tap_ok(shows("kv --color=always", " 70 - \033[33m30\033["),
	       "that of a peer that catches up is a warning");
	peer->reason_code = PAXOS_REASON_HISTORY_DIFFERS;
	tap_ok(shows("kv", " never - - - - 12% 1.2.4 "), "a log that differs has no position");
}

static void test_version(void)
{
	static struct observed observed = { .stats = { .group = "kv", .node = 1 } };

	begin();
	tap_ok(shows("-j kv", "\"version\":\"1.2.3\""), "JSON has this node's version");
	fake.status.lineage = (struct ipc_lineage) { .known = true, .id = { 1 } };
	observed.status = fake.status;
	verdict_of(&observed.status, &observed.verdict);
	capture();
	prometheus_print(&observed, 1);
	release();
	tap_ok(strstr(printed, "\npaxos_info{group=\"kv\",node=\"1\",version=\"1.2.3\","
			       "log_id=\"01000000-0000-0000-0000-000000000000\"} 1\n"),
	       "paxos_info has the version and the log's id");
}

static bool detects_restore(bool expected)
{
	return shows("-j kv", expected ? "\"vmgenid\":true" : "\"vmgenid\":false") &&
	       shows("kv", "cannot detect a restored VM snapshot") != expected;
}

static void test_vmgenid(void)
{
	begin();
	fake.status.vmgenid = true;
	tap_ok(detects_restore(false), "a restored VM is not detected without the device");
	has_vmgenid_device = true;
	tap_ok(detects_restore(true), "it is with the device");
	fake.status.vmgenid = false;
	tap_ok(detects_restore(false), "unless the kernel lacks support");
}

int main(void)
{
	setenv("NO_COLOR", "1", 1);
	test_table();
	test_version();
	test_vmgenid();
	return tap_done();
}
