// SPDX-License-Identifier: GPL-2.0
/*
 * Registration of the generic netlink family.  Its operation table (operations.h) and its policies
 * (policy.c) are generated from include/netlink/paxos.yaml.  The handlers are in the other files of
 * this directory, and their shared helpers are in args.c.
 *
 * Handlers run concurrently (parallel_ops) in the sender's process context.  However, generic
 * netlink holds a global rwsem (cb_lock) for reading across each doit and across the first part of
 * each dump.  A handler must therefore not wait for a disk, a peer or a thread, nor for a lock that
 * is held during such a wait: once a writer queued for cb_lock, one slow disk would stall every
 * family on the host.  Commands that have to wait send their reply and their acknowledgment later.
 *
 * The policies list the attributes of each command.  The handlers check the limits that a user can
 * exceed, because a policy failure cannot explain itself.  The handler of an operation without
 * GENL_UNS_ADMIN_PERM also checks permissions, through rights.c.
 *
 * Every doit and every dump start goes through a wrapper that provides an on-stack extack and sends
 * the error before it returns.  On old kernels netlink's own extack has no buffer for formatted
 * text, and a dump has no extack until it has started.
 */
#include <linux/module.h>
#include <net/netlink.h>
#include <net/sock.h>

#include "../extack.h"
#include "family.h"
#include "requester.h"

/* Send the error with the message in @buf.  -EINTR stops netlink from sending a second one. */
static int send_error(struct sk_buff *skb, const struct nlmsghdr *request, int err,
		      struct paxos_extack *buf)
{
	paxos_nl_end(skb, request, err, &buf->extack);
	return -EINTR;
}

static int call_doit(struct sk_buff *skb, struct genl_info *info,
		     int (*handler)(struct sk_buff *skb, struct genl_info *info))
{
	struct paxos_extack buf = {};
	int err;

	info->extack = &buf.extack;
	err = handler(skb, info);
	if (!err || err == -EINTR)
		return err;
	/* Only an empty socket is sure to have space for the refusal. */
	if (err != -ENOMEM && !skb_queue_empty_lockless(&NETLINK_CB(skb).sk->sk_receive_queue) &&
	    paxos_requester_refuse(skb, info, err))
		return -EINTR;
	return send_error(skb, info->nlhdr, err, &buf);
}

static int call_start(struct netlink_callback *cb,
		      int (*handler)(struct netlink_callback *cb, struct netlink_ext_ack *extack))
{
	struct paxos_extack buf = {};
	int err = handler(cb, &buf.extack);

	return err ? send_error(cb->skb, cb->nlh, err, &buf) : 0;
}

/*
 * Define NAME_doit(), which calls the handler paxos_nl_NAME() with an extack that can hold
 * formatted text.  The operation table refers to these wrappers, so a missing handler is a build
 * error.
 */
#define DOIT(name)							\
static int name##_doit(struct sk_buff *skb, struct genl_info *info)	\
{									\
	return call_doit(skb, info, paxos_nl_##name);			\
}

/* Likewise, define NAME_start() for the @handler that starts a dump. */
#define START(name, handler)						\
static int name##_start(struct netlink_callback *cb)			\
{									\
	return call_start(cb, handler);					\
}

#include "operations.h"

int __init paxos_nl_register(void)
{
	int err;

	err = paxos_requesters_init();
	if (err)
		return err;
	paxos_family.ops = operations;
	paxos_family.n_ops = ARRAY_SIZE(operations);
	err = genl_register_family(&paxos_family);
	if (err)
		paxos_requesters_exit();
	return err;
}

void paxos_nl_unregister(void)
{
	genl_unregister_family(&paxos_family);
	paxos_requesters_exit();
}
