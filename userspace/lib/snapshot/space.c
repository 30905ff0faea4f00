// SPDX-License-Identifier: LGPL-2.1-only
/*
 * A restart reads the node's whole log, and then applies the part after the snapshot.  Both are
 * therefore bounded by the size of the state, whatever the size of the journal: a host saves when
 * the log since its snapshot outweighs it, and keeps about as much log as state.
 *
 * A host also makes room when its journal is filled to a mark.  Each host has a different mark, so
 * that they do not all pause to save at the same time.
 */
#include <errno.h>
#include <string.h>

#include "../health.h"
#include "../journal.h"
#include "space.h"

#define MARK_LOW 40		/* percent of the space for values: the lowest mark */
#define MARK_HIGH 70		/* all marks are below this */
#define REPLAY_BYTES (12u << 20)	/* of log that are worth a save of the smallest state */
#define KEEP_BYTES (64u << 20)		/* of log, beyond the size of the state */
#define AWAY_BYTES (512u << 20)		/* the same while a member needs the old slots */
#define TRIM_FRACTION 8		/* of the kept log: the least that is worth a trim */
#define REST_FACTOR 9		/* early saves take at most a tenth of the time */
#define CREDIT_US 30000000	/* of rest that may be owed, so that short work never waits */
#define PAUSE_US 1000000
#define PAUSE_DOUBLINGS 3

static unsigned int mark(const struct ipc_status *status)
{
	unsigned int rank = 0;

	for (unsigned int i = 0; i < status->peers; i++)
		rank += status->peer[i].node < status->node;
	return MARK_LOW + (MARK_HIGH - MARK_LOW) * rank / (status->peers + 1);
}

uint64_t space_allowed(const char *name, const struct ipc_status *status, uint64_t slot)
{
	for (unsigned int i = 0; i < status->claims; i++)
		if (status->claim[i].slot < slot && strcmp(status->claim[i].name, name))
			slot = status->claim[i].slot;
	return slot >= status->first ? slot : 0;
}

/* The goal is fixed now, because a save in the background could never reach one that moves. */
void space_trimmed(struct space *space, int error, uint64_t applied)
{
	space->urgent = error == -ENOSPC || error == -EUCLEAN ? applied : 0;
}

/* The newer half of the slots stays for peers that lag, unless the journal is full. */
uint64_t space_goal(const struct space *space, const char *name, const struct ipc_status *status,
		    uint64_t applied, uint64_t saved)
{
	unsigned int filled = journal_full(status) ? 100 : journal_filled(status);
	uint64_t goal;

	if (filled < mark(status) || applied < status->first)
		return 0;
	goal = status->first + (applied - status->first) / 2;
	if (filled >= 100 && saved > goal)
		goal = saved;
	if (space->urgent > goal)
		goal = space->urgent < applied ? space->urgent : applied;
	if (goal > status->durable)
		goal = status->durable;
	return space_allowed(name, status, goal);
}

/* An average.  Older slots may be smaller or larger, which later saves and trims correct. */
static uint64_t slot_bytes(const struct ipc_status *status)
{
	if (status->delivered < status->first)
		return 0;
	return status->disk_used / (status->delivered - status->first + 1);
}

bool space_outgrown(const struct space *space, const struct ipc_status *status, uint64_t applied,
		    uint64_t saved, uint64_t now)
{
	uint64_t limit = (REPLAY_BYTES + space->size) / MARK_LOW * mark(status);

	if (applied <= saved || now < space->rest_us)
		return false;
	return (applied - saved) * slot_bytes(status) >= limit;
}

void space_saved(struct space *space, uint64_t duration_us, uint64_t now)
{
	space->rest_us = now + REST_FACTOR * duration_us;
}

/* True if a trim through @goal could turn a member's return into a transfer of the state. */
static bool is_needed(const struct ipc_status *status, uint64_t goal)
{
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++) {
		/* The slot is 0 while it is unknown, also just after the member's restart. */
		bool too_late = at->chosen && at->chosen + 1 < status->first;

		if (at->member && !too_late && (!peer_is_up(at) || at->chosen < goal))
			return true;
	}
	return false;
}

uint64_t space_surplus(const struct space *space, const char *name,
		       const struct ipc_status *status, uint64_t saved)
{
	uint64_t bytes = slot_bytes(status), slots = status->delivered + 1 - status->first;
	uint64_t kept = bytes ? (KEEP_BYTES + space->size) / bytes : slots, goal;

	/* The node then trims the surplus by itself, up to the claim. */
	if (status->retain || slots <= kept)
		return 0;
	goal = status->delivered - kept;
	goal = goal < saved ? goal : saved;
	goal = space_allowed(name, status, goal < status->durable ? goal : status->durable);
	if (!goal || goal + 1 - status->first < kept / TRIM_FRACTION)
		return 0;
	if (is_needed(status, goal) &&
	    (space->unsized || status->disk_used < AWAY_BYTES + space->size))
		return 0;
	return goal;
}

/* A peer without an application can trim only what is saved, and its journal may be smaller. */
uint64_t space_wanted(const struct ipc_status *status, uint64_t applied, uint64_t saved)
{
	const struct ipc_peer *peer = status->peer;

	for (; peer < status->peer + status->peers; peer++)
		if (peer->health != PAXOS_HEALTH_UNREACHABLE && peer->wanted > saved &&
		    peer->wanted >= status->first && peer->wanted <= applied &&
		    peer->wanted <= status->durable)
			return peer->wanted;
	return 0;
}

/* Failing saves take at most a fifth of the time. */
uint64_t space_pause_us(unsigned int failures, uint64_t duration_us)
{
	uint64_t pause_us = PAUSE_US << (failures < PAUSE_DOUBLINGS ? failures : PAUSE_DOUBLINGS);

	return pause_us > 4 * duration_us ? pause_us : 4 * duration_us;
}

void budget_spend(struct budget *budget, uint64_t duration_us, uint64_t now)
{
	if (budget->repaid_us + duration_us < now)
		budget->repaid_us = now - duration_us;
	budget->repaid_us += (REST_FACTOR + 1) * duration_us;
}

bool budget_is_spent(const struct budget *budget, uint64_t now)
{
	return budget->repaid_us > now + CREDIT_US;
}
