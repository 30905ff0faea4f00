// SPDX-License-Identifier: GPL-2.0
/* The entries in flight: when their number grows, and the outcomes of a wide window. */
#include "cases.h"
#include "log/entry.h"
#include "log/state.h"
#include "machine/machine.h"

#define FAR_US		(80 * MS)
#define FULL		(ENTRY_ROOM - sizeof(uint32_t))	/* a value that fills one entry */
#define WINDOW_MAX	(WINDOW_LANES_MAX * PAXOS_CLIENT_WINDOW)
#define UNFINISHED_MAX	32

static unsigned int in_flight(void)
{
	const struct session *session = a->paxos->session;

	return requests_pending(node_of(a)->listener) - session_requesting(session, LINK_CLAIM) -
	       session_requesting(session, LINK_TRIM);
}

/* Only host a runs a program, and its journal never fills. */
static void begin(uint64_t latency_us, uint64_t slot_us)
{
	group.capacity = 1024 * MIB;
	world.audit = 0;
	start_all();
	host_close(b);
	host_close(c);
	group.latency_us = latency_us;
	group.slot_us = slot_us;
}

static void fill(size_t length, unsigned int values)
{
	while (a->pending < values)
		expect(host_submit(a, length)->outcome, PENDING);
}

/* Keeps @values pending for @us, and returns the most entries that were in flight. */
static unsigned int load(size_t length, unsigned int values, uint64_t us)
{
	unsigned int most = 0;

	for (uint64_t end_us = time_us + us; time_us < end_us;) {
		fill(length, values);
		world_step(MS);
		most = larger(most, in_flight());
	}
	return most;
}

static void widen(void)
{
	begin(FAR_US, 0);
	require(load(FULL, 300, 9 * FAR_US) >= WINDOW_MAX);
	expect(host_wait(a), 0);
}

static unsigned int count_outcomes(enum outcome outcome)
{
	unsigned int count = 0;

	for (size_t i = 0; i < world.requests; i++)
		count += world.request[i]->outcome == outcome;
	return count;
}

static void expect_all_applied(void)
{
	expect(host_wait(a), 0);
	world_run(SECOND);
	expect(count_outcomes(SUCCEEDED), world.requests);
	expect(a->state.count, world.requests);
}

static unsigned int count_clients(void)
{
	uint64_t client[PAXOS_CLIENTS_MAX];
	unsigned int count = 0;

	for (uint64_t slot = 1; slot <= group.chosen; slot++) {
		unsigned int i = 0;

		client[count] = group.log[slot].client;
		while (client[i] != client[count])
			i++;
		count += i == count && client[i];
	}
	return count;
}

CASE(the_window_fills_a_long_path_and_returns_its_memory)
{
	widen();
	expect(count_clients(), WINDOW_LANES_MAX);
	require(a->process.memory < 512 * KIB);
	require(load(FULL, 300, FAR_US / 2) == WINDOW_MAX);
	expect_all_applied();
}

CASE(the_window_widens_for_values_of_a_few_parts)
{
	begin(FAR_US, 0);
	require(load(40 * KIB, 150, 9 * FAR_US) >= WINDOW_MAX);
	expect_all_applied();
}

CASE(the_window_stays_narrow_when_a_cpu_is_the_limit)
{
	begin(0, 2 * MS);
	load(FULL, 40, 3 * SECOND);
	expect(count_clients(), 1);
}

CASE(the_window_ignores_one_slow_sample)
{
	begin(0, 2 * MS);
	expect(finish(host_submit(a, FULL)), 0);
	host_submit(a, FULL);
	a->stalled_us = time_us + 200 * MS;
	await(!a->pending);
	load(FULL, 40, 500 * MS);
	expect(count_clients(), 1);
}

CASE(the_window_lets_small_values_share_slots)
{
	widen();
	expect(load(100, 1, FAR_US), 1);
	for (int i = 0; i < 200; i++) {
		host_submit(a, 100);
		world_step(MS);
		require(in_flight() <= PAXOS_CLIENT_WINDOW);
	}
}

CASE(the_window_follows_a_change_of_route)
{
	begin(0, 2 * MS);
	load(FULL, 100, 200 * MS);
	group.latency_us = FAR_US;
	require(load(FULL, 100, 20 * FAR_US) >= 64);
	group.latency_us = 0;
	load(FULL, 30, 8 * SECOND);
	require(load(FULL, 30, 200 * MS) <= PAXOS_CLIENT_WINDOW);
}

CASE(the_window_causes_no_timeouts_when_the_link_slows_down)
{
	widen();
	group.slot_us = 100 * MS;
	fill(FULL, 300);
	expect_all_applied();
	require(load(FULL, 40, SECOND) <= PAXOS_CLIENT_WINDOW);
}

/* The Redis module's session is not patient, so it reports the first refusal. */
CASE(the_window_repeats_what_timed_out_in_the_queue_of_the_kernel)
{
	widen();
	a->paxos->session->options.patient = false;
	group.faults.withdraw = 1000;
	group.slot_us = 100 * MS;
	fill(FULL, 300);
	expect_all_applied();
}

CASE(the_window_bounds_the_unknown_outcomes)
{
	widen();
	node_of(a)->side = 1;
	fill(FULL, 400);
	expect(host_wait(a), -ETIMEDOUT);
	expect(count_outcomes(UNKNOWN), WINDOW_MAX);
	fill(FULL, 400);
	expect(host_wait(a), -ETIMEDOUT);
	expect(count_outcomes(UNKNOWN), WINDOW_MAX + PAXOS_CLIENT_WINDOW);
}

/* The kernel rejects a sequence number that is too far behind, which would cost a new id. */
CASE(the_window_keeps_each_id_within_the_deduplication_table)
{
	widen();
	group.faults.shuffle = 1000;
	load(FULL, 300, 8 * FAR_US);
	expect_all_applied();
	expect(count_clients(), WINDOW_LANES_MAX);
}

CASE(the_window_survives_the_eviction_of_each_id)
{
	widen();
	node_of(a)->lag_us = SECOND;
	load(FULL, 100, 2 * FAR_US);
	node_stop(node_of(a));
	clients_evict(PAXOS_CLIENTS_MAX);
	node_of(a)->lag_us = 0;
	node_start(node_of(a), 0);
	fill(FULL, 300);
	expect_all_applied();
	require(count_clients() > WINDOW_LANES_MAX + 1 && count_clients() <= 2 * WINDOW_LANES_MAX);
}

CASE(the_window_repeats_long_values_that_were_shuffled)
{
	uint64_t first;

	widen();
	first = group.chosen;
	group.faults.shuffle = 1000;
	fill(40 * KIB, 120);
	expect_all_applied();
	require(group.chosen > first + 2 * 120);
}

/* Starts so many long values of other programs that every earlier one is dropped. */
static void overtake(void)
{
	static uint64_t origin;

	for (int i = 0; i <= UNFINISHED_MAX; i++) {
		const struct entry_head head = {
			.kind = ENTRY_PART, .origin = ++origin, .number = 1, .count = 2,
		};
		unsigned char entry[ENTRY_HEAD_BYTES + 1] = { 0 };

		entry_write_head(entry, &(struct entry_format) { .magic = 0x314c5850 }, &head);
		group_append(entry, sizeof(entry), 0, 0);
	}
}

CASE(a_dropped_value_is_repeated_only_once)
{
	struct request *value;

	begin(0, 10 * MS);
	value = host_submit(a, 4 * FULL);
	for (int i = 0; i < 20; i++) {
		world_run(15 * MS);
		overtake();
	}
	expect(value->error, -ENOBUFS);
	expect(a->state.count, 0);
}
