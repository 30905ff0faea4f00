/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_INCOMING_H
#define PAXOS_REDIS_INCOMING_H

#include <limits.h>

#include "../../lib/snapshot/receiver.h"
#include "rdb.h"

/* A peer's snapshot that is complete and durable, and that this server can load. */
struct incoming {
	uint16_t node;
	struct source source;
	char file[PATH_MAX];
	const struct snap *snap;	/* NULL: it came by SYNC, and has no tail */
	char tail[PATH_MAX];
};

struct incoming_progress {
	uint16_t node;			/* 0: nothing is arriving */
	uint64_t bytes;
	unsigned int percent;
};

/* Fetches the data through slot @last, with a snapshot at @floor or later.  NULL: not yet. */
const struct incoming *incoming_step(const struct log_status *status, uint64_t floor,
				     uint64_t last);
/* Takes a peer's reply, and ignores other messages.  True if the snapshot is now complete. */
bool incoming_take(uint16_t node, const struct transfer_message *reply);
/* Discards the snapshot, and tries again later. */
void incoming_reject(const char *why);
/* A number that selects the peer after the one whose snapshot was fetched. */
unsigned int incoming_turn(void);
/* The next transfer begins with that peer, after a pause. */
void incoming_postpone(unsigned int turn, uint64_t pause_us, const char *why);
/* Ends the transfer and removes its files, including those of an earlier process. */
void incoming_close(void);
/* The name of a temporary file, which incoming_close() removes. */
const char *incoming_path(char path[PATH_MAX], const char *name);

/* Why the last attempt failed, or NULL. */
const char *incoming_problem(void);
struct incoming_progress incoming_progress(void);

#endif
