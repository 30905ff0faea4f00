// SPDX-License-Identifier: GPL-2.0
/*
 * The administrator switches the group with PAXOS.SWITCH.  The group also switches by itself once
 * every server has the new series, provided that one of them has every write.
 *
 * What the peers announce only decides when to propose a switch or to fetch a snapshot.  The log
 * decides who executes an entry: see series.c.
 *
 * A host that stands by cannot save the later slots, so it frees its journal with the snapshots of
 * its peers.  Otherwise its node would stop voting, and two such nodes could not commit the switch.
 */
#include <sys/param.h>

#include "../../lib/health.h"
#include "../../lib/snapshot/space.h"
#include "../clients/command.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../server/timer.h"
#include "../server/version.h"
#include "../snapshot/away.h"
#include "../snapshot/guard.h"
#include "../snapshot/saving.h"
#include "log.h"
#include "peers.h"
#include "rules.h"
#include "run.h"
#include "series.h"
#include "switch.h"

#define MAGIC 0x31565850	/* "PXV1" */
#define ANNOUNCE_MS 500
#define HEARD_MS 3000		/* for which an announcement shows that its server runs */
#define RETRY_MS 2000		/* between two proposals */

static struct member {
	uint16_t node;
	uint32_t series, version, rdb_version;
	uint32_t group;		/* as of @slot */
	uint64_t since, slot;
	bool has_data;
	int64_t heard_ms;
} members[PAXOS_NODES_MAX];

static struct {
	bool requested;		/* on this host, while it stood by */
	int64_t next_ms;
} takeover;

/* A host that stands by needs a snapshot of this slot to trim its log. */
static uint64_t trim_goal;

static bool runs(const struct member *member)
{
	return member && member->node && clock_steady_ms() - member->heard_ms < HEARD_MS;
}

static struct member *member_of(uint16_t node)
{
	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if (member->node == node)
			return member;
	return NULL;
}

uint64_t switch_slot_after(uint64_t slot)
{
	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if (runs(member) && version_series_match(member->group, version_series()) &&
		    member->since > slot)
			return member->since;
	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if (runs(member) && trim_goal > slot && member->slot >= trim_goal &&
		    version_is_readable(member->rdb_version, version_of_server()))
			return trim_goal;
	return 0;
}

void switch_note_version(uint16_t node, uint32_t version)
{
	struct member *member = member_of(node) ?: member_of(0);

	if (member && !runs(member))
		*member = (struct member){
			.node = node,
			.series = version_series_of(version),
			.version = version,
			.heard_ms = clock_steady_ms() - HEARD_MS,
		};
}

unsigned int switch_node_of_other_series(unsigned int rules, bool running)
{
	uint32_t own = version_series_in(rules, version_series());

	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if ((running ? runs(member) : member->node) &&
		    !version_series_match(member->series, own))
			return member->node;
	return 0;
}

unsigned int switch_node_of_other_version(void)
{
	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if (member->node && (member->series != version_series() ||
				     member->version != (uint32_t)redis.server_version()))
			return member->node;
	return 0;
}

/* Before rules 4, a member's module may be too old to announce itself. */
bool switch_lacks_data(const struct ipc_status *status, uint16_t node)
{
	const struct member *member = member_of(node);

	if (runs(member))
		return !member->has_data;
	for (unsigned int i = 0; i < status->peers; i++)
		if (status->peer[i].node == node && peers_is_tie_breaker(&status->peer[i]))
			return true;
	return rules_version() >= 4;
}

void switch_announce(void)
{
	bool usable = guard_verified() && !series_forcing();
	struct bytes message = { 0 };

	bytes_put_u32(&message, MAGIC);
	bytes_put_u32(&message, version_series_in(4, version_series()));
	bytes_put_u32(&message, redis.server_version());
	bytes_put_u32(&message, version_of_server());
	bytes_put_u32(&message, usable ? series.group : 0);
	bytes_put_u64(&message, series.since);
	bytes_put_u64(&message, guard_verified() ? run.slot : 0);
	bytes_put_u32(&message, guard_verified() && !away());
	peers_send(0, message.at, message.size);
	bytes_free(&message);
}

static void on_announcement(uint16_t node, const void *message, size_t size)
{
	struct reader reader = { .at = message, .left = size };
	struct member *member = member_of(node) ?: member_of(0);
	struct member heard = { .node = node, .heard_ms = clock_steady_ms() };

	read_u32(&reader);
	heard.series = read_u32(&reader);
	heard.version = read_u32(&reader);
	heard.series = version_series_refine(heard.series, heard.version);
	heard.rdb_version = read_u32(&reader);
	heard.group = read_u32(&reader);
	heard.since = read_u64(&reader);
	heard.slot = read_u64(&reader);
	heard.has_data = read_u32(&reader);
	if (reader.bad || !member)
		return;
	*member = heard;
	if (series_floor())
		away_too_long();
}

static bool all_have_own_series(const struct ipc_status *status)
{
	for (unsigned int i = 0; i < status->peers; i++) {
		const struct member *member = member_of(status->peer[i].node);

		if (runs(member) ? member->series != version_series() :
				   !peers_is_tie_breaker(&status->peer[i]))
			return false;
	}
	return true;
}

static void take_over_if_due(const struct log_status *status)
{
	takeover.requested &= series_reason() && !series_stopped();
	if (!series_reason() || !log_following() || !status->ready || run.slot < status->chosen ||
	    clock_steady_ms() < takeover.next_ms)
		return;
	if (!takeover.requested && !series_forcing() && !all_have_own_series(&status->kernel))
		return;
	takeover.next_ms = clock_steady_ms() + RETRY_MS;
	series_propose(NULL, version_series());
}

/* A transfer could never reach a goal that moves. */
static void update_trim_goal(const struct log_status *status)
{
	if (away())
		return;
	trim_goal = space_goal(saving_space(), LOG_CLAIM_NAME, &status->kernel, status->chosen, 0);
	if (status->needs_snapshot)
		trim_goal = MAX(status->snapshot, run.slot + 1);
}

static void tick(struct redis_ctx *ctx, void *user)
{
	struct log_status status;

	if (!log_status(&status)) {
		for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
			if (!peers_include(&status.kernel, member->node))
				member->node = 0;
		update_trim_goal(&status);
		take_over_if_due(&status);
	}
	switch_announce();
	timer_start(ANNOUNCE_MS, tick, NULL);
}

/* On a host that serves. */
static int hand_over(struct redis_ctx *ctx, const struct redis_string *name)
{
	const struct member *target = NULL;
	struct client *client;

	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if (runs(member) && is_word(name, version_series_name(member->series).text))
			target = member;
	if (!target)
		return redis.answer_error(ctx,
					  "ERR paxos: no running host has that series: upgrade one first, and see paxos_server_series in its INFO paxos");
	if (version_series_match(target->series, series.group))
		return redis.answer_error(ctx,
					  "ERR paxos: before rules 5, both series of Redis 7.2 execute the log: see UPGRADING in paxos-redis(7)");
	if (!version_is_readable(version_of_server(), target->rdb_version))
		return answer_errorf(ctx,
				     "ERR paxos: the server on node %u cannot load RDB version %u, in which this server saves",
				     target->node, version_of_server());
	client = client_block(ctx);
	if (client)
		series_propose(client, target->series);
	return REDIS_OK;
}

/* On a host that stands by.  The reply does not wait, because such a host closes connections. */
static int take_over(struct redis_ctx *ctx, bool force)
{
	struct log_status status;

	if (!series_stopped()) {
		takeover.requested = true;
		return redis.answer_status(ctx, "OK");
	}
	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if (runs(member) && (member->slot > run.slot ||
				     (version_series_match(member->series, member->group) &&
				      member->slot == run.slot)))
			return answer_errorf(ctx,
					     "ERR paxos: this host lacks later writes: run the command on node %u",
					     member->node);
	if (!force)
		return redis.answer_error(ctx,
					  "ERR paxos: this host lacks later writes: start a server of the log's series, or see FORCE in paxos-redis(7)");
	redis.log(ctx, "warning", "paxos: executing the entries of another series from slot %llu",
		  (unsigned long long)run.slot + 1);
	log_status(&status);
	series_force(MAX(health_log_end(&status.kernel), run.slot + 1));
	away_continue();
	return redis.answer_status(ctx, "OK");
}

/* PAXOS.SWITCH SERIES [FORCE] */
static int request_switch(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	bool own = is_word(argv[1], version_series_name(version_series()).text);

	if (argc > 3 || (argc == 3 && !is_word(argv[2], "force")))
		return redis.answer_error(ctx, "ERR usage: PAXOS.SWITCH SERIES [FORCE]");
	if (rules_version() < 4 && !series_stopped())
		return redis.answer_error(ctx, "ERR paxos: " RULES_ADVICE);
	if (!guard_verified() || away())
		return answer_errorf(ctx, "TRYAGAIN nothing was changed: %s",
				     away_reason() ?: guard_reason());
	if (!series_reason())
		return own ? redis.answer_status(ctx, "OK") : hand_over(ctx, argv[1]);
	if (!own)
		return answer_errorf(ctx,
				     "ERR paxos: this host stands by, and can switch the group only to %s",
				     version_series_name(version_series()).text);
	return take_over(ctx, argc == 3);
}

void switch_open(void)
{
	command_add_admin("paxos.switch", -2, request_switch, request_switch);
	peers_listen(MAGIC, on_announcement);
	timer_start(0, tick, NULL);
}
