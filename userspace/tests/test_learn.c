// SPDX-License-Identifier: GPL-2.0
/*
 * Following the log against a scripted kernel: whatever each dump does, the
 * slots come out once each, in order.  The source is included, since what is
 * tested is static there.  The script replaces the fake node's dumps and status.
 */
#include <stdlib.h>
#include <unistd.h>

#include "../paxosctl/log/learn.c"
#include "fake_clock.h"
#include "fake_node.h"
#include "tap.h"

#define STEPS_LOST 64
#define OTHER_CLUSTER 99	/* the generation of a group of another cluster */
#define OTHER_LOG 98		/* and of a new log with the same cluster UUID */
#define ANCESTOR 5		/* the id of a log that agrees with this one through slot 2 */
#define LOG 1
#define VALUE_EVERY 300		/* slots, in a log that is not scripted */

struct step {
	int error;		/* of the dump, after its entries */
	uint64_t generation;
	uint64_t first;
	uint64_t from;		/* entries @from..@to, without @missing */
	uint64_t to;
	uint64_t missing;
};

static const struct step *script;
static uint64_t noops;		/* slots up to this hold no value */
static uint64_t lost_from;	/* the no-ops from this slot on mark a salvage's loss; 0: none */
static uint64_t generation_now;
static unsigned int unnamed;	/* so many more statuses have no log id */
static uint64_t delivered = 1;
static uint64_t oldest = 1;	/* slot of a log that is not scripted */
static uint64_t slots_read;	/* from a log that is not scripted */

int ipc_status(struct ipc *ipc, const char *group, struct ipc_status *status)
{
	(void)ipc;
	(void)group;
	*status = (struct ipc_status) {
		.cluster = { generation_now == OTHER_CLUSTER },
		.lineage = { .known = !unnamed, .id = { generation_now == OTHER_LOG ? 2 : LOG },
			     .ancestors = 1, .ancestor = { { { ANCESTOR }, 2 } } },
		.state = PAXOS_STATE_OK, .leader = 1, .first = oldest, .delivered = delivered,
	};
	unnamed -= !!unnamed;
	return 0;
}

/* A log with few values, which has grown since its status was read. */
static int dump_sparse_log(uint64_t from, uint64_t count, const struct ipc_reader *reader)
{
	int error = reader->head(reader->context, &(struct ipc_log) {
		.first = oldest, .chosen = delivered, .generation = 7 });

	if (!error && from && from < oldest)
		return -ESTALE;
	for (from = from ?: oldest; !error && from <= delivered + VALUE_EVERY; from++) {
		struct ipc_entry entry = {
			.slot = from,
			.type = from % VALUE_EVERY ? PAXOS_ENTRY_NOOP : PAXOS_ENTRY_VALUE,
		};
		char value[24];

		entry.value = value;
		entry.length = snprintf(value, sizeof(value), "%" PRIu64, from);
		slots_read++;
		error = reader->entry(reader->context, &entry);
		if (count && !--count)
			break;
	}
	return error;
}

int ipc_learn(struct ipc *ipc, const char *group, uint64_t from, uint64_t count,
	      const struct ipc_reader *reader)
{
	const struct step *step = script;
	int error = 0;

	(void)ipc;
	(void)group;
	if (!step)
		return dump_sparse_log(from, count, reader);
	generation_now = step->generation;
	if (step->generation)
		error = reader->head(reader->context, &(struct ipc_log) {
			.first = step->first, .generation = step->generation });
	/* A request for only the header leaves the step to the next dump. */
	if (step->generation && from == INT64_MAX)
		return error;
	script++;
	for (uint64_t slot = step->from; !error && slot && slot <= step->to; slot++) {
		struct ipc_entry entry = {
			.slot = slot, .origin = 2, .ballot = 1 << 16 | 2,
			.type = slot > noops ? PAXOS_ENTRY_VALUE : PAXOS_ENTRY_NOOP,
		};
		char value[24];

		if (lost_from && slot >= lost_from && slot <= noops) {
			entry.origin = 65535;
			entry.ballot = 1 << 16 | 1;
		}
		entry.value = value;
		entry.length = snprintf(value, sizeof(value), "%" PRIu64, slot);
		if (slot != step->missing)
			error = reader->entry(reader->context, &entry);
	}
	return error ? error : step->error;
}

static char errors[512];	/* of the latest follows() */

static bool because(const char *reason)
{
	return strstr(errors, reason);
}

/* Follows @learn through @steps: whether @expected was printed, and @code returned. */
static bool follows(struct learn learn, const struct step *steps, const char *expected, int code)
{
	FILE *terminal = stdout, *err = stderr;
	char *printed = NULL;
	size_t size;
	bool same;

	learn.group = "kv";
	learn.local = true;
	learn.printer.raw = true;
	script = steps;
	generation_now = 0;
	stdout = open_memstream(&printed, &size);
	errors[0] = '\0';
	stderr = fmemopen(errors, sizeof(errors), "w");
	code -= learn_all(&learn);
	fclose(stderr);
	stderr = err;
	fclose(stdout);
	stdout = terminal;
	for (char *at = printed; *at; at++)
		if (*at == '\n')
			*at = ' ';
	same = !code && !strcmp(printed, expected);
	if (!same)
		printf("# printed '%s', code off by %d\n# %s\n", printed, code, errors);
	free(printed);
	return same;
}

/* What @steps print for people. */
static bool shows(const struct step *steps, uint64_t count, const char *expected)
{
	struct learn learn = { .group = "kv", .count = count, .local = true };
	FILE *terminal = stdout;
	char *printed = NULL;
	size_t size;
	bool same;

	script = steps;
	noops = 3;
	stdout = open_memstream(&printed, &size);
	same = !learn_all(&learn);
	fclose(stdout);
	stdout = terminal;
	noops = 0;
	same = same && !strcmp(printed, expected);
	if (!same)
		printf("# printed '%s'\n", printed);
	free(printed);
	return same;
}

/* Nobody reads what is printed, and nothing new comes. */
static bool ends_with_its_reader(void)
{
	static const struct step quiet[STEPS_LOST] = { [0 ... STEPS_LOST - 1] = { 0, 7, 1, 0, 0, 0 } };
	FILE *terminal = stdout;
	int end[2], code;

	if (pipe(end))
		return false;
	close(end[0]);
	script = quiet;
	generation_now = 0;
	stdout = fdopen(end[1], "w");
	code = learn_all(&(struct learn) { .group = "kv", .follow = true });
	fclose(stdout);
	stdout = terminal;
	return !code && script == quiet + 1;
}

static bool tail_is(uint64_t values, const char *expected)
{
	return follows((struct learn) { .seeks_tail = true, .tail = values }, NULL, expected, 0);
}

static void test_tail(void)
{
	delivered = 1199;
	tap_ok(tail_is(2, "600 900 "), "--tail counts values, and omits those that came later");
	tap_ok(tail_is(3, "300 600 900 ") && tail_is(4, "300 600 900 "), "it stops at the start");
	tap_ok(follows((struct learn) { .seeks_tail = true, .follow = true, .count = VALUE_EVERY },
		       NULL, "1200 ", 0), "--tail 0 prints only new values");
	oldest = 500;
	tap_ok(tail_is(2, "600 900 ") && tail_is(3, "600 900 "), "it stops at the trim point");
	oldest = 1;
	delivered = 3000000;
	slots_read = 0;
	tap_ok(tail_is(2, "2999700 3000000 ") && slots_read < 5 * VALUE_EVERY,
	       "--tail reads only the end of a long log");
	delivered = 1;
}

static bool resumes(uint8_t log, uint64_t from, const char *expected, int code)
{
	static const struct step steps[] = { { 0, 7, 1, 1, 4, 0 } };

	return follows((struct learn) { .saved_log = { log }, .cursor = from }, steps, expected,
		       code);
}

static void test_log_id(void)
{
	static const struct step swapped[] = { { -EINTR, 7, 1, 0, 0, 0 }, { 0, 8, 1, 1, 4, 0 } };
	static const struct step first[] = { { 0, 7, 1, 1, 2, 0 }, { 0, 7, 1, 1, 2, 0 } };

	tap_ok(resumes(LOG, 3, "3 4 ", 0), "--log accepts its log");
	tap_ok(resumes(LOG, 9, "", 0), "also on a node that has not reached the position");
	tap_ok(resumes(9, 3, "", EXIT_MISSING) && because("not 09000000-") &&
	       resumes(9, 9, "", EXIT_MISSING) && because("not 09000000-"),
	       "it refuses another log, however short");
	tap_ok(resumes(ANCESTOR, 3, "3 4 ", 0), "it accepts a position that a salvage kept");
	tap_ok(resumes(ANCESTOR, 4, "", EXIT_MISSING) && because("only through slot 2"),
	       "but not a later one");
	tap_ok(resumes(ANCESTOR, 0, "", EXIT_MISSING) && because("only through slot 2"),
	       "and no ancestor without a position");
	unnamed = 2;
	tap_ok(resumes(9, 1, "", EXIT_MISSING) && because("not 09000000-"),
	       "it waits until the node knows its log id");
	tap_ok(follows((struct learn) { .saved_log = { LOG } }, swapped, "", EXIT_REFUSED) &&
	       because("was restarted"),
	       "nothing is printed from a group that restarted after the check");
	unnamed = 1;
	tap_ok(follows((struct learn) { 0 }, first, "1 2 ", 0) && script == first + 2,
	       "the log id is read again when an empty log gets its first slot");
}

int main(void)
{
	static const struct step once[] = { { 0, 7, 3, 3, 5, 0 } };
	static const struct step interrupted[] = {
		{ -EINTR, 7, 1, 1, 2, 0 }, { -ENOBUFS, 7, 1, 2, 4, 0 }, { 0, 7, 1, 1, 6, 0 },
	};
	static const struct step gap[] = { { 0, 7, 1, 1, 4, 3 }, { 0, 7, 1, 3, 4, 0 } };
	static const struct step hole[] = { { 0, 7, 1, 1, 4, 3 }, { 0, 7, 1, 3, 4, 3 } };
	static const struct step trimmed[] = { { 0, 7, 1, 1, 2, 0 }, { -ESTALE, 0, 0, 0, 0, 0 } };
	static const struct step woken[] = {
		{ 0, 7, 1, 1, 2, 0 }, { 0, 7, 1, 0, 0, 0 }, { 0, 7, 1, 3, 3, 0 },
		{ -ESTALE, 0, 0, 0, 0, 0 },
	};
	static const struct step restarted[] = {
		{ -ESHUTDOWN, 7, 1, 1, 2, 0 }, { -ENOENT, 0, 0, 0, 0, 0 }, { -EAGAIN, 0, 0, 0, 0, 0 },
		{ 0, 8, 1, 3, 3, 0 }, { 0, 8, 1, 3, 3, 0 }, { -ESTALE, 0, 0, 0, 0, 0 },
	};
	static const struct step replaced[] = {
		{ 0, 7, 1, 1, 2, 0 }, { 0, OTHER_CLUSTER, 1, 3, 3, 0 },
		{ -ESTALE, OTHER_CLUSTER, 1, 3, 3, 0 },
	};
	static const struct step quiet[] = { { 0, 7, 1, 1, 4, 0 } };
	static const struct step refounded[] = {
		{ 0, 7, 1, 1, 2, 0 }, { 0, OTHER_LOG, 1, 3, 3, 0 },
		{ -ESTALE, OTHER_LOG, 1, 3, 3, 0 },
	};
	static const struct step away[] = { { -ENOENT, 0, 0, 0, 0, 0 } };
	static const struct step starting[] = {
		{ -EAGAIN, 0, 0, 0, 0, 0 }, { -EAGAIN, 0, 0, 0, 0, 0 }, { 0, 7, 1, 1, 2, 0 },
	};
	static const struct step damaged[] = {
		{ -EAGAIN, 7, 1, 1, 2, 0 }, { -EAGAIN, 7, 1, 0, 0, 0 }, { -EAGAIN, 7, 1, 3, 3, 0 },
		{ 0, 7, 1, 4, 4, 0 },
	};
	/* More than are asked for within the timeout. */
	static const struct step lost[STEPS_LOST] = {
		[0 ... STEPS_LOST - 1] = { -EAGAIN, 0, 0, 0, 0, 0 },
	};

	fake_clock.us = 1;	/* learn takes 0 for no time at all */
	tap_ok(follows((struct learn) { 0 }, once, "3 4 5 ", 0),
	       "without --from it starts at the first there is");
	tap_ok(follows((struct learn) { .cursor = 4 }, once, "4 5 ", 0),
	       "with --from it starts there");
	tap_ok(follows((struct learn) { .count = 2 }, once, "3 4 ", 0), "--count bounds it");
	tap_ok(follows((struct learn) { 0 }, interrupted, "1 2 3 4 5 6 ", 0),
	       "an interrupted dump is taken up where it broke off");
	tap_ok(follows((struct learn) { 0 }, gap, "1 2 3 4 ", 0), "a gap is read again");
	tap_ok(follows((struct learn) { 0 }, hole, "1 2 ", EXIT_UNHEALTHY) &&
	       because("slot 3 is missing"), "a slot that stays missing ends it");
	tap_ok(follows((struct learn) { .follow = true }, trimmed, "1 2 ", EXIT_MISSING) &&
	       because("slot 3 is trimmed"), "a trimmed slot ends it");
	tap_ok(follows((struct learn) { .follow = true }, woken, "1 2 3 ", EXIT_MISSING) &&
	       because("slot 4 is trimmed"), "following prints what is new, each once");
	tap_ok(follows((struct learn) { .follow = true, .count = 3 }, woken, "1 2 3 ", 0),
	       "--count ends following");
	tap_ok(follows((struct learn) { .follow = true }, restarted, "1 2 3 ", EXIT_MISSING) &&
	       because("slot 4 is trimmed"), "a group that is restarted is followed on");
	tap_ok(follows((struct learn) { .follow = true }, replaced, "1 2 ", EXIT_MISSING) &&
	       because("a different cluster"), "another cluster under the same name is not");
	tap_ok(follows((struct learn) { .follow = true }, refounded, "1 2 ", EXIT_MISSING) &&
	       because("a different log"), "nor is a new log with the same cluster UUID");
	tap_ok(follows((struct learn) { .follow = true }, away, "", EXIT_MISSING) &&
	       because("No such file"), "a group that never was is not waited for");
	tap_ok(follows((struct learn) { 0 }, starting, "1 2 ", 0),
	       "a group that starts is waited for");
	tap_ok(follows((struct learn) { 0 }, damaged, "1 2 3 4 ", 0),
	       "a slot that is being repaired is waited for");
	tap_ok(shows(quiet, 0, "1..3  (3 no-ops)\n4  1.2  node 2  4\n"), "no-ops in a row share a line");
	tap_ok(shows(quiet, 1, "1  1.2  node 2  (no-op)\n"), "one alone has its own");
	tap_ok(shows(quiet, 2, "1..2  (2 no-ops)\n"), "--count counts slots");
	lost_from = 2;
	tap_ok(shows(quiet, 3, "1  1.2  node 2  (no-op)\n2..3  (2 slots lost in a salvage)\n"),
	       "slots that a salvage lost do not share a line with other no-ops");
	lost_from = 3;
	tap_ok(shows(quiet, 3, "1..2  (2 no-ops)\n3  1.1  node 65535  (lost in a salvage)\n"),
	       "and a single one is named too");
	lost_from = 0;
	tap_ok(ends_with_its_reader(), "following ends when nobody reads it");
	test_tail();
	test_log_id();
	settings.timeout_ms = 100;
	tap_ok(follows((struct learn) { 0 }, lost, "", EXIT_UNHEALTHY) &&
	       because("is corrupt"), "but no longer than --timeout");
	return tap_done();
}
