// SPDX-License-Identifier: GPL-2.0
/* Handles without apply().  The replicas' history checks that no value is applied twice. */
#include <poll.h>

#include "cases.h"
#include "log/entry.h"

#define SUBMITTERS	600	/* more than the kernel remembers clients */
#define LONG		(20 * ENTRY_ROOM)
#define UNFINISHED_MAX	32

static struct host submitters[SUBMITTERS], *const one = submitters;
static unsigned int count;

static void on_done(void *user, void *token, int error, const char *message)
{
	struct request *request = token;

	trace("submitter: request %lu: %s", request->number, message ?: "done");
	require(request->host == user && request->outcome == PENDING);
	request->error = error;
	request->outcome = !error ? SUCCEEDED : error == -ETIMEDOUT ? UNKNOWN : REFUSED;
	request->host->pending--;
	require(request->outcome != REFUSED || !request->applied);
}

static struct host *add_submitter(struct host *beside)
{
	struct host *host = &submitters[count++];
	struct paxos_options options = {
		.size = sizeof(options), .group = GROUP_NAME, .user = host, .done = on_done,
	};

	host->process.node = node_of(beside);
	enter(host);
	expect(paxos_open(&host->paxos, &options), 0);
	return host;
}

static bool has_work(struct host *host)
{
	struct pollfd poller = { .fd = paxos_fd(enter(host)), .events = POLLIN };

	system_run_timer();
	return poll(&poller, 1, 0);
}

static void step(void)
{
	for (struct host *host = submitters; host < submitters + count; host++)
		if (time_us >= host->stalled_us && (!host->polls || has_work(host))) {
			host->calls++;
			expect(paxos_process(enter(host), 0), 0);
		}
	world_step(2 * MS);
}

static void run(uint64_t us)
{
	for (uint64_t end_us = time_us + us; time_us < end_us;)
		step();
}

static int outcome_of(struct request *request)
{
	for (uint64_t end_us = time_us + 120 * SECOND; request->outcome == PENDING; step())
		require(time_us < end_us);
	return request->error;
}

static struct paxos_info info_of(struct host *host)
{
	struct paxos_info info = { .size = sizeof(info) };

	expect(paxos_info(enter(host), &info), 0);
	return info;
}

static void begin(void)
{
	start_all();
	expect(finish(host_submit(b, 100)), 0);
	add_submitter(a)->polls = true;
	expect(outcome_of(host_submit(one, 100)), 0);
}

/* A read sees every value that succeeded. */
static void end(void)
{
	while (count)
		host_close(&submitters[--count]);
	expect(finish(host_read(b)), 0);
	for (size_t i = 0; i < world.requests; i++)
		if (world.request[i]->kind == SUBMIT && world.request[i]->outcome == SUCCEEDED &&
		    !world.request[i]->applied)
			fail("value %zu succeeded, but was not applied", i);
}

/* The submitters do not run meanwhile. */
static void trim_past_now(void)
{
	uint64_t slot;

	world_run(20 * MS);
	slot = group.chosen;
	while (node_of(a)->freed <= slot)
		write_bytes_through(b, 8 * KIB);
}

static void append_entry(enum entry_kind kind, uint64_t origin, uint32_t part, uint32_t parts)
{
	const struct entry_head head = {
		.kind = kind, .origin = origin, .number = 1 + part, .count = parts, .part = part,
	};
	unsigned char entry[ENTRY_HEAD_BYTES + 1] = { 0 };

	entry_write_head(entry, &(struct entry_format) { .magic = 0x314c5850 }, &head);
	group_append(entry, sizeof(entry), 0, 0);
}

CASE(a_submitter_has_no_state)
{
	struct paxos_info info;

	begin();
	expect(host_read(one)->error, -EINVAL);
	expect(host_snapshot(one)->error, -EINVAL);
	info = info_of(one);
	require(info.ready && !info.applied && info.chosen == group.chosen && info.node == 1);
	end();
}

CASE(a_submitter_works_after_a_trim_and_without_a_replica)
{
	begin();
	trim_past_now();
	c->no_directory = true;
	host_close(c);
	expect(host_open(c), 0);
	await(c->error);
	require(c->error == -ESTALE && strstr(paxos_error(c->paxos), "without apply()"));
	host_close(c);
	expect(outcome_of(host_submit(add_submitter(c), 100)), 0);
	expect(outcome_of(host_submit(one, VALUE_MIN)), 0);
	expect(outcome_of(host_submit(one, 2 * ENTRY_ROOM)), 0);
	end();
}

CASE(an_idle_submitter_has_no_work)
{
	begin();
	run(SECOND);
	one->calls = 0;
	for (int i = 0; i < 100; i++) {
		host_submit(b, 100);
		run(100 * MS);
	}
	expect(one->calls, 0);
	end();
}

CASE(an_idle_submitter_reports_restarts_of_the_group)
{
	begin();
	node_unload(node_of(a));
	require(!info_of(one).ready);
	expect(outcome_of(host_submit(one, 100)), -EHOSTUNREACH);
	node_start(node_of(a), 0);
	world_run(2 * SECOND);
	require(info_of(one).ready);
	expect(outcome_of(host_submit(one, 100)), 0);
	end();
}

CASE(a_slow_submitter_learns_its_outcome_after_a_trim)
{
	struct request *request;

	begin();
	request = host_submit(one, 100);
	trim_past_now();
	world_run(60 * SECOND);
	expect(outcome_of(request), 0);
	end();
}

CASE(an_idle_submitter_survives_its_eviction_and_a_trim)
{
	begin();
	trim_past_now();
	clients_evict(PAXOS_CLIENTS_MAX);
	expect(outcome_of(host_submit(one, 100)), 0);
	end();
}

/* The value is chosen, but the submitter does not know that, and the kernel has forgotten it. */
static struct request *lose_result_and_evict(void)
{
	struct request *request;

	begin();
	group.faults.lose_result = 1000;
	request = host_submit(one, 100);
	await(request->applied);
	world_run(20 * MS);
	group.faults.lose_result = 0;
	clients_evict(PAXOS_CLIENTS_MAX);
	node_stop(node_of(a));
	node_start(node_of(a), 0);
	return request;
}

CASE(an_evicted_submitter_finds_its_value_in_the_log)
{
	expect(outcome_of(lose_result_and_evict()), 0);
	end();
}

CASE(an_evicted_submitter_does_not_repeat_a_trimmed_value)
{
	struct request *request = lose_result_and_evict();

	trim_past_now();
	expect(outcome_of(request), -ETIMEDOUT);
	expect(outcome_of(host_submit(one, 100)), 0);
	end();
}

/* Its position in the old log says nothing about the new one. */
CASE(a_submitter_gives_up_its_values_when_the_log_is_replaced)
{
	struct request *request;

	begin();
	request = host_submit(one, 100);
	start_new_group();
	expect(outcome_of(request), -ETIMEDOUT);
	for (size_t i = 0; i < request->number; i++)
		world.request[i]->outcome = UNKNOWN;
	expect(outcome_of(host_submit(one, LONG / 10)), 0);
	end();
}

CASE(a_submitter_continues_after_a_salvage)
{
	struct request *request;

	begin();
	world_run(SECOND);
	one->stalled_us = time_us + SECOND;
	request = host_submit(one, 100);
	world_salvage(a);
	for (struct node *node = group.node; is_node(node); node++)
		node_start(node, 0);
	require(!outcome_of(request) || request->outcome == UNKNOWN);
	expect(outcome_of(host_submit(one, 2 * ENTRY_ROOM)), 0);
	end();
}

CASE(a_submitter_is_refused_on_a_node_that_needs_a_snapshot)
{
	begin();
	host_close(c);
	node_stop(node_of(c));
	write_bytes_through(a, 2 * CAPACITY);
	node_start(node_of(c), 0);
	await(node_of(c)->snapshot);
	expect(outcome_of(host_submit(add_submitter(c), 100)), -EHOSTUNREACH);
	end();
}

/* Returns when the first parts are chosen, and the last ones are not yet proposed. */
static struct request *begin_long_value(size_t length)
{
	struct request *request = host_submit(one, length);
	uint64_t slot = group.chosen;

	while (paxos_process(enter(one), 0), group.chosen == slot)
		world_step(10 * MS);
	return request;
}

static void crowd_out(unsigned int values)
{
	static uint64_t origin;

	while (values--)
		append_entry(ENTRY_PART, ++origin, 0, 2);
}

CASE(a_submitter_notices_that_its_long_value_is_dropped)
{
	struct request *request;

	group.capacity = 16 * MIB;
	begin();
	request = begin_long_value(LONG);
	crowd_out(UNFINISHED_MAX - 1);
	expect(outcome_of(request), 0);
	request = begin_long_value(5 * LONG);
	crowd_out(UNFINISHED_MAX);
	expect(outcome_of(request), -ENOBUFS);
	request = begin_long_value(LONG / 2);
	crowd_out(UNFINISHED_MAX);
	expect(outcome_of(request), -ETIMEDOUT);
	end();
}

CASE(a_submitter_does_not_refuse_a_value_that_only_it_has_dropped)
{
	struct request *request;

	group.capacity = 16 * MIB;
	begin();
	for (uint64_t origin = 1; origin < UNFINISHED_MAX; origin++)
		append_entry(ENTRY_PART, -origin, 0, 2);
	world_run(SECOND);
	request = begin_long_value(LONG / 2);
	for (uint64_t origin = 1; origin < UNFINISHED_MAX; origin++)
		append_entry(ENTRY_PART, -origin, 1, 2);
	crowd_out(1);
	expect(outcome_of(request), -ETIMEDOUT);
	await(request->applied);
	end();
}

/* A submitter cannot be sure of a drop, so it must not cause one by its own values. */
CASE(a_submitter_has_few_long_values_in_flight)
{
	group.capacity = 1024 * MIB;
	world.audit = 0;
	begin();
	group.latency_us = 80 * MS;
	for (int i = 0; i < 600; i++)
		host_submit(one, ENTRY_ROOM / 2);
	while (one->pending)
		step();
	group.faults.shuffle = 1000;
	for (int i = 0; i < 120; i++)
		host_submit(one, ENTRY_ROOM);
	for (size_t i = 0; i < world.requests; i++)
		expect(outcome_of(world.request[i]), 0);
	end();
}

CASE(an_import_discards_the_long_value_of_a_submitter)
{
	struct request *request;
	struct bytes backup;

	group.capacity = 16 * MIB;
	start_all();
	expect(finish(host_submit(b, 100)), 0);
	backup = take_backup(b);
	start_new_group();
	world.request[0]->outcome = UNKNOWN;
	add_submitter(a);
	request = begin_long_value(LONG);
	expect(finish(host_import(b, backup)), 0);
	require(outcome_of(request));
	free(backup.data);
	end();
}

CASE(more_submitters_than_the_kernel_remembers)
{
	group.capacity = 16 * MIB;
	start_all();
	while (count < SUBMITTERS)
		add_submitter(&world.host[count % 3]);
	for (int round = 0; round < 3; round++) {
		size_t first = world.requests;

		for (unsigned int i = 0; i < count; i++)
			host_submit(&submitters[i], 20);
		for (size_t i = first; i < world.requests; i++)
			expect(outcome_of(world.request[i]), 0);
	}
	end();
}

static void disturb(void)
{
	struct node *node = &group.node[between(0, 2)];

	if (chance(3))
		clients_evict(PAXOS_CLIENTS_MAX);
	if (chance(2))
		submitters[between(0, count - 1)].stalled_us = time_us + between(0, 2 * SECOND);
	if (chance(2))
		crowd_out(between(1, UNFINISHED_MAX));
	if (chance(2))
		node_stop(node);
	if (!node->running && chance(100))
		node_start(node, between(0, 50 * MS));
}

CASE(submitters_under_random_faults)
{
	unsigned int outcomes[UNKNOWN + 1] = { 0 };

	world.audit = 0;
	start_all();
	while (count < 6)
		add_submitter(&world.host[count % 3])->polls = chance(500);
	group.faults = (struct group_faults) { .slow = 100, .lose_result = 20 };
	for (int i = 0; i < 15000; i++, step(), disturb()) {
		struct host *host = &submitters[between(0, count - 1)];

		if (chance(200) && host->pending < 12)
			host_submit(host, between(VALUE_MIN, chance(20) ? LONG / 2 : 4 * KIB));
	}
	group.faults = (struct group_faults) { 0 };
	for (struct node *node = group.node; is_node(node); node++)
		if (!node->running)
			node_start(node, 0);
	for (size_t i = 0; i < world.requests; i++) {
		outcome_of(world.request[i]);
		outcomes[world.request[i]->outcome]++;
	}
	trace("%u succeeded, %u refused, %u unknown", outcomes[SUCCEEDED], outcomes[REFUSED],
	      outcomes[UNKNOWN]);
	require(outcomes[SUCCEEDED] > world.requests / 2 && outcomes[UNKNOWN]);
	for (unsigned int i = 0; i < count; i++)
		expect(outcome_of(host_submit(&submitters[i], 100)), 0);
	end();
}
