// SPDX-License-Identifier: GPL-2.0
/*
 * SETs that follow each other in an entry: Redis runs them as one MSET, which does the same to the
 * data, in the same order, at half the cost.
 */
#include <stdio.h>
#include <strings.h>

#include "../server/call.h"
#include "../clients/client.h"
#include "../clients/command.h"
#include "../divergence/check.h"
#include "entry.h"
#include "rules.h"
#include "sets.h"

#define SETS_MAX 512		/* at once */

/* SET key value, and nothing more. */
struct set {
	uint32_t operation, database;
	const char *name, *key, *value;
	size_t key_size, value_size;
};

static bool read_set(struct reader *reader, struct set *set)
{
	struct reader operation = { 0 };
	size_t size;

	operation.at = (const unsigned char *)read_block(reader, &operation.left);
	set->operation = operation.at ? read_u32(&operation) : 0;
	if ((set->operation & ~(OPERATION_RULES | OPERATION_PROFILE)) != OPERATION_COMMAND ||
	    read_u32(&operation))
		return false;
	set->database = read_u32(&operation);
	if (read_u32(&operation) != 3)
		return false;
	set->name = read_block(&operation, &size);
	if (!set->name || size != 3 || strncasecmp(set->name, "set", size))
		return false;
	set->key = read_block(&operation, &set->key_size);
	set->value = read_block(&operation, &set->value_size);
	return set->value;
}

static void answer(struct client *client, struct redis_reply *reply)
{
	char text[256];
	const char *why;
	size_t size;

	if (redis.reply_type(reply) != REDIS_REPLY_ERROR) {
		client_answer_ok(client);
		return;
	}
	why = redis.reply_text(reply, &size);
	snprintf(text, sizeof(text), "%.*s", (int)size, why);
	client_refuse(client, text);
}

uint32_t sets_run(struct batch *batch, uint32_t first)
{
	/* Who has renamed it has each run alone. */
	uint32_t most = !command_look("mset", 4)->absent ? SETS_MAX : 1, count = 0;
	struct redis_string *argv[1 + 2 * SETS_MAX];
	struct reader next = batch->values;
	struct redis_reply *reply;
	struct set set, before = { 0 };

	while (first + count < batch->count && count < most && read_set(&next, &set) &&
	       (!count || set.database == before.database)) {
		argv[1 + 2 * count] = redis.string(NULL, set.key, set.key_size);
		argv[2 + 2 * count] = redis.string(NULL, set.value, set.value_size);
		count++;
		batch->values = next;
		before = set;
	}
	if (!count)
		return 0;
	rules_note_operation(before.operation);
	argv[0] = count > 1 ? redis.string(NULL, "MSET", 4) : redis.string(NULL, before.name, 3);
	reply = call_command(CALL_ENTRY, before.database, argv, 1 + 2 * count, false);
	check_note(NULL, reply);
	for (uint32_t i = first; i < first + count; i++)
		answer(batch_request(batch, i), reply);
	redis.free_reply(reply);
	return count;
}
