// SPDX-License-Identifier: LGPL-2.1-only
/*
 * The snapshot directory.  A tail is named after its snapshot's id, so a single rename replaces
 * both atomically.  Files that a crash leaves behind are removed after the next load.
 *
 * STORE_FETCHED takes precedence over STORE_SNAPSHOT while its tail exists.  Older versions ignore
 * that file, and they remove its tail before they change the directory.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "store.h"

#define TAIL_PREFIX "tail-"

const char *store_tail_name(char name[STORE_TAIL_BYTES], const struct snap *snap)
{
	snprintf(name, STORE_TAIL_BYTES, TAIL_PREFIX "%016" PRIx64, snap->header.id);
	return name;
}

/* Without read permission on the parent, only a sync of the file system can cover its entry. */
static int sync_parent(int directory)
{
	int parent = openat(directory, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int error = (parent < 0 ? syncfs(directory) : fsync(parent)) ? -errno : 0;

	if (parent >= 0)
		close(parent);
	/* The directory may be a mount point in a read-only file system. */
	return error == -EINVAL || error == -EROFS ? 0 : error;
}

int store_open(struct store *store, const char *path)
{
	*store = (struct store){ .directory = -1, .current = { .fd = -1, .tail = -1 } };
	store->ceiling = UINT64_MAX;
	store->loaded = !path;
	if (!path)
		return 0;
	store->current.buffer = malloc(SNAP_BUFFER_BYTES);
	if (!store->current.buffer)
		return -ENOMEM;
	if (mkdir(path, 0700) && errno != EEXIST)
		return -errno;
	store->directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	unshared_add(&store->unshared, store->directory);
	if (store->directory < 0 || faccessat(store->directory, ".", W_OK, AT_EACCESS))
		return -errno;
	if (flock(store->directory, LOCK_EX | LOCK_NB))
		return errno == EWOULDBLOCK ? -EBUSY : -errno;
	return sync_parent(store->directory);
}

void store_close(struct store *store)
{
	snap_close(&store->current);
	free(store->current.buffer);
	unshared_remove(&store->unshared);
	if (store->directory >= 0)
		close(store->directory);
}

static bool is_absent(const struct store *store, const char *name)
{
	return faccessat(store->directory, name, F_OK, 0) && errno == ENOENT;
}

bool store_is_missing(const struct store *store)
{
	char tail[STORE_TAIL_BYTES];

	return store->loaded && store->current.fd >= 0 &&
	       (is_absent(store, store_name(store)) ||
		(store->current.tail >= 0 &&
		 is_absent(store, store_tail_name(tail, &store->current))));
}

void store_recreate(struct store *store, const char *path)
{
	struct stat status;
	struct store again;

	/* A relative path may mean another place by now. */
	if (*path != '/' || fstat(store->directory, &status) || status.st_nlink)
		return;
	if (!store_open(&again, path))
		dup3(again.directory, store->directory, O_CLOEXEC);
	store_close(&again);
}

struct snap store_blank(const struct store *store)
{
	return (struct snap){
		.fd = -1,
		.tail = -1,
		.bare = store->current.bare,
		.buffer = store->current.buffer,
	};
}

static bool is_stray_tail(const struct store *store, const char *name)
{
	char current[STORE_TAIL_BYTES];
	size_t prefix = strlen(TAIL_PREFIX);

	return strlen(name) == STORE_TAIL_BYTES - 1 && !strncmp(name, TAIL_PREFIX, prefix) &&
	       !name[prefix + strspn(name + prefix, "0123456789abcdef")] &&
	       strcmp(name, store_tail_name(current, &store->current)) &&
	       (!store->trial || strtoull(name + prefix, NULL, 16) != store->kept);
}

DIR *store_list(const struct store *store)
{
	int fd = openat(store->directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *list = fd < 0 ? NULL : fdopendir(fd);

	if (!list && fd >= 0)
		close(fd);
	return list;
}

static void remove_stray_tails(struct store *store)
{
	DIR *list = store_list(store);
	struct dirent *file;

	if (!list)
		return;
	while ((file = readdir(list)))
		if (is_stray_tail(store, file->d_name))
			unlinkat(store->directory, file->d_name, 0);
	closedir(list);
}

int store_sync(struct store *store)
{
	struct snap *current = &store->current;

	if (fdatasync(current->tail) || fsync(store->directory)) {
		/* A later sync would not report these pages again, so they must be rewritten. */
		current->end = store->durable;
		return -errno;
	}
	store->durable = current->end;
	return 0;
}

static int stop_at_ceiling(void *context, uint64_t slot, const void *value, size_t size)
{
	(void)value;
	(void)size;
	return slot > ((struct store *)context)->ceiling ? -ERANGE : 0;
}

/* A damaged or torn record ends the tail.  The log or a peer supplies the rest. */
static int load_tail(struct store *store)
{
	struct snap *snap = &store->current;
	struct stat status;
	int result;

	if (fstat(snap->tail, &status))
		return -errno;
	result = snap_scan_tail(snap, &snap->end, status.st_size, stop_at_ceiling, store);
	store->torn = result != -ERANGE && snap->end.size < (uint64_t)status.st_size;
	return result == -EBADMSG || result == -EIO || result == -ERANGE ? 0 : result;
}

void store_cut(struct store *store, uint64_t slot)
{
	store->ceiling = slot;
	store->current.end = (struct snap_mark){ 0, store->current.header.slot };
	store->durable = store->current.end;
	store->loaded = false;
}

const char *store_newest(int directory)
{
	struct snap snap = { .fd = openat(directory, STORE_FETCHED, O_RDONLY | O_CLOEXEC) };
	char name[STORE_TAIL_BYTES];
	bool valid;

	if (snap.fd < 0)
		return STORE_SNAPSHOT;
	valid = !snap_read_header(&snap.header, snap.fd) &&
		!faccessat(directory, store_tail_name(name, &snap), F_OK, 0);
	close(snap.fd);
	return valid ? STORE_FETCHED : STORE_SNAPSHOT;
}

static int open_fetched(struct store *store)
{
	struct snap *current = &store->current, kept;
	char name[STORE_TAIL_BYTES];
	int error = store_reopen(store, current, STORE_FETCHED);

	if (!error && faccessat(store->directory, store_tail_name(name, current), F_OK, 0)) {
		error = -errno;
		snap_close(current);
		if (error == -ENOENT && unlinkat(store->directory, STORE_FETCHED, 0))
			error = -errno;
	}
	store->trial = error != -ENOENT;
	if (error)
		return error;
	error = store_reopen(store, &kept, STORE_SNAPSHOT);
	store->kept = kept.header.id;
	snap_close(&kept);
	if (!error || error == -ENOENT || error == -EBADMSG || error == -EIO)
		return 0;
	/* Without its id, its tail cannot be told from a stray one. */
	snap_close(current);
	store->trial = false;
	return error;
}

int store_load(struct store *store)
{
	struct snap *current = &store->current;
	int result = 0;

	if (current->fd < 0) {
		unlinkat(store->directory, STORE_SAVING, 0);
		unlinkat(store->directory, STORE_FETCHING, 0);
		result = open_fetched(store);
		if (result == -ENOENT)
			result = store_reopen(store, current, STORE_SNAPSHOT);
		store->loaded = result == -ENOENT;
		if (result)
			return store->loaded ? 0 : result;
	}
	result = snap_verify(current, UINT64_MAX);
	if (!result && current->tail < 0)
		result = store_open_tail(store, current);
	if (!result)
		result = load_tail(store);
	if (result)
		return result;
	/* The file may have been copied here, or its writer may have died before a sync. */
	result = fdatasync(current->fd) ? -errno : store_sync(store);
	if (result)
		return result;
	remove_stray_tails(store);
	store->loaded = true;
	return 0;
}

static void forget_current(struct store *store)
{
	snap_close(&store->current);
	store->durable = (struct snap_mark){ 0 };
	store->ceiling = UINT64_MAX;
	store->loaded = !store->trial;
	store->trial = false;
}

int store_set_aside(struct store *store)
{
	if (renameat(store->directory, store_name(store), store->directory, STORE_DAMAGED))
		return -errno;
	forget_current(store);
	return 0;
}

int store_withdraw(struct store *store)
{
	if (unlinkat(store->directory, STORE_FETCHED, 0))
		return -errno;
	forget_current(store);
	return 0;
}

/* Always a new inode: a child of a previous process may still be writing to the old one. */
int store_create(struct store *store, struct snap *snap, const char *name)
{
	*snap = store_blank(store);
	unlinkat(store->directory, name, 0);
	snap->fd = openat(store->directory, name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	return snap->fd < 0 ? -errno : 0;
}

int store_reopen(struct store *store, struct snap *snap, const char *name)
{
	int error;

	*snap = store_blank(store);
	snap->fd = openat(store->directory, name, O_RDWR | O_CLOEXEC);
	error = snap->fd < 0 ? -errno : snap_read_header(&snap->header, snap->fd);
	if (error)
		snap_close(snap);
	else
		snap_rewind(snap);
	return error;
}

int store_read(const struct store *store, const char *name, void *data, size_t size)
{
	int fd = openat(store->directory, name, O_RDONLY | O_CLOEXEC);
	int error = fd < 0 ? -errno : snap_read(fd, data, size, 0);

	if (fd >= 0)
		close(fd);
	return error;
}

/* The bytes of a tail follow from its snapshot and the log, so an existing file is reused. */
int store_open_tail(struct store *store, struct snap *snap)
{
	char name[STORE_TAIL_BYTES];

	snap->tail = openat(store->directory, store_tail_name(name, snap),
			    O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	return snap->tail < 0 ? -errno : 0;
}

int store_rename(struct store *store, struct snap *snap, const char *from, const char *to)
{
	if (fdatasync(snap->fd) || renameat(store->directory, from, store->directory, to) ||
	    fsync(store->directory))
		return -errno;
	return 0;
}

static int replace_current(struct store *store, struct snap *snap, const char *name, bool trial)
{
	int error;

	if (fdatasync(snap->fd) ||
	    ((snap->end.size || trial) && (fdatasync(snap->tail) || fsync(store->directory))) ||
	    renameat(store->directory, name, store->directory,
		     trial ? STORE_FETCHED : STORE_SNAPSHOT))
		return -errno;
	error = fsync(store->directory) ? -errno : 0;
	if (!store->trial)
		store->kept = store->current.header.id;
	store->trial = trial;
	snap_close(&store->current);
	store->current = *snap;
	store->torn = false;
	store->ceiling = UINT64_MAX;
	*snap = store_blank(store);
	if (error) {
		/* Either snapshot may survive a crash, until store_load() has synced again. */
		store->durable = (struct snap_mark){ 0 };
		store->loaded = false;
		return error;
	}
	store->durable = store->current.end;
	remove_stray_tails(store);
	return 0;
}

int store_commit_trial(struct store *store, struct snap *snap, const char *name)
{
	return replace_current(store, snap, name, true);
}

int store_accept(struct store *store)
{
	if (!store->trial)
		return 0;
	if (renameat(store->directory, STORE_FETCHED, store->directory, STORE_SNAPSHOT))
		return -errno;
	store->trial = false;
	if (fsync(store->directory))
		return -errno;
	remove_stray_tails(store);
	return 0;
}

/* During a trial the new snapshot first replaces the file that takes precedence. */
int store_commit(struct store *store, struct snap *snap, const char *name)
{
	return replace_current(store, snap, name, store->trial) ?: store_accept(store);
}

void store_discard(struct store *store, struct snap *snap, const char *name)
{
	char tail[STORE_TAIL_BYTES];

	if (snap->fd < 0)
		return;
	unlinkat(store->directory, name, 0);
	if (snap->tail >= 0 && snap->header.id != store->current.header.id &&
	    (!store->trial || snap->header.id != store->kept))
		unlinkat(store->directory, store_tail_name(tail, snap), 0);
	snap_close(snap);
}
