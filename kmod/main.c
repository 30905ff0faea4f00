// SPDX-License-Identifier: GPL-2.0
/*
 * Module entry and exit: parts come up in order and go down in the mirror
 * image.  Groups hold references to the module, so exit finds none alive; what
 * may still run is the very end of a group's teardown, which is flushed.
 */
#include <linux/module.h>
#include <net/net_namespace.h>
#include <paxos/version.h>

#include "group.h"
#include "netlink/family.h"

static int __net_init net_begin(struct net *net)
{
	struct paxos_net *pn = paxos_net(net);

	mutex_init(&pn->lock);
	INIT_LIST_HEAD(&pn->groups);
	mutex_init(&pn->sockets_lock);
	INIT_LIST_HEAD(&pn->sockets);
	return 0;
}

static void __net_exit net_end(struct net *net)
{
	paxos_group_end_all(net);
	paxos_requesters_forget(net);
}

static struct pernet_operations net_operations = {
	.init = net_begin,
	.exit = net_end,
	.id = &paxos_net_id,
	.size = sizeof(struct paxos_net),
};

static void destroy_workqueues(void)
{
	/* The end of a group stops its readers and its chores: it comes first. */
	if (paxos_groups_workqueue)
		destroy_workqueue(paxos_groups_workqueue);
	if (paxos_workqueue)
		destroy_workqueue(paxos_workqueue);
	if (paxos_storage_workqueue)
		destroy_workqueue(paxos_storage_workqueue);
	if (paxos_diskwork_workqueue)
		destroy_workqueue(paxos_diskwork_workqueue);
}

static int __init paxos_begin(void)
{
	int err = -ENOMEM;

	/* The host does not sleep while a group starts: its disk must be as it was read. */
	paxos_groups_workqueue = alloc_workqueue("paxos_groups", WQ_UNBOUND | WQ_FREEZABLE, 0);
	paxos_workqueue = alloc_workqueue("paxos", WQ_UNBOUND, 0);
	paxos_storage_workqueue = alloc_workqueue("paxos_storage", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	paxos_diskwork_workqueue = alloc_workqueue("paxos_chores", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	if (!paxos_groups_workqueue || !paxos_workqueue || !paxos_storage_workqueue ||
	    !paxos_diskwork_workqueue)
		goto destroy_workqueues;
	/* As a device: sockets are closed before the namespace's devices go. */
	err = register_pernet_device(&net_operations);
	if (err)
		goto destroy_workqueues;
	err = paxos_handover_register();
	if (err)
		goto unregister_pernet;
	err = paxos_nl_register();
	if (err)
		goto unregister_handover;
	return 0;

unregister_handover:
	paxos_handover_unregister();
unregister_pernet:
	unregister_pernet_device(&net_operations);
destroy_workqueues:
	destroy_workqueues();
	return err;
}

static void __exit paxos_end(void)
{
	paxos_nl_unregister();
	paxos_handover_unregister();
	unregister_pernet_device(&net_operations);
	destroy_workqueues();
}

module_init(paxos_begin);
module_exit(paxos_end);
MODULE_ALIAS_GENL_FAMILY(PAXOS_GENL_NAME);
MODULE_DESCRIPTION("Replicated log based on Multi-Paxos");
MODULE_LICENSE("GPL");
MODULE_VERSION(PAXOS_VERSION);
