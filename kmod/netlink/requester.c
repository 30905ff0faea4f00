// SPDX-License-Identifier: GPL-2.0
/*
 * Netlink requests that are answered later, by the engine, each exactly once and
 * with the sequence number of its request: proposals and commands.
 *
 * A struct paxos_requester stands for a netlink socket that has asked for something: it
 * counts what is unanswered or not delivered yet, and keeps the answers that
 * the socket's receive buffer refused.  It lives until the socket is released;
 * what was asked holds references.  So do requests that no engine answers (group add,
 * group del), whose answers are sent once.  While asker->lock is held and the asker is
 * not released, the socket's namespace is alive.
 *
 * Locks: paxos_net.sockets_lock, then asker->lock, then the group's queue.
 */
#include <linux/netlink.h>
#include <linux/notifier.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <net/netlink.h>
#include <net/sock.h>

#include "../engine/outcome.h"
#include "../extack.h"
#include "../group.h"
#include "family.h"
#include "requester.h"

#define RESULTS_MAX	64u	/* results of one message */

struct paxos_requester {
	struct paxos_owner owner;
	struct list_head node;		/* of paxos_net.sockets */
	struct kref refs;
	struct mutex lock;		/* of all that follows */
	struct net *net;
	const struct sock *sk;		/* may be gone once @released */
	u32 portid;
	bool released;
	u32 inflight;			/* requests on the two lists */
	struct list_head pending;	/* not answered yet */
	struct list_head results;	/* not delivered yet */
};

static void requester_free(struct kref *refs)
{
	kfree(container_of(refs, struct paxos_requester, refs));
}

void paxos_requester_put(struct paxos_requester *requester)
{
	kref_put(&requester->refs, requester_free);
}

/* One of about @expected zeroed requests from @pool; NULL without memory. */
struct paxos_nl_request *paxos_nl_request_submit(struct paxos_pool *pool, u32 expected)
{
	struct paxos_nl_request *nlreq;
	struct paxos_buf *memory;

	nlreq = paxos_pool_take(pool, sizeof(*nlreq), expected, &memory);
	if (nlreq)
		nlreq->memory = memory;
	return nlreq;
}

/* A single request with a buffer of @room bytes, if any; NULL without memory. */
struct paxos_nl_request *paxos_nl_request_new(size_t room)
{
	struct paxos_pool pool = { .gfp = PAXOS_NL_REQUEST_GFP };
	struct paxos_nl_request *nlreq = paxos_nl_request_submit(&pool, 1);

	paxos_pool_end(&pool);
	if (!nlreq || !room)
		return nlreq;
	nlreq->request.value = paxos_buf_alloc(room, GFP_KERNEL_ACCOUNT);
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

static void nlreq_done(struct paxos_owner *owner, struct list_head *requests);

/* By socket: its port may be another's before we hear that it was closed. */
static struct paxos_requester *requester_find(struct paxos_net *pn, const struct sock *sk)
{
	struct paxos_requester *requester;

	lockdep_assert_held(&pn->sockets_lock);
	list_for_each_entry(requester, &pn->sockets, node)
		if (requester->sk == sk)
			return requester;
	return NULL;
}

/* The asker of @skb's sender, with a reference; made if there is none and @make. */
static struct paxos_requester *requester_get(struct net *net, struct sk_buff *skb, bool make)
{
	const struct sock *sk = NETLINK_CB(skb).sk;
	struct paxos_net *pn = paxos_net(net);
	struct paxos_requester *requester;

	mutex_lock(&pn->sockets_lock);
	requester = requester_find(pn, sk);
	if (!requester && make) {
		requester = kzalloc(sizeof(*requester), GFP_KERNEL_ACCOUNT);
		if (!requester)
			goto unlock;
		requester->owner.done = nlreq_done;
		kref_init(&requester->refs);
		mutex_init(&requester->lock);
		requester->net = net;
		requester->sk = sk;
		requester->portid = NETLINK_CB(skb).portid;
		INIT_LIST_HEAD(&requester->pending);
		INIT_LIST_HEAD(&requester->results);
		list_add(&requester->node, &pn->sockets);
	}
	if (requester)
		kref_get(&requester->refs);
unlock:
	mutex_unlock(&pn->sockets_lock);
	return requester;
}

/**
 * paxos_requester_get() - who sent a request, to be answered later
 * @skb: the request's
 * @info: the request's
 *
 * Return: the asker with a reference, or NULL without memory.
 */
struct paxos_requester *paxos_requester_get(struct sk_buff *skb, struct genl_info *info)
{
	return requester_get(genl_info_net(info), skb, true);
}

/* Of a socket that was closed the port may be another's. */
static bool is_there(const struct paxos_requester *requester)
{
	lockdep_assert_held(&requester->lock);
	return !requester->released && !sock_flag(requester->sk, SOCK_DEAD);
}

/* Has its socket been closed?  Process context. */
bool paxos_requester_closed(struct paxos_requester *requester)
{
	bool closed;

	mutex_lock(&requester->lock);
	closed = !is_there(requester);
	mutex_unlock(&requester->lock);
	return closed;
}

/**
 * paxos_requester_send() - answer a request, if somebody is there still
 * @requester: of paxos_requester_get()
 * @answer: taken over
 *
 * Process context.
 *
 * Return: 0, or why it did not arrive.
 */
int paxos_requester_send(struct paxos_requester *requester, struct sk_buff *answer)
{
	int err = -ECONNREFUSED;

	mutex_lock(&requester->lock);
	if (is_there(requester))
		err = genlmsg_unicast(requester->net, answer, requester->portid);
	else
		nlmsg_free(answer);
	mutex_unlock(&requester->lock);
	return err;
}

/**
 * paxos_requester_acknowledge() - do late what netlink does when a doit returns
 * @requester: of paxos_requester_get()
 * @request: netlink_skb_clone() of the request, from the doit, which returned -EINTR
 * @err: 0, or why it failed
 * @extack: and its text; attributes lie in @request
 *
 * Process context.
 */
void paxos_requester_acknowledge(struct paxos_requester *requester, struct sk_buff *request,
				 int err,
				 struct netlink_ext_ack *extack)
{
	unsigned int flags = memalloc_noio_save();

	mutex_lock(&requester->lock);
	if (is_there(requester)) {
		/* It answers by the socket that the request came to; a clone belongs to none. */
		request->sk = requester->net->genl_sock;
		paxos_nl_end(request, nlmsg_hdr(request), err, extack);
		request->sk = NULL;
	}
	mutex_unlock(&requester->lock);
	memalloc_noio_restore(flags);
}

static int put_answer(struct sk_buff *skb, const struct paxos_request *request)
{
	/* One refusal says what would be granted. */
	bool slot = !request->error || request->why == PAXOS_WHY_TRIMMED;
	char text[PAXOS_MESSAGE_TEXT_MAX + 1];

	if (slot && nla_put_u64_64bit(skb, PAXOS_RESULT_A_SLOT, request->slot, PAXOS_RESULT_A_PAD))
		return -EMSGSIZE;
	if (!request->error && nla_put_u64_64bit(skb, PAXOS_RESULT_A_BALLOT, request->ballot,
						 PAXOS_RESULT_A_PAD))
		return -EMSGSIZE;
	paxos_outcome_text(request, text);
	return *text ? nla_put_string(skb, PAXOS_RESULT_A_MESSAGE, text) : 0;
}

struct attr_u32 {
	struct nlattr hdr;
	u32 value;
};

struct attr_u64 {
	struct nlattr hdr;
	u64 value;
} __packed;

static struct attr_u32 attr_u32(u16 type, u32 value)
{
	return (struct attr_u32) { { sizeof(struct attr_u32), type }, value };
}

static struct attr_u64 attr_u64(u16 type, u64 value)
{
	return (struct attr_u64) { { sizeof(struct attr_u64), type }, value };
}

/* The result of a request that succeeded, in one piece.  Only if attributes need no padding. */
static int put_success(struct sk_buff *skb, const struct paxos_nl_request *nlreq)
{
	struct {
		struct nlattr nest;
		struct attr_u64 cookie;
		struct attr_u32 error;
		struct attr_u64 slot, ballot;
	} *result;

	if (skb_tailroom(skb) < (int)sizeof(*result))
		return -EMSGSIZE;
	result = __skb_put(skb, sizeof(*result));
	result->nest = (struct nlattr) { sizeof(*result), PAXOS_A_RESULT | NLA_F_NESTED };
	result->cookie = attr_u64(PAXOS_RESULT_A_COOKIE, nlreq->cookie);
	result->error = attr_u32(PAXOS_RESULT_A_ERROR, 0);
	result->slot = attr_u64(PAXOS_RESULT_A_SLOT, nlreq->request.slot);
	result->ballot = attr_u64(PAXOS_RESULT_A_BALLOT, nlreq->request.ballot);
	return 0;
}

static int put_result(struct sk_buff *skb, const struct paxos_nl_request *nlreq)
{
	struct nlattr *nest;

	if (!nlreq->request.error && IS_ENABLED(CONFIG_HAVE_EFFICIENT_UNALIGNED_ACCESS))
		return put_success(skb, nlreq);
	nest = nla_nest_start(skb, PAXOS_A_RESULT);
	if (!nest)
		return -EMSGSIZE;
	if (nla_put_u64_64bit(skb, PAXOS_RESULT_A_COOKIE, nlreq->cookie, PAXOS_RESULT_A_PAD) ||
	    nla_put_u32(skb, PAXOS_RESULT_A_ERROR, -nlreq->request.error) ||
	    put_answer(skb, &nlreq->request)) {
		nla_nest_cancel(skb, nest);
		return -EMSGSIZE;
	}
	nla_nest_end(skb, nest);
	return 0;
}

/* What put_result() takes for a value that was chosen; all else may have a text. */
#define CHOSEN_SIZE	(nla_total_size(0) + nla_total_size(sizeof(u32)) + \
			 3 * nla_total_size_64bit(sizeof(u64)))

/* Room for the results from @first on, no more than they take where that is known. */
static size_t results_size(const struct paxos_requester *requester,
			   const struct paxos_nl_request *first)
{
	size_t size = nla_total_size(PAXOS_NAME_MAX + 1);
	const struct paxos_nl_request *nlreq = first;
	u32 count = 0;

	list_for_each_entry_from(nlreq, &requester->results, node) {
		if (nlreq->request.error || size + CHOSEN_SIZE > GENLMSG_DEFAULT_SIZE)
			return GENLMSG_DEFAULT_SIZE;
		if (count++ == RESULTS_MAX)
			break;
		size += CHOSEN_SIZE;
	}
	return size;
}

/* A message of the first results that belong together; *@count says how many. */
static struct sk_buff *results_message(struct paxos_requester *requester, u32 *count)
{
	struct paxos_nl_request *first = list_first_entry(&requester->results,
							  struct paxos_nl_request, node);
	struct paxos_nl_request *nlreq;
	struct sk_buff *skb;
	void *hdr;

	*count = 0;
	/*
	 * The engine may wait for whoever allocates here.  No reserves, even if the engine may:
	 * the socket would lose what comes from there.
	 */
	skb = genlmsg_new(results_size(requester, first),
			  GFP_KERNEL | __GFP_NORETRY | __GFP_NOMEMALLOC);
	if (!skb)
		return NULL;
	hdr = genlmsg_put(skb, requester->portid, first->seq, &paxos_family, 0, first->cmd);
	if (!hdr || nla_put_string(skb, PAXOS_A_GROUP, first->group->name))
		goto free;
	list_for_each_entry(nlreq, &requester->results, node) {
		if (*count == RESULTS_MAX || nlreq->seq != first->seq ||
		    nlreq->cmd != first->cmd || nlreq->group != first->group)
			break;
		/* Those with a text are longer: what does not fit comes next. */
		if (put_result(skb, nlreq))
			break;
		++*count;
	}
	if (!*count)
		goto free;
	genlmsg_end(skb, hdr);
	return skb;
free:
	nlmsg_free(skb);
	return NULL;
}

/*
 * Send what the socket takes; the rest stays for RESULTS, or for later answers.
 * The engine may wait for the lock, and storage for the engine: no memory that
 * only storage can free.
 */
static void send_results(struct paxos_requester *requester)
{
	unsigned int flags = memalloc_noio_save();
	struct paxos_nl_request *nlreq;
	struct sk_buff *skb;
	u32 count;
	int err;

	while (!list_empty(&requester->results) && is_there(requester)) {
		skb = results_message(requester, &count);
		if (!skb)
			break;
		err = genlmsg_unicast(requester->net, skb, requester->portid);
		/* Anything else says that nobody is there to want them. */
		if (err == -EAGAIN || err == -ENOMEM || err == -ENOBUFS)
			break;
		while (count--) {
			nlreq = list_first_entry(&requester->results, struct paxos_nl_request,
						 node);
			list_del(&nlreq->node);
			requester->inflight--;
			paxos_nl_request_free(nlreq);
		}
	}
	memalloc_noio_restore(flags);
}

/* The engine: these requests have their answers. */
static void nlreq_done(struct paxos_owner *owner, struct list_head *requests)
{
	struct paxos_requester *requester = container_of(owner, struct paxos_requester, owner);
	struct paxos_nl_request *nlreq, *next;

	kref_get(&requester->refs);
	mutex_lock(&requester->lock);
	list_for_each_entry_safe(nlreq, next, requests, request.list) {
		if (requester->released) {
			list_del(&nlreq->node);
			paxos_nl_request_free(nlreq);
		} else {
			list_move_tail(&nlreq->node, &requester->results);
		}
	}
	send_results(requester);
	mutex_unlock(&requester->lock);
	paxos_requester_put(requester);
}

/* Count them against what the socket may have unanswered. */
static int admit(struct paxos_requester *requester, struct list_head *list, u32 count,
		 struct list_head *requests, struct netlink_ext_ack *extack)
{
	struct paxos_nl_request *nlreq;

	mutex_lock(&requester->lock);
	if (requester->released) {
		mutex_unlock(&requester->lock);
		return -EAGAIN;
	}
	if (requester->inflight + count > PAXOS_INFLIGHT_MAX) {
		paxos_extack(extack, NULL, "this socket has %u requests in flight; the limit is %u",
			     requester->inflight, PAXOS_INFLIGHT_MAX);
		mutex_unlock(&requester->lock);
		return -ENOBUFS;
	}
	requester->inflight += count;
	list_for_each_entry(nlreq, list, node)
		list_add_tail(&nlreq->request.list, requests);
	list_splice_tail_init(list, &requester->pending);
	mutex_unlock(&requester->lock);
	return 0;
}

static void take_ownership(struct genl_info *info, struct paxos_requester *requester,
			   struct paxos_group *group, struct list_head *list, u32 count)
{
	struct paxos_nl_request *nlreq;

	refcount_add(count, &requester->refs.refcount);
	refcount_add(count, &group->refs.refcount);
	list_for_each_entry(nlreq, list, node) {
		nlreq->requester = requester;
		nlreq->group = group;
		nlreq->seq = info->snd_seq;
		nlreq->cmd = info->genlhdr->cmd;
		nlreq->request.owner = &requester->owner;
	}
}

/**
 * paxos_ask() - acknowledge a request, and have it answered later
 * @skb: the request's
 * @info: the request's
 * @group: whom it is for
 * @list: of struct paxos_nl_request, all of one request; what is left on it on return
 *	is the caller's to free
 * @count: entries of @list
 *
 * Return: what the doit is to return.
 */
int paxos_ask(struct sk_buff *skb, struct genl_info *info, struct paxos_group *group,
	      struct list_head *list, u32 count)
{
	struct paxos_requester *requester = requester_get(genl_info_net(info), skb, true);
	struct paxos_request *request;
	LIST_HEAD(requests);
	int err;

	if (!requester)
		return -ENOMEM;
	take_ownership(info, requester, group, list, count);
	err = admit(requester, list, count, &requests, info->extack);
	if (err)
		goto put;

	/* From here on each of them gets its answer, whatever happens. */
	err = paxos_nl_acknowledge(skb, info);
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

/* Its socket ends: from now on nothing is sent, nor asked. */
static void requester_close(struct paxos_requester *requester)
{
	mutex_lock(&requester->lock);
	requester->released = true;
	mutex_unlock(&requester->lock);
}

/* Nobody waits for the answers of one that is closed. */
static void requester_release(struct paxos_requester *requester)
{
	struct paxos_nl_request *nlreq, *next;

	mutex_lock(&requester->lock);
	list_for_each_entry_safe(nlreq, next, &requester->results, node) {
		list_del(&nlreq->node);
		paxos_nl_request_free(nlreq);
	}
	/* These are freed when the core has said what became of them. */
	list_for_each_entry_safe(nlreq, next, &requester->pending, node) {
		list_del_init(&nlreq->node);
		paxos_queue_abandon(&nlreq->group->queue, &nlreq->request);
		paxos_engine_wake(nlreq->group);
	}
	mutex_unlock(&requester->lock);
	paxos_requester_put(requester);
}

static int socket_released(struct notifier_block *block, unsigned long event, void *data)
{
	const struct netlink_notify *notify = data;
	struct paxos_requester *requester, *next;
	struct paxos_net *pn;
	LIST_HEAD(released);

	if (event != NETLINK_URELEASE || notify->protocol != NETLINK_GENERIC)
		return NOTIFY_DONE;
	pn = paxos_net(notify->net);
	mutex_lock(&pn->sockets_lock);
	list_for_each_entry_safe(requester, next, &pn->sockets, node)
		if (requester->portid == notify->portid && sock_flag(requester->sk, SOCK_DEAD)) {
			/* At once: we may be told of another's end, which had that port. */
			requester_close(requester);
			list_move(&requester->node, &released);
		}
	mutex_unlock(&pn->sockets_lock);
	list_for_each_entry_safe(requester, next, &released, node)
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

/* The module goes: sockets that have asked may be open still, with no answer due. */
void paxos_requesters_forget(struct net *net)
{
	struct paxos_net *pn = paxos_net(net);
	struct paxos_requester *requester, *next;

	list_for_each_entry_safe(requester, next, &pn->sockets, node) {
		list_del(&requester->node);
		requester_close(requester);
		requester_release(requester);
	}
}
