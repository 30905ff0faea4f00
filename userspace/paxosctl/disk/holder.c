// SPDX-License-Identifier: GPL-2.0
/*
 * Finds the group that holds a busy disk from another network namespace.
 *
 * Groups are listed per namespace, and a namespace can outlive its container.  The search visits
 * each namespace that has a mount or a process, which requires CAP_SYS_ADMIN.  It runs in a child
 * process, so that the tool itself never leaves its namespace.  This file has no state.
 */
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <mntent.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../lib/ipc.h"
#include "../cli/output.h"
#include "../cli/text.h"
#include "device.h"
#include "holder.h"

#define VISITED_MAX 4096	/* further namespaces may be visited more than once */

struct search {
	struct device_label disk;
	unsigned int visits;
	ino_t visited[VISITED_MAX];
	char group[PAXOS_NAME_MAX + 1];	/* empty until it is found */
	char namespace[PATH_MAX];	/* empty if the group is in the tool's own */
};

/* Looks for the disk's node in the current namespace. */
static bool find_group(struct search *search)
{
	char problem[IPC_PROBLEM_MAX];
	struct ipc_group *list;
	unsigned int count;
	int error;
	struct ipc *ipc = ipc_open(&error, problem);

	if (ipc && !ipc_group_list(ipc, &list, &count)) {
		for (unsigned int i = 0; i < count; i++)
			if (list[i].node == search->disk.node &&
			    !memcmp(list[i].cluster, search->disk.cluster, sizeof(list[i].cluster)))
				strcpy(search->group, list[i].name);
		free(list);
	}
	ipc_free(ipc);
	return search->group[0];
}

static bool is_first_visit(struct search *search, int fd)
{
	struct stat status;

	if (fstat(fd, &status))
		return false;
	for (unsigned int i = 0; i < search->visits; i++)
		if (search->visited[i] == status.st_ino)
			return false;
	if (search->visits < VISITED_MAX)
		search->visited[search->visits++] = status.st_ino;
	return true;
}

static void visit(struct search *search, const char *path)
{
	int fd = search->group[0] ? -1 : open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

	if (fd < 0)
		return;
	if (is_first_visit(search, fd) && !setns(fd, CLONE_NEWNET) && find_group(search))
		snprintf(search->namespace, sizeof(search->namespace), "%s", path);
	close(fd);
}

/* Mounts come first: their names are more stable and more telling than a process id. */
static void visit_all(struct search *search)
{
	FILE *mounts = setmntent("/proc/self/mounts", "re");
	const struct mntent *mount;
	glob_t processes;

	while (mounts && (mount = getmntent(mounts)))
		if (!strcmp(mount->mnt_type, "nsfs"))
			visit(search, mount->mnt_dir);
	if (mounts)
		endmntent(mounts);
	if (glob("/proc/[0-9]*/ns/net", 0, NULL, &processes))
		return;
	for (size_t i = 0; i < processes.gl_pathc; i++)
		visit(search, processes.gl_pathv[i]);
	globfree(&processes);
}

static void run_search(struct search *search)
{
	pid_t child = fork();

	if (child > 0)
		waitpid(child, NULL, 0);
	if (child)
		return;
	if (!find_group(search))
		visit_all(search);
	_exit(0);
}

int holder_fail(const char *path, const char *advice)
{
	struct search *search = mmap(NULL, sizeof(*search), PROT_READ | PROT_WRITE,
				     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	char quoted[SHELL_TEXT_MAX];
	bool hidden = false;

	must(search == MAP_FAILED ? NULL : search);
	if (ipc_module_loaded() && device_label(path, &search->disk)) {
		run_search(search);
		hidden = !search->group[0];
	}
	if (search->namespace[0])
		fail(EXIT_REFUSED,
		     "%s is in use: its node runs as group %s in another network namespace; see nsenter --net=%s paxosctl status %s",
		     path, search->group, text_shell(search->namespace, quoted), search->group);
	else
		fail(EXIT_REFUSED, "%s is in use%s%s", path, advice,
		     hidden ? " (the group may be in another network namespace)" : "");
	munmap(search, sizeof(*search));
	return EXIT_REFUSED;
}
