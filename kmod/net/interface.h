/* SPDX-License-Identifier: GPL-2.0 */
/* Following a network interface that is deleted and created again, and so gets another index. */
#ifndef _PAXOS_INTERFACE_H
#define _PAXOS_INTERFACE_H

#include <linux/netdevice.h>

/*
 * Return the present index of the interface that had @index and @name, or @index while there is
 * none.  @name is empty at the first call.  It is set then, and after the interface was renamed.
 */
static inline int paxos_interface_follow(struct net *net, int index, char name[IFNAMSIZ])
{
	struct net_device *dev;

	if (!index)
		return 0;
	rcu_read_lock();
	dev = dev_get_by_name_rcu(net, name) ?: dev_get_by_index_rcu(net, index);
	if (dev) {
		strscpy(name, dev->name, IFNAMSIZ);
		index = dev->ifindex;
	}
	rcu_read_unlock();
	return index;
}

#endif /* _PAXOS_INTERFACE_H */
