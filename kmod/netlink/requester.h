/* SPDX-License-Identifier: GPL-2.0 */
/* Netlink requests whose replies are deferred, and the sockets (requesters) that sent them. */
#ifndef _PAXOS_REQUESTER_H
#define _PAXOS_REQUESTER_H

#include <linux/gfp.h>
#include <linux/netlink.h>

#include "../buf.h"
#include "../request.h"

struct genl_info;
struct netlink_ext_ack;
struct paxos_requester;
struct paxos_group;
struct sk_buff;

/* A queued netlink request.  The command handler fills in @request, @cookie and @cost. */
struct paxos_nl_request {
	struct paxos_request request;
	struct paxos_buf *memory;	/* reference to the buffer that holds this structure */
	struct list_head node;		/* in the requester's pending or results list */
	/* Both are NULL until the request is submitted, and then hold a reference. */
	struct paxos_requester *requester;
	struct paxos_group *group;
	u32 cost;			/* bytes that it takes from its budget (budget.c) */
	struct nlmsghdr header;		/* of its message; except in @last, only nlmsg_seq is set */
	u8 cmd;				/* command of the request and of its reply */
	bool held;			/* completed, but waits for the rest of its message */
	u16 unfinished;			/* in @last: the message's requests that are not @held */
	struct paxos_nl_request *last;	/* of its message, if that has NLM_F_ACK; else NULL */
	u64 cookie;			/* user's value, echoed in the result */
};

/* For request pools.  The sender may be unprivileged, so the memory is charged to its cgroup. */
#define PAXOS_NL_REQUEST_GFP	(GFP_KERNEL_ACCOUNT | __GFP_ZERO)

/*
 * Allocate a zeroed request from @pool.  @expected estimates how many will be allocated, including
 * this one.  Returns NULL if out of memory.
 */
static inline struct paxos_nl_request *paxos_nl_request_alloc(struct paxos_pool *pool, u32 expected)
{
	struct paxos_nl_request *nlreq;
	struct paxos_buf *memory;

	nlreq = paxos_pool_take(pool, sizeof(*nlreq), expected, &memory);
	if (nlreq)
		nlreq->memory = memory;
	return nlreq;
}

struct paxos_nl_request *paxos_nl_request_new(size_t value_size);
void paxos_nl_request_free(struct paxos_nl_request *nlreq);

/* For replies and messages that do not go through a struct paxos_nl_request. */
struct paxos_requester *paxos_requester_get(struct sk_buff *skb, struct genl_info *info);
struct paxos_requester *paxos_requester_hold(struct paxos_requester *requester);
void paxos_requester_put(struct paxos_requester *requester);
bool paxos_requester_closed(struct paxos_requester *requester);
bool paxos_requester_released(const struct paxos_requester *requester);
int paxos_requester_send(struct paxos_requester *requester, struct sk_buff *reply);
void paxos_requester_reply(struct paxos_requester *requester, struct sk_buff *reply,
			   struct sk_buff *ack);
bool paxos_requester_refuse(struct sk_buff *skb, struct genl_info *info, int err);
void paxos_requester_acknowledge(struct paxos_requester *requester, struct sk_buff *request,
				 int err, struct netlink_ext_ack *extack);

int paxos_nl_submit(struct sk_buff *skb, struct genl_info *info, struct paxos_group *group,
		    enum paxos_origin origin, struct list_head *list, u32 count);

#endif /* _PAXOS_REQUESTER_H */
