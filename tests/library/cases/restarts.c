// SPDX-License-Identifier: GPL-2.0
/* The log that a restart reads depends on the size of the state, not on that of the journal. */
#include "cases.h"
#include "snapshot/space.h"

#define SLOT (4 * KIB)
#define SLOTS(bytes) ((bytes) / SLOT)

static struct ipc_status status;

static void set_log(uint64_t first, uint64_t bytes)
{
	uint64_t last = first - 1 + SLOTS(bytes);

	status = (struct ipc_status) {
		.node = 1, .first = first, .durable = last, .delivered = last,
		.disk_size = 100000ull * MIB, .disk_used = bytes, .peers = 1,
		.peer = { { .node = 2, .member = true, .heard = true, .chosen = last,
			    .health = PAXOS_HEALTH_OK } },
	};
}

static uint64_t surplus(struct space space)
{
	return space_surplus(&space, "libpaxos", &status, status.delivered);
}

CASE(restart_a_save_is_due_when_the_log_outweighs_the_snapshot)
{
	struct space space = { .size = 100 * MIB };

	set_log(1, 500 * MIB);
	require(!space_outgrown(&space, &status, SLOTS(111 * MIB), 0, 0));
	require(space_outgrown(&space, &status, SLOTS(113 * MIB), 0, 0));
	require(!space_outgrown(&space, &status, SLOTS(113 * MIB), SLOTS(2 * MIB), 0));
	space_saved(&space, SECOND, SECOND);
	require(!space_outgrown(&space, &status, SLOTS(113 * MIB), 0, 9 * SECOND));
	require(space_outgrown(&space, &status, SLOTS(113 * MIB), 0, 10 * SECOND));
}

CASE(restart_the_kept_log_follows_the_state)
{
	set_log(1, 70 * MIB);
	expect(surplus((struct space) { 0 }), 0);
	set_log(1, 200 * MIB);
	expect(surplus((struct space) { 0 }), SLOTS(136 * MIB));
	expect(surplus((struct space) { .size = 100 * MIB }), SLOTS(36 * MIB));
	expect(space_surplus(&(struct space) { 0 }, "libpaxos", &status, 5000), 5000);
	status.retain = SLOTS(150 * MIB);
	expect(surplus((struct space) { 0 }), 0);
	status.retain = 0;
	status.claims = 1;
	status.claim[0] = (struct ipc_claim) { "reader", 6000 };
	expect(surplus((struct space) { 0 }), 6000);
}

CASE(restart_the_log_is_kept_for_a_member_that_is_away)
{
	set_log(1000, 500 * MIB);
	status.peer[0].chosen = 2000;
	expect(surplus((struct space) { 0 }), 0);
	status.peer[0].chosen = status.delivered;
	status.peer[0].health = PAXOS_HEALTH_UNREACHABLE;
	expect(surplus((struct space) { 0 }), 0);
	status.peer[0].chosen = 0;
	expect(surplus((struct space) { 0 }), 0);
	/* It needs a snapshot anyway. */
	status.peer[0].chosen = 998;
	require(surplus((struct space) { 0 }));

	set_log(1000, 520 * MIB);
	status.peer[0].chosen = 2000;
	require(surplus((struct space) { 0 }));
	expect(surplus((struct space) { .size = 100 * MIB }), 0);
	expect(surplus((struct space) { .unsized = true }), 0);
}

static uint64_t bytes_after(uint64_t slot)
{
	return group.log[group.chosen].end - group.log[slot].end;
}

static void grow_log(uint64_t bytes)
{
	for (uint64_t slot = group.chosen; bytes_after(slot) < bytes; world_step(10 * MS))
		for (int i = 0; i < 100; i++)
			group_append("foreign", 7, 0, 0);
}

static void reboot_on_large_journals(bool stored)
{
	group.capacity = 100000ull * MIB;
	group.real_sizes = true;
	world.audit = 100;
	for (struct host *host = world.host; is_host(host); host++)
		host->storage.enabled = stored;
	start_all();
	expect(finish(host_submit(a, 100)), 0);
	host_close(c);
	node_stop(node_of(c));
	grow_log(100 * MIB);
	start(c);
	require(!c->restores && !group.messages);
	world_run(3 * SECOND);
	for (struct host *host = world.host; is_host(host); host++) {
		require(bytes_after(node_of(host)->trim) < 73 * MIB);
		require(bytes_after(host_info(host).saved) < 19 * MIB);
	}
}

CASE(restart_reads_a_bounded_log_and_a_reboot_needs_no_transfer)
{
	reboot_on_large_journals(false);
}

CASE(restart_of_a_state_on_disk_does_so_too)
{
	reboot_on_large_journals(true);
}

/* The program on host a is stopped until its journal is full. */
static void leave_backlog(void)
{
	group.capacity = 4 * MIB;
	world.audit = 0;
	start_all();
	host_close(a);
	while (group.log[node_of(a)->delivered].end < group.capacity)
		expect(finish(host_submit(b, 100)), 0);
}

CASE(restart_with_a_backlog_does_not_save_in_every_round)
{
	leave_backlog();
	start(a);
	require(a->saves <= 12);
	await(node_of(a)->trim > node_of(a)->delivered / 2);
}

static void apply_slowly(struct host *host)
{
	host->apply_us = 10 * MS;
}

CASE(restart_with_a_slow_program_still_frees_space)
{
	leave_backlog();
	a->on_callback = apply_slowly;
	expect(host_open(a), 0);
	await(host_info(a).applied >= 1000);
	require(node_of(a)->trim >= 500);
}
