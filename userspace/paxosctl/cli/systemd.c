// SPDX-License-Identifier: GPL-2.0
/* Notifications to systemd, and what can be known of it without systemctl. */
#include <limits.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "../../lib/number.h"
#include "systemd.h"

void systemd_notify(const char *state)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const char *path = getenv("NOTIFY_SOCKET");
	size_t length = path ? strlen(path) : 0;
	int fd;

	if (!length || length >= sizeof(address.sun_path))
		return;
	memcpy(address.sun_path, path, length);
	if (*path == '@')
		address.sun_path[0] = '\0';
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return;
	sendto(fd, state, strlen(state), 0, (struct sockaddr *)&address,
	       offsetof(struct sockaddr_un, sun_path) + length);
	close(fd);
}

static bool is_own_pid(const char *text)
{
	uint64_t pid;

	return text && parse_u64(text, 1, INT32_MAX, &pid) && (pid_t)pid == getpid();
}

bool systemd_started_this_process(void)
{
	return is_own_pid(getenv("SYSTEMD_EXEC_PID"));
}

int64_t systemd_feed_watchdog_ms(void)
{
	const char *period = getenv("WATCHDOG_USEC"), *watched = getenv("WATCHDOG_PID");
	uint64_t period_us;

	if (!period || !parse_u64(period, 1, UINT64_MAX, &period_us))
		return -1;
	if (watched && !is_own_pid(watched))
		return -1;
	systemd_notify("WATCHDOG=1");
	return period_us / 3000 + 1;
}

/* A mask is a link to /dev/null. */
bool systemd_masks_group(const char *group)
{
	char path[PATH_MAX];
	struct stat status;

	snprintf(path, sizeof(path), "/etc/systemd/system/paxos@%s.service", group);
	return !stat(path, &status) && S_ISCHR(status.st_mode);
}
