/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Channels: best-effort messages between programs on two members.  They use the paths, but never
 * reach the replica or the journal.  README.md, "Channels", has the design.
 */
#ifndef _PAXOS_CORE_CHANNEL_H
#define _PAXOS_CORE_CHANNEL_H

#include "../format/message.h"

#define PAXOS_CHANNEL_PEER_BYTES	(1024u << 10)	/* limit on the queue for one peer */
#define PAXOS_CHANNEL_GROUP_BYTES	(4096u << 10)	/* limit on all queues together */
#define PAXOS_CHANNEL_COST_MIN		1024u		/* least bytes charged for a message */

struct paxos_path;
struct paxos_paths;

struct paxos_channel_message {
	struct paxos_buf *self;		/* the buffer that contains this structure */
	struct paxos_channel_message *next;
	char name[PAXOS_NAME_MAX + 1];	/* name of the channel */
	u16 node;			/* the receiver's id; after arrival, the sender's */
	u32 length;			/* bytes of @data */
	u32 done;			/* bytes that were sent or received so far */
	u64 number;			/* identifies the message within the session */
	u8 data[];
};

/* The channel traffic of one path. */
struct paxos_channel_path {
	struct paxos_channel_message *first, *last;	/* queued for sending */
	u32 bytes;			/* bytes charged for the queued messages */
	u32 credit;			/* protocol bytes queued while these messages waited */
	struct paxos_channel_message *arriving;	/* being reassembled; NULL: none */
};

struct paxos_channel_message *paxos_channel_message_new(const char *name, u16 node, u32 length);
void paxos_channel_message_free(struct paxos_channel_message *message);

/* For ../channel_access.c, which checks the membership first. */
bool paxos_channel_enqueue(struct paxos_paths *paths, u32 member,
			   struct paxos_channel_message *message);
struct paxos_channel_message *paxos_channel_reassemble(struct paxos_path *path, u16 node,
						       const struct paxos_message *segment);

/* For path.c. */
void paxos_channel_feed(struct paxos_paths *paths, u32 member, u64 now_us);
void paxos_channel_discard(struct paxos_channel_path *channel);

#endif /* _PAXOS_CORE_CHANNEL_H */
