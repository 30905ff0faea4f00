// SPDX-License-Identifier: GPL-2.0
/*
 * Makes the mistakes with the kernel API that paxos.ko can detect, on the groups kv and misuse of
 * insmod's network namespace.  An undetected one crashes or hangs the host, or logs "FAILED".
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/kthread.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>
#include <linux/paxos_machine.h>

#define PATIENCE	(120 * HZ)
#define CHECK(condition)	check(condition, __LINE__)

static struct paxos_group *group;
static struct paxos_learner learner;
static struct paxos_machine *machine;
static DECLARE_COMPLETION(called);
static DECLARE_COMPLETION(opened);
static int calls;

static void check(bool holds, int line)
{
	if (!holds)
		pr_err("line %d FAILED\n", line);
}

static void await_call(void)
{
	CHECK(wait_for_completion_timeout(&called, PATIENCE));
}

static void learn(const struct paxos_learner_ops *ops)
{
	calls = 0;
	learner.ops = ops;
	CHECK(!paxos_learn_start(group, 1, &learner));
}

static int refuse(void *ctx, const struct paxos_learned *learned)
{
	return -EPROTO;
}

static void start_again(void *ctx, int err)
{
	CHECK(paxos_learn_start(group, 1, &learner) == -EBUSY);
	paxos_learn_stop(&learner);
	complete(&called);
}

static int stop_itself(void *ctx, const struct paxos_learned *learned)
{
	CHECK(paxos_learn_start(group, 1, &learner) == -EBUSY);
	paxos_learn_stop(&learner);
	calls++;
	complete(&called);
	return 0;
}

static void stop_learner(void *ctx, int err, u64 slot)
{
	paxos_learn_stop(&learner);
	complete(ctx);
}

/* The callback and the group's thread wait for each other. */
static int await_stop(void *ctx, const struct paxos_learned *learned)
{
	DECLARE_COMPLETION_ONSTACK(stopped);

	CHECK(!paxos_barrier_async(group, PATIENCE, NULL, GFP_KERNEL, stop_learner, &stopped));
	wait_for_completion(&stopped);
	calls++;
	complete(&called);
	return 0;
}

static void misuse_learners(void)
{
	static const struct paxos_learner_ops ops[] = {
		{ .value = refuse, .stopped = start_again },
		{ .value = stop_itself },
		{ .value = await_stop },
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(ops); i++) {
		learn(&ops[i]);
		await_call();
		CHECK(!paxos_propose(group, "value", 5, PATIENCE, NULL));
		CHECK(paxos_learn_start(group, 1, &learner) == -EBUSY);
		paxos_learn_stop(&learner);
		CHECK(calls == !ops[i].stopped);
	}
}

static int apply(void *ctx, const struct paxos_update *update)
{
	wait_for_completion(&opened);
	complete(&opened);
	if (update->length != 5 || memcmp(update->value, "close", 5) || !update->local)
		return 0;
	paxos_machine_close(machine);
	calls++;
	complete(&called);
	return 0;
}

static int save(void *ctx, void *buffer, u64 slot)
{
	return 0;
}

static int restore(void *ctx, const void *buffer, size_t length)
{
	return 0;
}

static void sync_machine(void *ctx, int err, u64 slot)
{
	CHECK(paxos_machine_sync(machine, PATIENCE) == -EDEADLK);
	complete(&called);
}

static void misuse_machine(struct net *net)
{
	static const struct paxos_machine_ops ops = {
		.name = "misuse", .state_max = 1, .apply = apply, .save = save, .restore = restore,
	};
	struct paxos_group *its_group = paxos_group_get(net, "misuse");
	struct paxos_machine_info info;

	machine = paxos_machine_open(net, "misuse", NULL, NULL);
	paxos_machine_info(machine, &info);
	CHECK(IS_ERR(machine) && info.error == -EINVAL);
	CHECK(paxos_machine_submit(machine, "x", 1) == -EINVAL);
	CHECK(paxos_machine_sync(machine, 0) == -EINVAL);

	calls = 0;
	machine = paxos_machine_open(net, "misuse", &ops, NULL);
	complete(&opened);
	CHECK(!paxos_machine_sync(machine, PATIENCE));
	CHECK(!paxos_barrier_async(its_group, PATIENCE, NULL, GFP_KERNEL, sync_machine, NULL));
	await_call();
	local_bh_disable();
	CHECK(paxos_machine_sync(machine, 0) == -EDEADLK);
	CHECK(!paxos_machine_submit(machine, "close", 5));
	CHECK(!paxos_machine_submit(machine, "close", 5));
	local_bh_enable();
	await_call();
	paxos_machine_close(machine);
	paxos_machine_close(machine);
	CHECK(calls == 1);
	paxos_group_put(its_group);
}

static void ignore(void *ctx, int err, u64 slot)
{
}

/* Each call that can sleep on @of must fail with @err. */
static void calls_fail(struct paxos_group *of, int err)
{
	struct paxos_proposal proposal = { .value = "x", .length = 1 };
	struct paxos_user user = { .name = "misuse" };
	u64 slot;

	CHECK(paxos_propose(of, "x", 1, 0, NULL) == err);
	CHECK(paxos_propose_async(of, &proposal, GFP_KERNEL, ignore, NULL) == err);
	CHECK(paxos_barrier(of, 0, &slot) == err);
	CHECK(paxos_barrier_async(of, 0, NULL, GFP_KERNEL, ignore, NULL) == err);
	CHECK(paxos_last_value(of, 0, &slot) == err);
	CHECK(paxos_trim(of, 1) == err);
	CHECK(paxos_snapshot_installed(of, 1) == err);
	CHECK(paxos_claim_set(of, "misuse", 1, 0, NULL) == err);
	CHECK(paxos_group_pin(of, &user) == err);
}

static void omit_group(struct net *net)
{
	static struct paxos_member_status members[PAXOS_NODES_MAX];
	static struct paxos_log_identity identity;
	static struct paxos_status status;

	calls_fail(NULL, -EINVAL);
	CHECK(paxos_learn_start(NULL, 1, &learner) == -EINVAL);
	CHECK(paxos_group_status(NULL, &status) == -EINVAL);
	CHECK(paxos_group_members(NULL, members) == -EINVAL);
	CHECK(paxos_group_identity(NULL, &identity) == -EINVAL);
	CHECK(!paxos_group_reaches(NULL, 1) && !paxos_group_permits(NULL, net));
}

static int wait_freezably(void *unused)
{
	u64 slot;

	/* set_freezable() does nothing in a kernel that cannot sleep. */
	current->flags &= ~PF_NOFREEZE;
	CHECK(!paxos_barrier(group, PATIENCE, &slot));
	complete(&called);
	while (!kthread_should_stop())
		schedule_timeout_interruptible(HZ / 10);
	return 0;
}

static int __init misuse_init(void)
{
	struct net *net = current->nsproxy->net_ns;
	struct task_struct *thread;

	group = paxos_group_get(net, "kv");
	CHECK(!paxos_propose(group, "value", 5, PATIENCE, NULL));
	misuse_learners();
	misuse_machine(net);
	omit_group(net);
	local_bh_disable();
	calls_fail(group, -EDEADLK);
	local_bh_enable();
	thread = kthread_run(wait_freezably, NULL, "misuse");
	if (!IS_ERR(thread)) {
		await_call();
		kthread_stop(thread);
	}
	paxos_group_put(group);
	return 0;
}
module_init(misuse_init);

static void __exit misuse_exit(void)
{
}
module_exit(misuse_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Test of mistakes with the API of paxos.ko");
