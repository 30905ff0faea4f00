// SPDX-License-Identifier: GPL-2.0
/* Requests a lock, and decides when to stop waiting for it. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "../../lib/health.h"
#include "../cli/output.h"
#include "../cli/systemd.h"
#include "acquire.h"
#include "keeper.h"
#include "process.h"
#include "../application/table.h"

#define HOLD_FD_MIN 10		/* shell scripts use the lower numbers */
#define RELEASE_WAIT_US 100000
#define REFUTE_WAIT_US 1000000

static int table_full(const struct lock_request *request)
{
	return fail(EXIT_REFUSED,
		    "the lock table of group %s is full: it has room for %u holders and waiters",
		    request->group, PAXOS_LOCK_REQUESTS_MAX);
}

static int table_halted(const struct lock_request *request, int device)
{
	struct lock_queue queue;

	return lock_queue_refresh(request->group, device, &queue) ?:
	       fail(EXIT_UNHEALTHY, "the lock table of group %s has halted", request->group);
}

static int refused(const struct lock_request *request, int device, int error)
{
	const char *why = strerror(error);

	if (error == ENOSPC)
		return table_full(request);
	if (error == ESHUTDOWN)
		return table_halted(request, device);
	if (error == EPERM && request->reset)
		why = "no permission for --reset, which needs CAP_SYS_BOOT";
	else if (error == EACCES)
		why = "no permission to write to cgroup.kill; run as root or in a delegated cgroup";
	return fail(EXIT_REFUSED, "cannot request lock %s: %s", request->name, why);
}

/* This request may have made a challenge, which a live holder refutes within a few commits. */
static void warn_if_abandoned(const struct lock_request *request, int device)
{
	uint64_t end_us = now_us() + REFUTE_WAIT_US;
	const struct paxos_lock_detail *holder;
	struct lock_queue queue;

	while (!lock_queue_read(device, &queue) &&
	       (holder = lock_queue_find(&queue, request->name, 0, 0)) &&
	       holder->entry.flags & PAXOS_LOCK_CHALLENGED) {
		if (now_us() >= end_us) {
			warning("lock %s is held for node %u, which has stopped or failed, and is free within %.0f s",
				request->name, holder->entry.node, lock_eviction_s(&holder->entry));
			return;
		}
		process_poll(&(struct pollfd) { device, POLLIN, 0 }, 1, end_us);
	}
}

/* Like flock(1), this is silent if a host runs the command, because cron mails any output. */
static int conflict(const struct lock_request *request, int device)
{
	warn_if_abandoned(request, device);
	if (request->verbose || settings.json)
		fail(request->conflict_code, "lock %s of group %s is held by another command",
		     request->name, request->group);
	return request->conflict_code;
}

static int unanswered(const struct lock_request *request, const struct lock_queue *queue)
{
	return fail(EXIT_UNHEALTHY,
		    "cannot get lock %s: this node of group %s %s; see paxosctl status %s",
		    request->name, request->group,
		    queue->head.health == PAXOS_LOCK_CURRENT ?
		    "got no answer in time, so it is busy or has no quorum any more" :
		    "has no quorum or is catching up", request->group);
}

static bool is_waiting(const struct paxos_lock_status *status)
{
	return status->state == PAXOS_LOCK_PENDING || status->state == PAXOS_LOCK_QUEUED;
}

static int conclude(const struct lock_request *request, int device,
		    const struct paxos_lock_status *status, uint64_t *token)
{
	switch (status->state) {
	case PAXOS_LOCK_HELD:
		*token = status->token;
		return EXIT_DONE;
	case PAXOS_LOCK_BUSY:
		return conflict(request, device);
	case PAXOS_LOCK_FULL:
		return table_full(request);
	case PAXOS_LOCK_FAILED:
		return table_halted(request, device);
	}
	return fail(EXIT_UNHEALTHY, "lock %s was lost before the command started", request->name);
}

/*
 * The time to wait for another holder is over, but a free lock must be granted however short that
 * time was.  So wait for the group's answer, for at most --timeout or the length of an election.
 */
static int await_answer(const struct lock_request *request, int device, uint64_t *token)
{
	uint64_t began_us = now_us();
	struct lock_queue queue;

	for (;;) {
		int code = lock_queue_refresh(request->group, device, &queue);
		struct paxos_lock_status status = lock_read_status(device);
		int election_ms = MAX(queue.head.lease_min_ms, LOCK_SHORT_LEASE_MS);
		uint64_t end_us = began_us + (settings.timeout_ms ?: election_ms) * 1000ull;

		if (code)
			return code;
		if (!is_waiting(&status))
			return conclude(request, device, &status, token);
		if (request->wait_ms && queue.head.health != PAXOS_LOCK_CURRENT)
			return unanswered(request, &queue);
		if (status.state == PAXOS_LOCK_QUEUED)
			return conflict(request, device);
		if (now_us() >= end_us)
			return unanswered(request, &queue);
		process_poll(&(struct pollfd) { device, POLLIN | POLLPRI, 0 }, 1, end_us);
	}
}

/* What is left of the time to wait, or INT64_MAX. */
static int64_t patience_ms(const struct lock_request *request)
{
	if (request->wait_ms == LOCK_WAIT_FOREVER)
		return INT64_MAX;
	return request->wait_ms - (int64_t)(now_us() - request->began_us) / 1000;
}

/* Returns true if the keeper has sent something or has ended.  A waiter is not a hung service. */
static bool await_event(const struct lock_attempt *attempt, int device, int64_t timeout_ms)
{
	struct pollfd fds[] = { { attempt->keeper, POLLIN, 0 }, { device, POLLPRI, 0 } };
	int64_t feed_ms = systemd_feed_watchdog_ms();

	if (feed_ms >= 0 && feed_ms < timeout_ms)
		timeout_ms = feed_ms;
	poll(fds, 2, timeout_ms == INT64_MAX ? -1 : MIN(timeout_ms, INT_MAX));
	return fds[0].revents;
}

/* Sets *@fit once the keeper lets this host queue.  Even -n waits for the first check. */
static int await_fitness(const struct lock_attempt *attempt, bool *fit)
{
	int message = attempt->keeper < 0 ? KEEPER_FIT : 0;

	while (message != KEEPER_FIT) {
		int64_t left_ms = message ? patience_ms(attempt->request) : INT64_MAX;

		/* The keeper has printed the reason. */
		if (left_ms <= 0)
			return attempt->request->conflict_code;
		if (await_event(attempt, -1, left_ms) &&
		    recv(attempt->keeper, &message, sizeof(message), 0) != sizeof(message))
			return keeper_ended(attempt);
	}
	*fit = true;
	return EXIT_DONE;
}

static int await_grant(const struct lock_attempt *attempt, uint64_t *token)
{
	const struct lock_request *request = attempt->request;

	for (;;) {
		struct paxos_lock_status status = lock_read_status(attempt->device);
		int64_t left_ms = patience_ms(request);

		if (!is_waiting(&status))
			return conclude(request, attempt->device, &status, token);
		if (left_ms <= 0)
			return await_answer(request, attempt->device, token);
		if (await_event(attempt, attempt->device, left_ms))
			return keeper_ended(attempt);
	}
}

/* The node's next write would suspend it.  Overwritten superblocks do not make a write fail. */
static bool fails_next_write(const struct ipc_status *status)
{
	return status->state == PAXOS_STATE_OK && status->reason_code == PAXOS_REASON_DISK_FAILED &&
	       !status->overwritten;
}

static bool peers_have_quorum(const struct ipc_status *status)
{
	unsigned int votes = 0;

	for (unsigned int i = 0; i < status->peers; i++)
		votes += status->peer[i].can_vote;
	return votes >= quorum_need(status);
}

/*
 * The peers would grant the lock to a node that cannot use it, and other hosts with -n would skip
 * the job.  If the peers need this node's vote, no job is saved by refusing, and the disks may work
 * again.  The status is optional, because a unit may forbid netlink.
 */
static int check_disk(const struct lock_request *request)
{
	char problem[IPC_PROBLEM_MAX];
	struct ipc_status status;
	int error;
	struct ipc *ipc = ipc_open(&error, problem);

	if (!ipc)
		return EXIT_DONE;
	error = ipc_status(ipc, request->group, &status);
	ipc_free(ipc);
	if (error || !fails_next_write(&status) || !peers_have_quorum(&status))
		return EXIT_DONE;
	return fail(EXIT_UNHEALTHY,
		    "cannot get lock %s: the disk of this node of group %s has failed; see paxosctl status %s",
		    request->name, request->group, request->group);
}

static void end_hold(const struct lock_request *request, int device)
{
	const struct paxos_lock_detail *holder;
	struct lock_queue queue;

	if (!ioctl(device, PAXOS_LOCK_LINGER, &(uint32_t){ 0 }))
		return;
	if (errno == EPERM) {
		warning("only root can end the hold on lock %s", request->name);
		return;
	}
	if (!request->wait_ms || lock_queue_read(device, &queue))
		return;
	holder = lock_queue_find(&queue, request->name, 0, 0);
	if (holder && (pid_t)holder->pid != getpid())
		warning("this host has no hold on lock %s to end; waiting for node %u",
			request->name, holder->entry.node);
}

int lock_acquire(struct lock_attempt *attempt, uint64_t *token)
{
	const struct lock_request *request = attempt->request;
	struct paxos_lock_acquire acquire = {
		.cgroup = attempt->cgroup.fd,
		.flags = (request->wait_ms ? 0 : PAXOS_LOCK_NONBLOCK) |
			 (request->reset ? PAXOS_LOCK_RESET : 0),
		.lease_ms = request->lease_ms,
		.margin_ms = request->margin_ms,
	};
	int fd, hold, code, device = attempt->device;
	bool fit = false;

	*token = 0;
	code = await_fitness(attempt, &fit);
	if (!fit)
		return code;
	code = request->wait_ms ? EXIT_DONE : check_disk(request);
	if (code)
		return code;
	snprintf(acquire.name, sizeof(acquire.name), "%s", request->name);
	fd = ioctl(device, PAXOS_LOCK_ACQUIRE, &acquire);
	if (fd < 0)
		return refused(request, device, errno);
	if (request->ends_hold)
		end_hold(request, device);
	/* The keeper may be stopped already, so the grant itself must start the deadline. */
	if (lock_is_supervised(request))
		stop_feed(device, lock_feed_ms(request));
	hold = fcntl(fd, F_DUPFD, HOLD_FD_MIN);
	code = hold < 0 ? refused(request, device, errno) : EXIT_DONE;
	close(fd);
	if (code)
		return code;
	code = await_grant(attempt, token);
	if (*token)
		attempt->hold = hold;
	else
		close(hold);
	return code;
}

void lock_await_release(int device, const char *name, uint64_t token)
{
	uint64_t end_us = now_us() + RELEASE_WAIT_US;
	const struct paxos_lock_detail *holder;
	struct lock_queue queue;

	while (!lock_queue_read(device, &queue) && queue.head.health == PAXOS_LOCK_CURRENT &&
	       (holder = lock_queue_find(&queue, name, 0, 0)) && holder->entry.token == token &&
	       now_us() < end_us)
		process_poll(&(struct pollfd) { device, POLLIN, 0 }, 1, end_us);
}
