// SPDX-License-Identifier: GPL-2.0
/* Connects the model of the kernel to the simulated processes. */
#include <string.h>

#include "group.h"
#include "system.h"

struct node *embedder_node(const char *name, bool *misnamed)
{
	*misnamed = strcmp(name, GROUP_NAME);
	return process->node;
}

bool embedder_alive(void)
{
	return system_alive();
}

void embedder_injected(void)
{
	process->injected = true;
}

void embedder_wait(void)
{
	struct process *waiter = process;

	group_advance(MS);
	if (group.on_wait)
		group.on_wait();
	process = waiter;
}

void *embedder_allocate(size_t size)
{
	return system_calloc(1, size);
}

void embedder_free(void *memory)
{
	system_free(memory);
}

void embedder_violation(const char *file, int line, const char *rule)
{
	fail("%s:%d: %s", file, line, rule);
}
