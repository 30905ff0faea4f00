// SPDX-License-Identifier: LGPL-2.1-only
/*
 * The window is twice the number of entries that the group commits during the latency of a lone
 * entry.  It doubles in each round while distance is the limit.  If a CPU or a link is the limit,
 * more entries would only wait in a queue, so it stays narrow.
 */
#include "window.h"

#define GAIN 2
#define PROBE_US 1000000	/* the least time between two probes */
#define PROBE_ROUNDS 8		/* and the least number of rounds, for each lane */

static uint64_t least(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

void window_reset(struct window *window)
{
	window->lanes = 1;
	window->probing = false;
}

/* One slow sample may be due to a pause of the program, so it takes two to raise the estimate. */
void window_lone(struct window *window, uint64_t now, uint64_t latency_us)
{
	uint64_t previous_us = window->lone_at_us ? window->lone_us : latency_us;

	window->base_us = least(latency_us, previous_us);
	window->probing &= latency_us > 2 * previous_us;
	window->lone_us = latency_us;
	window->lone_at_us = now;
	window->rounds = 0;
}

/* Under a steady load, only a probe can tell a longer route from a longer queue. */
static bool needs_probe(const struct window *window, uint64_t now)
{
	return !window->lone_at_us || (window->rounds >= PROBE_ROUNDS * window->lanes &&
				       now - window->lone_at_us >= PROBE_US);
}

void window_round(struct window *window, uint64_t now, uint64_t latency_us, unsigned int count)
{
	uint64_t entries, lanes;

	window->base_us = least(window->base_us, latency_us);
	entries = GAIN * count * window->base_us / (latency_us ?: 1);
	lanes = (entries + PAXOS_CLIENT_WINDOW - 1) / PAXOS_CLIENT_WINDOW;
	window->lanes = least(lanes ?: 1, WINDOW_LANES_MAX);
	window->rounds++;
	window->probing = needs_probe(window, now);
}
