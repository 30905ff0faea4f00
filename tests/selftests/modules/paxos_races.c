// SPDX-License-Identifier: GPL-2.0
/*
 * The kernel's share of the load in cluster/races.sh.  In each network namespace, one thread uses
 * the log of group "kv", and another a state machine on group "sm".  Both start over all the time,
 * and continue while their groups and namespaces end.  A timer proposes and submits from softirq.
 *
 * The parameters count the successes of each activity.
 */
#include <linux/delay.h>
#include <linux/kthread.h>
#include <linux/module.h>
#include <linux/paxos.h>
#include <linux/paxos_machine.h>
#include <linux/random.h>
#include <net/net_namespace.h>
#include <net/netns/generic.h>

#define TIMEOUT		(10 * HZ)
#define TICK_MS		400
#define IN_FLIGHT_MAX	8
#define STEPS		16	/* between two starts of a learner or a machine */
#define STATE_BYTES	40000	/* a checkpoint has two parts */

static int get_count(char *text, const struct kernel_param *param)
{
	return sprintf(text, "%d\n", atomic_read(param->arg));
}

static const struct kernel_param_ops count_ops = { .get = get_count };
static atomic_t proposals, barriers, values, updates, syncs, saves, restores;
module_param_cb(proposals, &count_ops, &proposals, 0444);
module_param_cb(barriers, &count_ops, &barriers, 0444);
module_param_cb(values, &count_ops, &values, 0444);
module_param_cb(updates, &count_ops, &updates, 0444);
module_param_cb(syncs, &count_ops, &syncs, 0444);
module_param_cb(saves, &count_ops, &saves, 0444);
module_param_cb(restores, &count_ops, &restores, 0444);

struct host {
	struct net *net;
	struct task_struct *log_user, *machine_user;
	struct timer_list timer;
	struct paxos_learner learner;
	struct paxos_machine __rcu *machine;
	u64 state;		/* plain, so that KCSAN reports callbacks that overlap */
};

static const u8 value[6000];
static atomic_t in_flight;
static unsigned int host_id;

static void proposed(void *ctx, int err, u64 slot)
{
	atomic_add(!err, &proposals);
	atomic_dec(&in_flight);
}

static void tick(struct timer_list *timer)
{
	struct host *host = container_of(timer, struct host, timer);
	struct paxos_group *group = paxos_group_get(host->net, "kv");
	struct paxos_proposal proposal = {
		.value = value, .length = get_random_u32() % 16 ? 16 : sizeof(value),
		.timeout = TIMEOUT, .owner = THIS_MODULE,
	};
	struct paxos_machine *machine;

	if (atomic_inc_return(&in_flight) > IN_FLIGHT_MAX || !group ||
	    paxos_propose_async(group, &proposal, GFP_ATOMIC, proposed, NULL))
		atomic_dec(&in_flight);
	paxos_group_put(group);
	rcu_read_lock();
	machine = rcu_dereference(host->machine);
	if (machine)
		paxos_machine_submit(machine, value, proposal.length);
	rcu_read_unlock();
	mod_timer(timer, jiffies + msecs_to_jiffies(TICK_MS));
}

static bool rest(void)
{
	msleep(2 * TICK_MS);
	return !kthread_should_stop();
}

static int on_value(void *ctx, const struct paxos_learned *learned)
{
	atomic_inc(&values);
	return 0;
}

static int on_trimmed(void *ctx, u64 first)
{
	return 0;
}

static void on_stopped(void *ctx, int err)
{
}

static int query(struct paxos_group *group)
{
	struct paxos_member_status members[PAXOS_NODES_MAX];
	struct paxos_log_identity identity;
	struct paxos_status status;
	u64 slot;

	paxos_group_members(group, members);
	paxos_group_identity(group, &identity);
	/* Some of these time out. */
	atomic_add(!paxos_barrier(group, get_random_u32() % 4 ? TIMEOUT : 1, &slot), &barriers);
	return paxos_group_status(group, &status);
}

static int use_log(void *data)
{
	static const struct paxos_learner_ops ops = {
		.value = on_value, .trimmed = on_trimmed, .stopped = on_stopped,
	};
	struct paxos_group *group;
	struct host *host = data;
	int i;

	host->learner.ops = &ops;
	while (rest()) {
		group = paxos_group_get(host->net, "kv");
		if (group && !paxos_learn_start(group, 1, &host->learner)) {
			for (i = 0; i < STEPS && !query(group) && rest(); i++)
				paxos_learn_resume(&host->learner);
			paxos_learn_stop(&host->learner);
		}
		paxos_group_put(group);
	}
	return 0;
}

static int apply(void *ctx, const struct paxos_update *update)
{
	*(u64 *)ctx += update->length;
	atomic_inc(&updates);
	return 0;
}

static int save(void *ctx, void *buffer, u64 slot)
{
	memset(buffer, 0, STATE_BYTES);
	memcpy(buffer, ctx, sizeof(u64));
	atomic_inc(&saves);
	return STATE_BYTES;
}

static int restore(void *ctx, const void *buffer, size_t length)
{
	memcpy(ctx, buffer, sizeof(u64));
	atomic_inc(&restores);
	return 0;
}

static int use_machine(void *data)
{
	static const struct paxos_machine_ops ops = {
		.name = KBUILD_MODNAME, .state_max = STATE_BYTES,
		.apply = apply, .save = save, .restore = restore,
	};
	struct paxos_machine_info info;
	struct paxos_machine *machine;
	struct host *host = data;
	int i;

	while (rest()) {
		host->state = 0;
		machine = paxos_machine_open(host->net, "sm", &ops, &host->state);
		if (IS_ERR(machine))
			continue;
		rcu_assign_pointer(host->machine, machine);
		for (i = 0; i < STEPS && rest(); i++) {
			atomic_add(!paxos_machine_sync(machine, TIMEOUT), &syncs);
			paxos_machine_info(machine, &info);
		}
		RCU_INIT_POINTER(host->machine, NULL);
		synchronize_rcu();
		paxos_machine_close(machine);
	}
	return 0;
}

static int __net_init host_init(struct net *net)
{
	struct host *host = net_generic(net, host_id);

	host->net = net;
	host->log_user = kthread_run(use_log, host, "races/log");
	if (IS_ERR(host->log_user))
		return PTR_ERR(host->log_user);
	host->machine_user = kthread_run(use_machine, host, "races/machine");
	if (IS_ERR(host->machine_user)) {
		kthread_stop(host->log_user);
		return PTR_ERR(host->machine_user);
	}
	timer_setup(&host->timer, tick, 0);
	mod_timer(&host->timer, jiffies);
	return 0;
}

static void __net_exit host_exit(struct net *net)
{
	struct host *host = net_generic(net, host_id);

	kthread_stop(host->log_user);
	kthread_stop(host->machine_user);
	timer_delete_sync(&host->timer);
}

static struct pernet_operations operations = {
	.init = host_init, .exit = host_exit, .id = &host_id, .size = sizeof(struct host),
};

module_driver(operations, register_pernet_subsys, unregister_pernet_subsys);

MODULE_DESCRIPTION("Concurrent users of paxos.ko, for KCSAN");
MODULE_LICENSE("GPL");
