// SPDX-License-Identifier: GPL-2.0
/*
 * The example program that sandbox up suggests.  The example, Python, the binding and libpaxos are
 * installed separately from this tool, so any of them may be missing.  This file has no state.
 */
#include <fcntl.h>
#include <limits.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../cli/output.h"
#include "../cli/text.h"
#include "example.h"

static bool has_python_binding(void)
{
	/* This runs as root, so the current directory is removed from the search path. */
	static char *const argv[] = {
		"python3", "-Bc", "import sys; sys.path = [p for p in sys.path if p]; import paxos",
		NULL
	};
	posix_spawn_file_actions_t actions;
	int status, error;
	pid_t child;

	if (posix_spawn_file_actions_init(&actions))
		return false;
	error = posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
	if (!error)
		error = posix_spawnp(&child, argv[0], &actions, NULL, argv, environ);
	posix_spawn_file_actions_destroy(&actions);
	return !error && waitpid(child, &status, 0) == child && !status;
}

void example_suggest(const char *documents, const char *sudo)
{
	char example[PATH_MAX], quoted[SHELL_TEXT_MAX];

	puts("Replicate your own program, in C or Python:");
	output_line("  see %s/%s", documents, "programming.md");
	snprintf(example, sizeof(example), "%s/examples/counter.py", documents);
	if (access(example, R_OK) || !has_python_binding())
		return;
	puts("Run its example, a replicated counter:");
	output_line("  %spython3 %s sandbox1 counter1", sudo, text_shell(example, quoted));
}
