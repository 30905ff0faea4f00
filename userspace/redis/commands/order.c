// SPDX-License-Identifier: GPL-2.0
/* Rewrites SORT and the sorted set commands whose results could vary.  Only under rules 2. */
#include <errno.h>
#include <locale.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "../clients/command.h"
#include "../clients/keys.h"
#include "../log/run.h"
#include "../server/call.h"
#include "../server/host.h"
#include "order.h"

#define HIDDEN "no-monitor no-slowlog"	/* the wrapped command appears instead */

static locale_t c_locale;

void order_begin(void)
{
	if (run.rules >= 2)
		uselocale(c_locale);
}

void order_end(void)
{
	uselocale(LC_GLOBAL_LOCALE);
}

static int compare_texts(struct redis_reply *left, struct redis_reply *right)
{
	size_t a_size, b_size;
	const char *a = redis.reply_text(left, &a_size), *b = redis.reply_text(right, &b_size);

	if (!a || !b)
		return !!a - !!b;
	return memcmp(a, b, a_size < b_size ? a_size : b_size) ?:
	       (a_size > b_size) - (a_size < b_size);
}

struct sort {
	struct redis_string *by, *store;
	struct redis_string **gets;	/* GET pattern GET pattern ... */
	size_t get_words;
	long long offset, count;
	bool alpha, descending, unsorted;
};

/* @argv begins with SORT.  False if Redis would report a syntax error. */
static bool parse_sort(struct sort *sort, struct redis_string **argv, int argc)
{
	for (int i = 2; i < argc; i++) {
		int left = argc - i - 1;

		if (is_word(argv[i], "asc") || is_word(argv[i], "desc")) {
			sort->descending = is_word(argv[i], "desc");
		} else if (is_word(argv[i], "alpha")) {
			sort->alpha = true;
		} else if (is_word(argv[i], "limit") && left >= 2 &&
			   !redis.to_integer(argv[i + 1], &sort->offset) &&
			   !redis.to_integer(argv[i + 2], &sort->count)) {
			i += 2;
		} else if (is_word(argv[i], "store") && left && is_word(argv[0], "sort")) {
			sort->store = argv[++i];
		} else if (is_word(argv[i], "by") && left) {
			sort->by = argv[++i];
			sort->unsorted |= !strchr(redis.text(sort->by, NULL), '*');
		} else if (is_word(argv[i], "get") && left) {
			sort->gets[sort->get_words++] = argv[i];
			sort->gets[sort->get_words++] = argv[++i];
		} else {
			return false;
		}
	}
	return true;
}

bool order_only_reads(struct redis_string **argv, int argc)
{
	if (!is_word(argv[0], "sort"))
		return false;
	for (int i = 2; i < argc; i++)
		if (is_word(argv[i], "store"))
			return false;
	return true;
}

/* A row of @reply holds the element, its weight, and a value for each GET. */
static int compare_rows(const void *left, const void *right, void *reply)
{
	size_t a = *(const size_t *)left, b = *(const size_t *)right;
	int order = compare_texts(redis.reply_element(reply, a + 1),
				  redis.reply_element(reply, b + 1));

	return order ?: compare_texts(redis.reply_element(reply, a), redis.reply_element(reply, b));
}

static void store_sorted(struct redis_ctx *ctx, struct redis_string *key,
			 struct redis_reply **values, size_t count)
{
	struct args words = { 0 };

	for (size_t i = 0; i < count; i++)
		args_add(&words, string_from_reply(values[i]));
	if (count)
		keys_mute_if(REDIS_NOTIFY_CLIENTS);
	redis.free_reply(call_plain(ctx, "DEL", "Es", key));
	if (count) {
		redis.free_reply(call_plain(ctx, "RPUSH", "Esv", key, words.at, count));
		keys_unmute();
		redis.notify_key(ctx, REDIS_NOTIFY_LIST, "sortstore", key);
	}
	args_free(&words);
	redis.answer_integer(ctx, count);
}

static void answer_sorted(struct redis_ctx *ctx, struct redis_reply **values, size_t count)
{
	redis.answer_array(ctx, count);
	for (size_t i = 0; i < count; i++) {
		if (redis.reply_type(values[i]) == REDIS_REPLY_NULL)
			redis.answer_null(ctx);
		else
			redis.answer_reply(ctx, values[i]);
	}
}

/* Sorts by weight and then by element, or by element alone if Redis would not sort. */
static int sort_with_ties(struct redis_ctx *ctx, const struct sort *sort,
			  struct redis_string **argv)
{
	size_t size = 1;
	const char *weight = sort->unsorted ? "#" : redis.text(sort->by, &size);
	struct redis_reply *reply = call_plain(ctx, redis.text(argv[0], NULL), "Escccccbv", argv[1],
					       "BY", "nosort", "GET", "#", "GET", weight, size,
					       sort->gets, sort->get_words);
	size_t gets = sort->get_words / 2, rows = redis.reply_length(reply) / (2 + gets), count = 0;
	size_t first = sort->offset > 0 ? sort->offset : 0, *order;
	struct redis_reply **values;

	if (redis.reply_type(reply) != REDIS_REPLY_ARRAY)
		return call_answer(ctx, reply);
	order = must(calloc(rows + 1, sizeof(*order)));
	values = must(calloc(rows * (gets + 1) + 1, sizeof(*values)));
	for (size_t i = 0; i < rows; i++)
		order[i] = i * (2 + gets);
	qsort_r(order, rows, sizeof(*order), compare_rows, reply);
	for (size_t i = first; i < rows && (sort->count < 0 || i - first < (size_t)sort->count);
	     i++) {
		size_t row = order[sort->descending ? rows - 1 - i : i];

		if (!gets)
			values[count++] = redis.reply_element(reply, row);
		for (size_t get = 0; get < gets; get++)
			values[count++] = redis.reply_element(reply, row + 2 + get);
	}
	if (sort->store)
		store_sorted(ctx, sort->store, values, count);
	else
		answer_sorted(ctx, values, count);
	free(values);
	free(order);
	redis.free_reply(reply);
	return REDIS_OK;
}

static struct redis_reply *call_wrapped(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	errno = 0;
	return call_argv(ctx, argv + 1, argc - 1);
}

/* paxos.sort SORT key ... */
static int run_sort(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct sort sort = { .count = -1 };
	enum redis_key_type type = call_key_type(ctx, argv[2]);

	sort.gets = must(calloc(argc, sizeof(*sort.gets)));
	if (parse_sort(&sort, argv + 1, argc - 1) && sort.by &&
	    (sort.unsorted ? type == REDIS_KEY_SET :
	     sort.alpha && (type == REDIS_KEY_SET || type == REDIS_KEY_ZSET)))
		sort_with_ties(ctx, &sort, argv + 1);
	else
		call_answer(ctx, call_wrapped(ctx, argv, argc));
	free(sort.gets);
	return REDIS_OK;
}

static void sort(struct redis_filter *filter)
{
	if (run.rules >= 2 && filter_contains(filter, 2, "by"))
		filter_prefix(filter,
			      filter_has(filter, 0, "sort") ? "paxos.sort" : "paxos.sort_ro");
	/* SORT takes an ERANGE that any earlier command has left for a failed conversion. */
	errno = 0;
}

static bool is_negative_zero(const char *text)
{
	char *end;
	double value;

	if (text[0] != '-')
		return false;
	errno = 0;
	value = strtod(text, &end);
	return !value && signbit(value) && !*end && !errno;
}

static void clear_sign(struct redis_filter *filter, int at)
{
	size_t size;
	const char *text = redis.text(redis.filter_get(filter, at), &size);

	if (is_negative_zero(text) && strlen(text) == size)
		redis.filter_replace(filter, at, string_from("0"));
}

/* ZADD key [option]... score member ..., ZINCRBY key score member */
static void add_scores(struct redis_filter *filter)
{
	const struct command *command = command_find(redis.filter_get(filter, 0));
	int count = run.rules >= 2 ? redis.filter_count(filter) : 0, at = 2;

	while (at < count &&
	       command_option(command, redis.text(redis.filter_get(filter, at), NULL)))
		at++;
	for (; at < count; at += 2)
		clear_sign(filter, at);
}

/* paxos.weighted ZUNIONSTORE|ZINTERSTORE key ...: a product can be a negative zero. */
static int run_weighted(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_reply *reply, *zeros;

	reply = call_wrapped(ctx, argv, argc);
	if (redis.reply_type(reply) != REDIS_REPLY_INTEGER || !redis.reply_integer(reply))
		return call_answer(ctx, reply);
	/* Every zero is rewritten, because the encoding decides which ones show their sign. */
	zeros = call_plain(ctx, "ZRANGEBYSCORE", "Escc", argv[2], "0", "0");
	if (redis.reply_type(zeros) == REDIS_REPLY_ARRAY && redis.reply_length(zeros)) {
		keys_mute_if(REDIS_NOTIFY_CLIENTS);
		for (size_t i = 0; i < redis.reply_length(zeros); i++) {
			size_t size;
			const char *name = redis.reply_text(redis.reply_element(zeros, i), &size);

			redis.free_reply(call_plain(ctx, "ZADD", "Escbcb", argv[2], "1", name, size,
						    "0", name, size));
		}
		keys_unmute();
	}
	redis.free_reply(zeros);
	return call_answer(ctx, reply);
}

static void combine(struct redis_filter *filter)
{
	if (run.rules >= 2 && filter_contains(filter, 4, "weights"))
		filter_prefix(filter, "paxos.weighted");
}

static bool has_one_score(struct redis_ctx *ctx, struct redis_string *key)
{
	struct redis_reply *first = call_plain(ctx, "ZRANGE", "Esccc", key, "0", "0", "WITHSCORES");
	struct redis_reply *last = call_plain(ctx, "ZRANGE", "Esccc", key, "-1", "-1",
					      "WITHSCORES");
	bool same = redis.reply_type(first) != REDIS_REPLY_ARRAY ||
		    !compare_texts(redis.reply_element(first, 1), redis.reply_element(last, 1));

	redis.free_reply(first);
	redis.free_reply(last);
	return same;
}

static bool is_in_name_order(struct redis_ctx *ctx, struct redis_string *key)
{
	struct redis_reply *all;
	bool ordered = true;

	if (call_key_type(ctx, key) != REDIS_KEY_ZSET || has_one_score(ctx, key))
		return true;
	all = call_plain(ctx, "ZRANGE", "Escc", key, "0", "-1");
	for (size_t i = 1; ordered && i < redis.reply_length(all); i++)
		ordered = compare_texts(redis.reply_element(all, i - 1),
					redis.reply_element(all, i)) < 0;
	redis.free_reply(all);
	return ordered;
}

/* paxos.lex NAME ...: Redis leaves the result undefined unless the names are in order. */
static int run_lex(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	if (is_in_name_order(ctx, argv[is_word(argv[1], "zrangestore") ? 3 : 2]))
		return call_answer(ctx, call_wrapped(ctx, argv, argc));
	return answer_errorf(ctx,
			     "ERR paxos: %s refused: a lexicographical range is undefined if the scores put the members in another order",
			     command_find(argv[1])->name);
}

/* A negative offset selects nothing, except in Valkey's skip lists, so it becomes a huge one. */
static void limit_range(struct redis_filter *filter)
{
	long long offset;

	for (int i = 5; run.rules >= 3 && i < redis.filter_count(filter); i++)
		if (is_word(redis.filter_get(filter, i - 1), "limit") &&
		    !redis.to_integer(redis.filter_get(filter, i), &offset) && offset < 0)
			redis.filter_replace(filter, i, redis.string_integer(NULL, 1ll << 40));
}

static void name_range(struct redis_filter *filter)
{
	const struct command *command = command_find(redis.filter_get(filter, 0));

	limit_range(filter);
	if (run.rules >= 2 && command_fits(command, redis.filter_count(filter)) &&
	    (strstr(command->name, "lex") || filter_contains(filter, 4, "bylex")))
		filter_prefix(filter,
			      command->class == COMMAND_WRITE ? "paxos.lex" : "paxos.lex_ro");
}

void order_open(void)
{
	command_adapt("sort", sort);
	command_adapt("zadd zincrby", add_scores);
	command_adapt("zunionstore zinterstore", combine);
	command_adapt("zremrangebylex zrangestore", name_range);
	command_adapt_in_scripts("sort_ro", sort);
	command_adapt_in_scripts("zrange zrangebylex zrevrangebylex zlexcount", name_range);
	/* Hosts compare the replies of deterministic reads in transactions. */
	command_adapt("zrangebyscore zrevrangebyscore", limit_range);
	c_locale = must(newlocale(LC_ALL_MASK, "C", NULL));
	command_add("paxos.sort", -3, run_sort, "write " HIDDEN, 0);
	command_add("paxos.sort_ro", -3, run_sort, "readonly " HIDDEN, 0);
	command_add("paxos.lex", -5, run_lex, "write " HIDDEN, 0);
	command_add("paxos.lex_ro", -5, run_lex, "readonly " HIDDEN, 0);
	command_add("paxos.weighted", -3, run_weighted, "write " HIDDEN, 0);
}
