// SPDX-License-Identifier: GPL-2.0
/* The values of bench, and the logs to which it may add them. */
#include <stdlib.h>
#include <string.h>

#include "../lib/filler.h"
#include "bench/filler.h"
#include "captured.h"
#include "cli/output.h"
#include "fake_node.h"
#include "tap.h"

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
	tap_ok(counts_to(3, 99, "99 ") && counts_to(3, 100, "00 "), "a short value wraps around");
	tap_ok(counts_to(1, 1, " "), "the shortest value is only the space");
}

static void test_recognition(void)
{
	static const struct {
		const char *name, *value;
		size_t size;
		bool filler;
	} cases[] = {
		{ "a number, a space and dots are filler", "0189 ...", 8, true },
		{ "the dots may be cut off", "00000000000000000009 ", 21, true },
		{ "dots after the value's end are not read", "1 ...", 3, true },
		{ "a space alone is filler", " ", 1, true },
		{ "a number alone is not", "09", 2, false },
		{ "a space after the value's end is not read", "12 ", 2, false },
		{ "an empty value is not filler", " ", 0, false },
		{ "nor is a number of 21 digits", "000000000000000000001 ", 22, false },
		{ "nor is a word", "abc", 3, false },
		{ "nor are the characters before the digits", "// ", 3, false },
		{ "nor are dots without a number", " ...", 4, false },
		{ "nor are dots without the space", "1...", 4, false },
		{ "nor is a number with other text", "1 ..a", 5, false },
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		tap_ok(is_filler(cases[i].value, cases[i].size) == cases[i].filler, cases[i].name);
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
		status.delivered = !!cases[i].value;
		fake.status = status;
		fake.log.first = 1;
		fake.entry = (struct ipc_entry) {
			.slot = status.delivered, .type = PAXOS_ENTRY_VALUE,
			.value = cases[i].value, .length = strlen(cases[i].value ?: ""),
		};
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
	test_recognition();
	test_logs();
	return tap_done();
}
