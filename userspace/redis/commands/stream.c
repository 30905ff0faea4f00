// SPDX-License-Identifier: GPL-2.0
/*
 * Streams, and the clock.
 *
 * An id has the time of the entry in the log.  How long a message has been idle each host measures
 * for itself.  So XCLAIM and XAUTOCLAIM are judged where the client is, and the log has which
 * messages were found: they are claimed if nobody got them meanwhile.
 */
#include <stdio.h>
#include <string.h>

#include "../server/host.h"
#include "../server/call.h"
#include "../clients/command.h"
#include "../log/entry.h"
#include "../log/run.h"
#include "review.h"
#include "stream.h"

#define COUNT 100		/* of XAUTOCLAIM, if nothing else is said */

/* Where the id of XADD stands among @argv, the command's own arguments; or @argc. */
static int id_of_xadd(struct redis_string **argv, int argc)
{
	int at = 2;

	while (at < argc) {
		/* Options of Redis 8.2. */
		bool newer = is_word(argv[at], "keepref") || is_word(argv[at], "delref") ||
			     is_word(argv[at], "acked");

		if (is_word(argv[at], "nomkstream") || (newer && run.rules >= 2)) {
			at++;
		} else if (is_word(argv[at], "limit")) {
			at += 2;
		} else if (is_word(argv[at], "maxlen") || is_word(argv[at], "minid")) {
			at++;
			if (at < argc && (is_word(argv[at], "~") || is_word(argv[at], "=")))
				at++;
			at++;
		} else {
			break;
		}
	}
	return at;
}

/* The highest id that stream @name ever had: 0-0 if there is none. */
static void last_id(struct redis_ctx *ctx, struct redis_string *name, unsigned long long *ms,
		    unsigned long long *sequence)
{
	struct redis_reply *info = call_plain(ctx, "XINFO", "Ecs", "STREAM", name);
	struct redis_reply *id = reply_field(info, "last-generated-id");
	size_t size = 0;
	const char *text = id ? redis.reply_text(id, &size) : "";

	if (sscanf(formatted("%.*s", (int)size, text), "%llu-%llu", ms, sequence) != 2) {
		*ms = 0;
		*sequence = 0;
	}
	redis.free_reply(info);
}

/* XADD key ... *: the time in the id is the entry's, or the last id's if that is later. */
static void xadd(struct redis_filter *filter)
{
	filter_prefix(filter, "paxos.xadd");
}

static int add_to_stream(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_string *star = NULL;
	struct redis_reply *reply;
	int at;

	if (!is_word(argv[1], "xadd"))
		return redis.wrong_arity(ctx);
	at = argc < 4 ? argc : 1 + id_of_xadd(argv + 1, argc - 1);
	if (at < argc && is_word(argv[at], "*")) {
		unsigned long long ms, sequence, now = run.clock_ms;

		last_id(ctx, argv[2], &ms, &sequence);
		if (ms >= now)
			now = sequence == ~0ull ? ms + 1 : ms;
		star = argv[at];
		argv[at] = string_from(formatted("%llu-*", now));
	}
	reply = call_plain(ctx, "XADD", run.rules >= 4 ? "E0v" : "Ev", argv + 2, (size_t)argc - 2);
	if (star) {
		redis.free_string(NULL, argv[at]);
		argv[at] = star;
	}
	return call_answer(ctx, reply);
}

/* A message that somebody has: its id, whose it is, and how often it was handed out. */
static void add_holder(struct args *words, struct redis_reply *pending)
{
	args_add(words, string_from_reply(redis.reply_element(pending, 0)));
	args_add(words, string_from_reply(redis.reply_element(pending, 1)));
	args_add(words,
		 redis.string_integer(NULL, redis.reply_integer(redis.reply_element(pending, 3))));
}

/* What XPENDING says of @id alone. */
static struct redis_reply *pending(struct redis_ctx *ctx, struct redis_string *key,
				   struct redis_string *group, struct redis_string *id)
{
	return call_plain(ctx, "XPENDING", "Essssc", key, group, id, id, "1");
}

static bool hand_on(struct redis_ctx *ctx, struct redis_reply *reply)
{
	call_answer(ctx, reply);
	return false;
}

static void put(struct redis_ctx *ctx, struct args *words, struct bytes *operation)
{
	entry_pack(ctx, words->at, words->count, operation);
	args_free(words);
}

static bool is_id(const struct redis_string *word)
{
	size_t size;
	const char *at = redis.text(word, &size);

	return size && at[0] >= '0' && at[0] <= '9';
}

/* XCLAIM key group consumer idle id... [options]: paxos.xclaim COUNT holder... key group ... */
static bool pack_claim(struct redis_ctx *ctx, struct redis_string **argv, int argc,
		       struct bytes *operation)
{
	struct args holders = { 0 }, words = { 0 };
	long long idle;
	int at = 5;

	if (argc < 6 || redis.to_integer(argv[4], &idle) || idle <= 0)
		return entry_pack(ctx, argv, argc, operation);
	for (; at < argc && is_id(argv[at]); at++) {
		struct redis_reply *reply = pending(ctx, argv[1], argv[2], argv[at]), *found;

		if (!reply_is_array(reply)) {
			args_free(&holders);
			return hand_on(ctx, reply);
		}
		found = redis.reply_length(reply) ? redis.reply_element(reply, 0) : NULL;
		/* An entry that XNACK has released reports -1, and can be claimed at once. */
		if (found && (uint64_t)redis.reply_integer(redis.reply_element(found, 2)) >=
			     (uint64_t)idle) {
			add_holder(&holders, found);
		} else if (!found) {	/* with FORCE it is claimed all the same */
			args_add_copies(&holders, argv + at, 1);
			args_add(&holders, string_from(""));
			args_add(&holders, string_from("0"));
		}
		redis.free_reply(reply);
	}
	args_add(&words, string_from("paxos.xclaim"));
	args_add(&words, redis.string_integer(NULL, holders.count / 3));
	args_add_copies(&words, holders.at, holders.count);
	args_add_copies(&words, argv + 1, 3);
	args_add_copies(&words, argv + at, argc - at);
	args_free(&holders);
	put(ctx, &words, operation);
	return true;
}

/* XAUTOCLAIM key group consumer idle start [COUNT n] [JUSTID]: the same, with where to go on. */
static bool pack_autoclaim(struct redis_ctx *ctx, struct redis_string **argv, int argc,
			   struct bytes *operation)
{
	long long idle, count = COUNT;
	struct args words = { 0 };
	struct redis_reply *reply;
	bool ids = false, nonsense = argc < 6;
	size_t found;

	for (int i = 6; i < argc; i++) {
		if (is_word(argv[i], "justid"))
			ids = true;
		else if (i + 1 == argc || !is_word(argv[i], "count") ||
			 redis.to_integer(argv[++i], &count) || count <= 0)
			nonsense = true;
	}
	/* Redis says what is wrong with it, and does nothing. */
	if (nonsense)
		return hand_on(ctx, call_plain(ctx, "XAUTOCLAIM", "Ev", argv + 1, (size_t)argc - 1));
	if (count > INT32_MAX)
		count = INT32_MAX;
	if (redis.to_integer(argv[4], &idle) || idle <= 0)
		return entry_pack(ctx, argv, argc, operation);
	reply = call_plain(ctx, "XPENDING", "Esscsscl", argv[1], argv[2], "IDLE", argv[4], argv[5],
			   "+", count + 1);
	if (!reply_is_array(reply))
		return hand_on(ctx, reply);
	found = redis.reply_length(reply);
	args_add(&words, string_from("paxos.xautoclaim"));
	args_add(&words, found <= (size_t)count ? string_from("0-0") :
		 string_from_reply(redis.reply_element(redis.reply_element(reply, count), 0)));
	if (found > (size_t)count)
		found = count;
	args_add(&words, redis.string_integer(NULL, found));
	for (size_t i = 0; i < found; i++)
		add_holder(&words, redis.reply_element(reply, i));
	args_add_copies(&words, argv + 1, 3);
	if (ids)
		args_add(&words, string_from("JUSTID"));
	redis.free_reply(reply);
	put(ctx, &words, operation);
	return true;
}

static bool still_holds(struct redis_ctx *ctx, struct redis_string *key,
			struct redis_string *group, struct redis_string **holder)
{
	struct redis_reply *reply = pending(ctx, key, group, holder[0]);
	struct args now = { 0 };
	size_t size;
	bool same;

	if (reply_is_array(reply) && redis.reply_length(reply)) {
		add_holder(&now, redis.reply_element(reply, 0));
		same = !redis.compare(now.at[1], holder[1]) && !redis.compare(now.at[2], holder[2]);
	} else {
		redis.text(holder[1], &size);
		same = !size;
	}
	args_free(&now);
	redis.free_reply(reply);
	return same;
}

/* COUNT holder... key group consumer [options]; NULL: none of them is left. */
static struct redis_reply *claim(struct redis_ctx *ctx, struct redis_string **argv, int argc,
				 struct args *claimed)
{
	struct redis_reply *reply = NULL;
	struct args words = { 0 };
	struct redis_string **rest;
	long long count;

	if (redis.to_integer(argv[0], &count) || count < 0 || count > (argc - 4) / 3)
		return NULL;
	rest = argv + 1 + 3 * count;
	argc -= 1 + 3 * count;
	for (int i = 0; i < count; i++) {
		if (still_holds(ctx, rest[0], rest[1], argv + 1 + 3 * i))
			args_add_copies(claimed, argv + 1 + 3 * i, 1);
	}
	args_add_copies(&words, rest, 3);
	args_add(&words, string_from("0"));
	args_add_copies(&words, claimed->at, claimed->count);
	args_add_copies(&words, rest + 3, argc - 3);
	if (claimed->count)
		reply = call_plain(ctx, "XCLAIM", "Ev", words.at, words.count);
	args_free(&words);
	return reply;
}

static int run_claim(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct args claimed = { 0 };
	struct redis_reply *reply;

	reply = claim(ctx, argv + 1, argc - 1, &claimed);
	args_free(&claimed);
	return reply ? call_answer(ctx, reply) : redis.answer_array(ctx, 0);
}

/* The id in what XCLAIM answered, with or without the message. */
static struct redis_string *id_of(struct redis_reply *claimed)
{
	return string_from_reply(reply_is_array(claimed) ? redis.reply_element(claimed, 0) :
							   claimed);
}

/* Those that were claimed and are not in the stream any more: XCLAIM has dropped them. */
static void answer_deleted(struct redis_ctx *ctx, const struct args *claimed,
			   struct redis_reply *reply)
{
	size_t left = reply ? redis.reply_length(reply) : 0, at = 0;

	redis.answer_array(ctx, claimed->count - left);
	for (size_t i = 0; i < claimed->count; i++) {
		struct redis_string *id = at < left ? id_of(redis.reply_element(reply, at)) : NULL;

		if (id && !redis.compare(id, claimed->at[i]))
			at++;
		else
			redis.answer_string(ctx, claimed->at[i]);
		if (id)
			redis.free_string(NULL, id);
	}
}

static int run_autoclaim(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct args claimed = { 0 };
	struct redis_reply *reply;

	reply = claim(ctx, argv + 2, argc - 2, &claimed);
	if (reply && !reply_is_array(reply)) {
		hand_on(ctx, reply);
	} else {
		redis.answer_array(ctx, 3);
		redis.answer_string(ctx, argv[1]);
		if (reply)
			redis.answer_reply(ctx, reply);
		else
			redis.answer_array(ctx, 0);
		answer_deleted(ctx, &claimed, reply);
		call_free(reply);
	}
	args_free(&claimed);
	return REDIS_OK;
}

/* In a script nobody has chosen before. */
static void claim_in_script(struct redis_filter *filter)
{
	long long idle;

	if (redis.filter_count(filter) > 4 &&
	    !redis.to_integer(redis.filter_get(filter, 4), &idle) && idle > 0)
		review_refuse_in_script(filter);
}

/*
 * Approximate trimming removes whole nodes.  These are the same on all hosts, because their size
 * limits are replicated settings, and snapshots and DUMP payloads preserve them.
 */
static void trim_in_script(struct redis_filter *filter)
{
	if (run.rules < 2)
		review_refuse_in_script(filter);
}

/* XREAD BLOCK waits at this host: it asks for what is to come. */
static bool waits(struct redis_filter *filter)
{
	for (int i = 1; i < redis.filter_count(filter) && !filter_has(filter, i, "streams"); i++) {
		if (filter_has(filter, i, "block"))
			return true;
	}
	return false;
}

void stream_open(void)
{
	command_named("xread")->is_plain = waits;
	command_named("xclaim")->pack = pack_claim;
	command_named("xautoclaim")->pack = pack_autoclaim;
	command_adapt("xadd", xadd);
	command_adapt("xclaim xautoclaim", claim_in_script);
	command_adapt_in_scripts("xtrim", trim_in_script);
	command_add("paxos.xadd", -2, add_to_stream, "write deny-oom", 2);
	command_add("paxos.xclaim", -5, run_claim, "write", 0);
	command_add("paxos.xautoclaim", -6, run_autoclaim, "write", 0);
}
