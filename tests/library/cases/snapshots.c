// SPDX-License-Identifier: GPL-2.0
/* Snapshots, their transfer, and backups. */
#include "cases.h"
#include "machine/machine.h"

static void flip_bit(struct host *host, const char *prefix, long offset)
{
	struct bytes file;
	char name[64];

	require(disk_find(&host->process.disk, prefix, name));
	file = disk_read(&host->process.disk, name);
	require(file.size > labs(offset));
	file.data[offset < 0 ? file.size + offset : (size_t)offset] ^= 1;
	disk_write(&host->process.disk, name, file);
	free(file.data);
}

static void expect_file(struct host *host, const char *name, struct bytes expected)
{
	struct bytes file = disk_read(&host->process.disk, name);

	require(file.size == expected.size && !memcmp(file.data, expected.data, file.size));
	free(file.data);
}

CASE(a_failed_save_keeps_the_previous_snapshot)
{
	struct bytes good;

	start_all();
	expect(finish(host_submit(a, 100)), 0);
	good = take_backup(a);
	expect(finish(host_submit(a, 100)), 0);
	a->fail_save = 1000;
	expect(finish(host_snapshot(a)), -EDQUOT);
	a->defer_save = 1000;
	expect(finish(host_snapshot(a)), -EDQUOT);
	expect_file(a, "snapshot", good);
	a->fail_save = 0;
	expect(finish(host_snapshot(a)), 0);
	free(good.data);
}

CASE(a_snapshot_request_does_not_join_an_earlier_save)
{
	start_all();
	a->defer_save = 1000;
	a->save_us = SECOND;
	expect(finish(host_submit(a, 100)), 0);
	host_snapshot(a);
	await(a->saving);
	expect(finish(host_submit(a, 100)), 0);
	expect(finish(host_snapshot(a)), 0);
	expect(a->saves, 2);
}

CASE(the_log_is_trimmed_during_a_long_save_and_nothing_is_lost)
{
	world.ballast = MIB;
	start_all();
	write_bytes_through(a, CAPACITY);
	a->defer_save = 1000;
	a->save_us = 10 * SECOND;
	host_snapshot(a);
	await(a->saving);
	write_bytes_through(a, 2 * CAPACITY);
	require(a->saving && node_of(a)->trim > a->save_state.count);
	await(!a->pending);
	for (struct host *host = world.host; is_host(host); host++)
		host_close(host);
	disk_cut_power(&a->process.disk);
	start(a);
}

CASE(a_failed_restore_is_permanent_if_no_peer_helps)
{
	start_all();
	write_bytes_through(a, CAPACITY);
	host_close(a);
	a->fail_restore = 1000;
	expect(host_open(a), 0);
	host_read(a);
	await(a->error);
	expect(a->error, -EDOM);
}

CASE(a_power_cut_at_any_point_of_a_save_loses_nothing)
{
	world.ballast = 10 * KIB;
	start_all();
	write_bytes_through(a, CAPACITY);
	host_close(b);
	host_close(c);
	group.capacity = 10 * MIB;
	for (unsigned int i = 0; i < 100; i++) {
		struct request *request;

		expect(finish(host_submit(a, 8)), 0);
		a->process.fuse = 1 + i % 20;
		request = host_snapshot(a);
		await(a->process.dead || request->outcome != PENDING);
		host_info(a);
		host_close(a);
		disk_cut_power(&a->process.disk);
		start(a);
		require(host_info(a).saved >= a->saved && !reason_has(a, "damaged"));
	}
}

CASE(a_damaged_snapshot_is_set_aside_and_replaced)
{
	static const long offsets[] = { 0, 8, 40, 1000, -1 };
	char name[64];

	world.ballast = 100 * KIB;
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	for (size_t i = 0; i < COUNT(offsets); i++) {
		host_close(a);
		flip_bit(a, "snapshot", offsets[i]);
		start(a);
		require(reason_has(a, "damaged"));
		require(disk_find(&a->process.disk, "snapshot.damaged", name));
	}
}

CASE(a_damaged_tail_is_reported_and_completed_by_a_peer)
{
	world.ballast = MIB;
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	host_close(a);
	flip_bit(a, "tail", 100);
	node_of(a)->side = 1;
	expect(host_open(a), 0);
	world_run(SECOND);
	node_of(a)->side = 0;
	host_close(b);
	host_close(c);
	world_run(SECOND);
	require(!host_info(a).ready && reason_has(a, "tail"));
	start(b);
	catch_up(a);
}

CASE(a_host_without_its_directory_is_not_ready)
{
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	for (struct host *host = world.host; is_host(host); host++)
		host_close(host);
	host_wipe(a);
	expect(host_open(a), 0);
	require(finish(host_read(a)) < 0 && finish(host_snapshot(a)) < 0);
	require(!host_info(a).ready && node_of(a)->claims && !node_of(a)->claim[0].slot);
	start(b);
	catch_up(a);
	await(node_of(a)->claim[0].slot >= node_of(a)->trim);
}

/* The group is idle, so a new snapshot has the same contents as the damaged one had. */
CASE(a_sender_replaces_a_snapshot_that_was_damaged_while_it_ran)
{
	world.ballast = 100 * KIB;
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	expect(finish(host_snapshot(a)), 0);
	flip_bit(a, "snapshot", 1000);
	a->tampered = true;
	host_close(b);
	make_blank(c);
	start(c);
}

static void expect_refusal_of_directory(struct host *host)
{
	struct bytes before = disk_read(&host->process.disk, "snapshot");

	host_close(host);
	node_start(node_of(host), 0);
	if (!host_open(host))
		await(host->error);
	expect(host->error, -EXDEV);
	expect(host->state.count, 0);
	expect_file(host, "snapshot", before);
	free(before.data);
}

CASE(a_snapshot_of_another_log_is_left_alone)
{
	start_all();
	write_bytes_through(a, CAPACITY);
	world_format();
	for (struct host *host = world.host; is_host(host); host++)
		node_start(node_of(host), 0);
	await(a->error);
	expect(a->error, -EXDEV);
	expect_refusal_of_directory(a);
}

CASE(a_salvage_stops_only_the_hosts_that_are_ahead)
{
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	world_run(SECOND);
	node_of(a)->side = 1;
	expect(finish(host_submit(b, 100)), 0);
	expect(finish(host_snapshot(b)), 0);
	catch_up(c);
	world_salvage(a);
	node_of(a)->side = 0;
	for (struct host *host = world.host; is_host(host); host++)
		node_start(node_of(host), 0);
	await(b->error && c->error);
	require(b->error == -EXDEV && c->error == -EXDEV);
	expect_refusal_of_directory(b);
	make_blank(b);
	start(b);
	host_close(c);
	start(c);
	write_bytes_through(a, 2 * CAPACITY);
	host_close(a);
	start(a);
}

static void keep_writing(struct host *host)
{
	if (!host->pending && world.ballast)
		host_submit(host, 4 * KIB);
}

static bool kill_first_sender(struct node *from, struct node *to, const void *data, size_t size)
{
	if (size > KIB && group.message_bytes > world.ballast / 2) {
		world.host[from - group.node].process.dead = true;
		group.on_message = NULL;
	}
	return true;
}

/* Five hosts keep a majority of running programs while one is blank and one is dead. */
static size_t transfer_under_load(size_t size)
{
	struct host *writer = &world.host[3], *blank = &world.host[4];

	world_destroy();
	world_create(1, 5, CAPACITY);
	world.audit = 0;
	world.ballast = size;
	group.latency_us = 5 * MS;
	start_all();
	write_bytes_through(writer, 2 * CAPACITY);
	make_blank(blank);
	writer->on_callback = keep_writing;
	keep_writing(writer);
	group.on_message = kill_first_sender;
	node_start(node_of(blank), 0);
	expect(host_open(blank), 0);
	await(host_info(blank).ready);
	require(!group.on_message && !writer->process.dead && group.message_bytes > size);
	require(group.message_bytes < 2 * size + 2 * group.log[group.chosen].end);
	writer->on_callback = NULL;
	expect(host_wait(writer), 0);
	catch_up(blank);
	for (size_t i = 0; i < world.requests; i++)
		expect(world.request[i]->error, 0);
	return larger(a->process.peak_memory, blank->process.peak_memory);
}

CASE(a_large_state_reaches_a_new_host_in_constant_memory)
{
	size_t memory = transfer_under_load(4 * CAPACITY);

	require(memory < 256 * KIB && transfer_under_load(40 * CAPACITY) <= memory + 16 * KIB);
}

CASE(a_large_state_is_not_saved_for_every_trim)
{
	world.ballast = 8 * CAPACITY;
	world.audit = 100;
	start_all();
	write_bytes_through(a, 20 * CAPACITY);
	require(a->saves >= 2 && a->saves <= 4);
	require(a->process.written < 22 * CAPACITY && disk_count(&a->process.disk) <= 4);
}

CASE(a_transfer_survives_a_bad_network)
{
	world.ballast = MIB;
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	make_blank(c);
	group.latency_us = 100 * MS;
	group.faults = (struct group_faults) {
		.slow = 200,
		.lose_message = 200,
		.repeat_message = 200,
	};
	start(c);
}

static struct bytes backup_and_new_group(void)
{
	struct bytes backup;

	world.ballast = 300 * KIB;
	start_all();
	write_bytes_through(a, CAPACITY);
	backup = take_backup(a);
	start_new_group();
	return backup;
}

CASE(a_backup_becomes_the_state_of_all_hosts)
{
	struct bytes backup = backup_and_new_group();

	group_append("other", 5, 0, 0);
	expect(finish(host_import(b, backup)), 0);
	expect(finish(host_submit(c, 100)), 0);
	for (struct host *host = world.host; is_host(host); host++) {
		host_close(host);
		start(host);
		expect(host->state.count, state_in(&backup).count + 1);
	}
	expect(finish(host_import(a, backup)), -ENOTEMPTY);
	make_blank(b);
	start(b);
	free(backup.data);
}

CASE(a_damaged_backup_is_refused)
{
	struct bytes backup = backup_and_new_group();
	const size_t places[] = { 0, 30, 1000, backup.size - 1 };

	for (size_t i = 0; i < COUNT(places); i++) {
		backup.data[places[i]] ^= 1;
		expect(finish(host_import(a, backup)), -EBADMSG);
		backup.data[places[i]] ^= 1;
		expect(finish(host_import(a, (struct bytes) { backup.data, places[i] })), -EBADMSG);
	}
	expect(group.chosen, 0);
	expect(finish(host_import(a, backup)), 0);
	free(backup.data);
}

CASE(an_import_loses_against_an_earlier_value)
{
	struct bytes backup = backup_and_new_group();

	node_of(b)->lag_us = SECOND;
	expect(finish(host_submit(a, 100)), 0);
	expect(finish(host_import(b, backup)), -ENOTEMPTY);
	for (struct host *host = world.host; is_host(host); host++) {
		catch_up(host);
		expect(host->state.count, 1);
	}
	free(backup.data);
}

CASE(an_import_can_be_repeated_if_the_importer_is_lost)
{
	struct bytes backup = backup_and_new_group();

	host_import(a, backup);
	await(group.chosen);
	make_blank(a);
	world_run(5 * SECOND);
	require(!host_info(b).ready && !host_info(c).ready);
	expect(finish(host_import(b, backup)), 0);
	start(a);
	for (struct host *host = world.host; is_host(host); host++) {
		catch_up(host);
		expect(host->state.count, state_in(&backup).count);
	}
	free(backup.data);
}

CASE(a_peer_that_cannot_store_a_snapshot_does_not_stop_saves)
{
	world.ballast = 100 * KIB;
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	make_blank(c);
	node_start(node_of(c), 0);
	expect(host_open(c), 0);
	world_run(2 * MS);
	c->process.fail_files = 1000;
	world_run(10 * SECOND);
	require(!host_info(c).ready && reason_has(c, "cannot"));
	expect(finish(host_submit(a, 100)), 0);
	expect(finish(host_snapshot(a)), 0);
}

CASE(waiting_for_a_deferred_save_does_not_block_forever)
{
	start_all();
	a->defer_save = 1000;
	host_snapshot(a);
	expect(host_wait(a), -EDEADLK);
}

CASE(a_save_that_a_salvage_overtakes_is_discarded)
{
	start_all();
	write_bytes_through(a, 2 * CAPACITY);
	world_run(SECOND);
	a->defer_save = 1000;
	a->save_us = SECOND;
	expect(finish(host_submit(a, 100)), 0);
	host_snapshot(a);
	await(a->saving);
	node_of(a)->delivered--;
	world_salvage(a);
	for (struct host *host = world.host; is_host(host); host++)
		node_start(node_of(host), 0);
	await(a->error);
	expect(a->error, -EXDEV);
	host_close(a);
	start(a);
}

CASE(a_snapshot_request_expires_while_the_log_has_no_identity)
{
	struct request *request;

	start_all();
	expect(finish(host_submit(a, 100)), 0);
	a->defer_save = 1000;
	a->save_us = 4 * SECOND;
	request = host_snapshot(a);
	await(a->saving);
	node_stop(node_of(a));
	node_replace(node_of(a));
	node_of(a)->side = 1;
	node_start(node_of(a), 0);
	require(finish(request) < 0);
}

CASE(a_salvage_shortens_the_tail)
{
	world.ballast = MIB;
	start_all();
	write_bytes_through(a, CAPACITY);
	world_run(SECOND);
	host_close(b);
	make_blank(c);
	start(c);
	host_close(a);
	start(a);
	require(host_info(a).saved > node_of(a)->trim + 1);
	host_close(a);
	node_of(a)->delivered = node_of(a)->trim + 1;
	world_salvage(a);
	for (struct host *host = world.host; is_host(host); host++)
		node_start(node_of(host), 0);
	start(a);
	make_blank(b);
	start(b);
	write_bytes_through(a, CAPACITY);
	host_close(a);
	start(a);
}

/* The kernel answers a trim before it writes the superblock, and status shows it only then. */
CASE(a_trim_is_not_repeated_while_its_space_is_being_freed)
{
	group.superblock_us = 200 * MS;
	b->no_directory = true;
	start(b);
	write_bytes_through(b, CAPACITY / 2);
	start(a);
	world_run(SECOND);
	require(node_of(a)->trim);
	require(group.trims <= 5);
}

static void write_steadily(void)
{
	if (a->pending < 4)
		host_submit(a, 8 * KIB);
	world_step(50 * MS);
}

/* The group writes several journals while a blank host restores. */
static void restore_slowly(bool stored)
{
	uint64_t trim;

	world.audit = 0;
	for (struct host *host = world.host; is_host(host); host++)
		host->storage.enabled = stored;
	start_all();
	make_blank(c);
	write_bytes_through(a, 2 * CAPACITY);
	c->storage.paths = true;
	c->defer_save = 1000;
	c->save_us = 20 * SECOND;
	node_start(node_of(c), 0);
	expect(host_open(c), 0);
	await(c->storage.restoring);
	trim = node_of(a)->trim;
	/* The other peer then has only a newer snapshot. */
	write_bytes_through(a, 32 * KIB);
	expect(finish(host_snapshot(c->paxos->receiver.source == node_of(a)->id ? b : a)), 0);
	for (uint64_t end_us = time_us + 30 * SECOND; time_us < end_us;)
		write_steadily();
	require(node_of(a)->trim > trim + 200);
	require(c->restores == 1 && !c->storage.restoring && host_info(c).ready);
	/* Afterwards the tail does not grow for ever. */
	write_bytes_through(a, 4 * CAPACITY);
	require(stored || disk_used(&a->process.disk) + disk_used(&b->process.disk) < CAPACITY);
}

CASE(a_slow_restore_under_load_happens_once)
{
	restore_slowly(false);
}

CASE(a_slow_restore_of_a_state_on_disk_happens_once)
{
	restore_slowly(true);
}

CASE(a_restore_that_never_ends_does_not_fill_the_other_hosts)
{
	world.audit = 0;
	start_all();
	make_blank(c);
	write_bytes_through(a, 2 * CAPACITY);
	c->storage.paths = true;
	c->defer_save = 1000;
	node_start(node_of(c), 0);
	expect(host_open(c), 0);
	await(c->storage.restoring);
	c->storage.due_us = UINT64_MAX;
	write_bytes_through(a, 18 * MIB);
	require(disk_used(&a->process.disk) + disk_used(&b->process.disk) > 18 * MIB);
	world_step(1800 * SECOND);
	write_bytes_through(a, 2 * CAPACITY);
	require(disk_used(&a->process.disk) + disk_used(&b->process.disk) < CAPACITY);
}
