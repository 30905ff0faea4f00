// SPDX-License-Identifier: GPL-2.0
/*
 * Only wall clocks show how old a replayed entry or a peer's snapshot is, or how long all hosts
 * were off.  One wall clock may be wrong, so the servers ask for each other's in rounds.
 *
 * A key would end early if the clock that set its time was slow, or if the clock that ends it is
 * fast.  So a time is "confirmed" only if its clock was at most SLACK_MS behind a peer's, and it
 * ends SLACK_MS after the slowest clock has reached it.
 *
 * A lone server answers its own question, and so trusts its clock as plain Redis does.  Silence
 * does not make a server lone, because it may be partitioned, or the others may be busy.  Its node
 * must have a quorum in which no other server runs.
 *
 * An offset is a wall clock minus this host's steady clock.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "../commands/deadline.h"
#include "../log/log.h"
#include "../log/peers.h"
#include "../server/clock.h"
#include "../server/timer.h"
#include "clocks.h"
#include "tracker.h"

#define MAGIC 0x31575850	/* "PXW1" */
#define ROUND_MS 250
#define SLACK_MS 250		/* for the difference of two clocks plus the delay of a message */
#define DRIFT 10000		/* steady clocks differ by at most one part in this many */
#define PATIENCE_MS 2000	/* with a quorum, until requests stop waiting for a first answer */
#define UNSENT_MS 10000		/* for which an operation may wait for its timestamp */

enum kind { KIND_QUESTION, KIND_RETURN_QUESTION, KIND_ANSWER };

struct round {
	bool answered, disputed;
	int64_t offset;		/* no clock in the answers is slower */
};

static struct round current, last;

/* The rounds in which no peer answered. */
static struct {
	int64_t quorum_ms;	/* for how long the node has had a quorum in them, in total */
	int64_t lone_ms;	/* for how long no other server has run */
	bool disputed;		/* in the last round that had answers */
} silence;

/* The latest answer that agreed with this host's clock. */
static struct {
	int64_t heard;		/* 0 if there was none */
	int64_t offset;		/* that peer's clock was not faster */
	bool confirms;
	bool own;		/* the answer was that of this server, which was lone */
	int64_t binds_until;	/* operations that it has confirmed may be unsent until then */
} witness;

/* This host's lowest confirmed offset, so that a forward step of all clocks ends nothing. */
static int64_t lowest = INT64_MAX;

static int64_t unstepped_offset(void)
{
	int64_t wall = clock_wall_ms(), offset = wall - clock_steady_ms();

	return MIN(offset, lowest);
}

static int64_t least_confirmed_offset(int64_t now)
{
	return witness.offset + (now - witness.heard) / DRIFT - SLACK_MS;
}

bool clocks_confirmed(void)
{
	return witness.confirms;
}

/* The clock may have been set back since an operation was marked as confirmed. */
int64_t clocks_timestamp(void)
{
	int64_t now = clock_steady_ms(), wall = clock_wall_ms();

	if (witness.confirms || now < witness.binds_until)
		return MAX(wall, now + least_confirmed_offset(now));
	return wall;
}

bool clocks_confirm(int64_t stored, int64_t at)
{
	return witness.confirms &&
	       stored - DEADLINE_SHIFT - at >= least_confirmed_offset(clock_steady_ms());
}

bool clocks_agree(void)
{
	return last.answered && !last.disputed && !current.disputed;
}

bool clocks_agree_with_peers(void)
{
	return clocks_agree() && !witness.own;
}

bool clocks_undecided(void)
{
	return !last.answered && !last.disputed && silence.quorum_ms < PATIENCE_MS;
}

/* The clocks may have been set back since the last round. */
int64_t clocks_end(int64_t stored)
{
	return stored - DEADLINE_SHIFT - MIN(last.offset, unstepped_offset()) + SLACK_MS;
}

/* @asked is the time of the question, by the steady clock of its sender. */
static void send_clock(uint16_t node, enum kind kind, int64_t asked)
{
	struct bytes message = { 0 };

	bytes_put_u32(&message, MAGIC);
	bytes_put_u32(&message, kind);
	bytes_put_u64(&message, asked);
	bytes_put_u64(&message, clock_wall_ms());
	bytes_put_u64(&message, clock_steady_ms() + unstepped_offset());
	peers_send(node, message.at, message.size);
	bytes_free(&message);
}

static void stop_confirming(int64_t now)
{
	witness.confirms = false;
	witness.binds_until = now + UNSENT_MS;
}

/* The peer read its clock between @asked and now. */
static void on_answer(int64_t asked, int64_t wall, int64_t unstepped)
{
	int64_t now = clock_steady_ms(), own = clock_wall_ms() - now;

	if (llabs(wall - asked - own) > SLACK_MS || llabs(wall - now - own) > SLACK_MS) {
		current.disputed = true;
		if (witness.confirms && witness.own)
			stop_confirming(now);
		return;
	}
	lowest = MIN(lowest, own);
	current.offset = MIN(current.answered ? current.offset : lowest, unstepped - now);
	current.answered = true;
	witness.heard = now;
	witness.offset = wall - asked;
	witness.confirms = true;
	witness.own = false;
}

static void on_message(uint16_t node, const void *message, size_t size)
{
	struct reader reader = { .at = message, .left = size };
	int64_t asked, wall, unstepped;
	uint32_t kind;

	read_u32(&reader);
	kind = read_u32(&reader);
	asked = read_u64(&reader);
	wall = read_u64(&reader);
	unstepped = read_u64(&reader);
	if (reader.bad || kind > KIND_ANSWER)
		return;
	if (kind == KIND_ANSWER)
		on_answer(asked, wall, unstepped);
	else
		send_clock(node, KIND_ANSWER, asked);
	if (kind == KIND_QUESTION && (!witness.confirms || witness.own))
		send_clock(node, KIND_RETURN_QUESTION, clock_steady_ms());
}

/* A node that has just started needs time to hear of its peers and their servers. */
static bool is_lone(void)
{
	struct log_status status;
	bool ready = !log_status(&status) && status.ready;

	silence.quorum_ms += ready ? ROUND_MS : 0;
	if (!ready || silence.disputed || peers_may_serve(&status.kernel)) {
		silence.lone_ms = 0;
		return false;
	}
	silence.lone_ms += ROUND_MS;
	return !status.kernel.peers ||
	       silence.lone_ms > MAX(status.kernel.election_ms, IPC_REPORT_MS);
}

static void next_round(struct redis_ctx *ctx, void *user)
{
	int64_t now = clock_steady_ms();

	if (witness.confirms && clock_wall_ms() - now < least_confirmed_offset(now))
		stop_confirming(now);
	if (current.answered || current.disputed) {
		silence.disputed = current.disputed;
		silence.lone_ms = 0;
	} else if (is_lone()) {
		now = clock_steady_ms();
		on_answer(now, clock_wall_ms(), now + unstepped_offset());
		witness.own = true;
	}
	last = current;
	current = (struct round){ 0 };
	send_clock(0, KIND_QUESTION, now);
	timer_start(ROUND_MS, next_round, NULL);
	tracker_correct();
}

void clocks_open(void)
{
	peers_listen(MAGIC, on_message);
	timer_start(0, next_round, NULL);
}
