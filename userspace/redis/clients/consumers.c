// SPDX-License-Identifier: GPL-2.0
/*
 * A consuming operation, such as a pop, returns data that it removes, so the data is lost with the
 * reply.  A proposal cannot be withdrawn.  A consumer that loses its connection during an outage
 * reconnects and asks again, and each of those requests would take a job once the quorum returns.
 *
 * Nothing identifies a consumer across connections.  So after any connection has ended with such
 * an operation in flight, no other is proposed until all have ended and the host is healthy.  On a
 * healthy host, that takes one commit.
 */
#include <stdatomic.h>
#include <stdlib.h>

#include "../failover/health.h"
#include "../log/write.h"
#include "../server/call.h"
#include "../server/host.h"
#include "consumers.h"
#include "input.h"
#include "overdue.h"
#include "waiting.h"

struct held {
	struct held *next;
	struct client *client;
	struct bytes operation;
};

static struct {
	atomic_bool hangup;	/* since the last is_holding() */
	bool holding;
	unsigned int in_flight;
	struct held *first, **end;
} consumers = { .end = &consumers.first };

void consumers_note_hangup(void)
{
	consumers.hangup = true;
}

static bool is_holding(void)
{
	bool hangup = consumers.hangup && atomic_exchange(&consumers.hangup, false);

	if (consumers.in_flight)
		consumers.holding |= hangup;
	else if (!health_prefers_others())
		consumers.holding = false;
	return consumers.holding;
}

static void on_disconnect(struct redis_ctx *ctx, struct redis_blocked *blocked)
{
	consumers_note_hangup();
}

static void propose(struct client *client, struct bytes *operation)
{
	if (client->waiter && waiting_refuse_if_revoked(client)) {
		bytes_free(operation);
		return;
	}
	consumers.in_flight += !client->consuming;
	client->consuming = true;
	/* waiting.c has its own callback. */
	if (!client->waiter)
		redis.on_disconnect(client->blocked, on_disconnect);
	write_add(client, operation);
}

static void append(struct held *held)
{
	held->next = NULL;
	*consumers.end = held;
	consumers.end = &held->next;
}

static void hold(struct client *client, struct bytes *operation)
{
	struct held *held = must(malloc(sizeof(*held)));

	*held = (struct held){ .client = client, .operation = *operation };
	*operation = (struct bytes){ 0 };
	append(held);
	overdue_watch(client);
	/* A blocking command ends with its connection, so the server must notice that. */
	if (client->waiter)
		input_resume(client->id);
}

void consumers_submit(struct client *client, struct bytes *operation, bool consumes)
{
	if (!consumes)
		write_add(client, operation);
	else if (!client->consuming && (is_holding() || consumers.first))
		hold(client, operation);
	else
		propose(client, operation);
}

void consumers_done(struct client *client)
{
	if (!client->consuming)
		return;
	/* A hangup counts only while an operation is in flight. */
	is_holding();
	client->consuming = false;
	consumers.in_flight--;
}

/*
 * A blocking command stays until failover/disconnect.c closes its connection.  Any other command
 * must run even after the end of its stream, so it cannot stay during an outage.
 */
static bool release(struct held *held, bool holding, const char *refusal)
{
	struct client *client = held->client;

	if (client->gone)
		client_answer_null_array(client);
	else if (!holding)
		propose(client, &held->operation);
	else if (!client->waiter && refusal)
		client_refuse(client, formatted("TRYAGAIN nothing was changed: %s", refusal));
	else
		return false;
	bytes_free(&held->operation);
	free(held);
	return true;
}

static void release_all(bool holding, const char *refusal)
{
	struct held *held = consumers.first, *next;

	consumers.first = NULL;
	consumers.end = &consumers.first;
	for (; held; held = next) {
		next = held->next;
		if (!release(held, holding, refusal))
			append(held);
	}
}

void consumers_refuse_held(const char *why)
{
	release_all(true, why);
}

void consumers_flush(void)
{
	bool holding = is_holding();

	if (consumers.first)
		release_all(holding, health_prefers_others() ? "this host is unhealthy" : NULL);
}
