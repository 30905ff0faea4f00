// SPDX-License-Identifier: GPL-2.0
/* Linked with --wrap, this makes a server differ from the others: it ignores writes to one key. */
#include <string.h>

#include "wrap.h"

#define IGNORED "SET ignored "

static struct paxos_options opened;

static void apply(void *user, const void *value, size_t length, void *request)
{
	if (length < strlen(IGNORED) || memcmp(value, IGNORED, strlen(IGNORED)))
		opened.apply(user, value, length, request);
}

int __wrap_paxos_open(struct paxos **paxos, const struct paxos_options *options)
{
	struct paxos_options changed = *options;

	opened = *options;
	changed.apply = apply;
	return __real_paxos_open(paxos, &changed);
}
