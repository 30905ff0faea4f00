// SPDX-License-Identifier: GPL-2.0
/*
 * Releases objects that are not running.  Writing a name to the parameter "step" runs that step, on
 * the groups of the writer's network namespace.  Most faults crash the kernel; the others are
 * logged as "FAILED".  A forgotten object is poisoned instead of freed, so that nothing leaks.
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/poison.h>

#include "paxos_release.h"

static struct paxos_group *group;
static struct paxos_learner learner, saved;
static struct paxos_user user;
static struct paxos_machine *machine;
static struct module *client;
static DECLARE_COMPLETION(stopped);

static void check(bool holds, const char *what)
{
	if (!holds)
		pr_err("FAILED: %s\n", what);
}

static struct paxos_group *get(const char *name)
{
	return paxos_group_get(current->nsproxy->net_ns, name);
}

static int on_value(void *ctx, const struct paxos_learned *learned)
{
	return 0;
}

static void on_stopped(void *ctx, int err)
{
	complete(&stopped);
}

static const struct paxos_learner_ops ops = { .value = on_value, .stopped = on_stopped };

static void on_done(void *ctx, int err, u64 slot)
{
}

/* The order of kernel.md. */
static void release_all(struct paxos_group *of)
{
	paxos_learn_resume(&learner);
	paxos_learn_stop(&learner);
	paxos_learn_resume(&learner);
	paxos_machine_close(machine);
	machine = NULL;
	paxos_cancel(of, on_done, NULL);
	paxos_group_unpin(of, &user);
}

static void unstarted(void)
{
	struct paxos_group *kv = get("kv");
	int i;

	memset(&learner, 0, sizeof(learner));
	memset(&user, 0, sizeof(user));
	paxos_learn_stop(NULL);
	release_all(NULL);
	paxos_group_put(NULL);
	/* Each repetition would drop a reference that it does not have. */
	for (i = 0; i < 10; i++) {
		memset(&learner, POISON_FREE, sizeof(learner));
		learner.ops = &ops;
		user.name = KBUILD_MODNAME;
		user.exclusive = true;
		machine = paxos_machine_open(current->nsproxy->net_ns, "", NULL, NULL);
		check(paxos_learn_start(kv, 0, &learner) == -EINVAL &&
		      paxos_group_pin(kv, &user) == -EOPNOTSUPP && IS_ERR(machine),
		      "the starts fail");
		release_all(kv);
		user.exclusive = false;
		check(!paxos_learn_start(kv, 1, &learner) && !paxos_group_pin(kv, &user),
		      "the starts succeed");
		check(paxos_learn_start(kv, 0, &learner) == -EINVAL && learner.group,
		      "an invalid start leaves a running learner alone");
		release_all(kv);
		release_all(kv);
	}
	check(!paxos_propose(kv, "value", 5, 60 * HZ, NULL), "the group still works");
	paxos_group_put(kv);
}

/* The pin has the only reference of this module. */
static void forget_pin(void)
{
	group = get("spare");
	user = (struct paxos_user) { .name = "forgotten" };
	check(!paxos_group_pin(group, &user), "the group is pinned");
	paxos_group_put(group);
}

static void learn(void)
{
	group = get("spare");
	reinit_completion(&stopped);
	learner.ops = &ops;
	check(!paxos_learn_start(group, 1, &learner), "the learner starts");
}

static void forget_learner(void)
{
	wait_for_completion(&stopped);
	flush_delayed_work(&learner.work);
	saved = learner;
	memset(&learner, POISON_FREE, sizeof(learner));
}

static void restart(void)
{
	learner = saved;
	paxos_learn_stop(&learner);
	check(paxos_learn_start(group, 1, &learner) == -ESHUTDOWN, "the next start fails");
	paxos_group_put(group);
	paxos_learn_resume(&learner);
	schedule_timeout_uninterruptible(HZ / 10);
	check(!completion_done(&stopped), "the learner is not resumed");
	paxos_learn_stop(&learner);
}

static int set_step(const char *name, const struct kernel_param *param)
{
	if (sysfs_streq(name, "unstarted"))
		unstarted();
	else if (sysfs_streq(name, "forget-pin"))
		forget_pin();
	else if (sysfs_streq(name, "unpin"))
		paxos_group_unpin(group, &user);
	else if (sysfs_streq(name, "release"))
		release_all(group);
	else if (sysfs_streq(name, "learn"))
		learn();
	else if (sysfs_streq(name, "forget-learner"))
		forget_learner();
	else if (sysfs_streq(name, "restart"))
		restart();
	else
		return -EINVAL;
	return 0;
}
module_param_call(step, set_step, NULL, NULL, 0200);

int paxos_release_register(struct module *owner, const struct paxos_learner_ops *learner_ops,
			   const struct paxos_machine_ops *machine_ops)
{
	client = owner;
	group = get("kv");
	user = (struct paxos_user) { .name = owner->name };
	learner.ops = learner_ops;
	machine = paxos_machine_open(current->nsproxy->net_ns, "sm", machine_ops, NULL);
	return PTR_ERR_OR_ZERO(machine) ?: paxos_machine_submit(machine, "update", 6) ?:
	       paxos_group_pin(group, &user) ?: paxos_learn_start(group, 1, &learner);
}
EXPORT_SYMBOL_GPL(paxos_release_register);

static int on_module(struct notifier_block *block, unsigned long state, void *module)
{
	if (state != MODULE_STATE_GOING || module != client)
		return NOTIFY_DONE;
	client = NULL;
	/* The machine's work item may hold a reference for a moment, which would hide a fault. */
	schedule_timeout_uninterruptible(HZ / 10);
	check(paxos_machine_submit(machine, "update", 6) == -ECANCELED &&
	      paxos_machine_sync(machine, HZ) == -ECANCELED, "the machine refuses calls");
	release_all(group);
	paxos_group_put(group);
	pr_info("the library has released its client's objects\n");
	return NOTIFY_OK;
}

static struct notifier_block notifier = { .notifier_call = on_module };

static int __init release_init(void)
{
	return register_module_notifier(&notifier);
}
module_init(release_init);

static void __exit release_exit(void)
{
	unregister_module_notifier(&notifier);
}
module_exit(release_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Test of releasing the objects of paxos.ko that are not running");
