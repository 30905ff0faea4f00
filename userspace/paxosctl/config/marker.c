// SPDX-License-Identifier: GPL-2.0
/*
 * Facts that a host remembers independently of a node's disk and configuration file,
 * because the disk may be replaced and the file may be stale.  Each fact is an empty file or a
 * symbolic link.
 *
 * Markers only guard against mistakes.  A host that cannot store them still runs its groups.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../cli/text.h"
#include "marker.h"

#define STATE_DIRECTORY "/var/lib/paxos"

const char *marker_directory(void)
{
	const char *directory = secure_getenv("PAXOS_STATE_DIR");

	return directory && *directory ? directory : STATE_DIRECTORY;
}

static void set_path(struct marker *marker, const uint8_t cluster[16], uint16_t node,
		     const char *fact, const char *detail)
{
	char uuid[UUID_TEXT_MAX];

	snprintf(marker->path, sizeof(marker->path), "%s/%s.%u.%s%s", marker_directory(),
		 text_uuid(cluster, uuid), node, fact, detail);
}

void marker_started(struct marker *marker, const uint8_t cluster[16], uint16_t node)
{
	set_path(marker, cluster, node, "started", "");
}

void marker_configured(struct marker *marker, const uint8_t cluster[16], uint16_t node)
{
	set_path(marker, cluster, node, "configured", "");
}

void marker_removed(struct marker *marker, const uint8_t cluster[16], uint16_t node)
{
	set_path(marker, cluster, node, "removed", "");
}

void marker_retired(struct marker *marker, const uint8_t cluster[16], uint16_t node,
		    uint32_t key)
{
	char text[KEY_TEXT_MAX];

	set_path(marker, cluster, node, "retired-", text_key(key, text));
}

void marker_standby(struct marker *marker, const char *group)
{
	snprintf(marker->path, sizeof(marker->path), "%s/%s.standby", marker_directory(), group);
}

bool marker_exists(const struct marker *marker)
{
	return !access(marker->path, F_OK);
}

static int open_and_sync(const char *path, int flags)
{
	int error, fd = open(path, flags | O_CLOEXEC, 0644);

	if (fd < 0)
		return -errno;
	error = fsync(fd) ? -errno : 0;
	close(fd);
	return error;
}

/* Creates @path, and any missing directories above it.  @directory: its mode; 0 for a file. */
static int create(const char *path, mode_t directory)
{
	const char *slash = strrchr(path, '/');
	char parent[PATH_MAX] = ".";
	int error;

	if (!access(path, F_OK))
		return 0;
	if (errno != ENOENT)
		return -errno;
	if (slash)
		snprintf(parent, sizeof(parent), "%.*s", (int)(slash - path) ?: 1, path);
	error = slash ? create(parent, 0755) : 0;
	if (error)
		return error;
	if (!directory)
		error = open_and_sync(path, O_WRONLY | O_CREAT | O_NOFOLLOW);
	else if (mkdir(path, directory) && errno != EEXIST)
		error = -errno;
	return error ? error : open_and_sync(parent, O_RDONLY);
}

int marker_set(const struct marker *marker)
{
	return create(marker->path, 0);
}

int marker_publish(const struct marker *marker)
{
	const mode_t search = S_IXUSR | S_IXGRP | S_IXOTH;
	mode_t mask = umask(022);
	int error = marker_set(marker);
	struct stat status;

	umask(mask);
	if (error)
		return error;
	/* Another command may have created the directory. */
	if (stat(marker_directory(), &status) ||
	    ((status.st_mode & search) != search &&
	     chmod(marker_directory(), (status.st_mode & 07777) | search)))
		return -errno;
	return open_and_sync(marker_directory(), O_RDONLY);
}

int marker_link(const struct marker *marker, const char *target)
{
	marker_clear(marker);
	return symlink(target, marker->path) ? -errno : 0;
}

int marker_create_directory(const char *path, mode_t mode)
{
	return create(path, mode);
}

int marker_remove(const struct marker *marker)
{
	if (unlink(marker->path))
		return errno == ENOENT ? 0 : -errno;
	return open_and_sync(marker_directory(), O_RDONLY);
}

void marker_clear(const struct marker *marker)
{
	unlink(marker->path);
}

void marker_clear_node(const uint8_t cluster[16], uint16_t node)
{
	DIR *directory = opendir(marker_directory());
	const struct dirent *entry;
	struct marker any;
	const char *prefix;

	if (!directory)
		return;
	set_path(&any, cluster, node, "", "");
	prefix = strrchr(any.path, '/') + 1;
	while ((entry = readdir(directory)))
		if (!strncmp(entry->d_name, prefix, strlen(prefix)))
			unlinkat(dirfd(directory), entry->d_name, 0);
	/* The caller may erase the disk next, and a marker that returns would report it as lost. */
	fsync(dirfd(directory));
	closedir(directory);
}
