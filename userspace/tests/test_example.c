// SPDX-License-Identifier: GPL-2.0
/* sandbox up suggests the counter example only if it can run.  python3 is a fake here. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "captured.h"
#include "sandbox/example.h"
#include "tap.h"

static const char *directory;

static void write_script(const char *path, int status)
{
	FILE *file = fopen(path, "w");

	if (!file || fprintf(file, "#!/bin/sh\nexit %d\n", status) < 0 || fclose(file) ||
	    chmod(path, 0755))
		abort();
}

static bool is_suggested(void)
{
	capture();
	example_suggest(directory, "");
	release();
	return strstr(printed, "/examples/counter.py sandbox1");
}

int main(void)
{
	char template[] = "/tmp/paxos-test-XXXXXX";

	directory = mkdtemp(template);
	if (!directory || chdir(directory) || mkdir("examples", 0700) ||
	    setenv("PATH", directory, 1))
		abort();
	write_script("examples/counter.py", 0);
	tap_ok(!is_suggested(), "the example is not suggested without Python");
	write_script("python3", 1);
	tap_ok(!is_suggested(), "nor if Python cannot import the binding");
	write_script("python3", 0);
	tap_ok(is_suggested(), "it is suggested if everything is installed");
	unlink("examples/counter.py");
	tap_ok(!is_suggested() && strstr(printed, "/programming.md"),
	       "without the example, only the guide is suggested");
	unlink("python3");
	rmdir("examples");
	rmdir(directory);
	return tap_done();
}
