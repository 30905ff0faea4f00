// SPDX-License-Identifier: GPL-2.0
/* Programs whose state is on disk, and snapshots as paths. */
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../../userspace/lib/snapshot/trash.h"
#include "cases.h"

#define EXPIRY_US (601 * SECOND)

static void start_stored(void)
{
	for (struct host *host = world.host; is_host(host); host++)
		host->storage.enabled = true;
	start_all();
}

static bool has_file(struct host *host, const char *prefix)
{
	char name[64];

	return disk_find(&host->process.disk, prefix, name);
}

static void crash(struct host *host)
{
	host_close(host);
	disk_cut_power(&host->process.disk);
	storage_set(host, host->storage.synced);
}

static void leave_alone(void)
{
	host_close(b);
	host_close(c);
}

static void lose_directory(struct host *host)
{
	host_close(host);
	disk_wipe(&host->process.disk);
}

/* Leaves the first part of a long value in the log. */
static void append_part(uint64_t origin)
{
	struct {
		char magic[4];
		uint32_t kind;
		uint64_t origin, number, clock;
		uint32_t count, index, data[2];
	} entry = { { 'P', 'X', 'L', '1' }, 2, origin, 1, 0, 2 };

	group_append(&entry, sizeof(entry), 0, 0);
}

static void expect_failure(struct host *host, int error, const char *text)
{
	await(host->error);
	expect(host->error, error);
	require(strstr(paxos_error(host->paxos), text));
}

CASE(stored_values_are_applied_once_and_need_no_snapshot)
{
	start_stored();
	for (int i = 0; i < 5; i++) {
		write_bytes_through(a, CAPACITY / 2);
		host_close(a);
		start(a);
	}
	require(node_of(a)->trim > 32 && !a->saves && !a->restores);
	expect(a->storage.applies, world.length);
	expect(disk_count(&a->process.disk), 1);
}

static void die_at_the_third(struct host *host)
{
	host->process.dead |= host->state.count == 4;
}

CASE(stored_state_resumes_inside_a_slot)
{
	start_stored();
	b->on_callback = die_at_the_third;
	for (int i = 0; i < 8; i++)
		host_submit(a, 100);
	await(b->process.dead);
	require(world.history[2].slot == world.history[3].slot);
	expect(b->storage.current.state.count, 3);
	host_close(b);
	b->on_callback = NULL;
	start(b);
	expect(b->state.count, 8);
}

CASE(stored_state_survives_a_power_cut_without_peers)
{
	start_stored();
	write_bytes_through(a, 2 * CAPACITY);
	leave_alone();
	crash(a);
	start(a);
	require(a->state.count == world.length && !a->restores);
}

CASE(stored_checkpoint_covers_values_that_store_no_position)
{
	start_stored();
	expect(finish(host_submit(a, 100)), 0);
	while (node_of(a)->trim < 20)
		expect(finish(host_submit(a, REJECTED_BYTES)), 0);
	leave_alone();
	crash(a);
	start(a);
	require(has_file(a, "checkpoint") && !a->saves);
}

CASE(stored_checkpoint_keeps_an_unfinished_value)
{
	struct request *request;

	/* A node that syncs late also trims late, and then falls behind its peers' logs. */
	group.sync_odds = 1000;
	start_stored();
	for (int i = 0; i < 10; i++) {
		request = host_submit(b, 3 * CAPACITY / 2);
		await(has_file(a, "checkpoint") && node_of(a)->trim + 3 > group.chosen - 5);
		crash(a);
		expect(host_open(a), 0);
		expect(finish(request), 0);
		catch_up(a);
	}
	require(a->state.count == 10 && !a->restores);
}

CASE(stored_position_lies_among_the_parts_of_a_value)
{
	struct request *request;

	group.capacity = 10 * MIB;
	start_stored();
	request = host_submit(b, MIB);
	await(group.chosen);
	expect(finish(host_submit(a, 100)), 0);
	require(!request->applied);
	host_close(a);
	expect(finish(request), 0);
	start(a);
	expect(a->state.count, 2);
}

CASE(stored_state_that_went_back_is_fetched_and_the_claim_withdrawn)
{
	struct record old;

	start_stored();
	expect(finish(host_submit(a, 100)), 0);
	old = a->storage.current;
	append_part(7);
	for (int round = 0; round < 2; round++) {
		write_bytes_through(a, 2 * CAPACITY);
		require(has_file(a, "checkpoint"));
		leave_alone();
		host_close(a);
		storage_set(a, round ? (struct record) { 0 } : old);
		expect(host_open(a), 0);
		world_run(3 * SECOND);
		require(!host_info(a).ready && node_of(a)->claim[0].slot < node_of(a)->trim);
		start(b);
		start(c);
		catch_up(a);
		require(a->state.hash == history_end().hash);
	}
}

CASE(stored_state_outlives_its_directory)
{
	start_stored();
	write_bytes_through(a, 2 * CAPACITY);
	leave_alone();
	lose_directory(a);
	start(a);
	expect(a->restores, 0);
}

CASE(stored_state_is_not_replaced_by_an_older_snapshot)
{
	world.ballast = MIB;
	a->storage.enabled = true;
	start_all();
	append_part(7);
	write_bytes_through(a, 3 * CAPACITY);
	lose_directory(a);
	start(a);
	require(has_file(a, "snapshot") && !a->restores);
	expect(a->storage.applies, world.length);
}

CASE(stored_position_is_read_again_after_a_failed_restore)
{
	world.ballast = 2 * MIB;
	a->storage.enabled = true;
	a->storage.clears = true;
	start_all();
	write_bytes_through(b, CAPACITY);
	catch_up(a);
	host_close(a);
	node_stop(node_of(a));
	write_bytes_through(b, 2 * CAPACITY);
	expect(finish(host_snapshot(b)), 0);
	catch_up(c);
	host_close(c);
	a->fail_restore = 1000;
	node_start(node_of(a), 0);
	expect(host_open(a), 0);
	await(a->rejections);
	a->fail_restore = 0;
	host_close(b);
	/* Its snapshot is older than the storage was. */
	start(c);
	catch_up(a);
	require(a->restores == 1 && c->saves == 1 && a->state.hash == history_end().hash);
}

CASE(stored_state_is_not_saved_while_it_is_ahead)
{
	start_stored();
	append_part(7);
	group.capacity = 10 * MIB;
	for (int i = 0; i < 300; i++)
		expect(finish(host_submit(a, 100)), 0);
	host_close(a);
	expect(host_open(a), 0);
	expect(finish(host_snapshot(a)), 0);
	expect(host_info(a).saved, group.chosen);
}

CASE(stored_state_serves_a_blank_node)
{
	start_stored();
	write_bytes_through(a, 2 * CAPACITY);
	catch_up(c);
	host_close(c);
	node_stop(node_of(c));
	node_replace(node_of(c));
	start(c);
	require(!c->restores && !a->saves && !b->saves);
}

CASE(stored_state_of_another_history_is_refused)
{
	struct record record;

	start_stored();
	write_bytes_through(a, 16 * KIB);
	world_run(SECOND);
	node_of(c)->side = 1;
	write_bytes_through(a, 16 * KIB);
	record = a->storage.current;
	host_close(a);
	world_salvage(c);
	node_of(c)->side = 0;
	for (struct host *host = world.host; is_host(host); host++)
		node_start(node_of(host), 0);
	expect(host_open(a), 0);
	expect_failure(a, -EXDEV, "storage has values that a salvage discarded");
	start_new_group();
	host_close(a);
	storage_set(a, record);
	expect(host_open(a), 0);
	expect_failure(a, -EXDEV, "storage belongs to a different log");
	require(!memcmp(&record, &a->storage.current, sizeof(record)));
}

CASE(stored_snapshot_is_neither_verified_at_the_start_nor_kept_for_ever)
{
	struct bytes file;

	world.ballast = 100 * KIB;
	start_stored();
	expect(finish(host_submit(a, 100)), 0);
	file = take_backup(a);
	host_close(a);
	file.data[1000] ^= 1;
	disk_write(&a->process.disk, "snapshot", file);
	free(file.data);
	start(a);
	write_bytes_through(a, 2 * CAPACITY);
	require(has_file(a, "snapshot") && !has_file(a, "snapshot.damaged"));
	world_step(EXPIRY_US);
	await(disk_count(&a->process.disk) == 1);
}

CASE(stored_host_serves_a_slow_snapshot_without_stopping_the_trims)
{
	uint64_t trim;

	world.ballast = 2 * MIB;
	start_stored();
	make_blank(c);
	a->defer_save = 1000;
	a->save_us = 20 * SECOND;
	write_bytes_through(a, 2 * CAPACITY);
	b->defer_save = 1000;
	b->save_us = 100 * SECOND;
	node_start(node_of(c), 0);
	expect(host_open(c), 0);
	await(a->saving);
	trim = node_of(a)->trim;
	write_bytes_through(a, 2 * CAPACITY);
	require(a->saving && node_of(a)->trim > trim + 32);
	catch_up(c);
	expect(a->saves, 1);
}

CASE(stored_import_survives_a_crash_at_any_point)
{
	struct bytes backup;

	start_stored();
	write_bytes_through(a, 16 * KIB);
	backup = take_backup(a);
	a->storage.paths = true;
	for (unsigned int fuse = 1; fuse < 40; fuse++) {
		start_new_group();
		leave_alone();
		host_import(a, backup);
		await(group.chosen);
		a->process.fuse = fuse;
		world_run(300 * MS);
		crash(a);
		start(a);
		expect(a->state.count, 2);
	}
	free(backup.data);
}

/* A program that counts the values after a restore, and dies before every third. */
static struct {
	struct paxos *paxos;
	struct paxos_position position;
	unsigned int calls, count, restores;
} counter;

static void count_apply(void *user, const void *value, size_t length, void *request)
{
	if (++counter.calls % 3 == 0)
		paxos_abort(counter.paxos, "killed");
	else
		counter.count += !paxos_position(counter.paxos, &counter.position);
}

static int count_save(void *user, int fd)
{
	return 0;
}

static int count_restore(void *user, int fd)
{
	counter.restores++;
	counter.count = 0;
	return paxos_position(counter.paxos, &counter.position);
}

static int count_sync(void *user, struct paxos_position *position)
{
	*position = counter.position;
	return 0;
}

CASE(stored_import_resumes_among_the_values_of_a_tail)
{
	const struct paxos_options options = {
		.size = sizeof(options), .group = GROUP_NAME, .directory = a->process.disk.path,
		.apply = count_apply, .save = count_save, .restore = count_restore,
		.sync = count_sync,
	};
	char path[2 * PATH_BYTES];
	uint64_t values;
	int fd;

	world.ballast = MIB;
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	catch_up(b);
	values = history_count(host_info(b).saved) -
		 state_in(disk_read_durable(&b->process.disk, "snapshot")).count;
	require(values > 6);
	leave_alone();
	make_blank(a);
	a->tampered = true;
	world_format();
	for (struct host *host = world.host; is_host(host); host++)
		node_start(node_of(host), 0);
	await(node_can_commit(node_of(a)));
	group_append(NULL, 0, 0, 0);	/* the import is not the first slot */
	snprintf(path, sizeof(path), "%s/snapshot", b->process.disk.path);
	fd = open(path, O_RDONLY);
	for (uint64_t i = 0; i < values; i++) {
		enter(a);
		expect(paxos_open(&counter.paxos, &options), 0);
		expect(i ? 0 : paxos_import(counter.paxos, fd, NULL), 0);
		for (int round = 0; round < 50; round++)
			paxos_process(counter.paxos, 20);
		paxos_close(counter.paxos);
	}
	close(fd);
	expect(counter.restores, 1);
	expect(counter.count, values);
}

CASE(stored_mode_can_be_turned_on)
{
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	leave_alone();
	host_close(a);
	a->storage.enabled = true;
	for (int i = 0; i < 2; i++) {
		start(a);
		host_close(a);
		expect(a->restores, 1);
	}
}

CASE(stored_mode_can_be_turned_off)
{
	start_stored();
	write_bytes_through(a, 2 * CAPACITY);
	expect(finish(host_snapshot(a)), 0);
	host_close(a);
	require(has_file(a, "storage-is-newer"));
	a->storage.enabled = false;
	start(a);
	expect(finish(host_snapshot(a)), 0);
	require(!has_file(a, "storage-is-newer"));
}

CASE(stored_state_marks_a_fetched_snapshot_durably)
{
	start_stored();
	write_bytes_through(a, 2 * CAPACITY);
	make_blank(c);
	start(c);
	require(c->restores && disk_read_durable(&c->process.disk, "storage-is-newer"));
}

CASE(stored_misuse_stops_the_handle)
{
	struct paxos_position position;

	start_stored();
	expect(paxos_position(enter(a), &position), -EINVAL);
	write_bytes_through(a, 2 * CAPACITY);
	host_close(c);
	c->storage.current.position.bytes[17] ^= 1;
	expect(host_open(c), 0);
	expect_failure(c, -EBADMSG, "did not come from paxos_position()");
	host_close(c);
	host_wipe(c);
	c->storage.forgets = true;
	expect(host_open(c), 0);
	expect_failure(c, -EINVAL, "without storing paxos_position()");
	b->storage.fails = true;
	storage_set(a, (struct record) { 0 });
	for (int i = 0; i < 200 && (!a->error || !b->error); i++) {
		group_append("foreign", 8, 0, 0);
		world_run(100 * MS);
	}
	expect_failure(a, -EIO, "was replaced while it was in use");
	expect_failure(b, -EROFS, "could not sync");
}

CASE(paths_work_in_the_background_and_leave_no_file)
{
	struct request *request;

	world.ballast = 3 * MIB;
	for (struct host *host = world.host; is_host(host); host++) {
		host->storage.paths = true;
		host->defer_save = 1000;
		host->save_us = SECOND;
	}
	start_all();
	expect(finish(host_submit(a, 100)), 0);
	expect(finish(host_snapshot(a)), 0);
	host_close(a);
	a->save_us = 40 * SECOND;
	expect(host_open(a), 0);
	request = host_submit(a, 100);
	expect(host_wait(a), -EDEADLK);
	require(has_file(a, "scratch-"));
	expect(finish(request), 0);
	require(a->restores == 1 && !has_file(a, "scratch-"));
}

/* Returns the number of steps. */
static int remove_large_file(int directory)
{
	struct trash trash = { 0 };
	int steps = 1;

	trash_remove(&trash, directory, "large");
	while (trash_step(&trash))
		steps++;
	return steps;
}

CASE(a_large_file_is_freed_in_steps_unless_it_is_being_copied)
{
	int directory, fd;
	struct stat status;

	start(a);
	directory = open(a->process.disk.path, O_RDONLY);
	for (int holder = 0; holder < 3; holder++) {
		fd = openat(directory, "large", O_RDWR | O_CREAT, 0600);
		require(!ftruncate(fd, 100 * MIB));
		require(holder != 2 || !linkat(directory, "large", directory, "link", 0));
		require(holder == 1 || !close(fd));
		enter(a);
		expect(remove_large_file(directory) > 10, holder == 0);
		require(holder != 1 || (!fstat(fd, &status) && !close(fd)));
		require(holder != 2 || !fstatat(directory, "link", &status, 0));
		require(!holder || status.st_size == 100 * MIB);
	}
	close(directory);
}

CASE(a_failed_snapshot_that_nobody_needs_is_not_reported_forever)
{
	const char *error;

	start_stored();
	error = node_of(a)->claim[0].report.error;
	a->fail_save = 1000;
	expect(finish(host_snapshot(a)), -EDQUOT);
	require(strstr(error, "cannot save"));
	await(!error[0]);
	expect(a->saves, 1);
}
