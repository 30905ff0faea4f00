// SPDX-License-Identifier: GPL-2.0
/* Turns a portable file back into a snapshot, which is then verified like any other. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../server/host.h"
#include "../snapshot/rdb.h"
#include "../snapshot/snapshot.h"
#include "adopt.h"
#include "portable.h"

/* The old file stays in place until the new one is complete and durable. */
static const char *replace_file(int from)
{
	char path[PATH_MAX];
	const char *why;
	int to;

	unlink(snapshot_path(path, ".converting"));
	to = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (to < 0)
		return strerror(errno);
	why = portable_convert(from, to, FROM_PORTABLE);
	if (!why && (fsync(to) || rename(path, snapshot_file()) || !snapshot_sync_directory()))
		why = strerror(errno);
	close(to);
	unlink(path);
	return why;
}

const char *adopt_portable_file(void)
{
	int fd = open(snapshot_file(), O_RDONLY | O_CLOEXEC);
	const char *why = NULL;
	struct rdb rdb;

	if (fd < 0)
		return NULL;
	rdb_read_source(fd, &rdb);
	if (rdb.portable) {
		redis.log(NULL, "notice", "paxos: converting %s from its portable form",
			  snapshot_file());
		why = replace_file(fd);
	}
	close(fd);
	if (!why)
		return NULL;
	return formatted("cannot convert %s from its portable form: %s", snapshot_file(), why);
}
