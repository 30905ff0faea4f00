// SPDX-License-Identifier: GPL-2.0
/* How long paxosctl standby waits for a movable lock, with a fake table and a virtual clock. */
#include <unistd.h>

#include "application/table.h"
#include "captured.h"
#include "commands.h"
#include "config/marker.h"
#include "fake_clock.h"
#include "fake_node.h"
#include "line.h"
#include "lock/process.h"
#include "lock/request.h"
#include "tap.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

#define GROUP "test-standby"
#define NEVER UINT64_MAX

static const struct paxos_lock_detail holding[] = {
	{ .entry = { "a~movable", 1, 0, 1, PAXOS_LOCK_NOTE } },
	{ .entry = { "a", 2, 6000, 1, PAXOS_LOCK_FIRST } },
}, resting[] = {
	{ .entry = { "a", 3, 6000, 2, PAXOS_LOCK_FIRST } },
	{ .entry = { "a~standby", 4, 0, 1, PAXOS_LOCK_NOTE } },
};

static uint64_t hand_over_ms;	/* when the table changes from @holding to @resting */
static bool on_standby;

void process_poll(struct pollfd *fds, size_t count, uint64_t due_us) { sleep(1); }
bool marker_exists(const struct marker *marker) { return on_standby; }

int marker_publish(const struct marker *marker)
{
	on_standby = true;
	return 0;
}

int marker_remove(const struct marker *marker)
{
	on_standby = false;
	return 0;
}

int lock_queue_read(int device, struct lock_queue *queue)
{
	queue->head = (struct paxos_lock_table) { .count = 2, .node = 1 };
	memcpy(queue->row, now_us() / 1000 < hand_over_ms ? holding : resting, sizeof(holding));
	return 0;
}

int lock_queue_refresh(const char *group, int device, struct lock_queue *queue)
{
	return lock_queue_read(device, queue);
}

int lock_table_open(const char *group, int *device, struct lock_queue *queue)
{
	*device = dup(STDOUT_FILENO);
	return lock_queue_read(*device, queue);
}

int main(void)
{
	static const struct {
		const char *name, *line;
		uint64_t hand_over_ms, took_ms;
		int code;
		const char *text;
	} cases[] = {
		{ "on waits for the hand-over", GROUP " on", 30000, 30000, EXIT_DONE,
		  "this host is on standby\n" },
		{ "but only as long as for a move", GROUP " on", NEVER, LOCK_MOVE_WAIT_MS,
		  EXIT_UNKNOWN, "has not given up its locks yet" },
		{ "or until the timeout", GROUP " on -t 2", NEVER, 2000, EXIT_UNKNOWN,
		  "has not given up its locks yet" },
		{ "off waits briefly for a request to queue again", GROUP " off", 0, 5000,
		  EXIT_DONE, "this host is not on standby\n" },
	};

	fake.status.quorum.safe_to_stop = true;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		int code;

		fake_clock.us = 0;
		hand_over_ms = cases[i].hand_over_ms;
		capture();
		code = line_run(&standby_command, cases[i].line);
		release();
		tap_ok(code == cases[i].code && now_us() == cases[i].took_ms * 1000 &&
		       strstr(printed, cases[i].text) &&
		       on_standby == !strstr(cases[i].line, "off"), cases[i].name);
	}
	return tap_done();
}
