/* SPDX-License-Identifier: GPL-2.0 */
/* The requests of kernel callers, and each group's registry of the callbacks that they await. */
#ifndef _PAXOS_CALLS_H
#define _PAXOS_CALLS_H

#include <linux/list.h>
#include <linux/spinlock.h>
#include <linux/wait.h>

#include "request.h"

struct module;
struct paxos_group;

/* A paxos_done_fn and its argument. */
struct paxos_callback {
	void (*done)(void *ctx, int err, u64 slot);
	void *ctx;
	struct module *owner;		/* pinned until @done has returned; may be NULL */
};

/* One request of a kernel caller. */
struct paxos_call {
	struct paxos_request request;
	struct paxos_group *group;	/* valid until the request is completed */
	struct paxos_callback callback;	/* only if the caller does not sleep for the outcome */
	struct list_head node;		/* in paxos_calls.waiting, until the callback is taken */
};

struct paxos_calls {
	spinlock_t lock;		/* IRQ-safe; protects the lists */
	struct list_head waiting;	/* of struct paxos_call, in no particular order */
	struct list_head running;	/* callbacks that have been taken and have not returned */
	struct list_head cancels;	/* cancellations in progress */
	wait_queue_head_t returned;	/* woken during a cancellation when a callback returns */
};

void paxos_calls_init(struct paxos_calls *calls);
int paxos_calls_add(struct paxos_call *call, struct list_head *requests, bool only_first);
void paxos_calls_answer(struct paxos_call *call);
unsigned int paxos_calls_drop(struct paxos_group *group, const struct module *module);
bool paxos_in_done_fn(void);
int paxos_check_sleep(void);

#endif /* _PAXOS_CALLS_H */
