// SPDX-License-Identifier: GPL-2.0
/* All journals return to an earlier slot, and the log keeps its identity. */
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cases.h"

/* Host a applies and saves values that the others never see. */
static void save_on_a_branch(void)
{
	start_all();
	write_bytes_through(b, 16 * KIB);
	catch_up(c);
	host_close(c);
	node_stop(node_of(c));
	host_close(b);
	host_wipe(b);
	write_bytes_through(a, 24 * KIB);
	if (!a->storage.enabled)
		expect(finish(host_snapshot(a)), 0);
}

/* Only the journal of c remains.  The group then chooses @bytes of other values. */
static void roll_back(size_t bytes)
{
	struct ipc_lineage lineage = group.lineage;

	world_salvage(c);
	group.lineage = lineage;
	node_start(node_of(b), 0);
	start(c);
	write_bytes_through(c, bytes);
}

static void expect_refusal(void)
{
	struct bytes before = disk_read(&a->process.disk, "snapshot"), after;
	uint64_t saves = a->saves;

	node_start(node_of(a), 0);
	if (!a->paxos)
		expect(host_open(a), 0);
	await(a->error);
	expect(a->error, -EXDEV);
	require(reason_has(a, "another history") && a->saves == saves);
	after = disk_read(&a->process.disk, "snapshot");
	require(after.size == before.size &&
		(!after.size || !memcmp(after.data, before.data, after.size)));
	free(before.data);
	free(after.data);
}

static void expect_refusal_and_rebuild(void)
{
	expect_refusal();
	host_close(a);
	expect_refusal();
	host_close(a);
	host_wipe(a);
	start(a);
	host_close(a);
	start(a);
}

static void trim_peers(uint64_t slot)
{
	for (struct host *host = b; host <= c; host++) {
		catch_up(host);
		expect(finish(host_snapshot(host)), 0);
		world_run(SECOND);
		node_trim(node_of(host), slot);
	}
}

/* Host a has a snapshot of the whole log, and its program is stopped. */
static void save_and_close(void)
{
	start_all();
	write_bytes_through(b, 16 * KIB);
	catch_up(a);
	expect(finish(host_snapshot(a)), 0);
	world_run(SECOND);
	host_close(a);
}

CASE(history_a_snapshot_is_refused_if_the_log_has_other_values)
{
	save_on_a_branch();
	host_close(a);
	roll_back(40 * KIB);
	expect_refusal_and_rebuild();
}

CASE(history_a_snapshot_is_refused_if_the_log_is_shorter)
{
	save_on_a_branch();
	host_close(a);
	roll_back(0);
	expect_refusal_and_rebuild();
}

CASE(history_a_running_program_is_refused)
{
	save_on_a_branch();
	roll_back(40 * KIB);
	expect_refusal_and_rebuild();
}

CASE(history_a_storage_is_refused)
{
	a->storage.enabled = true;
	save_on_a_branch();
	host_close(a);
	roll_back(40 * KIB);
	expect_refusal();
}

CASE(history_is_compared_although_the_node_needs_a_snapshot)
{
	save_on_a_branch();
	host_close(a);
	roll_back(40 * KIB);
	start(b);
	trim_peers(2);
	/* The audit of its skip would restore the snapshot on a log that is trimmed completely. */
	a->tampered = true;
	expect_refusal();
}

CASE(history_a_snapshot_from_before_the_branch_is_used)
{
	start_all();
	write_bytes_through(b, 8 * KIB);
	catch_up(a);
	expect(finish(host_snapshot(a)), 0);
	catch_up(c);
	for (struct host *host = b; host <= c; host++)
		host_close(host);
	node_stop(node_of(c));
	write_bytes_through(a, 24 * KIB);
	host_close(a);
	roll_back(40 * KIB);
	start(a);
	expect(a->restores, 1);
}

CASE(history_a_snapshot_that_is_fetched_during_the_comparison_is_used)
{
	save_and_close();
	node_stop(node_of(a));
	node_replace(node_of(a));
	node_of(a)->knows_log = true;
	node_of(a)->lag_us = 1000 * SECOND;
	node_start(node_of(a), 0);
	expect(host_open(a), 0);
	world_run(SECOND);
	write_bytes_through(b, 32 * KIB);
	trim_peers(group.chosen);
	node_of(a)->lag_us = 0;
	catch_up(a);
}

/* The program of a keeps running, and its new node must trim before it has the last value. */
CASE(history_a_state_that_is_not_compared_yet_is_not_saved_needlessly)
{
	uint64_t saves;

	start_all();
	host_close(b);
	host_close(c);
	write_bytes_through(a, CAPACITY * 7 / 8);
	world_run(100 * SECOND);
	write_bytes_through(a, 8 * KIB);
	saves = a->saves;
	node_stop(node_of(a));
	node_replace(node_of(a));
	node_of(a)->knows_log = true;
	node_of(a)->lag_us = 50 * SECOND;
	node_start(node_of(a), 0);
	await(node_of(a)->trim);
	expect(a->saves, saves);
	catch_up(a);
}

static void block_fingerprint(char path[2 * PATH_BYTES])
{
	snprintf(path, 2 * PATH_BYTES, "%s/fingerprint", a->process.disk.path);
	expect(mkdir(path, 0700), 0);
}

CASE(history_no_snapshot_is_saved_without_its_fingerprint)
{
	char path[2 * PATH_BYTES];

	start_all();
	block_fingerprint(path);
	write_bytes_through(b, 8 * KIB);
	catch_up(a);
	expect(finish(host_snapshot(a)), -EISDIR);
	require(!host_info(a).saved);
	expect(rmdir(path), 0);
	expect(finish(host_snapshot(a)), 0);
}

CASE(history_a_storage_warns_while_it_has_no_fingerprint)
{
	char path[2 * PATH_BYTES];

	a->storage.enabled = true;
	start_all();
	block_fingerprint(path);
	write_bytes_through(b, 8 * KIB);
	await(reason_has(a, "fingerprint"));
	expect(rmdir(path), 0);
	await(!reason_has(a, "fingerprint"));
	require(disk_find(&a->process.disk, "fingerprint", path));
}

CASE(history_a_corrupt_slot_is_not_compared)
{
	save_and_close();
	for (struct host *host = a; host <= c; host++)
		node_of(host)->corrupt = group.chosen;
	start(a);
}

/* Host b needs a snapshot before it can vote, and c is down. */
CASE(history_a_state_beyond_the_log_is_not_sent_to_form_a_quorum)
{
	struct ipc_lineage lineage = group.lineage;

	group.capacity = 4 * MIB;
	for (int i = 0; i < 900; i++)
		group_append(NULL, 0, 0, 0);
	save_on_a_branch();
	host_close(a);
	world_salvage(c);
	group.lineage = lineage;
	node_of(a)->durable = group.chosen;
	node_of(a)->trim = group.chosen;
	node_of(a)->freed = group.chosen;
	for (struct host *host = a; host <= b; host++) {
		node_of(host)->knows_log = true;
		node_start(node_of(host), 0);
	}
	world_run(SECOND);
	expect(host_open(a), 0);
	expect(host_open(b), 0);
	world_run(10 * SECOND);
	require(!a->restores && !b->restores && !host_info(b).saved);
}
