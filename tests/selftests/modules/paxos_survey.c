// SPDX-License-Identifier: GPL-2.0
/*
 * Logs what the kernel API reports about group kv in insmod's network namespace, and the results
 * of exclusive pins.  The selftests compare these lines with the state that they have set up.
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>

static bool own;
module_param(own, bool, 0);
MODULE_PARM_DESC(own, "only pin the group exclusively, until the module is unloaded");

static struct paxos_user owner = { .name = KBUILD_MODNAME, .exclusive = true };
static struct paxos_group *owned;

static int print_status(struct paxos_group *group)
{
	struct paxos_status status;
	int err = paxos_group_status(group, &status);

	if (!err)
		pr_info("cluster %pU, election %u, snapshot %llu\n", status.cluster,
			status.election_ms, status.snapshot);
	return err;
}

static int print_members(struct paxos_group *group)
{
	struct paxos_member_status members[PAXOS_NODES_MAX];
	int i, count = paxos_group_members(group, members);

	for (i = 0; i < count; i++)
		pr_info("member %u %s %s\n", members[i].node,
			members[i].voter ? "voter" : "learner", members[i].up ? "up" : "down");
	pr_info("%d members; reaches node 2: %d, node 3: %d, node 9: %d\n", count,
		paxos_group_reaches(group, 2), paxos_group_reaches(group, 3),
		paxos_group_reaches(group, 9));
	return min(count, 0);
}

static int try_pin(struct paxos_group *group, bool exclusive)
{
	struct paxos_user user = { .name = KBUILD_MODNAME, .exclusive = exclusive };
	int err = paxos_group_pin(group, &user);

	if (!err)
		paxos_group_unpin(group, &user);
	return err;
}

/* Releasing an ordinary pin must not release the exclusive one, so that is tried in between. */
static void print_pins(struct paxos_group *group)
{
	struct paxos_user user = { .name = KBUILD_MODNAME, .exclusive = true };
	int first = paxos_group_pin(group, &user);
	int ordinary = try_pin(group, false);
	int second = try_pin(group, true);

	if (!first)
		paxos_group_unpin(group, &user);
	pr_info("pins: first %d, ordinary %d, second %d, after unpinning %d\n", first, ordinary,
		second, try_pin(group, true));
}

static int __init survey_init(void)
{
	struct paxos_group *group = paxos_group_get(current->nsproxy->net_ns, "kv");
	int err;

	if (!group)
		return -ENOENT;
	if (own) {
		err = paxos_group_pin(group, &owner);
		owned = group;
	} else {
		print_pins(group);
		err = print_status(group) ?: print_members(group);
	}
	paxos_group_put(group);
	return err;
}
module_init(survey_init);

static void __exit survey_exit(void)
{
	if (owned)
		paxos_group_unpin(owned, &owner);
}
module_exit(survey_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Test of the status, member list and exclusive pins of paxos.ko");
