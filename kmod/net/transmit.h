/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Transmit: from a message of the core to datagrams: held until it may leave
 * (rule 1), queued on the receivers' paths, addressed and encrypted.
 */
#ifndef _PAXOS_TRANSMIT_H
#define _PAXOS_TRANSMIT_H

#include "../core/effects.h"
#include "../core/replica.h"
#include "../core/transport/path.h"
#include "socket.h"

struct paxos_group;

/* Messages that wait for a journal write; at least two sets of effects. */
#define PAXOS_HELD_MAX		512u

#define PAXOS_ANSWERED_MAX	16u	/* sessions that are refused at a time, */
#define PAXOS_ANSWER_US		20000u	/* each once in so long */

#define PAXOS_DATAGRAM_PARTS	3u	/* a head, a piece, a tag */

/* Room for all sealed pieces of a body; or for a probe, before and after that. */
#define PAXOS_SEALED_SIZE	(PAXOS_MESSAGE_MAX + PAXOS_FRAGS_MAX * PAXOS_TAG_SIZE)
static_assert(PAXOS_SEALED_SIZE >= 2 * PAXOS_DATAGRAM_MAX, "a probe has room");

/* One message that waits for its records. */
struct paxos_held {
	u64 lsn;
	struct paxos_buf *body;
	u32 to;				/* mask of members */
	u8 type;
};

/* Guarded by the engine's lock. */
struct paxos_transmit {
	struct paxos_socket socket;
	struct paxos_address address[PAXOS_MEMBERS_MAX];	/* by index; family 0: none */
	struct paxos_held *held;	/* ring of PAXOS_HELD_MAX */
	u32 held_head, held_tail;	/* oldest, next; free running */
	struct paxos_paths *paths;	/* the replica's */
	u32 key;			/* id of the one that sealed the last burst */
	bool spares;			/* buffers are kept for the bodies to come */
	u32 singly;			/* members that pieces do not reach together, */
	u64 singly_us;			/* as far as is known since then */
	struct paxos_pmtu pmtu[PAXOS_MEMBERS_MAX];	/* by index */
	u64 answer_us[PAXOS_ANSWERED_MAX];	/* no refusal before: by a session's hash */
	u8 *sealed;			/* PAXOS_SEALED_SIZE bytes: the pieces that leave */
	/* Of the body that is being sent. */
	u32 laid_out;			/* datagrams; PAXOS_DATAGRAM_PARTS of @part each */
	__le64 other_sessions[PAXOS_OTHERS_MAX];
	struct kvec part[PAXOS_DATAGRAM_PARTS * PAXOS_FRAGS_MAX];
	struct paxos_frame frame[PAXOS_FRAGS_MAX];
	u8 acked[PAXOS_DATAGRAM_SIZE];	/* a small body, followed by acknowledgments */
};

int paxos_transmit_init(struct paxos_transmit *transmit, struct paxos_replica *replica);
void paxos_transmit_exit(struct paxos_transmit *transmit);

bool paxos_transmit_room(const struct paxos_transmit *transmit, bool bulk);
void paxos_transmit(struct paxos_group *group, const struct paxos_send *send);
void paxos_transmit_body(struct paxos_group *group, u32 to, u8 type, struct paxos_buf *body,
			 u32 length);
void paxos_transmit_due(struct paxos_group *group);
void paxos_transmit_durable(struct paxos_group *group);
void paxos_transmit_drop_held(struct paxos_transmit *transmit);
void paxos_transmit_missing(struct paxos_group *group, u32 member, u64 message, u64 wanted);

#endif /* _PAXOS_TRANSMIT_H */
