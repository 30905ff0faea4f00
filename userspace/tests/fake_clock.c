// SPDX-License-Identifier: GPL-2.0
/* The tool's monotonic clock, and each call with which the tool sleeps. */
#include <poll.h>
#include <time.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "fake_clock.h"

struct fake_clock fake_clock;

uint64_t now_us(void)
{
	return fake_clock.us += fake_clock.step_us;
}

static int advance(uint64_t us)
{
	void (*handler)(void) = fake_clock.alarm;

	fake_clock.us += us;
	if (handler && fake_clock.us >= fake_clock.alarm_us) {
		fake_clock.alarm = NULL;
		handler();
	}
	return 0;
}

unsigned int sleep(unsigned int seconds)
{
	return advance(seconds * 1000000ull);
}

int usleep(useconds_t us)
{
	return advance(us);
}

int nanosleep(const struct timespec *pause, struct timespec *)
{
	return advance(pause->tv_sec * 1000000ull + pause->tv_nsec / 1000);
}

/* Only a poll() without descriptors is a sleep.  glibc's declaration marks @fds as write-only. */
int fake_clock_poll(struct pollfd *fds, nfds_t count, int ms) __asm__("poll");
int fake_clock_poll(struct pollfd *fds, nfds_t count, int ms)
{
	const struct timespec limit = { ms / 1000, ms % 1000 * 1000000l };

	return count ? ppoll(fds, count, ms < 0 ? NULL : &limit, NULL) : advance(ms * 1000ull);
}
