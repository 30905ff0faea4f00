// SPDX-License-Identifier: GPL-2.0
/*
 * Netlink requests that are answered later, by the engine, each exactly once and
 * with the sequence number of its request: proposals and commands.
 *
 * A struct paxos_asker stands for a netlink socket that has asked for something: it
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

struct paxos_asker {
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

static void asker_free(struct kref *refs)
{
	kfree(container_of(refs, struct paxos_asker, refs));
}

void paxos_asker_put(struct paxos_asker *asker)
{
	kref_put(&asker->refs, asker_free);
}

/* One of about @expected zeroed requests from @pool; NULL without memory. */
struct paxos_asked *paxos_asked_take(struct paxos_pool *pool, u32 expected)
{
	struct paxos_asked *asked;
	struct paxos_buf *memory;

	asked = paxos_pool_take(pool, sizeof(*asked), expected, &memory);
	if (asked)
		asked->memory = memory;
	return asked;
}

/* A single request with a buffer of @room bytes, if any; NULL without memory. */
struct paxos_asked *paxos_asked_new(size_t room)
{
	struct paxos_pool pool = { .gfp = PAXOS_ASKED_GFP };
	struct paxos_asked *asked = paxos_asked_take(&pool, 1);

	paxos_pool_end(&pool);
	if (!asked || !room)
		return asked;
	asked->request.value = paxos_buf_alloc(room, GFP_KERNEL_ACCOUNT);
	if (asked->request.value)
		return asked;
	paxos_asked_free(asked);
	return NULL;
}

void paxos_asked_free(struct paxos_asked *asked)
{
	paxos_buf_put(asked->request.value);
	if (asked->asker) {
		paxos_group_drop(asked->group);
		paxos_asker_put(asked->asker);
	}
	paxos_buf_put(asked->memory);
}

static void asked_done(struct paxos_owner *owner, struct list_head *requests);

/* By socket: its port may be another's before we hear that it was closed. */
static struct paxos_asker *asker_find(struct paxos_net *pn, const struct sock *sk)
{
	struct paxos_asker *asker;

	lockdep_assert_held(&pn->sockets_lock);
	list_for_each_entry(asker, &pn->sockets, node)
		if (asker->sk == sk)
			return asker;
	return NULL;
}

/* The asker of @skb's sender, with a reference; made if there is none and @make. */
static struct paxos_asker *asker_get(struct net *net, struct sk_buff *skb, bool make)
{
	const struct sock *sk = NETLINK_CB(skb).sk;
	struct paxos_net *pn = paxos_net(net);
	struct paxos_asker *asker;

	mutex_lock(&pn->sockets_lock);
	asker = asker_find(pn, sk);
	if (!asker && make) {
		asker = kzalloc(sizeof(*asker), GFP_KERNEL_ACCOUNT);
		if (!asker)
			goto unlock;
		asker->owner.done = asked_done;
		kref_init(&asker->refs);
		mutex_init(&asker->lock);
		asker->net = net;
		asker->sk = sk;
		asker->portid = NETLINK_CB(skb).portid;
		INIT_LIST_HEAD(&asker->pending);
		INIT_LIST_HEAD(&asker->results);
		list_add(&asker->node, &pn->sockets);
	}
	if (asker)
		kref_get(&asker->refs);
unlock:
	mutex_unlock(&pn->sockets_lock);
	return asker;
}

/**
 * paxos_asker_get() - who sent a request, to be answered later
 * @skb: the request's
 * @info: the request's
 *
 * Return: the asker with a reference, or NULL without memory.
 */
struct paxos_asker *paxos_asker_get(struct sk_buff *skb, struct genl_info *info)
{
	return asker_get(genl_info_net(info), skb, true);
}

/* Of a socket that was closed the port may be another's. */
static bool is_there(const struct paxos_asker *asker)
{
	lockdep_assert_held(&asker->lock);
	return !asker->released && !sock_flag(asker->sk, SOCK_DEAD);
}

/* Has its socket been closed?  Process context. */
bool paxos_asker_closed(struct paxos_asker *asker)
{
	bool closed;

	mutex_lock(&asker->lock);
	closed = !is_there(asker);
	mutex_unlock(&asker->lock);
	return closed;
}

/**
 * paxos_asker_send() - answer a request, if somebody is there still
 * @asker: of paxos_asker_get()
 * @answer: taken over
 *
 * Process context.
 *
 * Return: 0, or why it did not arrive.
 */
int paxos_asker_send(struct paxos_asker *asker, struct sk_buff *answer)
{
	int err = -ECONNREFUSED;

	mutex_lock(&asker->lock);
	if (is_there(asker))
		err = genlmsg_unicast(asker->net, answer, asker->portid);
	else
		nlmsg_free(answer);
	mutex_unlock(&asker->lock);
	return err;
}

/**
 * paxos_asker_acknowledge() - do late what netlink does when a doit returns
 * @asker: of paxos_asker_get()
 * @request: netlink_skb_clone() of the request, from the doit, which returned -EINTR
 * @err: 0, or why it failed
 * @extack: and its text; attributes lie in @request
 *
 * Process context.
 */
void paxos_asker_acknowledge(struct paxos_asker *asker, struct sk_buff *request, int err,
			     struct netlink_ext_ack *extack)
{
	unsigned int flags = memalloc_noio_save();

	mutex_lock(&asker->lock);
	if (is_there(asker)) {
		/* It answers by the socket that the request came to; a clone belongs to none. */
		request->sk = asker->net->genl_sock;
		paxos_nl_end(request, nlmsg_hdr(request), err, extack);
		request->sk = NULL;
	}
	mutex_unlock(&asker->lock);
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
	struct nlattr head;
	u32 value;
};

struct attr_u64 {
	struct nlattr head;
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
static int put_success(struct sk_buff *skb, const struct paxos_asked *asked)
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
	result->cookie = attr_u64(PAXOS_RESULT_A_COOKIE, asked->cookie);
	result->error = attr_u32(PAXOS_RESULT_A_ERROR, 0);
	result->slot = attr_u64(PAXOS_RESULT_A_SLOT, asked->request.slot);
	result->ballot = attr_u64(PAXOS_RESULT_A_BALLOT, asked->request.ballot);
	return 0;
}

static int put_result(struct sk_buff *skb, const struct paxos_asked *asked)
{
	struct nlattr *nest;

	if (!asked->request.error && IS_ENABLED(CONFIG_HAVE_EFFICIENT_UNALIGNED_ACCESS))
		return put_success(skb, asked);
	nest = nla_nest_start(skb, PAXOS_A_RESULT);
	if (!nest)
		return -EMSGSIZE;
	if (nla_put_u64_64bit(skb, PAXOS_RESULT_A_COOKIE, asked->cookie, PAXOS_RESULT_A_PAD) ||
	    nla_put_u32(skb, PAXOS_RESULT_A_ERROR, -asked->request.error) ||
	    put_answer(skb, &asked->request)) {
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
static size_t results_size(const struct paxos_asker *asker, const struct paxos_asked *first)
{
	size_t size = nla_total_size(PAXOS_NAME_MAX + 1);
	const struct paxos_asked *asked = first;
	u32 count = 0;

	list_for_each_entry_from(asked, &asker->results, node) {
		if (asked->request.error || size + CHOSEN_SIZE > GENLMSG_DEFAULT_SIZE)
			return GENLMSG_DEFAULT_SIZE;
		if (count++ == RESULTS_MAX)
			break;
		size += CHOSEN_SIZE;
	}
	return size;
}

/* A message of the first results that belong together; *@count says how many. */
static struct sk_buff *results_message(struct paxos_asker *asker, u32 *count)
{
	struct paxos_asked *first = list_first_entry(&asker->results, struct paxos_asked, node);
	struct paxos_asked *asked;
	struct sk_buff *skb;
	void *head;

	*count = 0;
	/*
	 * The engine may wait for whoever allocates here.  No reserves, even if the engine may:
	 * the socket would lose what comes from there.
	 */
	skb = genlmsg_new(results_size(asker, first),
			  GFP_KERNEL | __GFP_NORETRY | __GFP_NOMEMALLOC);
	if (!skb)
		return NULL;
	head = genlmsg_put(skb, asker->portid, first->seq, &paxos_family, 0, first->cmd);
	if (!head || nla_put_string(skb, PAXOS_A_GROUP, first->group->name))
		goto free;
	list_for_each_entry(asked, &asker->results, node) {
		if (*count == RESULTS_MAX || asked->seq != first->seq ||
		    asked->cmd != first->cmd || asked->group != first->group)
			break;
		/* Those with a text are longer: what does not fit comes next. */
		if (put_result(skb, asked))
			break;
		++*count;
	}
	if (!*count)
		goto free;
	genlmsg_end(skb, head);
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
static void send_results(struct paxos_asker *asker)
{
	unsigned int flags = memalloc_noio_save();
	struct paxos_asked *asked;
	struct sk_buff *skb;
	u32 count;
	int err;

	while (!list_empty(&asker->results) && is_there(asker)) {
		skb = results_message(asker, &count);
		if (!skb)
			break;
		err = genlmsg_unicast(asker->net, skb, asker->portid);
		/* Anything else says that nobody is there to want them. */
		if (err == -EAGAIN || err == -ENOMEM || err == -ENOBUFS)
			break;
		while (count--) {
			asked = list_first_entry(&asker->results, struct paxos_asked, node);
			list_del(&asked->node);
			asker->inflight--;
			paxos_asked_free(asked);
		}
	}
	memalloc_noio_restore(flags);
}

/* The engine: these requests have their answers. */
static void asked_done(struct paxos_owner *owner, struct list_head *requests)
{
	struct paxos_asker *asker = container_of(owner, struct paxos_asker, owner);
	struct paxos_asked *asked, *next;

	kref_get(&asker->refs);
	mutex_lock(&asker->lock);
	list_for_each_entry_safe(asked, next, requests, request.list) {
		if (asker->released) {
			list_del(&asked->node);
			paxos_asked_free(asked);
		} else {
			list_move_tail(&asked->node, &asker->results);
		}
	}
	send_results(asker);
	mutex_unlock(&asker->lock);
	paxos_asker_put(asker);
}

/* Count them against what the socket may have unanswered. */
static int admit(struct paxos_asker *asker, struct list_head *list, u32 count,
		 struct list_head *requests, struct netlink_ext_ack *extack)
{
	struct paxos_asked *asked;

	mutex_lock(&asker->lock);
	if (asker->released) {
		mutex_unlock(&asker->lock);
		return -EAGAIN;
	}
	if (asker->inflight + count > PAXOS_INFLIGHT_MAX) {
		paxos_extack(extack, NULL, "this socket has %u requests in flight; the limit is %u",
			     asker->inflight, PAXOS_INFLIGHT_MAX);
		mutex_unlock(&asker->lock);
		return -ENOBUFS;
	}
	asker->inflight += count;
	list_for_each_entry(asked, list, node)
		list_add_tail(&asked->request.list, requests);
	list_splice_tail_init(list, &asker->pending);
	mutex_unlock(&asker->lock);
	return 0;
}

static void take_ownership(struct genl_info *info, struct paxos_asker *asker,
			   struct paxos_group *group, struct list_head *list, u32 count)
{
	struct paxos_asked *asked;

	refcount_add(count, &asker->refs.refcount);
	refcount_add(count, &group->refs.refcount);
	list_for_each_entry(asked, list, node) {
		asked->asker = asker;
		asked->group = group;
		asked->seq = info->snd_seq;
		asked->cmd = info->genlhdr->cmd;
		asked->request.owner = &asker->owner;
	}
}

/**
 * paxos_ask() - acknowledge a request, and have it answered later
 * @skb: the request's
 * @info: the request's
 * @group: whom it is for
 * @list: of struct paxos_asked, all of one request; what is left on it on return
 *	is the caller's to free
 * @count: entries of @list
 *
 * Return: what the doit is to return.
 */
int paxos_ask(struct sk_buff *skb, struct genl_info *info, struct paxos_group *group,
	      struct list_head *list, u32 count)
{
	struct paxos_asker *asker = asker_get(genl_info_net(info), skb, true);
	struct paxos_request *request;
	LIST_HEAD(requests);
	int err;

	if (!asker)
		return -ENOMEM;
	take_ownership(info, asker, group, list, count);
	err = admit(asker, list, count, &requests, info->extack);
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
	paxos_asker_put(asker);
	return err;
}

int paxos_nl_results(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_asker *asker = asker_get(genl_info_net(info), skb, false);

	if (!asker)
		return 0;
	mutex_lock(&asker->lock);
	send_results(asker);
	mutex_unlock(&asker->lock);
	paxos_asker_put(asker);
	return 0;
}

/* Its socket ends: from now on nothing is sent, nor asked. */
static void asker_close(struct paxos_asker *asker)
{
	mutex_lock(&asker->lock);
	asker->released = true;
	mutex_unlock(&asker->lock);
}

/* Nobody waits for the answers of one that is closed. */
static void asker_release(struct paxos_asker *asker)
{
	struct paxos_asked *asked, *next;

	mutex_lock(&asker->lock);
	list_for_each_entry_safe(asked, next, &asker->results, node) {
		list_del(&asked->node);
		paxos_asked_free(asked);
	}
	/* These are freed when the core has said what became of them. */
	list_for_each_entry_safe(asked, next, &asker->pending, node) {
		list_del_init(&asked->node);
		paxos_queue_abandon(&asked->group->queue, &asked->request);
		paxos_engine_wake(asked->group);
	}
	mutex_unlock(&asker->lock);
	paxos_asker_put(asker);
}

static int socket_released(struct notifier_block *block, unsigned long event, void *data)
{
	const struct netlink_notify *notify = data;
	struct paxos_asker *asker, *next;
	struct paxos_net *pn;
	LIST_HEAD(released);

	if (event != NETLINK_URELEASE || notify->protocol != NETLINK_GENERIC)
		return NOTIFY_DONE;
	pn = paxos_net(notify->net);
	mutex_lock(&pn->sockets_lock);
	list_for_each_entry_safe(asker, next, &pn->sockets, node)
		if (asker->portid == notify->portid && sock_flag(asker->sk, SOCK_DEAD)) {
			/* At once: we may be told of another's end, which had that port. */
			asker_close(asker);
			list_move(&asker->node, &released);
		}
	mutex_unlock(&pn->sockets_lock);
	list_for_each_entry_safe(asker, next, &released, node)
		asker_release(asker);
	return NOTIFY_DONE;
}

static struct notifier_block release_notifier = {
	.notifier_call = socket_released,
};

int __init paxos_askers_begin(void)
{
	return netlink_register_notifier(&release_notifier);
}

void paxos_askers_end(void)
{
	netlink_unregister_notifier(&release_notifier);
}

/* The module goes: sockets that have asked may be open still, with no answer due. */
void paxos_askers_forget(struct net *net)
{
	struct paxos_net *pn = paxos_net(net);
	struct paxos_asker *asker, *next;

	list_for_each_entry_safe(asker, next, &pn->sockets, node) {
		list_del(&asker->node);
		asker_close(asker);
		asker_release(asker);
	}
}
