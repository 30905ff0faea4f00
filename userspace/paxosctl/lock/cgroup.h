/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_CGROUP_H
#define PAXOSCTL_LOCK_CGROUP_H

#include <limits.h>

/* The cgroup of one lock request, below the caller's own.  The integers are descriptors. */
struct lock_cgroup {
	char parent_path[PATH_MAX];
	char name[48];
	int parent;
	int fd;
	int command;	/* where the command runs: the same cgroup as @fd, or a child of it */
};

/* These return an exit status; the error has been printed. */

/* Also removes the empty cgroups of earlier requests.  @nested: give the command a child cgroup. */
int lock_cgroup_create(struct lock_cgroup *cgroup, bool nested);
/* Moves this process to @fd, which is @cgroup->fd or @cgroup->command. */
int lock_cgroup_enter(const struct lock_cgroup *cgroup, int fd);

/* Removes the cgroup if it is empty, and closes the descriptors. */
void lock_cgroup_remove(struct lock_cgroup *cgroup);

/* Moves this process.  Returns 0 or a positive errno. */
int cgroup_move_to(int fd);
void cgroup_kill(int fd);
/* Does the cgroup itself contain a process that has not exited? */
bool cgroup_has_processes(int fd);
/* Waits until the cgroup and its descendants are empty. */
bool cgroup_await_empty(int fd, int timeout_ms);
/* Finds cgroup @own in the mount that a @line of mountinfo describes.  Modifies @line. */
bool cgroup_locate(char *line, const char *own, char path[PATH_MAX]);

#endif
