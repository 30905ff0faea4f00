// SPDX-License-Identifier: GPL-2.0
/* Limits, outcomes and wake-ups of requests. */
#include "cases.h"

CASE(values_around_slot_boundaries_are_applied)
{
	start_all();
	for (size_t slots = 1; slots <= 2; slots++)
		for (size_t less = 2; less <= 6; less++)
			expect(finish(host_submit(a, slots * (PAXOS_VALUE_MAX - 40) - less)), 0);
	catch_up(b);
}

CASE(the_longest_value_passes_through_a_smaller_journal)
{
	group.capacity = 10 * MIB;
	world.audit = 0;
	start(a);
	start(b);
	expect(host_submit(a, PAXOS_SUBMIT_MAX + 1)->error, -EMSGSIZE);
	expect(paxos_submit(enter(a), "", SIZE_MAX, NULL), -EMSGSIZE);
	expect(finish(host_submit(a, PAXOS_SUBMIT_MAX)), 0);
	catch_up(b);
	require(node_of(a)->trim && b->state.count == 1);
}

CASE(pending_requests_are_limited)
{
	group.capacity = 10 * MIB;
	start(a);
	for (int i = 0; i < PAXOS_PENDING_MAX; i++)
		expect((i % 16 ? host_read(a) : host_submit(a, VALUE_MIN))->outcome, PENDING);
	expect(host_submit(a, VALUE_MIN)->error, -EAGAIN);
	expect(host_read(a)->error, -EAGAIN);
	expect(host_snapshot(a)->error, -EAGAIN);
	expect(host_wait(a), 0);
	expect(finish(host_submit(a, VALUE_MIN)), 0);
}

CASE(pending_bytes_are_limited)
{
	start(a);
	for (size_t bytes = 0; bytes < PAXOS_PENDING_BYTES_MAX; bytes += PAXOS_SUBMIT_MAX)
		expect(host_submit(a, PAXOS_SUBMIT_MAX)->outcome, PENDING);
	expect(host_submit(a, VALUE_MIN)->error, -EAGAIN);
	require(a->process.memory < PAXOS_PENDING_BYTES_MAX + MIB);
	node_stop(node_of(a));
	require(host_wait(a) < 0 && a->process.memory < MIB);
	expect(host_submit(a, VALUE_MIN)->outcome, PENDING);
}

CASE(small_values_share_slots)
{
	start_all();
	for (int i = 0; i < 1000; i++)
		host_submit(a, 16);
	expect(host_wait(a), 0);
	require(group.chosen <= PAXOS_CLIENT_WINDOW + 1);
}

static void expect_timeout(struct request *request, uint64_t timeout_us)
{
	require(finish(request) < 0);
	require(request->ended_us - request->started_us >= timeout_us);
	require(request->ended_us - request->started_us <= timeout_us + 2 * SECOND);
}

CASE(requests_time_out_without_a_quorum)
{
	struct request *value;

	b->timeout_ms = 500;
	start_all();
	node_of(a)->side = 1;
	node_of(b)->side = 2;
	value = host_submit(a, 100);
	expect_timeout(value, 10 * SECOND);
	expect(value->error, -ETIMEDOUT);
	expect_timeout(host_read(a), 10 * SECOND);
	expect_timeout(host_submit(b, 100), 500 * MS);
	expect_timeout(host_read(b), 500 * MS);
	require(!host_info(a).ready);
}

CASE(requests_are_retried_while_the_queue_is_full)
{
	struct request *value, *read;

	start_all();
	group.faults.queue_full = true;
	value = host_submit(a, 100);
	expect_timeout(value, 10 * SECOND);
	expect(value->error, -EHOSTUNREACH);
	expect(finish(host_read(a)), -EHOSTUNREACH);
	value = host_submit(a, 100);
	read = host_read(a);
	world_run(SECOND);
	group.faults.queue_full = false;
	expect(finish(value), 0);
	expect(finish(read), 0);
}

CASE(a_late_read_gets_its_whole_timeout)
{
	struct request *early, *late;

	start_all();
	node_of(a)->side = 1;
	early = host_read(a);
	world_run(9 * SECOND);
	late = host_read(a);
	expect_timeout(early, 10 * SECOND);
	node_of(a)->side = 0;
	expect(finish(late), 0);
}

CASE(a_late_value_gets_its_whole_timeout)
{
	struct request *late;

	start_all();
	node_of(a)->side = 1;
	for (int i = 0; i <= PAXOS_CLIENT_WINDOW; i++) {
		host_submit(a, 100);
		world_step(MS);
	}
	world_run(9 * SECOND);
	late = host_submit(a, 100);
	world_run(3 * SECOND);
	node_of(a)->side = 0;
	expect(finish(late), 0);
}

CASE(snapshots_do_not_postpone_timeouts)
{
	struct request *read;

	start_all();
	node_of(a)->side = 1;
	read = host_read(a);
	for (int i = 0; i < 4; i++) {
		expect(finish(host_snapshot(a)), 0);
		world_run(5 * SECOND);
	}
	expect(read->outcome, REFUSED);
}

CASE(a_first_value_completes_although_its_log_is_replaced)
{
	struct request *value;

	start_all();
	value = host_submit(a, 100);
	group_advance(10 * MS);
	world_format();
	for (struct host *host = world.host; is_host(host); host++)
		node_start(node_of(host), 0);
	finish(value);
}

CASE(the_timeout_is_at_most_an_hour)
{
	a->timeout_ms = 3600001;
	expect(host_open(a), -EINVAL);
	a->timeout_ms = 3600000;
	start_all();
	node_of(a)->side = 1;
	host_submit(a, 100);
	host_read(a);
	world_run(20 * SECOND);
	node_of(a)->side = 0;
	expect(a->pending, 2);
	expect(host_wait(a), 0);
}

CASE(wait_prefers_an_unknown_outcome_and_reports_it_once)
{
	struct request *unknown, *refused;

	start_all();
	node_of(a)->side = 1;
	unknown = host_submit(a, 100);
	world_run(SECOND);
	node_stop(node_of(a));
	refused = host_submit(a, 100);
	expect(host_wait(a), -ETIMEDOUT);
	require(*paxos_error(a->paxos));
	require(unknown->outcome == UNKNOWN && refused->outcome == REFUSED);
	expect(host_wait(a), 0);
}

CASE(a_refused_retry_leaves_the_outcome_unknown)
{
	struct request *value;

	start_all();
	node_of(a)->lag_us = SECOND;
	value = host_submit(a, 100);
	await(value->applied);
	node_stop(node_of(a));
	expect(finish(value), -ETIMEDOUT);
}

CASE(a_value_inside_a_snapshot_has_an_unknown_outcome)
{
	struct request *value;

	a->timeout_ms = 3600000;
	start_all();
	node_of(a)->lag_us = SECOND;
	value = host_submit(a, 100);
	await(value->applied);
	node_stop(node_of(a));
	write_bytes_through(b, 2 * CAPACITY);
	clients_evict(PAXOS_CLIENTS_MAX);
	node_start(node_of(a), 0);
	expect(finish(value), -ETIMEDOUT);
	catch_up(a);
}

CASE(requests_survive_a_module_reload)
{
	a->polls = true;
	start_all();
	host_submit(a, 100 * KIB);
	host_read(a);
	node_unload(node_of(a));
	world_run(3 * SECOND);
	node_start(node_of(a), SECOND);
	await(!a->pending);
	require(world.request[0]->outcome == SUCCEEDED && world.request[1]->outcome == SUCCEEDED);
}

CASE(an_evicted_client_applies_each_value_once)
{
	start_all();
	expect(finish(host_submit(a, 100)), 0);
	node_of(a)->lag_us = SECOND;
	/* The rejection of the retry arrives before the library has read that far. */
	for (int i = 0; i < 300; i++)
		group_append(NULL, 0, 0, 0);
	group.capacity = MIB;
	host_submit(a, 100);
	world_run(100 * MS);
	node_stop(node_of(a));
	clients_evict(1);
	node_start(node_of(a), 0);
	host_submit(a, 100);
	world_run(500 * MS);
	a->stalled_us = time_us + 2 * SECOND;
	world_run(2 * SECOND);
	expect(host_wait(a), 0);
	world_run(3 * SECOND);
	expect(b->state.count, 3);
}

CASE(a_read_waits_for_a_lagging_node)
{
	start_all();
	node_of(b)->lag_us = 2 * SECOND;
	expect(finish(host_submit(a, 100)), 0);
	expect(finish(host_read(b)), 0);
	expect(b->state.count, 1);
}

CASE(a_read_does_not_join_an_earlier_barrier)
{
	start_all();
	node_of(b)->side = 1;
	node_of(b)->lag_us = SECOND;
	host_read(b);
	world_run(10 * MS);
	expect(finish(host_submit(a, 100)), 0);
	host_read(b);
	node_of(b)->side = 0;
	expect(host_wait(b), 0);
}

CASE(entries_of_other_programs_are_skipped)
{
	start_all();
	group_append("other", 5, 0, 0);
	group_append("PXL1", 4, 0, 0);
	group_append(NULL, 0, 0, 0);
	expect(finish(host_submit(a, 100)), 0);
	catch_up(b);
	expect(host_info(b).skipped, 2);
	expect(b->state.count, 1);
}

CASE(an_entry_of_a_later_version_stops_the_handle)
{
	static const unsigned char entry[40] = "PXL1\x40";

	start_all();
	group_append(entry, sizeof(entry), 0, 0);
	host_submit(a, 100);
	host_read(a);
	await(a->error);
	expect(a->error, -EPROTO);
	expect(paxos_process(enter(a), 0), -EPROTO);
	expect(host_submit(a, 100)->error, -EPROTO);
	require(!host_info(a).ready);
}

CASE(without_a_directory_nothing_is_trimmed)
{
	for (struct host *host = world.host; is_host(host); host++)
		host->no_directory = true;
	start_all();
	require(finish(host_snapshot(a)) < 0);
	while (!node_refuses_values(node_of(a)))
		write_bytes_through(a, 1);
	expect(finish(host_submit(a, 100)), -ENOSPC);
	require(!node_of(a)->trim && !node_of(a)->claims);
}

CASE(without_a_directory_a_trimmed_log_is_fatal)
{
	start_all();
	write_bytes_through(a, CAPACITY);
	host_close(a);
	a->no_directory = true;
	if (!host_open(a))
		await(a->error);
	expect(a->error, -ESTALE);
}

/* The periodic tick would hide a lost wake-up, so each request must finish well before it. */
CASE(the_descriptor_announces_all_work)
{
	world.ballast = 3 * MIB;
	group.capacity = 10 * MIB;
	for (struct host *host = world.host; is_host(host); host++)
		host->polls = true;
	start_all();
	a->defer_save = 500;
	for (int i = 0; i < 24; i++) {
		struct request *request = i % 4 == 0 ? host_submit(a, 100) :
					  i % 4 == 1 ? host_submit(a, 400 * KIB) :
					  i % 4 == 2 ? host_read(b) : host_snapshot(a);

		expect(finish(request), 0);
		if (request->ended_us - request->started_us > 30 * MS)
			fail("a request of kind %d waited for the timer", request->kind);
		/* A snapshot waits until its slot is durable, which nothing announces. */
		world_run(213 * MS);
	}
}

CASE(a_lone_writer_still_sees_other_values_promptly)
{
	a->polls = true;
	start_all();
	for (int i = 0; i < 5; i++) {
		struct request *value;

		for (int own = 0; own < 20; own++)
			expect(finish(host_submit(a, 8)), 0);
		value = host_submit(b, 8);
		expect(finish(value), 0);
		await(a->state.count == b->state.count);
		require(time_us - value->ended_us <= 20 * MS);
	}
}

static void expect_idle(struct host *host, const char *situation)
{
	world_run(2 * SECOND);
	host->calls = 0;
	world_run(5 * SECOND);
	if (host->calls > 250)
		fail("%s, the handle had work in %lu of 1000 turns", situation, host->calls);
}

CASE(a_waiting_handle_does_not_spin)
{
	a->polls = true;
	a->timeout_ms = 3600000;
	start_all();
	expect_idle(a, "without requests");
	host_read(a);
	host_submit(a, 100);
	node_of(a)->side = 1;
	expect_idle(a, "without a quorum");
	node_stop(node_of(a));
	expect_idle(a, "with a stopped group");
	node_unload(node_of(a));
	expect_idle(a, "without the module");
	node_start(node_of(a), 7 * SECOND);
	expect_idle(a, "during recovery");
	write_bytes_through(b, 2 * CAPACITY);
	host_close(b);
	host_close(c);
	node_of(a)->side = 0;
	expect_idle(a, "without a peer that has a snapshot");
	start(b);
	catch_up(a);
	start(c);
	a->fail_save = 1000;
	write_bytes_through(b, 2 * CAPACITY);
	expect_idle(a, "with a full journal and failing saves");
}

/* A newer snapshot would include the value, whose outcome would then be unknown. */
CASE(a_value_succeeds_while_its_host_fetches_a_small_import)
{
	struct request *request;
	struct bytes backup;

	start_all();
	expect(finish(host_submit(a, 100)), 0);
	backup = take_backup(a);
	start_new_group();
	host_close(b);
	host_close(c);
	expect(finish(host_import(a, backup)), 0);
	free(backup.data);
	expect(host_open(b), 0);
	request = host_submit(b, 100);
	host_turn(b);
	b->stalled_us = time_us + 20 * MS;
	expect(finish(request), 0);
}
