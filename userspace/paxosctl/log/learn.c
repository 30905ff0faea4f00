// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl learn: the chosen values, in slot order, from the local node.
 *
 * Pull, woken by push: values come from a dump that starts at our cursor, the
 * next slot to be printed; the multicast only says that another dump is worth
 * it.  Whatever is lost or interrupted, the next dump starts at the cursor, so
 * nothing is printed twice and nothing is left out.  A group that was created
 * anew (another generation) is followed on if it has the same log; another cluster
 * or log under this name ends it.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "../commands.h"
#include "../cli/output.h"
#include "../cli/text.h"
#include "../../../include/paxos/lost.h"
#include "decode.h"

#define POLL_MS 1000		/* between looks without news: a restart makes none */
#define RETRY_MS 50
#define WAIT_MS 10000		/* for a followed group that is gone, or for slots to be readable */
#define STALE_LOG "the log on this node is out of date: it needs a snapshot through slot %" \
	PRIu64 " or later; see paxosctl status %s"

/* Why a dump was cut short by ourselves. */
enum cut {
	CUT_GENERATION = 1,
	CUT_GAP,
};

struct learn {
	struct ipc *ipc;
	const char *group;
	uint64_t cursor;	/* next slot to print; 0: the first there is */
	uint64_t count;		/* slots still to print; 0: no limit */
	bool follow;
	bool raw;
	bool decode;
	int64_t since_ms;	/* --since, until an entry has reached it; then 0 */
	bool saw_earlier;	/* the search began before that time, or at slot 1 */
	bool done;		/* --count reached */
	uint64_t generation;	/* 0: not known yet */
	uint8_t cluster[16];	/* of that generation; with follow only */
	struct ipc_lineage lineage;	/* of the log being followed */
	bool warned;		/* that the node needs a snapshot */
	uint64_t gap;		/* cursor at which a slot was missing; 0: none */
	uint64_t waits_us;	/* since when nothing could be read; 0: it can */
	uint64_t noops;		/* not printed yet: so many, the last before @cursor */
	struct ipc_entry noop;	/* the first of them */
};

static const char *type_name(unsigned int type)
{
	switch (type) {
	case PAXOS_ENTRY_VALUE:
		return "value";
	case PAXOS_ENTRY_CONFIG:
		return "config";
	}
	return "noop";
}

/* Does this no-op replace a slot that a salvage could not recover? */
static bool is_lost(const struct ipc_entry *entry)
{
	return paxos_slot_is_lost(entry->type, entry->origin, entry->ballot);
}

static void print_json_entry(const struct ipc_entry *entry, const struct decoded *decoded)
{
	char ballot[BALLOT_TEXT_MAX];
	json_t *json = json_pack("{s:I,s:s,s:i,s:s}", "slot", (json_int_t)entry->slot,
				 "ballot", text_ballot(entry->ballot, ballot),
				 "origin", entry->origin, "type", type_name(entry->type));

	if (entry->type == PAXOS_ENTRY_VALUE)
		text_json_value(json, entry->value, entry->length);
	if (decoded)
		decode_json(json, *decoded);
	print_json(json);
}

static void print_line(const struct ipc_entry *entry)
{
	char ballot[BALLOT_TEXT_MAX];
	bool value = entry->type == PAXOS_ENTRY_VALUE;

	if (!settings.brief)
		printf("%" PRIu64 "  %s  node %u  ", entry->slot,
		       text_ballot(entry->ballot, ballot), entry->origin);
	if (value)
		text_print_value(stdout, entry->value, entry->length);
	else
		printf("%s(%s)%s", color_on(COLOR_WARN),
		       entry->type == PAXOS_ENTRY_CONFIG ? "configuration" :
		       is_lost(entry) ? "lost in a salvage" : "no-op",
		       color_off(COLOR_WARN));
	putchar('\n');
}

/* New leaders and quiet times leave many in a row, which say nothing to people. */
static void print_noops(struct learn *learn)
{
	if (learn->noops == 1)
		print_line(&learn->noop);
	else if (learn->noops)
		printf("%" PRIu64 "..%" PRIu64 "  %s(%" PRIu64 " %s)%s\n", learn->noop.slot,
		       learn->noop.slot + learn->noops - 1, color_on(COLOR_WARN), learn->noops,
		       is_lost(&learn->noop) ? "slots lost in a salvage" : "no-ops",
		       color_off(COLOR_WARN));
	learn->noops = 0;
}

static void print_entry(struct learn *learn, const struct ipc_entry *entry)
{
	struct decoded decoded;
	bool known = learn->decode && decode_entry(entry, &decoded);

	if (learn->raw) {
		if (entry->type == PAXOS_ENTRY_VALUE) {
			fwrite(entry->value, 1, entry->length, stdout);
			putchar('\n');
		}
	} else if (settings.json) {
		print_json_entry(entry, known ? &decoded : NULL);
	} else if (known) {
		print_noops(learn);
		decode_print(entry, decoded);
	} else if (entry->type == PAXOS_ENTRY_NOOP && !settings.brief) {
		if (is_lost(entry) != is_lost(&learn->noop))
			print_noops(learn);
		if (!learn->noops++)
			learn->noop = *entry;
	} else {
		print_noops(learn);
		print_line(entry);
	}
}

/* The hosts' clocks may differ, so every entry after the first match is printed. */
static void seek_time(struct learn *learn, const struct ipc_entry *entry)
{
	struct decoded decoded;

	learn->saw_earlier |= entry->slot == 1;
	if (!decode_entry(entry, &decoded))
		return;
	if (decoded.head.clock_ms < learn->since_ms) {
		learn->saw_earlier = true;
		return;
	}
	learn->since_ms = 0;
	if (!learn->saw_earlier)
		warning("slots before %" PRIu64 " may also be from that time or later, but are trimmed or were not read",
			entry->slot);
}

static int on_head(void *context, const struct ipc_log *log)
{
	struct learn *learn = context;

	if (learn->generation && learn->generation != log->generation)
		return CUT_GENERATION;
	learn->generation = log->generation;
	if (!learn->cursor)
		learn->cursor = log->first;
	return 0;
}

static int on_entry(void *context, const struct ipc_entry *entry)
{
	struct learn *learn = context;

	if (entry->slot < learn->cursor || learn->done)
		return 0;
	if (entry->slot > learn->cursor)
		return CUT_GAP;
	if (learn->since_ms)
		seek_time(learn, entry);
	learn->cursor++;
	learn->gap = 0;
	learn->waits_us = 0;
	if (learn->since_ms)
		return 0;
	print_entry(learn, entry);
	if (learn->count && !--learn->count)
		learn->done = true;
	return 0;
}

static void sleep_ms(unsigned int ms)
{
	struct timespec pause = { .tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000l };

	nanosleep(&pause, NULL);
}

/* The group was created anew: go on if it is the same cluster. */
static int check_cluster(struct learn *learn)
{
	struct ipc_status status;
	int error = ipc_status(learn->ipc, learn->group, &status);

	if (error == -ENOENT || error == -ESHUTDOWN)
		return EXIT_DONE;	/* gone again: the next dump sees it */
	if (error)
		return ipc_fail(learn->ipc, error);
	if (memcmp(status.cluster, learn->cluster, sizeof(learn->cluster)))
		return fail(EXIT_MISSING,
			    "group %s is now a different cluster; the last slot learned is %"
			    PRIu64, learn->group, learn->cursor - 1);
	if (learn->lineage.known && !status.lineage.known) {
		sleep_ms(RETRY_MS);	/* the next dump leads here again */
		return EXIT_DONE;
	}
	if (learn->lineage.known &&
	    memcmp(status.lineage.id, learn->lineage.id, sizeof(status.lineage.id)))
		return fail(EXIT_MISSING,
			    "group %s now has a different log; the last slot learned is %" PRIu64,
			    learn->group, learn->cursor - 1);
	learn->generation = 0;
	return EXIT_DONE;
}

/* The kernel's message may be lost (ipc_error_text()), and this one is needed. */
static int on_trimmed(struct learn *learn, int error)
{
	struct ipc_status status;

	if (ipc_status(learn->ipc, learn->group, &status))
		return ipc_fail(learn->ipc, error);
	return fail(EXIT_MISSING, "slot %" PRIu64 " is trimmed; the oldest is %" PRIu64,
		    learn->cursor, status.first);
}

static int on_gap(struct learn *learn)
{
	if (learn->gap == learn->cursor)
		return fail(EXIT_UNHEALTHY, "slot %" PRIu64 " is missing on this node",
			    learn->cursor);
	learn->gap = learn->cursor;
	return EXIT_DONE;
}

/* Nothing can be read now: true if that is to be tried again, after a pause. */
static bool wait_on(struct learn *learn)
{
	uint64_t limit_ms = settings.timeout_ms ? (uint64_t)settings.timeout_ms : WAIT_MS;
	uint64_t now = now_us();

	if (!learn->waits_us)
		learn->waits_us = now;
	if (now - learn->waits_us > limit_ms * 1000)
		return false;
	sleep_ms(RETRY_MS);
	return true;
}

/* The group starts, or a value is damaged here and is being fetched from peers. */
static int on_unready(struct learn *learn, int error)
{
	struct ipc_status status;

	if (learn->follow) {
		learn->waits_us = 0;	/* the group is there */
		sleep_ms(RETRY_MS);
		return EXIT_DONE;
	}
	if (wait_on(learn))
		return EXIT_DONE;
	if (ipc_status(learn->ipc, learn->group, &status))
		return ipc_fail(learn->ipc, error);
	if (status.state == PAXOS_STATE_STARTING)
		return fail(EXIT_UNHEALTHY,
			    "group %s is starting and has read %u%% of its journal: retry after paxosctl wait %s ready",
			    learn->group, status.progress, learn->group);
	return fail(EXIT_UNHEALTHY,
		    "slot %" PRIu64 " is corrupt on this node, and no peer has sent it yet: retry, or read it on another node; see paxosctl status %s",
		    learn->cursor, learn->group);
}

/* At the end of the local log: report it if the node cannot fetch the slots that follow. */
static int on_end(struct learn *learn)
{
	struct ipc_status status;
	bool stuck;

	if (ipc_status(learn->ipc, learn->group, &status))
		return EXIT_DONE;
	if (!learn->lineage.known)
		learn->lineage = status.lineage;
	stuck = status.state == PAXOS_STATE_SNAPSHOT_NEEDED && status.snapshot > status.delivered;
	if (stuck && !learn->follow)
		return fail(EXIT_UNHEALTHY, STALE_LOG, status.snapshot, learn->group);
	/* A peer that still has the slots may return, so --follow keeps waiting. */
	if (stuck && !learn->warned)
		warning(STALE_LOG, status.snapshot, learn->group);
	learn->warned = stuck;
	return EXIT_DONE;
}

/* One dump from the cursor.  *@again: another is needed at once. */
static int pull(struct learn *learn, bool *again)
{
	const struct ipc_reader reader = {
		.context = learn,
		.head = on_head,
		.entry = on_entry,
	};
	uint64_t from = learn->cursor, count = learn->since_ms ? 0 : learn->count;
	int error = ipc_learn(learn->ipc, learn->group, learn->cursor, count, &reader);

	print_noops(learn);
	*again = error;
	if (error != -ENOENT && error != -ESHUTDOWN && error != -EAGAIN)
		learn->waits_us = 0;
	switch (error) {
	case 0:
		if (learn->done || (learn->lineage.known && learn->cursor != from))
			return EXIT_DONE;
		return on_end(learn);
	case -EINTR:
	case -ENOBUFS:
		return EXIT_DONE;
	case CUT_GENERATION:
		return learn->follow ? check_cluster(learn) :
			fail(EXIT_REFUSED, "group %s was restarted; learn again from slot %" PRIu64,
			     learn->group, learn->cursor);
	case CUT_GAP:
		return on_gap(learn);
	case -ESTALE:
		return on_trimmed(learn, error);
	case -EAGAIN:
		return on_unready(learn, error);
	case -ENOENT:
	case -ESHUTDOWN:
		if (!learn->follow || !learn->generation)
			break;
		/* While a followed group is restarted its name may be missing for a while. */
		return wait_on(learn) ? EXIT_DONE : ipc_fail(learn->ipc, error);
	}
	return ipc_fail(learn->ipc, error);
}

static int start_following(struct learn *learn)
{
	struct ipc_status status;
	int error = ipc_learned_join(learn->ipc, learn->group);

	if (!error)
		error = ipc_status(learn->ipc, learn->group, &status);
	if (error)
		return ipc_fail(learn->ipc, error);
	learn->lineage = status.lineage;
	memcpy(learn->cluster, status.cluster, sizeof(learn->cluster));
	return EXIT_DONE;
}

static int learn_all(struct learn *learn)
{
	bool again, gone = false;
	int code = learn->follow ? start_following(learn) : EXIT_DONE;

	while (!code) {
		code = pull(learn, &again);
		if (!code)
			code = learn->follow ? output_flush_followed(&gone) : output_flush(EXIT_DONE);
		if (gone || learn->done || (!again && !learn->follow))
			break;
		if (code || again)
			continue;
		if (ipc_learned_wait(learn->ipc, POLL_MS))
			sleep_ms(RETRY_MS);
	}
	if (!code && !gone && learn->since_ms)
		return fail(EXIT_MISSING, "this node has no entry of libpaxos from that time or later");
	return code;
}

#define OPTIONS_OF struct learn
static const struct option_row learn_options[] = {
	{ "from", "SLOT", "start here, not at the oldest slot", AS_NUMBER(cursor, 1, INT64_MAX) },
	{ "count", "N", "stop after N slots", AS_NUMBER(count, 1, INT64_MAX) },
	{ "follow", NULL, "keep printing new slots", AS_FLAG(follow) },
	{ "raw", NULL, "print only the values, each followed by a newline", AS_FLAG(raw) },
	{ "decode", NULL, "show the times and values of a libpaxos program", AS_FLAG(decode) },
	{ "since", "TIME", "decode, and start at 'YYYY-MM-DD HH:MM'",
	  AS(decode_parse_time, since_ms) },
	{ 0 },
};

static int learn_run(const struct args *args)
{
	struct learn learn = { 0 };
	int code = args_words(args, 1, 1) ?: args_store(args, &learn);

	if (!code && args->force)
		code = args_fail(args, "-f means --force, which learn does not accept: use --follow to wait for new values");
	learn.decode |= !!learn.since_ms;
	if (!code && learn.raw && learn.decode)
		code = args_fail(args, "--raw cannot be combined with --decode or --since");
	if (code)
		return code;
	learn.group = args->word[0];
	learn.ipc = ipc_get(&code);
	return learn.ipc ? learn_all(&learn) : code;
}

COMMAND(learn, "learn", learn_run, CATEGORY_LOG, "GROUP", "print the chosen values in slot order",
	.example = "kv --from 100 --follow", .options = learn_options);
