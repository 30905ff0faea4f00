/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_STOP_H
#define PAXOSCTL_LOCK_STOP_H

#include <poll.h>
#include <stdbool.h>
#include <stdint.h>

#define STOP_FDS 3

/* The processes of a command, and the progress of stopping them. */
struct stop {
	int device;		/* that has the request, whose lineage may have left the cgroup */
	int cgroup;
	int pidfd;		/* of the first process, or -1 */
	int64_t grace_ms;
	bool begun;
	uint64_t kill_us;	/* once begun, when stop_serve() is due */
};

/* Sends SIGTERM. */
void stop_begin(struct stop *stop);
/* Sends SIGKILL if the grace period is over. */
void stop_serve(struct stop *stop);

/* Opens the descriptor that stop_watch() needs. */
int stop_open_events(const struct stop *stop);
/* Returns true if all processes have exited.  Otherwise @fds tell when to call it again. */
bool stop_watch(const struct stop *stop, int events, struct pollfd fds[STOP_FDS]);
/* Waits for that, at most until the now_us() @due_us. */
bool stop_await(const struct stop *stop, uint64_t due_us);

#endif
