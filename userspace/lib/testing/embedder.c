// SPDX-License-Identifier: LGPL-2.1-only
/* Connects the model of the kernel to the test backend, which injects no random faults. */
#include <stdlib.h>

#include "backend.h"

struct node *embedder_node(const char *name, bool *misnamed)
{
	*misnamed = false;
	for (unsigned int i = 0; backend_usable() && i < group.nodes; i++)
		if (!strcmp(name, backend->node[i].group))
			return &group.node[i];
	return NULL;
}

bool embedder_alive(void)
{
	return true;
}

void embedder_injected(void)
{
}

void *embedder_allocate(size_t size)
{
	return calloc(1, size);
}

void embedder_free(void *memory)
{
	free(memory);
}

/* These rules concern the library and not the program, so the project's tests enforce them. */
void embedder_violation(const char *file __always_unused, int line __always_unused,
			const char *rule __always_unused)
{
}

void trace(const char *format __always_unused, ...)
{
}
