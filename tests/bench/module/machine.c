// SPDX-License-Identifier: GPL-2.0
/*
 * Load on group kv through a state machine.  The first command opens a machine in the caller's
 * network namespace, and the last one closes all machines:
 *
 *	echo 1 >/sys/module/paxos_bench/parameters/machine
 *	echo apply 64 200 >/sys/module/paxos_bench/parameters/updates
 *	cat /sys/module/paxos_bench/parameters/updates
 *	echo 0 >/sys/module/paxos_bench/parameters/machine
 *
 * The numbers are the updates in flight and the milliseconds.  With "apply", each applied update
 * submits the next one.  A thread can instead wait for a single update: with "thread" until apply()
 * wakes it, and with "sync" in paxos_machine_sync().
 *
 * With "learner" instead of 1, the same load makes raw proposals, and a learner applies them.
 */
#include <linux/completion.h>
#include <linux/ktime.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>
#include <linux/paxos_machine.h>
#include <linux/sched.h>
#include <linux/workqueue.h>

#include "spread.h"

#define REPLICAS_MAX 3
#define UPDATES_MAX 1000000
#define TIMEOUT (10 * HZ)

struct update {
	u64 began;
	u8 padding[56];
};

static struct replica {
	struct net *net;
	struct paxos_machine *machine;
	struct paxos_group *group;	/* with @learner, instead of @machine */
	struct paxos_learner learner;
	u64 applied;		/* the replicated state */
} replicas[REPLICAS_MAX];

/* Only one machine's callbacks use this while it has updates in flight. */
static struct {
	struct spread spread;
	struct completion applied;
	u64 until, last;
	bool chained;
	int err;
} load = { .applied = COMPLETION_INITIALIZER(load.applied) };

static void fail(int err)
{
	load.err = err;
	complete_all(&load.applied);
}

static void answered(void *ctx, int err, u64 slot)
{
	if (err)
		fail(err);
}

static int submit(struct replica *replica)
{
	struct update update = { .began = ktime_get_ns() };

	if (replica->group) {
		struct paxos_proposal proposal = {
			.value = &update, .length = sizeof(update), .owner = THIS_MODULE,
		};

		return paxos_propose_async(replica->group, &proposal, GFP_KERNEL, answered, NULL);
	}
	return paxos_machine_submit(replica->machine, &update, sizeof(update));
}

static int apply(void *ctx, const struct paxos_update *from)
{
	struct replica *replica = ctx;
	u64 began, now;

	replica->applied++;
	if (!from->local)
		return 0;
	now = ktime_get_ns();
	memcpy(&began, from->value, sizeof(began));
	if (now < load.until) {
		spread_add(&load.spread, now - began);
		load.last = now;
	}
	if (load.chained && now < load.until)
		load.err = load.err ?: submit(replica);
	else
		complete(&load.applied);
	return 0;
}

static int save(void *ctx, void *buffer, u64 slot)
{
	memcpy(buffer, &((struct replica *)ctx)->applied, sizeof(u64));
	return sizeof(u64);
}

static int restore(void *ctx, const void *buffer, size_t length)
{
	memcpy(&((struct replica *)ctx)->applied, buffer, sizeof(u64));
	return 0;
}

static const struct paxos_machine_ops ops = {
	.name = "bench", .state_max = sizeof(u64), .apply = apply, .save = save, .restore = restore,
};

static int learned(void *ctx, const struct paxos_learned *entry)
{
	struct paxos_update update = { .value = entry->value, .local = true };

	return entry->length == sizeof(struct update) ? apply(ctx, &update) : 0;
}

static int trimmed(void *ctx, u64 first)
{
	return -ENODATA;
}

static void stopped(void *ctx, int err)
{
	fail(err);
}

static const struct paxos_learner_ops learner_ops = {
	.value = learned, .trimmed = trimmed, .stopped = stopped,
};

/* The log must have no values yet. */
static int start_learner(struct replica *replica, struct net *net)
{
	struct paxos_group *group = paxos_group_get(net, "kv");
	int err;

	replica->learner = (struct paxos_learner) { .ops = &learner_ops, .ctx = replica };
	err = group ? paxos_learn_start(group, 1, &replica->learner) : -ENOENT;
	if (!err)
		replica->group = group;
	/* The learner has its own reference. */
	paxos_group_put(group);
	return err;
}

static int open_machine(struct replica *replica, struct net *net)
{
	replica->machine = paxos_machine_open(net, "kv", &ops, replica);
	return PTR_ERR_OR_ZERO(replica->machine);
}

static struct replica *find_replica(struct net *net)
{
	int i;

	for (i = 0; i < REPLICAS_MAX; i++)
		if (replicas[i].net == net)
			return &replicas[i];
	return NULL;
}

static int set_machine(const char *text, const struct kernel_param *param)
{
	struct net *net = current->nsproxy->net_ns;
	struct replica *replica = find_replica(NULL);
	int err;

	if (sysfs_streq(text, "0")) {
		for (replica = replicas; replica < replicas + REPLICAS_MAX; replica++) {
			if (!replica->net)
				continue;
			if (replica->group)
				paxos_learn_stop(&replica->learner);
			paxos_machine_close(replica->machine);
			*replica = (struct replica) {};
			module_put(THIS_MODULE);
		}
		return 0;
	}
	if (!replica)
		return -ENOSPC;
	err = (sysfs_streq(text, "learner") ? start_learner : open_machine)(replica, net);
	if (err)
		return err;
	replica->net = net;
	__module_get(THIS_MODULE);
	return replica->group ? 0 : paxos_machine_sync(replica->machine, TIMEOUT);
}

static void time_out(struct work_struct *work)
{
	fail(-ETIMEDOUT);
}

/* One timer serves the whole load, because paxos_propose() arms none for a wait either. */
static DECLARE_DELAYED_WORK(deadline, time_out);

static int wait_applied(void)
{
	return wait_for_completion_killable(&load.applied) ?: load.err;
}

static int run_chains(struct replica *replica, unsigned int depth)
{
	unsigned int i;
	int err = 0;

	for (i = 0; !err && i < depth; i++)
		err = submit(replica);
	for (i = 0; !err && i < depth; i++)
		err = wait_applied();
	return load.err ?: err;
}

static int run_thread(struct replica *replica, bool sync)
{
	int err = 0;

	while (!err && ktime_get_ns() < load.until)
		err = submit(replica) ?:
		      sync ? paxos_machine_sync(replica->machine, TIMEOUT) : wait_applied();
	return err;
}

static char updates_json[256];

/* One at a time: the module's parameters have a lock. */
static int run_updates(const char *text, const struct kernel_param *param)
{
	struct replica *replica = find_replica(current->nsproxy->net_ns);
	unsigned int depth, ms;
	char way[8];
	u64 start;
	int err;

	if (!replica || sscanf(text, "%7s %u %u", way, &depth, &ms) != 3 ||
	    (replica->group && !strcmp(way, "sync")))
		return -EINVAL;
	err = spread_init(&load.spread, UPDATES_MAX);
	if (err)
		return err;
	reinit_completion(&load.applied);
	load.chained = !strcmp(way, "apply");
	load.err = 0;
	schedule_delayed_work(&deadline, msecs_to_jiffies(ms) + TIMEOUT);
	start = ktime_get_ns();
	load.until = start + ms * NSEC_PER_MSEC;
	err = load.chained ? run_chains(replica, depth) : run_thread(replica, !strcmp(way, "sync"));
	cancel_delayed_work_sync(&deadline);
	/* After an error, updates may still be in flight. */
	if (err)
		set_machine("0", NULL);
	else
		err = spread_json(&load.spread, load.last - start, updates_json,
				  sizeof(updates_json));
	spread_free(&load.spread);
	return err;
}

static int show_updates(char *buffer, const struct kernel_param *param)
{
	return sysfs_emit(buffer, "%s\n", updates_json);
}

static const struct kernel_param_ops machine_ops = { .set = set_machine };
static const struct kernel_param_ops updates_ops = { .set = run_updates, .get = show_updates };
module_param_cb(machine, &machine_ops, NULL, 0200);
module_param_cb(updates, &updates_ops, NULL, 0600);
