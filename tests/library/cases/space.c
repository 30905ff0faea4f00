// SPDX-License-Identifier: GPL-2.0
/* Snapshot directories of limited size. */
#include <unistd.h>

#include "cases.h"

#define STATE (50 * KIB)

static struct disk *disk_of(struct host *host)
{
	return &host->process.disk;
}

/* The journals are much larger than the state, and far ahead of the snapshots. */
static void fill_large_journals(uint64_t disk_bytes)
{
	world.ballast = STATE;
	world.audit = 100;
	for (struct host *host = world.host; is_host(host); host++)
		disk_of(host)->capacity = disk_bytes;
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	group.capacity = 16 * CAPACITY;
	write_bytes_through(a, 4 * CAPACITY);
}

static void lose_directory(struct host *host)
{
	host_close(host);
	host_wipe(host);
	start(host);
}

CASE(a_transfer_does_not_fill_the_senders_directory)
{
	fill_large_journals(4 * STATE);
	lose_directory(c);
	write_bytes_through(a, 20 * CAPACITY);
	for (struct host *host = world.host; is_host(host); host++)
		expect(host->process.overflows, 0);
}

CASE(a_transfer_sends_a_new_snapshot_instead_of_a_longer_tail)
{
	fill_large_journals(0);
	lose_directory(c);
	require(group.message_bytes < 4 * STATE && disk_used(disk_of(c)) < 2 * STATE);
}

/* A second transfer within a minute is not preceded by a save. */
static void transfer_with_long_tail(void)
{
	host_close(b);
	lose_directory(c);
	write_bytes_through(a, 4 * CAPACITY);
	lose_directory(c);
}

CASE(a_sender_saves_when_the_tail_does_not_fit)
{
	fill_large_journals(4 * STATE);
	disk_of(c)->capacity = 0;
	transfer_with_long_tail();
	expect(a->process.overflows, 0);
}

CASE(a_sender_with_a_quota_truncates_its_tail_and_saves)
{
	fill_large_journals(4 * STATE);
	disk_of(a)->quota = true;
	transfer_with_long_tail();
	require(a->process.overflows && disk_used(disk_of(a)) < 2 * STATE);
}

CASE(a_receiver_asks_for_a_new_snapshot_when_the_tail_does_not_fit)
{
	fill_large_journals(4 * STATE);
	disk_of(a)->capacity = 0;
	transfer_with_long_tail();
	expect(c->process.overflows, 0);
}

/* A quota is not visible in advance. */
CASE(a_handle_truncates_a_failed_append)
{
	world.ballast = MIB;
	start_all();
	write_bytes_through(a, CAPACITY);
	disk_of(a)->quota = true;
	disk_of(a)->capacity = disk_used(disk_of(a)) + 1000;
	write_bytes_through(b, CAPACITY);
	require(a->process.overflows);
	expect(disk_free(disk_of(a)), 1000);
}

static int write_until_refused(struct host *host)
{
	int error = 0;

	for (int i = 0; i < 1000 && !error; i++)
		error = finish(host_submit(host, 8 * KIB));
	return error;
}

/* The state grows a hundredfold while it cannot be saved. */
CASE(a_tail_leaves_room_for_the_next_snapshot)
{
	world.ballast = 2 * KIB;
	start_all();
	write_bytes_through(a, CAPACITY);
	world.ballast *= 100;
	for (struct host *host = world.host; is_host(host); host++) {
		disk_of(host)->capacity = 3 * world.ballast;
		host->fail_save = 1000;
	}
	expect(write_until_refused(a), -ENOSPC);
	for (struct host *host = world.host; is_host(host); host++)
		host->fail_save = 0;
	world_run(10 * SECOND);
	write_bytes_through(a, 2 * CAPACITY);
}

/* Version 0.2 left such directories. */
CASE(a_tail_that_fills_the_directory_gives_way_to_a_snapshot)
{
	uint64_t saved;

	fill_large_journals(0);
	transfer_with_long_tail();
	host_close(a);
	require(disk_used(disk_of(a)) > 10 * STATE);
	disk_of(a)->capacity = disk_used(disk_of(a));
	start(a);
	saved = host_info(a).saved;
	expect(finish(host_submit(a, 100)), 0);
	expect(finish(host_snapshot(a)), -ENOSPC);
	/* Another program trims after the handle has chosen a shorter tail. */
	while (host_info(a).saved >= saved) {
		require(time_us < world.request[world.requests - 1]->ended_us + SECOND);
		world_step(1);
	}
	expect(node_of(a)->claim[0].slot, saved);
	node_trim(node_of(a), saved - 100);
	while (disk_used(disk_of(a)) == disk_of(a)->capacity) {
		require(time_us < world.request[world.requests - 1]->ended_us + SECOND);
		world_step(MS);
	}
	expect(node_of(a)->claim[0].slot, node_of(a)->trim);
	expect(host_info(a).saved, node_of(a)->trim);
	expect(finish(host_snapshot(a)), 0);
}

CASE(the_group_resumes_when_full_directories_have_space_again)
{
	world.ballast = STATE;
	start_all();
	write_bytes_through(a, CAPACITY);
	for (struct host *host = world.host; is_host(host); host++) {
		disk_of(host)->capacity = 4 * STATE;
		disk_of(host)->occupied = disk_free(disk_of(host));
	}
	expect(write_until_refused(a), -ENOSPC);
	for (struct host *host = world.host; is_host(host); host++)
		disk_of(host)->occupied = 0;
	world_run(10 * SECOND);
	write_bytes_through(a, 2 * CAPACITY);
}

/* The storage shares the disk, and would fail to apply a value without free space. */
static void needs_space(struct host *host)
{
	require(disk_free(disk_of(host)));
}

static void share_disk(uint64_t free)
{
	world.ballast = STATE;
	a->storage.enabled = true;
	start_all();
	disk_of(a)->occupied = STATE;
	disk_of(a)->capacity = STATE + free;
	a->defer_save = 1000;
	a->save_us = SECOND;
}

CASE(a_save_that_fills_the_disk_does_not_stop_the_storage)
{
	struct request *request, *write;

	share_disk(STATE * 9 / 10);
	a->on_callback = needs_space;
	request = host_snapshot(a);
	await(a->saving);
	expect(ftruncate(a->save_fd, disk_used(disk_of(a)) + disk_free(disk_of(a))), 0);
	expect(finish(host_submit(b, 100)), 0);
	write = host_submit(a, 100);
	expect(host_wait(a), -EDEADLK);
	expect(finish(request), -ENOSPC);
	expect(finish(write), 0);
}

CASE(a_save_leaves_space_for_the_storage)
{
	share_disk(STATE + 6 * KIB);	/* enough for the test write after the data */
	expect(finish(host_snapshot(a)), -ENOSPC);
	expect(disk_used(disk_of(a)), 0);
}

CASE(a_save_that_fits_does_not_pause_the_storage)
{
	share_disk(4 * STATE);
	host_snapshot(a);
	await(a->saving);
	expect(finish(host_submit(a, 100)), 0);
	require(a->saving);
}
