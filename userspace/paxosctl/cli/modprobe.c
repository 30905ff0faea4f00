// SPDX-License-Identifier: GPL-2.0
/* Loads the kernel modules that are not loaded on demand. */
#include <spawn.h>
#include <stddef.h>
#include <sys/wait.h>

#include "modprobe.h"

void try_modprobe(const char *module)
{
	char *const argv[] = { "/sbin/modprobe", "-q", (char *)module, NULL };
	char *const empty[] = { NULL };
	pid_t child;

	if (!posix_spawn(&child, argv[0], NULL, NULL, argv, empty))
		waitpid(child, NULL, 0);
}
