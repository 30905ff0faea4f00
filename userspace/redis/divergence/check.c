// SPDX-License-Identifier: GPL-2.0
/*
 * A check is an operation in the log, so all hosts execute it on the same state.  Each then has two
 * digests to compare: of the results since the previous check, and of the keys that it names.
 *
 * The host with the lowest node id proposes the checks, and the next one steps in if it does not.
 * They sweep over all keys as long as there are writes.  An idle group sweeps rarely, so that it
 * hardly writes to its log.
 */
#include <sys/random.h>

#include "../log/entry.h"
#include "../log/log.h"
#include "../log/rules.h"
#include "../log/run.h"
#include "../log/turn.h"
#include "../log/write.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../server/timer.h"
#include "../server/version.h"
#include "../snapshot/away.h"
#include "../snapshot/extra.h"
#include "../snapshot/guard.h"
#include "check.h"
#include "pedigree.h"
#include "results.h"
#include "sample.h"
#include "vote.h"

#define IDLE_INTERVALS 600	/* between two sweeps without writes */
#define STANDBY_INTERVALS 3	/* that each further host waits for a check */

enum {
	FLAG_FIRST = 1,		/* of a sweep */
	FLAG_LAST = 2,
};

/* The digest of the results since the last check.  It is the same on all hosts. */
static struct {
	uint64_t digest;
	bool unknown;		/* a snapshot of another server series has interrupted it */
} results;

static struct {
	int64_t interval_ms;
	unsigned int idle;	/* intervals since the last check */
	unsigned int overdue;	/* those of them in which one was due */
	int64_t proposed_ms;
	uint64_t token;		/* of this host's check that is not yet executed; 0: none */
	bool written;		/* since the current sweep began */
	bool sweeping;		/* on any host */
	bool leading;		/* this host's sweep is the current one */
	struct sweep sweep;
} schedule;

void check_note(const struct command *command, struct redis_reply *reply)
{
	uint64_t digest;

	if (run.rules < 2)
		return;
	schedule.written = true;
	digest = results_digest_of(command, reply);
	if (digest)
		results.digest = results_chain(results.digest, digest);
}

void check_run(struct reader *operation)
{
	uint64_t token = read_u64(operation);
	uint32_t flags = read_u32(operation);
	const struct digests digests = {
		.data = sample_obstacle() ? 0 : sample_digest(operation, token),
		.results = results.digest,
		.has_results = !results.unknown,
	};

	results.digest = 0;
	results.unknown = false;
	schedule.idle = 0;
	schedule.overdue = 0;
	schedule.written &= !(flags & FLAG_FIRST);
	schedule.sweeping = !(flags & FLAG_LAST);
	schedule.leading = token == schedule.token && schedule.sweeping;
	if (token == schedule.token)
		schedule.token = 0;
	if (!sample_obstacle())
		vote_cast(token, &digests);
}

static void propose(void)
{
	struct bytes operation = { 0 }, sample = { 0 };
	uint32_t flags = schedule.leading ? 0 : FLAG_FIRST;

	if (getrandom(&schedule.token, sizeof(schedule.token), 0) != sizeof(schedule.token))
		return;
	if (!schedule.leading)
		sweep_reset(&schedule.sweep);
	if (sample_choose(&schedule.sweep, &sample))
		flags |= FLAG_LAST;
	schedule.proposed_ms = clock_steady_ms();
	bytes_put_u32(&operation, OPERATION_CHECK);
	bytes_put_u64(&operation, schedule.token);
	bytes_put_u32(&operation, flags);
	bytes_put(&operation, sample.at, sample.size);
	bytes_free(&sample);
	write_add(NULL, &operation);
	turn_has_work();
}

static bool is_due(void)
{
	unsigned int wait = 0;
	struct log_status status;

	schedule.idle++;
	if (!schedule.written && !schedule.sweeping && schedule.idle < IDLE_INTERVALS)
		return false;
	if (!rules_finalized() || guard_reason() || away() ||
	    (schedule.token && clock_steady_ms() - schedule.proposed_ms < 2 * LOG_TIMEOUT_MS))
		return false;
	if (log_status(&status) || !status.ready || !status.kernel.peers || status.filled >= 100)
		return false;
	for (unsigned int i = 0; i < status.kernel.peers && !schedule.leading; i++)
		wait += status.kernel.peer[i].node < status.node ? STANDBY_INTERVALS : 0;
	return schedule.overdue++ >= wait;
}

static void tick(struct redis_ctx *ctx, void *user)
{
	vote_repeat();
	if (is_due())
		propose();
	timer_start(schedule.interval_ms, tick, NULL);
}

static void save(struct bytes *bytes)
{
	bytes_put_u32(bytes, results.unknown ? 0 : redis.server_version());
	bytes_put_u64(bytes, results.digest);
	pedigree_save(bytes);
	vote_save(bytes);
}

static void load(struct reader *reader)
{
	uint32_t version = read_u32(reader);

	results.unknown = !version_is_comparable(version);
	results.digest = read_u64(reader);
	schedule.leading = false;
	pedigree_load(reader, version);
	vote_load(reader);
}

void check_open(uint64_t interval_ms)
{
	static struct extra extra = { .name = "paxos-results", .save = save, .load = load };

	if (sample_obstacle())
		redis.log(call_ctx, "warning",
			  "paxos: this host is not checked for divergence, because the command %s is renamed",
			  sample_obstacle());
	extra_register(&extra);
	schedule.interval_ms = interval_ms;
	if (interval_ms)
		timer_start(interval_ms, tick, NULL);
	vote_open();
}
