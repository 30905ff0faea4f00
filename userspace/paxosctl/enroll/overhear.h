/* SPDX-License-Identifier: GPL-2.0 */
/* Finds the nodes that still send to this host, although it no longer runs a node. */
#ifndef PAXOSCTL_OVERHEAR_H
#define PAXOSCTL_OVERHEAR_H

#include "roster.h"

struct overhearing {
	int fd;				/* -1: the port is in use */
	uint64_t end_us;
	bool heard[ROSTER_SEEDS_MAX];	/* by seed of the roster: it sends to this host */
};

/* Begins to receive at @listen. */
void overhear_begin(struct overhearing *overhearing, const union address *listen);
/* Waits until a sender would have been heard, and makes each sender a seed of @roster. */
void overhear_collect(struct overhearing *overhearing, struct roster *roster);
void overhear_end(struct overhearing *overhearing);

#endif
