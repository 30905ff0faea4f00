// SPDX-License-Identifier: GPL-2.0
/* The values of bench, and the logs to which it may add them. */
#include <stdlib.h>
#include <string.h>

#include "bench/filler.h"
#include "captured.h"
#include "cli/output.h"
#include "log/barrier.h"
#include "tap.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

static const char *only_value;	/* in slot 1 */

int barrier_catch_up(struct ipc *ipc, const char *group, struct ipc_status *status)
{
	status->delivered = !!only_value;
	return EXIT_DONE;
}

int ipc_learn(struct ipc *ipc, const char *group, uint64_t from, uint64_t count,
	      const struct ipc_reader *reader)
{
	const struct ipc_entry entry = {
		.slot = 1, .type = PAXOS_ENTRY_VALUE, .value = only_value,
		.length = strlen(only_value),
	};

	return reader->head(reader->context, &(struct ipc_log) { .first = 1 }) ?:
	       reader->entry(reader->context, &entry);
}

const char *ipc_error_text(struct ipc *ipc, int error)
{
	return strerror(-error);
}

static bool counts_to(size_t size, unsigned int steps, const char *expected)
{
	static char value[PAXOS_VALUE_MAX];

	memset(value, 'x', size);
	filler_first(value, size);
	while (steps--)
		filler_next(value, size);
	return !memcmp(value, expected, size);
}

static void test_values(void)
{
	tap_ok(counts_to(24, 0, "00000000000000000000 ..."), "a number, a space and dots");
	tap_ok(counts_to(24, 109, "00000000000000000109 ..."), "the number counts in decimal");
	tap_ok(counts_to(2, 99, "99") && counts_to(2, 100, "00"), "a short value wraps around");
}

static void test_logs(void)
{
	static const struct {
		const char *name, *value, *device;
		bool locks;
		int code;
	} cases[] = {
		{ "an empty log is accepted", NULL, "/dev/vdb", .code = EXIT_DONE },
		{ "so is filler", "00000000000000000001 ...", "/dev/vdb", .code = EXIT_DONE },
		{ "one with another value is refused", "a", "/dev/vdb", .code = EXIT_REFUSED },
		{ "a lock group is left to the module", "a", "/dev/vdb", .locks = true },
		{ "the sandbox may have any values", "a", "/state/sandbox/sandbox1.img",
		  .code = EXIT_DONE },
		{ "another file of the state directory is not the sandbox", "a", "/state/kv.img",
		  .code = EXIT_REFUSED },
		{ "nor is the same name elsewhere", "a", "/other/sandbox/sandbox1.img",
		  .code = EXIT_REFUSED },
	};
	static struct ipc_status status;

	setenv("PAXOS_STATE_DIR", "/state", 1);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		bool right;
		int code;

		status = (struct ipc_status) { .group = "kv", .first = 1, .locks = cases[i].locks };
		strcpy(status.device, cases[i].device);
		only_value = cases[i].value;
		capture();
		code = filler_check_log(NULL, &status);
		release();
		right = code ? !!strstr(printed, "may be in use") : !*printed;
		tap_ok(code == cases[i].code && right, cases[i].name);
	}
}

int main(void)
{
	test_values();
	test_logs();
	return tap_done();
}
