// SPDX-License-Identifier: GPL-2.0
/*
 * Fails to load, or is unloaded, while it uses groups kv and sm of insmod's network namespace.  Its
 * callbacks sleep and submit again, so one is usually running when the module goes.  A callback in
 * the freed module crashes the kernel.  Other faults are logged as "FAILED".
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/delay.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>
#include <linux/paxos_machine.h>

#define CHAINS	8

static char *use = "";
module_param(use, charp, 0444);
MODULE_PARM_DESC(use, "any of proposals, barriers, learner, machine, pin, deletion, checks, expiry and wait");

static bool fail, owned, cancel;
module_param(fail, bool, 0444);
MODULE_PARM_DESC(fail, "fail to load");
module_param(owned, bool, 0444);
MODULE_PARM_DESC(owned, "pass THIS_MODULE as the owner of requests");
module_param(cancel, bool, 0444);
MODULE_PARM_DESC(cancel, "cancel the requests; everything else is always left behind");

static unsigned int timeout_ms = 600000;
module_param(timeout_ms, uint, 0444);

static struct paxos_group *group;
static struct paxos_learner learner;
static struct paxos_machine *machine;
static bool learning;
static DECLARE_COMPLETION(entered);
static DECLARE_COMPLETION(released);

/* A series of requests, each of which is submitted by the callback of the one before. */
static struct chain {
	bool barrier;
	atomic_t unanswered;		/* including a callback that has not returned */
} chains[2 * CHAINS];

static void check(bool holds, const char *what)
{
	if (!holds)
		pr_err("FAILED: %s\n", what);
}

static int submit(struct chain *chain, paxos_done_fn done)
{
	struct paxos_proposal proposal = {
		.value = "value", .length = 5, .timeout = msecs_to_jiffies(timeout_ms),
		.owner = owned ? THIS_MODULE : NULL,
	};
	int err;

	atomic_inc(&chain->unanswered);
	if (chain->barrier)
		err = paxos_barrier_async(group, proposal.timeout, proposal.owner, GFP_KERNEL, done,
					  chain);
	else
		err = paxos_propose_async(group, &proposal, GFP_KERNEL, done, chain);
	if (err)
		atomic_dec(&chain->unanswered);
	return err;
}

/* Each kind of callback uses the objects of the other kinds, which must therefore outlast it. */
static void dawdle(void)
{
	struct paxos_machine *open = smp_load_acquire(&machine);	/* see start() */

	usleep_range(2000, 3000);
	if (smp_load_acquire(&learning))	/* see start() */
		paxos_learn_resume(&learner);
	if (open)
		paxos_machine_submit(open, "update", 6);
}

static void again(void *ctx, int err, u64 slot)
{
	struct chain *chain = ctx;
	int refusal;

	dawdle();
	refusal = submit(chain, again);
	if (err == -EINTR)
		check(cancel && refusal == -ENODEV, "a retry during a cancellation is refused");
	atomic_dec(&chain->unanswered);
}

static int on_value(void *ctx, const struct paxos_learned *learned)
{
	dawdle();
	return -EAGAIN;
}

static void on_stopped(void *ctx, int err)
{
	complete(&entered);
	msleep(1000);
	pr_info("stopped() returns\n");
}

static const struct paxos_learner_ops learner_ops = { .value = on_value, .stopped = on_stopped };

static int on_apply(void *ctx, const struct paxos_update *update)
{
	dawdle();
	return 0;
}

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

static void hold_engine(void *ctx, int err, u64 slot)
{
	complete(&entered);
	wait_for_completion(&released);
}

/* Cancelling from a callback must neither deadlock nor recurse. */
static void cancel_own_kind(void *ctx, int err, u64 slot)
{
	struct chain *chain = ctx;

	check(err == -EINTR, "a cancelled request gets -EINTR");
	paxos_cancel(group, cancel_own_kind, chain);
	atomic_dec(&chain->unanswered);
}

/* The group's thread is blocked in a callback during these cancellations. */
static void check_cancel(void)
{
	struct chain first = {}, second = { .barrier = true }, holder = { .barrier = true };
	int i;

	if (submit(&holder, hold_engine)) {
		check(false, "a barrier is accepted");
		return;
	}
	wait_for_completion(&entered);
	for (i = 0; i < 200; i++)
		check(!submit(&first, cancel_own_kind) && !submit(&second, cancel_own_kind),
		      "requests are accepted");
	paxos_cancel(NULL, cancel_own_kind, NULL);
	paxos_cancel(group, NULL, NULL);
	paxos_cancel(group, again, NULL);
	paxos_cancel(group, cancel_own_kind, &first);
	check(!atomic_read(&first.unanswered), "the selected requests are answered");
	check(atomic_read(&second.unanswered) == i, "other requests are left alone");
	check(!submit(&first, cancel_own_kind), "requests are accepted after a cancellation");
	paxos_cancel(group, cancel_own_kind, NULL);
	complete(&released);
	paxos_cancel(group, hold_engine, NULL);
	check(!paxos_propose(group, "value", 5, 60 * HZ, NULL), "the group still works");
	check(!atomic_read(&first.unanswered) && !atomic_read(&second.unanswered),
	      "each request is answered once");
	pr_info("checks done\n");
}

static void timed_out(void *ctx, int err, u64 slot)
{
	struct chain *chain = ctx;

	atomic_dec(&chain->unanswered);
	complete(&entered);
}

static void cancel_first_chain(void *ctx, int err, u64 slot)
{
	paxos_cancel(group, timed_out, &chains[0]);
}

/* Without a quorum, only the cancellation in a callback can end the request early. */
static void check_expiry(void)
{
	check(!submit(&chains[1], timed_out) && !submit(&chains[0], timed_out) &&
	      !paxos_barrier_async(group, 1, NULL, GFP_KERNEL, cancel_first_chain, NULL),
	      "requests are accepted");
	check(wait_for_completion_timeout(&entered, 30 * HZ), "the selected request times out");
	check(!wait_for_completion_timeout(&entered, HZ / 10) && atomic_read(&chains[1].unanswered),
	      "the other request is left alone");
	paxos_cancel(group, timed_out, NULL);
	paxos_cancel(group, cancel_first_chain, NULL);
}

static int start(void)
{
	static struct paxos_user user = { .name = KBUILD_MODNAME };
	struct paxos_machine *open;
	int i, err = 0;

	if (strstr(use, "checks"))
		check_cancel();
	if (strstr(use, "expiry"))
		check_expiry();
	if (strstr(use, "wait"))
		pr_info("the barrier returns %d\n", paxos_barrier(group, 600 * HZ, NULL));
	if (strstr(use, "machine")) {
		open = paxos_machine_open(current->nsproxy->net_ns, "sm", &machine_ops, NULL);
		if (IS_ERR(open))
			return PTR_ERR(open);
		smp_store_release(&machine, open);	/* callbacks may already run */
		err = paxos_machine_submit(open, "update", 6);
	}
	if (!err && strstr(use, "pin"))
		err = paxos_group_pin(group, &user);
	if (!err && strstr(use, "learner")) {
		learner.ops = &learner_ops;
		err = paxos_learn_start(group, 1, &learner);
		smp_store_release(&learning, !err);	/* likewise */
	}
	for (i = 0; !err && i < ARRAY_SIZE(chains); i++) {
		chains[i].barrier = i >= CHAINS;
		if (strstr(use, chains[i].barrier ? "barriers" : "proposals"))
			err = submit(&chains[i], again);
	}
	if (!err && strstr(use, "deletion")) {
		pr_info("waiting for the deletion\n");
		err = wait_for_completion_killable(&entered);
	}
	return err;
}

static void finish(void)
{
	int i;

	if (!cancel)
		return;
	if (learning)
		paxos_learn_stop(&learner);
	paxos_cancel(group, again, NULL);
	check(!learning || !delayed_work_pending(&learner.work),
	      "a stopped learner is not resumed");
	for (i = 0; i < ARRAY_SIZE(chains); i++)
		check(!atomic_read(&chains[i].unanswered), "each request is answered once");
}

static int __init unload_init(void)
{
	int err;

	group = paxos_group_get(current->nsproxy->net_ns, "kv");
	if (!group)
		return -ENODEV;
	err = start();
	check(!err, "the module starts");
	msleep(20 + jiffies % 40);
	if (!err && !fail)
		return 0;
	finish();
	/* The namespace's reference, or the learner's, keeps the group for the callbacks. */
	paxos_group_put(group);
	return -EHOSTUNREACH;
}
module_init(unload_init);

static void __exit unload_exit(void)
{
	finish();
	paxos_group_put(group);
}
module_exit(unload_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Test of failed loads and unloads of a caller of paxos.ko");
