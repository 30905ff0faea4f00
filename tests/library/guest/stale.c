// SPDX-License-Identifier: GPL-2.0
/* Linked with --wrap, this makes a server answer reads from its local state, without a barrier. */
#include "wrap.h"

static struct paxos_options opened;

int __wrap_paxos_open(struct paxos **paxos, const struct paxos_options *options)
{
	opened = *options;
	return __real_paxos_open(paxos, options);
}

int __wrap_paxos_read(struct paxos *paxos, void *request)
{
	(void)paxos;
	opened.done(opened.user, request, 0, NULL);
	return 0;
}
