/* SPDX-License-Identifier: GPL-2.0 */
/* The tool's connection to the kernel, and the exit status that its errors map to. */
#ifndef PAXOSCTL_CONNECTION_H
#define PAXOSCTL_CONNECTION_H

struct ipc;

/* Exit status: scripts rely on it, paxosctl(8) explains it. */
enum exit_status {
	EXIT_DONE = 0,
	EXIT_USAGE = 1,
	EXIT_REFUSED = 2,	/* the kernel (or the device) refused */
	EXIT_UNKNOWN = 3,	/* timed out, outcome unknown */
	EXIT_UNHEALTHY = 4,	/* no quorum, busy, unhealthy or damaged */
	EXIT_MISSING = 5,	/* not found */
	EXIT_NO_MODULE = 6,
	EXIT_LOST = 7,		/* the condition of propose --after did not hold */
};

/*
 * The connection of this process, made at the first call.  NULL: there is none;
 * the error is printed and *@code is the exit status.
 */
struct ipc *ipc_get(int *code);
void ipc_close(void);

/* Prints the kernel's message for @error, and returns the exit status. */
int ipc_fail(struct ipc *ipc, int error);
int ipc_exit_status(int error);

#endif
