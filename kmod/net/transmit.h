/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The send path: messages of the core are held until their records are durable (rule 1), queued on
 * the receivers' paths, addressed and encrypted.
 */
#ifndef _PAXOS_TRANSMIT_H
#define _PAXOS_TRANSMIT_H

#include "../core/effects.h"
#include "../core/replica.h"
#include "../core/transport/path.h"
#include "socket.h"

struct paxos_group;

/* Messages that can wait for a journal write.  A power of 2, and at least 4 * PAXOS_SENDS_MAX. */
#define PAXOS_HELD_MAX		512u

#define PAXOS_REFUSAL_BUCKETS	16u	/* hash buckets of the rate limit for refusals */
#define PAXOS_REFUSAL_US	20000u	/* minimum time between refusals in one bucket */

#define PAXOS_DATAGRAM_PARTS	3u	/* header, fragment and tag */

/* Space for all sealed fragments of a message, or for the plaintext and ciphertext of a probe. */
#define PAXOS_SEALED_SIZE	(PAXOS_MESSAGE_MAX + PAXOS_FRAGS_MAX * PAXOS_TAG_SIZE)
static_assert(PAXOS_SEALED_SIZE >= 2 * PAXOS_DATAGRAM_MAX, "a probe has room");

/* A message that waits until the journal is durable through @lsn. */
struct paxos_held {
	u64 lsn;
	struct paxos_buf *body;
	u32 to;				/* mask of members */
	u8 type;
};

/* Protected by the engine lock. */
struct paxos_transmit {
	struct paxos_socket socket;
	/* By member index; family 0: none. */
	struct paxos_address address[PAXOS_MEMBERS_MAX];
	struct paxos_held *held;	/* ring of PAXOS_HELD_MAX */
	u32 held_head, held_tail;	/* oldest and next free entry; free running */
	struct paxos_paths *paths;	/* owned by the replica */
	u32 key;			/* sending key's id at the last paxos_transmit_due() */
	bool spares;			/* paxos_spares_begin() was called */
	u32 no_gso;			/* mask of members for which GSO has failed */
	u64 no_gso_us;			/* time of the first of those failures */
	struct paxos_pmtu pmtu[PAXOS_MEMBERS_MAX];	/* by member index */
	u64 refusal_us[PAXOS_REFUSAL_BUCKETS];	/* earliest time of the next refusal */
	u8 *sealed;			/* PAXOS_SEALED_SIZE bytes for encrypted fragments */

	/*
	 * The burst that is being sent.  Each datagram has PAXOS_DATAGRAM_PARTS entries in @part.
	 */
	u32 datagrams;			/* number of datagrams that were built */
	__le64 other_sessions[PAXOS_OTHERS_MAX];
	struct kvec part[PAXOS_DATAGRAM_PARTS * PAXOS_FRAGS_MAX];
	struct paxos_frame frame[PAXOS_FRAGS_MAX];
	u8 acked[PAXOS_DATAGRAM_SIZE];	/* a small message, followed by acknowledgments */
};

int paxos_transmit_init(struct paxos_transmit *transmit, struct paxos_replica *replica);
void paxos_transmit_exit(struct paxos_transmit *transmit);

bool paxos_transmit_room(const struct paxos_transmit *transmit, bool bulk);
void paxos_transmit(struct paxos_group *group, const struct paxos_send *send);
void paxos_transmit_body(struct paxos_group *group, u32 to, u8 type, struct paxos_buf *body,
			 u32 length);
void paxos_transmit_raw(struct paxos_group *group, const struct paxos_address *to, void *datagram,
			u32 length);
void paxos_transmit_due(struct paxos_group *group);
void paxos_transmit_durable(struct paxos_group *group);
void paxos_transmit_drop_held(struct paxos_transmit *transmit);
void paxos_transmit_address_probe(struct paxos_group *group, u32 member,
				  const struct paxos_address *to, u64 token, bool padded);
void paxos_transmit_missing(struct paxos_group *group, u32 member, u64 message, u64 wanted);

#endif /* _PAXOS_TRANSMIT_H */
