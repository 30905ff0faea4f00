// SPDX-License-Identifier: GPL-2.0
/*
 * The module API's timers follow the wall clock, so they stop when it is set back.  One timerfd
 * therefore measures the time.  It starts an API timer without a delay, because the server runs
 * those only when it is safe to change the data.  The timerfd repeats until that has happened.
 */
#include <endian.h>
#include <stdlib.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "call.h"
#include "timer.h"

#define REPEAT_NS 100000000
#define LONGEST_MS (1ll << 50)

/* Big-endian, so that the dictionary sorts by the time, and then in the order of starting. */
struct position {
	uint64_t due_us, id;
};

struct timer {
	struct position position;
	timer_callback callback;
	void *user;
};

static struct {
	int fd;
	struct redis_dict *by_time, *by_id;
	uint64_t last_id;
	uint64_t armed_us;	/* when @fd expires; 0 if it is not armed */
	uint64_t dispatcher;	/* the API's timer, or 0 */
	bool dispatching;
} timers = { .fd = -1 };

static void arm(uint64_t due_us)
{
	const struct itimerspec time = {
		.it_value = { due_us / 1000000, due_us % 1000000 * 1000 },
		.it_interval.tv_nsec = REPEAT_NS,
	};

	timers.armed_us = due_us;
	timerfd_settime(timers.fd, TFD_TIMER_ABSTIME, &time, NULL);
}

static struct timer *earliest(void)
{
	struct redis_dict_iterator *iterator = redis.dict_iterate(timers.by_time, "^", NULL, 0);
	void *timer = NULL;

	redis.dict_next(iterator, NULL, &timer);
	redis.dict_iterate_end(iterator);
	return timer;
}

static void discard(struct timer *timer)
{
	redis.dict_delete(timers.by_time, &timer->position, sizeof(timer->position), NULL);
	redis.dict_delete(timers.by_id, &timer->position.id, sizeof(timer->position.id), NULL);
	free(timer);
}

/* A timer that a callback starts waits for the next iteration of the event loop. */
static void dispatch(struct redis_ctx *ctx, void *user)
{
	uint64_t now = now_us(), last_id = timers.last_id;
	struct timer *next;

	timers.dispatcher = 0;
	timers.dispatching = true;
	while ((next = earliest()) && be64toh(next->position.due_us) <= now &&
	       be64toh(next->position.id) <= last_id) {
		struct timer due = *next;

		discard(next);
		due.callback(ctx, due.user);
	}
	timers.dispatching = false;
	arm(next ? be64toh(next->position.due_us) : 0);
}

static void on_expired(int fd, void *user, int mask)
{
	uint64_t count;

	if (read(fd, &count, sizeof(count)) < 0 || timers.dispatching)
		return;
	if (timers.dispatcher)
		redis.stop_timer(call_ctx, timers.dispatcher, NULL);
	timers.dispatcher = redis.create_timer(call_ctx, 0, dispatch, NULL);
}

uint64_t timer_start(long long ms, timer_callback callback, void *user)
{
	uint64_t due_us = now_us() + (ms < LONGEST_MS ? ms : LONGEST_MS) * 1000;
	struct timer *timer = must(malloc(sizeof(*timer)));

	*timer = (struct timer){ { htobe64(due_us), htobe64(++timers.last_id) }, callback, user };
	redis.dict_set(timers.by_time, &timer->position, sizeof(timer->position), timer);
	redis.dict_set(timers.by_id, &timer->position.id, sizeof(timer->position.id), timer);
	if (!timers.dispatching && (!timers.armed_us || due_us < timers.armed_us))
		arm(due_us);
	return timers.last_id;
}

void timer_stop(uint64_t id)
{
	uint64_t key = htobe64(id);
	struct timer *timer = redis.dict_get(timers.by_id, &key, sizeof(key), NULL);

	if (timer)
		discard(timer);
}

void timer_restart(uint64_t *timer, int ms, timer_callback callback)
{
	timer_stop(*timer);
	*timer = timer_start(ms, callback, NULL);
}

const char *timer_open(void)
{
	timers.fd = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
	if (timers.fd < 0 || redis.event_loop_add(timers.fd, REDIS_READABLE, on_expired, NULL))
		return "the server has no free descriptor for a timer: raise maxclients";
	timers.by_time = redis.create_dict(NULL);
	timers.by_id = redis.create_dict(NULL);
	return NULL;
}

void timer_close(void)
{
	if (timers.fd < 0)
		return;
	redis.event_loop_del(timers.fd, REDIS_READABLE);
	close(timers.fd);
	timers.fd = -1;
	if (!timers.by_time)
		return;
	redis.free_dict(NULL, timers.by_time);
	redis.free_dict(NULL, timers.by_id);
}
