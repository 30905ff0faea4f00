// SPDX-License-Identifier: GPL-2.0
/*
 * The queue of requests from this host's callers (struct paxos_queue).
 *
 * A request is queued from any context, under an IRQ-safe spinlock.  From then on the engine lock
 * protects it.  It is "waiting" until it is passed to the core, "given" until the core reports its
 * outcome, and then "done".  All requests other than proposals, including barriers, are "commands".
 * They have their own list, so that they do not wait behind proposals that the core has no space
 * for.
 *
 * The caller owns the request's memory again when its done() callback is called.  That happens
 * exactly once and with no lock held, from the engine thread, the watchdog or the group's teardown.
 *
 * A caller that stops waiting calls paxos_queue_abandon().  The request is then treated as if its
 * deadline had passed.
 *
 * Most requests complete long before their deadline.  Requests therefore enter the deadline tree
 * only when the earliest deadline outside the tree has passed.
 */
#include <linux/ktime.h>

#include "compat.h"
#include "core/port.h"
#include "request.h"

void paxos_queue_init(struct paxos_queue *queue)
{
	spin_lock_init(&queue->lock);
	INIT_LIST_HEAD(&queue->incoming);
	INIT_LIST_HEAD(&queue->waiting);
	INIT_LIST_HEAD(&queue->commands);
	INIT_LIST_HEAD(&queue->done);
	hash_init(queue->given);
	queue->deadlines = RB_ROOT_CACHED;
	queue->unsorted_us = U64_MAX;
}

/* Queue all of @requests, or queue none and return -ESHUTDOWN.  Any context. */
int paxos_queue_add(struct paxos_queue *queue, struct list_head *requests)
{
	u64 now_us = ktime_to_us(ktime_get());
	struct paxos_request *request;
	unsigned long flags;
	int count = 0;
	int err = 0;

	list_for_each_entry(request, requests, list) {
		request->queued_us = now_us;
		request->deadline_us = now_us + request->timeout_ms * (u64)USEC_PER_MSEC;
		count++;
	}
	spin_lock_irqsave(&queue->lock, flags);
	if (queue->closed) {
		err = -ESHUTDOWN;
	} else {
		list_splice_tail_init(requests, &queue->incoming);
		atomic_add(count, &queue->pending);
	}
	spin_unlock_irqrestore(&queue->lock, flags);
	return err;
}

/* Make @request time out now.  It must not be freed during this call.  Any context. */
void paxos_queue_abandon(struct paxos_queue *queue, struct paxos_request *request)
{
	unsigned long flags;

	spin_lock_irqsave(&queue->lock, flags);
	request->abandoned = true;
	queue->abandoned = true;
	spin_unlock_irqrestore(&queue->lock, flags);
}

static bool deadline_before(struct rb_node *a, const struct rb_node *b)
{
	return rb_entry(a, struct paxos_request, by_deadline)->deadline_us <
	       rb_entry(b, struct paxos_request, by_deadline)->deadline_us;
}

/*
 * Insert @request into the deadline tree, unless it is there already or its deadline was cleared.
 * An abandoned request is inserted, or moved, with a deadline of 0, and so becomes due immediately.
 */
static void sort_deadline(struct paxos_queue *queue, struct paxos_request *request)
{
	bool abandoned = READ_ONCE(request->abandoned);

	if (!request->unsorted) {
		if (!abandoned || RB_EMPTY_NODE(&request->by_deadline) || !request->deadline_us)
			return;
		rb_erase_cached(&request->by_deadline, &queue->deadlines);
	}
	if (abandoned)
		request->deadline_us = 0;
	request->unsorted = false;
	rb_add_cached(&request->by_deadline, &queue->deadlines, deadline_before);
}

static void sort_deadlines(struct paxos_queue *queue)
{
	struct paxos_request *request;
	unsigned int i;

	list_for_each_entry(request, &queue->waiting, list)
		sort_deadline(queue, request);
	list_for_each_entry(request, &queue->commands, list)
		sort_deadline(queue, request);
	hash_for_each(queue->given, i, request, hash)
		sort_deadline(queue, request);
	queue->unsorted_us = U64_MAX;
}

/* Return the list on which @request waits for the core. */
static struct list_head *waiting_list(struct paxos_queue *queue,
				      const struct paxos_request *request)
{
	return request->kind == PAXOS_KIND_PROPOSE ? &queue->waiting : &queue->commands;
}

static noinline void take_incoming(struct paxos_queue *queue)
{
	struct paxos_request *request, *next;
	LIST_HEAD(incoming);
	bool abandoned;

	spin_lock_irq(&queue->lock);
	list_splice_init(&queue->incoming, &incoming);
	abandoned = queue->abandoned;
	queue->abandoned = false;
	spin_unlock_irq(&queue->lock);

	list_for_each_entry_safe(request, next, &incoming, list) {
		INIT_HLIST_NODE(&request->hash);
		request->cookie = ++queue->cookie;
		request->epoch = 0;
		RB_CLEAR_NODE(&request->by_deadline);
		request->unsorted = true;
		queue->unsorted_us = min(queue->unsorted_us, request->deadline_us);
		if (waiting_list(queue, request) == &queue->commands)
			list_move_tail(&request->list, &queue->commands);
	}
	list_splice_tail(&incoming, &queue->waiting);
	if (abandoned)
		sort_deadlines(queue);
}

/* Move new requests to the engine's lists, and make abandoned requests due. */
void paxos_queue_take(struct paxos_queue *queue)
{
	/* The unlocked check is safe, because a caller that races with it wakes the engine. */
	if (!list_empty_careful(&queue->incoming) || READ_ONCE(queue->abandoned))
		take_incoming(queue);
}

/* Return the next proposal for the core, or NULL. */
struct paxos_request *paxos_queue_waiting(struct paxos_queue *queue)
{
	return list_first_entry_or_null(&queue->waiting, struct paxos_request, list);
}

/* Mark @request as given.  Call this before the step, because the core may complete it there. */
void paxos_queue_given(struct paxos_queue *queue, struct paxos_request *request)
{
	list_del_init(&request->list);
	hash_add(queue->given, &request->hash, request->cookie);
}

/* The core had no space for @request.  Put it back at the head of its list. */
void paxos_queue_refused(struct paxos_queue *queue, struct paxos_request *request)
{
	hash_del(&request->hash);
	list_add(&request->list, waiting_list(queue, request));
}

/* Return the given request with @cookie, or NULL. */
struct paxos_request *paxos_queue_find(struct paxos_queue *queue, u64 cookie)
{
	struct paxos_request *request;

	hash_for_each_possible(queue->given, request, hash, cookie)
		if (request->cookie == cookie)
			return request;
	return NULL;
}

/* Return a request whose deadline has passed, or NULL. */
struct paxos_request *paxos_queue_due(struct paxos_queue *queue, u64 now_us)
{
	if (queue->unsorted_us <= now_us)
		sort_deadlines(queue);
	return paxos_queue_next_us(queue) <= now_us ?
	       rb_entry(rb_first_cached(&queue->deadlines), struct paxos_request, by_deadline) :
	       NULL;
}

/* Clear the deadline of @request.  After a cancellation, the core may report the outcome later. */
void paxos_queue_clear_deadline(struct paxos_queue *queue, struct paxos_request *request)
{
	request->unsorted = false;
	if (RB_EMPTY_NODE(&request->by_deadline))
		return;
	rb_erase_cached(&request->by_deadline, &queue->deadlines);
	RB_CLEAR_NODE(&request->by_deadline);
}

/* Return the earliest time at which a request may be due, or U64_MAX if there is no deadline. */
u64 paxos_queue_next_us(struct paxos_queue *queue)
{
	struct rb_node *first = rb_first_cached(&queue->deadlines);

	if (!first)
		return queue->unsorted_us;
	return min(queue->unsorted_us,
		   rb_entry(first, struct paxos_request, by_deadline)->deadline_us);
}

/* Move @request to the done list with @error.  The caller has set its other result fields. */
void paxos_queue_finish(struct paxos_queue *queue, struct paxos_request *request, int error)
{
	request->error = error;
	paxos_queue_clear_deadline(queue, request);
	if (paxos_request_given(request))
		hash_del(&request->hash);
	else
		list_del(&request->list);
	list_add_tail(&request->list, &queue->done);
	atomic_dec(&queue->pending);
}

/* The group is being deleted.  Refuse new requests, and finish all others with -ESHUTDOWN. */
void paxos_queue_close(struct paxos_queue *queue)
{
	struct paxos_request *request, *other;
	struct hlist_node *next;
	unsigned int i;

	spin_lock_irq(&queue->lock);
	queue->closed = true;
	spin_unlock_irq(&queue->lock);
	paxos_queue_take(queue);
	list_for_each_entry_safe(request, other, &queue->commands, list)
		paxos_queue_finish(queue, request, -ESHUTDOWN);
	while ((request = paxos_queue_waiting(queue)))
		paxos_queue_finish(queue, request, -ESHUTDOWN);
	hash_for_each_safe(queue->given, i, next, request, hash)
		paxos_queue_finish(queue, request, -ESHUTDOWN);
}

/*
 * Call the callbacks of the requests on @done.  Consecutive requests with the same owner are passed
 * as one batch.  Process context, no lock held.
 */
void paxos_requests_complete(struct list_head *done)
{
	struct paxos_request *first, *request;
	struct list_head batch;

	list_for_each_entry(request, done, list) {
		paxos_buf_put(request->value);
		request->value = NULL;
	}
	while ((first = list_first_entry_or_null(done, struct paxos_request, list))) {
		if (!first->owner) {
			list_del_init(&first->list);
			first->done(first);
			continue;
		}
		list_for_each_entry(request, done, list)
			if (request->owner != first->owner)
				break;
		list_cut_before(&batch, done, &request->list);
		first->owner->done(first->owner, &batch);
	}
}
