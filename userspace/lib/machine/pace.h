/* SPDX-License-Identifier: LGPL-2.1-only */
/* The limit on the work that a handle does at the request of other hosts. */
#ifndef PAXOS_LIB_PACE_H
#define PAXOS_LIB_PACE_H

#include "../snapshot/message.h"
#include "../snapshot/space.h"

struct paxos;

struct pace {
	struct budget blocked;	/* by digests, saves and transfers together */
	struct budget saving;	/* the whole time of saves, also in the background */
	uint64_t waiter_us;	/* until then, a starting peer is waiting for a digest */
	bool digest_next;	/* a save or a transfer had the last turn */

	/* The peers that have read the snapshot @sent_id. */
	uint64_t sent_id;
	struct pace_reader {
		uint16_t node;
		uint64_t bytes;
	} reader[PAXOS_NODES_MAX];
};

/* This handle has worked for a peer since @begun_us, instead of serving its clients. */
void pace_charge(struct paxos *paxos, uint64_t begun_us);
bool pace_is_resting(const struct paxos *paxos);
/* Begins a save that only a peer needs, unless that has to wait. */
void pace_save(struct paxos *paxos);
/* Answers a request of a transfer. */
void pace_send(struct paxos *paxos, uint16_t node, const struct transfer_message *request);

#endif
