// SPDX-License-Identifier: GPL-2.0
/* Readiness, reports to the group, and programs that are slow or crash. */
#include "cases.h"

static const struct ipc_report *report_of(struct host *host)
{
	require(node_of(host)->claim[0].reported);
	return &node_of(host)->claim[0].report;
}

static bool names_slot(struct host *host, uint64_t slot)
{
	const char *phrase = strstr(report_of(host)->error, "applying slot ");

	return phrase && strtoull(phrase + strlen("applying slot "), NULL, 10) == slot &&
	       !report_of(host)->ready;
}

static void write_slots(struct host *host, unsigned int count)
{
	while (count--)
		expect(finish(host_submit(host, 8)), 0);
}

CASE(the_report_follows_the_handle)
{
	start_all();
	world_run(2 * SECOND);
	write_slots(a, 20);
	require(report_of(b)->ready && report_of(b)->applied < 20);
	world_run(SECOND);
	expect(report_of(b)->applied, 20);
	b->fail_save = 1000;
	expect(finish(host_snapshot(b)), -EDQUOT);
	require(report_of(b)->ready && strstr(report_of(b)->error, "cannot save"));
	b->fail_save = 0;
	await(!report_of(b)->error[0]);
	host_close(b);
	require(!report_of(b)->ready && strstr(report_of(b)->error, "stopped"));
}

CASE(a_handle_without_a_directory_does_not_report)
{
	start_all();
	world_run(2 * SECOND);
	host_close(a);
	a->no_directory = true;
	start(a);
	world_run(2 * SECOND);
	require(!report_of(a)->ready);
}

static uint64_t fatal_slot;

static void crash(struct host *host)
{
	if (host->state.count == fatal_slot)
		host->process.dead = true;
}

CASE(a_value_that_crashes_the_program_is_named_after_a_restart)
{
	group.capacity = 10 * MIB;
	start_all();
	world_run(2 * SECOND);
	fatal_slot = 300;
	b->on_callback = crash;
	write_slots(a, 320);
	for (int i = 0; i < 3; i++) {
		host_close(b);
		expect(host_open(b), 0);
		while (!b->process.dead) {
			require(i ? names_slot(b, fatal_slot) : !report_of(b)->ready);
			world_step(2 * MS);
		}
		require(names_slot(b, fatal_slot));
	}
	b->on_callback = NULL;
	host_close(b);
	start(b);
	require(report_of(b)->ready && !report_of(b)->error[0]);
}

static void give_up(struct host *host)
{
	if (host->state.count == fatal_slot)
		paxos_abort(host->paxos, "out of disk space");
}

CASE(an_aborted_handle_reports_the_slot_and_applies_nothing_more)
{
	struct request *last;

	start_all();
	world_run(2 * SECOND);
	fatal_slot = 2;
	a->on_callback = give_up;
	for (int i = 0; i < 4; i++)
		last = host_submit(a, 8);
	expect(finish(last), -ETIMEDOUT);
	expect(a->error, -ECANCELED);
	expect(a->state.count, 2);
	host_close(a);
	require(names_slot(a, 2) && strstr(report_of(a)->error, "out of disk space"));
	expect(report_of(a)->applied, 1);
}

CASE(a_handle_is_not_ready_while_it_replays)
{
	group.capacity = 10 * MIB;
	start_all();
	write_slots(a, 500);
	host_close(a);
	expect(host_open(a), 0);
	await(a->state.count);
	require(reason_has(a, "replaying") && !report_of(a)->ready);
	await(host_info(a).ready);
	expect(a->state.count, 500);
	require(report_of(a)->ready);
}

CASE(a_handle_is_not_ready_until_it_has_caught_up_after_a_transfer)
{
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	make_blank(c);
	node_of(c)->lag_us = 5 * SECOND;
	node_start(node_of(c), 0);
	expect(host_open(c), 0);
	await(node_of(c)->trim);
	c->stalled_us = UINT64_MAX;
	write_slots(a, 3);
	c->stalled_us = 0;
	await(host_info(c).ready);
	expect(c->state.count, history_end().count);
}

CASE(a_ready_handle_stays_ready_when_it_lags)
{
	group.capacity = 10 * MIB;
	start_all();
	b->stalled_us = UINT64_MAX;
	write_slots(a, 500);
	b->stalled_us = 0;
	for (; b->state.count < 500; world_step(MS))
		require(host_info(b).ready);
}

/* More values than the window holds, so that some are unsent. */
static void expect_success_despite(uint64_t *delay, uint64_t value)
{
	size_t first = world.requests;

	group.latency_us = 5 * MS;
	for (int i = 0; i < 20; i++)
		host_submit(a, 30 * KIB);
	host_read(a);
	host_snapshot(a);
	*delay = value;
	await(!a->pending);
	for (size_t i = first; i < world.requests; i++)
		expect(world.request[i]->error, 0);
}

CASE(a_busy_program_does_not_time_out_its_requests)
{
	group.capacity = 10 * MIB;
	start_all();
	world_run(20 * SECOND);
	expect_success_despite(&a->apply_us, 12 * SECOND);
	expect_success_despite(&a->stalled_us, time_us + 12 * SECOND);
	/* The first attempts have to be repeated after the pause. */
	group.faults.queue_full = true;
	host_submit(a, 8);
	group.faults.queue_full = false;
	a->stalled_us = time_us + 12 * SECOND;
	expect(finish(world.request[world.requests - 1]), 0);
}

CASE(the_requests_of_a_busy_program_still_end)
{
	start_all();
	node_of(a)->side = 1;
	host_submit(a, 8);
	host_read(a);
	for (int rounds = 0; a->pending; rounds++) {
		require(rounds < 12);
		a->stalled_us = time_us + 12 * SECOND;
		while (time_us < a->stalled_us)
			world_step(SECOND);
	}
}

static unsigned int failed_saves_in_a_minute(uint64_t save_us)
{
	uint64_t before;

	host_close(a);
	start(a);
	a->fail_save = 1000;
	a->defer_save = 1000;
	a->save_us = save_us;
	before = a->saves;
	write_bytes_through(b, CAPACITY / 2);
	world_run(60 * SECOND);
	return a->saves - before;
}

CASE(a_failing_save_is_retried_with_backoff)
{
	start_all();
	require(failed_saves_in_a_minute(0) <= 11 && a->saves >= 8);
	require(failed_saves_in_a_minute(10 * SECOND) <= 3);
	a->fail_save = 0;
	await(node_of(a)->trim);
}

CASE(a_write_that_fails_for_lack_of_a_snapshot_says_so)
{
	start_all();
	for (struct host *host = world.host; is_host(host); host++)
		host->fail_save = 1000;
	for (int i = 0; i < 100 && !node_refuses_values(node_of(a)); i++)
		write_bytes_through(a, 1);
	host_submit(a, 8);
	expect(host_wait(a), -ENOSPC);
	require(strstr(paxos_error(a->paxos), "cannot save a snapshot in"));
	require(strstr(paxos_error(a->paxos), a->process.disk.path));
}
