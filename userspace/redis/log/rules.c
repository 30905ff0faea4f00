// SPDX-License-Identifier: GPL-2.0
/*
 * Versions of the execution rules.
 *
 * The flags of an operation name the rules by which it is executed, for ever.  Rules 1 are those of
 * module 0.1.0, and rules 2 those of 0.2.0.  Rules 3 check watched keys and expiry entries against
 * the exact history in changes.c, and are those of 0.3.0.  README.md lists the later changes.
 * A module stops at a flag that it does not know instead of diverging, so hosts set a flag only
 * once the group is finalized to that version.
 *
 * A new group is finalized to the newest version that all servers support, as soon as every member
 * but a tie-breaker has been heard from.  Every other step ends the possibility of a rollback, so
 * the administrator takes it.
 *
 * Before rules 4 nothing can stop a server of another series, because that is how earlier modules
 * expect an upgrade to be done.  The hosts only warn.
 */
#include <stdio.h>
#include <string.h>

#include "../clients/command.h"
#include "../clients/request.h"
#include "../expiry/clocks.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../server/host.h"
#include "../server/timer.h"
#include "../server/version.h"
#include "../snapshot/extra.h"
#include "../snapshot/guard.h"
#include "entry.h"
#include "log.h"
#include "peers.h"
#include "profile.h"
#include "rules.h"
#include "run.h"
#include "switch.h"

#define HELLO_MAGIC 0x31485850	/* "PXH1" */
#define HELLO_MS 500
#define HEARD_MS 3000		/* for which a hello counts */
#define PATIENCE_MS 120000	/* until a group that lacks rules is worth a warning */
#define ORIGIN_MARK 0xa5c2ull	/* in the top 16 bits */

enum stage {
	STAGE_NEW,		/* nothing from module 0.1.0 was applied */
	STAGE_OLD,
	STAGE_FINAL,
};

struct member {
	uint16_t node;
	enum stage stage;
	unsigned int newest;	/* the newest version that it supports */
	int64_t heard_ms;
};

/* What the recent hellos say about the other members. */
struct census {
	unsigned int silent;	/* a node that sent none, or 0 */
	unsigned int newest;	/* the newest version that all others support */
	unsigned int oldest_node;	/* a node that supports no newer one */
	bool old;		/* one is in STAGE_OLD */
};

static struct {
	enum stage stage;
	unsigned int version;
	struct member member[PAXOS_NODES_MAX];
} rules = { .version = 1 };

static struct {
	int64_t due_ms;
	bool advised;
	char text[PAXOS_REASON_MAX + 1];
} warning;

unsigned int rules_version(void)
{
	return rules.version;
}

bool rules_finalized(void)
{
	return rules.stage == STAGE_FINAL;
}

static uint32_t flags_of(unsigned int version)
{
	uint32_t series = version_series_in(version, version_series());

	return (version >= 2 ? OPERATION_RULES_2 : 0) | (version >= 3 ? OPERATION_RULES_3 : 0) |
	       (version >= 4 ? OPERATION_RULES_4 | series << OPERATION_SERIES_SHIFT : 0) |
	       (version >= 5 ? OPERATION_RULES_5 : 0) | (version >= 6 ? OPERATION_RULES_6 : 0);
}

uint32_t rules_flags(void)
{
	return flags_of(rules.version) |
	       (rules.version >= 5 && clocks_confirmed() ? OPERATION_CONFIRMED : 0);
}

/* Module 0.2.0 does not state its version in hellos and snapshots, so 0 means 2. */
static void finalize(unsigned int version)
{
	version = version < 2 ? 2 : version < RULES_NEWEST ? version : RULES_NEWEST;
	rules.stage = STAGE_FINAL;
	if (version <= rules.version)
		return;
	rules.version = version;
	profile_combine();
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
	run.confirmed = operation & OPERATION_CONFIRMED;
	run.rules = operation & OPERATION_RULES_6 ? 6 : operation & OPERATION_RULES_5 ? 5 :
		    operation & OPERATION_RULES_4 ? 4 : operation & OPERATION_RULES_3 ? 3 :
		    operation & OPERATION_RULES_2 ? 2 : 1;
	if (run.rules >= 2)
		finalize(run.rules);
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

static struct census take_census(const struct ipc_status *status)
{
	struct census census = { .newest = RULES_NEWEST };

	for (unsigned int i = 0; i < status->peers; i++) {
		const struct member *member = member_of(status->peer[i].node);

		if (member->node != status->peer[i].node ||
		    clock_steady_ms() - member->heard_ms > HEARD_MS) {
			if (!census.silent && !peers_is_tie_breaker(&status->peer[i]))
				census.silent = status->peer[i].node;
			continue;
		}
		census.old |= member->stage == STAGE_OLD;
		if (member->newest < census.newest) {
			census.newest = member->newest;
			census.oldest_node = member->node;
		}
	}
	return census;
}

static void finalize_if_new(void)
{
	struct log_status status;
	struct census census;

	if (rules.stage != STAGE_NEW || !guard_verified() || log_status(&status) || !status.ready ||
	    run.slot < status.chosen)
		return;
	census = take_census(&status.kernel);
	if (!census.silent && !census.old)
		finalize(census.newest);
}

/* To all members if @node is 0, which asks for their replies. */
static void say_hello(uint16_t node)
{
	const uint32_t words[] = { HELLO_MAGIC, rules.stage, !node, rules.version, RULES_NEWEST };
	unsigned char hello[sizeof(words)];

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		write_u32(hello + i * sizeof(words[0]), words[i]);
	/* A peer that counts this hello must also know this server's series. */
	switch_announce();
	peers_send(node, hello, sizeof(hello));
}

static void on_hello(uint16_t node, const void *message, size_t size)
{
	struct reader reader = { .at = message, .left = size };
	uint32_t stage, asks, version, newest;

	read_u32(&reader);
	stage = read_u32(&reader);
	asks = read_u32(&reader);
	if (reader.bad || stage > STAGE_FINAL)
		return;
	version = read_u32(&reader);
	newest = read_u32(&reader) ?: 2;
	*member_of(node) = (struct member){ node, stage, newest, clock_steady_ms() };
	if (stage == STAGE_FINAL && guard_verified())
		finalize(version);
	finalize_if_new();
	if (asks)
		say_hello(node);
}

const char *rules_warning(void)
{
	return warning.text[0] ? warning.text : NULL;
}

static const char *find_danger(void)
{
	unsigned int other = switch_node_of_other_series(RULES_NEWEST, false), silent;
	struct log_status status;

	if (other && (rules.version < 4 || !switch_node_of_other_series(rules.version, false)))
		return formatted("node %u has another server series, so the hosts can diverge: install the same one on all hosts, then run PAXOS.FINALIZE",
				 other);
	if (rules.stage != STAGE_NEW || clock_steady_ms() < warning.due_ms || log_status(&status))
		return "";
	silent = take_census(&status.kernel).silent;
	if (!silent)
		return "";
	return formatted("the group keeps rules 1, because no server answers on node %u: check gid-snapshots on both hosts; only if it has no server, run PAXOS.FINALIZE FORCE",
			 silent);
}

static void warn(void)
{
	const char *danger = find_danger();

	if (danger[0] && strcmp(danger, warning.text))
		redis.log(call_ctx, "warning", "paxos: %s", danger);
	snprintf(warning.text, sizeof(warning.text), "%s", danger);
	if (rules.version >= 4 || warning.advised || clock_steady_ms() < warning.due_ms)
		return;
	warning.advised = true;
	redis.log(call_ctx, "warning",
		  "paxos: with rules %u, an upgrade of this server to another release series can lose writes: first %s",
		  rules.version, RULES_ADVICE);
}

static void tick(struct redis_ctx *ctx, void *user)
{
	finalize_if_new();
	warn();
	if (rules.version < RULES_NEWEST)
		say_hello(0);
	timer_start(HELLO_MS, tick, NULL);
}

/* PAXOS.FINALIZE [VERSION] [FORCE].  The default is the newest version that all servers support. */
static int request_finalize(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct bytes operation = { 0 };
	struct log_status status;
	const char *why = log_status(&status);
	struct census census = take_census(&status.kernel);
	bool force = argc > 1 && is_word(argv[argc - 1], "force");
	long long version = census.newest > rules.version ? census.newest : rules.version;

	if (argc - force > 2 || (argc - force == 2 && redis.to_integer(argv[1], &version)) ||
	    version < 2 || version > RULES_NEWEST)
		return redis.answer_error(ctx, "ERR usage: PAXOS.FINALIZE [2|3|4|5|6] [FORCE]");
	if (why)
		return answer_errorf(ctx, "TRYAGAIN nothing was changed: %s", why);
	if (version < rules.version)
		return answer_errorf(ctx, "ERR paxos: the group has rules %u, and cannot go back",
				     rules.version);
	if (version > census.newest && version > rules.version)
		return answer_errorf(ctx,
				     "ERR paxos: the Redis module on node %u supports only rules %u: upgrade it first",
				     census.oldest_node, census.newest);
	if (census.silent && !force && version > rules.version)
		return answer_errorf(ctx,
				     "ERR paxos: node %u does not run the Redis module: start it, or add FORCE if it has no Redis server",
				     census.silent);
	if (version >= 4 && version > rules.version && switch_node_of_other_series(version, true))
		return answer_errorf(ctx,
				     "ERR paxos: node %u has another server series, and would stop serving: install the same one on all hosts first",
				     switch_node_of_other_series(version, true));
	bytes_put_u32(&operation, OPERATION_COMMAND | flags_of(version));
	bytes_put_u32(&operation, 0);
	entry_put_command(&operation, 0, argv, 1);
	request_send(ctx, &operation);
	return REDIS_OK;
}

/* The operation's flag has done the work. */
static int run_finalize(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return redis.answer_status(ctx, "OK");
}

static void save(struct bytes *bytes)
{
	bytes_put_u32(bytes, rules.stage);
	bytes_put_u32(bytes, rules.version);
}

static void load(struct reader *reader)
{
	uint32_t stage = read_u32(reader);

	if (reader->bad || stage > STAGE_FINAL)
		stage = STAGE_OLD;
	if (stage == STAGE_FINAL)
		finalize(read_u32(reader));
	else if (stage > rules.stage)
		rules.stage = stage;
}

void rules_open(void)
{
	static struct extra extra = { .name = "paxos-rules", .save = save, .load = load };

	command_add_admin("paxos.finalize", -1, request_finalize, run_finalize);
	warning.due_ms = clock_steady_ms() + PATIENCE_MS;
	extra_register(&extra);
	peers_listen(HELLO_MAGIC, on_hello);
	timer_start(0, tick, NULL);
}
