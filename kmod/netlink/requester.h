/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Askers: netlink sockets that asked for something which is answered later, and
 * what they asked for.
 */
#ifndef _PAXOS_ASKER_H
#define _PAXOS_ASKER_H

#include <linux/gfp.h>

#include "../request.h"

struct genl_info;
struct netlink_ext_ack;
struct paxos_asker;
struct paxos_group;
struct sk_buff;

/* A request of a netlink socket.  Who makes it fills in @request and @cookie. */
struct paxos_asked {
	struct paxos_request request;
	struct paxos_buf *memory;	/* that this structure is in, with a reference */
	struct list_head node;		/* of the asker */
	struct paxos_asker *asker;	/* with a reference; NULL: not admitted */
	struct paxos_group *group;	/* with a reference */
	u32 seq;
	u8 cmd;				/* of the request, and of its answer */
	u64 cookie;			/* the user's */
};

/* For pools of these.  The caller, who may be anybody, accounts for the memory. */
#define PAXOS_ASKED_GFP	(GFP_KERNEL_ACCOUNT | __GFP_ZERO)

struct paxos_asked *paxos_asked_take(struct paxos_pool *pool, u32 expected);
struct paxos_asked *paxos_asked_new(size_t room);
void paxos_asked_free(struct paxos_asked *asked);

/* Who sent a request, for an answer that is not one of a struct paxos_asked. */
struct paxos_asker *paxos_asker_get(struct sk_buff *skb, struct genl_info *info);
void paxos_asker_put(struct paxos_asker *asker);
bool paxos_asker_closed(struct paxos_asker *asker);
int paxos_asker_send(struct paxos_asker *asker, struct sk_buff *answer);
void paxos_asker_acknowledge(struct paxos_asker *asker, struct sk_buff *request, int err,
			     struct netlink_ext_ack *extack);

int paxos_ask(struct sk_buff *skb, struct genl_info *info, struct paxos_group *group,
	      struct list_head *list, u32 count);

#endif /* _PAXOS_ASKER_H */
