/* SPDX-License-Identifier: GPL-2.0 */
/* Peer: what a hostile member says, as a script decides. */
#ifndef _FUZZ_PEER_H
#define _FUZZ_PEER_H

#include "script.h"

#include "../../kmod/core/format/message.h"
#include "../../kmod/core/format/table.h"

#define NODES		6u		/* 4 to 6 are strangers */

/* What it knows of the node that it speaks to: what makes sense there is drawn most. */
struct peer {
	struct script *script;
	u64 promised, ballot;		/* ballots of that node, */
	u64 delivered, commit, trim, next_slot, install;	/* slots, */
	u64 last_value;
	u64 heartbeat, answers;		/* numbers that it counts, */
	u64 nonce;			/* and its session */
	u16 node;			/* its id; 0: HELLOs carry disk items only */
	struct paxos_config config;	/* the newest */
	struct paxos_endpoint endpoint;	/* of nodes that it makes up */
	const struct paxos_table *table;	/* at some slot */
	void (*disk)(u16 node, u8 *disk);
};

u64 peer_ballot(struct peer *peer);
u64 peer_slot(struct peer *peer);
u64 peer_condition(struct peer *peer);
void peer_entries(struct peer *peer, struct paxos_writer *writer, u32 count);
u32 peer_says(struct peer *peer, u8 type, u16 from, u8 *body);
u32 peer_babbles(struct peer *peer, u8 *body);

#endif /* _FUZZ_PEER_H */
