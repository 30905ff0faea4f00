// SPDX-License-Identifier: GPL-2.0
/* The tool's connection to the kernel, and the exit status that its errors map to. */
#include <errno.h>

#include "../../lib/ipc.h"
#include "output.h"

static struct ipc *connection;

struct ipc *ipc_get(int *code)
{
	char problem[IPC_PROBLEM_MAX];
	int error = 0;

	if (!connection)
		connection = ipc_open(&error, problem);
	if (!connection)
		*code = fail(ipc_exit_status(error), "%s", problem);
	return connection;
}

void ipc_close(void)
{
	ipc_free(connection);
	connection = NULL;
}

int ipc_exit_status(int error)
{
	switch (error) {
	case 0:
		return EXIT_DONE;
	case -ENOENT:
	case -ESTALE:
		return EXIT_MISSING;
	case -ENOPKG:
		return EXIT_NO_MODULE;
	case -ETIMEDOUT:
		return EXIT_UNKNOWN;
	}
	return EXIT_REFUSED;
}

int ipc_fail(struct ipc *ipc, int error)
{
	return fail(ipc_exit_status(error), "%s", ipc_error_text(ipc, error));
}
