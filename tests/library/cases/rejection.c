// SPDX-License-Identifier: GPL-2.0
/* Snapshots that restore() rejects, or that crash it. */
#include "cases.h"

static bool has_file(struct host *host, const char *name)
{
	char found[64];

	return disk_find(&host->process.disk, name, found);
}

static bool has_snapshot(struct host *host, const char *name, struct bytes expected)
{
	struct bytes file = disk_read(&host->process.disk, name);
	bool same = file.size == expected.size && !memcmp(file.data, expected.data, file.size);

	free(file.data);
	return same;
}

/* Host c has a good snapshot, and is behind the log.  It cannot restore those of host a. */
static struct bytes fall_behind_a_newer_peer(void)
{
	struct bytes good;

	world.ballast = 10 * KIB;
	start_all();
	expect(finish(host_submit(c, 100)), 0);
	good = take_backup(c);
	node_stop(node_of(c));
	a->format = 1;
	write_bytes_through(a, 2 * CAPACITY);
	return good;
}

CASE(a_rejected_snapshot_is_replaced_by_another_peers)
{
	struct bytes good = fall_behind_a_newer_peer();

	node_start(node_of(c), 0);
	expect(finish(host_read(c)), 0);
	expect(c->rejections, 1);
	require(!has_file(c, "snapshot.") && !has_file(c, "restoring"));
	require(!reason_has(c, "restore"));
	free(good.data);
}

CASE(a_rejected_snapshot_does_not_replace_the_good_one)
{
	struct bytes good = fall_behind_a_newer_peer();
	struct request *request;

	host_close(b);
	node_start(node_of(c), 0);
	for (int i = 0; i < 2; i++) {
		c->timeout_ms = 60000;
		await(c->rejections);
		request = host_read(c);
		world_run(90 * SECOND);
		require(!c->error && !host_info(c).ready && reason_has(c, "could not restore"));
		require(strstr(node_of(c)->claim[0].report.error, "could not restore"));
		require(c->rejections <= 8 && has_snapshot(c, "snapshot", good));
		require(request->outcome == REFUSED);
		await(!node_of(c)->claim[0].slot);
		host_close(c);
		disk_cut_power(&c->process.disk);
		c->rejections = 0;
		expect(host_open(c), 0);
	}
	start(b);
	catch_up(c);
	free(good.data);
}

/* The directory then holds two snapshots with their tails, and a third has to fit. */
CASE(a_rejected_snapshot_makes_room_for_another_peers)
{
	struct disk *disk = &c->process.disk;

	world.ballast = MIB;
	world.audit = 100;
	disk->capacity = 4 * (MIB + KIB);
	a->format = 1;
	start_all();
	while (disk_used(disk) < 17 * MIB / 10)
		write_bytes_through(a, 8 * KIB);
	node_stop(node_of(c));
	write_bytes_through(a, 2 * CAPACITY);
	while (disk_used(&a->process.disk) < 15 * MIB / 10)
		write_bytes_through(a, 8 * KIB);
	host_close(b);
	node_start(node_of(c), 0);
	await(c->rejections);
	world_run(10 * SECOND);
	require(disk_free(disk) < MIB);
	start(b);
	catch_up(c);
	require(c->process.overflows && !has_file(c, "snapshot."));
}

CASE(an_upgraded_program_restores_the_snapshot_that_was_rejected)
{
	free(fall_behind_a_newer_peer().data);
	host_close(b);
	node_start(node_of(c), 0);
	await(c->rejections);
	host_close(a);
	host_close(c);
	c->format = 1;
	start(c);
	require(!has_file(c, "snapshot."));
}

/* Such a version removes the tails that it does not know. */
CASE(a_fetched_snapshot_is_ignored_after_an_older_version_used_the_directory)
{
	struct bytes fetched;

	free(fall_behind_a_newer_peer().data);
	host_close(b);
	node_start(node_of(c), 0);
	await(c->rejections);
	fetched = disk_read(&c->process.disk, "snapshot.fetched");
	start(b);
	catch_up(c);
	write_bytes_through(b, 2 * CAPACITY);
	host_close(a);
	host_close(b);
	host_close(c);
	disk_write(&c->process.disk, "snapshot.fetched", fetched);
	start(c);
	await(!has_file(c, "snapshot.saving"));
	require(!has_file(c, "snapshot."));
	free(fetched.data);
}

CASE(a_snapshot_that_crashes_restore_is_replaced_by_another_peers)
{
	struct bytes good = fall_behind_a_newer_peer();

	c->restore_crashes = true;
	node_start(node_of(c), 0);
	for (unsigned int crashes = 1; crashes <= 2; crashes++) {
		await(c->process.dead);
		host_close(c);
		require(has_snapshot(c, "snapshot", good));
		expect(host_open(c), 0);
	}
	catch_up(c);
	expect(c->rejections, 2);
	free(good.data);
}

/* The other peer's snapshot is older than the state was, so its tail alone would seem to do. */
CASE(a_half_restored_state_is_not_continued)
{
	world.ballast = MIB;
	start_all();
	write_bytes_through(a, CAPACITY);
	world_run(SECOND);
	node_stop(node_of(c));
	write_bytes_through(a, CAPACITY);
	a->format = 1;
	expect(finish(host_snapshot(a)), 0);
	node_start(node_of(c), 0);
	expect(finish(host_read(c)), 0);
	require(c->rejections == 1 && c->restores == 1);
}

/* Its save() succeeds once without writing a usable file. */
static struct bytes save_wrongly(struct host *host)
{
	struct bytes bad;

	world.ballast = MIB;
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	host->format = 1;
	bad = take_backup(host);
	host->format = 0;
	return bad;
}

CASE(a_rejected_own_snapshot_is_set_aside_for_a_peers)
{
	struct bytes bad = save_wrongly(a);

	host_close(a);
	start(a);
	require(has_snapshot(a, "snapshot.rejected", bad) && reason_has(a, "snapshot.rejected"));
	host_close(a);
	start(a);
	expect(a->rejections, 1);
	free(bad.data);
}

CASE(a_peer_replaces_a_snapshot_that_was_rejected)
{
	free(save_wrongly(a).data);
	host_close(b);
	make_blank(c);
	start(c);
	expect(c->rejections, 1);
}

CASE(a_rejected_own_snapshot_stays_if_no_peer_has_a_better_one)
{
	struct bytes bad = save_wrongly(a);

	write_bytes_through(a, 2 * CAPACITY);
	b->format = 2;
	expect(finish(host_submit(b, 100)), 0);
	expect(finish(host_snapshot(b)), 0);
	host_close(c);
	host_close(a);
	expect(host_open(a), 0);
	await(a->error);
	expect(a->error, -EDOM);
	require(a->rejections > 1 && has_snapshot(a, "snapshot", bad) && !has_file(a, "snapshot."));
	host_close(a);
	host_close(b);
	a->format = 1;
	start(a);
	free(bad.data);
}

/* The state is ahead of the peer's snapshot, so only the tail is applied. */
CASE(a_fetched_snapshot_that_was_not_restored_is_replaced_by_an_own_one)
{
	world.ballast = MIB;
	a->format = 1;
	start_all();
	write_bytes_through(a, CAPACITY);
	world_run(SECOND);
	node_stop(node_of(c));
	write_bytes_through(a, CAPACITY);
	host_close(b);
	node_start(node_of(c), 0);
	await(has_file(c, "snapshot.fetched"));
	await(!has_file(c, "snapshot."));
	expect(c->restores + c->rejections, 0);
	host_close(a);
	host_close(c);
	start(c);
}
