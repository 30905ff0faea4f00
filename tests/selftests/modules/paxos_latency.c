// SPDX-License-Identifier: GPL-2.0
/*
 * Measures how long a value takes from its submission to a callback, on the group "kv".
 *
 *	insmod paxos_latency.ko [learner=1] [count=N] [pause_us=N] [burn_us=N]
 *
 * The values are submitted one at a time, in the context of insmod.  The results are in the
 * parameters worst_us, raised and highest.
 */
#include <linux/completion.h>
#include <linux/delay.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>
#include <linux/paxos_machine.h>

static bool learner;
module_param(learner, bool, 0444);
MODULE_PARM_DESC(learner, "use a learner instead of a state machine");

static uint count = 50;
module_param(count, uint, 0444);

static uint pause_us = 1000;
module_param(pause_us, uint, 0444);
MODULE_PARM_DESC(pause_us, "before each value");

static uint burn_us;
module_param(burn_us, uint, 0444);
MODULE_PARM_DESC(burn_us, "CPU time that each callback uses, at most 5000");

static uint worst_us;
module_param(worst_us, uint, 0444);
MODULE_PARM_DESC(worst_us, "result: the longest latency");

static uint raised;
module_param(raised, uint, 0444);
MODULE_PARM_DESC(raised, "result: callbacks that ran at a negative nice value");

static uint highest;
module_param(highest, uint, 0444);
MODULE_PARM_DESC(highest, "result: callbacks that ran at nice -20, above the engines");

static DECLARE_COMPLETION(called);
static u64 awaited;

/* The log may also hold the values of earlier runs. */
static int receive(const void *value, size_t length)
{
	u64 expected = READ_ONCE(awaited);

	if (length != sizeof(expected) || memcmp(value, &expected, length))
		return 0;
	raised += task_nice(current) < 0;
	highest += task_nice(current) == MIN_NICE;
	udelay(burn_us);
	complete(&called);
	return 0;
}

static int learn(void *ctx, const struct paxos_learned *learned)
{
	return receive(learned->value, learned->length);
}

static int apply(void *ctx, const struct paxos_update *update)
{
	return receive(update->value, update->length);
}

static int save(void *ctx, void *buffer, u64 slot)
{
	return 0;
}

static int restore(void *ctx, const void *buffer, size_t length)
{
	return 0;
}

/* The first value waits for the startup, and is not measured. */
static int measure(struct paxos_group *group, struct paxos_machine *machine)
{
	uint i;

	for (i = 0; i <= count; i++) {
		u64 began, slot;
		int err;

		usleep_range(pause_us, pause_us + 1);
		began = ktime_get_ns();
		WRITE_ONCE(awaited, began);
		err = group ? paxos_propose(group, &began, sizeof(began), 10 * HZ, &slot) :
			      paxos_machine_submit(machine, &began, sizeof(began));
		if (err || !wait_for_completion_timeout(&called, 10 * HZ))
			return err ?: -ETIMEDOUT;
		if (i)
			worst_us = max_t(u64, worst_us, (ktime_get_ns() - began) / NSEC_PER_USEC);
	}
	return 0;
}

static int measure_learner(struct net *net)
{
	static const struct paxos_learner_ops ops = { .value = learn };
	static struct paxos_learner follower = { .ops = &ops };
	struct paxos_group *group = paxos_group_get(net, "kv");
	int err;

	if (!group)
		return -ENOENT;
	err = paxos_learn_start(group, 1, &follower) ?: measure(group, NULL);
	paxos_learn_stop(&follower);
	paxos_group_put(group);
	return err;
}

static int measure_machine(struct net *net)
{
	static const struct paxos_machine_ops ops = {
		.name = "latency", .state_max = 1, .apply = apply, .save = save, .restore = restore,
	};
	struct paxos_machine *machine = paxos_machine_open(net, "kv", &ops, NULL);
	int err;

	if (IS_ERR(machine))
		return PTR_ERR(machine);
	err = paxos_machine_sync(machine, 10 * HZ) ?: measure(NULL, machine);
	paxos_machine_close(machine);
	return err;
}

static int __init latency_init(void)
{
	return (learner ? measure_learner : measure_machine)(current->nsproxy->net_ns);
}

static void __exit latency_exit(void)
{
}

module_init(latency_init);
module_exit(latency_exit);
MODULE_DESCRIPTION("Latency of callbacks, for the tests of paxos.ko");
MODULE_LICENSE("GPL");
