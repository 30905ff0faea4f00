// SPDX-License-Identifier: GPL-2.0
/*
 * Kernel callers that compete for group kv of the writer's network namespace.  Each is started by
 * a write to its parameter:
 *
 *	echo MS >propose	call paxos_propose() with this timeout; the write has its result
 *	echo MS >propose_async	the same with paxos_propose_async(), and a callback of its own
 *	echo COUNT >flood	keep so many asynchronous proposals queued
 *	echo 0 >flood		stop that; the write fails if one of them has failed
 */
#include <linux/completion.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>

static const char value[] = "from the kernel";

struct answer {
	struct completion done;
	int err;
};

static struct paxos_group *flooded;
static int flood_err;

static int submit(struct paxos_group *group, unsigned int ms, paxos_done_fn done, void *ctx)
{
	struct paxos_proposal proposal = {
		.value = value,
		.length = strlen(value),
		.timeout = msecs_to_jiffies(ms),
		.owner = THIS_MODULE,
	};

	return paxos_propose_async(group, &proposal, GFP_KERNEL, done, ctx);
}

static int propose(struct paxos_group *group, unsigned int ms)
{
	u64 slot;

	return paxos_propose(group, value, strlen(value), msecs_to_jiffies(ms), &slot);
}

static void answered(void *ctx, int err, u64 slot)
{
	struct answer *answer = ctx;

	answer->err = err;
	complete(&answer->done);
}

static int propose_async(struct paxos_group *group, unsigned int ms)
{
	struct answer answer;
	int err;

	init_completion(&answer.done);
	err = submit(group, ms, answered, &answer);
	if (err)
		return err;
	wait_for_completion(&answer.done);
	return answer.err;
}

/* paxos_cancel() causes -EINTR and -ENODEV. */
static void refill(void *group, int err, u64 slot)
{
	err = err ?: submit(group, 0, refill, group);
	if (err && err != -EINTR && err != -ENODEV)
		WRITE_ONCE(flood_err, err);
}

static int stop_flood(void)
{
	paxos_cancel(flooded, refill, NULL);
	paxos_group_put(flooded);
	flooded = NULL;
	return xchg(&flood_err, 0);
}

static int flood(struct paxos_group *unused, unsigned int count)
{
	int err = stop_flood();

	if (count)
		flooded = paxos_group_get(current->nsproxy->net_ns, "kv");
	while (!err && count--)
		err = flooded ? submit(flooded, 0, refill, flooded) : -ENODEV;
	return err;
}

struct caller {
	int (*call)(struct paxos_group *group, unsigned int number);
};

static int call(const char *text, const struct kernel_param *parameter)
{
	struct paxos_group *group = paxos_group_get(current->nsproxy->net_ns, "kv");
	const struct caller *caller = parameter->arg;
	unsigned int number;
	int err;

	if (!group)
		return -ENODEV;
	err = kstrtouint(text, 0, &number) ?: caller->call(group, number);
	paxos_group_put(group);
	return err;
}

static const struct kernel_param_ops caller_ops = { .set = call };
module_param_cb(propose, &caller_ops, &(struct caller){ propose }, 0200);
module_param_cb(propose_async, &caller_ops, &(struct caller){ propose_async }, 0200);
module_param_cb(flood, &caller_ops, &(struct caller){ flood }, 0200);

static void __exit rivals_exit(void)
{
	stop_flood();
}
module_exit(rivals_exit);

MODULE_DESCRIPTION("Competing callers of paxos.ko");
MODULE_LICENSE("GPL");
