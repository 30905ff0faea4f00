/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Requests: proposals and commands of this host's callers, from the moment they
 * are queued until each was answered exactly once.
 */
#ifndef _PAXOS_REQUEST_H
#define _PAXOS_REQUEST_H

#include <linux/atomic.h>
#include <linux/hashtable.h>
#include <linux/list.h>
#include <linux/rbtree.h>
#include <linux/spinlock.h>
#include <linux/types.h>

#include "buf.h"
#include "core/effects.h"

#define PAXOS_CALLERS_MAX	4096u	/* unanswered requests of kernel callers */
#define PAXOS_QUEUE_BITS	10	/* log2 of the hash buckets */

enum paxos_kind {
	PAXOS_KIND_PROPOSE,		/* @value, @data, @length; @client, @sequence */
	PAXOS_KIND_BARRIER,
	PAXOS_KIND_TRANSFER,		/* @node */
	PAXOS_KIND_MEMBER,		/* @change; @value: room for the configuration */
	PAXOS_KIND_TRIM,		/* @through, @all */
	PAXOS_KIND_INSTALLED,		/* @through */
	PAXOS_KIND_CLAIM_SET,		/* @claim, @through */
	PAXOS_KIND_CLAIM_DEL,		/* @claim */
	PAXOS_KIND_FINALIZE,
};

/* A caller that takes its answers in batches. */
struct paxos_owner {
	/* @requests is linked by paxos_request.list.  Process context, no lock held. */
	void (*done)(struct paxos_owner *owner, struct list_head *requests);
};

/*
 * Embedded in what the caller knows of its request.  The caller fills @kind and
 * what belongs to it, @timeout_ms, and either @owner or @done.  It owns the memory
 * again when that callback is called.
 */
struct paxos_request {
	struct list_head list;		/* incoming, waiting, commands or done */
	struct hlist_node hash;		/* when the core or log_claims.c has it */
	struct rb_node by_deadline;
	enum paxos_kind kind;
	struct paxos_buf *value;	/* put before the callback */
	union {
		struct {
			const u8 *data;	/* in @value */
			u32 length;
			u64 client;	/* 0: none */
			u64 sequence;
		};
		u16 node;
		struct paxos_change change;
		struct {
			u64 through;	/* a slot */
			bool all;	/* trim: on all nodes */
			u64 checkpoint;	/* reply, PAXOS_WHY_DAMAGED: see chores.h */
			char claim[PAXOS_NAME_MAX + 1];
		};
	};
	u64 cookie;			/* for the core; unique in the group, not 0 */
	u64 epoch;			/* of a proposal that had to wait here; else 0 */
	u32 timeout_ms;			/* from when it is queued */
	u64 queued_us;			/* when that was */
	u64 deadline_us;
	bool unsorted;			/* @deadline_us counts, but is not in the tree yet */
	bool abandoned;			/* the caller waits no longer */
	int error;			/* the answer: 0 or -errno */
	u8 why;				/* enum paxos_why */
	u64 slot, ballot;
	struct paxos_owner *owner;
	void (*done)(struct paxos_request *request);	/* process context, no lock held */
};

struct paxos_queue {
	spinlock_t lock;		/* irq-safe; guards the next three */
	struct list_head incoming;
	bool abandoned;			/* some request is */
	bool closed;			/* the group goes away */
	atomic_t callers;		/* unanswered requests of kernel callers */
	atomic_t pending;		/* requests that have no answer yet, of anybody */

	/* Under the engine's lock. */
	struct list_head waiting;	/* proposals that the core has not seen */
	struct list_head commands;	/* all else that it has not seen */
	DECLARE_HASHTABLE(given, PAXOS_QUEUE_BITS);	/* to the core, by cookie */
	struct rb_root_cached deadlines;
	u64 unsorted_us;		/* no deadline outside of the tree is earlier */
	u64 cookie;			/* of the newest request */

	/* Filled under that lock, and completed by the same thread after it has unlocked. */
	struct list_head done;
};

void paxos_queue_init(struct paxos_queue *queue);

/* Callers. */
int paxos_queue_add(struct paxos_queue *queue, struct list_head *requests);
void paxos_queue_abandon(struct paxos_queue *queue, struct paxos_request *request);

/* The engine. */
void paxos_queue_take(struct paxos_queue *queue);
struct paxos_request *paxos_queue_waiting(struct paxos_queue *queue);
void paxos_queue_given(struct paxos_queue *queue, struct paxos_request *request);
void paxos_queue_refused(struct paxos_queue *queue, struct paxos_request *request);
struct paxos_request *paxos_queue_find(struct paxos_queue *queue, u64 cookie);
struct paxos_request *paxos_queue_due(struct paxos_queue *queue, u64 now_us);
void paxos_queue_given_up(struct paxos_queue *queue, struct paxos_request *request);
u64 paxos_queue_next_us(struct paxos_queue *queue);
void paxos_queue_finish(struct paxos_queue *queue, struct paxos_request *request, int error);
void paxos_queue_close(struct paxos_queue *queue);
void paxos_requests_complete(struct list_head *done);

/* Has the core been given this request? */
static inline bool paxos_request_given(const struct paxos_request *request)
{
	return !hlist_unhashed(&request->hash);
}

#endif /* _PAXOS_REQUEST_H */
