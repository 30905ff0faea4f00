/* SPDX-License-Identifier: GPL-2.0 */
/* A space serves the locks of one group: it connects the state machine to the log and to fences. */
#ifndef _PAXOS_LOCK_SPACE_H
#define _PAXOS_LOCK_SPACE_H

#include <linux/kref.h>

#include "../../include/linux/paxos.h"
#include "fence.h"
#include "machine.h"

struct lock_space {
	struct kref refs;
	struct list_head list;		/* in the list of attached spaces */
	struct paxos_group *group;
	char name[PAXOS_NAME_MAX + 1];
	u8 cluster[16];
	u32 election_ms;
	struct paxos_user user;
	struct paxos_machine *log;	/* replicates the table; closed once @detached is set */
	struct delayed_work step;
	struct work_struct announce;	/* wakes the pollers on @wait */
	struct work_struct end;		/* detaches after the group has ended */
	struct lock_output output;	/* used only by @step */
	bool ended;			/* used only by @step: the group no longer exists */
	struct lock_fence_counters fences;
	wait_queue_head_t wait;

	/*
	 * Protects the fields below.  It is not a mutex, because a throttled or idle-class process
	 * that held it would delay renewals.
	 */
	spinlock_t lock;
	struct lock_machine machine;
	enum paxos_lock_health health;	/* reported unless the machine has halted */
	u64 announced;			/* machine.changes at the last wake-up */
	u64 barrier_began;		/* start time (ms) of the barrier in flight, or 0 */
	u64 barrier_retry;		/* earliest start (ms) of a barrier after a failure, or 0 */
	bool detached;
};

int lock_space_init(void);
void lock_space_exit(void);
int lock_space_attach(struct net *net, const char *name);
int lock_space_detach(struct paxos_group *group);
struct lock_space *lock_space_get(struct paxos_group *group);
void lock_space_put(struct lock_space *space);
void lock_space_kick(struct lock_space *space);
void lock_space_collect(struct lock_space *space, struct lock_claim *claim);

#endif /* _PAXOS_LOCK_SPACE_H */
