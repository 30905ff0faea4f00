/* SPDX-License-Identifier: GPL-2.0 */
/* A holder is a local request: a claim in the state machine, and the fence that enforces it. */
#ifndef _PAXOS_LOCK_HOLDER_H
#define _PAXOS_LOCK_HOLDER_H

#include "space.h"

/* See PAXOS_LOCK_FEED. */
struct lock_feed {
	u32 ms;				/* of the last call; 0: none */
	u64 until;			/* 0: not fed, or not granted yet */
};

struct lock_holder {
	/* Held by the machine, the hold descriptor and the client. */
	struct kref refs;
	struct lock_space *space;
	struct lock_claim claim;
	struct lock_fence fence;
	struct pid *requester;
	u64 linger_until;		/* see PAXOS_LOCK_LINGER; protected like @claim */
	bool linger_ended;		/* by an administrator, for good; protected like @claim */
	struct lock_feed feed;		/* protected like @claim */
	struct work_struct retire;	/* drops the machine's reference */
};

int lock_holder_add(struct lock_space *space, const struct paxos_lock_acquire *args,
		    struct lock_holder **result);
void lock_holder_put(struct lock_holder *holder);
struct paxos_lock_status lock_holder_status(struct lock_holder *holder);
int lock_holder_linger(struct lock_holder *holder, u32 ms);
int lock_holder_feed(struct lock_holder *holder, u32 ms);
int lock_holder_add_netdev(struct lock_holder *holder, u32 index);
void lock_holder_sync(struct lock_holder *holder);

#endif /* _PAXOS_LOCK_HOLDER_H */
