// SPDX-License-Identifier: GPL-2.0
/*
 * Module initialization and exit, and the hooks for network namespaces.  This file creates the
 * workqueues and registers the other components; exit undoes that in reverse order.  All of it runs
 * in process context.
 *
 * Each group holds a reference to the module, so no group exists at exit.  Only the tail of a
 * group's teardown may still be running, and destroy_workqueue() waits for it.
 */
#include <linux/module.h>
#include <linux/random.h>
#include <net/net_namespace.h>
#include <paxos/version.h>

#include "group.h"
#include "netlink/family.h"
#include "unload.h"

static int __net_init netns_init(struct net *net)
{
	struct paxos_net *pn = paxos_net(net);

	mutex_init(&pn->lock);
	INIT_LIST_HEAD(&pn->groups);
	mutex_init(&pn->sockets_lock);
	pn->sockets = RB_ROOT;
	return 0;
}

static void __net_exit netns_exit(struct net *net)
{
	paxos_machines_forget(net);
	paxos_group_end_all(net);
	paxos_requesters_forget(net);
}

/* Without CONFIG_NET_NS, modpost allows the references only in a name that ends in "_ops". */
static struct pernet_operations paxos_net_ops = {
	.init = netns_init,
	.exit = netns_exit,
	.id = &paxos_net_id,
	.size = sizeof(struct paxos_net),
};

/* All are unbound.  They are destroyed in this order. */
static const struct {
	struct workqueue_struct **queue;
	const char *name;
	unsigned int flags;
} workqueues[] = {
	/*
	 * First, because a group's teardown stops work on the other queues.  Freezable: if the
	 * host slept while a group starts, the disk could change after it was read.
	 */
	{ &paxos_groups_workqueue, "paxos_groups", WQ_FREEZABLE },
	{ &paxos_workqueue, "paxos", 0 },
	{ &paxos_callback_workqueue, "paxos_callbacks", WQ_HIGHPRI },
	{ &paxos_storage_workqueue, "paxos_storage", WQ_MEM_RECLAIM | WQ_HIGHPRI },
	{ &paxos_diskwork_workqueue, "paxos_chores", WQ_MEM_RECLAIM },
	/*
	 * Freezable, so that a hibernating host writes to no file.  Like the loop driver's queue,
	 * they lack WQ_MEM_RECLAIM, because a file system may wait for work that lacks it too.
	 */
	{ &paxos_file_workqueue, "paxos_file", WQ_FREEZABLE | WQ_HIGHPRI },
	{ &paxos_confined_file_workqueue, "paxos_confined", WQ_FREEZABLE },
};

static int create_workqueues(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(workqueues); i++) {
		*workqueues[i].queue = alloc_workqueue("%s", WQ_UNBOUND | workqueues[i].flags, 0,
						       workqueues[i].name);
		if (!*workqueues[i].queue)
			return -ENOMEM;
	}
	return 0;
}

static void destroy_workqueues(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(workqueues) && *workqueues[i].queue; i++)
		destroy_workqueue(*workqueues[i].queue);
	/* Built-in callers remain after a failed initialization; see paxos_machine_open(). */
	paxos_workqueue = NULL;
}

static int __init paxos_init(void)
{
	/* Sessions, which are part of every nonce, and owner ids must not repeat after a reboot. */
	int err = wait_for_random_bytes();

	if (err)
		return err;
	err = create_workqueues();
	if (err)
		goto destroy_workqueues;
	/* Register as a pernet device, so that sockets close before the namespace's devices go. */
	err = register_pernet_device(&paxos_net_ops);
	if (err)
		goto destroy_workqueues;
	err = paxos_handover_register();
	if (err)
		goto unregister_pernet;
	err = paxos_unload_register();
	if (err)
		goto unregister_handover;
	err = paxos_nl_register();
	if (err)
		goto unregister_unload;
	return 0;

unregister_unload:
	paxos_unload_unregister();
unregister_handover:
	paxos_handover_unregister();
unregister_pernet:
	unregister_pernet_device(&paxos_net_ops);
destroy_workqueues:
	destroy_workqueues();
	return err;
}

static void __exit paxos_exit(void)
{
	paxos_nl_unregister();
	paxos_unload_unregister();
	paxos_machines_exit();
	paxos_handover_unregister();
	unregister_pernet_device(&paxos_net_ops);
	destroy_workqueues();
}

/* If built in, this follows the drivers of random number generators, which it may wait for. */
module_init(paxos_init);
module_exit(paxos_exit);
MODULE_ALIAS_GENL_FAMILY(PAXOS_GENL_NAME);
MODULE_DESCRIPTION("Replicated log based on Multi-Paxos");
MODULE_LICENSE("GPL");
/* This also creates /sys/module/paxos if paxos.ko is built in; the shutdown unit looks for it. */
MODULE_VERSION(PAXOS_VERSION);
