// SPDX-License-Identifier: GPL-2.0
/*
 * Reads wait for a barrier, and then for its slot to be executed here.
 */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>

#include "../server/host.h"
#include "../clients/access.h"
#include "../clients/denial.h"
#include "../snapshot/away.h"
#include "../snapshot/guard.h"
#include "../server/call.h"
#include "../clients/command.h"
#include "log.h"
#include "read.h"
#include "run.h"
#include "turn.h"

bool read_local;

struct read {
	struct client *client;
	struct redis_string **argv;
	int argc;
	struct bytes rules;	/* of who asks, if it is a script */
	uint64_t slot;		/* to be executed before; once it is granted */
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

static void move(struct queue *from, struct queue *to)
{
	if (!from->first)
		return;
	*to->end = from->first;
	to->end = from->end;
	from->first = NULL;
	from->end = &from->first;
}

int read_add(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct client *client = client_block(ctx);
	struct read *read;

	if (!client)
		return REDIS_OK;
	read = must(calloc(1, sizeof(*read)));
	if (command_find(argv[0])->runs_others)
		access_put(&read->rules, ctx);
	read->client = client;
	read->argv = must(malloc(argc * sizeof(*argv)));
	read->argc = argc;
	for (int i = 0; i < argc; i++) {
		read->argv[i] = argv[i];
		redis.retain_string(NULL, argv[i]);
	}
	*fresh.end = read;
	fresh.end = &read->next;
	turn_has_work();
	return REDIS_OK;
}

void read_flush(void)
{
	if (!fresh.first || asked.first)
		return;
	if (away_overdue()) {
		move(&fresh, &asked);
		read_denied(away_reason());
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
	move(&granted, &fresh);
}

static void free_read(struct read *read)
{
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
	reply = call_command(CALL_READ, read->client->database, read->argv, read->argc,
			     read->client->resp3);
	access_unlimit();
	client_answer(read->client, reply);
	free_read(read);
}

static void read_later(struct redis_ctx *ctx, void *user)
{
	(void)ctx;
	(void)user;
	read_all();
}

void read_all(void)
{
	/* The data may be half of a snapshot; or half of what a script does. */
	if (away())
		return;
	if (call_under_way()) {
		redis.create_timer(call_ctx, 0, read_later, NULL);
		return;
	}
	while (granted.first && granted.first->slot <= run.slot) {
		struct read *read = granted.first;

		granted.first = read->next;
		if (!granted.first)
			granted.end = &granted.first;
		run_read(read);
	}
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

void read_denied(const char *why)
{
	char text[256];

	snprintf(text, sizeof(text), "TRYAGAIN paxos: cannot serve a consistent read: %s", why);
	while (asked.first) {
		struct read *read = asked.first;

		asked.first = read->next;
		client_refuse(read->client, text);
		for (int i = 0; i < read->argc; i++)
			redis.free_string(NULL, read->argv[i]);
		free_read(read);
	}
	asked.end = &asked.first;
}
