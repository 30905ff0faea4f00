/* SPDX-License-Identifier: GPL-2.0 */
/* A test that includes this header is linked with fake_clock.c, and its sleeps take no time. */
#ifndef PAXOSCTL_TESTS_FAKE_CLOCK_H
#define PAXOSCTL_TESTS_FAKE_CLOCK_H

#include <stdint.h>

extern struct fake_clock {
	uint64_t us;		/* the result of now_us(); a sleep advances it */
	uint64_t step_us;	/* each now_us() also advances it by this much */
	void (*alarm)(void);	/* called once, after the first sleep that reaches @alarm_us */
	uint64_t alarm_us;
} fake_clock;

#endif
