// SPDX-License-Identifier: GPL-2.0
/*
 * The cgroups in which locked commands run.
 *
 * A cgroup outlives paxosctl if the command daemonizes or paxosctl is killed, so every request
 * removes the empty ones next to its own.  A new cgroup is empty too: its creator protects it with
 * flock(2), which works across PID namespaces.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <linux/magic.h>

#include "../cli/mountinfo.h"
#include "../cli/output.h"
#include "cgroup.h"

#define PREFIX "paxos-lock."
#define COMMAND_CGROUP "command"
#define CREATE_ATTEMPTS 100
#define DEPTH_MAX 16

static int open_directory(int parent, const char *name)
{
	return openat(parent, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

bool cgroup_locate(char *line, const char *own, char path[PATH_MAX])
{
	const char *root;
	size_t length;

	if (!strstr(line, " - cgroup2 "))
		return false;
	for (int i = 0; i < 3; i++)
		strsep(&line, " ");
	root = line ? mountinfo_unescape(strsep(&line, " ")) : NULL;
	if (!line)
		return false;
	length = strcmp(root, "/") ? strlen(root) : 0;
	if (strncmp(own, root, length) || (own[length] && own[length] != '/'))
		return false;
	own += length;
	/* The process is outside the root of its cgroup namespace. */
	if (!strncmp(own, "/..", 3) && (!own[3] || own[3] == '/'))
		return false;
	return snprintf(path, PATH_MAX, "%s%s", mountinfo_unescape(strsep(&line, " ")),
			strcmp(own, "/") ? own : "") < PATH_MAX;
}

/* Returns this process's cgroup v2 path in new memory, or NULL. */
static char *read_own(void)
{
	FILE *file = fopen("/proc/self/cgroup", "re");
	char *line = NULL, *own = NULL;
	size_t size = 0;

	if (!file)
		return NULL;
	while (!own && getline(&line, &size, file) > 0)
		if (!strncmp(line, "0::", 3))
			own = must(strndup(line + 3, strcspn(line + 3, "\n")));
	free(line);
	fclose(file);
	return own;
}

/* A mount may be listed although another one hides it. */
static int open_if_cgroup(const char *path)
{
	int fd = open_directory(AT_FDCWD, path);
	struct statfs status;

	if (fd < 0 || (!fstatfs(fd, &status) && status.f_type == CGROUP2_SUPER_MAGIC))
		return fd;
	close(fd);
	return -1;
}

static int open_own(char path[PATH_MAX])
{
	char *line = NULL, *own = read_own();
	FILE *mounts = own ? fopen("/proc/self/mountinfo", "re") : NULL;
	size_t size = 0;
	int fd = -1;

	while (mounts && fd < 0 && getline(&line, &size, mounts) > 0)
		if (cgroup_locate(line, own, path))
			fd = open_if_cgroup(path);
	if (mounts)
		fclose(mounts);
	free(line);
	free(own);
	return fd;
}

bool cgroup_has_processes(int fd)
{
	int procs = openat(fd, "cgroup.procs", O_RDONLY | O_CLOEXEC);
	bool found = procs >= 0 && read(procs, &(char) { 0 }, 1) > 0;

	close(procs);
	return found;
}

bool cgroup_await_empty(int fd, int timeout_ms)
{
	struct pollfd events = { openat(fd, "cgroup.events", O_RDONLY | O_CLOEXEC), POLLPRI, 0 };
	uint64_t end_ms = now_us() / 1000 + timeout_ms;
	char text[256];
	bool empty;

	if (events.fd < 0)
		return errno == ENOENT;
	for (;;) {
		ssize_t length = pread(events.fd, text, sizeof(text) - 1, 0);
		int64_t left_ms = end_ms - now_us() / 1000;

		text[length > 0 ? length : 0] = '\0';
		/* ENODEV: the cgroup has been removed. */
		empty = length < 0 ? errno == ENODEV : !!strstr(text, "populated 0");
		if (empty || length < 0 || left_ms <= 0)
			break;
		poll(&events, 1, left_ms);
	}
	close(events.fd);
	return empty;
}

void cgroup_kill(int fd)
{
	int file = openat(fd, "cgroup.kill", O_WRONLY | O_CLOEXEC);

	if (file >= 0)
		(void)!write(file, "1", 1);
	close(file);
}

static void remove_tree(int parent, const char *name, int depth);

/* Calls remove_tree() for the children of @fd.  At @depth 0, only for abandoned requests. */
static void remove_children(int fd, int depth)
{
	DIR *directory = fdopendir(open_directory(fd, "."));
	const struct dirent *entry;

	if (!directory)
		return;
	while ((entry = readdir(directory))) {
		const char *name = entry->d_name;
		int child;

		if (entry->d_type != DT_DIR || !strcmp(name, ".") || !strcmp(name, "..") ||
		    (!depth && strncmp(name, PREFIX, strlen(PREFIX))))
			continue;
		child = open_directory(fd, name);
		if (child < 0)
			continue;
		if (!flock(child, LOCK_EX | LOCK_NB))
			remove_tree(fd, name, depth);
		close(child);
	}
	closedir(directory);
}

/* The empty children of a cgroup that is still in use belong to its command. */
static void remove_tree(int parent, const char *name, int depth)
{
	int fd;

	if (!unlinkat(parent, name, AT_REMOVEDIR) || errno != EBUSY || depth == DEPTH_MAX)
		return;
	fd = open_directory(parent, name);
	if (fd < 0)
		return;
	if (cgroup_await_empty(fd, 0)) {
		remove_children(fd, depth + 1);
		unlinkat(parent, name, AT_REMOVEDIR);
	}
	close(fd);
}

static int cgroup_fail(const struct lock_cgroup *cgroup, const char *verb, int error)
{
	const char *hint = "";

	if (error == EROFS)
		hint = "; mount it writable, which in a unit needs ProtectControlGroups=no";
	if (error == EACCES || error == EPERM)
		hint = "; run as root or in a delegated cgroup (systemd-run --user --scope)";
	return fail(EXIT_REFUSED, "cannot %s cgroup %s/%s: %s%s", verb, cgroup->parent_path,
		    cgroup->name, strerror(error), hint);
}

/* Returns 0 or a positive errno.  EEXIST: the name is taken, or another request interfered. */
static int try_create(struct lock_cgroup *cgroup)
{
	if (mkdirat(cgroup->parent, cgroup->name, 0755))
		return errno;
	cgroup->fd = open_directory(cgroup->parent, cgroup->name);
	if (cgroup->fd < 0)
		return errno == ENOENT || errno == ENODEV ? EEXIST : errno;
	if (!flock(cgroup->fd, LOCK_EX | LOCK_NB) && cgroup_await_empty(cgroup->fd, 0) &&
	    !faccessat(cgroup->fd, "cgroup.procs", F_OK, 0))
		return 0;
	close(cgroup->fd);
	return EEXIST;
}

int lock_cgroup_create(struct lock_cgroup *cgroup, bool nested)
{
	int error = EEXIST;

	cgroup->parent = open_own(cgroup->parent_path);
	if (cgroup->parent < 0)
		return fail(EXIT_REFUSED,
			    "locks need cgroup v2, but this process's cgroup is not mounted: run mount -t cgroup2 none /sys/fs/cgroup");
	remove_children(cgroup->parent, 0);
	for (int i = 0; error == EEXIST && i < CREATE_ATTEMPTS; i++) {
		snprintf(cgroup->name, sizeof(cgroup->name), i ? PREFIX "%d.%d" : PREFIX "%d",
			 getpid(), i);
		error = try_create(cgroup);
	}
	if (error) {
		close(cgroup->parent);
		return cgroup_fail(cgroup, "create", error);
	}
	cgroup->command = nested && mkdirat(cgroup->fd, COMMAND_CGROUP, 0755) ? -1 :
			  open_directory(cgroup->fd, nested ? COMMAND_CGROUP : ".");
	if (cgroup->command >= 0)
		return EXIT_DONE;
	error = errno;
	lock_cgroup_remove(cgroup);
	return cgroup_fail(cgroup, "set up", error);
}

int cgroup_move_to(int fd)
{
	int procs = openat(fd, "cgroup.procs", O_WRONLY | O_CLOEXEC);
	int error = procs < 0 || write(procs, "0", 1) < 0 ? errno : 0;

	close(procs);
	return error;
}

int lock_cgroup_enter(const struct lock_cgroup *cgroup, int fd)
{
	int error = cgroup_move_to(fd);

	return error ? cgroup_fail(cgroup, "enter", error) : EXIT_DONE;
}

void lock_cgroup_remove(struct lock_cgroup *cgroup)
{
	remove_tree(cgroup->parent, cgroup->name, 0);
	close(cgroup->command);
	close(cgroup->fd);
	close(cgroup->parent);
}
