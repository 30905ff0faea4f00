// SPDX-License-Identifier: GPL-2.0
/*
 * Deferred replies to proposals and queued commands.  Each request gets exactly one result, which
 * carries the request's netlink sequence number.
 *
 * Results are sent as they come, unless their netlink message has NLM_F_ACK.  Standard clients set
 * that flag, expect one reply, and take the acknowledgment for the end of the exchange.  The
 * requests of such a message therefore stay on the pending list until all have completed.  Their
 * results then leave in one message, and the acknowledgment follows in a datagram of its own.
 *
 * A struct paxos_requester represents a netlink socket that has sent such a request.  It counts the
 * requests whose results are not delivered yet, and keeps the results that did not fit in the
 * socket's receive buffer.  The namespace's tree holds a reference until the socket is released,
 * and each request holds another.  So do channel bindings, and GROUP_ADD and GROUP_DEL, whose
 * replies bypass the engine.  While requester->lock is held and the requester is not released, the
 * socket's namespace is alive.
 *
 * Netlink handlers submit requests.  Results are sent by the caller of paxos_requests_complete(),
 * which is normally the engine thread, without the engine lock.  Most functions here may sleep.
 *
 * Lock order: paxos_net.sockets_lock, requester->lock, the lock of the group's queue.
 */
#include <linux/netlink.h>
#include <linux/notifier.h>
#include <linux/rbtree.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <net/netlink.h>
#include <net/sock.h>

#include "../extack.h"
#include "../group.h"
#include "family.h"
#include "requester.h"
#include "results.h"

/*
 * The engine may be waiting for requester->lock, so do not retry an allocation.  Do not use the
 * memory reserves, even if the engine may: the socket would drop a pfmemalloc skb.
 */
#define SEND_GFP	(GFP_KERNEL | __GFP_NORETRY | __GFP_NOMEMALLOC)

/* The socket's stream of ordered proposals without a client id. */
struct stream {
	u64 id, generation;
	struct paxos_producer producer;	/* the engine owns this while proposals are pending */
};

struct paxos_requester {
	struct paxos_owner owner;
	struct rb_node node;		/* in paxos_net.sockets, ordered by @portid */
	struct kref refs;
	struct mutex lock;		/* protects the fields below */
	struct net *net;
	struct sock *sk;		/* may be freed once @released is set */
	u32 portid;
	bool released;
	u32 inflight;			/* requests in @pending and @results */
	struct list_head pending;	/* requests whose result cannot be sent yet */
	struct list_head results;	/* requests whose result is not delivered yet */
	struct sk_buff_head unsent;	/* messages that are sent before @results */
	struct stream stream;
};

static void requester_free(struct kref *refs)
{
	struct paxos_requester *requester = container_of(refs, struct paxos_requester, refs);

	__skb_queue_purge(&requester->unsent);
	kfree(requester);
}

struct paxos_requester *paxos_requester_hold(struct paxos_requester *requester)
{
	kref_get(&requester->refs);
	return requester;
}

/* Does not sleep. */
void paxos_requester_put(struct paxos_requester *requester)
{
	kref_put(&requester->refs, requester_free);
}

/*
 * Allocate one request, with a value buffer of @value_size bytes unless that is 0.  Returns NULL if
 * out of memory.
 */
struct paxos_nl_request *paxos_nl_request_new(size_t value_size)
{
	struct paxos_pool pool = { .gfp = PAXOS_NL_REQUEST_GFP };
	struct paxos_nl_request *nlreq = paxos_nl_request_alloc(&pool, 1);

	paxos_pool_end(&pool);
	if (!nlreq || !value_size)
		return nlreq;
	nlreq->request.value = paxos_buf_alloc(value_size, GFP_KERNEL_ACCOUNT);
	if (nlreq->request.value)
		return nlreq;
	paxos_nl_request_free(nlreq);
	return NULL;
}

void paxos_nl_request_free(struct paxos_nl_request *nlreq)
{
	paxos_buf_put(nlreq->request.value);
	if (nlreq->requester) {
		paxos_group_drop(nlreq->group);
		paxos_requester_put(nlreq->requester);
	}
	paxos_buf_put(nlreq->memory);
}

/*
 * Free the completed requests on @list, which is not empty.  They all belong to one group, and the
 * caller has its own reference to @requester.
 */
static void free_completed(struct paxos_requester *requester, struct list_head *list)
{
	struct paxos_group *group = list_first_entry(list, struct paxos_nl_request, node)->group;
	struct paxos_nl_request *nlreq, *next;
	u32 count = 0;

	list_for_each_entry_safe(nlreq, next, list, node) {
		paxos_buf_put(nlreq->memory);
		count++;
	}
	requester->inflight -= count;
	WARN_ON_ONCE(refcount_sub_and_test(count, &requester->refs.refcount));
	WARN_ON_ONCE(count > 1 && refcount_sub_and_test(count - 1, &group->refs.refcount));
	paxos_group_drop(group);
}

static void requests_done(struct paxos_owner *owner, struct list_head *requests);

static struct paxos_requester *requester_of(struct rb_node *node)
{
	return rb_entry_safe(node, struct paxos_requester, node);
}

/* Return the first requester with @portid, or NULL. */
static struct paxos_requester *requester_first(struct paxos_net *pn, u32 portid)
{
	struct paxos_requester *requester, *first = NULL;
	struct rb_node *node = pn->sockets.rb_node;

	lockdep_assert_held(&pn->sockets_lock);
	while ((requester = requester_of(node))) {
		if (requester->portid == portid)
			first = requester;
		node = portid <= requester->portid ? node->rb_left : node->rb_right;
	}
	return first;
}

/* A port id can be reused before the release notification arrives, so it may occur twice. */
static struct paxos_requester *requester_next(struct paxos_requester *requester)
{
	struct paxos_requester *next = requester_of(rb_next(&requester->node));

	return next && next->portid == requester->portid ? next : NULL;
}

static struct paxos_requester *requester_find(struct paxos_net *pn, u32 portid,
					      const struct sock *sk)
{
	struct paxos_requester *requester = requester_first(pn, portid);

	while (requester && requester->sk != sk)
		requester = requester_next(requester);
	return requester;
}

static void requester_insert(struct paxos_net *pn, struct paxos_requester *requester)
{
	struct rb_node **link = &pn->sockets.rb_node, *parent = NULL;

	while (*link) {
		parent = *link;
		link = requester->portid < requester_of(parent)->portid ? &parent->rb_left :
									  &parent->rb_right;
	}
	rb_link_node(&requester->node, parent, link);
	rb_insert_color(&requester->node, &pn->sockets);
}

/*
 * Return the requester of the socket that sent @skb, with a reference.  If there is none, allocate
 * one if @create is set.  Returns NULL if that fails or @create is not set.
 */
static struct paxos_requester *requester_get(struct net *net, struct sk_buff *skb, bool create)
{
	struct sock *sk = NETLINK_CB(skb).sk;
	struct paxos_net *pn = paxos_net(net);
	u32 portid = NETLINK_CB(skb).portid;
	struct paxos_requester *requester;

	mutex_lock(&pn->sockets_lock);
	requester = requester_find(pn, portid, sk);
	if (!requester && create) {
		requester = kzalloc(sizeof(*requester), GFP_KERNEL_ACCOUNT);
		if (!requester)
			goto unlock;
		requester->owner.done = requests_done;
		kref_init(&requester->refs);
		mutex_init(&requester->lock);
		requester->net = net;
		requester->sk = sk;
		requester->portid = portid;
		INIT_LIST_HEAD(&requester->pending);
		INIT_LIST_HEAD(&requester->results);
		__skb_queue_head_init(&requester->unsent);
		requester_insert(pn, requester);
	}
	if (requester)
		kref_get(&requester->refs);
unlock:
	mutex_unlock(&pn->sockets_lock);
	return requester;
}

/**
 * paxos_requester_get() - find or create the requester of the sending socket
 * @skb: the request
 * @info: generic netlink information of the request
 *
 * Return: the requester with a reference, or NULL if out of memory.
 */
struct paxos_requester *paxos_requester_get(struct sk_buff *skb, struct genl_info *info)
{
	return requester_get(genl_info_net(info), skb, true);
}

/* Check this before sending: the port id of a closed socket may belong to another socket. */
static bool socket_is_open(const struct paxos_requester *requester)
{
	lockdep_assert_held(&requester->lock);
	return !requester->released && !sock_flag(requester->sk, SOCK_DEAD);
}

/* True if the requester's socket has been closed.  Process context. */
bool paxos_requester_closed(struct paxos_requester *requester)
{
	bool closed;

	mutex_lock(&requester->lock);
	closed = !socket_is_open(requester);
	mutex_unlock(&requester->lock);
	return closed;
}

/* Like paxos_requester_closed(), but it may be false until close() returns.  Does not sleep. */
bool paxos_requester_released(const struct paxos_requester *requester)
{
	return READ_ONCE(requester->released);
}

/**
 * paxos_requester_send() - send a message to a requester, unless its socket is closed
 * @requester: from paxos_requester_get()
 * @reply: the message; always consumed
 *
 * Context: Process context.
 *
 * Return: 0, -ECONNREFUSED if the socket is closed, or the error of genlmsg_unicast().
 */
int paxos_requester_send(struct paxos_requester *requester, struct sk_buff *reply)
{
	int err = -ECONNREFUSED;

	mutex_lock(&requester->lock);
	if (socket_is_open(requester))
		err = genlmsg_unicast(requester->net, reply, requester->portid);
	else
		nlmsg_free(reply);
	mutex_unlock(&requester->lock);
	return err;
}

/**
 * paxos_requester_acknowledge() - send a deferred acknowledgment or error
 * @requester: from paxos_requester_get()
 * @request: netlink_skb_clone() of the request, made by a doit that returned -EINTR
 * @err: 0 or a negative errno
 * @extack: the error message; its attribute pointer must point into @request
 *
 * Context: Process context.
 */
void paxos_requester_acknowledge(struct paxos_requester *requester, struct sk_buff *request,
				 int err, struct netlink_ext_ack *extack)
{
	unsigned int flags = memalloc_noio_save();

	mutex_lock(&requester->lock);
	if (socket_is_open(requester)) {
		/* netlink_ack() replies through request->sk, which is NULL in a clone. */
		request->sk = requester->net->genl_sock;
		paxos_nl_end(request, nlmsg_hdr(request), err, extack);
		request->sk = NULL;
	}
	mutex_unlock(&requester->lock);
	memalloc_noio_restore(flags);
}

/* Send @skb, which is consumed.  Returns false if it has to be sent again later. */
static bool try_send(struct paxos_requester *requester, struct sk_buff *skb)
{
	int err = genlmsg_unicast(requester->net, skb, requester->portid);

	/* Any other error means that the receiver is gone. */
	return err != -EAGAIN && err != -ENOMEM && err != -ENOBUFS;
}

static bool send_unsent(struct paxos_requester *requester)
{
	struct sk_buff *skb = __skb_dequeue(&requester->unsent);

	if (!try_send(requester, skb_get(skb))) {
		__skb_queue_head(&requester->unsent, skb);
		return false;
	}
	consume_skb(skb);
	return true;
}

/* Like netlink_ack() without memory.  ENOBUFS makes the client send PAXOS_CMD_RESULTS. */
static void report_overrun(struct paxos_requester *requester)
{
	WRITE_ONCE(requester->sk->sk_err, ENOBUFS);
	requester->sk->sk_error_report(requester->sk);
}

/* Send the oldest results in one message, and queue their acknowledgment if they have one. */
static bool send_oldest_results(struct paxos_requester *requester)
{
	struct sk_buff *skb = NULL, *ack = NULL;
	struct paxos_nl_request *last;
	struct list_head sent;

	last = list_first_entry(&requester->results, struct paxos_nl_request, node)->last;
	if (last)
		ack = paxos_ack_message(&last->header, requester->portid, 0, NULL, SEND_GFP);
	if (!last || ack)
		skb = paxos_results_message(&requester->results, requester->portid, SEND_GFP,
					    &last);
	if (!skb)
		report_overrun(requester);
	if (!skb || !try_send(requester, skb)) {
		nlmsg_free(ack);
		return false;
	}
	if (ack)
		__skb_queue_tail(&requester->unsent, ack);
	list_cut_position(&sent, &requester->results, &last->node);
	free_completed(requester, &sent);
	return true;
}

/*
 * Send messages until the socket's receive buffer is full.  The rest are retried on
 * PAXOS_CMD_RESULTS or when more requests complete.  The engine may wait for requester->lock, and a
 * storage driver may wait for the engine, so allocations here must not start I/O.
 */
static void send_results(struct paxos_requester *requester)
{
	unsigned int flags = memalloc_noio_save();
	bool sent = true;

	while (sent && socket_is_open(requester)) {
		if (!skb_queue_empty(&requester->unsent))
			sent = send_unsent(requester);
		else
			sent = !list_empty(&requester->results) && send_oldest_results(requester);
	}
	memalloc_noio_restore(flags);
}

/**
 * paxos_requester_reply() - send the reply to a queued command that has no RESULT
 * @requester: from paxos_requester_get()
 * @reply: the message; consumed
 * @ack: its acknowledgment, or NULL; consumed
 *
 * Both are kept like results if they do not fit in the receive buffer.
 *
 * Context: Process context.
 */
void paxos_requester_reply(struct paxos_requester *requester, struct sk_buff *reply,
			   struct sk_buff *ack)
{
	mutex_lock(&requester->lock);
	__skb_queue_tail(&requester->unsent, reply);
	if (ack)
		__skb_queue_tail(&requester->unsent, ack);
	send_results(requester);
	mutex_unlock(&requester->lock);
}

/*
 * Send the refusal of the request @info, or keep it like a result if the socket is full.  Returns
 * false if the caller must try netlink_ack() instead, because too many are kept or memory is short.
 */
bool paxos_requester_refuse(struct sk_buff *skb, struct genl_info *info, int err)
{
	struct paxos_requester *requester = paxos_requester_get(skb, info);
	struct sk_buff *refusal = NULL;

	if (!requester)
		return false;
	if (skb_queue_len_lockless(&requester->unsent) < PAXOS_INFLIGHT_WIDE_MAX)
		refusal = paxos_ack_message(info->nlhdr, info->snd_portid, err, info->extack,
					    GFP_KERNEL_ACCOUNT);
	if (refusal)
		paxos_requester_reply(requester, refusal, NULL);
	paxos_requester_put(requester);
	return refusal;
}

/* Free the undelivered results of a requester that is released. */
static void drop_results(struct paxos_requester *requester)
{
	struct paxos_nl_request *nlreq, *next;

	list_for_each_entry_safe(nlreq, next, &requester->results, node)
		paxos_nl_request_free(nlreq);
	INIT_LIST_HEAD(&requester->results);
}

/* Can @next move to the results together with @nlreq, and does it use the same budget? */
static bool continues_run(const struct paxos_nl_request *nlreq, const struct paxos_nl_request *next)
{
	return nlreq->node.next == &next->node && nlreq->request.kind == next->request.kind &&
	       nlreq->request.origin == next->request.origin && !next->last;
}

/* @nlreq has completed.  Move its message's requests to the results if all of them have. */
static void hold_result(struct paxos_requester *requester, struct paxos_nl_request *nlreq)
{
	struct paxos_nl_request *last = nlreq->last;

	paxos_budget_return(&nlreq->group->budgets, &nlreq->request, nlreq->cost);
	nlreq->held = true;
	if (--last->unfinished)
		return;
	list_for_each_entry_continue_reverse(nlreq, &requester->pending, node)
		if (nlreq->last != last)
			break;
	list_bulk_move_tail(&requester->results, nlreq->node.next, &last->node);
}

/*
 * Move the completed @requests of one group to the list of results, and return their cost to its
 * budgets.  Requests mostly complete in order, so each run of them is moved at once.
 */
static void queue_results(struct paxos_requester *requester, struct list_head *requests)
{
	struct paxos_nl_request *nlreq, *next, *first = NULL;
	u32 cost = 0;

	list_for_each_entry_safe(nlreq, next, requests, request.list) {
		/* Many sockets that each keep a wide window in flight would exhaust the budget. */
		if (nlreq->request.window > PAXOS_INFLIGHT_MAX &&
		    paxos_budget_backlog(&nlreq->group->budgets, nlreq->request.origin))
			nlreq->request.window = 0;
		/* After a release, nlreq->last may have been freed. */
		if (nlreq->last && !requester->released) {
			hold_result(requester, nlreq);
			continue;
		}
		first = first ?: nlreq;
		cost += nlreq->cost;
		if (!list_is_last(&nlreq->request.list, requests) && continues_run(nlreq, next))
			continue;
		paxos_budget_return(&first->group->budgets, &first->request, cost);
		list_bulk_move_tail(&requester->results, &first->node, &nlreq->node);
		first = NULL;
		cost = 0;
	}
}

/* The paxos_owner.done callback: @requests have completed, so send their results. */
static void requests_done(struct paxos_owner *owner, struct list_head *requests)
{
	struct paxos_requester *requester = container_of(owner, struct paxos_requester, owner);

	kref_get(&requester->refs);
	mutex_lock(&requester->lock);
	queue_results(requester, requests);
	if (requester->released)
		drop_results(requester);
	else
		send_results(requester);
	mutex_unlock(&requester->lock);
	paxos_requester_put(requester);
}

/*
 * Make @id the socket's stream.  A stream cannot continue in another run of the group, which does
 * not know whether its earlier proposals were chosen.
 */
static int select_stream(struct paxos_requester *requester, const struct paxos_group *group, u64 id,
			 struct netlink_ext_ack *extack)
{
	struct stream *stream = &requester->stream;

	if (stream->id == id && stream->generation == group->generation)
		return 0;
	if (!list_empty(&requester->pending)) {
		NL_SET_ERR_MSG(extack, "a new stream must wait for this socket's earlier results");
		return -EBUSY;
	}
	*stream = (struct stream) { .id = id, .generation = group->generation };
	return 0;
}

/*
 * Charge the @count requests on @list, which cost @cost together, to the socket's limit and to the
 * group's budget.  On success, move them to the pending list and link their struct paxos_request
 * into @requests.
 */
static int admit_requests(struct paxos_requester *requester, struct list_head *list, u32 count,
			  u32 cost, struct list_head *requests, struct genl_info *info)
{
	struct paxos_nl_request *nlreq = list_first_entry(list, struct paxos_nl_request, node);
	const struct nlattr *stream = nlreq->request.kind == PAXOS_KIND_PROPOSE ?
				      info->attrs[PAXOS_A_STREAM] : NULL;
	struct netlink_ext_ack *extack = info->extack;
	u32 limit = READ_ONCE(nlreq->group->published.view.wide) ? PAXOS_INFLIGHT_WIDE_MAX :
								   PAXOS_INFLIGHT_MAX;
	int err = -EAGAIN;

	mutex_lock(&requester->lock);
	if (requester->released)
		goto unlock;
	if (requester->inflight + count > limit) {
		paxos_extack(extack, NULL, "this socket has %u requests in flight; the limit is %u",
			     requester->inflight, limit);
		err = -ENOBUFS;
		goto unlock;
	}
	err = stream ? select_stream(requester, nlreq->group, nla_get_u64(stream), extack) : 0;
	err = err ?: paxos_budget_take(&nlreq->group->budgets, &nlreq->request, cost, extack);
	if (err)
		goto unlock;
	requester->inflight += count;
	list_for_each_entry(nlreq, list, node) {
		if (stream)
			nlreq->request.producer = &requester->stream.producer;
		list_add_tail(&nlreq->request.list, requests);
	}
	list_splice_tail_init(list, &requester->pending);
unlock:
	mutex_unlock(&requester->lock);
	return err;
}

/* Returns the total cost of the requests. */
static u32 attach_requests(struct genl_info *info, struct paxos_requester *requester,
			   struct paxos_group *group, enum paxos_origin origin,
			   struct list_head *list, u32 count)
{
	struct paxos_nl_request *nlreq, *last = NULL;
	u32 cost = 0;

	if (info->nlhdr->nlmsg_flags & NLM_F_ACK) {
		last = list_last_entry(list, struct paxos_nl_request, node);
		last->header = *info->nlhdr;
		last->unfinished = count;
	}
	refcount_add(count, &requester->refs.refcount);
	refcount_add(count, &group->refs.refcount);
	list_for_each_entry(nlreq, list, node) {
		nlreq->requester = requester;
		nlreq->group = group;
		nlreq->last = last;
		nlreq->header.nlmsg_seq = info->snd_seq;
		nlreq->cmd = info->genlhdr->cmd;
		nlreq->request.owner = &requester->owner;
		nlreq->request.origin = origin;
		nlreq->request.caller_id = requester;
		cost += nlreq->cost;
	}
	return cost;
}

/**
 * paxos_nl_submit() - queue the work of a netlink request for the engine
 * @skb: the netlink request
 * @info: generic netlink information of the request
 * @group: the target group
 * @origin: the result of paxos_nl_origin()
 * @list: the struct paxos_nl_request entries parsed from @skb, all of one kind; the caller must
 *	free any that are still on the list on return
 * @count: number of entries on @list
 *
 * Return: the doit's return value: an error if nothing was queued, or else -EINTR, which keeps
 * netlink from acknowledging the request.
 */
int paxos_nl_submit(struct sk_buff *skb, struct genl_info *info, struct paxos_group *group,
		    enum paxos_origin origin, struct list_head *list, u32 count)
{
	struct paxos_requester *requester = requester_get(genl_info_net(info), skb, true);
	struct paxos_request *request;
	LIST_HEAD(requests);
	u32 cost;
	int err;

	if (!requester)
		return -ENOMEM;
	cost = attach_requests(info, requester, group, origin, list, count);
	err = admit_requests(requester, list, count, cost, &requests, info);
	if (err)
		goto put;

	/* From here on every request gets a result, even if the queue is closed. */
	err = -EINTR;
	if (paxos_queue_add(&group->queue, &requests)) {
		list_for_each_entry(request, &requests, list)
			request->error = -ESHUTDOWN;
		paxos_requests_complete(&requests);
	}
	paxos_engine_wake(group);
put:
	paxos_requester_put(requester);
	return err;
}

int paxos_nl_results(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_requester *requester = requester_get(genl_info_net(info), skb, false);

	if (!requester)
		return 0;
	mutex_lock(&requester->lock);
	send_results(requester);
	mutex_unlock(&requester->lock);
	paxos_requester_put(requester);
	return 0;
}

/* Mark the socket as released: no more messages are sent, and no more requests are admitted. */
static void requester_close(struct paxos_requester *requester)
{
	mutex_lock(&requester->lock);
	WRITE_ONCE(requester->released, true);
	mutex_unlock(&requester->lock);
}

/* Drop a closed requester's results, abandon its pending requests and put the tree's reference. */
static void requester_release(struct paxos_requester *requester)
{
	struct paxos_nl_request *nlreq, *next;

	mutex_lock(&requester->lock);
	drop_results(requester);
	list_for_each_entry_safe(nlreq, next, &requester->pending, node) {
		list_del_init(&nlreq->node);
		if (nlreq->held) {
			paxos_nl_request_free(nlreq);
			continue;
		}
		/* requests_done() frees it when it completes. */
		paxos_queue_abandon(&nlreq->group->queue, &nlreq->request);
		paxos_engine_wake(nlreq->group);
	}
	mutex_unlock(&requester->lock);
	paxos_requester_put(requester);
}

/* Close a requester with @portid whose socket is dead, and remove it from the tree; or NULL. */
static struct paxos_requester *requester_detach(struct paxos_net *pn, u32 portid)
{
	struct paxos_requester *requester;

	mutex_lock(&pn->sockets_lock);
	requester = requester_first(pn, portid);
	while (requester && !sock_flag(requester->sk, SOCK_DEAD))
		requester = requester_next(requester);
	if (requester) {
		/*
		 * Close it under sockets_lock.  The notification may be for another socket with the
		 * same port id, so requester->sk can be freed as soon as the lock is dropped.
		 */
		requester_close(requester);
		rb_erase(&requester->node, &pn->sockets);
	}
	mutex_unlock(&pn->sockets_lock);
	return requester;
}

static int socket_released(struct notifier_block *block, unsigned long event, void *data)
{
	const struct netlink_notify *notify = data;
	struct paxos_requester *requester;

	if (event != NETLINK_URELEASE || notify->protocol != NETLINK_GENERIC)
		return NOTIFY_DONE;
	while ((requester = requester_detach(paxos_net(notify->net), notify->portid)))
		requester_release(requester);
	return NOTIFY_DONE;
}

static struct notifier_block release_notifier = {
	.notifier_call = socket_released,
};

int __init paxos_requesters_init(void)
{
	return netlink_register_notifier(&release_notifier);
}

void paxos_requesters_exit(void)
{
	netlink_unregister_notifier(&release_notifier);
}

/*
 * Release all requesters of @net when the namespace exits or the module is unloaded.  Their sockets
 * may still be open, but no result is outstanding.
 */
void paxos_requesters_forget(struct net *net)
{
	struct paxos_net *pn = paxos_net(net);
	struct paxos_requester *requester;

	while ((requester = requester_of(rb_first(&pn->sockets)))) {
		rb_erase(&requester->node, &pn->sockets);
		requester_close(requester);
		requester_release(requester);
	}
}
