/* SPDX-License-Identifier: GPL-2.0 */
/* The messages that answer queued commands. */
#ifndef _PAXOS_RESULTS_H
#define _PAXOS_RESULTS_H

#include <linux/types.h>

struct nlmsghdr;
struct paxos_nl_request;
struct sk_buff;

struct sk_buff *paxos_results_message(struct list_head *results, u32 portid, gfp_t gfp,
				      struct paxos_nl_request **last);
struct sk_buff *paxos_ack_message(const struct nlmsghdr *request, u32 portid, int err,
				  const struct netlink_ext_ack *extack, gfp_t gfp);

#endif /* _PAXOS_RESULTS_H */
