// SPDX-License-Identifier: GPL-2.0
/*
 * A turn of the event loop, and what is done at its end.
 *
 * Clients that were just woken have their next command run after that end, before the loop sleeps:
 * then it has to turn once more.
 */
#include "write.h"
#include "read.h"
#include "turn.h"
#include "../clients/consumers.h"
#include "../clients/input.h"
#include "../clients/state.h"
#include "../clients/waiting.h"

static bool awake, again;

static void flush(void)
{
	waiting_flush();
	consumers_flush();
	write_flush();
	read_flush();
}

static void turn_again(void *user)
{
	again = false;
	/* In a slow script or while loading, leave it to the end of the outer iteration. */
	if (state_now() == STATE_NORMAL)
		flush();
}

void turn_has_work(void)
{
	if (awake || again)
		return;
	again = true;
	redis.event_loop_one_shot(turn_again, NULL);
}

static void on_loop(struct redis_ctx *ctx, struct redis_event event, uint64_t sub, void *data)
{
	awake = sub == REDIS_LOOP_AFTER_SLEEP;
	if (awake)
		input_after_poll();
	else
		flush();
}

void turn_open(struct redis_ctx *ctx)
{
	redis.subscribe_event(ctx, (struct redis_event){ REDIS_EVENT_LOOP, 1 }, on_loop);
}
