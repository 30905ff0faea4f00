// SPDX-License-Identifier: GPL-2.0
/*
 * Release series differ in how they format numbers, order Lua tables and parse ACL rules, so two of
 * them must never execute the same entry.
 *
 * Since rules 4, each operation names the series of its proposer.  The first one selects the
 * group's series, and only a switch changes it.  All hosts skip an operation of another series.  A
 * server of another series stops before the first operation that is not skipped, and continues only
 * from a snapshot that was saved after a switch to its own.
 *
 * Rules 4 have one name for both series of Redis 7.2.  In such a group, the first operation of
 * rules 5 selects one of them.
 *
 * Any server can execute a switch, so a switch can be undone until the new series has written.
 *
 * The proposer of a forced switch has executed entries of another series.  Its data is then the
 * group's, so all other hosts stop before that switch.
 */
#include <stdio.h>

#include "../../lib/log/outbox.h"
#include "../server/call.h"
#include "../server/version.h"
#include "../snapshot/away.h"
#include "../snapshot/extra.h"
#include "entry.h"
#include "rules.h"
#include "run.h"
#include "series.h"
#include "switch.h"
#include "write.h"

struct series series;

/* An entry that this server must not execute. */
struct obstacle {
	uint64_t slot;
	uint32_t series;	/* that executes it; 0: there is no obstacle */
	bool forced;		/* it is a forced switch */
};

static struct obstacle stop;

/* Not replicated, but saved with the data that it has affected. */
static struct force {
	uint64_t token;		/* of this host's forced switch; 0: none is pending */
	uint64_t through;	/* the end of the log when the administrator asked for it */
} force;

/* The rest of this entry is skipped, because series_admits() has judged it before its switch. */
static uint64_t switched;

struct change {
	uint32_t from, to;
	uint64_t applied;	/* by its proposer */
	uint64_t token;		/* 0 unless it is forced */
};

/* An operation of earlier rules may name none, or two, and is then for the group's. */
static uint32_t series_of(uint32_t operation)
{
	uint32_t its = operation >> OPERATION_SERIES_SHIFT;

	return !its || its == version_series_in(4, series.group) ? series.group : its;
}

static bool is_own(uint32_t its)
{
	return version_series_match(its, version_series());
}

static bool is_executed(uint32_t its)
{
	return !series.group || version_series_match(its, series.group);
}

static struct change read_change(uint32_t operation, struct reader *reader)
{
	struct change change = { .from = series_of(operation) };

	change.to = read_u32(reader);
	change.applied = read_u64(reader);
	change.token = read_u64(reader);
	if (reader->bad)
		change.to = 0;
	return change;
}

/*
 * A server of another series may take over only if it has every write.  A forced switch must also
 * know of the previous switch, because it may be a repetition, which nobody could get past.
 */
static bool takes_effect(const struct change *change)
{
	if (!change->to || (change->token && change->applied < series.since))
		return false;
	return version_series_match(change->from, series.group) ||
	       change->applied >= series.written;
}

static struct obstacle obstacle_in(struct reader operation)
{
	uint32_t word = read_u32(&operation), its = series_of(word);
	struct change change;

	if ((word & OPERATION_KIND) != OPERATION_SWITCH) {
		if (!is_own(its) && is_executed(its) && !force.token)
			return (struct obstacle){ .series = its };
		return (struct obstacle){ 0 };
	}
	change = read_change(word, &operation);
	if (change.token && change.token != force.token && takes_effect(&change) &&
	    run.slot >= force.through)
		return (struct obstacle){ .series = change.to, .forced = true };
	return (struct obstacle){ 0 };
}

/* The first part begins with the length of the operation. */
static struct obstacle obstacle_in_first_part(struct reader part)
{
	read_u32(&part);
	return obstacle_in(part);
}

/* The last part of a long operation to arrive is its first, or finds that one stored. */
static struct obstacle obstacle_in_part(const struct entry_head *head, struct reader part)
{
	if (!head->part)
		return obstacle_in_first_part(part);
	for (const struct unfinished *value = run.parts.first; value; value = value->next)
		if (value->origin == head->origin && value->number == head->number - head->part &&
		    value->part[0].data)
			return obstacle_in_first_part((struct reader){
				.at = value->part[0].data, .left = value->part[0].size,
			});
	return (struct obstacle){ 0 };
}

static struct obstacle find_obstacle(const void *value, size_t size)
{
	struct reader reader = { .at = value, .left = size }, operation = { 0 };
	struct obstacle obstacle = { 0 };
	struct entry_head head;

	if (!entry_is_ours(value, size, &head))
		return obstacle;
	read_bytes(&reader, ENTRY_HEAD_BYTES);
	if (head.kind == ENTRY_PART)
		return obstacle_in_part(&head, reader);
	while (!obstacle.series && reader.left && !reader.bad) {
		operation.at = (const unsigned char *)read_block(&reader, &operation.left);
		if (operation.at)
			obstacle = obstacle_in(operation);
	}
	return obstacle;
}

bool series_stopped(void)
{
	return stop.slot == run.slot + 1;
}

bool series_overruled(void)
{
	return series_stopped() && stop.forced;
}

bool series_forcing(void)
{
	return force.token;
}

void series_force(uint64_t through)
{
	force = (struct force){ .token = write_outbox.origin + run.slot, .through = through };
	stop.slot = 0;
}

bool series_admits(uint64_t slot, const void *value, size_t size)
{
	struct obstacle obstacle;

	if (series_stopped() && slot > stop.slot)
		return false;
	obstacle = find_obstacle(value, size);
	if (!obstacle.series)
		return true;
	stop = obstacle;
	stop.slot = slot;
	force = (struct force){ 0 };
	redis.log(call_ctx, "warning", "paxos: stopping before slot %llu: %s",
		  (unsigned long long)slot, series_reason());
	away_hold();
	return false;
}

bool series_begin(uint32_t operation)
{
	uint32_t its = series_of(operation);

	if (switched == run.entries)
		return false;
	if (its != series.group) {
		if (!is_executed(its))
			return false;
		series.group = its;
		series.since = run.slot;
	}
	if (its && !is_own(its) && !force.token)
		run_stop("is for the server series %s", version_series_name(its).text);
	series.written = run.slot;
	return true;
}

void series_propose(struct client *client, uint32_t to)
{
	struct bytes operation = { 0 };

	bytes_put_u32(&operation, OPERATION_SWITCH);
	bytes_put_u32(&operation, version_series_in(rules_version(), to));
	bytes_put_u64(&operation, run_applied());
	bytes_put_u64(&operation, force.token);
	write_now(client, &operation);
}

void series_run_switch(struct client *client, uint32_t operation, struct reader *reader)
{
	struct change change = read_change(operation, reader);

	if (!takes_effect(&change)) {
		client_refuse(client, "TRYAGAIN nothing was changed: another host has switched");
		return;
	}
	if (change.token == force.token)
		force = (struct force){ 0 };
	if (change.to != series.group || change.token) {
		series.group = change.to;
		series.since = run.slot;
		switched = run.entries;
		redis.log(call_ctx, "notice", "paxos: the group has switched to %s at slot %llu",
			  version_series_name(change.to).text, (unsigned long long)run.slot);
		switch_announce();
	}
	client_answer_ok(client);
}

uint64_t series_floor(void)
{
	return series_stopped() ? switch_slot_after(run.slot) : 0;
}

const char *series_reason(void)
{
	static char text[160];
	uint32_t needed = series_stopped() ? stop.series : series.group;

	if (force.token)
		return "this server is replaying the log for a forced switch";
	if (!needed || (is_own(needed) && !series_stopped()))
		return NULL;
	if (is_own(needed))
		return "this server needs a snapshot from the host that forced a switch";
	snprintf(text, sizeof(text),
		 "standby: the log is for %s, not %s: see UPGRADING in paxos-redis(7)",
		 version_series_name(needed).text, version_series_name(version_series()).text);
	return text;
}

static void save(struct bytes *bytes)
{
	bytes_put_u32(bytes, series.group);
	bytes_put_u64(bytes, series.since);
	bytes_put_u64(bytes, series.written);
	bytes_put_u64(bytes, force.token);
	bytes_put_u64(bytes, force.through);
}

static void load(struct reader *reader)
{
	series.group = read_u32(reader);
	series.since = read_u64(reader);
	series.written = read_u64(reader);
	force.token = read_u64(reader);
	force.through = read_u64(reader);
	stop.slot = 0;
}

void series_open(void)
{
	static struct extra extra = { .name = "paxos-series", .save = save, .load = load };

	extra_register(&extra);
}
