// SPDX-License-Identifier: GPL-2.0
/* Programs on the group of another application, and on logs that only look like one. */
#include <stdio.h>

#include "cases.h"
#include "log/reporter.h"

#define VALUES "its log has other values"
#define CLAIM "a host with this program's claim"

static void append(const char *value, unsigned int count)
{
	group.capacity = 1024 * CAPACITY;
	while (count--)
		group_append(value, value ? strlen(value) : 0, 0, 0);
	world_run(SECOND);
}

static void trim_all(uint64_t slot)
{
	for (struct node *node = group.node; is_node(node); node++)
		node_trim(node, slot);
	world_run(SECOND);
}

static void await_refusal(struct host *host, const char *why)
{
	struct request *request = host_submit(host, 100);

	await(host->error || node_of(host)->claims || request->outcome == SUCCEEDED);
	expect(host->error, -EMEDIUMTYPE);
	require(reason_has(host, why) && request->outcome == REFUSED);
	host_close(host);
	expect(node_of(host)->claims, 0);
	require(!strcmp(node_of(host)->report.report.error, REPORTER_CLOSED));
}

static void expect_refusal(struct host *host, const char *why)
{
	uint64_t chosen = group.chosen;

	expect(host_open(host), 0);
	await_refusal(host, why);
	expect(group.chosen, chosen);
}

static void expect_wait(struct host *host, const char *why)
{
	expect(host_open(host), 0);
	world_run(5 * SECOND);
	require(!host->error && !node_of(host)->claims && reason_has(host, why));
}

static void expect_acceptance(struct host *host)
{
	start(host);
	expect(finish(host_submit(host, 100)), 0);
}

/* Writes the library's own entries, and leaves no claim. */
static void write_without_directory(unsigned int count)
{
	b->no_directory = true;
	start(b);
	while (count--)
		expect(finish(host_submit(b, 100)), 0);
	host_close(b);
}

CASE(owner_one_value_among_no_ops_is_refused_until_a_host_has_the_claim)
{
	append(NULL, 4100);
	append("blue", 1);
	append(NULL, 2048);
	expect_refusal(a, "paxosctl claim set test libpaxos 0");
	expect(node_claim(node_of(b), "libpaxos", 0), 0);
	expect_acceptance(a);
}

CASE(owner_handles_without_a_directory_propose_nothing)
{
	append("blue", 1);
	expect_refusal(a, VALUES);
	a->no_directory = true;
	expect_refusal(a, VALUES);
	a->submits_only = true;
	expect_refusal(a, VALUES);
}

CASE(owner_a_lagging_node_reads_the_whole_log)
{
	append(NULL, 1);
	node_of(a)->lag_us = 4 * SECOND;
	append("blue", 1);
	expect_refusal(a, VALUES);
}

CASE(owner_a_partitioned_node_waits)
{
	append(NULL, 1);
	node_of(a)->side = 1;
	append("blue", 1);
	expect_wait(a, "");
	node_of(a)->side = 0;
	await_refusal(a, VALUES);
}

CASE(owner_an_unreadable_slot_may_hold_a_value)
{
	append("blue", 1);
	for (struct node *node = group.node; is_node(node); node++)
		node->corrupt = 1;
	expect_wait(a, "the end of the log");
	node_of(b)->corrupt = 0;
	await_refusal(a, VALUES);
}

CASE(owner_a_long_log_is_not_read_to_its_end)
{
	append("blue", 200);
	for (struct node *node = group.node; is_node(node); node++)
		node->corrupt = 102;
	expect_refusal(a, VALUES);
}

CASE(owner_many_no_ops_take_little_time)
{
	uint64_t began_us;

	append(NULL, 50000);
	append("blue", 1);
	a->polls = true;
	began_us = time_us;
	expect_refusal(a, VALUES);
	require(time_us < began_us + SECOND);
}

CASE(owner_a_trimmed_log_is_refused)
{
	append("blue", 10);
	trim_all(9);
	expect_refusal(a, VALUES);
	trim_all(10);
	expect_refusal(a, "its log is trimmed");
}

CASE(owner_a_trimmed_log_may_be_that_of_a_silent_host)
{
	append(NULL, 10);
	trim_all(10);
	node_stop(node_of(c));
	node_of(c)->unreported = true;
	expect(node_claim(node_of(c), "libpaxos", 10), 0);
	expect_wait(a, CLAIM);
	node_of(c)->unreported = false;
	await(node_of(a)->claims);
}

CASE(owner_a_salvaged_log_waits_for_its_snapshot)
{
	append(NULL, 10);
	trim_all(10);
	world_salvage(a);
	for (struct node *node = group.node; is_node(node); node++) {
		node_start(node, 0);
		node_trim(node, 10);
	}
	expect_wait(a, CLAIM);
}

CASE(owner_a_node_that_needs_a_snapshot_claims_nothing)
{
	node_stop(node_of(a));
	append("blue", 10);
	node_trim(node_of(b), 5);
	node_trim(node_of(c), 5);
	node_start(node_of(a), 0);
	expect_wait(a, "");
}

static void expect_missing_snapshot(void)
{
	a->no_directory = true;
	expect(host_open(a), 0);
	await(a->error);
	expect(a->error, -ESTALE);
}

CASE(owner_its_own_trimmed_log_needs_a_snapshot)
{
	write_without_directory(2);
	trim_all(1);
	expect_missing_snapshot();
}

CASE(owner_its_own_log_on_a_node_that_needs_a_snapshot)
{
	write_without_directory(2);
	world_run(SECOND);
	node_stop(node_of(a));
	append(NULL, 10);
	node_trim(node_of(b), 5);
	node_trim(node_of(c), 5);
	node_start(node_of(a), 0);
	expect_missing_snapshot();
}

CASE(owner_a_refusal_waits_for_the_claims_of_reachable_hosts)
{
	append("blue", 1);
	node_of(c)->unreported = true;
	expect_wait(a, "the claims of the other hosts");
	node_stop(node_of(c));
	await_refusal(a, VALUES);
}

CASE(owner_its_own_log_may_have_stray_values)
{
	write_without_directory(1);
	append("stray", 100);
	write_without_directory(1);
	append("stray", 1);
	expect_refusal(a, VALUES);
}

CASE(owner_only_the_oldest_values_count)
{
	group.capacity = 64 * CAPACITY;
	write_without_directory(156);
	append("stray", 200);
	expect_acceptance(a);
}

CASE(owner_benchmarks_and_ordinary_claims_do_not_count)
{
	expect(node_claim(node_of(a), "indexer", 0), 0);
	append("00000000000000000007 ........", 1100);
	append("007 ", 10);
	append(" ", 10);
	append("7 ........", 10);	/* version 0.1.0 */
	expect_acceptance(a);
}

CASE(owner_benchmarks_do_not_hide_a_number)
{
	append("00000000000000000007 .", 1100);
	append("007", 1);
	append("00000000000000000007 .", 300);
	expect_refusal(a, VALUES);
}

CASE(owner_a_recovered_tie_breaker_remembers_the_claim)
{
	append("stray", 101);
	node_of(a)->remembers_claim = true;
	expect_acceptance(a);
}

CASE(owner_a_directory_with_state_needs_no_claim)
{
	expect_acceptance(a);
	expect(finish(host_snapshot(a)), 0);
	host_close(a);
	world_run(SECOND);
	node_of(a)->claims = 0;
	append("stray", 101);
	expect_acceptance(a);
}

CASE(owner_a_running_replica_is_not_checked_again)
{
	a->no_directory = true;
	expect_acceptance(a);
	append("stray", 101);
	node_stop(node_of(a));
	node_start(node_of(a), 0);
	world_run(5 * SECOND);
	expect(finish(host_submit(a, 100)), 0);
}

CASE(owner_a_group_of_redis_is_refused_on_its_tie_breaker)
{
	expect(node_claim(node_of(b), "redis", 0), 0);
	expect_refusal(a, "that application's claim");
}

CASE(owner_a_replaced_log_is_checked_again)
{
	start(a);
	a->stalled_us = time_us + 5 * SECOND;
	world_format();
	for (struct node *node = group.node; is_node(node); node++)
		node_start(node, 0);
	append("blue", 1);
	await(a->error || node_of(a)->claims);
	expect(a->error, -EMEDIUMTYPE);
}

CASE(owner_an_abandoned_barrier_does_not_delay_a_read)
{
	append(NULL, 1);
	node_of(a)->side = 1;
	expect(host_open(a), 0);
	world_run(200 * MS);
	expect(node_claim(node_of(a), "libpaxos", 0), 0);
	host_read(a);
	world_run(500 * MS);
	expect(requests_pending(node_of(a)->listener), 2);
}
