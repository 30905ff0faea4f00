// SPDX-License-Identifier: LGPL-2.1-only
/* The monotonic clock. */
#include <time.h>

#include "clock.h"

uint64_t now_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000ull + now.tv_nsec / 1000;
}
