/* SPDX-License-Identifier: GPL-2.0 */
/* Atomic, durable changes to files.  A new file has mode 0600. */
#ifndef PAXOSCTL_FILE_H
#define PAXOSCTL_FILE_H

#include <limits.h>
#include <stddef.h>
#include <stdint.h>

/* Writes all of @bytes.  Returns 0 or a negative errno. */
int write_at(int fd, const void *bytes, size_t length, uint64_t offset);
/* Reads the first line of @path, without its newline. */
bool file_read_line(const char *path, char *line, size_t size);

/* These return an exit status; the error has been printed. */

/* Fails if @path exists. */
int file_create(const char *path, const void *bytes, size_t length);
/* Creates @path, or replaces the file that it leads to, keeping that file's owner and mode. */
int file_replace(const char *path, const void *bytes, size_t length);
/* Renames a file within its directory. */
int file_rename(const char *from, const char *to);
/* Makes a file that another program wrote durable. */
int file_sync(const char *path);
/* Succeeds if @path does not exist. */
int file_remove(const char *path);

/* A new file that gets its name only when it is complete.  Errors are negative errnos. */
struct target {
	const char *path;
	int directory, fd;		/* the owner starts both at -1 */
	char temporary[PATH_MAX];	/* empty: the file has no name yet */
};

/* -EEXIST, here and from target_commit(): @path exists.  Call target_close() in any case. */
int target_open(struct target *target, const char *path);
/* Syncs the file, and names it durably. */
int target_commit(struct target *target);
void target_close(struct target *target);

#endif
