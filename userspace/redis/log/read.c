// SPDX-License-Identifier: GPL-2.0
/*
 * Reads wait for a barrier, then for its slot to be executed here, and then for the expiry of any
 * overdue keys that they would see.
 */
#include <stdio.h>
#include <stdlib.h>

#include "../server/host.h"
#include "../clients/access.h"
#include "../clients/denial.h"
#include "../snapshot/away.h"
#include "../snapshot/guard.h"
#include "../server/call.h"
#include "../clients/command.h"
#include "../clients/transaction.h"
#include "../expiry/expiry.h"
#include "../expiry/tracker.h"
#include "../server/clock.h"
#include "../server/timer.h"
#include "log.h"
#include "read.h"
#include "run.h"
#include "series.h"
#include "turn.h"

bool read_local;

struct read {
	struct client *client;		/* NULL if it was refused during its barrier */
	struct redis_string **argv;	/* NULL for a transaction */
	int argc;
	struct bytes rules;	/* of who asks, if it is a script */
	uint64_t slot;		/* to be executed before; once it is granted */
	int64_t began_ms;
	uint64_t ticket;	/* of the expiry that it waits for */
	struct read *next;
};

struct queue {
	struct read *first;
	struct read **end;
};

/* Each read goes from one to the next. */
static struct queue fresh = { .end = &fresh.first };	/* wait for the next barrier */
static struct queue asked = { .end = &asked.first };	/* for the one under way */
static struct queue granted = { .end = &granted.first };	/* for a slot */
static struct queue held = { .end = &held.first };	/* for an expiry */

static void push(struct queue *queue, struct read *read)
{
	read->next = NULL;
	*queue->end = read;
	queue->end = &read->next;
}

static struct read *pop(struct queue *queue)
{
	struct read *read = queue->first;

	queue->first = read->next;
	if (!queue->first)
		queue->end = &queue->first;
	return read;
}

static void move(struct queue *from, struct queue *to)
{
	if (!from->first)
		return;
	*to->end = from->first;
	to->end = from->end;
	from->first = NULL;
	from->end = &from->first;
}

static struct read *start_read(struct client *client)
{
	struct read *read = must(calloc(1, sizeof(*read)));

	read->client = client;
	read->began_ms = clock_steady_ms();
	push(&fresh, read);
	turn_has_work();
	return read;
}

void read_add_transaction(struct client *client)
{
	start_read(client);
}

int read_add(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct client *client = client_block(ctx);
	struct read *read;

	if (!client)
		return REDIS_OK;
	read = start_read(client);
	if (command_find(argv[0])->runs_others)
		access_put(&read->rules, ctx);
	read->argv = must(malloc(argc * sizeof(*argv)));
	read->argc = argc;
	for (int i = 0; i < argc; i++) {
		read->argv[i] = argv[i];
		redis.retain_string(NULL, argv[i]);
	}
	return REDIS_OK;
}

void read_flush(void)
{
	if (!fresh.first || asked.first)
		return;
	if (away_overdue()) {
		move(&fresh, &asked);
		read_denied(away_reason());
	} else if (series_reason() && !away()) {
		move(&fresh, &asked);
		read_denied(series_reason());
	} else if (guard_verified()) {
		move(&fresh, &asked);
		log_barrier();
	} else if (guard_overdue()) {
		move(&fresh, &asked);
		read_denied(guard_reason());
	}
}

void read_again(void)
{
	move(&held, &fresh);
	move(&granted, &fresh);
}

static void free_read(struct read *read)
{
	for (int i = 0; i < read->argc; i++)
		redis.free_string(NULL, read->argv[i]);
	bytes_free(&read->rules);
	free(read->argv);
	free(read);
}

static void run_read(struct read *read)
{
	struct reader reader = { .at = read->rules.at, .left = read->rules.size };
	struct redis_reply *reply;
	size_t size;
	const char *rules = read_block(&reader, &size);

	denial_set_client(read->client->id);
	access_limit(rules, reader.bad ? 0 : size);
	reply = run_call(CALL_READ, read->client->database, read->argv, read->argc,
			 read->client->resp3);
	access_unlimit();
	read->argc = 0;		/* the call has taken the strings */
	client_answer(read->client, reply);
}

static void run_or_hold(struct read *read)
{
	if (!read->client) {
		free_read(read);
		return;
	}
	if (read->argv)
		read->ticket = expiry_before_read(read->client->database, read->argv, read->argc,
						  read->began_ms);
	else
		read->ticket = transaction_read(read->client, read->began_ms);
	if (read->ticket) {
		push(&held, read);
		return;
	}
	if (read->argv && is_word(read->argv[0], "watch"))
		transaction_watch(read->client, read->argv, read->argc);
	else if (read->argv)
		run_read(read);
	free_read(read);
}

static void read_later(struct redis_ctx *ctx, void *user)
{
	read_all();
}

void read_all(void)
{
	/* The data may be half of a snapshot; or half of what a script does. */
	if (away() || tracker_in_doubt())
		return;
	if (call_under_way()) {
		timer_start(0, read_later, NULL);
		return;
	}
	while (held.first && expiry_has_ended(held.first->ticket))
		run_or_hold(pop(&held));
	while (granted.first && granted.first->slot <= run.slot)
		run_or_hold(pop(&granted));
}

void read_granted(uint64_t slot)
{
	for (struct read *read = asked.first; read; read = read->next)
		read->slot = slot;
	move(&asked, guard_verified() ? &granted : &fresh);
	read_all();
}

void read_interrupted(void)
{
	move(&asked, &fresh);
}

static void refuse(struct read *read, const char *why)
{
	char text[256];

	snprintf(text, sizeof(text), "TRYAGAIN paxos: cannot serve a consistent read: %s", why);
	client_refuse(read->client, text);
	read->client = NULL;
}

static void refuse_all(struct queue *queue, const char *why)
{
	while (queue->first) {
		struct read *read = pop(queue);

		refuse(read, why);
		free_read(read);
	}
}

/* Those in @asked stay, so that no later read takes the barrier that is in flight for its own. */
void read_refuse_waiting(const char *why)
{
	for (struct read *read = asked.first; read; read = read->next)
		refuse(read, why);
	refuse_all(&fresh, why);
	refuse_all(&granted, why);
	refuse_all(&held, why);
}

void read_denied(const char *why)
{
	refuse_all(&asked, why);
}

bool read_awaits_slot(void)
{
	return granted.first;
}

void read_refuse_granted(const char *why)
{
	refuse_all(&granted, why);
}

void read_expiry_failed(void)
{
	refuse_all(&held, "the deletion of an expired key could not be committed");
}
