// SPDX-License-Identifier: LGPL-2.1-only
/*
 * A host makes room when its journal is filled to a mark.  Each host has a different mark, so that
 * they do not all pause to save at the same time.
 */
#include <errno.h>
#include <string.h>

#include "../journal.h"
#include "space.h"

#define MARK_LOW 40		/* percent of the space for values: the lowest mark */
#define MARK_HIGH 70		/* all marks are below this */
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
