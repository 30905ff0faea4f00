// SPDX-License-Identifier: GPL-2.0
/*
 * Runs a health check periodically, and derives a verdict from its results.
 *
 * A check has a cgroup of its own.  That cgroup is outside the lock's, so that a check that is
 * stuck on a dead disk cannot delay the release.  A run that passes may leave processes there, such
 * as a server that it has restarted.  While they live, runs use a child cgroup.  All other
 * processes are killed after their run, and the next run waits for them, so that none pile up.
 */
#include <fcntl.h>
#include <paths.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../lib/clock.h"
#include "cgroup.h"
#include "check.h"
#include "process.h"
#include "request.h"

#define RETRY_US 50000		/* while a run cannot start */

void check_begin(struct check *check, const struct check_options *options, enum check_role role,
		 int cgroup, enum check_verdict verdict)
{
	uint64_t now = now_us();

	if (!options->command[role])
		return;
	mkdirat(cgroup, "run", 0755);
	*check = (struct check) {
		.options = options,
		.command = options->command[role],
		.outer = cgroup,
		.inner = openat(cgroup, "run", O_RDONLY | O_DIRECTORY | O_CLOEXEC),
		.cgroup = cgroup,
		.verdict = verdict,
		.starting_until_us = role == CHECK_HOLDER ? now + options->start_ms * 1000 : 0,
		.failure = "has not passed again yet",
		.run_us = now,
	};
}

static void execute(const struct check *check)
{
	sigset_t none;
	int null;

	/* Fencing does not reach the check's cgroup, so the tun device must not get there. */
	process_close_others(&check->cgroup, 1);
	null = open(_PATH_DEVNULL, O_RDWR | O_CLOEXEC);
	for (int fd = 0; fd <= STDERR_FILENO; fd++)
		dup2(null, fd);
	if (null < 0 || cgroup_move_to(check->cgroup))
		return;
	/* The check may signal its own process group. */
	setpgid(0, 0);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	execl(_PATH_BSHELL, "sh", "-c", check->command, NULL);
}

static void start_run(struct check *check)
{
	pid_t pid = fork();

	if (!pid) {
		execute(check);
		_exit(EXIT_CANNOT_RUN);
	}
	if (pid < 0)
		return;
	check->pid = pid;
	check->pidfd = process_open(pid);
	check->run = RUN_STARTED;
}

static void kill_run(const struct check *check)
{
	/* The child may not have entered the cgroup yet. */
	if (check->pid)
		kill(check->pid, SIGKILL);
	cgroup_kill(check->cgroup);
}

static void end_run(struct check *check, bool passed, uint64_t now)
{
	enum check_verdict result = passed ? CHECK_PASSING : CHECK_FAILING;
	const struct check_options *options = check->options;

	if (passed && check->cgroup == check->outer)
		check->cgroup = check->inner;
	else
		kill_run(check);
	check->run = RUN_NONE;
	check->run_us += options->interval_ms * 1000;
	if (passed)
		check->starting_until_us = 0;
	check->streak = result == check->verdict ? 0 : check->streak + 1;
	if (now < check->starting_until_us ||
	    (check->verdict && check->streak < (passed ? options->passes : options->failures)))
		return;
	check->verdict = result;
	check->streak = 0;
}

/* The shell's own message is discarded with the check's output. */
static const char *explain_status(int code)
{
	if (code == EXIT_NO_COMMAND)
		return " (command not found)";
	return code == EXIT_CANNOT_RUN ? " (command not executable)" : "";
}

static void reap(struct check *check, uint64_t now)
{
	int status;

	if (!check->pid || waitpid(check->pid, &status, WNOHANG) <= 0)
		return;
	close(check->pidfd);
	check->pid = 0;
	if (check->run != RUN_STARTED)
		return;
	if (WIFSIGNALED(status))
		snprintf(check->failure, sizeof(check->failure), "was killed by signal %d",
			 WTERMSIG(status));
	else if (status)
		snprintf(check->failure, sizeof(check->failure), "exited with status %d%s",
			 WEXITSTATUS(status), explain_status(WEXITSTATUS(status)));
	end_run(check, !status, now);
}

static uint64_t timeout_us(const struct check *check)
{
	return check->run_us + check->options->timeout_ms * 1000;
}

void check_serve(struct check *check)
{
	uint64_t now = now_us();

	if (!check->command)
		return;
	reap(check, now);
	if (check->run && now >= timeout_us(check)) {
		snprintf(check->failure, sizeof(check->failure), "did not %s within %g s",
			 check->run == RUN_DUE ? "start" : "finish",
			 check->options->timeout_ms / 1000.0);
		end_run(check, false, now);
	}
	if (!check->run && now >= check->run_us) {
		check->run = RUN_DUE;
		check->run_us = now;
	}
	if (check->run != RUN_DUE || check->pid || !cgroup_await_empty(check->cgroup, 0))
		return;
	if (!cgroup_has_processes(check->outer))
		check->cgroup = check->outer;
	start_run(check);
}

uint64_t check_source(const struct check *check, struct pollfd *fd)
{
	*fd = (struct pollfd) { check->command && check->pid ? check->pidfd : -1, POLLIN, 0 };
	if (!check->command)
		return UINT64_MAX;
	if (!check->run)
		return check->run_us;
	return check->run == RUN_DUE || check->pidfd < 0 ? now_us() + RETRY_US : timeout_us(check);
}

void check_end(struct check *check)
{
	if (check->command && check->pid)
		kill_run(check);
	check->command = NULL;
}
