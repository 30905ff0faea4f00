/* SPDX-License-Identifier: GPL-2.0 */
/* A real directory, and a record of the parts that fsync() has made durable. */
#ifndef MODEL_DISK_H
#define MODEL_DISK_H

#include <sys/types.h>

#include "util.h"

#define DISK_FILES	32
#define PATH_BYTES	256

struct bytes {
	unsigned char *data;
	size_t size;
};

struct disk_file {
	ino_t inode;		/* 0: unused */
	int fd;			/* prevents reuse of the inode number */
	struct bytes synced;
	char name[64];		/* in the directory as it was last synced; may be empty */
};

struct disk {
	char path[PATH_BYTES];
	bool linked;		/* the parent directory was synced */
	uint64_t capacity;	/* bytes; 0: unlimited */
	uint64_t occupied;	/* of these, by other programs */
	bool quota;		/* statvfs() does not show the capacity */
	struct disk_file file[DISK_FILES];
};

/* The path of @name in a temporary directory that is removed at exit. */
void scratch_path(char path[PATH_BYTES], const char *name);
struct bytes read_all(int fd);

/* Notes a successful fsync() of a file, of the directory or of its parent. */
void disk_synced(struct disk *disk, int fd);
/* Loses all or a random part of the changes that were not synced. */
void disk_cut_power(struct disk *disk);
/* Makes @to the directory that would remain of @from if every unsynced change were lost. */
void disk_copy_durable(const struct disk *from, struct disk *to);
/* Removes the directory. */
void disk_wipe(struct disk *disk);

/* Returns no data if there is no such file. */
struct bytes disk_read(const struct disk *disk, const char *name);
const struct bytes *disk_read_durable(const struct disk *disk, const char *name);
/* Writes durably, and creates the directory if necessary. */
void disk_write(struct disk *disk, const char *name, struct bytes content);
/* Finds a file whose name begins with @prefix. */
bool disk_find(const struct disk *disk, const char *prefix, char name[64]);
unsigned int disk_count(const struct disk *disk);
/* The sum of the file sizes, and what the capacity leaves. */
uint64_t disk_used(const struct disk *disk);
uint64_t disk_free(const struct disk *disk);

#endif
