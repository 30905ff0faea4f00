// SPDX-License-Identifier: GPL-2.0
/*
 * Backups that carry values, and markers.  The model's program cannot apply a value in two logs,
 * so these tests have their own, whose state is a hash of its values.
 */
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>
#include <xxhash.h>

#include "cases.h"
#include "machine/backup.h"
#include "machine/marker.h"

#define LONG_VALUE (150 * KIB)	/* three slots, and more than the library's buffer */
#define FORMAT_OFFSET 8

struct program {
	struct state state;
	unsigned int saves, restores, digests, pending;
	uint64_t digested;	/* the count of values at the last digest */
	int error, digest_error;
	char message[256];
};

static struct program programs[3];
static struct disk old;		/* a directory of the previous group */

static struct program *program_of(const struct host *host)
{
	return &programs[host->index];
}

static void apply(void *user, const void *value, size_t length, void *request)
{
	struct state *state = &program_of(user)->state;

	state->count++;
	state->hash = XXH64(value, length, state->hash);
}

static int save(void *user, int fd)
{
	struct program *program = program_of(user);
	off_t end = lseek(fd, 0, SEEK_CUR) + world.ballast + sizeof(program->state);

	program->saves += program->state.count > 0;
	require(write(fd, &program->state, sizeof(program->state)) == sizeof(program->state));
	return ftruncate(fd, end);
}

static int restore(void *user, int fd)
{
	struct program *program = program_of(user);

	program->restores++;
	require(read(fd, &program->state, sizeof(program->state)) == sizeof(program->state));
	return 0;
}

static int digest(void *user, uint64_t *hash)
{
	struct program *program = program_of(user);

	program->digests++;
	program->digested = program->state.count;
	*hash = program->state.hash;
	return program->digest_error;
}

static void done(void *user, void *request, int error, const char *message)
{
	struct program *program = program_of(user);

	program->pending--;
	program->error = error;
	snprintf(program->message, sizeof(program->message), "%s", message ?: "");
}

static struct paxos_info info_of(struct host *host)
{
	struct paxos_info info = { .size = sizeof(info) };

	expect(paxos_info(enter(host), &info), 0);
	return info;
}

static void settle(struct host *host)
{
	await(info_of(host).ready && info_of(host).applied == group.chosen);
}

static void reopen(struct host *host)
{
	const struct paxos_options options = {
		.size = sizeof(options),
		.group = GROUP_NAME,
		.directory = host->process.disk.path,
		.user = host,
		.apply = apply,
		.save = save,
		.restore = restore,
		.done = done,
		.digest = digest,
	};

	host_close(host);
	*program_of(host) = (struct program) { 0 };
	expect(paxos_open(&host->paxos, &options), 0);
}

static void open_all(void)
{
	world.audit = 0;
	for (struct host *host = world.host; is_host(host); host++)
		node_start(node_of(host), 0);
	for (struct host *host = world.host; is_host(host); host++) {
		reopen(host);
		settle(host);
	}
}

/* Takes the result of starting a request, and returns its outcome. */
static int outcome(struct host *host, int error)
{
	struct program *program = program_of(host);

	program->pending += !error;
	await(!program->pending);
	return error ?: program->error;
}

static void submit(struct host *host, size_t size)
{
	static unsigned char value[LONG_VALUE];

	write_u64(value, group.chosen);
	expect(outcome(host, paxos_submit(enter(host), value, size, NULL)), 0);
}

static int import(struct host *host, int fd)
{
	int error = outcome(host, paxos_import(enter(host), fd, NULL));

	close(fd);
	return error;
}

static int open_old(const char *name)
{
	char path[2 * PATH_BYTES];

	snprintf(path, sizeof(path), "%s/%s", old.path, name);
	return open(path, O_RDWR);
}

static void new_group(void)
{
	for (struct host *host = world.host; is_host(host); host++)
		make_blank(host);
	world_format();
	open_all();
}

static void expect_state(struct state state)
{
	for (struct host *host = world.host; is_host(host); host++) {
		settle(host);
		expect(program_of(host)->state.count, state.count);
		expect(program_of(host)->state.hash, state.hash);
	}
}

static void add_entry(enum entry_kind kind, uint32_t count, uint32_t part, const void *data,
		      size_t size)
{
	const struct entry_format format = { .magic = 0x314c5850 };
	const struct entry_head head = { kind, 77, 1 + part, 0, count, part };
	unsigned char entry[ENTRY_HEAD_BYTES + 32];

	entry_write_head(entry, &format, &head);
	write_bytes(entry + ENTRY_HEAD_BYTES, data, size);
	group_append(entry, ENTRY_HEAD_BYTES + size, 0, 0);
}

/*
 * Keeps a directory whose snapshot has half of a value, and whose tail has the other half among
 * values of all kinds.  Then loses the group.  Returns the state that the directory holds.
 */
static struct state lose_group(void)
{
	static struct state states[4096];
	uint64_t saved;

	world.ballast = 4 * MIB;
	open_all();
	submit(a, 100);
	add_entry(ENTRY_PART, 2, 0, "\4\0\0\0ab", 6);
	settle(a);
	expect(outcome(a, paxos_snapshot(enter(a), NULL)), 0);
	add_entry(ENTRY_PART, 2, 1, "cd", 2);
	add_entry(ENTRY_IMPORT, 1, 0, "\20\0\0\0sixteen bytes...", 20);
	group_append("foreign", 7, 0, 0);
	group_append(NULL, 0, 0, 0);
	submit(a, 0);
	submit(a, LONG_VALUE);
	for (saved = group.chosen; info_of(a).saved <= saved;) {
		submit(a, 8 * KIB);
		states[group.chosen] = program_of(a)->state;
	}
	saved = info_of(a).saved;
	expect(program_of(a)->saves, 1);
	host_close(a);
	scratch_path(old.path, "old");
	disk_copy_durable(&a->process.disk, &old);
	new_group();
	require(states[saved].count > 4);
	return states[saved];
}

static int format_of(struct host *host)
{
	struct bytes file = disk_read(&host->process.disk, "snapshot");
	int format = file.data[FORMAT_OFFSET];

	free(file.data);
	return format;
}

CASE(an_import_includes_the_tail_beside_the_snapshot)
{
	struct state state = lose_group();

	expect(import(b, open_old("snapshot")), 0);
	expect_state(state);
	submit(c, 100);
	state = program_of(c)->state;
	for (struct host *host = world.host; is_host(host); host++)
		reopen(host);
	expect_state(state);
}

CASE(imported_values_are_saved_again_in_the_old_format)
{
	struct state state = lose_group();

	expect(import(b, open_old("snapshot")), 0);
	expect_state(state);
	world_run(5 * SECOND);
	for (struct host *host = world.host; is_host(host); host++)
		expect(format_of(host), 1);
}

CASE(a_power_cut_at_any_point_of_an_import_loses_no_value)
{
	struct state state = lose_group();

	world.ballast = 0;
	for (unsigned int fuse = 1; !program_of(a)->restores || a->process.dead;) {
		int fd = open_old("snapshot");

		host_close(a);
		disk_cut_power(&a->process.disk);
		reopen(a);
		a->process.fuse = fuse;
		fuse += 1 + fuse / 4;
		paxos_import(enter(a), fd, NULL);
		close(fd);
		world_run(200 * MS);
	}
	reopen(a);
	expect_state(state);
}

CASE(a_damaged_tail_is_not_imported)
{
	char name[64];
	off_t size;
	int tail;

	lose_group();
	require(disk_find(&old, "tail", name));
	tail = open_old(name);
	size = lseek(tail, 0, SEEK_END);
	expect(ftruncate(tail, size - 1), 0);
	expect(import(a, open_old("snapshot")), -EBADMSG);
	expect(pwrite(tail, "X", 1, 100 * KIB), 1);
	expect(import(a, open_old("snapshot")), -EBADMSG);
	require(strstr(program_of(a)->message, "tail is damaged after slot"));
	expect(group.chosen, 0);
	close(tail);
}

CASE(a_snapshot_is_not_imported_if_a_fetched_one_lies_beside_it)
{
	struct bytes file;

	lose_group();
	file = disk_read(&old, "snapshot");
	disk_write(&old, "snapshot.fetched", file);
	expect(import(a, open_old("snapshot")), -EINVAL);
	expect(import(a, open_old("snapshot.fetched")), 0);
	free(file.data);
}

CASE(a_damaged_unfinished_value_is_not_imported)
{
	int fd;

	lose_group();
	fd = open_old("snapshot");
	expect(pwrite(fd, "X", 1, SNAP_HEADER_BYTES + 36), 1);
	expect(import(a, fd), -EBADMSG);
}

/* Backs up the log after the snapshot @from, or -1, as paxosctl does.  Returns a file or error. */
static int back_up(int from)
{
	static unsigned char buffer[SNAP_BUFFER_BYTES];
	struct backup_writer writer = {
		.from = { .fd = from, .tail = -1, .buffer = buffer },
		.to = { .fd = memfd_create("backup", MFD_CLOEXEC), .buffer = buffer },
		.log = group.lineage.id,
	};
	int result;

	enter(a);
	require(from < 0 || !snap_read_header(&writer.from.header, from));
	result = backup_read(&writer, UINT64_MAX);
	for (uint64_t slot = 1; !result && slot <= group.chosen; slot++)
		result = backup_add(&writer, slot, group.log[slot].value, group.log[slot].size);
	if (!result)
		result = backup_finish(&writer);
	backup_close(&writer);
	return result ?: writer.to.fd;
}

static int back_up_log(void)
{
	return back_up(-1);
}

CASE(a_backup_without_a_snapshot_applies_its_values)
{
	struct state state;
	int fd;

	group.capacity = 10 * MIB;
	open_all();
	submit(a, 100);
	submit(a, LONG_VALUE);
	submit(a, 0);
	state = program_of(a)->state;
	fd = back_up_log();
	new_group();
	expect(import(a, fd), 0);
	expect(program_of(a)->restores, 0);
	expect_state(state);
	/* The new log has only a reference to that state. */
	expect(back_up_log(), -EINPROGRESS);
}

CASE(backups_with_different_values_are_different_imports)
{
	int first, second;

	open_all();
	submit(a, 100);
	first = back_up_log();
	new_group();
	submit(a, 0);
	submit(a, 96);
	second = back_up_log();
	new_group();
	expect(paxos_import(enter(a), first, NULL), 0);
	await(group.chosen);
	make_blank(a);
	world_run(SECOND);
	expect(import(b, second), -ENOTEMPTY);
	expect(import(b, first), 0);
}

/* Takes a backup with data and values, and then trims all logs through @behind slots before it. */
static int back_up_and_trim(int behind)
{
	char path[2 * PATH_BYTES];
	uint64_t slot;
	int fd;

	group.capacity = 10 * MIB;
	open_all();
	submit(a, 100);
	expect(outcome(a, paxos_snapshot(enter(a), NULL)), 0);
	for (int i = 0; i < 5; i++)
		submit(a, 100);
	snprintf(path, sizeof(path), "%s/snapshot", a->process.disk.path);
	fd = back_up(open(path, O_RDONLY));
	slot = group.chosen;
	for (int i = 0; i < 5; i++)
		submit(a, 100);
	expect_state(program_of(a)->state);
	world_run(SECOND);
	for (struct host *host = world.host; is_host(host); host++)
		node_trim(node_of(host), slot - behind);
	return fd;
}

static void lose_directories(void)
{
	for (struct host *host = world.host; is_host(host); host++) {
		host_close(host);
		host_wipe(host);
		reopen(host);
	}
}

CASE(the_log_continues_its_own_backup)
{
	int fd = back_up_and_trim(0);
	struct state state = program_of(a)->state;
	uint64_t end = group.chosen;

	expect(import(b, dup(fd)), -ENOTEMPTY);
	require(strstr(paxos_error(b->paxos), "start without the import"));
	lose_directories();
	expect(import(b, fd), 0);
	expect_state(state);
	expect(group.chosen, end);
	reopen(b);
	expect_state(state);
}

/* The log still begins with the import of an older backup, which no host has any more. */
static void import_over_an_import(bool waiting)
{
	char path[2 * PATH_BYTES];
	struct state state;
	int fd;

	open_all();
	submit(a, 100);
	fd = back_up_log();
	new_group();
	expect(import(a, fd), 0);
	submit(a, 100);
	expect(outcome(a, paxos_snapshot(enter(a), NULL)), 0);
	snprintf(path, sizeof(path), "%s/snapshot", a->process.disk.path);
	fd = back_up(open(path, O_RDONLY));
	submit(a, 100);
	state = program_of(a)->state;
	expect_state(state);
	lose_directories();
	world_run(waiting ? SECOND : 0);
	expect(import(b, fd), 0);
	expect_state(state);
}

CASE(a_later_backup_supersedes_the_import_that_a_host_awaits)
{
	import_over_an_import(true);
}

CASE(a_later_backup_supersedes_the_import_that_a_host_has_yet_to_read)
{
	import_over_an_import(false);
}

CASE(a_backup_replaces_a_state_that_the_log_does_not_continue)
{
	int fd = back_up_and_trim(1);
	struct state state = program_of(a)->state;

	reopen(a);
	await(program_of(a)->restores);
	host_close(b);
	host_close(c);
	expect(import(a, fd), 0);
	settle(a);
	expect(program_of(a)->state.hash, state.hash);
}

CASE(a_backup_that_ends_before_the_log_is_refused)
{
	int fd = back_up_and_trim(-1);

	lose_directories();
	expect(import(b, fd), -ESTALE);
	require(strstr(program_of(b)->message, "ends at slot 6") && !program_of(b)->restores);
}

CASE(the_log_does_not_continue_a_backup_that_lacks_half_a_value)
{
	struct state state;
	int fd;

	open_all();
	submit(a, 100);
	add_entry(ENTRY_PART, 2, 0, "\4\0\0\0ab", 6);
	fd = back_up_log();
	state = program_of(a)->state;
	add_entry(ENTRY_PART, 2, 1, "cd", 2);
	world_run(SECOND);
	for (struct host *host = world.host; is_host(host); host++)
		node_trim(node_of(host), 2);
	lose_directories();
	expect(import(a, dup(fd)), -EXDEV);
	new_group();
	expect(import(a, fd), 0);
	expect_state(state);
}

CASE(a_backup_without_data_is_not_applied_to_an_older_state)
{
	int fd;

	open_all();
	submit(a, 100);
	expect(outcome(a, paxos_snapshot(enter(a), NULL)), 0);
	submit(a, 100);
	fd = back_up_log();
	world_run(SECOND);
	node_trim(node_of(a), 2);
	host_close(b);
	host_close(c);
	reopen(a);
	await(program_of(a)->restores);
	require(import(a, fd) && program_of(a)->state.count == 1);
	require(strstr(paxos_error(a->paxos), "needs an empty state"));
	a->error = 0;
	reopen(a);
	settle(a);
	expect(program_of(a)->state.count, 2);
}

/* The storage of a program with sync() that dies after every second value. */
static struct {
	struct state state;
	struct paxos_position position;
	unsigned int calls;
} storage;

static void apply_stored(void *user, const void *value, size_t length, void *request)
{
	if (++storage.calls % 3 == 0) {
		paxos_abort(a->paxos, "killed");
		return;
	}
	storage.state.count++;
	storage.state.hash = XXH64(value, length, storage.state.hash);
	expect(paxos_position(a->paxos, &storage.position), 0);
}

static int restore_stored(void *user, int fd)
{
	require(read(fd, &storage.state, sizeof(storage.state)) == sizeof(storage.state));
	return paxos_position(a->paxos, &storage.position);
}

static int sync_stored(void *user, struct paxos_position *position)
{
	*position = storage.position;
	return 0;
}

/* Imports @fd unless it is -1, and returns the handle's error. */
static int run_stored(int fd)
{
	const struct paxos_options options = {
		.size = sizeof(options), .group = GROUP_NAME, .directory = a->process.disk.path,
		.user = a, .apply = apply_stored, .save = save, .restore = restore_stored,
		.sync = sync_stored,
	};

	host_close(a);
	a->error = 0;
	expect(paxos_open(&a->paxos, &options), 0);
	expect(fd < 0 ? 0 : paxos_import(a->paxos, fd, NULL), 0);
	world_run(SECOND);
	return a->error;
}

CASE(a_storage_resumes_among_the_values_of_its_own_backup)
{
	int fd = back_up_and_trim(1);
	struct state state = program_of(a)->state;

	lose_directories();
	for (int error = run_stored(fd); error; error = run_stored(-1))
		expect(error, -ECANCELED);
	expect(storage.state.count, state.count);
	expect(storage.state.hash, state.hash);
}

CASE(the_log_does_not_continue_half_a_backup)
{
	int fd = back_up_and_trim(1);

	lose_directories();
	expect(run_stored(fd), -ECANCELED);
	host_close(a);
	disk_wipe(&a->process.disk);
	expect(run_stored(-1), -EINVAL);
}

static uint64_t mark(enum marker_request request, uint16_t node)
{
	unsigned char entry[ENTRY_HEAD_BYTES];

	marker_write(entry, request, node, 1000);
	group_append(entry, sizeof(entry), 0, 0);
	return group.chosen;
}

CASE(a_marker_has_every_host_digest_one_slot)
{
	open_all();
	node_of(c)->lag_us = SECOND;
	submit(a, 100);
	mark(MARKER_DIGEST, 0);
	submit(a, 100);
	for (struct host *host = world.host; is_host(host); host++) {
		settle(host);
		expect(program_of(host)->digests, 1);
		expect(program_of(host)->digested, 1);
		expect(info_of(host).skipped, 0);
	}
}

CASE(an_old_marker_is_not_answered)
{
	open_all();
	mark(MARKER_DIGEST, 0);
	submit(a, 100);
	reopen(a);
	settle(a);
	expect(program_of(a)->digests, 0);

	settle(b);
	b->stalled_us = UINT64_MAX;
	mark(MARKER_DIGEST, 0);
	world_step(700 * SECOND);
	mark(MARKER_DIGEST, 0);
	b->stalled_us = 0;
	settle(b);
	expect(program_of(b)->digests, 2);
}

CASE(a_marker_asks_one_host_for_a_snapshot)
{
	uint64_t slot;

	open_all();
	submit(a, 100);
	slot = mark(MARKER_SAVE, node_of(b)->id);
	await(info_of(b).saved == slot);
	submit(a, 100);
	world_run(5 * SECOND);
	expect(program_of(b)->saves, 1);
	expect(program_of(a)->saves + program_of(c)->saves, 0);
}

CASE(a_marker_does_not_prevent_an_import)
{
	struct state state = lose_group();

	mark(MARKER_DIGEST, 0);
	mark(MARKER_SAVE, 0);
	await(info_of(a).saved == group.chosen);
	expect(import(a, open_old("snapshot")), 0);
	expect_state(state);
}

static void expect_outdated(void)
{
	int fd;

	disk_copy_durable(&a->process.disk, &old);
	fd = open_old("snapshot");
	expect(paxos_import(enter(c), fd, NULL), -EINVAL);
	require(strstr(paxos_error(c->paxos), "own storage"));
	close(fd);
}

/* This one uses the model's program, which has sync(). */
CASE(the_snapshot_of_a_state_on_disk_is_not_imported_in_place)
{
	scratch_path(old.path, "old");
	a->storage.enabled = true;
	start_all();
	mark(MARKER_SAVE, node_of(a)->id);
	await(a->saves && disk_read_durable(&a->process.disk, "snapshot"));
	expect_outdated();
}
