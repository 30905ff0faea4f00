// SPDX-License-Identifier: GPL-2.0
/* Runs a transaction or a batch, and keeps no more of its replies than the client may be sent. */
#include <stdlib.h>
#include <sys/param.h>

#include "../commands/verdicts.h"
#include "../expiry/expiry.h"
#include "../log/entry.h"
#include "../log/run.h"
#include "../log/sets.h"
#include "../server/call.h"
#include "access.h"
#include "denial.h"
#include "memory.h"
#include "queued.h"

struct replies {
	struct redis_reply **at;	/* NULL: none are kept */
	uint32_t count;
	uint64_t bytes;
	bool resp3;
};

/* A read-only script would disturb the random numbers of the logged scripts around it. */
static bool is_local(const struct command *command)
{
	if (command->runs_others || command->pack || command->class == COMMAND_WRITE)
		return false;
	return command->class == COMMAND_READ ||
	       (command->verdict && command->verdict->class == COMMAND_LOCAL);
}

struct bytes *queued_add(struct queued *queued, const struct command *command)
{
	/* A later command may delete what a read returns. */
	if (command && (command_consumes(command) || command->class == COMMAND_READ))
		queued->consumes = true;
	if (!command || !is_local(command)) {
		queued->logged_count++;
		return &queued->logged;
	}
	queued->local_count++;
	bytes_put_u32(&queued->local, queued->logged_count);
	return &queued->local;
}

void queued_free(struct queued *queued)
{
	bytes_free(&queued->logged);
	bytes_free(&queued->local);
	*queued = (struct queued){ 0 };
}

uint64_t queued_expire(const struct queued *queued, int64_t by)
{
	struct reader reader = { .at = queued->local.at, .left = queued->local.size };
	struct entry_command command;
	uint64_t last = 0;

	while (reader.left && expiry_is_due(by)) {
		uint64_t ticket;

		read_u32(&reader);
		entry_read_command(&reader, &command);
		ticket = expiry_before_read(command.database, command.argv, command.argc, by);
		last = MAX(last, ticket);
		entry_free_command(&command);
	}
	return last;
}

static void keep(struct replies *replies, struct redis_reply *reply)
{
	uint64_t limit = memory_output_limit();
	size_t size;

	if (!replies->at) {
		call_free(reply);
		return;
	}
	replies->at[replies->count++] = reply;
	redis.reply_protocol(reply, &size);
	replies->bytes += size;
	if (!limit || replies->bytes <= limit)
		return;
	redis.log(call_ctx, "warning",
		  "paxos: dropping replies that exceed client-output-buffer-limit");
	while (replies->count)
		call_free(replies->at[--replies->count]);
	free(replies->at);
	replies->at = NULL;
}

static void run_local(struct replies *replies, struct reader *reader)
{
	struct entry_command command;
	bool reads;

	read_u32(reader);
	entry_read_command(reader, &command);
	reads = command_find(command.argv[0])->class == COMMAND_READ;
	keep(replies, run_call(reads ? CALL_READ : CALL_PLAIN, command.database, command.argv,
			       command.argc, replies->resp3));
	free(command.argv);
}

/* False if a command is malformed. */
static bool run_logged(struct replies *replies, struct reader *reader, uint32_t count)
{
	while (count) {
		uint32_t sets = sets_run(reader, count, true);
		struct redis_reply *reply;

		if (sets)
			replies->count += sets;
		else if (run_command(reader, replies->at, replies->resp3, &reply))
			keep(replies, reply);
		else
			return false;
		count -= sets ?: 1;
	}
	return true;
}

void queued_run(struct client *client, const struct queued *queued, struct reader *logged,
		uint32_t count, struct reader rules)
{
	struct replies replies = { .resp3 = client && client->resp3 };
	struct reader local = { 0 };
	bool intact = true;

	if (client) {
		local = (struct reader){ .at = queued->local.at, .left = queued->local.size };
		replies.at = must(calloc(count + queued->local_count + 1, sizeof(*replies.at)));
	}
	denial_set_client(client ? client->id : 0);
	for (uint32_t done = 0; intact && (done < count || (replies.at && local.left));) {
		struct reader next = local;
		uint32_t end = replies.at && local.left ? read_u32(&next) : count;

		if (end == done) {
			run_local(&replies, &local);
			continue;
		}
		access_limit((const char *)rules.at, rules.left);
		intact = run_logged(&replies, logged, end - done);
		access_unlimit();
		done = end;
	}
	if (replies.at)
		client_answer_array(client, replies.at, replies.count);
	else if (count)
		client_refuse_unknown(client, "its reply exceeds client-output-buffer-limit");
	else
		client_close(client);
}
