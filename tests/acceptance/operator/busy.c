// SPDX-License-Identifier: GPL-2.0
/*
 * Linked with --wrap, this keeps a server in apply() while the file DIRECTORY.busy exists.  Its
 * digest takes as long as that of a large database.  With the file DIRECTORY.damaged, the server
 * verifies its storage, and cannot read it.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "../../library/guest/wrap.h"

static struct paxos_options opened;
static char path[PATH_MAX];
static struct paxos **handle;
static struct paxos_position stored;
static bool damaged;

static void apply(void *user, const void *value, size_t length, void *request)
{
	while (!access(path, F_OK))
		usleep(250000);
	opened.apply(user, value, length, request);
	if (damaged)
		paxos_position(*handle, &stored);
}

static int restore(void *user, int fd)
{
	return opened.restore(user, fd) ?: paxos_position(*handle, &stored);
}

static int sync_storage(void *user, struct paxos_position *position)
{
	*position = stored;
	return 0;
}

static int digest(void *user, uint64_t *result)
{
	if (damaged)
		return -EIO;
	sleep(4);
	return opened.digest(user, result);
}

int __wrap_paxos_open(struct paxos **paxos, const struct paxos_options *options)
{
	struct paxos_options changed = *options;

	snprintf(path, sizeof(path), "%s.damaged", options->directory);
	damaged = !access(path, F_OK);
	snprintf(path, sizeof(path), "%s.busy", options->directory);
	opened = *options;
	handle = paxos;
	changed.apply = apply;
	changed.digest = digest;
	if (damaged) {
		changed.restore = restore;
		changed.sync = sync_storage;
		changed.flags |= PAXOS_VERIFY_STORAGE;
	}
	return __real_paxos_open(paxos, &changed);
}
