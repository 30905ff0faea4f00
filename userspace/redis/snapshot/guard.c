// SPDX-License-Identifier: GPL-2.0
/*
 * Keeps the server from using data that does not belong to the group's log.
 *
 * The data is verified after each load and after each restart of the group.  Until then no entry is
 * applied, no request is served, no peer gets a snapshot, and the log is neither claimed nor
 * trimmed.  Verification may have to wait for the group, so it is retried from a timer.
 *
 * A server without usable data has nothing to verify, and instead checks whose log it is.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../lib/log/reporter.h"
#include "../failover/report.h"
#include "../log/write.h"
#include "../log/read.h"
#include "../log/run.h"
#include "../log/series.h"
#include "../log/switch.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../server/timer.h"
#include "away.h"
#include "claim.h"
#include "guard.h"
#include "invalid.h"
#include "offer.h"
#include "snapshot.h"
#include "tail.h"
#include "verify.h"

#define HOLD_MS 5000		/* until requests fail instead of waiting */
#define QUICK_MS 20		/* between checks while requests are waiting */
#define SLOW_MS 500
#define RESCUE_MS 10000
#define CATCHING_UP "the snapshot cannot be verified until this node catches up"

static struct {
	bool verified;
	bool attached;		/* verified, and the log's identity is known */
	int64_t since_ms;	/* when requests were last served */
	int64_t rescue_ms;	/* when to retry saving rejected data */
	uint64_t trusted;
	bool vouched;
	bool reading;		/* the log, to find out whose it is */
	uint64_t timer;
	char reason[200];
} guard;

bool guard_verified(void)
{
	return guard.verified;
}

const char *guard_reason(void)
{
	if (guard.verified)
		return series_reason() ?: claim_missing();
	if (invalid_reason())
		return invalid_reason();
	return guard.reason[0] ? guard.reason : GUARD_UNVERIFIED;
}

bool guard_overdue(void)
{
	if (invalid_reason() || (guard.verified && series_reason() && !away()))
		return true;
	return guard.since_ms && clock_steady_ms() - guard.since_ms > HOLD_MS;
}

void guard_trust(uint64_t slot)
{
	guard.trusted = slot;
	guard.vouched = false;
}

void guard_vouch(uint64_t slot)
{
	guard.trusted = slot;
	guard.vouched = true;
}

/* True if @why is new. */
static bool wait_because(const char *why)
{
	if (!strncmp(guard.reason, why, sizeof(guard.reason) - 1))
		return false;
	snprintf(guard.reason, sizeof(guard.reason), "%s", why);
	redis.log(NULL, "notice", "paxos: not serving yet: %s", why);
	return true;
}

static void reject(enum verdict verdict)
{
	/* Redis cannot save while a child process is running. */
	if (redis.ctx_flags(call_ctx) & REDIS_CTX_ACTIVE_CHILD)
		return;
	if (clock_steady_ms() < guard.rescue_ms)
		return;
	if (!snapshot_rescue()) {
		guard.rescue_ms = clock_steady_ms() + RESCUE_MS;
		wait_because("the data does not match the log and cannot be saved to disk");
		return;
	}
	tail_warn();
	redis.log(NULL, "warning",
		  "paxos: the data at slot %llu %s; exiting. Do not delete %s: it may be the only copy. If another host serves this group's data, rename the file and restart. %s RECOVERY in paxos-redis(7)",
		  (unsigned long long)run.slot,
		  verdict == VERDICT_AHEAD ? "has writes that the salvaged log lacks" :
		  "belongs to a different log", snapshot_file(),
		  verdict == VERDICT_AHEAD ? "Otherwise see" :
		  "To restore it into a new group, rename it, start the servers, and run paxos-redis restore FILE. See");
	report_fatal(0, "the data does not match the group's log: see the server's log");
	exit(1);
}

static void admit(const struct log_status *status)
{
	/* A salvage may have lost proposals that were already reported as chosen. */
	if (run.slot && memcmp(source_of_data()->id, status->lineage.id, SOURCE_ID_BYTES))
		write_abandon();
	source_adopt(status);
	guard.verified = true;
	guard.attached = status->lineage.known;
	guard_trust(0);
	if (!guard.attached)
		return;
	tail_verify(status);
	redis.log(NULL, "notice", "paxos: resuming from slot %llu",
		  (unsigned long long)run.slot + 1);
	if (!away())
		log_follow(run.slot);
	switch_announce();
}

/*
 * A node that skipped to the data's own slot would have no entry to compare it with.  If the peers
 * still have such entries, the node therefore skips only to a slot before them.
 */
static bool fetches_last_entries(const struct log_status *status)
{
	uint64_t slot = run.slot > SOURCE_RECENT ? run.slot - SOURCE_RECENT : 0, wanted = 0;

	if (slot < status->snapshot)
		slot = status->snapshot;
	if (!status->needs_snapshot || slot < status->chosen || slot >= run.slot ||
	    slot > snapshot_slot() || guard.trusted == run.slot)
		return false;
	return !log_snapshot_installed(slot, &wanted) || wanted;
}

static void examine(const struct log_status *status)
{
	enum verdict verdict = verify(source_of_data(), status);

	if (verdict == VERDICT_VALID && fetches_last_entries(status)) {
		wait_because(CATCHING_UP);
		return;
	}
	if (guard.trusted == run.slot && (verdict == VERDICT_UNDECIDED ||
					  (verdict == VERDICT_PENDING && guard.vouched) ||
					  (verdict == VERDICT_AHEAD && run.slot <= status->chosen)))
		verdict = VERDICT_VALID;
	switch (verdict) {
	case VERDICT_VALID:
		admit(status);
		break;
	case VERDICT_PENDING:
		wait_because(CATCHING_UP);
		break;
	case VERDICT_UNDECIDED:
		if (wait_because("the log entries needed to verify the snapshot are gone"))
			redis.log(NULL, "warning",
				  "paxos: if no peer can supply a snapshot and you are sure that %s belongs to this log, restart with the module arguments \"trust-snapshot %llu\"",
				  snapshot_file(), (unsigned long long)run.slot);
		break;
	case VERDICT_AHEAD:
	case VERDICT_FOREIGN:
		reject(verdict);
		return;
	}
	if (status->needs_snapshot || verdict == VERDICT_UNDECIDED)
		away_too_long();
}

/* Exits if the group belongs to another application. */
static bool owns_log(const struct log_status *status)
{
	const char *why;
	enum owner_verdict verdict = session_check_owner(log_session(), &status->kernel, &why);

	if (verdict == OWNER_FOREIGN) {
		redis.log(NULL, "warning", "paxos: %s", why);
		/* The report of a failure would make that group unhealthy. */
		report_fatal(0, REPORTER_CLOSED);
		exit(1);
	}
	guard.reading = verdict == OWNER_READING;
	if (verdict != OWNER_OURS && !guard.reading)
		wait_because(why);
	return verdict == OWNER_OURS;
}

void guard_check(void)
{
	struct log_status status;
	const char *why = log_check();

	guard.reading = false;
	if (!guard.since_ms || !guard_reason())
		guard.since_ms = clock_steady_ms();
	if (!why)
		why = log_status(&status);
	if (why) {
		if (!guard.verified)
			wait_because(why);
		return;
	}
	if ((!run.slot || invalid_reason()) && !owns_log(&status))
		return;
	if (invalid_reason())
		away_too_long();
	else if (!guard.attached)
		examine(&status);
	if (guard.verified || invalid_reason())
		claim_update(&status);
}

static void tick(struct redis_ctx *ctx, void *user)
{
	int ms;

	guard.timer = 0;
	guard_check();
	ms = !guard.attached && !guard_overdue() ? QUICK_MS : SLOW_MS;
	timer_restart(&guard.timer, guard.reading ? 0 : ms, tick);
}

void guard_suspend(void)
{
	guard.verified = false;
	guard.attached = false;
	guard.since_ms = 0;
	guard.reason[0] = '\0';
	log_pause();
	claim_forget();
	offer_withdraw();
	read_again();
	timer_restart(&guard.timer, 0, tick);
}

void guard_open(void)
{
	away_open();
	timer_restart(&guard.timer, 0, tick);
}
