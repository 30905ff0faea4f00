/* SPDX-License-Identifier: GPL-2.0 */
/* The tun device that carries a holder's addresses, and that its fence deletes. */
#ifndef _PAXOS_LOCK_NETDEV_H
#define _PAXOS_LOCK_NETDEV_H

#include <linux/workqueue.h>

struct lock_netdev {
	struct net *net;		/* NULL: the holder has no device */
	int index;
	struct work_struct delete_work;
};

int lock_netdev_open(struct lock_netdev *netdev, int index);
void lock_netdev_delete(struct lock_netdev *netdev);
void lock_netdev_close(struct lock_netdev *netdev);

#endif /* _PAXOS_LOCK_NETDEV_H */
