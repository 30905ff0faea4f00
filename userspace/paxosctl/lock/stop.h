/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_STOP_H
#define PAXOSCTL_LOCK_STOP_H

#include <poll.h>
#include <stdint.h>
#include <linux/paxos_lock.h>

#define STOP_FDS 3
#define STOP_LEFTOVER_MS 100	/* a process that outlives the first one by more is left over */

/* The processes of a command. */
struct stop {
	int device;		/* that has the request, whose lineage may have left the cgroup */
	int cgroup;
	int pidfd;		/* of the first process, or -1 */
};

struct paxos_lock_status lock_read_status(int device);
/* Has the kernel fence the request of @device in @ms, unless this is repeated.  0 or an errno. */
int stop_feed(int device, uint32_t ms);
/* Sends SIGTERM, and feeds a last time.  If the module cannot be fed, it waits and kills. */
void stop_begin(const struct stop *stop, uint32_t ms);

/* Opens the descriptor that stop_watch() needs. */
int stop_open_events(const struct stop *stop);
/* Returns true if all processes have exited.  Otherwise @fds tell when to call it again. */
bool stop_watch(const struct stop *stop, int events, struct pollfd fds[STOP_FDS]);
/* Waits for that, at most until the now_us() @due_us. */
bool stop_await(const struct stop *stop, uint64_t due_us);

#endif
