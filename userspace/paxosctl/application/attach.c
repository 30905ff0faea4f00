// SPDX-License-Identifier: GPL-2.0
/* Attaches lock groups to paxos_lock.ko, and detaches them. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../cli/modprobe.h"
#include "../cli/output.h"
#include "attach.h"
#include "table.h"

#define DETACH_RETRY_MS 100

static int call(unsigned long request, const char *group)
{
	int device = lock_device_call(request, group);

	return device < 0 ? device : close(device);
}

bool lock_is_detached(const char *group)
{
	return call(PAXOS_LOCK_SELECT, group) == -ENXIO;
}

int lock_load_module(void)
{
	if (access(PAXOS_LOCK_DEVICE, F_OK))
		try_modprobe("paxos_lock");
	if (!access(PAXOS_LOCK_DEVICE, F_OK))
		return EXIT_DONE;
	if (lock_check_kernel())
		return EXIT_NO_MODULE;
	return fail(EXIT_NO_MODULE,
		    "a lock group needs the paxos_lock kernel module, but %s is missing: run modprobe paxos_lock as root and see dmesg",
		    PAXOS_LOCK_DEVICE);
}

int lock_attach(const char *group)
{
	int error, code = lock_load_module();

	if (code)
		return code;
	error = call(PAXOS_LOCK_ATTACH, group);
	if (!error)
		return EXIT_DONE;
	return fail(ipc_exit_status(error), "cannot attach group %s to paxos_lock: %s", group,
		    error == -EBUSY ? "another kernel module is using the group" :
		    strerror(-error));
}

/* A holder that does not prevent a detach has no process left, so only --min-hold keeps it. */
static int detach(const char *group)
{
	int device = lock_device_call(PAXOS_LOCK_SELECT, group), error;
	struct lock_queue queue = { 0 };

	if (device >= 0) {
		lock_queue_read(device, &queue);
		close(device);
	}
	error = call(PAXOS_LOCK_DETACH, group);
	for (const struct paxos_lock_detail *row = queue.row;
	     !error && row < lock_queue_end(&queue); row++)
		if (row->left_ms)
			warning("because of --min-hold, lock %s stays held until the group has had a quorum for %.0f s after this stop",
				row->entry.name, lock_eviction_s(&row->entry));
	return error;
}

int lock_detach(const char *group, bool *done)
{
	uint64_t end_us = now_us() + settings.timeout_ms * 1000ull;
	int error;

	if (lock_is_detached(group))
		return EXIT_DONE;
	while ((error = detach(group)) == -EBUSY && now_us() < end_us)
		usleep(DETACH_RETRY_MS * 1000);
	if (error == -EBUSY)
		return fail(EXIT_REFUSED,
			    "group %s is in use: commands on this node hold or wait for its locks; stop them first (see paxosctl locks %s); if one with --min-hold has ended, wait until its process paxos-keeper exits, or end the hold with paxosctl lock --min-hold 0 %s NAME -- true",
			    group, group, group);
	if (error)
		return fail(ipc_exit_status(error), "cannot detach group %s from paxos_lock: %s",
			    group, strerror(-error));
	*done = true;
	return EXIT_DONE;
}
