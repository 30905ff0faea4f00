// SPDX-License-Identifier: GPL-2.0
/*
 * The queue of requests from this host's callers (struct paxos_queue).
 *
 * A request is queued from any context, under an IRQ-safe spinlock.  From then on the engine lock
 * protects it.  It is "waiting" until it is passed to the core, "given" until the core reports its
 * outcome, and then "done".  Proposals and barriers each wait in a line.  They are offered to the
 * core in the order of their arrival, until it has no room for one.  The rest then move to the
 * line's backlog, where their callers take turns (backlog.c).  All other requests are "commands".
 * They have their own list, so that they do not wait behind a backlog.
 *
 * The caller owns the request's memory again when its done() callback is called.  That happens
 * exactly once and with no lock held, from the engine thread, the watchdog or the group's teardown.
 *
 * A caller that stops waiting calls paxos_queue_abandon().  The request is then treated as if its
 * deadline had passed.
 *
 * Most requests complete long before their deadline.  Requests therefore enter the deadline tree
 * only with their move to a backlog, or when the earliest deadline outside the tree has passed.
 * That visits each request in a line at most once, and abandoning a request visits no other, so
 * long lines slow down neither.
 */
#include <linux/ktime.h>

#include "compat.h"
#include "core/port.h"
#include "request.h"

static void line_init(struct paxos_line *line)
{
	paxos_backlog_init(&line->backlog);
	INIT_LIST_HEAD(&line->arrived);
}

void paxos_queue_init(struct paxos_queue *queue)
{
	spin_lock_init(&queue->lock);
	INIT_LIST_HEAD(&queue->incoming);
	INIT_LIST_HEAD(&queue->abandoned);
	line_init(&queue->proposals);
	line_init(&queue->barriers);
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

/* Make the queued @request time out now.  It must not be freed during this call.  Any context. */
void paxos_queue_abandon(struct paxos_queue *queue, struct paxos_request *request)
{
	unsigned long flags;

	spin_lock_irqsave(&queue->lock, flags);
	request->abandoned = true;
	if (!queue->closed && !atomic_xchg(&request->settled, 1))
		list_add_tail(&request->abandon, &queue->abandoned);
	spin_unlock_irqrestore(&queue->lock, flags);
}

static bool deadline_before(struct rb_node *a, const struct rb_node *b)
{
	return rb_entry(a, struct paxos_request, by_deadline)->deadline_us <
	       rb_entry(b, struct paxos_request, by_deadline)->deadline_us;
}

static void sort_deadline(struct paxos_queue *queue, struct paxos_request *request, u64 deadline_us)
{
	paxos_queue_clear_deadline(queue, request);
	request->deadline_us = deadline_us;
	request->deadline = PAXOS_DEADLINE_SORTED;
	rb_add_cached(&request->by_deadline, &queue->deadlines, deadline_before);
}

static void sort_if_unsorted(struct paxos_queue *queue, struct paxos_request *request)
{
	if (request->deadline == PAXOS_DEADLINE_UNSORTED)
		sort_deadline(queue, request, request->deadline_us);
}

/* Only the newest requests of a line can be unsorted. */
static void sort_line(struct paxos_queue *queue, struct paxos_line *line)
{
	struct paxos_request *request;

	list_for_each_entry_reverse(request, &line->arrived, list) {
		if (request->cookie <= queue->sorted_cookie)
			break;
		sort_if_unsorted(queue, request);
	}
}

static void sort_deadlines(struct paxos_queue *queue)
{
	struct paxos_request *request;
	unsigned int i;

	sort_line(queue, &queue->proposals);
	sort_line(queue, &queue->barriers);
	list_for_each_entry(request, &queue->commands, list)
		sort_if_unsorted(queue, request);
	hash_for_each(queue->given, i, request, hash)
		sort_if_unsorted(queue, request);
	queue->sorted_cookie = queue->cookie;
	queue->unsorted_us = U64_MAX;
}

/* Return the line in which @request waits for the core, or NULL for a command. */
static struct paxos_line *line_of(struct paxos_queue *queue, const struct paxos_request *request)
{
	if (request->kind == PAXOS_KIND_PROPOSE)
		return &queue->proposals;
	return request->kind == PAXOS_KIND_BARRIER ? &queue->barriers : NULL;
}

/* Count @request as waiting, and return the list that the caller must add it to. */
static struct list_head *begin_waiting(struct paxos_queue *queue, struct paxos_request *request)
{
	struct paxos_line *line = line_of(queue, request);

	request->place = PAXOS_PLACE_LIST;
	if (!line)
		return &queue->commands;
	line->count++;
	return &line->arrived;
}

static inline void end_waiting(struct paxos_queue *queue, struct paxos_request *request)
{
	struct paxos_line *line = line_of(queue, request);

	if (unlikely(request->place == PAXOS_PLACE_BACKLOG))
		paxos_backlog_remove(&line->backlog, request);
	else
		list_del(&request->list);
	request->place = PAXOS_PLACE_NONE;
	if (line)
		line->count--;
}

static inline void end_given(struct paxos_queue *queue, struct paxos_request *request)
{
	hash_del(&request->hash);
	if (request->kind == PAXOS_KIND_PROPOSE)
		queue->proposals_given--;
	else if (request->kind == PAXOS_KIND_BARRIER)
		queue->barriers_given--;
}

static noinline void take_incoming(struct paxos_queue *queue)
{
	struct list_head *list, *usual = NULL;
	struct paxos_request *request, *next;
	LIST_HEAD(abandoned);
	LIST_HEAD(incoming);

	spin_lock_irq(&queue->lock);
	list_splice_init(&queue->incoming, &incoming);
	list_splice_init(&queue->abandoned, &abandoned);
	spin_unlock_irq(&queue->lock);

	list_for_each_entry_safe(request, next, &incoming, list) {
		request->cookie = ++queue->cookie;
		request->deadline = PAXOS_DEADLINE_UNSORTED;
		queue->unsorted_us = min(queue->unsorted_us, request->deadline_us);
		list = begin_waiting(queue, request);
		usual = usual ?: list;
		if (list != usual)
			list_move_tail(&request->list, list);
	}
	/* Most requests go to the same list as the first, and are moved together. */
	if (usual)
		list_splice_tail(&incoming, usual);
	list_for_each_entry_safe(request, next, &abandoned, abandon) {
		list_del_init(&request->abandon);
		if (request->deadline != PAXOS_DEADLINE_NONE)
			sort_deadline(queue, request, 0);
	}
}

/* Move new requests to the engine's lists, and make abandoned requests due. */
void paxos_queue_take(struct paxos_queue *queue)
{
	/* The unlocked checks are safe, because a caller that races with them wakes the engine. */
	if (data_race(!list_empty(&queue->incoming) || !list_empty(&queue->abandoned)))
		take_incoming(queue);
}

/*
 * Mark @request as given before a step, because the core may complete it there.  It keeps its place
 * until paxos_queue_given() confirms that.
 */
void paxos_queue_offer(struct paxos_queue *queue, struct paxos_request *request)
{
	hash_add(queue->given, &request->hash, request->cookie);
	if (request->kind == PAXOS_KIND_PROPOSE)
		queue->proposals_given++;
	else if (request->kind == PAXOS_KIND_BARRIER)
		queue->barriers_given++;
}

/* The core has taken the offered @request, and may have completed it already. */
void paxos_queue_given(struct paxos_queue *queue, struct paxos_request *request)
{
	if (request->place != PAXOS_PLACE_NONE)
		end_waiting(queue, request);
}

/* The core had no space for the offered @request.  It keeps its place and its turn. */
void paxos_queue_refused(struct paxos_queue *queue, struct paxos_request *request)
{
	end_given(queue, request);
}

/* The requests in @line have to wait, so move the new ones to its backlog. */
void paxos_queue_hold(struct paxos_queue *queue, struct paxos_line *line)
{
	struct paxos_request *request, *next;

	list_for_each_entry_safe(request, next, &line->arrived, list) {
		sort_if_unsorted(queue, request);
		request->place = PAXOS_PLACE_BACKLOG;
		paxos_backlog_add(&line->backlog, request);
	}
	INIT_LIST_HEAD(&line->arrived);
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
	if (request->deadline == PAXOS_DEADLINE_SORTED)
		rb_erase_cached(&request->by_deadline, &queue->deadlines);
	request->deadline = PAXOS_DEADLINE_NONE;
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
	if (unlikely(atomic_xchg(&request->settled, 1))) {
		spin_lock_irq(&queue->lock);
		list_del(&request->abandon);
		spin_unlock_irq(&queue->lock);
	}
	if (paxos_request_given(request))
		end_given(queue, request);
	if (request->place != PAXOS_PLACE_NONE)
		end_waiting(queue, request);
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
	while ((request = paxos_line_next(&queue->barriers) ?: paxos_line_next(&queue->proposals)))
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
