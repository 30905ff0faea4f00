// SPDX-License-Identifier: GPL-2.0
/*
 * Counts the values in a group's log.  The module can be loaded before the group starts, resumes at
 * its position after each restart, and refuses another log under the same name.  It skips the slots
 * that its node can no longer get.  It proposes a greeting whenever it attaches, and can be
 * unloaded without a quorum.
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/kthread.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>
#include <net/net_namespace.h>

static char *name = "sandbox1";
module_param_named(group, name, charp, 0444);
MODULE_PARM_DESC(group, "a group in the network namespace of insmod");

static unsigned long values;
module_param(values, ulong, 0444);
MODULE_PARM_DESC(values, "the number of values counted so far");

/* The position.  A slot number has a meaning only in the log that it was read from. */
static u64 next = 1;
static u8 log_id[16];

static struct net *net;
static struct task_struct *thread;
static DECLARE_WAIT_QUEUE_HEAD(wait);
static bool stopped;

static int on_value(void *ctx, const struct paxos_learned *learned)
{
	if (learned->type == PAXOS_ENTRY_VALUE)
		values++;
	next = learned->slot + 1;
	return 0;
}

/* A module that needs every value would protect its position with paxos_claim_set(). */
static int on_trimmed(void *ctx, u64 first)
{
	pr_warn("slots %llu to %llu were trimmed, and are not counted\n", next, first - 1);
	next = first;
	return 0;
}

/*
 * The peers have trimmed slots that this node lacks.  A state machine would first fetch a peer's
 * state.  The counter does without it, and on_trimmed() then reports the gap.  This discards the
 * node's older slots for its other readers too.
 */
static int on_snapshot_needed(void *group, u64 slot)
{
	int err = paxos_snapshot_installed(group, slot);

	/* With `kernel = machine`, the node skips by itself. */
	if (!err || err == -EPERM)
		return 0;
	pr_warn_ratelimited("cannot skip past slot %llu yet: error %d\n", slot, err);
	return -EAGAIN;
}

/* A callback must not stop its learner, so the thread does that. */
static void on_stopped(void *ctx, int err)
{
	pr_info("stopped before slot %llu with error %d\n", next, err);
	WRITE_ONCE(stopped, true);
	wake_up(&wait);
}

static const struct paxos_learner_ops ops = {
	.value = on_value,
	.trimmed = on_trimmed,
	.stopped = on_stopped,
	.snapshot_needed = on_snapshot_needed,
};

static void greeted(void *ctx, int err, u64 slot)
{
	if (err)
		pr_info("the greeting is not confirmed: error %d\n", err);
}

/* Does the position belong to the log of @group?  This is false while the group starts. */
static bool is_our_log(struct paxos_group *group)
{
	struct paxos_log_identity log;
	static bool refused;

	if (paxos_group_identity(group, &log))
		return false;
	if (next == 1)
		memcpy(log_id, log.id, sizeof(log_id));
	if (!memcmp(log_id, log.id, sizeof(log_id))) {
		refused = false;
		return true;
	}
	if (!refused)
		pr_err("group %s has another log; reload the module to count that one\n", name);
	refused = true;
	return false;
}

/* Follow @group until it stops or the module is unloaded. */
static void follow(struct paxos_group *group)
{
	struct paxos_proposal greeting = { .value = "hello", .length = 5 };
	static struct paxos_learner learner = { .ops = &ops };
	int err;

	stopped = false;
	learner.ctx = group;
	if (!is_our_log(group) || paxos_learn_start(group, next, &learner))
		return;
	err = paxos_propose_async(group, &greeting, GFP_KERNEL, greeted, NULL);
	if (err)
		greeted(NULL, err, 0);
	wait_event_idle(wait, READ_ONCE(stopped) || kthread_should_stop());
	paxos_learn_stop(&learner);
	paxos_cancel(group, greeted, NULL);
}

/* Each start of a group is a new struct paxos_group, so look it up by name again. */
static int follow_thread(void *unused)
{
	struct paxos_group *group;

	do {
		group = paxos_group_get(net, name);
		if (group)
			follow(group);
		paxos_group_put(group);
	} while (!wait_event_idle_timeout(wait, kthread_should_stop(), HZ));
	return 0;
}

static int __init follow_init(void)
{
	net = get_net(current->nsproxy->net_ns);
	thread = kthread_run(follow_thread, NULL, KBUILD_MODNAME);
	if (IS_ERR(thread))
		put_net(net);
	return PTR_ERR_OR_ZERO(thread);
}
module_init(follow_init);

static void __exit follow_exit(void)
{
	kthread_stop(thread);
	put_net(net);
}
module_exit(follow_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Example of a module that follows a group through its restarts");
