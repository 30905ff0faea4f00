// SPDX-License-Identifier: GPL-2.0
/* Proposes a value, and reports each value of the group in the kernel log until it is unloaded. */
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>

static char *name = "sandbox1";
module_param_named(group, name, charp, 0444);
MODULE_PARM_DESC(group, "a group in the network namespace of insmod");

static int tail_value(void *ctx, const struct paxos_learned *learned)
{
	if (learned->type == PAXOS_ENTRY_VALUE)
		pr_info_ratelimited("paxos_tail: slot %llu has %zu bytes\n", learned->slot,
				    learned->length);
	return 0;
}

/* A state machine would return an error here, and restore a snapshot. */
static int tail_trimmed(void *ctx, u64 first)
{
	pr_info("paxos_tail: skipping to slot %llu\n", first);
	return 0;
}

static void tail_stopped(void *ctx, int err)
{
	pr_info("paxos_tail: stopped with error %d\n", err);
}

static const struct paxos_learner_ops tail_ops = {
	.value = tail_value,
	.trimmed = tail_trimmed,
	.stopped = tail_stopped,
};

static struct paxos_learner learner = { .ops = &tail_ops };

static int __init tail_init(void)
{
	struct paxos_group *group = paxos_group_get(current->nsproxy->net_ns, name);
	u64 slot;
	int err;

	if (!group)
		return -ENODEV;		/* insmod would report ENOENT as an unknown symbol */
	err = paxos_propose(group, "hello", 5, 10 * HZ, &slot);
	if (!err)
		err = paxos_learn_start(group, slot, &learner);
	paxos_group_put(group);		/* the learner has its own reference */
	return err;
}
module_init(tail_init);

static void __exit tail_exit(void)
{
	paxos_learn_stop(&learner);
}
module_exit(tail_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Example of the paxos.ko kernel API");
