// SPDX-License-Identifier: GPL-2.0
/* Comparisons of the hosts' digests, and what follows from a difference. */
#include <stdio.h>
#include <unistd.h>

#include "cases.h"
#include "machine/machine.h"

/* Node 3 runs no program unless @hosts is 3. */
static void start_servers(unsigned int hosts, bool stored)
{
	node_start(node_of(c), 0);
	for (struct host *host = world.host; host < world.host + hosts; host++) {
		host->storage.enabled = stored;
		host->digests = true;
		host->flags = stored ? PAXOS_VERIFY_STORAGE : 0;
		start(host);
	}
	expect(finish(host_submit(a, 100)), 0);
	catch_up(b);
	a->digested = 0;
	b->digested = 0;
}

static void restart_damaged(struct host *host)
{
	host_close(host);
	host->storage.damage = 1;
	expect(host_open(host), 0);
}

static void compare(void)
{
	unsigned char entry[ENTRY_HEAD_BYTES];

	marker_write(entry, MARKER_DIGEST, 0, 1000);
	group_append(entry, sizeof(entry), 0, 0);
	world_run(2 * SECOND);
}

static bool reports_differ(struct host *one, struct host *two)
{
	const struct ipc_report *x = &node_of(one)->report.report;
	const struct ipc_report *y = &node_of(two)->report.report;

	return x->digest_slot == y->digest_slot && x->digest != y->digest;
}

static void forget_comparison(struct host *host)
{
	char path[2 * PATH_BYTES];

	snprintf(path, sizeof(path), "%s/comparison", host->process.disk.path);
	expect(unlink(path), 0);
}

CASE(verify_a_storage_that_differs_is_never_served)
{
	struct request *read, *write, *snapshot;

	start_servers(2, true);
	a->stalled_us = time_us + SECOND;
	restart_damaged(b);
	read = host_read(b);
	write = host_submit(b, 100);
	snapshot = host_snapshot(b);
	while (!b->error) {
		require(!host_info(b).ready && time_us < read->started_us + 2 * SECOND);
		world_step(MS);
	}
	expect(b->error, -EILSEQ);
	require(read->error == -EILSEQ && write->error == -EILSEQ && snapshot->error == -EILSEQ);
	require(!b->saves && reports_differ(a, b));
	require(strstr(node_of(b)->report.report.error, "its directory; see its log for the rest"));
	expect(finish(host_submit(a, 100)), 0);

	await(reason_has(a, "differed from that of node 2"));
	host_close(b);
	host_wipe(b);
	start(b);
	require(reason_has(a, "differed"));
	compare();
	require(!reason_has(a, "differed"));
}

CASE(verify_does_not_depend_on_the_clock)
{
	start_servers(2, true);
	a->process.ahead_us = 900 * SECOND;
	restart_damaged(b);
	await(b->error || host_info(b).ready);
	expect(b->error, -EILSEQ);
}

/* Versions 0.4.0 and 0.5.0 put their clock into the marker of a start. */
CASE(verify_answers_an_older_host_whose_clock_is_slow)
{
	struct entry_head head = { .kind = ENTRY_BATCH, .part = MARKER_DIGEST };
	unsigned char entry[ENTRY_HEAD_BYTES];

	start_servers(2, true);
	world_run(3 * SECOND);
	a->process.ahead_us = 900 * SECOND;
	for (head.number = 10000; head.number <= 10001; head.number++) {
		head.clock_ms = time_us / MS;
		entry_write_head(entry, &machine_format, &head);
		group_append(entry, sizeof(entry), 0, 0);
		world_run(SECOND);
		expect(node_of(a)->report.report.digest_slot, group.chosen);
	}
}

CASE(verify_is_answered_by_an_older_host_whose_clock_is_fast)
{
	unsigned char entry[ENTRY_HEAD_BYTES];
	struct reader reader = { entry, sizeof(entry), false };
	struct entry_head head;

	marker_write_start(entry);
	require(entry_read_head(&reader, &machine_format, &head));
	/* This is when versions 0.4.0 and 0.5.0 let it expire. */
	require(head.clock_ms + head.number + 600000 > INT64_MAX);
	/* It must not be the first match of paxosctl learn --since. */
	require(head.clock_ms < 0);
}

CASE(verify_a_refusal_outlasts_restarts_until_it_is_overruled)
{
	start_servers(2, true);
	restart_damaged(b);
	await(b->error);
	host_close(a);
	host_close(b);
	disk_cut_power(&b->process.disk);
	expect(host_open(b), 0);
	await(b->error);
	expect(b->error, -EILSEQ);
	host_close(b);
	forget_comparison(b);
	start(b);
}

/* A service manager keeps restarting the program that was refused. */
CASE(verify_a_refused_host_does_not_stop_the_other)
{
	start_servers(2, true);
	write_bytes_through(a, CAPACITY);
	restart_damaged(b);
	await(b->error);
	host_close(a);
	restart_damaged(b);
	expect(host_open(a), 0);
	await(b->error && (a->error || host_info(a).ready));
	require(b->error == -EILSEQ && !a->error && reason_has(a, "differed"));
	expect(finish(host_submit(a, 100)), 0);
}

static void start_alone_damaged(void)
{
	start_servers(2, true);
	compare();
	host_close(a);
	restart_damaged(b);
	catch_up(b);
	world_run(2 * SECOND);
	b->digested = 0;
}

/* The service manager restarts the other program before this one has seen its digest. */
CASE(verify_a_storage_that_started_alone_does_not_win_a_tie)
{
	start_alone_damaged();
	expect(host_open(a), 0);
	await(b->digested);
	b->stalled_us = time_us + 5 * SECOND;
	await(a->error);
	host_close(a);
	expect(host_open(a), 0);
	await(b->error);
	expect(b->error, -EILSEQ);
}

/* A host that builds its state from the log wins the tie. */
CASE(verify_a_storage_that_started_alone_is_compared_later)
{
	start_alone_damaged();
	host_wipe(a);
	start(a);
	await(b->error);
	require(b->error == -EILSEQ && !a->error);
}

CASE(verify_a_storage_that_was_confirmed_later_wins_a_tie)
{
	start_servers(2, true);
	host_close(b);
	host_close(a);
	start(a);
	start(b);
	world_run(3 * SECOND);
	expect(a->digested, 1);
	restart_damaged(b);
	await(b->error);
	world_run(3 * SECOND);
	expect(finish(host_submit(a, 100)), 0);
}

static void restart_alone_after_a_refusal(bool forget)
{
	start_servers(2, true);
	restart_damaged(b);
	await(b->error && reason_has(a, "differed"));
	host_close(a);
	if (forget)
		forget_comparison(a);
	else
		node_stop(node_of(b));
	start(a);
	if (!forget)
		node_start(node_of(b), 0);
	restart_damaged(b);
	await(b->error);
	world_run(3 * SECOND);
	expect(finish(host_submit(a, 100)), 0);
}

CASE(verify_a_lone_host_remembers_which_peer_was_refused)
{
	restart_alone_after_a_refusal(false);
}

CASE(verify_a_lone_host_sees_which_peer_was_refused)
{
	restart_alone_after_a_refusal(true);
}

static void close_three_servers(void)
{
	start_servers(3, true);
	compare();
	host_close(a);
	host_close(b);
	host_close(c);
}

/* The damaged host answers before the correct one does. */
CASE(verify_a_lone_host_waits_for_the_host_that_agrees)
{
	close_three_servers();
	start(a);
	a->stalled_us = time_us + SECOND;
	c->flags = 0;
	start(c);
	c->stalled_us = time_us + 4 * SECOND;
	b->storage.damage = 1;
	expect(host_open(b), 0);
	world_run(8 * SECOND);
	expect(b->error, -EILSEQ);
	expect(a->error, 0);
}

CASE(verify_a_lone_host_does_not_wait_for_a_hung_one)
{
	close_three_servers();
	a->storage.damage = 1;
	start(a);
	a->stalled_us = time_us + SECOND;
	c->flags = 0;
	start(c);
	c->stalled_us = UINT64_MAX;
	expect(host_open(b), 0);
	world_run(15 * SECOND);
	expect(a->error, -EILSEQ);
}

/* Two hosts have stopped each other, and the damaged one is restarted first. */
CASE(verify_a_lone_host_sees_every_peer_that_was_refused)
{
	close_three_servers();
	a->storage.damage = 1;
	start(b);
	expect(host_open(a), 0);
	await(a->error && b->error);
	host_close(a);
	host_close(b);
	start(c);
	expect(host_open(a), 0);
	await(a->error);
	world_run(3 * SECOND);
	expect(c->error, 0);
}

CASE(verify_a_repaired_storage_is_served_again)
{
	start_servers(2, true);
	restart_damaged(b);
	await(b->error);
	host_close(b);
	b->storage.damage = 0;
	start(b);
	await(!reason_has(a, "differed") && !reason_has(b, "differed"));
}

CASE(verify_a_restored_state_is_compared)
{
	start_servers(3, true);
	make_blank(c);
	write_bytes_through(a, 2 * CAPACITY);
	c->storage.damage = 1;
	node_start(node_of(c), 0);
	expect(host_open(c), 0);
	await(c->error);
	require(c->error == -EILSEQ && c->restores == 1);
}

CASE(verify_a_restored_state_is_compared_although_the_old_one_was_confirmed)
{
	start_servers(3, true);
	node_stop(node_of(c));
	write_bytes_through(a, 2 * CAPACITY);
	c->storage.damage = 1;
	node_start(node_of(c), 0);
	await(c->error);
	require(c->error == -EILSEQ && c->restores == 1);
}

/* For example an existing database, which was copied to the host instead of being imported. */
static void start_with_data_but_no_position(struct host *host)
{
	host_close(host);
	host_wipe(host);
	host->storage.damage = 1;
	expect(host_open(host), 0);
}

CASE(verify_a_storage_without_a_position_is_compared)
{
	start_servers(3, true);
	start_with_data_but_no_position(c);
	await(c->error || host_info(c).ready);
	require(c->error == -EILSEQ && !c->restores && !a->error && !b->error);
}

CASE(verify_a_storage_without_a_position_reports_a_tie)
{
	start_servers(2, true);
	start_with_data_but_no_position(b);
	await(host_info(b).ready);
	require(reports_differ(a, b) && reason_has(b, "differed"));
}

CASE(verify_a_good_storage_waits_for_the_host_that_agrees)
{
	start_servers(3, true);
	b->storage.damage = 1;
	c->stalled_us = time_us + 3 * SECOND;
	host_close(a);
	start(a);
	require(time_us >= c->stalled_us && !reason_has(a, "differed"));
}

CASE(verify_hosts_that_start_together_are_compared)
{
	start_servers(2, true);
	write_bytes_through(a, CAPACITY);
	host_close(a);
	host_close(b);
	a->stalled_us = time_us + SECOND;
	expect(host_open(a), 0);
	restart_damaged(b);
	while (!b->error) {
		require(!host_info(b).ready && time_us < a->stalled_us + 2 * SECOND);
		world_step(MS);
	}
}

CASE(verify_outlasts_a_restart_of_the_node)
{
	start_servers(2, true);
	a->stalled_us = time_us + 20 * SECOND;
	restart_damaged(b);
	await(b->digested);
	node_stop(node_of(b));
	world_run(30 * SECOND);
	node_start(node_of(b), 0);
	await(b->error || host_info(b).ready);
	expect(b->error, -EILSEQ);
}

CASE(verify_does_not_depend_on_another_host)
{
	uint64_t begun_us;

	start_servers(2, true);
	b->stalled_us = UINT64_MAX;
	host_close(a);
	expect(host_open(a), 0);
	expect(finish(host_submit(a, 100)), 0);

	host_close(b);
	host_close(a);
	begun_us = time_us;
	start(a);
	require(time_us < begun_us + SECOND);

	b->stalled_us = 0;
	b->digests = false;
	b->flags = 0;
	start(b);
	host_close(a);
	begun_us = time_us;
	start(a);
	require(time_us < begun_us + 2 * SECOND);
}

CASE(verify_lets_a_peer_fetch_the_snapshot_that_a_quorum_needs)
{
	start_servers(3, true);
	make_blank(b);
	write_bytes_through(a, 2 * CAPACITY);
	host_close(c);
	node_stop(node_of(c));
	host_close(a);
	expect(host_open(a), 0);
	start(b);
	catch_up(a);
}

/* A digest may be slow, or change in an upgrade. */
CASE(verify_calls_no_digest_for_a_program_that_did_not_ask)
{
	start_servers(2, true);
	b->flags = 0;
	restart_damaged(b);
	catch_up(b);
	expect(a->digested + b->digested, 0);
	host_close(b);
	b->flags = 4;
	expect(host_open(b), -E2BIG);
	b->flags = PAXOS_DOUBT_STORAGE;
	expect(host_open(b), -EINVAL);
	b->flags = PAXOS_VERIFY_STORAGE;
	b->digests = false;
	expect(host_open(b), -EINVAL);
}

CASE(verify_a_difference_stays_reported_after_a_restart)
{
	start_servers(2, false);
	b->storage.damage = 1;
	compare();
	host_close(a);
	restart_damaged(b);
	catch_up(b);
	require(reports_differ(a, b) && reason_has(b, "differed from that of node 1"));

	/* Nobody confirms this comparison, so it resolves nothing. */
	compare();
	start(a);
	require(reports_differ(a, b));
}

CASE(verify_an_outvoted_state_is_not_sent)
{
	start_servers(3, false);
	write_bytes_through(a, 2 * CAPACITY);
	a->storage.damage = 1;
	compare();
	host_close(b);
	host_close(c);
	host_wipe(c);
	expect(host_open(c), 0);
	world_run(10 * SECOND);
	expect(c->restores, 0);
	start(b);
	catch_up(c);
}

static void restart_in_doubt(struct host *host, uint64_t damage)
{
	host_close(host);
	host->flags |= PAXOS_DOUBT_STORAGE;
	host->storage.damage = damage;
	expect(host_open(host), 0);
}

static void stays_in_quarantine(struct host *host)
{
	expect(finish(host_read(host)), -EHOSTUNREACH);
	world_run(30 * SECOND);
	require(!host->error && !host_info(host).ready && reason_has(host, "host to confirm it"));
}

CASE(doubt_hosts_that_are_all_in_doubt_confirm_each_other)
{
	close_three_servers();
	restart_in_doubt(a, 0);
	stays_in_quarantine(a);
	restart_in_doubt(b, 0);
	restart_in_doubt(c, 0);
	world_run(3 * SECOND);
	require(host_info(a).ready && host_info(b).ready && host_info(c).ready);
	compare();
	expect(node_of(a)->report.report.digest_slot, group.chosen);
}

CASE(doubt_hosts_that_differ_wait_for_a_third)
{
	close_three_servers();
	restart_in_doubt(a, 0);
	restart_in_doubt(b, 1);
	stays_in_quarantine(a);
	stays_in_quarantine(b);
	start(c);
	await(host_info(a).ready && b->error);
	require(b->error == -EILSEQ && !c->error);
}

/* Their reports have no digest that a host of any version could count. */
CASE(doubt_two_hosts_do_not_outvote_one_that_started_alone)
{
	close_three_servers();
	start(a);
	restart_in_doubt(b, 1);
	restart_in_doubt(c, 2);
	await(b->error && c->error);
	require(!node_of(b)->report.report.digest_slot && !node_of(c)->report.report.digest_slot);
	world_run(15 * SECOND);
	expect(finish(host_submit(a, 100)), 0);
}

CASE(doubt_does_not_win_a_tie_with_a_refused_host)
{
	start_servers(3, true);
	restart_damaged(b);
	await(b->error);
	/* The hung host keeps the refused one waiting, so that it answers. */
	c->stalled_us = UINT64_MAX;
	restart_damaged(b);
	restart_in_doubt(a, 0);
	await(a->error || host_info(a).ready);
	expect(a->error, -EILSEQ);
}

CASE(doubt_is_not_ended_by_a_hung_peer_or_by_one_without_a_digest)
{
	start_servers(2, true);
	compare();
	b->stalled_us = UINT64_MAX;
	restart_in_doubt(a, 0);
	stays_in_quarantine(a);
	host_close(b);
	b->stalled_us = 0;
	b->digests = false;
	b->flags = 0;
	start(b);
	a->digested = 0;
	stays_in_quarantine(a);
	require(a->digested <= 6);
}

/* A blank host that fetched the snapshot would confirm it. */
CASE(doubt_saves_no_snapshot_even_without_a_quorum)
{
	close_three_servers();
	node_stop(node_of(b));
	node_stop(node_of(c));
	restart_in_doubt(a, 1);
	a->saves = 0;
	expect(finish(host_snapshot(a)), -EHOSTUNREACH);
	expect(a->saves, 0);
}

CASE(doubt_sends_no_snapshot_to_a_blank_host)
{
	start_servers(3, true);
	make_blank(b);
	write_bytes_through(a, 2 * CAPACITY);
	host_close(c);
	restart_in_doubt(a, 1);
	node_start(node_of(b), 0);
	expect(host_open(b), 0);
	world_run(30 * SECOND);
	require(!b->restores && !host_info(a).ready);
}
