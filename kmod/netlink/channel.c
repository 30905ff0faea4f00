// SPDX-License-Identifier: GPL-2.0
/* Netlink commands for channels.  Their numbers are reserved; the transport is not there yet. */
#include "family.h"

int paxos_nl_channel_open(struct sk_buff *skb, struct genl_info *info)
{
	return -EOPNOTSUPP;
}

int paxos_nl_channel_send(struct sk_buff *skb, struct genl_info *info)
{
	return -EOPNOTSUPP;
}
