// SPDX-License-Identifier: GPL-2.0
/* Linked with --wrap, this keeps a server in apply() while the file DIRECTORY.busy exists. */
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "../../library/guest/wrap.h"

static struct paxos_options opened;
static char path[PATH_MAX];

static void apply(void *user, const void *value, size_t length, void *request)
{
	while (!access(path, F_OK))
		usleep(250000);
	opened.apply(user, value, length, request);
}

int __wrap_paxos_open(struct paxos **paxos, const struct paxos_options *options)
{
	struct paxos_options changed = *options;

	snprintf(path, sizeof(path), "%s.busy", options->directory);
	opened = *options;
	changed.apply = apply;
	return __real_paxos_open(paxos, &changed);
}
