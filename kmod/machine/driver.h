/* SPDX-License-Identifier: GPL-2.0 */
/* struct paxos_machine, which api.c offers and driver.c runs. */
#ifndef _PAXOS_MACHINE_DRIVER_H
#define _PAXOS_MACHINE_DRIVER_H

#include <linux/kref.h>
#include <linux/mutex.h>
#include <linux/ratelimit.h>
#include <linux/wait.h>
#include <linux/workqueue.h>

#include "admission.h"
#include "sm.h"

/* A machine's state for one start of its group.  It is zero while there is no group. */
struct paxos_attachment {
	struct paxos_group *group;	/* with a reference */
	u64 views;			/* of the link, when the last one was taken */
	struct paxos_admission admission;
	bool claimed;			/* this node's claim as a server was requested */
	u64 reported_ms;		/* time of the last report */
};

struct paxos_machine {
	struct kref refs;		/* the caller, each request, and @work while it is queued */
	struct hlist_node by_net;	/* see api.c */
	struct net *net;		/* without a reference; NULL after its exit */
	char name[PAXOS_NAME_MAX + 1];	/* of the group */
	struct workqueue_struct *queue;
	struct work_struct work;
	wait_queue_head_t wait;		/* for changes of @sm.shared */

	spinlock_t lock;		/* IRQ-safe; protects @sm.shared and the next 4 fields */
	struct list_head calls, answered;
	bool running;			/* @work will look at @sm.shared again */
	struct paxos_group *engine;	/* @at.group, for callers that cannot take the mutex */

	bool closed;			/* set without a lock, to make @work release the mutex */
	bool silenced;			/* since then, no callback is running */

	/* Protects the rest.  It is held across the callbacks, but never across disk I/O. */
	struct mutex mutex;
	unsigned long run_end;		/* in jiffies */
	struct paxos_attachment at;
	struct paxos_applied applied;
	struct ratelimit_state errors;	/* so that other machines cannot hide its own */
	struct paxos_machine_info told;	/* what the caller was last told */
	struct sm sm;
	struct sm_request request;
	struct call *spare;		/* kept for the next request, or NULL */
};

void paxos_driver_run(struct work_struct *work);
int paxos_driver_read(struct paxos_machine *machine, u64 slot, struct paxos_value *value,
		      u64 *first);
void paxos_driver_propose(struct paxos_machine *machine, const struct paxos_group *group);
bool paxos_driver_is_answered(const struct paxos_group *group);
bool paxos_driver_must_pause(struct sm *sm);
void paxos_driver_wake(struct paxos_machine *machine);
void paxos_driver_put(struct paxos_machine *machine);
void paxos_driver_detach(struct paxos_machine *machine);

#endif /* _PAXOS_MACHINE_DRIVER_H */
