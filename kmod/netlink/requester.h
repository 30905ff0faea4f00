/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Askers: netlink sockets that asked for something which is answered later, and
 * what they asked for.
 */
#ifndef _PAXOS_REQUESTER_H
#define _PAXOS_REQUESTER_H

#include <linux/gfp.h>

#include "../request.h"

struct genl_info;
struct netlink_ext_ack;
struct paxos_requester;
struct paxos_group;
struct sk_buff;

/* A request of a netlink socket.  Who makes it fills in @request and @cookie. */
struct paxos_nl_request {
	struct paxos_request request;
	struct paxos_buf *memory;	/* that this structure is in, with a reference */
	struct list_head node;		/* of the asker */
	struct paxos_requester *requester;	/* with a reference; NULL: not admitted */
	struct paxos_group *group;	/* with a reference */
	u32 seq;
	u8 cmd;				/* of the request, and of its answer */
	u64 cookie;			/* the user's */
};

/* For pools of these.  The caller, who may be anybody, accounts for the memory. */
#define PAXOS_NL_REQUEST_GFP	(GFP_KERNEL_ACCOUNT | __GFP_ZERO)

struct paxos_nl_request *paxos_nl_request_submit(struct paxos_pool *pool, u32 expected);
struct paxos_nl_request *paxos_nl_request_new(size_t room);
void paxos_nl_request_free(struct paxos_nl_request *nlreq);

/* Who sent a request, for an answer that is not one of a struct paxos_nl_request. */
struct paxos_requester *paxos_requester_get(struct sk_buff *skb, struct genl_info *info);
void paxos_requester_put(struct paxos_requester *requester);
bool paxos_requester_closed(struct paxos_requester *requester);
int paxos_requester_send(struct paxos_requester *requester, struct sk_buff *answer);
void paxos_requester_acknowledge(struct paxos_requester *requester, struct sk_buff *request,
				 int err,
				 struct netlink_ext_ack *extack);

int paxos_ask(struct sk_buff *skb, struct genl_info *info, struct paxos_group *group,
	      struct list_head *list, u32 count);

#endif /* _PAXOS_REQUESTER_H */
