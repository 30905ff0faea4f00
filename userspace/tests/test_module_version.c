// SPDX-License-Identifier: GPL-2.0
/* Whether a loaded module is too old, judged from a fake of its version file in sysfs. */
#include <errno.h>
#include <string.h>

#include "paxos/version.h"
#include "../lib/ipc.h"
#include "tap.h"

static const char *unread;	/* of the file; NULL: it does not exist */
static int open_files;

static ssize_t read_version(void *, char *buffer, size_t size)
{
	size = strnlen(unread, size);
	memcpy(buffer, unread, size);
	unread += size;
	return size;
}

static int close_version(void *)
{
	open_files--;
	return 0;
}

FILE *fopen(const char *path, const char *mode)
{
	const cookie_io_functions_t functions = { .read = read_version, .close = close_version };

	if (!unread || strcmp(path, "/sys/module/paxos_lock/version")) {
		errno = ENOENT;
		return NULL;
	}
	open_files++;
	return fopencookie(NULL, mode, functions);
}

int main(void)
{
	static const struct {
		const char *name, *version;
		bool too_old;
	} cases[] = {
		{ "a module before the oldest supported version is too old", "0.6.9\n", true },
		{ "the oldest supported version is not", PAXOS_VERSION_MIN "\n", false },
		{ "nor is the current version", PAXOS_VERSION "\n", false },
		{ "nor is a module that is not loaded", NULL, false },
		{ "nor is one whose version cannot be parsed", "0.1\n", false },
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		unread = cases[i].version;
		tap_ok(ipc_module_too_old("paxos_lock") == cases[i].too_old, cases[i].name);
	}
	tap_ok(!open_files, "the version file is closed again");
	return tap_done();
}
