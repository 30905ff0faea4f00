// SPDX-License-Identifier: GPL-2.0
/*
 * Entries of the log are executed here: each in its place, the same on every host.
 *
 * Whatever comes of an operation may depend on the data and on what the entry says, and on nothing
 * else: no clock, no chance, no setting and no client of this host.
 */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "../../lib/log/batch.h"
#include "../../lib/log/reporter.h"
#include "../../lib/log/skip.h"
#include "../clients/access.h"
#include "../clients/denial.h"
#include "../server/call.h"
#include "../server/host.h"
#include "../commands/deadline.h"
#include "../divergence/check.h"
#include "../failover/report.h"
#include "entry.h"
#include "../commands/hash.h"
#include "../commands/order.h"
#include "../commands/review.h"
#include "profile.h"
#include "read.h"
#include "replay.h"
#include "rules.h"
#include "run.h"
#include "series.h"
#include "sets.h"
#include "write.h"
#include "../snapshot/source.h"
#include "../clients/overdue.h"
#include "../clients/transaction.h"
#include "../clients/waiting.h"
#include "../commands/stuck.h"
#include "../expiry/remaining.h"

struct run run;

void run_stop(const char *format, ...)
{
	char why[512], text[600];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(why, sizeof(why), format, arguments);
	va_end(arguments);
	redis.log(call_ctx, "warning", "paxos: slot %llu %s; exiting",
		  (unsigned long long)run.slot, why);
	snprintf(text, sizeof(text), "failed while " REPORTER_APPLYING "%llu, which %s",
		 (unsigned long long)run.slot, why);
	report_fatal(run.slot - 1, text);
	exit(1);
}

struct redis_reply *run_call(enum call_mode mode, int database, struct redis_string **argv,
			     int argc, bool resp3)
{
	const char *format = resp3 ? "E3v" : "Ev";

	if (redis.select_db(call_ctx, database) != REDIS_OK)
		run_stop("uses database %d: raise this server's \"databases\" setting", database);
	if (access_set_lua_user(call_ctx, argv[0]))
		format = resp3 ? "CE3v" : "CEv";
	return call_command(mode, format, argv, argc);
}

bool run_command(struct reader *reader, bool awaited, bool resp3, struct redis_reply **reply)
{
	const struct command *known;
	struct entry_command command;
	bool local;

	*reply = NULL;
	if (!entry_read_command(reader, &command))
		return false;
	local = run.rules >= 4 && order_only_reads(command.argv, command.argc);
	if (local && !awaited) {
		entry_free_command(&command);
		return true;
	}
	known = command_find(command.argv[0]);
	*reply = run_call(CALL_ENTRY, command.database, command.argv, command.argc, resp3);
	free(command.argv);
	review_reply(*reply);
	if (!local)
		check_note(known, *reply);
	deadline_settle(command.database);
	return *reply;
}

static void run_one(struct client *client, struct reader *reader)
{
	size_t size;
	const char *rules = read_block(reader, &size);
	struct redis_reply *reply;
	bool intact;

	denial_set_client(client ? client->id : 0);
	access_limit(rules, size);
	intact = run_command(reader, client, client && client->resp3, &reply);
	access_unlimit();
	if (!intact)
		client_refuse(client, "ERR paxos: the command's log entry is malformed");
	else if (!waiting_on(client, reply))
		client_answer(client, reply);
}

static void run_operation(struct client *client, struct reader *reader)
{
	uint32_t operation = read_u32(reader);

	run.full = operation & OPERATION_FULL;
	rules_note_operation(operation);
	if ((operation & OPERATION_KIND) == OPERATION_SWITCH) {
		series_run_switch(client, operation, reader);
		return;
	}
	if (!series_begin(operation)) {
		client_refuse(client, "TRYAGAIN nothing was changed: the group uses another server");
		return;
	}
	profile_begin(operation, reader);
	remaining_begin(operation, reader);
	order_begin();
	switch (operation & ~(OPERATION_FULL | OPERATION_RULES | OPERATION_TTLS |
			      OPERATION_PROFILE | OPERATION_SERIES)) {
	case OPERATION_COMMAND:
		run_one(client, reader);
		return;
	case OPERATION_EXEC:
		transaction_run(client, reader);
		return;
	case OPERATION_CHECK:
		check_run(reader);
		return;
	case OPERATION_EXPIRE:
		deadline_expire(reader);
		client_answer_ok(client);
		return;
	case OPERATION_EXPIRE_FIELDS:
		if (!hash_has_deadlines())
			break;
		deadline_expire_fields(reader);
		client_answer_ok(client);
		return;
	}
	run_stop("requires a newer module or server: upgrade this host");
}

static void skip_operation(struct client *client, uint32_t number)
{
	redis.log(call_ctx, "warning", "paxos: skipped entry %s as configured",
		  skip_value(SKIP_ENTRY, run.slot, number).text);
	client_refuse(client, "ERR paxos: the administrator skipped this command");
}

static void run_batch(struct batch *batch)
{
	for (uint32_t i = 0; i < batch->count;) {
		uint32_t skipped = stuck_next_operation(i + 1) - 1, sets;
		struct reader operation = { 0 };

		report_applying(run.slot, i + 1);
		sets = sets_run(&batch->values, MIN(skipped, batch->count) - i, false);
		for (uint32_t end = i + sets; i < end; i++)
			client_answer_ok(batch_request(batch, i));
		if (sets)
			continue;
		operation.at = (const unsigned char *)read_block(&batch->values, &operation.left);
		if (i == skipped)
			skip_operation(batch_request(batch, i), i + 1);
		else
			run_operation(batch_request(batch, i), &operation);
		order_end();
		profile_end();
		i++;
	}
}

void run_entry(uint64_t slot, const void *value, size_t size)
{
	struct entry_head head;
	bool ours = entry_is_ours(value, size, &head);
	bool own = ours && head.origin == write_outbox.origin;
	struct batch batch;

	if (!series_admits(slot, value, size))
		return;
	report_applying(slot, 0);
	run.slot = slot;
	run.applying = true;
	run.entries++;
	source_note(slot, value, size);
	if (batch_open(&batch, &write_outbox, &run.parts, slot, ours ? value : NULL, size))
		must(NULL);
	if (value && (!ours || batch.foreign))
		redis.log(call_ctx, "notice", "paxos: skipping slot %llu: not a Redis command",
			  (unsigned long long)slot);
	if (ours) {
		run.clock_ms = head.clock_ms;
		rules_note_origin(head.origin);
	}
	if (own)
		overdue_note_progress();
	replay_begin(own);
	run_batch(&batch);
	replay_end();
	batch_close(&batch);
	run.applying = false;
	report_applied();
	read_all();
}
