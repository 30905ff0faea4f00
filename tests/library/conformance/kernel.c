// SPDX-License-Identifier: GPL-2.0
/* The rig on the kernel module: the sandbox of paxosctl. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "rig.h"

static bool __attribute__((format(printf, 1, 2))) paxosctl(const char *format, ...)
{
	char command[128] = "exec >/dev/null paxosctl ";
	size_t length = sizeof("exec >/dev/null paxosctl");
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(command + length, sizeof(command) - length, format, arguments);
	va_end(arguments);
	return !system(command);
}

bool rig_create(void)
{
	return paxosctl("sandbox up --size 16M");
}

void rig_destroy(void)
{
	paxosctl("sandbox down");
}

const char *rig_group(int node)
{
	static const char * const names[] = { NULL, "sandbox1", "sandbox2", "sandbox3" };

	return names[node];
}

bool rig_stop(int node)
{
	return paxosctl("sandbox stop %d", node);
}

bool rig_start(int node)
{
	return paxosctl("sandbox start %d", node);
}

bool rig_trim(int nodes, uint64_t slot)
{
	for (int node = 1; node <= nodes; node++)
		if (!paxosctl("trim %s %lu", rig_group(node), slot))
			return false;
	return true;
}
