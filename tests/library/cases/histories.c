// SPDX-License-Identifier: GPL-2.0
/* All journals return to an earlier slot, and the log keeps its identity. */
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
	require(after.size == before.size && (!after.size || !memcmp(after.data, before.data, after.size)));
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
	for (struct host *host = b; host <= c; host++) {
		expect(finish(host_snapshot(host)), 0);
		world_run(SECOND);
		node_trim(node_of(host), 2);
	}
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
