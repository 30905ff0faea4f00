// SPDX-License-Identifier: GPL-2.0
/*
 * Commands that wait.
 *
 * An attempt under way may take an element, so nothing ends the waiting of a client that has one:
 * not its timeout, nor CLIENT UNBLOCK.  They are remembered until its outcome is known.
 *
 * Clients of a host try in the order in which they came, and no more of them than there are
 * elements.  How many a stream has for a group nobody says, so for each change of it one tries,
 * and two more for each that got something.
 */
#include <stdlib.h>
#include <string.h>

#include "../server/host.h"
#include "../server/call.h"
#include "../failover/disconnect.h"
#include "access.h"
#include "consumers.h"
#include "denial.h"
#include "queues.h"
#include "../log/turn.h"
#include "../server/timer.h"
#include "input.h"
#include "waiting.h"

#define FOREVER_MS 1000000000000000ll	/* Redis's timers overflow not far above this */
#define BUCKETS 16384

enum state {
	NOWHERE,		/* its attempt is over, or it ends */
	TRYING,			/* an attempt is under way */
	IDLE,
};

struct waiter {
	struct client *client;
	struct bytes operation;
	struct args asked;	/* the command as the client sent it */
	enum state state;
	bool again;		/* its attempt is not the first */
	const char *ends;	/* with this, when no attempt is under way; "": with nothing */
	uint64_t timer;		/* 0: none */
	struct waiter *next;	/* of the same hash */
	struct waiter *next_over;
	int count;
	struct place places[];	/* one for each key */
};

static struct waiter *table[BUCKETS];	/* by the client's id */
static struct waiter *over;		/* to be ended at the end of the turn */
static unsigned int count;
static uint64_t numbers;

static struct waiter **place_in_table(uint64_t id)
{
	struct waiter **at = &table[id % BUCKETS];

	while (*at && (*at)->client->id != id)
		at = &(*at)->next;
	return at;
}

/* For all its keys at once. */
static void become(struct waiter *waiter, enum state state)
{
	for (int i = 0; i < waiter->count; i++) {
		struct place *place = &waiter->places[i];

		if (waiter->state == IDLE)
			queue_remove(place);
		place->queue->trying -= waiter->state == TRYING;
		place->queue->trying += state == TRYING;
		if (state == IDLE)
			queue_put(place);
		/* What it did not take may be for another; and perhaps it was the last there. */
		if (state != TRYING)
			queue_has_changed(place->queue);
	}
	waiter->state = state;
	if (state != TRYING)
		turn_has_work();
}

/* Ends it: with an error, or with nothing. */
static void finish(struct waiter *waiter, const char *text)
{
	if (*text)
		client_refuse(waiter->client, text);
	else
		client_answer_null_array(waiter->client);
}

static void on_timer(struct redis_ctx *ctx, void *user)
{
	struct waiter *waiter = user;

	waiter->timer = 0;
	if (waiter->state == TRYING)
		waiter->ends = "";
	else
		finish(waiter, "");
}

/* In ms; 0: forever, or nonsense, which Redis will refuse. */
static long long patience(const struct command *command, struct redis_string **argv, int argc)
{
	bool first_word = !strcmp(command->name, "blmpop") || !strcmp(command->name, "bzmpop");
	double seconds = strtod(redis.text(argv[first_word ? 1 : argc - 1], NULL), NULL);

	return seconds > 0 && seconds < FOREVER_MS / 1000 ? seconds * 1000 + 0.999 : 0;
}

/* The first value of an option of XREADGROUP, or NULL.  A group may have an option's name. */
static struct redis_string *stream_option(struct redis_string **argv, int argc, const char *name)
{
	for (int i = 1; i < argc - 1 && !is_word(argv[i], "streams"); i++) {
		if (is_word(argv[i], name))
			return argv[i + 1];
		if (is_word(argv[i], "group"))
			i += 2;
	}
	return NULL;
}

/* XREADGROUP has a word for it; -1: it does not wait. */
static long long patience_of_stream(struct redis_string **argv, int argc)
{
	struct redis_string *block = stream_option(argv, argc, "block");
	long long ms;

	if (!block)
		return -1;
	return redis.to_integer(block, &ms) == REDIS_OK && ms > 0 && ms < FOREVER_MS ? ms : 0;
}

/* Redis is at work on it just now: it ends with the turn. */
static void on_gone(struct redis_ctx *ctx, struct redis_blocked *blocked)
{
	struct waiter *waiter = *place_in_table(redis.client_id(ctx));

	if (!waiter)
		return;
	waiter->client->gone = true;
	if (waiter->client->consuming)
		consumers_note_hangup();
	if (waiter->ends)
		return;
	waiter->ends = "";
	if (waiter->state == TRYING)
		return;
	waiter->next_over = over;
	over = waiter;
	turn_has_work();
}

/* A place for each key, in no queue yet. */
static struct waiter *new_waiter(struct client *client, const struct command *command,
				 struct redis_string **argv, int argc)
{
	bool stream = command->waits_for == REDIS_KEY_STREAM;
	struct redis_string *group = stream ? stream_option(argv, argc, "group") : NULL;
	struct waiter *waiter;
	int keys, *at = redis.command_keys(NULL, argv, argc, &keys, NULL);

	/* The last of these is where an element goes to. */
	if (!strcmp(command->name, "blmove") || !strcmp(command->name, "brpoplpush"))
		keys = 1;
	if (!at)
		keys = 0;
	waiter = must(calloc(1, sizeof(*waiter) + keys * sizeof(*waiter->places)));
	waiter->client = client;
	waiter->count = keys;
	numbers++;
	for (int i = 0; i < keys; i++) {
		waiter->places[i] = (struct place){
			.waiter = waiter,
			.number = numbers,
			.queue = queue_of(client->database, command->waits_for, argv[at[i]], group),
		};
	}
	redis.free(at);
	return waiter;
}

void waiting_begin(struct client *client, const struct command *command,
		   struct redis_string **argv, int argc, const struct bytes *operation)
{
	bool stream = command->waits_for == REDIS_KEY_STREAM;
	long long ms = stream ? patience_of_stream(argv, argc) : patience(command, argv, argc);
	struct waiter *waiter, **at = &table[client->id % BUCKETS];

	if (ms < 0)
		return;
	waiter = new_waiter(client, command, argv, argc);
	bytes_put(&waiter->operation, operation->at, operation->size);
	args_add_copies(&waiter->asked, argv, argc);
	if (ms)
		waiter->timer = timer_start(ms, on_timer, waiter);
	waiter->next = *at;
	*at = waiter;
	count++;
	become(waiter, TRYING);
	client->waiter = waiter;
	redis.on_disconnect(client->blocked, on_gone);
}

void waiting_end(struct waiter *waiter)
{
	struct waiter **at;

	if (!waiter)
		return;
	become(waiter, NOWHERE);
	for (at = &table[waiter->client->id % BUCKETS]; *at != waiter;)
		at = &(*at)->next;
	*at = waiter->next;
	for (at = &over; *at && *at != waiter;)
		at = &(*at)->next_over;
	if (*at)
		*at = waiter->next_over;
	count--;
	if (waiter->timer)
		timer_stop(waiter->timer);
	bytes_free(&waiter->operation);
	args_free(&waiter->asked);
	free(waiter);
}

/* Of the type that is wanted; what else the key may hold does not count. */
static size_t elements(const struct queue *queue)
{
	redis.select_db(call_ctx, queue->database);
	return call_key_length(call_ctx, queue->name, queue->type, REDIS_READ | REDIS_NO_TOUCH);
}

/* For @waiter, which tries no more. */
static bool has_something(const struct waiter *waiter)
{
	for (int i = 0; i < waiter->count; i++) {
		const struct queue *queue = waiter->places[i].queue;

		/* What changed of a stream may be its group. */
		if (queue->type == REDIS_KEY_STREAM || elements(queue) > queue->trying)
			return true;
	}
	return false;
}

bool waiting_on(struct client *client, struct redis_reply *reply)
{
	struct waiter *waiter = client ? client->waiter : NULL;
	int type = redis.reply_type(reply);

	if (!waiter)
		return false;
	become(waiter, NOWHERE);
	/* A key that became of another type meanwhile: only who comes then is told. */
	if (type != REDIS_REPLY_NULL &&
	    (type != REDIS_REPLY_ERROR || !waiter->again || has_something(waiter))) {
		for (int i = 0; i < waiter->count; i++)
			waiter->places[i].queue->changes += 2;
		disconnect_spare_stale();
		return false;
	}
	consumers_done(client);
	client_set_writing(client, false);
	redis.free_reply(reply);
	waiter->again = true;
	/* It may wait for ever, so the server must notice if it disconnects. */
	input_resume(client->id);
	if (waiter->ends || client_is_closing(client))
		finish(waiter, waiter->ends ?: "");
	else
		become(waiter, IDLE);
	return true;
}

bool waiting_refuse_if_revoked(struct client *client)
{
	struct waiter *waiter = client->waiter;
	const struct args *asked = &waiter->asked;

	if (access_may_continue(client->id, asked->at, asked->count))
		return false;
	/* The next consumer of a stream gets this attempt. */
	for (int i = 0; i < waiter->count; i++)
		waiter->places[i].queue->changes++;
	client_refuse(client, denial_log_blocked(client->id, asked->at, asked->count));
	return true;
}

void waiting_key(int database, struct redis_string *key)
{
	if (!count)
		return;
	queues_key_changed(database, key);
	turn_has_work();
}

void waiting_all_keys(void)
{
	if (!count)
		return;
	queues_all_changed();
	turn_has_work();
}

static void try(struct waiter *waiter)
{
	struct bytes operation = { 0 };

	become(waiter, TRYING);
	bytes_put(&operation, waiter->operation.at, waiter->operation.size);
	consumers_submit(waiter->client, &operation, true);
}

static bool is_stream(const struct queue *queue)
{
	redis.select_db(call_ctx, queue->database);
	return call_key_type(call_ctx, queue->name) == REDIS_KEY_STREAM;
}

static void serve_stream(struct queue *queue)
{
	/* It was deleted, or is none any more: with it went the group. */
	bool lost = queue->changes && !is_stream(queue);

	while (queue->first && lost)
		finish(queue->first->waiter, "UNBLOCKED the stream key no longer exists");
	for (; queue->first && queue->changes; queue->changes--)
		try(queue->first->waiter);
	queue->changes = 0;
}

static void serve(struct queue *queue)
{
	size_t there = queue->first ? elements(queue) : 0;

	while (queue->first && there > queue->trying)
		try(queue->first->waiter);
}

void waiting_flush(void)
{
	struct queue *queue;

	while (over)
		finish(over, "");
	while ((queue = queue_next_changed())) {
		if (queue->type == REDIS_KEY_STREAM)
			serve_stream(queue);
		else
			serve(queue);
		queue_settle(queue);
	}
}

unsigned int waiting_count(void)
{
	return count;
}

bool waiting_has(uint64_t id)
{
	return *place_in_table(id);
}

/* CLIENT UNBLOCK id [TIMEOUT|ERROR]; what else CLIENT does never comes here. */
static int unblock(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	bool error = argc == 4 && is_word(argv[3], "error");
	const char *text = error ? "UNBLOCKED client unblocked via CLIENT UNBLOCK" : "";
	struct waiter *waiter;
	long long id;

	if (argc == 3 || error || (argc == 4 && is_word(argv[3], "timeout"))) {
		if (redis.to_integer(argv[2], &id) != REDIS_OK)
			id = 0;
		waiter = *place_in_table(id);
		if (waiter && waiter->state == TRYING)
			waiter->ends = text;
		else if (waiter)
			finish(waiter, text);
		if (waiter)
			return redis.answer_integer(ctx, 1);
	}
	return call_answer(ctx, call_plain(ctx, "CLIENT", "E0v", argv + 1, (size_t)argc - 1));
}

static bool does_not_unblock(struct redis_filter *filter)
{
	return !filter_has(filter, 1, "unblock");
}

void waiting_open(void)
{
	command_take_over("client", unblock, does_not_unblock);
}
