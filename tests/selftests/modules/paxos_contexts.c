// SPDX-License-Identifier: GPL-2.0
/*
 * Calls every exported function from each context that its kernel-doc allows, on groups kv and sm
 * of insmod's network namespace.  A new function needs an entry in calls[]; tests/static/exports
 * checks that.
 *
 * Loading and unloading each run the contexts that the module can enter by itself.  Creating and
 * deleting namespaces runs the others.  Each run logs "CONTEXT, group running|gone: passed|FAILED".
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/delay.h>
#include <linux/irq_work.h>
#include <linux/module.h>
#include <linux/netdevice.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>
#include <linux/paxos_machine.h>
#include <linux/timer.h>

#define TIMEOUT	(60 * HZ)

/* What a context allows, or a function needs.  Each level includes the earlier ones. */
enum level {
	ATOMIC,
	PROCESS,			/* with interrupts and softirqs enabled */
	SLEEP,
	WAIT,				/* for the group's thread */
	STOP,				/* wait for a learner's callback */
};

static struct paxos_group *group;
static struct net *home;		/* the group's namespace; NULL once it has exited */
static struct paxos_learner follower;	/* started for as long as the module is loaded */
static struct paxos_machine *machine;	/* open for as long */
static atomic_t unanswered;
static DECLARE_COMPLETION(left);	/* an asynchronous context has run */

struct context {
	struct net *net;
	gfp_t gfp;
	bool running;			/* otherwise calls may fail with -ESHUTDOWN */
};

static int call_get(const struct context *context)
{
	struct paxos_group *found = paxos_group_get(context->net, "kv");

	paxos_group_put(found);
	if (context->net != home)
		return found ? -EEXIST : 0;
	return found == group ? 0 : -ESHUTDOWN;
}

static void answered(void *ctx, int err, u64 slot)
{
	if (err && err != -ESHUTDOWN)
		pr_err("a request FAILED with error %d\n", err);
	atomic_dec(&unanswered);
}

static int count_request(int err)
{
	atomic_add(!err, &unanswered);
	return err;
}

static int propose_async(size_t length, gfp_t gfp)
{
	static const u8 value[9000];
	struct paxos_proposal proposal = {
		.value = value, .length = min(length, sizeof(value)), .timeout = TIMEOUT,
	};

	return count_request(paxos_propose_async(group, &proposal, gfp, answered, NULL));
}

/* A long value has another allocator. */
static int call_propose_async(const struct context *context)
{
	return propose_async(PAXOS_VALUE_MAX, context->gfp) ?: propose_async(1, context->gfp);
}

static int call_barrier_async(const struct context *context)
{
	return count_request(paxos_barrier_async(group, TIMEOUT, NULL, context->gfp, answered,
						 NULL));
}

static void cancelled(void *ctx, int err, u64 slot)
{
	answered(ctx, err == -EINTR || err == -EHOSTUNREACH ? 0 : err, slot);
}

static int call_cancel(const struct context *context)
{
	int err = paxos_barrier_async(group, TIMEOUT, NULL, context->gfp, cancelled, current);

	count_request(err);
	paxos_cancel(group, cancelled, current);
	return err;
}

static int call_resume(const struct context *context)
{
	paxos_learn_resume(&follower);
	return 0;
}

static int call_status(const struct context *context)
{
	struct paxos_status status;

	return paxos_group_status(group, &status);
}

static int call_members(const struct context *context)
{
	struct paxos_member_status members[PAXOS_NODES_MAX];

	return min(paxos_group_members(group, members), 0);
}

static int call_reaches(const struct context *context)
{
	return paxos_group_reaches(group, 0) ? -EINVAL : 0;
}

static int call_identity(const struct context *context)
{
	struct paxos_log_identity identity;

	return paxos_group_identity(group, &identity);
}

static int call_permits(const struct context *context)
{
	return paxos_group_permits(group, context->net) ? 0 : -EPERM;
}

static int call_pin(const struct context *context)
{
	struct paxos_user user = { .name = KBUILD_MODNAME, .storage = true };
	int err = paxos_group_pin(group, &user);

	if (!err)
		paxos_group_unpin(group, &user);
	return err;
}

static const struct paxos_learner_ops learner_ops;
static struct paxos_learner idlers[64];
static atomic_t idler_count;

/* This context may not be able to stop the learner, so unloading does. */
static int call_learn_start(const struct context *context)
{
	unsigned int i = atomic_fetch_inc(&idler_count);
	int err;

	if (i >= ARRAY_SIZE(idlers))
		return -ENOSPC;
	idlers[i].ops = &learner_ops;
	err = paxos_learn_start(group, U32_MAX, &idlers[i]);
	if (err)
		idlers[i].ops = NULL;
	return err;
}

static int call_learn_stop(const struct context *context)
{
	struct paxos_learner *learner = kzalloc(sizeof(*learner), GFP_KERNEL);
	int err;

	if (!learner)
		return -ENOMEM;
	learner->ops = &learner_ops;
	err = paxos_learn_start(group, 1, learner);
	if (!err)
		paxos_learn_stop(learner);
	kfree(learner);
	return err;
}

static int call_propose(const struct context *context)
{
	return paxos_propose(group, "value", 5, TIMEOUT, NULL);
}

static int call_propose_sync(const struct context *context)
{
	struct paxos_proposal proposal = { .value = "value", .length = 5, .timeout = TIMEOUT };

	return paxos_propose_sync(group, &proposal, NULL);
}

static int call_barrier(const struct context *context)
{
	u64 slot;

	return paxos_barrier(group, TIMEOUT, &slot) ?: paxos_last_value(group, TIMEOUT, &slot);
}

static int call_trim(const struct context *context)
{
	return paxos_trim(group, 1);
}

static int call_installed(const struct context *context)
{
	return paxos_snapshot_installed(group, 1);
}

static int call_claim(const struct context *context)
{
	char name[PAXOS_NAME_MAX + 1];

	snprintf(name, sizeof(name), "task%d", current->pid);
	return paxos_claim_set(group, name, 1, TIMEOUT, NULL) ?:
	       paxos_claim_del(group, name, TIMEOUT);
}

static int call_submit(const struct context *context)
{
	struct paxos_machine_info info;

	paxos_machine_info(machine, &info);
	return info.error ?: paxos_machine_submit(machine, "update", 6);
}

static int call_sync(const struct context *context)
{
	int err = paxos_machine_sync(machine, context->running ? TIMEOUT : 1);

	return err == -ETIMEDOUT ? -ESHUTDOWN : err;
}

static const struct paxos_machine_ops machine_ops;

static int call_open(const struct context *context)
{
	char name[PAXOS_NAME_MAX + 1];
	struct paxos_machine *other;

	snprintf(name, sizeof(name), "task%d", current->pid);
	other = paxos_machine_open(context->net, name, &machine_ops, NULL);
	paxos_machine_close(other);
	return PTR_ERR_OR_ZERO(other);
}

static const struct {
	enum level needs;
	int (*call)(const struct context *context);
} calls[] = {
	{ ATOMIC, call_get },
	{ ATOMIC, call_propose_async },
	{ ATOMIC, call_barrier_async },
	{ ATOMIC, call_resume },
	{ ATOMIC, call_submit },
	{ PROCESS, call_status },
	{ PROCESS, call_members },
	{ PROCESS, call_reaches },
	{ PROCESS, call_identity },
	{ PROCESS, call_permits },
	{ PROCESS, call_learn_start },
	{ SLEEP, call_pin },
	{ SLEEP, call_cancel },
	{ WAIT, call_open },
	{ WAIT, call_sync },
	{ WAIT, call_propose },
	{ WAIT, call_propose_sync },
	{ WAIT, call_barrier },
	{ WAIT, call_trim },
	{ WAIT, call_installed },
	{ WAIT, call_claim },
	{ STOP, call_learn_stop },
};

/* @net is the namespace that the context concerns, or NULL. */
static void run(const char *name, enum level allows, struct net *net)
{
	struct context context = { .gfp = allows >= SLEEP ? GFP_KERNEL : GFP_ATOMIC };
	bool passed = true;
	struct net *own;
	int i, err;

	rcu_read_lock();
	own = READ_ONCE(home);
	context.running = own && check_net(own);
	context.net = net ?: context.running ? own : &init_net;
	rcu_read_unlock();
	for (i = 0; i < ARRAY_SIZE(calls); i++) {
		err = calls[i].needs <= allows ? calls[i].call(&context) : 0;
		if (!err || (err == -ESHUTDOWN && !context.running))
			continue;
		pr_err("%ps returned %d\n", calls[i].call, err);
		passed = false;
	}
	pr_info("%s, group %s: %s\n", name, context.running ? "running" : "gone",
		passed ? "passed" : "FAILED");
}

/* Only @follower has a @ctx. */
static int on_value(void *ctx, const struct paxos_learned *learned)
{
	if (ctx && learned->slot == 2) {
		run("value callback", WAIT, NULL);
		complete(&left);
	}
	return 0;
}

static int on_trimmed(void *ctx, u64 first)
{
	if (ctx)
		run("trimmed callback", WAIT, NULL);
	return 0;
}

static void on_stopped(void *ctx, int err)
{
	if (ctx)
		run("stopped callback", WAIT, NULL);
}

static const struct paxos_learner_ops learner_ops = {
	.value = on_value, .trimmed = on_trimmed, .stopped = on_stopped,
};

static int on_apply(void *ctx, const struct paxos_update *update)
{
	static bool ran;

	if (!ran && paxos_machine_sync(machine, 0) == -EDEADLK)
		run("apply callback", SLEEP, NULL);
	ran = true;
	return 0;
}

/* The machine has no state. */
static int on_save(void *ctx, void *buffer, u64 slot)
{
	return 0;
}

static int on_restore(void *ctx, const void *buffer, size_t length)
{
	return 0;
}

static const struct paxos_machine_ops machine_ops = {
	.name = KBUILD_MODNAME, .state_max = 1,
	.apply = on_apply, .save = on_save, .restore = on_restore,
};

static void on_done(void *ctx, int err, u64 slot)
{
	run("done callback", SLEEP, NULL);
	complete(&left);
}

static void on_interrupt(struct irq_work *work)
{
	run("hard irq", ATOMIC, NULL);
	complete(&left);
}

static void on_timer(struct timer_list *timer)
{
	run("softirq", ATOMIC, NULL);
	complete(&left);
}

static int on_net_init(struct net *net)
{
	if (net == home || THIS_MODULE->state == MODULE_STATE_LIVE)
		run("pernet init", STOP, net);
	return 0;
}

static void on_net_exit(struct net *net)
{
	if (!check_net(net))
		run("pernet exit", STOP, net);
	if (net == home)
		WRITE_ONCE(home, NULL);
}

static int on_device(struct notifier_block *block, unsigned long event, void *info)
{
	if (THIS_MODULE->state == MODULE_STATE_LIVE &&
	    (event == NETDEV_REGISTER || event == NETDEV_UNREGISTER))
		run("netdevice notifier", STOP, dev_net(netdev_notifier_info_to_dev(info)));
	return NOTIFY_DONE;
}

static struct pernet_operations net_ops = { .init = on_net_init, .exit = on_net_exit };
static struct notifier_block device_notifier = { .notifier_call = on_device };

static void run_own_contexts(void)
{
	static DEFINE_TIMER(timer, on_timer);
	static DEFINE_SPINLOCK(irq_lock);
	static DEFINE_SPINLOCK(lock);
	static struct irq_work work;

	run("process", STOP, NULL);
	spin_lock(&lock);
	run("spinlock", PROCESS, NULL);
	spin_unlock(&lock);
	spin_lock_irq(&irq_lock);
	run("irqs off", ATOMIC, NULL);
	spin_unlock_irq(&irq_lock);
	rcu_read_lock();
	run("RCU", PROCESS, NULL);
	rcu_read_unlock();
	init_irq_work(&work, on_interrupt);
	irq_work_queue(&work);
	wait_for_completion(&left);
	irq_work_sync(&work);
	mod_timer(&timer, jiffies + 1);
	wait_for_completion(&left);
	if (!paxos_barrier_async(group, TIMEOUT, THIS_MODULE, GFP_KERNEL, on_done, NULL))
		wait_for_completion(&left);
}

static void wait_for_answers(void)
{
	while (atomic_read(&unanswered))
		msleep(20);
}

/* Fill the queue while the group's thread is in this callback, and keep it full for a moment. */
static void flood(void *ctx, int err, u64 slot)
{
	struct context context = { .gfp = GFP_KERNEL };
	int *barriers = ctx;

	while (!propose_async(1, GFP_KERNEL))
		cond_resched();
	while (!call_barrier_async(&context))
		++*barriers;
	complete(&left);
	msleep(100);
}

static void check_full_queue(void)
{
	int barriers = 0;

	if (paxos_barrier_async(group, TIMEOUT, THIS_MODULE, GFP_KERNEL, flood, &barriers))
		return;
	wait_for_completion(&left);
	pr_info("full queue: %d barriers, trim %d\n", barriers, paxos_trim(group, 1));
	wait_for_answers();
}

static int returns_length(void *ctx, const struct paxos_learned *learned)
{
	return learned->length;
}

static void note_error(void *ctx, int err)
{
	*(int *)ctx = err;
}

/* Returns the error that refuses or stops the learner, or 0 if it cannot be told. */
static int run_learner(const struct paxos_learner_ops *ops, u64 from)
{
	unsigned long end = jiffies + TIMEOUT;
	struct paxos_learner *learner;
	int stopped = 0, err;

	learner = kzalloc(sizeof(*learner), GFP_KERNEL);
	if (!learner)
		return -ENOMEM;
	learner->ops = ops;
	learner->ctx = &stopped;
	err = paxos_learn_start(group, from, learner);
	if (!err) {
		while (!READ_ONCE(learner->ended) && time_before(jiffies, end))
			msleep(20);
		paxos_learn_stop(learner);
		err = learner->ended ? stopped : -ETIMEDOUT;
	}
	kfree(learner);
	return err;
}

static void waits_in_done(void *ctx, int err, u64 slot)
{
	*(int *)ctx = call_propose(NULL);
	complete(&left);
}

/* Slot 1 is trimmed, and later ones have values. */
static void check_mistakes(void)
{
	static const struct paxos_learner_ops none = {};
	static const struct paxos_learner_ops only_value = { .value = returns_length };
	static const struct paxos_learner_ops no_trimmed = {
		.value = returns_length, .stopped = note_error,
	};
	struct paxos_group *reserved = paxos_group_get(home, "sm");
	int nested = 0;

	pr_info("learners: no value %d, no stopped %d, no trimmed %d, positive %d\n",
		run_learner(&none, 2), run_learner(&only_value, 1), run_learner(&no_trimmed, 1),
		run_learner(&no_trimmed, 2));
	if (!paxos_barrier_async(group, TIMEOUT, THIS_MODULE, GFP_KERNEL, waits_in_done, &nested))
		wait_for_completion(&left);
	pr_info("done: none %d, waiting %d\n",
		paxos_barrier_async(group, TIMEOUT, NULL, GFP_KERNEL, NULL, NULL), nested);
	if (reserved)
		pr_info("machine's log: propose %d, trim %d, snapshot %d\n",
			paxos_propose(reserved, "value", 5, TIMEOUT, NULL), paxos_trim(reserved, 1),
			paxos_snapshot_installed(reserved, 1));
	paxos_group_put(reserved);
}

static int propose_as(const void *value, size_t length, u64 client, u64 sequence)
{
	struct paxos_proposal proposal = {
		.value = value, .length = length, .client = client, .sequence = sequence,
		.timeout = TIMEOUT,
	};

	return count_request(paxos_propose_async(group, &proposal, GFP_KERNEL, answered, NULL));
}

#define EXPECT(call, wanted) do {						\
	int result = call;							\
										\
	if (result != (wanted))							\
		pr_err("%s FAILED: it returned %d\n", #call, result);		\
} while (0)

static void check_arguments(void)
{
	static const char name[] = "the_longest_name_has_31_bytes.-";
	static u8 longest[PAXOS_VALUE_MAX];
	const u64 limit = 1ull << 62;

	EXPECT(propose_as(longest, sizeof(longest), 0, 0), 0);
	EXPECT(propose_as(NULL, 1, 0, 0), -EINVAL);
	EXPECT(propose_as("x", 1, 1, 0), -EINVAL);
	EXPECT(propose_as("x", 1, 0, 1), -EINVAL);
	EXPECT(propose_as("x", 1, 1, PAXOS_ORDERED), -EINVAL);
	EXPECT(paxos_snapshot_installed(group, limit), -EINVAL);
	EXPECT(paxos_claim_set(group, name, limit, TIMEOUT, NULL), -EINVAL);
	EXPECT(paxos_claim_del(group, name, TIMEOUT), -ENOENT);
	EXPECT(paxos_claim_del(group, "a_name_of_32_bytes_is_too_long..", TIMEOUT), -EINVAL);
	EXPECT(paxos_claim_del(group, NULL, TIMEOUT), -EINVAL);
	EXPECT(paxos_group_pin(group, &(struct paxos_user) {}), -EINVAL);
	EXPECT(paxos_group_pin(group, &(struct paxos_user) { .name = "" }), -EINVAL);
	EXPECT(run_learner(&learner_ops, 0), -EINVAL);
	EXPECT(run_learner(NULL, 1), -EINVAL);
}

/* Readers lose the slot only when the superblocks are written, after the trim has returned. */
static int trim_first_slot(void)
{
	int err = call_propose(NULL) ?: call_trim(NULL);
	struct paxos_status status = {};

	while (!err && status.first < 2) {
		msleep(20);
		err = paxos_group_status(group, &status);
	}
	return err;
}

static void release_group(void)
{
	int i;

	paxos_learn_stop(&follower);
	paxos_machine_close(machine);
	for (i = 0; i < ARRAY_SIZE(idlers); i++)
		if (idlers[i].ops)
			paxos_learn_stop(&idlers[i]);
	wait_for_answers();
	paxos_group_put(group);
	/* The timer's function may still be returning. */
	synchronize_rcu();
}

static int __init contexts_init(void)
{
	int err;

	home = current->nsproxy->net_ns;
	group = paxos_group_get(home, "kv");
	if (!group)
		return -ENOENT;
	follower.ops = &learner_ops;
	follower.ctx = &follower;
	machine = paxos_machine_open(home, "sm", &machine_ops, NULL);
	err = PTR_ERR_OR_ZERO(machine) ?: trim_first_slot() ?:
	      paxos_learn_start(group, 1, &follower);
	if (err) {
		paxos_machine_close(machine);
		paxos_group_put(group);
		return err;
	}
	wait_for_completion(&left);
	run_own_contexts();
	check_full_queue();
	check_mistakes();
	check_arguments();
	err = register_pernet_subsys(&net_ops);
	if (err)
		goto release;
	err = register_netdevice_notifier(&device_notifier);
	if (!err)
		return 0;
	unregister_pernet_subsys(&net_ops);
release:
	release_group();
	return err;
}
module_init(contexts_init);

static void __exit contexts_exit(void)
{
	unregister_netdevice_notifier(&device_notifier);
	unregister_pernet_subsys(&net_ops);
	run_own_contexts();
	release_group();
}
module_exit(contexts_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Test of the API of paxos.ko in every context that it allows");
