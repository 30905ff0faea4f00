// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Decides which handle runs, and when time passes.
 *
 * The model answers a request at once.  A handle that waits for more than that gives the others
 * turns, as if each had a server's event loop.  Otherwise they may lag, so that a test notices a
 * missing paxos_read().  The clock is the real one, but it skips ahead when a request waits only
 * for one of the library's timers.
 */
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "../clock.h"
#include "../log/state.h"
#include "backend.h"

#define LAG_SLOTS 16		/* far fewer than a trim leaves in the journal */
#define SETTLE_US (60 * SECOND)

enum pass {
	PASS_IDLE,		/* no handle has work */
	PASS_BLOCKED,		/* only other threads can continue */
	PASS_PROGRESS,
};

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed;
static uint64_t skipped_us, rounds, passes;

static __thread unsigned int depth;		/* of the lock */
static __thread struct member *running;
static __thread struct member *offered;		/* it has a turn in another handle's call */

static uint64_t real_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * SECOND + now.tv_nsec / 1000;
}

uint64_t now_us(void)
{
	return real_us() + skipped_us;
}

static struct timespec to_timespec(uint64_t us)
{
	return (struct timespec){ us / SECOND, us % SECOND * 1000 };
}

/* The session's timer is absolute, and a time of 0 would disarm it. */
int schedule_timer(int fd, int flags, const struct itimerspec *time, struct itimerspec *old)
{
	uint64_t at = time->it_value.tv_sec * SECOND + time->it_value.tv_nsec / 1000;
	const struct itimerspec real = {
		.it_value = to_timespec(at > skipped_us ? at - skipped_us : 1),
	};

	return timerfd_settime(fd, flags, &real, old);
}

static void free_trimmed_values(void)
{
	uint64_t trim = UINT64_MAX;

	for (struct node *node = group.node; is_node(node); node++)
		trim = smaller(trim, node->trim);
	while (backend->freed < trim) {
		free(group.log[++backend->freed].value);
		group.log[backend->freed].value = NULL;
	}
}

static void advance_model(void)
{
	if (!backend_usable())
		return;
	time_us = now_us();
	/* The second step lets the nodes act on what the first has delivered. */
	group_advance(0);
	group_advance(0);
	if (!running)
		free_trimmed_values();
}

void embedder_wait(void)
{
	skipped_us += MS;
	advance_model();
}

/* Also runs in a forked child, where the other threads do not exist. */
static void reset_lock(void)
{
	pthread_condattr_t attributes;

	pthread_condattr_init(&attributes);
	pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
	pthread_cond_init(&changed, &attributes);
	pthread_condattr_destroy(&attributes);
	if (!depth)
		pthread_mutex_init(&mutex, NULL);
}

static void __attribute__((constructor)) init_lock(void)
{
	reset_lock();
	pthread_atfork(NULL, NULL, reset_lock);
}

void backend_lock(void)
{
	if (!depth++)
		pthread_mutex_lock(&mutex);
	time_us = now_us();
}

int backend_unlock(int result)
{
	if (--depth)
		return result;
	advance_model();
	pthread_cond_broadcast(&changed);
	pthread_mutex_unlock(&mutex);
	return result;
}

/* Other threads may change everything meanwhile, and even destroy the group. */
static void sleep_until(uint64_t until_us)
{
	const struct timespec until = to_timespec(until_us - skipped_us);

	pthread_cond_timedwait(&changed, &mutex, &until);
}

struct member *member_running(void)
{
	return running;
}

bool member_offered(const struct member *member)
{
	return member == offered;
}

static uint64_t due_us(const struct paxos *paxos)
{
	const struct session *session = paxos->session;

	return smaller(session->tick_us, session->solo.check_us ?: UINT64_MAX);
}

static bool has_work(const struct member *member)
{
	const struct paxos *paxos = member->paxos;

	if (paxos->fatal)
		return paxos->pending;
	return paxos->session->woken || link_readable(paxos->session->link) ||
	       now_us() >= due_us(paxos);
}

/* The program works on a snapshot in real time, so the clock must not skip. */
static bool works_in_background(const struct paxos *paxos)
{
	return !paxos->fatal &&
	       (paxos->save.phase == SAVE_WRITING || paxos->restore.phase == RESTORE_RUNNING);
}

static void skip_to_next_timer(void)
{
	uint64_t now = now_us(), next = now + SESSION_TICK_MS * MS;

	for_each_member()
		if (!member->paxos->fatal)
			next = smaller(next, due_us(member->paxos));
	skipped_us += larger(next, now) - now;
	/* Their timers are now late, and are set again in the next round. */
	for_each_member()
		session_wake(member->paxos->session);
}

/* A turn may open and close handles, so each search starts from the beginning. */
static struct member *next_in_pass(uint64_t pass)
{
	for_each_member() {
		if (member->pass < pass) {
			member->pass = pass;
			return member;
		}
	}
	return NULL;
}

static void give_turn(struct member *member)
{
	struct member *outer = offered;

	offered = member;
	if (backend->process)
		backend->process(member->options.user);
	else
		real_process(member->paxos, 0);
	offered = outer;
}

/* Offers a turn to each handle that has work and is not in use. */
static enum pass run_pass(void)
{
	uint64_t pass = ++passes, before = rounds;
	bool blocked = false;
	struct member *member;

	while ((member = next_in_pass(pass))) {
		blocked |= works_in_background(member->paxos);
		if (!has_work(member))
			continue;
		blocked = true;
		if (member->busy)
			pthread_cond_broadcast(&changed);
		else
			give_turn(member);
	}
	return rounds != before ? PASS_PROGRESS : blocked ? PASS_BLOCKED : PASS_IDLE;
}

static bool is_recovering(const struct paxos *paxos)
{
	return paxos->options.apply && !machine_serves(paxos);
}

/* Without a quorum the timeout takes real time, in which the test may start a node. */
static void await_work(struct member *member, uint64_t until_us)
{
	struct paxos *paxos = member->paxos;

	for (;;) {
		enum pass pass;

		advance_model();
		if (paxos->fatal || has_work(member))
			return;
		if (!paxos->pending && !is_recovering(paxos) && now_us() >= until_us)
			return;
		pass = run_pass();
		if (pass == PASS_PROGRESS || has_work(member))
			continue;
		if (pass == PASS_IDLE && paxos->pending && node_has_quorum(member->node))
			skip_to_next_timer();
		else if (now_us() < until_us)
			sleep_until(smaller(until_us, larger(due_us(paxos), now_us() + MS)));
		else
			return;
	}
}

static void run_round(struct member *member)
{
	struct member *outer = running;

	running = member;
	member_prepare(member);
	machine_process(member->paxos, 0);
	running = outer;
	rounds++;
	advance_model();
	pthread_cond_broadcast(&changed);
}

static void take_turn(struct member *member)
{
	struct paxos *paxos = member->paxos;

	paxos->outcome = 0;
	run_round(member);
	if (paxos->outcome && member->missed != -ETIMEDOUT) {
		member->missed = paxos->outcome;
		memcpy(member->missed_text, paxos->outcome_text, sizeof(member->missed_text));
	}
}

static bool any_lags(void)
{
	for_each_member()
		if (!member->busy && member->options.apply && !member->paxos->fatal &&
		    member->paxos->replica.applied + LAG_SLOTS < member->node->delivered)
			return true;
	return false;
}

/* Replaces machine_process() in paxos_process() and paxos_wait(). */
void schedule_process(struct paxos *paxos, int timeout_ms)
{
	struct member *member = member_of(paxos);

	if (!member) {
		/* The handle has failed to open. */
		machine_process(paxos, 0);
		return;
	}
	member->busy = true;
	if (member == offered) {
		take_turn(member);
	} else {
		uint64_t until_us = timeout_ms < 0 ? UINT64_MAX : now_us() + timeout_ms * MS;

		if (timeout_ms)
			await_work(member, until_us);
		run_round(member);
		if (any_lags())
			run_pass();
		/* An event loop calls again only when the descriptor is readable. */
		await_work(member, 0);
	}
	member->busy = false;
}

static struct member *find_unsettled(void)
{
	for_each_member() {
		const struct paxos *paxos = member->paxos;

		if (!paxos->fatal && node_active(member->node) &&
		    (member->job || paxos->pending || paxos->save.phase != SAVE_IDLE ||
		     is_recovering(paxos) ||
		     (paxos->options.apply && paxos->replica.applied < group.chosen)))
			return member;
	}
	return NULL;
}

static int refuse_unsettled(const struct member *member)
{
	char why[MACHINE_TEXT_MAX];

	if (works_in_background(member->paxos))
		snprintf(why, sizeof(why), "the program has not finished with a snapshot");
	else if (machine_ready(member->paxos, why, sizeof(why)))
		snprintf(why, sizeof(why), "it is still busy");
	return backend_refuse(-ETIMEDOUT, "the handle on node %u does not catch up: %s",
			      member->node->id, why);
}

int schedule_settle(void)
{
	const struct paxos_test *test = backend;
	uint64_t end_us = now_us() + SETTLE_US, submitted = test->submitted;
	struct member *member;

	for (;;) {
		unsigned int voters = 0;
		enum pass pass;

		if (backend != test || test->submitted != submitted)
			return backend_refuse(-EAGAIN, "another thread is still using the group");
		advance_model();
		for (struct node *node = group.node; is_node(node); node++)
			voters += node_active(node);
		if (voters <= group.nodes / 2)
			return backend_refuse(-EHOSTUNREACH, "no quorum: %u of %u nodes are running",
					      voters, group.nodes);
		member = find_unsettled();
		if (!member)
			return 0;
		if (now_us() >= end_us)
			return refuse_unsettled(member);
		pass = run_pass();
		if (pass == PASS_IDLE)
			skip_to_next_timer();
		else if (pass == PASS_BLOCKED)
			sleep_until(now_us() + MS);
	}
}
