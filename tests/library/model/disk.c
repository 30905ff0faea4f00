// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "disk.h"

#define GENERATED_MAX 6	/* files with generated names */

struct listing {
	unsigned int count;
	char name[DISK_FILES][64];
};

static char scratch[PATH_BYTES / 2];

static int remove_one(const char *path, const struct stat *status, int type, struct FTW *walk)
{
	return remove(path);
}

static void remove_scratch(void)
{
	nftw(scratch, remove_one, 4, FTW_DEPTH | FTW_PHYS);
}

void scratch_path(char path[PATH_BYTES], const char *name)
{
	if (!scratch[0]) {
		snprintf(scratch, sizeof(scratch), "%s/libpaxos-XXXXXX", getenv("TMPDIR") ?: "/tmp");
		require(mkdtemp(scratch));
		atexit(remove_scratch);
	}
	snprintf(path, PATH_BYTES, "%s/%s", scratch, name);
}

struct bytes read_all(int fd)
{
	struct bytes content;
	struct stat status;

	require(!fstat(fd, &status));
	content.size = status.st_size;
	content.data = malloc(content.size + 1);
	require(content.data && pread(fd, content.data, content.size, 0) == status.st_size);
	return content;
}

static int compare_names(const void *a, const void *b)
{
	return strcmp(a, b);
}

static void list(const struct disk *disk, struct listing *listing)
{
	DIR *directory = opendir(disk->path);
	const struct dirent *entry;
	unsigned int generated = 0;

	listing->count = 0;
	if (!directory)
		return;
	while ((entry = readdir(directory))) {
		if (!strcmp(entry->d_name, ".") || !strcmp(entry->d_name, ".."))
			continue;
		/* All other files have fixed names. */
		generated += !strncmp(entry->d_name, "tail-", 5) ||
			     !strncmp(entry->d_name, "scratch-", 8);
		if (generated > GENERATED_MAX || listing->count == DISK_FILES / 2)
			fail("files accumulate in %s", disk->path);
		snprintf(listing->name[listing->count++], 64, "%.63s", entry->d_name);
	}
	closedir(directory);
	qsort(listing->name, listing->count, sizeof(*listing->name), compare_names);
}

static int open_file(const struct disk *disk, const char *name, int flags)
{
	char path[2 * PATH_BYTES];

	snprintf(path, sizeof(path), "%s/%s", disk->path, name);
	return open(path, flags | O_CLOEXEC, 0600);
}

static void forget(struct disk_file *file)
{
	if (file->inode)
		close(file->fd);
	free(file->synced.data);
	*file = (struct disk_file) { 0 };
}

static struct disk_file *record_of(struct disk *disk, int fd)
{
	struct disk_file *unused = NULL;
	struct stat status, other;
	char path[32];

	require(!fstat(fd, &status));
	for (struct disk_file *file = disk->file; file < disk->file + DISK_FILES; file++) {
		if (file->inode == status.st_ino)
			return file;
		if (file->inode && !file->name[0] && !fstat(file->fd, &other) && !other.st_nlink)
			forget(file);
		if (!file->inode)
			unused = file;
	}
	require(unused);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	unused->inode = status.st_ino;
	unused->fd = open(path, O_RDONLY | O_CLOEXEC);
	require(unused->fd >= 0);
	return unused;
}

static struct disk_file *record_named(struct disk *disk, const char *name)
{
	int fd = open_file(disk, name, O_RDONLY);
	struct disk_file *file;

	require(fd >= 0);
	file = record_of(disk, fd);
	close(fd);
	return file;
}

static void sync_names(struct disk *disk)
{
	struct listing listing;

	list(disk, &listing);
	for (struct disk_file *file = disk->file; file < disk->file + DISK_FILES; file++)
		file->name[0] = '\0';
	for (unsigned int i = 0; i < listing.count; i++)
		strcpy(record_named(disk, listing.name[i])->name, listing.name[i]);
}

void disk_synced(struct disk *disk, int fd)
{
	struct stat status, own;
	struct disk_file *file;

	require(!fstat(fd, &status));
	if (S_ISREG(status.st_mode)) {
		file = record_of(disk, fd);
		free(file->synced.data);
		file->synced = read_all(file->fd);
	} else if (!stat(disk->path, &own) && own.st_ino == status.st_ino) {
		sync_names(disk);
	} else {
		disk->linked = true;
	}
}

void disk_wipe(struct disk *disk)
{
	nftw(disk->path, remove_one, 4, FTW_DEPTH | FTW_PHYS);
	for (struct disk_file *file = disk->file; file < disk->file + DISK_FILES; file++)
		forget(file);
	disk->linked = false;
}

void disk_write(struct disk *disk, const char *name, struct bytes content)
{
	int fd;

	mkdir(disk->path, 0700);
	fd = open_file(disk, name, O_WRONLY | O_CREAT | O_TRUNC);
	require(fd >= 0);
	require(!content.size || write(fd, content.data, content.size) == (ssize_t)content.size);
	disk_synced(disk, fd);
	close(fd);
	sync_names(disk);
	disk->linked = true;
}

/* Each block, and the size, is either the synced one or the current one. */
static struct bytes surviving_data(const struct disk_file *file)
{
	static const unsigned int odds[] = { 0, 0, 500, 950, 1000 };
	unsigned int written = odds[between(0, COUNT(odds) - 1)];
	struct bytes now = read_all(file->fd), old = file->synced, result;

	result.size = chance(written) ? now.size : old.size;
	if (written && now.size > old.size && chance(500))
		result.size = between(old.size, now.size);
	result.data = allocate(result.size);
	if (old.size)
		memcpy(result.data, old.data, smaller(old.size, result.size));
	for (size_t at = 0; at < smaller(now.size, result.size); at += 4096)
		if (chance(written))
			memcpy(result.data + at, now.data + at,
			       smaller(4096, smaller(now.size, result.size) - at));
	free(now.data);
	return result;
}

void disk_cut_power(struct disk *disk)
{
	struct bytes content[DISK_FILES];
	bool exists = disk->linked || chance(500);
	struct listing listing;

	if (chance(500))
		sync_names(disk);
	listing.count = 0;
	for (struct disk_file *file = disk->file; file < disk->file + DISK_FILES; file++)
		if (file->name[0])
			strcpy(listing.name[listing.count++], file->name);
	qsort(listing.name, listing.count, sizeof(*listing.name), compare_names);
	for (unsigned int i = 0; i < listing.count; i++)
		for (struct disk_file *file = disk->file; file < disk->file + DISK_FILES; file++)
			if (!strcmp(file->name, listing.name[i]))
				content[i] = surviving_data(file);
	disk_wipe(disk);
	for (unsigned int i = 0; i < listing.count; i++) {
		if (exists)
			disk_write(disk, listing.name[i], content[i]);
		free(content[i].data);
	}
}

void disk_copy_durable(const struct disk *from, struct disk *to)
{
	disk_wipe(to);
	for (const struct disk_file *file = from->file; file < from->file + DISK_FILES; file++)
		if (from->linked && file->name[0])
			disk_write(to, file->name, file->synced);
}

struct bytes disk_read(const struct disk *disk, const char *name)
{
	int fd = open_file(disk, name, O_RDONLY);
	struct bytes content = { 0 };

	if (fd >= 0) {
		content = read_all(fd);
		close(fd);
	}
	return content;
}

const struct bytes *disk_read_durable(const struct disk *disk, const char *name)
{
	for (const struct disk_file *file = disk->file; file < disk->file + DISK_FILES; file++)
		if (disk->linked && !strcmp(file->name, name))
			return &file->synced;
	return NULL;
}

bool disk_find(const struct disk *disk, const char *prefix, char name[64])
{
	struct listing listing;

	list(disk, &listing);
	for (unsigned int i = 0; i < listing.count; i++)
		if (!strncmp(listing.name[i], prefix, strlen(prefix)))
			return strcpy(name, listing.name[i]);
	return false;
}

unsigned int disk_count(const struct disk *disk)
{
	struct listing listing;

	list(disk, &listing);
	return listing.count;
}

uint64_t disk_used(const struct disk *disk)
{
	char path[2 * PATH_BYTES];
	struct listing listing;
	struct stat status;
	uint64_t used = 0;

	list(disk, &listing);
	for (unsigned int i = 0; i < listing.count; i++) {
		snprintf(path, sizeof(path), "%s/%s", disk->path, listing.name[i]);
		require(!stat(path, &status));
		used += status.st_size;
	}
	return used;
}

uint64_t disk_free(const struct disk *disk)
{
	if (!disk->capacity)
		return 1ull << 50;
	return disk->capacity - smaller(disk->capacity, disk->occupied + disk_used(disk));
}
