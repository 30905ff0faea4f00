// SPDX-License-Identifier: GPL-2.0
/*
 * Deletes the tun device of a fenced holder.  The device also disappears with its last descriptor,
 * but a killed process in uninterruptible sleep does not close its descriptors.
 *
 * The device is known by its index, because a reference would block its removal by others.
 */
#include <linux/netdevice.h>
#include <linux/nsproxy.h>
#include <net/rtnetlink.h>

#include "netdev.h"

static bool is_tun(const struct net_device *dev)
{
	return dev && dev->rtnl_link_ops && !strcmp(dev->rtnl_link_ops->kind, "tun");
}

static void delete_work(struct work_struct *work)
{
	struct lock_netdev *netdev = container_of(work, struct lock_netdev, delete_work);
	struct net_device *dev;

	rtnl_lock();
	dev = __dev_get_by_index(netdev->net, netdev->index);
	if (is_tun(dev))
		unregister_netdevice(dev);
	rtnl_unlock();
}

/* @index is in the caller's namespace.  The caller serializes this with lock_netdev_close(). */
int lock_netdev_open(struct lock_netdev *netdev, int index)
{
	struct net *net = current->nsproxy->net_ns;
	bool found;

	if (netdev->net)
		return -EALREADY;
	rcu_read_lock();
	found = is_tun(dev_get_by_index_rcu(net, index));
	rcu_read_unlock();
	if (!found)
		return -ENODEV;
	netdev->index = index;
	INIT_WORK(&netdev->delete_work, delete_work);
	/* Pairs with lock_netdev_delete(). */
	smp_store_release(&netdev->net, get_net(net));
	return 0;
}

/* Any context.  The work flushes other work items, so it cannot use a WQ_MEM_RECLAIM queue. */
void lock_netdev_delete(struct lock_netdev *netdev)
{
	/* Pairs with lock_netdev_open(). */
	if (smp_load_acquire(&netdev->net))
		queue_work(system_highpri_wq, &netdev->delete_work);
}

/* May wait for the RTNL lock. */
void lock_netdev_close(struct lock_netdev *netdev)
{
	if (!netdev->net)
		return;
	flush_work(&netdev->delete_work);
	put_net(netdev->net);
}
