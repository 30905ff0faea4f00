// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl learn: the chosen values, in slot order, from the local node.
 *
 * Pull, woken by push: values come from a dump that starts at our cursor, the
 * next slot to be printed; the multicast only says that another dump is worth
 * it.  Whatever is lost or interrupted, the next dump starts at the cursor, so
 * nothing is printed twice and nothing is left out.
 *
 * Without --follow or --local, the node first passes a barrier, so that it has every acknowledged
 * value.  If that fails, its log is still printed, and the command then fails.
 *
 * A dump reports the group's generation, but only the status has the log's ancestors.  So attach()
 * reads the generation first and the status second, and every later dump must have the same
 * generation.  A generation never returns, so the status describes the log that is printed.
 */
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <time.h>
#include <uuid/uuid.h>

#include "../commands.h"
#include "../cli/output.h"
#include "barrier.h"
#include "decode.h"
#include "page.h"
#include "position.h"
#include "printer.h"
#include "staleness.h"
#include "tail.h"

#define POLL_MS 1000		/* between looks without news: a restart makes none */
#define RETRY_MS 50
#define ABSENT_MS 200		/* between looks for a followed group that is not running */
#define WAIT_MS 10000		/* for slots to be readable */
#define ID_TRIES 10		/* the status may get the log id just after the first slot */
#define IS_CORRUPT "is corrupt on this node, and no peer has sent it yet: retry, or read it on " \
	"another node; see paxosctl status %s"

/* Why reading stopped, apart from a negative errno.  -EIDRM: the generation has changed. */
enum cut {
	CUT_GAP = 1,
	CUT_FIRST_SLOT,		/* the log was empty, so its id must be read again */
	CUT_NO_ID,		/* the log id must be checked, but the node does not know it */
};

struct learn {
	struct ipc *ipc;
	const char *group;
	uint64_t cursor;	/* next slot to print; 0: the first there is */
	uint64_t count;		/* slots still to print; 0: no limit */
	uint64_t end;		/* the first slot not to print; 0: no limit */
	uint64_t page_end;	/* the cursor after the latest dump, if that fills its page */
	uint64_t chosen;	/* the commit index at that dump */
	bool follow;
	bool sync;		/* until the barrier has been passed */
	bool local;
	bool unconfirmed;	/* a barrier is still to be tried, whose failure is not fatal */
	char doubt[QUEUED_PROBLEM_MAX];	/* why it failed, or empty */
	bool seeks_tail;	/* until the cursor is at the last @tail values */
	uint64_t tail;
	uint8_t saved_log[16];	/* --log, or zeroes */
	int64_t since_ms;	/* --since, until an entry has reached it; then 0 */
	bool saw_earlier;	/* the search began before that time, or at slot 1 */
	bool done;		/* --count reached */
	bool found;		/* the group has existed */
	bool attached;		/* the log of @generation may be printed */
	uint64_t generation;	/* this and the next two are from the last attach() */
	uint8_t cluster[16];
	struct ipc_lineage lineage;
	bool id_final;		/* before its first slot, a node has at most its peers' log id */
	unsigned int id_tries;
	uint64_t gap;		/* cursor at which a slot was missing; 0: none */
	uint64_t waits_us;	/* since when nothing could be read; 0: it can */
	struct staleness staleness;
	struct printer printer;
};

/* The hosts' clocks may differ, so every entry after the first match is printed. */
static void seek_time(struct learn *learn, const struct ipc_entry *entry)
{
	struct decoded decoded;

	learn->saw_earlier |= entry->slot == 1;
	if (!decode_entry(entry, &decoded) || !decode_has_time(&decoded.head))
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

	if (learn->generation != log->generation)
		return -EIDRM;
	if (!learn->cursor)
		learn->cursor = log->first;
	learn->page_end = learn->cursor + PAGE_SLOTS;
	learn->chosen = log->chosen;
	return 0;
}

static int on_entry(void *context, const struct ipc_entry *entry)
{
	struct learn *learn = context;

	if (entry->slot < learn->cursor || learn->done || (learn->end && entry->slot >= learn->end))
		return 0;
	if (entry->slot > learn->cursor)
		return CUT_GAP;
	if (!learn->id_final && learn->id_tries < ID_TRIES)
		return CUT_FIRST_SLOT;
	if (learn->since_ms)
		seek_time(learn, entry);
	learn->cursor++;
	learn->gap = 0;
	learn->waits_us = 0;
	if (learn->since_ms)
		return 0;
	printer_add(&learn->printer, entry);
	if (learn->count && !--learn->count)
		learn->done = true;
	return 0;
}

static void sleep_ms(unsigned int ms)
{
	struct timespec pause = { .tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000l };

	nanosleep(&pause, NULL);
}

static uint64_t last_slot(const struct learn *learn)
{
	return learn->cursor ? learn->cursor - 1 : 0;
}

/* The values of such a node may not be the group's, so it does not help that it has them. */
static int check_history(const struct learn *learn, const struct ipc_status *status)
{
	if (learn->local || status->reason_code != PAXOS_REASON_HISTORY_DIFFERS)
		return EXIT_DONE;
	return fail(EXIT_UNHEALTHY,
		    "this node's log differs from others: see paxosctl status %s, read on another node, or accept that with --local",
		    learn->group);
}

/* Refuses another log than the one that was read so far or, at first, that --log names. */
static int check_log(const struct learn *learn, const struct ipc_status *status)
{
	if (learn->generation && memcmp(status->cluster, learn->cluster, sizeof(learn->cluster)))
		return fail(EXIT_MISSING,
			    "group %s is now a different cluster; the last slot learned is %"
			    PRIu64, learn->group, last_slot(learn));
	if (!status->lineage.known)
		return EXIT_DONE;
	if (learn->lineage.known && uuid_compare(status->lineage.id, learn->lineage.id))
		return fail(EXIT_MISSING,
			    "group %s now has a different log; the last slot learned is %" PRIu64,
			    learn->group, last_slot(learn));
	if (learn->lineage.known || uuid_is_null(learn->saved_log))
		return EXIT_DONE;
	return position_check(status, learn->saved_log,
			      learn->cursor ? last_slot(learn) : UINT64_MAX);
}

/* Adopts the log that @status describes, and places the cursor.  Returns an errno or a cut. */
static int adopt_log(struct learn *learn, const struct ipc_status *status, uint64_t generation)
{
	if (!status->lineage.known && (learn->lineage.known || !uuid_is_null(learn->saved_log)))
		return CUT_NO_ID;
	if (learn->seeks_tail) {
		int error = tail_find(learn->ipc, status, generation, learn->tail, &learn->cursor);

		if (error)
			return error;
		learn->end = learn->follow ? 0 : status->delivered + 1;
	}
	learn->sync = false;
	learn->seeks_tail = false;
	learn->attached = true;
	learn->generation = generation;
	memcpy(learn->cluster, status->cluster, sizeof(learn->cluster));
	learn->lineage = status->lineage;
	learn->id_final = status->lineage.known && status->delivered;
	if (status->lineage.known)
		text_uuid(status->lineage.id, learn->printer.log_id);
	return 0;
}

/* Slots never change, so a range that this node has in full needs no barrier. */
static bool has_range(const struct learn *learn, const struct ipc_status *status)
{
	return learn->count && !learn->seeks_tail && !learn->since_ms &&
	       (learn->cursor ?: status->first) - 1 + learn->count <= status->delivered;
}

static int confirm(struct learn *learn, struct ipc_status *status)
{
	if (!learn->unconfirmed || has_range(learn, status))
		return 0;
	learn->unconfirmed = false;
	return staleness_confirm(learn->ipc, learn->group, status, learn->doubt);
}

/* No reader of this log can have got further than a node that has passed a barrier. */
static int check_position(const struct learn *learn, const struct ipc_status *status)
{
	if (learn->follow || learn->local || learn->doubt[0] ||
	    last_slot(learn) <= status->delivered)
		return EXIT_DONE;
	return fail(EXIT_MISSING, "the log ends at slot %" PRIu64 ", so slot %" PRIu64
		    " is not a position in it: check whether group %s was created anew",
		    status->delivered, learn->cursor, learn->group);
}

/* Returns an exit status.  If that is 0, *@error may still be an errno or a cut. */
static int attach(struct learn *learn, int *error)
{
	struct ipc_log log = {};
	struct ipc_status status;
	int code = EXIT_DONE;

	*error = position_read(learn->ipc, learn->group, &log);
	learn->found |= *error != -ENOENT;
	if (!*error && !learn->follow && learn->generation && learn->generation != log.generation)
		*error = -EIDRM;
	if (*error)
		return EXIT_DONE;
	if (learn->sync)
		code = barrier_catch_up(learn->ipc, learn->group, &status);
	else
		*error = ipc_status(learn->ipc, learn->group, &status) ?: confirm(learn, &status);
	if (!code && !*error)
		code = check_history(learn, &status) ?: check_log(learn, &status) ?:
		       check_position(learn, &status);
	if (!code && !*error)
		*error = adopt_log(learn, &status, log.generation);
	return code;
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
static bool wait_on(struct learn *learn, unsigned int pause_ms)
{
	uint64_t limit_ms = settings.timeout_ms ? (uint64_t)settings.timeout_ms : WAIT_MS;
	uint64_t now = now_us();

	if (!learn->waits_us)
		learn->waits_us = now;
	if ((settings.timeout_ms || !learn->follow) && now - learn->waits_us > limit_ms * 1000)
		return false;
	sleep_ms(pause_ms);
	return true;
}

/* No more slots are available: report it if that is not because the log is idle. */
static int on_end(struct learn *learn)
{
	struct ipc_status status;

	if (ipc_status(learn->ipc, learn->group, &status))
		return EXIT_DONE;
	if (learn->follow)
		staleness_watch(&learn->staleness, learn->group, &status);
	else if (learn->local || (learn->doubt[0] && status.state == PAXOS_STATE_SNAPSHOT_NEEDED))
		return staleness_check(&status);
	return check_history(learn, &status);
}

/* The group starts, it has no log id yet, or a corrupt value is being fetched from peers. */
static int on_unready(struct learn *learn, int error)
{
	struct ipc_status status;

	if (learn->follow) {
		learn->waits_us = 0;	/* the group is there */
		sleep_ms(RETRY_MS);
		return on_end(learn);
	}
	if (wait_on(learn, RETRY_MS))
		return EXIT_DONE;
	if (error == CUT_NO_ID)
		return fail(EXIT_UNHEALTHY,
			    "this node does not know its log id yet: retry after paxosctl wait %s ready",
			    learn->group);
	if (ipc_status(learn->ipc, learn->group, &status))
		return ipc_fail(learn->ipc, error);
	if (status.state == PAXOS_STATE_STARTING)
		return fail(EXIT_UNHEALTHY,
			    "group %s is starting and has read %u%% of its journal: retry after paxosctl wait %s ready",
			    learn->group, status.progress, learn->group);
	if (learn->seeks_tail)
		return fail(EXIT_UNHEALTHY, "one of the last slots " IS_CORRUPT, learn->group);
	return fail(EXIT_UNHEALTHY, "slot %" PRIu64 " " IS_CORRUPT, learn->cursor, learn->group);
}

/* A followed group is missing while its node is stopped, or while the module is reloaded. */
static int on_absent(struct learn *learn, int error)
{
	if (!learn->follow || !learn->found || !wait_on(learn, ABSENT_MS))
		return ipc_fail(learn->ipc, error);
	learn->attached = false;
	staleness_watch(&learn->staleness, learn->group, NULL);
	/* If this join fails, polling still finds the new slots. */
	if (ipc_reconnect(learn->ipc))
		ipc_learned_join(learn->ipc, learn->group);
	return EXIT_DONE;
}

static int on_restart(struct learn *learn)
{
	learn->attached = false;
	if (learn->follow || !learn->generation)
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "group %s was restarted; learn again from slot %" PRIu64,
		    learn->group, last_slot(learn) + 1);
}

/* Without --follow, the command must end even if the log grows faster than it is printed. */
static bool has_next_page(struct learn *learn)
{
	if (learn->cursor != learn->page_end)
		return false;
	if (!learn->follow && !learn->end)
		learn->end = learn->chosen + 1;
	return !learn->end || learn->cursor < learn->end;
}

/* One dump from the cursor.  *@again: another is needed at once. */
static int pull(struct learn *learn, bool *again)
{
	const struct ipc_reader reader = { learn, on_head, on_entry };
	uint64_t from = learn->cursor, count = learn->since_ms ? 0 : learn->count;
	int error = 0, code = learn->attached ? EXIT_DONE : attach(learn, &error);

	if (code)
		return code;
	if (!error)
		error = page_read(learn->ipc, learn->group, learn->cursor, count, &reader);
	printer_flush(&learn->printer);
	*again = error;
	if (error != -ENOENT && error != -ESHUTDOWN && error != -EAGAIN && error != CUT_NO_ID)
		learn->waits_us = 0;
	switch (error) {
	case 0:
		*again = has_next_page(learn);
		/* While slots arrive, a follower needs the status only to see an outage end. */
		if (learn->done || *again ||
		    (learn->follow && learn->cursor != from && !learn->staleness.since_us))
			return EXIT_DONE;
		return on_end(learn);
	case -EINTR:
	case -ENOBUFS:
		return EXIT_DONE;
	case -EIDRM:
		return on_restart(learn);
	case CUT_FIRST_SLOT:
		sleep_ms(learn->id_tries++ ? RETRY_MS : 0);
		learn->attached = false;
		return EXIT_DONE;
	case CUT_GAP:
		return on_gap(learn);
	case -ESTALE:
		return on_trimmed(learn, error);
	case -EAGAIN:
	case CUT_NO_ID:
		return on_unready(learn, error);
	case -ENOENT:
	case -ESHUTDOWN:
		return on_absent(learn, error);
	}
	return ipc_fail(learn->ipc, error);
}

static int learn_all(struct learn *learn)
{
	int error = learn->follow ? ipc_learned_join(learn->ipc, learn->group) : 0;
	int code = error ? ipc_fail(learn->ipc, error) : EXIT_DONE;
	bool again = false, gone = false;

	while (!code) {
		code = pull(learn, &again);
		if (!code)
			code = learn->follow ? output_flush_followed(&gone) :
					       output_flush(EXIT_DONE);
		if (gone || learn->done || (!again && !learn->follow))
			break;
		if (code || again)
			continue;
		if (ipc_learned_wait(learn->ipc, POLL_MS))
			sleep_ms(RETRY_MS);
	}
	if (code || gone)
		return code;
	if (learn->doubt[0])
		return staleness_fail(learn->group, learn->doubt);
	if (learn->since_ms)
		return fail(EXIT_MISSING, "this node has no entry of libpaxos from that time or later");
	return EXIT_DONE;
}

#define OPTIONS_OF struct learn
static const struct option_row learn_options[] = {
	{ "from", "SLOT", "start here, not at the oldest slot", AS_NUMBER(cursor, 1, INT64_MAX) },
	{ "tail", "N", "start at the last N values", AS_NUMBER(tail, 0, INT64_MAX) },
	{ "count", "N", "stop after N slots, including no-ops", AS_NUMBER(count, 1, INT64_MAX) },
	{ "follow", NULL, "keep printing new slots", AS_FLAG(follow) },
	{ "local", NULL, "print this node's log, even if it is out of date", AS_FLAG(local) },
	{ "sync", NULL, "wait for a quorum, and print nothing without one", AS_FLAG(sync) },
	{ "log", "ID", "fail if the group has another log", AS(position_parse_log, saved_log) },
	{ "raw", NULL, "print only the values, each followed by a newline", AS_FLAG(printer.raw) },
	{ "null", NULL, "like --raw, but end each value with NUL", 'z', AS_FLAG(printer.null) },
	{ "decode", NULL, "show the times and values of a libpaxos program",
	  AS_FLAG(printer.decode) },
	{ "since", "TIME", "decode, and start at 'YYYY-MM-DD HH:MM'",
	  AS(decode_parse_time, since_ms) },
	{ 0 },
};

/* Returns NULL if the options fit together. */
static const char *conflict(const struct learn *learn, const struct args *args)
{
	if (args->force)
		return "-f means --force, which learn does not accept: "
		       "use --follow to wait for new values";
	if (learn->local && learn->sync)
		return "--local cannot be combined with --sync";
	if (learn->printer.null && learn->printer.decode)
		return "--null cannot be combined with --decode or --since";
	if (learn->printer.raw && learn->printer.decode)
		return "--raw cannot be combined with --decode or --since";
	if (learn->seeks_tail && (learn->cursor || learn->since_ms))
		return "--tail cannot be combined with --from or --since";
	if (learn->seeks_tail && !learn->tail && !learn->follow)
		return "--tail 0 prints only new values, so it needs --follow";
	return NULL;
}

static int learn_run(const struct args *args)
{
	struct learn learn = { .seeks_tail = args_has(args, "tail") };
	int code = args_words(args, 1, 1) ?: args_store(args, &learn);

	learn.printer.raw |= learn.printer.null;
	learn.printer.decode |= !!learn.since_ms;
	if (!code && conflict(&learn, args))
		code = args_fail(args, "%s", conflict(&learn, args));
	if (code)
		return code;
	learn.group = args->word[0];
	learn.unconfirmed = !learn.local && !learn.sync && !learn.follow;
	learn.ipc = ipc_get(&code);
	return learn.ipc ? learn_all(&learn) : code;
}

COMMAND(learn, "learn", learn_run, CATEGORY_LOG, "GROUP", "print the chosen values in slot order",
	.example = "kv --from 100 --follow", .options = learn_options);
