// SPDX-License-Identifier: GPL-2.0
/*
 * A write can wait in several places in turn, and each has its own timeout: for the first replay,
 * behind other consumers, in the outbox, in the kernel, and for this host to catch up.  This file
 * limits the sum.  redis-py 8 sends a command again after five seconds.
 *
 * A write that is only slow gets no error: because this host's entries are still being applied, or
 * because the server itself has paused for longer than such a client waits.
 */
#include "../log/log.h"
#include "../log/turn.h"
#include "../log/write.h"
#include "../server/clock.h"
#include "../server/timer.h"
#include "../snapshot/guard.h"
#include "consumers.h"
#include "overdue.h"

#define DUE_MS (LOG_TIMEOUT_MS + 500)	/* the kernel may still report that nothing was changed */
#define TOO_LATE_MS 5000
#define STALLED_MS 500

static TAILQ_HEAD(, client) watched = TAILQ_HEAD_INITIALIZER(watched);
static uint64_t timer;
static int64_t progress_ms;

void overdue_note_progress(void)
{
	progress_ms = clock_steady_ms();
}

void overdue_forget(struct client *client)
{
	if (client->arrived_ms)
		TAILQ_REMOVE(&watched, client, watched);
	client->arrived_ms = 0;
}

static void give_up(struct client *client)
{
	const char *why = guard_reason() ?: "this host could not commit in time";

	consumers_refuse_held(why);
	write_refuse_unsent(why);
	if (client == TAILQ_FIRST(&watched))
		client_abandon(client, why);
	turn_has_work();
}

static void check(struct redis_ctx *ctx, void *user)
{
	int64_t now = clock_steady_ms();
	struct client *client;

	while ((client = TAILQ_FIRST(&watched)) && now - client->arrived_ms >= DUE_MS) {
		if (now - client->arrived_ms < TOO_LATE_MS && now - progress_ms >= STALLED_MS)
			give_up(client);
		else
			overdue_forget(client);
	}
	timer = client ? timer_start(client->arrived_ms + DUE_MS - now, check, NULL) : 0;
}

void overdue_watch(struct client *client)
{
	if (!client || !client->blocked || client->waiter || client->arrived_ms)
		return;
	client->arrived_ms = clock_steady_ms();
	TAILQ_INSERT_TAIL(&watched, client, watched);
	timer = timer ?: timer_start(DUE_MS, check, NULL);
}
