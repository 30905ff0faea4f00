// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl lock: runs a command under a cluster-wide lock.
 *
 * The process that will become the command enters a new cgroup, requests the lock and waits for it,
 * so that only exec remains to be done after the grant.  Its parent, the wrapper, stays outside the
 * cgroup and has no part in holding the lock.  It forwards signals, reports fencing and cleans up.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "../cli/output.h"
#include "../cli/text.h"
#include "../commands.h"
#include "acquire.h"
#include "keeper.h"
#include "relay.h"
#include "table.h"

#define TOKEN_VARIABLE "PAXOS_LOCK_TOKEN="
#define EXIT_WAIT_MS 1000	/* for processes that are already exiting */

struct run {
	struct lock_request request;
	struct lock_cgroup cgroup;
	int device;
	char cluster[UUID_TEXT_MAX];
};

static int execute(const struct run *run, int keeper)
{
	static char variable[sizeof(TOKEN_VARIABLE) + 20] = TOKEN_VARIABLE;
	const struct lock_request *request = &run->request;
	uint64_t token, began_us = now_us();
	int code;

	if (setenv("PAXOS_CLUSTER", run->cluster, true) || putenv(variable))
		return lock_cannot_run(request, errno);
	code = lock_acquire(request, run->device, run->cgroup.fd, &token);
	if (!token)
		return code;
	code = keeper_activate(request, keeper) ?: lock_context_enter(&request->context);
	if (code)
		return code;
	snprintf(variable, sizeof(variable), TOKEN_VARIABLE "%" PRIu64, token);
	if (request->verbose)
		fprintf(stderr, "paxosctl: got lock %s with token %" PRIu64 " after %.6f s\n",
			request->name, token, (now_us() - began_us) / 1e6);
	/* From here on the command is independent of the wrapper. */
	if (!request->no_fork)
		prctl(PR_SET_PDEATHSIG, 0);
	execvp(request->program, request->argv);
	return lock_cannot_run(request, errno);
}

/* Returns only if the command was not started. */
static int become_command(const struct run *run)
{
	const struct lock_cgroup *cgroup = &run->cgroup;
	int keeper = -1;
	int code = lock_cgroup_enter(cgroup, cgroup->fd) ?:
		   keeper_start(&run->request, cgroup, &keeper);

	if (!code && run->request.addresses.count)
		code = lock_cgroup_enter(cgroup, cgroup->command);
	if (!code)
		code = execute(run, keeper);
	if (keeper >= 0)
		close(keeper);
	return code;
}

/* @code is the command's exit status.  It may have ended by itself before the lock was lost. */
static int report_fencing(const struct lock_request *request,
			  const struct paxos_lock_status *status, int code)
{
	const char *outcome = code == EXIT_SIGNAL + SIGKILL ? ", so the command was killed" : "";

	if (status->flags & PAXOS_LOCK_ESCAPED)
		return fail(EXIT_SIGNAL + SIGKILL,
			    "lost lock %s of group %s: a process left its cgroup%s (fenced); for su, sudo or systemd-run --scope, take the lock as root",
			    request->name, request->group, outcome);
	return fail(EXIT_SIGNAL + SIGKILL,
		    "lost lock %s of group %s: its lease could not be renewed%s (fenced)",
		    request->name, request->group, outcome);
}

/* Waiting for the release lets the caller's next command, on any node, find the lock free. */
static int finish(struct run *run, int code)
{
	const struct lock_request *request = &run->request;
	struct paxos_lock_status status = { 0 };
	bool fenced, lingers;

	ioctl(run->device, PAXOS_LOCK_STATUS, &status);
	fenced = status.state == PAXOS_LOCK_FENCED;
	if (fenced)
		code = report_fencing(request, &status, code);
	lingers = !fenced && status.token &&
		  (request->min_hold_ms || cgroup_has_processes(run->cgroup.command));
	if (!lingers && cgroup_await_empty(run->cgroup.fd, EXIT_WAIT_MS) && status.token)
		lock_await_release(run->device, status.token);
	lock_cgroup_remove(&run->cgroup);
	return code;
}

static int run_in_place(struct run *run)
{
	int code = lock_cgroup_create(&run->cgroup, run->request.addresses.count);

	if (code)
		return code;
	code = become_command(run);
	lock_cgroup_leave(&run->cgroup);
	return finish(run, code);
}

static int run_as_child(struct run *run, struct relay *relay)
{
	int code = lock_cgroup_create(&run->cgroup, run->request.addresses.count);
	pid_t child, wrapper = getpid();

	if (code)
		return code;
	child = fork();
	if (!child) {
		/* A request whose wrapper was killed must not start its command later. */
		if (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != wrapper)
			_exit(EXIT_REFUSED);
		relay_end(relay);
		_exit(become_command(run));
	}
	code = child < 0 ? fail(EXIT_REFUSED, "cannot fork: %s", strerror(errno)) :
			   relay_wait(relay, child);
	return finish(run, code);
}

static int run_wrapped(struct run *run)
{
	struct relay relay;
	int code;

	relay_begin(&relay);
	code = run_as_child(run, &relay);
	relay_end(&relay);
	return code;
}

int lock_run(const struct args *args)
{
	struct lock_table table;
	struct run run;
	int code = lock_parse(args, &run.request) ?: lock_find_program(&run.request) ?:
		   lock_table_open(run.request.group, &run.device, &table);

	if (code)
		return code;
	text_uuid(table.head.cluster, run.cluster);
	code = lock_choose_lease(&run.request, table.head.lease_min_ms) ?:
	       lock_context_prepare(&run.request.context);
	if (!code)
		code = run.request.no_fork ? run_in_place(&run) : run_wrapped(&run);
	lock_context_free(&run.request.context);
	close(run.device);
	return code;
}
