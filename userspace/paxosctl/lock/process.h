/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_PROCESS_H
#define PAXOSCTL_LOCK_PROCESS_H

#include <poll.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/*
 * Like fork(), but the new process is not a child, so that the command does not inherit one.  It
 * has a session of its own, blocks all signals, and keeps only standard error and the @count
 * descriptors in @keep.  Returns 0 in that process; in the caller 1, or -1 with errno set.
 */
int process_detach(const char *name, const int *keep, size_t count);
/* Opens /dev/null with @flags for each closed standard stream, to reserve its number. */
void process_fill_streams(int flags);
/* Closes all descriptors except standard error and the @count in @keep. */
void process_close_others(const int *keep, size_t count);

/* Returns a pidfd, or -1. */
int process_open(pid_t pid);
bool process_has_exited(int pidfd);

/* poll() until the now_us() @due_us.  UINT64_MAX means no limit. */
void process_poll(struct pollfd *fds, size_t count, uint64_t due_us);

static inline uint64_t earlier(uint64_t a_us, uint64_t b_us)
{
	return a_us < b_us ? a_us : b_us;
}

#endif
