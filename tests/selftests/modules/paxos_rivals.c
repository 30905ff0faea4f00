// SPDX-License-Identifier: GPL-2.0
/*
 * Kernel callers that compete for group kv of the writer's network namespace.  Each is started by
 * a write to its parameter:
 *
 *	echo MS >propose	call paxos_propose() with this timeout; the write has its result
 *	echo MS >propose_async	the same with paxos_propose_async(), and a callback of its own
 *	echo COUNT >flood	keep so many asynchronous proposals queued
 *	echo 0 >flood		stop that; the write fails if one of them has failed
 *	echo 0 >append		follow "Append conditionally" in kernel.md, and log the attempts
 *	echo SLOT >append	the same from step 2 on, with the slot of a last value read earlier
 */
#include <linux/completion.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>

#define ATTEMPTS_MAX	10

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

/* The learner's position, and the slot of the last value that it has applied. */
static atomic64_t applied, applied_value;
static DECLARE_WAIT_QUEUE_HEAD(progress);

static int advance(u64 slot)
{
	atomic64_set_release(&applied, slot);
	wake_up(&progress);
	return 0;
}

static int apply(void *ctx, const struct paxos_learned *learned)
{
	if (learned->type == PAXOS_ENTRY_VALUE)
		atomic64_set(&applied_value, learned->slot);
	return advance(learned->slot);
}

/* There is no state, so an empty snapshot covers the trimmed slots. */
static int restore(void *ctx, u64 first)
{
	return advance(first - 1);
}

/* Steps 2 to 5 of the guide. */
static int append_after(struct paxos_group *group, u64 slot)
{
	struct paxos_proposal proposal = {
		.value = value,
		.length = strlen(value),
		.conditional = true,
	};
	int attempts = 0, err;

	do {
		if (!wait_event_timeout(progress, atomic64_read_acquire(&applied) >= slot, 10 * HZ))
			return -ETIMEDOUT;
		proposal.after = max_t(u64, slot, atomic64_read(&applied_value));
		err = paxos_propose_sync(group, &proposal, &slot);
	} while (++attempts < ATTEMPTS_MAX && err == -EBADSLT);
	pr_info("attempt %d after slot %llu: error %d\n", attempts, proposal.after, err);
	return err;
}

static int append(struct paxos_group *group, unsigned int known)
{
	static const struct paxos_learner_ops ops = { .value = apply, .trimmed = restore };
	static struct paxos_learner learner = { .ops = &ops };
	u64 slot = known;
	int err;

	atomic64_set(&applied, 0);
	atomic64_set(&applied_value, 0);
	err = paxos_learn_start(group, 1, &learner);
	if (!err && !known)
		err = paxos_last_value(group, 0, &slot);
	err = err ?: append_after(group, slot);
	paxos_learn_stop(&learner);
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
module_param_cb(append, &caller_ops, &(struct caller){ append }, 0200);

static void __exit rivals_exit(void)
{
	stop_flood();
}
module_exit(rivals_exit);

MODULE_DESCRIPTION("Competing callers of paxos.ko");
MODULE_LICENSE("GPL");
