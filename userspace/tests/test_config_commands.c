// SPDX-License-Identifier: GPL-2.0
/* What config new requires about the key, and what config check shows of single-copy. */
#include <unistd.h>

#include "captured.h"
#include "commands.h"
#include "line.h"
#include "tap.h"

static bool gives(const struct command *command, const char *line, int wanted, const char *text)
{
	int code;

	capture();
	code = line_run(command, line);
	release();
	if (code == wanted && strstr(printed, text))
		return true;
	printf("# exit %d, printed: %s\n", code, printed);
	return false;
}

static void test_new(void)
{
	static const struct {
		const char *name, *line;
		int code;
		const char *text;
	} cases[] = {
		{ "a new file names its key", "--key-file /k /d 10.0.0.1:1", EXIT_DONE, "= /k" },
		{ "or has none", "--insecure /d 10.0.0.1:1", EXIT_DONE, "insecure = yes" },
		{ "one of the two must be chosen", "/d 10.0.0.1:1", EXIT_REFUSED, "no key: make" },
		{ "but not both", "--insecure --key-file /k /d 10.0.0.1:1", EXIT_USAGE,
		  "cannot be combined" },
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		tap_ok(gives(&config_new_command, cases[i].line, cases[i].code, cases[i].text),
		       cases[i].name);
}

/* Does config check print @text for a file with @setting? */
static bool shows(const char *setting, const char *line, const char *text)
{
	FILE *file = must(fopen("kv.conf", "w"));

	fprintf(file, "[group]\ndevice = /no/disk\nlisten = 10.0.0.1:1\ninsecure = yes\n%s\n",
		setting);
	fclose(file);
	return gives(&config_check_command, line, EXIT_DONE, text);
}

static void test_check(void)
{
	tap_ok(shows("", "kv.conf", ": ok") && !strstr(printed, "single-copy"),
	       "single-copy is not shown by default");
	tap_ok(shows("single-copy = allow", "kv.conf", "single-copy allow\n"), "but if it is set");
	tap_ok(shows("single-copy = allow", "--json kv.conf", "\"keep_copy\":false") &&
	       shows("single-copy = refuse", "--json kv.conf", "\"keep_copy\":true"),
	       "JSON shows it as keep_copy");
}

int main(void)
{
	char directory[] = "/tmp/paxosctl-config-XXXXXX";

	if (!mkdtemp(directory) || chdir(directory))
		return 1;
	test_new();
	test_check();
	unlink("kv.conf");
	rmdir(directory);
	return tap_done();
}
