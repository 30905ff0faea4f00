/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_FETCH_H
#define PAXOS_REDIS_FETCH_H

#include <stddef.h>

#include "../../lib/address.h"

/* How to get at the server of another host. */
struct fetch {
	union address from;
	char user[128];		/* empty: the default one */
	char password[512];	/* empty: none is wanted */
};

/*
 * Gets a snapshot of it, made now, into @file, durable.  False, and @problem says why not.  Waits
 * for the network: not for the main thread.
 */
bool fetch_snapshot(const struct fetch *fetch, const char *file, char *problem, size_t size);

#endif
