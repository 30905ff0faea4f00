// SPDX-License-Identifier: GPL-2.0
/*
 * The connection of the tests that script the kernel below ipc.h.  These calls always succeed.
 * A test defines the calls that it scripts, and can also replace any of these.
 */
#include <string.h>

#include "../lib/ipc.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

struct ipc *ipc_open(int *code, char problem[IPC_PROBLEM_MAX])
{
	static char connection;

	return (struct ipc *)&connection;
}

void ipc_free(struct ipc *ipc)
{
}

const char *ipc_error_text(struct ipc *ipc, int error)
{
	return strerror(-error);
}

int ipc_events_join(struct ipc *ipc)
{
	return 0;
}

bool ipc_propose_full(struct ipc *ipc, size_t length)
{
	return false;
}
