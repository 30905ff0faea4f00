// SPDX-License-Identifier: GPL-2.0
/* Wraps the callbacks of host.c, so that the program keeps its state on disk or uses paths. */
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "host.h"

static bool is_rejected(size_t length)
{
	return length == REJECTED_BYTES;
}

/* The storage does not count rejected values, and the library need not deliver them again. */
void storage_settle(struct host *host, uint64_t slot)
{
	struct state *state = &host->state;

	while (host->storage.enabled && !host->diverged && state->count >= world.base.count &&
	       state->count - world.base.count < world.length) {
		const struct history_entry *next = &world.history[state->count - world.base.count];

		if (next->slot > slot || !is_rejected(next->request->length))
			return;
		state->count++;
		state->hash = next->hash;
	}
}

static uint64_t applied_slot(struct host *host)
{
	struct paxos_info info = { .size = sizeof(info) };

	paxos_info(host->paxos, &info);
	return info.applied;
}

/* The operating system may write a transaction at any time. */
static void commit(struct host *host, const struct paxos_position *position)
{
	struct storage *storage = &host->storage;

	if (!storage->enabled || host->process.dead)
		return;
	storage->current = (struct record) { host->state, *position };
	if (chance(20))
		storage->written = storage->current;
}

static void on_apply(void *user, const void *value, size_t length, void *request)
{
	struct paxos_position position;
	struct host *host = user;

	require(!paxos_position(host->paxos, &position));
	storage_settle(host, applied_slot(host) - 1);
	host->storage.applies++;
	host->storage.inner.apply(user, value, length, request);
	if (!is_rejected(length))
		commit(host, &position);
}

static int on_sync(void *user, struct paxos_position *position)
{
	struct host *host = user;
	struct storage *storage = &host->storage;

	require(host->inside && !storage->restoring);
	if (!system_alive() || storage->fails)
		return -EROFS;
	storage->synced = storage->current;
	storage->written = storage->current;
	*position = storage->current.position;
	return 0;
}

static int on_save(void *user, int fd)
{
	struct host *host = user;

	storage_settle(host, applied_slot(host));
	if (!host->diverged && !host->process.node->unnoticed &&
	    host->state.count > history_count(applied_slot(host)))
		fail("host %u saves a state that is ahead of the snapshot's slot", host->index);
	return host->storage.inner.save(user, fd);
}

static int restore_now(struct host *host, int fd)
{
	int error = host->storage.inner.restore(host, fd);

	if (!error && !host->storage.forgets)
		commit(host, &host->storage.restored);
	/* A restore that is not atomic begins by storing zeroes as its position. */
	if (error && host->storage.clears && !host->process.dead) {
		storage_set(host, (struct record) { 0 });
		host->state = (struct state) { .hash = 1 };
	}
	host->storage.ahead = host->state.count;
	return error;
}

static void note_position(struct host *host)
{
	require(!host->storage.enabled || !paxos_position(host->paxos, &host->storage.restored));
}

static int on_restore(void *user, int fd)
{
	note_position(user);
	return restore_now(user, fd);
}

static void on_done(void *user, void *request, int error, const char *message)
{
	struct host *host = user;

	if (((struct request *)request)->kind == READ)
		storage_settle(host, applied_slot(host));
	host->storage.inner.done(user, request, error, message);
}

void storage_close(struct host *host)
{
	if (host->storage.fd)
		close(host->storage.fd);
	host->storage.fd = 0;
	host->storage.restoring = false;
}

static int on_save_path(void *user, const char *path)
{
	struct host *host = user;

	if (host->process.dead)
		return -EIO;
	storage_close(host);
	host->storage.fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	require(path[0] == '/' && host->storage.fd > 0);
	return on_save(user, host->storage.fd);
}

static int on_restore_path(void *user, const char *path)
{
	struct host *host = user;
	struct storage *storage = &host->storage;

	storage_close(host);
	storage->fd = open(path, O_RDONLY | O_CLOEXEC);
	require(storage->fd > 0);
	note_position(host);
	if (!chance(host->defer_save))
		return restore_now(host, storage->fd);
	storage->restoring = true;
	storage->due_us = time_us + between(host->save_us / 2, host->save_us);
	return PAXOS_SAVE_LATER;
}

void storage_turn(struct host *host)
{
	struct storage *storage = &host->storage;

	if (!storage->restoring || time_us < storage->due_us)
		return;
	host->inside = true;
	require(!paxos_saved(host->paxos, restore_now(host, storage->fd)));
	host->inside = false;
	storage->restoring = false;
}

void storage_open(struct host *host, struct paxos_options *options)
{
	struct storage *storage = &host->storage;

	storage->inner = *options;
	storage->ahead = 0;
	if (storage->enabled) {
		host->state = storage->current.state;
		host->diverged = host->state.count && !history_has(&host->state);
		storage->ahead = host->state.count;
		options->sync = on_sync;
		options->apply = on_apply;
		options->save = on_save;
		options->restore = on_restore;
		options->done = on_done;
	}
	if (storage->paths) {
		options->save = NULL;
		options->restore = NULL;
		options->save_path = on_save_path;
		options->restore_path = on_restore_path;
	}
}

void storage_set(struct host *host, struct record record)
{
	host->storage.current = record;
	host->storage.written = record;
	host->storage.synced = record;
}

void storage_cut_power(struct host *host)
{
	if (host->storage.enabled)
		storage_set(host, chance(500) ? host->storage.synced : host->storage.written);
}
