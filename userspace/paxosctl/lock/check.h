/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_CHECK_H
#define PAXOSCTL_LOCK_CHECK_H

#include <poll.h>
#include <stdint.h>
#include <sys/types.h>

enum check_role {
	CHECK_HOST,		/* --check */
	CHECK_HOLDER,		/* --check-holder */
	CHECK_ROLES,
};

struct check_options {
	const char *command[CHECK_ROLES];	/* NULL: none */
	int64_t interval_ms, timeout_ms;
	int64_t start_ms;			/* time for CHECK_HOLDER to pass once */
	unsigned int failures, passes;		/* results in a row that change the verdict */
};

enum check_verdict {
	CHECK_UNKNOWN,		/* the first result decides */
	CHECK_PASSING,
	CHECK_FAILING,
};

/* One health check.  A zeroed one does nothing. */
struct check {
	const struct check_options *options;
	const char *command;
	int outer, inner;		/* the check's cgroup, and its child */
	int cgroup;			/* the one of them that the run uses */
	enum check_verdict verdict;
	unsigned int streak;		/* results in a row that contradict the verdict */
	uint64_t starting_until_us;	/* failures do not count yet; 0 after a pass */
	char failure[64];		/* the last one, such as "exited with status 1" */

	enum { RUN_NONE, RUN_DUE, RUN_STARTED } run;
	uint64_t run_us;		/* when the run became due; with RUN_NONE, the next one */
	pid_t pid;			/* 0: none; may remain from a run that timed out */
	int pidfd;
};

/* The caller must not ignore SIGCHLD.  @cgroup is used by this check alone. */
void check_begin(struct check *check, const struct check_options *options, enum check_role role,
		 int cgroup, enum check_verdict verdict);
/* Call when the descriptor or the time of check_source() is due.  It never blocks. */
void check_serve(struct check *check);
uint64_t check_source(const struct check *check, struct pollfd *fd);
/* Kills a run that is in progress, and starts no more.  The verdict stays. */
void check_end(struct check *check);

#endif
