// SPDX-License-Identifier: GPL-2.0
/*
 * Linked with --wrap, this gives a server sync().  Its storage is its memory, which starts without
 * a position, and with the command in the variable EXISTING if that is set.  With VERIFY_S, the
 * storage is verified, and a digest takes that many seconds.  DOUBT adds PAXOS_DOUBT_STORAGE.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "wrap.h"

static struct paxos_options opened;
static struct paxos **handle;
static struct paxos_position stored;

static void apply(void *user, const void *value, size_t length, void *request)
{
	opened.apply(user, value, length, request);
	paxos_position(*handle, &stored);
}

static int restore(void *user, int fd)
{
	return opened.restore(user, fd) ?: paxos_position(*handle, &stored);
}

static int sync_storage(void *user, struct paxos_position *position)
{
	(void)user;
	*position = stored;
	return 0;
}

static int slow_digest(void *user, uint64_t *digest)
{
	fputs("digest\n", stderr);
	sleep(atoi(getenv("VERIFY_S")));
	return opened.digest(user, digest);
}

int __wrap_paxos_open(struct paxos **paxos, const struct paxos_options *options)
{
	struct paxos_options changed = *options;
	const char *existing = getenv("EXISTING");

	opened = *options;
	handle = paxos;
	changed.apply = apply;
	changed.restore = restore;
	changed.sync = sync_storage;
	if (getenv("VERIFY_S")) {
		changed.flags |= PAXOS_VERIFY_STORAGE;
		changed.digest = slow_digest;
	}
#ifdef PAXOS_DOUBT_STORAGE	/* this file is also built for the releases */
	if (getenv("DOUBT"))
		changed.flags |= PAXOS_DOUBT_STORAGE;
#endif
	if (existing)
		opened.apply(opened.user, existing, strlen(existing), NULL);
	return __real_paxos_open(paxos, &changed);
}
