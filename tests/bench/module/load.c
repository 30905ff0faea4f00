// SPDX-License-Identifier: GPL-2.0
/*
 * Load on group kv by the exported API: so many proposals under way, of so many bytes, for
 * so many milliseconds; 0 under way: a thread that waits in paxos_propose().
 *
 *	echo 64 64 200 >/sys/module/paxos_bench/parameters/load
 *	cat /sys/module/paxos_bench/parameters/load
 *
 * The parameter "barriers" takes a number of barriers, and how many of them begin in a second.
 */
#include <linux/completion.h>
#include <linux/delay.h>
#include <linux/ktime.h>
#include <linux/mm.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>
#include <linux/random.h>
#include <linux/sched.h>
#include <linux/spinlock.h>

#include "spread.h"

#define CLIENTS_MAX 1024
#define COMMITS_MAX 1000000

struct load {
	struct paxos_group *group;
	struct spread spread;
	spinlock_t lock;	/* of the spread and all below */
	u64 number, until, last;
	unsigned int under_way;
	int err;
	struct completion idle;
};

struct client {
	struct load *load;
	u64 began;
	size_t size;
	u64 *value;
};

static void answered(void *ctx, int err, u64 slot);

static int propose(struct client *client)
{
	struct paxos_proposal proposal = { .value = client->value, .length = client->size,
					   .owner = THIS_MODULE };

	*client->value = client->load->number++;
	client->began = ktime_get_ns();
	return paxos_propose_async(client->load->group, &proposal, GFP_KERNEL, answered, client);
}

/* True as long as there is time. */
static bool count(struct load *load, u64 began, int err)
{
	u64 now = ktime_get_ns();

	if (err)
		load->err = err;
	else if (now < load->until)
		spread_add(&load->spread, now - began);
	if (!err && now < load->until)
		load->last = now;
	return !err && now < load->until;
}

static void leave(struct load *load)
{
	spin_lock(&load->lock);
	if (!--load->under_way)
		complete(&load->idle);
	spin_unlock(&load->lock);
}

static void answered(void *ctx, int err, u64 slot)
{
	struct client *client = ctx;
	bool more;

	spin_lock(&client->load->lock);
	more = count(client->load, client->began, err);
	spin_unlock(&client->load->lock);
	if (!more || propose(client))
		leave(client->load);
}

static int run_clients(struct load *load, unsigned int clients, size_t size)
{
	struct client *all = kvcalloc(clients, sizeof(*all), GFP_KERNEL);
	int nice = task_nice(current);
	unsigned int i;

	if (!all)
		return -ENOMEM;
	load->under_way = clients;
	/* The first client alone keeps the engines busy, and they would starve this thread. */
	sched_set_fifo_low(current);
	for (i = 0; i < clients; i++) {
		all[i] = (struct client){ .load = load, .size = size,
					  .value = kvzalloc(size, GFP_KERNEL) };
		if (!all[i].value || propose(&all[i]))
			leave(load);
	}
	sched_set_normal(current, nice);
	wait_for_completion(&load->idle);
	for (i = 0; i < clients; i++)
		kvfree(all[i].value);
	kvfree(all);
	return load->err;
}

static int run_thread(struct load *load, size_t size)
{
	u64 *value = kvzalloc(size, GFP_KERNEL), began, slot;
	int err;

	if (!value)
		return -ENOMEM;
	do {
		*value = load->number++;
		began = ktime_get_ns();
		err = paxos_propose(load->group, value, size, 0, &slot);
	} while (count(load, began, err));
	kvfree(value);
	return load->err;
}

static char load_json[256];

static int run_load(const char *text, const struct kernel_param *param)
{
	struct load load = { .lock = __SPIN_LOCK_UNLOCKED(load.lock) };
	unsigned int clients, size, ms;
	u64 start;
	int err;

	if (sscanf(text, "%u %u %u", &clients, &size, &ms) != 3 || clients > CLIENTS_MAX ||
	    size < sizeof(u64) || size > PAXOS_VALUE_MAX)
		return -EINVAL;
	err = spread_init(&load.spread, COMMITS_MAX);
	if (err)
		return err;
	load.group = paxos_group_get(current->nsproxy->net_ns, "kv");
	if (!load.group) {
		spread_free(&load.spread);
		return -ENOENT;
	}
	init_completion(&load.idle);
	start = ktime_get_ns();
	load.until = start + ms * NSEC_PER_MSEC;
	err = clients ? run_clients(&load, clients, size) : run_thread(&load, size);
	if (!err)
		err = spread_json(&load.spread, load.last - start, load_json, sizeof(load_json));
	paxos_group_put(load.group);
	spread_free(&load.spread);
	return err;
}

/* The pauses are random, so that the barriers meet all phases of other callers' writes. */
static int time_barriers(struct paxos_group *group, struct spread *spread, unsigned int rate)
{
	u64 start = ktime_get_ns(), began, slot;
	int err;

	while (spread->count < spread->max) {
		fsleep(get_random_u32() % (2 * USEC_PER_SEC / rate));
		began = ktime_get_ns();
		err = paxos_barrier(group, 0, &slot);
		if (err)
			return err;
		spread_add(spread, ktime_get_ns() - began);
	}
	return spread_json(spread, ktime_get_ns() - start, load_json, sizeof(load_json));
}

static int run_barriers(const char *text, const struct kernel_param *param)
{
	struct paxos_group *group;
	unsigned int count, rate;
	struct spread spread;
	int err;

	if (sscanf(text, "%u %u", &count, &rate) != 2 || !rate || rate > USEC_PER_SEC)
		return -EINVAL;
	group = paxos_group_get(current->nsproxy->net_ns, "kv");
	if (!group)
		return -ENOENT;
	err = spread_init(&spread, count) ?: time_barriers(group, &spread, rate);
	spread_free(&spread);
	paxos_group_put(group);
	return err;
}

static int tell_load(char *buffer, const struct kernel_param *param)
{
	return sysfs_emit(buffer, "%s\n", load_json);
}

static const struct kernel_param_ops load_ops = { .set = run_load, .get = tell_load };
module_param_cb(load, &load_ops, NULL, 0600);

static const struct kernel_param_ops barriers_ops = { .set = run_barriers, .get = tell_load };
module_param_cb(barriers, &barriers_ops, NULL, 0600);
