// SPDX-License-Identifier: GPL-2.0
/*
 * Only wall clocks show how old a replayed entry or a peer's snapshot is, or how long all hosts
 * were off.  One wall clock is never trusted, so the servers ask for each other's in rounds.
 *
 * A key would end early if the clock that set its time was slow, or if the clock that ends it is
 * fast.  So a time is "confirmed" only if its clock was at most SLACK_MS behind a peer's, and it
 * ends SLACK_MS after the slowest clock has reached it.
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
#define UNSENT_MS (2 * LOG_TIMEOUT_MS)	/* for which an operation may wait for its timestamp */

enum kind { KIND_QUESTION, KIND_RETURN_QUESTION, KIND_ANSWER };

struct round {
	bool answered, disputed;
	int64_t offset;		/* no clock in the answers is slower */
};

static struct round current, last;

/* The latest answer that agreed with this host's clock. */
static struct {
	int64_t heard;		/* 0 if there was none */
	int64_t offset;		/* that peer's clock was not faster */
	bool confirms;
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
	return last.answered && !last.disputed;
}

int64_t clocks_end(int64_t stored)
{
	return stored - DEADLINE_SHIFT - last.offset + SLACK_MS;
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

/* The peer read its clock between @asked and now. */
static void on_answer(int64_t asked, int64_t wall, int64_t unstepped)
{
	int64_t now = clock_steady_ms(), own = clock_wall_ms() - now;

	if (llabs(wall - asked - own) > SLACK_MS || llabs(wall - now - own) > SLACK_MS) {
		current.disputed = true;
		return;
	}
	lowest = MIN(lowest, own);
	current.offset = MIN(current.answered ? current.offset : lowest, unstepped - now);
	current.answered = true;
	witness.heard = now;
	witness.offset = wall - asked;
	witness.confirms = true;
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
	if (kind == KIND_QUESTION && !witness.confirms)
		send_clock(node, KIND_RETURN_QUESTION, clock_steady_ms());
}

static void next_round(struct redis_ctx *ctx, void *user)
{
	int64_t now = clock_steady_ms();

	if (witness.confirms && clock_wall_ms() - now < least_confirmed_offset(now)) {
		witness.confirms = false;
		witness.binds_until = now + UNSENT_MS;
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
