/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Channels: best-effort messages between programs on two members.  They use the paths, but
 * never reach the replica or the journal.  README.md, "Channels", has the design.
 */
#ifndef _PAXOS_CORE_CHANNEL_H
#define _PAXOS_CORE_CHANNEL_H

#include "../format/message.h"

#define PAXOS_CHANNEL_PEER_BYTES	(1024u << 10)	/* queued for one peer */
#define PAXOS_CHANNEL_GROUP_BYTES	(4096u << 10)	/* queued for all peers */
#define PAXOS_CHANNEL_COST_MIN		1024u		/* a shorter message counts as this */

struct paxos_path;
struct paxos_paths;

struct paxos_channel_message {
	struct paxos_buf *self;		/* the memory that this is in */
	struct paxos_channel_message *next;
	char name[PAXOS_NAME_MAX + 1];
	u16 node;			/* the receiver, or the sender once it has arrived */
	u32 length;
	u32 done;			/* bytes that were sent or received so far */
	u64 number;			/* identifies it within the session */
	u8 data[];
};

/* The channel traffic of one path. */
struct paxos_channel_path {
	struct paxos_channel_message *first, *last;	/* queued for sending */
	u32 bytes;			/* that the queue counts for */
	u32 credit;			/* protocol bytes that the queue has yielded to */
	struct paxos_channel_message *arriving;
};

struct paxos_channel_message *paxos_channel_message_new(const char *name, u16 node, u32 length);
void paxos_channel_message_free(struct paxos_channel_message *message);

/* For channel_access.c, which checks the membership first. */
bool paxos_channel_enqueue(struct paxos_paths *paths, u32 member,
			   struct paxos_channel_message *message);
struct paxos_channel_message *paxos_channel_reassemble(struct paxos_path *path, u16 node,
						       const struct paxos_message *segment);

/* For path.c. */
void paxos_channel_feed(struct paxos_paths *paths, u32 member, u64 now_us);
void paxos_channel_discard(struct paxos_channel_path *channel);

#endif /* _PAXOS_CORE_CHANNEL_H */
