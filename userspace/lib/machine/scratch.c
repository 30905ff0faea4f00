// SPDX-License-Identifier: LGPL-2.1-only
/*
 * The temporary file of save_path() and restore_path(), which holds a snapshot's data without the
 * header.  Each has a new name, because a child of an earlier process may still be writing to the
 * old one, and because a database would adopt the side files that are named after it.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "machine.h"

#define PREFIX "scratch-"
#define DIGITS 16
#define SYNC_BYTES (4 * SNAP_STEP_BYTES)	/* so that no sync has much to write */

/* The path is absolute, in case the application changes its working directory. */
int scratch_open(struct paxos *paxos)
{
	struct scratch *scratch = &paxos->scratch;

	if (!paxos->directory || (!paxos->options.save_path && !paxos->options.restore_path))
		return 0;
	if (!realpath(paxos->directory, scratch->path))
		return machine_refuse(paxos, -errno, "cannot use the directory %s: %s",
				      paxos->directory, strerror(errno));
	scratch->name = stpcpy(scratch->path + strlen(scratch->path), "/");
	scratch->fd = -1;
	scratch_end(paxos);
	return 0;
}

static bool is_scratch(const char *name)
{
	return !strncmp(name, PREFIX, strlen(PREFIX)) &&
	       strspn(name + strlen(PREFIX), "0123456789abcdef") >= DIGITS;
}

static void remove_files(struct paxos *paxos)
{
	DIR *list = store_list(&paxos->store);
	struct dirent *file;

	if (!list)
		return;
	while ((file = readdir(list)))
		if (is_scratch(file->d_name))
			trash_remove(&paxos->trash, paxos->store.directory, file->d_name);
	closedir(list);
}

void scratch_end(struct paxos *paxos)
{
	struct scratch *scratch = &paxos->scratch;

	if (!scratch->name)
		return;
	if (scratch->fd >= 0)
		trash_take(&paxos->trash, scratch->fd);
	scratch->fd = -1;
	scratch->name[0] = '\0';
	remove_files(paxos);
}

void scratch_begin(struct paxos *paxos)
{
	struct scratch *scratch = &paxos->scratch;

	scratch_end(paxos);
	sprintf(scratch->name, PREFIX "%0*" PRIx64, DIGITS,
		paxos->outbox.origin + scratch->serial++);
	scratch->copied = 0;
}

static int copy(struct scratch *scratch, unsigned char *buffer, int from, uint64_t from_offset,
		int to, uint64_t to_offset)
{
	int result = snap_copy(buffer, from, from_offset, to, to_offset, scratch->size,
			       &scratch->copied);

	if (result < 0 || (result && scratch->copied % SYNC_BYTES))
		return result;
	return fdatasync(to) ? -errno : result;
}

static int take_file(struct paxos *paxos)
{
	struct scratch *scratch = &paxos->scratch;
	int directory = paxos->store.directory;
	struct stat status;

	if (fstatat(directory, scratch->name, &status, AT_SYMLINK_NOFOLLOW))
		return -errno;
	if (!S_ISREG(status.st_mode))
		return -EMEDIUMTYPE;
	scratch->size = status.st_size;
	scratch->fd = openat(directory, scratch->name, O_RDWR | O_CLOEXEC);
	if (scratch->fd < 0 && errno == EACCES)
		scratch->fd = openat(directory, scratch->name, O_RDONLY | O_CLOEXEC);
	return scratch->fd < 0 || unlinkat(directory, scratch->name, 0) ? -errno : 0;
}

int scratch_collect(struct paxos *paxos, struct snap *snap)
{
	struct scratch *scratch = &paxos->scratch;
	uint64_t before = scratch->copied;
	int result = scratch->fd < 0 ? take_file(paxos) : 0;

	result = result ?: copy(scratch, snap->buffer, scratch->fd, 0, snap->fd,
				snap_data_offset(&snap->header));
	/* The file may be a hard link to one that the application still needs. */
	if (result == SNAP_MORE && trash_is_private(scratch->fd))
		fallocate(scratch->fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, before,
			  scratch->copied - before);
	return result;
}

int scratch_extract(struct paxos *paxos, const struct snap *snap)
{
	struct scratch *scratch = &paxos->scratch;
	int result;

	if (scratch->fd < 0)
		scratch->fd = openat(paxos->store.directory, scratch->name,
				     O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (scratch->fd < 0)
		return -errno;
	scratch->size = snap->header.data_size;
	result = copy(scratch, snap->buffer, snap->fd, snap_data_offset(&snap->header),
		      scratch->fd, 0);
	/* A later close() would release the locks that the application takes on the file. */
	if (!result) {
		close(scratch->fd);
		scratch->fd = -1;
	}
	return result;
}
