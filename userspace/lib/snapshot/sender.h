/* SPDX-License-Identifier: LGPL-2.1-only */
/* The sending side of a snapshot transfer. */
#ifndef PAXOS_LIB_SENDER_H
#define PAXOS_LIB_SENDER_H

#include "../log/session.h"
#include "message.h"
#include "snap.h"

/* What this host can send at the moment. */
struct sender_stock {
	const struct snap *snap;	/* NULL: nothing */
	uint64_t first;			/* slot in this node's log */
	uint64_t applied;
};

struct sender {
	uint64_t busy_us;	/* until then, keep the snapshot and extend its tail */
	uint64_t needed;	/* the slot that the receivers must reach, as far as is known */
	bool wanted;		/* a peer waits for a new snapshot; the owner clears this */
	uint64_t damaged;	/* the id of a snapshot that is never offered again; 0: none */
};

/* Answers a request, and ignores other messages. */
void sender_serve(struct sender *sender, struct session *session, const struct sender_stock *stock,
		  uint16_t node, const struct transfer_message *request);

#endif
