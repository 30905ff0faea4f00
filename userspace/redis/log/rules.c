// SPDX-License-Identifier: GPL-2.0
/*
 * Versions of the execution rules.
 *
 * Rules 1 are those of module 0.1.0, and an operation without a flag is executed by them for ever.
 * An operation with OPERATION_RULES_2 stops that module instead of letting it diverge, so hosts set
 * the flag only once the group is finalized.  A group that module 0.1.0 has written to is finalized
 * by the administrator, which ends the possibility of a rollback.  Any other group is finalized as
 * soon as every member is known to run this module.
 */
#include <stdio.h>

#include "../clients/command.h"
#include "../clients/request.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../snapshot/extra.h"
#include "../snapshot/guard.h"
#include "entry.h"
#include "log.h"
#include "peers.h"
#include "rules.h"
#include "run.h"

#define HELLO_MAGIC 0x31485850	/* "PXH1" */
#define HELLO_MS 500
#define HEARD_MS 3000		/* for which a hello counts */
#define ORIGIN_MARK 0xa5c2ull	/* in the top 16 bits */

enum stage {
	STAGE_NEW,		/* nothing from module 0.1.0 was applied */
	STAGE_OLD,
	STAGE_FINAL,
};

struct member {
	uint16_t node;
	enum stage stage;
	int64_t heard_ms;
};

static struct {
	enum stage stage;
	struct member member[PAXOS_NODES_MAX];
} rules;

bool rules_finalized(void)
{
	return rules.stage == STAGE_FINAL;
}

uint64_t rules_mark_origin(uint64_t origin)
{
	return ORIGIN_MARK << 48 | origin >> 16;
}

void rules_note_origin(uint64_t origin)
{
	if (rules.stage == STAGE_NEW && origin >> 48 != ORIGIN_MARK)
		rules.stage = STAGE_OLD;
}

void rules_note_operation(uint32_t operation)
{
	run.operations++;
	run.rules = operation & OPERATION_RULES_2 ? 2 : 1;
	if (run.rules == 2)
		rules.stage = STAGE_FINAL;
}

/* The entry of @node, or else the one that has been silent for longest. */
static struct member *member_of(uint16_t node)
{
	struct member *oldest = rules.member;

	for (struct member *member = rules.member; member < rules.member + PAXOS_NODES_MAX;
	     member++) {
		if (member->node == node)
			return member;
		if (member->heard_ms < oldest->heard_ms)
			oldest = member;
	}
	return oldest;
}

/* Returns a member that has not recently been heard from, or 0.  *@old: another one says so. */
static unsigned int find_silent(const struct ipc_status *status, bool *old)
{
	for (unsigned int i = 0; i < status->peers; i++) {
		const struct member *member = member_of(status->peer[i].node);

		if (member->node != status->peer[i].node ||
		    clock_steady_ms() - member->heard_ms > HEARD_MS)
			return status->peer[i].node;
		*old |= member->stage == STAGE_OLD;
	}
	return 0;
}

static void finalize_if_new(void)
{
	struct log_status status;
	bool old = false;

	if (rules.stage == STAGE_NEW && guard_verified() && !log_status(&status) && status.ready &&
	    run.slot >= status.chosen && !find_silent(&status.kernel, &old) && !old)
		rules.stage = STAGE_FINAL;
}

/* To all members if @node is 0, which asks for their replies. */
static void say_hello(uint16_t node)
{
	unsigned char hello[3 * sizeof(uint32_t)];

	write_u32(write_u32(write_u32(hello, HELLO_MAGIC), rules.stage), !node);
	if (node)
		peers_send(node, hello, sizeof(hello));
	else
		peers_broadcast(hello, sizeof(hello));
}

static void on_hello(uint16_t node, const void *message, size_t size)
{
	struct reader reader = { .at = message, .left = size };
	uint32_t stage, asks;

	read_u32(&reader);
	stage = read_u32(&reader);
	asks = read_u32(&reader);
	if (reader.bad || stage > STAGE_FINAL)
		return;
	*member_of(node) = (struct member){ node, stage, clock_steady_ms() };
	if (stage == STAGE_FINAL && guard_verified())
		rules.stage = STAGE_FINAL;
	finalize_if_new();
	if (asks)
		say_hello(node);
}

static void tick(struct redis_ctx *ctx, void *user)
{
	(void)user;
	finalize_if_new();
	if (!rules_finalized())
		say_hello(0);
	redis.create_timer(ctx, HELLO_MS, tick, NULL);
}

/* PAXOS.FINALIZE [FORCE] */
static int request_finalize(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct bytes operation = { 0 };
	struct log_status status;
	const char *why = log_status(&status);
	bool old = false;
	unsigned int silent = find_silent(&status.kernel, &old);
	char text[256];

	if (argc > 2 || (argc == 2 && !is_word(argv[1], "force")))
		return redis.answer_error(ctx, "ERR usage: PAXOS.FINALIZE [FORCE]");
	if (why) {
		snprintf(text, sizeof(text), "TRYAGAIN nothing was changed: %s", why);
		return redis.answer_error(ctx, text);
	}
	if (silent && argc == 1 && !rules_finalized()) {
		snprintf(text, sizeof(text),
			 "ERR paxos: node %u does not run the current Redis and kernel modules: upgrade and start it, or add FORCE if it has no Redis server",
			 silent);
		return redis.answer_error(ctx, text);
	}
	bytes_put_u32(&operation, OPERATION_COMMAND | OPERATION_RULES_2);
	bytes_put_u32(&operation, 0);
	entry_put_command(&operation, 0, argv, 1);
	request_send(ctx, &operation);
	return REDIS_OK;
}

/* The operation's flag has done the work. */
static int run_finalize(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	(void)argv;
	(void)argc;
	return redis.answer_status(ctx, "OK");
}

static void save(struct bytes *bytes)
{
	bytes_put_u32(bytes, rules.stage);
}

static void load(struct reader *reader)
{
	uint32_t stage = read_u32(reader);

	if (reader->bad || stage > STAGE_FINAL)
		stage = STAGE_OLD;
	if (stage > rules.stage)
		rules.stage = stage;
}

int rules_open(struct redis_ctx *ctx)
{
	static struct extra extra = { .name = "paxos-rules", .save = save, .load = load };
	int error = command_create(ctx, "paxos.finalize", run_finalize, "admin deny-script", 0);
	struct command *command = command_named("paxos.finalize");

	command->class = COMMAND_OWN;
	command->admin = true;
	command->handle = request_finalize;
	extra_register(&extra);
	peers_listen(HELLO_MAGIC, on_hello);
	redis.create_timer(ctx, 0, tick, NULL);
	return error;
}
