// SPDX-License-Identifier: GPL-2.0
/* Reads lock tables through /dev/paxos-lock, and explains why a group has none. */
#include <errno.h>
#include <fcntl.h>
#include <linux/version.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "../../lib/ipc.h"
#include "../cli/output.h"
#include "table.h"

static const struct {
	const char *name, *text;
} healths[] = {
	[PAXOS_LOCK_CURRENT] = { "current", "the table is current" },
	[PAXOS_LOCK_STALE] = { "stale", "this node has no quorum or is catching up" },
	[PAXOS_LOCK_RESTORING] = { "restoring", "this node is searching the log for a checkpoint" },
	[PAXOS_LOCK_FOREIGN] = { "foreign",
		"the log contains another application's data; locks need a new group" },
	[PAXOS_LOCK_TOO_NEW] = { "too-new", "the log needs a newer paxos_lock module" },
	[PAXOS_LOCK_STOPPED] = { "stopped",
		"the group was stopped, this node was removed, or its log is unreadable or differs"
	},
};

#define HEALTHS (sizeof(healths) / sizeof(healths[0]))

const char *lock_health_name(unsigned int health)
{
	return health < HEALTHS ? healths[health].name : "unknown";
}

const char *lock_health_text(unsigned int health)
{
	return health < HEALTHS ? healths[health].text : "see dmesg";
}

/* A device that is missing has no attached groups, which leaves ENOENT for a missing group. */
int lock_device_call(unsigned long request, const char *group)
{
	struct paxos_lock_group name = { 0 };
	int device, error;

	if (strlen(group) >= sizeof(name.name))
		return -ENOENT;
	memcpy(name.name, group, strlen(group));
	device = open(PAXOS_LOCK_DEVICE, O_RDWR | O_CLOEXEC);
	if (device < 0)
		return errno == ENOENT || errno == ENODEV ? -ENXIO : -errno;
	if (!ioctl(device, request, &name))
		return device;
	error = -errno;
	close(device);
	return error;
}

int lock_table_read(int device, struct lock_table *table)
{
	table->head = (struct paxos_lock_table) {
		.entries = (uintptr_t)table->entry,
		.capacity = PAXOS_LOCK_REQUESTS_MAX,
	};
	if (ioctl(device, PAXOS_LOCK_LIST, &table->head))
		return -errno;
	return table->head.count > PAXOS_LOCK_REQUESTS_MAX ? -EOVERFLOW : 0;
}

int lock_table_peek(const char *group, struct lock_table *table)
{
	int error, device = lock_device_call(PAXOS_LOCK_SELECT, group);

	if (device < 0)
		return device;
	error = lock_table_read(device, table);
	close(device);
	return error;
}

/* The version only explains a missing device, so a backport of cgroup.kill is not refused. */
int lock_check_kernel(void)
{
	unsigned int major, minor;
	struct utsname kernel;

	if (!access(PAXOS_LOCK_DEVICE, F_OK) || uname(&kernel) ||
	    sscanf(kernel.release, "%u.%u", &major, &minor) != 2 ||
	    KERNEL_VERSION(major, minor, 0) >= KERNEL_VERSION(5, 14, 0))
		return EXIT_DONE;
	return fail(EXIT_NO_MODULE,
		    "locks are not available on Linux %s, which has no cgroup.kill to stop a holder: use Linux 5.14 or later",
		    kernel.release);
}

/* The group's status has the better message if the group, the module or a permission is missing. */
static int explain(const char *group, int error)
{
	struct ipc_status status;
	int status_error, code = lock_check_kernel();
	struct ipc *ipc = code ? NULL : ipc_get(&code);

	if (!ipc)
		return code;
	status_error = ipc_status(ipc, group, &status);
	if (status_error)
		return ipc_fail(ipc, status_error);
	if (!status.locks)
		return fail(EXIT_REFUSED,
			    "group %s is not a lock group: create one with locks = yes or --locks",
			    group);
	if (error == -ENXIO && !access("/sys/class/misc/paxos-lock", F_OK) &&
	    access(PAXOS_LOCK_DEVICE, F_OK))
		return fail(EXIT_UNHEALTHY, "%s is missing here: a unit needs PrivateDevices=no",
			    PAXOS_LOCK_DEVICE);
	if (error == -ENXIO)
		return fail(EXIT_UNHEALTHY,
			    "group %s is not attached to paxos_lock, or %s is missing: run paxosctl up %s",
			    group, PAXOS_LOCK_DEVICE, group);
	return fail(EXIT_REFUSED, "cannot use %s for group %s: %s", PAXOS_LOCK_DEVICE, group,
		    strerror(-error));
}

int lock_table_open(const char *group, int *device, struct lock_queue *queue)
{
	int code;

	if (ipc_module_too_old("paxos_lock"))
		return fail(EXIT_REFUSED,
			    "the loaded paxos_lock module is too old: stop all groups, then load the installed version (modprobe -r paxos_lock paxos; modprobe paxos)");
	*device = lock_device_call(PAXOS_LOCK_SELECT, group);
	if (*device < 0)
		return explain(group, *device);
	code = lock_queue_refresh(group, *device, queue);
	if (code)
		close(*device);
	return code;
}
