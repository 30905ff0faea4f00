// SPDX-License-Identifier: LGPL-2.1-only
/* The count of attempts to load a snapshot.  Errors are ignored, so that a load never needs it. */
#include <fcntl.h>
#include <unistd.h>

#include "attempts.h"
#include "snap.h"

#define PAUSE_US 500000
#define PAUSE_DOUBLINGS 6

struct attempts attempts_read(int directory, const char *name)
{
	int fd = openat(directory, name, O_RDONLY | O_CLOEXEC);
	struct attempts attempts = { 0 };

	if (fd < 0)
		return attempts;
	if (snap_read(fd, &attempts, sizeof(attempts), 0))
		attempts = (struct attempts){ 0 };
	close(fd);
	return attempts;
}

void attempts_write(int directory, const char *name, struct attempts attempts)
{
	int fd = openat(directory, name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	if (fd < 0)
		return;
	snap_write(fd, &attempts, sizeof(attempts), 0);
	close(fd);
}

uint64_t attempts_pause_us(unsigned int failures)
{
	return (uint64_t)PAUSE_US << (failures < PAUSE_DOUBLINGS ? failures : PAUSE_DOUBLINGS);
}
