// SPDX-License-Identifier: GPL-2.0
/* Reading the first line of a file. */
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "cli/file.h"
#include "tap.h"

static int open_descriptors(void)
{
	int count = 0;

	for (int fd = 0; fd < 256; fd++)
		count += fcntl(fd, F_GETFD) >= 0;
	return count;
}

/* @expected is NULL if the file has no line. */
static bool reads(const char *contents, const char *expected)
{
	int fd = memfd_create("lines", 0);
	char path[32], line[8] = "";
	bool found;

	dprintf(fd, "%s", contents);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	found = file_read_line(path, line, sizeof(line));
	close(fd);
	return expected ? found && !strcmp(line, expected) : !found;
}

int main(void)
{
	int before = open_descriptors();
	char line[8];

	tap_ok(reads("one\ntwo\n", "one"), "the first line is read without its newline");
	tap_ok(reads("one", "one"), "it needs no newline");
	tap_ok(reads("0123456789\n", "0123456"), "a long line is cut to the buffer");
	tap_ok(reads("", NULL), "an empty file has no line");
	tap_ok(!file_read_line("", line, sizeof(line)), "nor has a missing file");
	tap_ok(open_descriptors() == before, "no descriptor stays open");
	return tap_done();
}
