/* SPDX-License-Identifier: GPL-2.0 */
/* Helpers for programs that use /dev/paxos-lock.  They exit with 1 on unexpected errors. */
#ifndef LOCKDEV_H
#define LOCKDEV_H

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <linux/paxos_lock.h>

#define LOCKDEV_GROUP	"kv"
#define COUNT(array)	(sizeof(array) / sizeof(*(array)))

int must(int result, const char *what);
/* Zeroed pages that are shared with children. */
void *lockdev_shared(size_t size);

/* These return the ioctl's result, or a negative error number. */
int lockdev_call(int device, unsigned long command, void *argument);
int lockdev_group_call(int device, unsigned long command, const char *group);

int lockdev_open(void);
int lockdev_select(void);
struct paxos_lock_table lockdev_table(int device);
struct paxos_lock_status lockdev_status(int device);
/* Waits until the request is neither pending nor queued. */
struct paxos_lock_status lockdev_outcome(int device);
/* A valid request with the shortest lease. */
struct paxos_lock_acquire lockdev_request(int device, int cgroup, const char *name);

/* Like fork(), but the child runs in a new cgroup below the current directory, open as @cgroup. */
pid_t lockdev_fork(int *cgroup);
/* Reaps such a child, removes its cgroup, and returns its exit status or 128 plus the signal. */
int lockdev_wait(pid_t child);

#endif
