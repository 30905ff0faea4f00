/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The receiving half of a path: reassembles and orders one peer's bulk messages, holds them
 * until the replica can take them, and records which datagrams to acknowledge.
 */
#ifndef _PAXOS_CORE_INBOX_H
#define _PAXOS_CORE_INBOX_H

#include "congestion.h"
#include "fragment.h"

#define PAXOS_BULK_MAX		512u	/* bulk messages that a sender has queued for one peer */
#define PAXOS_INBOX_BYTES	(2 * PAXOS_CWND_MAX)

/* Only for peers of version 0.1.0, which retransmit a fragment when they get a MISSING. */
#define PAXOS_MISSING_TRIES	8u
#define PAXOS_MISSING_SOON_US	2000u	/* from a message's last fragment to the first request */
#define PAXOS_MISSING_WAIT_US	10000u	/* from any other fragment; doubles with each request */
#define PAXOS_MISSING_KEPT	64u	/* messages that are remembered for this purpose */

struct paxos_incoming_message {
	struct paxos_buf *buf;		/* NULL: consumed or abandoned */
	u32 message;
	u32 lacks;			/* mask of fragments */
	u32 key;			/* all fragments must have the same one */
	u32 counter;			/* of the first fragment that arrived */
	u32 due_us;			/* of the next MISSING: the low bits of the time */
	u16 after;			/* as in struct paxos_hdr */
	u16 size;
	u16 length;
	u8 type, frags, tries;
};

/* Datagrams that arrived: counter 32 * @index + n sets bit n. */
struct paxos_arrivals {
	u32 index, bits;
};

struct paxos_inbox {
	bool ordered;			/* the peer numbers its stream and retransmits */
	u64 timeout_us;

	u32 head, tail;			/* ascending by message number; free running */
	u32 complete;			/* messages that have all their fragments */
	u32 bytes;
	u32 protocol;			/* messages that are not channel segments */
	u32 consumed;			/* number of the last message that the replica took */
	u64 consumed_counter;		/* @counter at that time; 0: none was taken */
	u64 counter;			/* of the latest bulk datagram */
	u64 progress_us;		/* the oldest message last changed */
	u64 protocol_us;		/* the same, if it was not a channel segment */
	u64 due_us;			/* for paxos_inbox_expire(); ~0: never */

	struct paxos_arrivals arrivals[PAXOS_ACK_WORDS];	/* the most recent first */
	u8 unreported;			/* how many of them changed since the last ACK */
	u64 arrived_us;
	u64 acked_us;			/* the last ACK was sent */
	u64 ack_us;			/* the next one is due; ~0: none is */

	struct paxos_incoming_message message[PAXOS_BULK_MAX];
};

/* A complete message.  @buf stays the inbox's until paxos_inbox_consume(). */
struct paxos_rx_message {
	struct paxos_buf *buf;
	u32 length;
	u32 index;
	u8 type;
};

/* A MISSING to be sent. */
struct paxos_ask {
	u32 message;
	u32 wanted;
};

void paxos_inbox_init(struct paxos_inbox *inbox, bool ordered, u64 timeout_us);
void paxos_inbox_exit(struct paxos_inbox *inbox);

int paxos_inbox_take(struct paxos_inbox *inbox, const struct paxos_datagram *datagram, u64 now_us);
bool paxos_inbox_peek(struct paxos_inbox *inbox, struct paxos_rx_message *rx);
void paxos_inbox_consume(struct paxos_inbox *inbox, const struct paxos_rx_message *rx, u64 now_us);
bool paxos_inbox_expire(struct paxos_inbox *inbox, u64 now_us, struct paxos_ask *ask);

void paxos_inbox_arrived(struct paxos_inbox *inbox, u64 counter, u64 now_us);
void paxos_inbox_ack(struct paxos_inbox *inbox, u16 node, u64 now_us, struct paxos_wire_ack *ack);

/* Results of paxos_inbox_take().  Only a datagram that was taken may be acknowledged. */
enum { PAXOS_INBOX_TAKEN, PAXOS_INBOX_REFUSED, PAXOS_INBOX_NO_MEMORY };

#endif /* _PAXOS_CORE_INBOX_H */
