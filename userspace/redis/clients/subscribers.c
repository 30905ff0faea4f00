// SPDX-License-Identifier: GPL-2.0
/*
 * PUBSUB reports the subscriptions of all hosts, because messages reach all of them.
 *
 * The commands that arrive during one survey form the question of the next.  A peer's answer has a
 * block for each command, with the names or else the counts of its reply.
 */
#include "../failover/health.h"
#include "../log/entry.h"
#include "../log/survey.h"
#include "../server/call.h"
#include "../server/caller.h"
#include "client.h"
#include "command.h"
#include "state.h"
#include "subscribers.h"

#define CLIENTS_MAX 65536	/* of one survey, including those that have disconnected */
#define TOO_LARGE "ERR paxos: PUBSUB cannot exchange this much data between hosts: name fewer channels, or use a pattern"

struct batch {
	struct bytes clients;	/* pointers */
	struct bytes commands;
};

static struct {
	struct batch next, asked;
	/* The peers' blocks for the command that merge() answers. */
	struct reader blocks[PAXOS_NODES_MAX];
	unsigned int count;
} pubsub;

static bool lists_names(const struct redis_string *subcommand)
{
	return is_word(subcommand, "channels") || is_word(subcommand, "shardchannels");
}

static bool is_surveyed(const struct redis_string *subcommand)
{
	return lists_names(subcommand) || is_word(subcommand, "numpat") ||
	       is_word(subcommand, "numsub") || is_word(subcommand, "shardnumsub");
}

static struct redis_reply *ask_here(struct redis_string **argv, int argc)
{
	return call_plain(call_ctx, "PUBSUB", "Ev", argv + 1, (size_t)argc - 1);
}

static void put_reply(struct bytes *block, struct redis_reply *reply, bool names)
{
	int type = redis.reply_type(reply);
	const char *name;
	size_t size;

	if (type == REDIS_REPLY_ARRAY) {
		for (size_t i = 0; i < redis.reply_length(reply); i++)
			put_reply(block, redis.reply_element(reply, i), names);
	} else if (type == REDIS_REPLY_INTEGER) {
		bytes_put_u32(block, redis.reply_integer(reply));
	} else if (type == REDIS_REPLY_STRING && names) {
		name = redis.reply_text(reply, &size);
		bytes_put_block(block, name, size);
	}
}

/* An answer that would be too long ends early, with an incomplete block. */
static void on_asked(struct reader *question, struct bytes *answer)
{
	struct entry_command command;
	bool fits = true;

	while (fits && entry_read_command(question, &command)) {
		struct bytes block = { 0 };

		if (command.argc > 1 && is_surveyed(command.argv[1])) {
			struct redis_reply *reply = ask_here(command.argv, command.argc);

			put_reply(&block, reply, lists_names(command.argv[1]));
			redis.free_reply(reply);
		}
		fits = answer->size + block.size + 2 * sizeof(uint32_t) <= SURVEY_BYTES_MAX;
		if (fits)
			bytes_put_block(answer, block.at, block.size);
		else
			bytes_put_u32(answer, UINT32_MAX);
		bytes_free(&block);
		entry_free_command(&command);
	}
}

/* Copies this host's reply, and adds the peers' counts to each of its counts. */
static void answer_sums(struct redis_ctx *ctx, struct redis_reply *reply)
{
	long long sum;

	if (redis.reply_type(reply) == REDIS_REPLY_ARRAY) {
		redis.answer_array(ctx, redis.reply_length(reply));
		for (size_t i = 0; i < redis.reply_length(reply); i++)
			answer_sums(ctx, redis.reply_element(reply, i));
	} else if (redis.reply_type(reply) == REDIS_REPLY_INTEGER) {
		sum = redis.reply_integer(reply);
		for (unsigned int i = 0; i < pubsub.count; i++)
			sum += read_u32(&pubsub.blocks[i]);
		redis.answer_integer(ctx, sum);
	} else {
		redis.answer_reply(ctx, reply);
	}
}

static void answer_union(struct redis_ctx *ctx, struct redis_reply *reply)
{
	struct redis_dict *seen = redis.create_dict(NULL);
	struct bytes all = { 0 };
	struct reader reader;
	const char *name;
	long count = 0;
	size_t size;

	put_reply(&all, reply, true);
	for (unsigned int i = 0; i < pubsub.count; i++)
		bytes_put(&all, pubsub.blocks[i].at, pubsub.blocks[i].left);
	reader = (struct reader){ .at = all.at, .left = all.size };
	redis.answer_array(ctx, REDIS_POSTPONED_LENGTH);
	while ((name = read_block(&reader, &size))) {
		if (redis.dict_set(seen, (void *)name, size, NULL) == REDIS_OK) {
			redis.answer_text(ctx, name, size);
			count++;
		}
	}
	redis.set_array_length(ctx, count);
	redis.free_dict(NULL, seen);
	bytes_free(&all);
}

/* paxos.pubsub SUBCOMMAND [ARGUMENT]...: only a command can build a reply for client_answer(). */
static int merge(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_reply *reply = ask_here(argv, argc);

	if (redis.reply_type(reply) == REDIS_REPLY_ARRAY && lists_names(argv[1]))
		answer_union(ctx, reply);
	else
		answer_sums(ctx, reply);
	redis.free_reply(reply);
	return REDIS_OK;
}

static void begin_if_idle(void)
{
	struct bytes question = { 0 };

	if (pubsub.asked.clients.size || !pubsub.next.clients.size)
		return;
	pubsub.asked = pubsub.next;
	pubsub.next = (struct batch){ 0 };
	bytes_put(&question, pubsub.asked.commands.at, pubsub.asked.commands.size);
	survey_begin(&question);
}

static void on_ended(struct reader *answers, unsigned int count)
{
	struct batch *batch = &pubsub.asked;
	struct reader commands = { .at = batch->commands.at, .left = batch->commands.size };
	struct client **client = (struct client **)batch->clients.at;
	struct entry_command command;

	for (pubsub.count = count; entry_read_command(&commands, &command); client++) {
		bool complete = true;

		for (unsigned int i = 0; i < count; i++) {
			size_t size;
			const void *block = read_block(&answers[i], &size);

			pubsub.blocks[i] = (struct reader){ .at = block, .left = size };
			complete &= !answers[i].bad;
		}
		if (complete)
			client_answer(*client, call_plain(call_ctx, "paxos.pubsub", "Ev",
							  command.argv + 1,
							  (size_t)command.argc - 1));
		else
			client_refuse(*client, TOO_LARGE);
		entry_free_command(&command);
	}
	bytes_free(&batch->clients);
	bytes_free(&batch->commands);
	begin_if_idle();
}

static int request(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct batch *batch = &pubsub.next;
	struct bytes command = { 0 };
	struct client *client = NULL;

	entry_put_command(&command, 0, argv, argc);
	if (command.size > SURVEY_BYTES_MAX)
		redis.answer_error(ctx, TOO_LARGE);
	else if (batch->commands.size + command.size > SURVEY_BYTES_MAX ||
		 batch->clients.size == CLIENTS_MAX * sizeof(client))
		redis.answer_error(ctx, "TRYAGAIN paxos: too many PUBSUB commands are waiting");
	else
		client = client_block(ctx);
	if (client) {
		bytes_put(&batch->clients, &client, sizeof(client));
		bytes_put(&batch->commands, command.at, command.size);
		begin_if_idle();
	}
	bytes_free(&command);
	return REDIS_OK;
}

/* Another module's call cannot wait, and timers do not run while the server is loading. */
static bool is_local(struct redis_filter *filter)
{
	return redis.filter_count(filter) < 2 || !is_surveyed(redis.filter_get(filter, 1)) ||
	       !caller_of(filter) || state_now() != STATE_NORMAL || health_is_down();
}

void subscribers_open(void)
{
	static const struct survey_events events = { .asked = on_asked, .ended = on_ended };

	command_named("pubsub")->is_plain = is_local;
	command_named("pubsub")->handle = request;
	survey_open(&events);
	command_add("paxos.pubsub", -2, merge, "allow-loading no-monitor no-slowlog", 0);
}
