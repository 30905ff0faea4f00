// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "host.h"

#define PATTERN_BYTES	(64 * KIB - 24)
#define STATUS_AGE_US	(3 * SECOND)	/* after which paxos_info() must reflect the node's state */

struct world world;

/* Values and ballast repeat PATTERN_BYTES of these, from an offset that depends on a key. */
static unsigned char noise[PATTERN_BYTES + 4096];

static void __attribute__((constructor)) make_noise(void)
{
	for (size_t i = 0; i < sizeof(noise); i++)
		noise[i] = mix(i);
}

static const unsigned char *pattern(uint64_t key)
{
	return noise + mix(key) % 4096;
}

struct paxos *enter(struct host *host)
{
	process = &host->process;
	return host->paxos;
}

static struct paxos_info info_of(struct host *host)
{
	struct paxos_info info = { .size = sizeof(info) };

	require(!paxos_info(enter(host), &info) || host->error);
	return info;
}

static struct request *request_in(const unsigned char *value, size_t length)
{
	uint64_t number;

	require(length >= VALUE_MIN);
	memcpy(&number, value, sizeof(number));
	if (number >= world.requests || world.request[number]->kind != SUBMIT ||
	    world.request[number]->length != length)
		fail("a value of %zu bytes was applied that nobody submitted", length);
	for (size_t at = VALUE_MIN; at < length; at += PATTERN_BYTES)
		if (memcmp(value + at, pattern(number), smaller(length - at, PATTERN_BYTES)))
			fail("value %lu was changed", number);
	return world.request[number];
}

static void block_for(struct host *host, uint64_t us)
{
	host->blocked_us += us;
	for (uint64_t end_us = time_us + us; time_us < end_us;)
		world_step(20 * MS);
	enter(host);
}

static void on_apply(void *user, const void *value, size_t length, void *token)
{
	struct request *request = request_in(value, length);
	struct host *host = user;
	bool own = request->host == host && request->outcome == PENDING;

	require(host->inside);
	if (host->process.dead)
		return;
	if (token != (own ? request : NULL))
		fail("host %u: apply() got the wrong request for value %lu", host->index,
		     request->number);
	request->reported |= own;
	history_apply(host, request, info_of(host).applied);
	block_for(host, host->apply_us);
	host->apply_us = 0;
	if (host->on_callback)
		host->on_callback(host);
}

static void write_state(int fd, const struct state *state)
{
	for (size_t at = 0; at < state->ballast; at += PATTERN_BYTES) {
		ssize_t size = smaller(state->ballast - at, PATTERN_BYTES);

		require(write(fd, pattern(state->hash + at), size) == size);
	}
	require(write(fd, state, sizeof(*state)) == sizeof(*state));
}

static void block(struct host *host)
{
	block_for(host, between(0, host->block_us));
}

static int finish_save(struct host *host)
{
	size_t size = host->save_state.ballast + sizeof(host->save_state);

	if (system_fitting(host->save_fd, size, lseek(host->save_fd, 0, SEEK_CUR)) < size)
		return -errno;
	if (chance(host->fail_save)) {
		require(write(host->save_fd, noise, 100) == 100);
		return -EDQUOT;
	}
	write_state(host->save_fd, &host->save_state);
	return 0;
}

static int on_save(void *user, int fd)
{
	struct host *host = user;
	struct paxos_info info = { .size = sizeof(info) };
	bool initial = !host->storage.enabled && !paxos_info(host->paxos, &info) && !info.applied;

	require(host->inside && !host->saving);
	if (host->process.dead)
		return -EIO;
	trace("host %u: save %lu values", host->index, host->state.count);
	host->saves += !initial;
	host->save_fd = fd;
	host->save_state = host->state;
	host->save_state.ballast = initial ? 0 : world.ballast;
	host->save_state.format = initial ? 0 : host->format;
	if (!chance(host->defer_save)) {
		block(host);
		return finish_save(host);
	}
	host->saving = true;
	host->save_due_us = time_us + between(host->save_us / 2, host->save_us);
	return PAXOS_SAVE_LATER;
}

static struct state read_state(int fd)
{
	static unsigned char block[PATTERN_BYTES];
	off_t start = lseek(fd, 0, SEEK_CUR), end = lseek(fd, 0, SEEK_END);
	struct state state;

	if (pread(fd, &state, sizeof(state), end - sizeof(state)) != sizeof(state) ||
	    end - start != state.ballast + sizeof(state))
		fail("restore() got a snapshot of the wrong size");
	for (size_t at = 0; at < state.ballast; at += PATTERN_BYTES) {
		size_t size = smaller(state.ballast - at, PATTERN_BYTES);

		if (pread(fd, block, size, start + at) != size ||
		    memcmp(block, pattern(state.hash + at), size))
			fail("restore() got a damaged snapshot");
	}
	return state;
}

static int on_restore(void *user, int fd)
{
	struct state state = read_state(fd);
	struct host *host = user;

	require(host->inside);
	trace("host %u: restore %lu values", host->index, state.count);
	if (host->process.dead || chance(host->fail_restore) ||
	    (state.format && state.format != host->format && is_host(host))) {
		host->process.injected = true;
		host->process.dead |= host->restore_crashes;
		host->rejections++;
		/* The state is ruined, unless a transaction of the storage protects it. */
		if (!host->storage.enabled)
			host->state = (struct state) { .hash = 1 };
		return -EDOM;
	}
	host->restores++;
	block(host);
	history_restore(host, &state);
	return 0;
}

static int on_digest(void *user, uint64_t *digest)
{
	struct host *host = user;

	storage_settle(host, info_of(host).applied);
	host->digested++;
	block_for(host, host->digest_us);
	*digest = host->state.hash + host->storage.damage;
	return 0;
}

static void check_success(struct host *host, const struct request *request)
{
	const struct disk *disk = &host->process.disk;

	if (request->kind == SUBMIT && !request->reported && !host->submits_only)
		fail("value %lu succeeded without being applied", request->number);
	if (request->kind == READ && request->floor &&
	    (host->state.count < request->floor || host->diverged))
		fail("host %u: a read saw %lu values after %lu were applied", host->index,
		     host->state.count, request->floor);
	if (request->kind == SNAPSHOT && !host->tampered &&
	    state_in(disk_read_durable(disk, "snapshot")).count < request->floor)
		fail("host %u: paxos_snapshot() succeeded without a durable snapshot", host->index);
	if (request->kind == IMPORT && world.base.hash != world.offered.hash)
		fail("host %u: an import succeeded without effect", host->index);
}

static void end_request(struct request *request, int error)
{
	request->error = error;
	request->outcome = !error ? SUCCEEDED : error == -ETIMEDOUT ? UNKNOWN : REFUSED;
	request->ended_us = time_us;
	request->host->pending--;
	if (request->outcome == REFUSED && request->applied)
		fail("value %lu was applied, but refused with %s", request->number,
		     strerror(-error));
}

static void on_done(void *user, void *token, int error, const char *message)
{
	struct request *request = token;
	struct host *host = user;

	require(host->inside && request->host == host);
	if (host->process.dead)
		return;
	trace("host %u: request %lu of kind %d: %s", host->index, request->number, request->kind,
	      message ?: "done");
	if (request->outcome != PENDING)
		fail("done() was called twice for request %lu", request->number);
	require(error <= 0 && (error ? message && *message : !message));
	if (!error)
		check_success(host, request);
	end_request(request, error);
	if (host->on_callback)
		host->on_callback(host);
}

static struct request *new_request(struct host *host, enum request_kind kind, uint64_t floor)
{
	struct request *request = allocate(sizeof(*request));

	*request = (struct request) {
		.number = world.requests,
		.kind = kind,
		.host = host,
		.floor = floor,
		.started_us = time_us,
	};
	world.request = grow(world.request, world.requests, sizeof(*world.request));
	world.request[world.requests++] = request;
	host->pending++;
	return request;
}

static struct request *started(struct request *request, int error)
{
	require(error <= 0 && error != -ETIMEDOUT);
	if (error) {
		trace("host %u: request %lu: %s", request->host->index, request->number,
		      paxos_error(request->host->paxos));
		require(*paxos_error(request->host->paxos));
		end_request(request, error);
	}
	return request;
}

struct request *host_submit(struct host *host, size_t length)
{
	struct request *request = new_request(host, SUBMIT, 0);
	unsigned char *value = malloc(length);
	int error;

	require(value && length >= VALUE_MIN);
	request->length = length;
	memcpy(value, &request->number, VALUE_MIN);
	for (size_t at = VALUE_MIN; at < length; at += PATTERN_BYTES)
		memcpy(value + at, pattern(request->number), smaller(length - at, PATTERN_BYTES));
	error = paxos_submit(enter(host), value, length, request);
	free(value);
	return started(request, error);
}

struct request *host_read(struct host *host)
{
	struct request *request = new_request(host, READ, history_end().count);

	return started(request, paxos_read(enter(host), request));
}

struct request *host_snapshot(struct host *host)
{
	struct request *request = new_request(host, SNAPSHOT, host->state.count);

	return started(request, paxos_snapshot(enter(host), request));
}

struct request *host_import(struct host *host, struct bytes backup)
{
	struct request *request = new_request(host, IMPORT, 0);
	int fd = memfd_create("backup", MFD_CLOEXEC), error;

	require(fd >= 0 && pwrite(fd, backup.data, backup.size, 0) == (ssize_t)backup.size);
	error = paxos_import(enter(host), fd, request);
	close(fd);
	if (!error)
		world.offered = state_in(&backup);
	return started(request, error);
}

int host_open(struct host *host)
{
	struct paxos_options options = {
		.size = sizeof(options),
		.group = GROUP_NAME,
		.directory = host->no_directory ? NULL : host->process.disk.path,
		.user = host,
		.apply = on_apply,
		.save = on_save,
		.restore = on_restore,
		.done = on_done,
		.timeout_ms = host->timeout_ms,
		.digest = host->digests ? on_digest : NULL,
		.flags = host->flags,
	};

	require(!enter(host));
	if (host->submits_only)
		options = (struct paxos_options) {
			.size = sizeof(options), .group = GROUP_NAME, .user = host, .done = on_done,
		};
	if (!host->keeps_state)
		host->state = (struct state) { 0 };
	host->diverged = false;
	host->impaired_us = 0;
	host->last_saved = 0;
	host->first_end = process->node->delivered;
	process->injected = false;
	storage_open(host, &options);
	host->error = paxos_open(&host->paxos, &options);
	trace("host %u: open: %s", host->index, host->error ? paxos_error(host->paxos) : "done");
	if (host->error) {
		require(*paxos_error(host->paxos));
		host_close(host);
	}
	return host->error;
}

void host_close(struct host *host)
{
	paxos_close(enter(host));
	host->paxos = NULL;
	host->saving = false;
	storage_close(host);
	process->dead = false;
	process->fuse = 0;
	for (size_t i = world.requests; host->pending && i--;)
		if (world.request[i]->host == host && world.request[i]->outcome == PENDING)
			end_request(world.request[i], -ETIMEDOUT);
	if (process->memory || process->descriptors)
		fail("host %u leaked %zu bytes and %d descriptors", host->index, process->memory,
		     process->descriptors);
}

void host_wipe(struct host *host)
{
	require(!host->paxos);
	disk_wipe(&host->process.disk);
	storage_set(host, (struct record) { 0 });
	host->storage.damage = 0;
	host->saved = 0;
	host->tampered = false;
}

static bool is_impaired(const struct node *node)
{
	return !node_has_quorum(node) || node->snapshot;
}

struct paxos_info host_info(struct host *host)
{
	struct paxos_info info = info_of(host);
	const struct node *node = process->node;

	if (host->error || process->dead || node->unnoticed || host->diverged)
		return info;
	if (!info.ready && !info.reason[0])
		fail("host %u is not ready, and gives no reason", host->index);
	if (info.ready && info.applied < host->first_end)
		fail("host %u is ready before it has the values that its node had", host->index);
	if (info.ready && host->impaired_us && time_us > host->impaired_us + STATUS_AGE_US &&
	    is_impaired(node) && !process->injected)
		fail("host %u is ready, but its node is not", host->index);
	storage_settle(host, info.applied);
	/* A salvage has discarded slots without a value, and the handle is about to fail. */
	if (!info.ready && group.lineage.ancestors && info.applied > node->common &&
	    host->state.count == history_count(node->common))
		return info;
	/* Before an import is restored, the state is still empty. */
	if (host->state.count != larger(history_count(info.applied), host->storage.ahead) &&
	    (host->state.count || !world.base.count) && (info.applied || !host->keeps_state))
		fail("host %u has %lu values at slot %lu, and others have %lu", host->index,
		     host->state.count, info.applied, history_count(info.applied));
	/* A salvage can shorten the tail, and so can a full disk while the log has the entries. */
	if (info.saved < host->last_saved && !process->injected && !group.lineage.ancestors &&
	    !(process->disk.capacity && info.saved >= node->trim))
		fail("host %u: the directory went back from slot %lu to %lu", host->index,
		     host->last_saved, info.saved);
	host->last_saved = info.saved;
	host->saved = larger(host->saved, info.saved);
	return info;
}

static void note_result(struct host *host, int error)
{
	if (!error || process->dead)
		return;
	trace("host %u failed: %s", host->index, paxos_error(host->paxos));
	host->error = error;
	if (host->pending)
		fail("host %u failed with %u requests pending", host->index, host->pending);
}

static bool has_work(struct host *host)
{
	struct pollfd poller = { .fd = paxos_fd(host->paxos), .events = POLLIN };

	system_run_timer();
	return poller.fd < 0 || poll(&poller, 1, 0);
}

void host_turn(struct host *host)
{
	const struct node *node = host->process.node;

	if (!host->paxos || host->error || host->inside || host->process.dead)
		return;
	if (time_us < host->stalled_us || !is_impaired(node))
		host->impaired_us = 0;
	else
		host->impaired_us = host->impaired_us ?: time_us;
	if (time_us < host->stalled_us)
		return;
	enter(host);
	if (host->saving && time_us >= host->save_due_us) {
		host->saving = false;
		paxos_saved(host->paxos, finish_save(host));
	}
	storage_turn(host);
	if (host->polls && !has_work(host))
		return;
	host->calls++;
	host->inside = true;
	note_result(host, paxos_process(host->paxos, 0));
	host->inside = false;
}

int host_wait(struct host *host)
{
	int error;

	host->inside = true;
	error = paxos_wait(enter(host));
	host->inside = false;
	require(error || !host->pending);
	return error;
}
