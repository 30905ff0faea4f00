/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The load generator of paxos_table.c.  Reading /proc/net/paxos_table shows the table.  Writing
 * "WRITER COUNT PER_TICK BYTES" starts updates, and "sync MS" is a linearizable read.  A writer's
 * number must not be used again after the module was reloaded.
 *
 * "slow MS" makes each apply() sleep.  "reload EXTRA" stands for loading another version on one
 * host, and must not overlap another access to the file.
 */
#include <linux/jhash.h>
#include <linux/proc_fs.h>
#include <linux/seq_file_net.h>

#ifndef HAVE_HRTIMER_SETUP
static void hrtimer_setup(struct hrtimer *timer, enum hrtimer_restart (*function)(struct hrtimer *),
			  clockid_t clock, enum hrtimer_mode mode)
{
	hrtimer_init(timer, clock, mode);
	timer->function = function;
}
#endif

struct load {
	struct table table;
	struct hrtimer timer;
	uint left, per_tick, bytes;
	u64 submitted, refused;
	int error;
	struct update update;
	u8 padding[PAXOS_UPDATE_MAX];
};

static unsigned int load_id;

static enum hrtimer_restart tick(struct hrtimer *timer)
{
	struct load *load = container_of(timer, struct load, timer);
	uint i;

	for (i = 0; i < load->per_tick && load->left; i++, load->left--, load->submitted++) {
		load->update.serial = load->submitted + 1;
		load->update.key = jhash_1word(load->submitted, load->update.writer);
		load->error = paxos_machine_submit(load->table.machine, &load->update, load->bytes);
		load->refused += !!load->error;
		if (load->error)
			break;
	}
	hrtimer_forward_now(timer, ms_to_ktime(10));
	return load->left ? HRTIMER_RESTART : HRTIMER_NORESTART;
}

static int show(struct seq_file *file, void *unused)
{
	struct load *load = net_generic(seq_file_single_net(file), load_id);
	const struct state *state = load->table.state;
	struct paxos_machine_info info;
	uint i;

	if (IS_ERR(load->table.machine))
		return PTR_ERR(load->table.machine);
	paxos_machine_info(load->table.machine, &info);
	seq_printf(file, "ready=%d error=%d slot=%llu limit=%u faults=%llu",
		   info.phase == PAXOS_MACHINE_READY, info.error, info.slot, info.state_limit,
		   state->faults);
	seq_printf(file, " acknowledged=%llu pending=%llu refused=%llu refusal=%d",
		   info.acknowledged, load->left + load->submitted - info.acknowledged,
		   load->refused, load->error);
	seq_printf(file, " lapses=%u", READ_ONCE(load->table.lapses));
	for (i = 0; i < ARRAY_SIZE(state->serial); i++)
		if (state->serial[i])
			seq_printf(file, " w%u=%llu", i, state->serial[i]);
	/* This is slow for a large table, and means nothing while the table changes. */
	seq_printf(file, " sum=%08x\n",
		   load->left ? 0 : jhash2((const u32 *)state, STATE_BYTES / sizeof(u32), 0));
	return 0;
}

static int reload(struct load *load, struct net *net, uint extra)
{
	struct table *table = &load->table;

	paxos_machine_close(table->machine);
	*table = (struct table) { .state = memset(table->state, 0, STATE_BYTES), .extra = extra };
	load->left = 0;
	load->submitted = 0;
	return machine_open(table, net);
}

static int control(struct file *file, char *text, size_t length)
{
	struct load *load = net_generic(seq_file_single_net(file->private_data), load_id);
	uint ms, extra;

	if (IS_ERR(load->table.machine))
		return PTR_ERR(load->table.machine);
	if (sscanf(text, "slow %u", &ms) == 1) {
		WRITE_ONCE(load->table.apply_ms, ms);
		return 0;
	}
	if (sscanf(text, "sync %u", &ms) == 1)
		return paxos_machine_sync(load->table.machine, msecs_to_jiffies(ms));
	hrtimer_cancel(&load->timer);
	if (sscanf(text, "reload %u", &extra) == 1)
		return reload(load, seq_file_single_net(file->private_data), extra);
	if (sscanf(text, "%hhu %u %u %u", &load->update.writer, &load->left, &load->per_tick,
		   &load->bytes) != 4 || load->bytes < sizeof(load->update))
		return -EINVAL;
	hrtimer_start(&load->timer, 0, HRTIMER_MODE_REL_SOFT);
	return 0;
}

static int __net_init load_init(struct net *net)
{
	struct load *load = net_generic(net, load_id);
	int err = table_open(&load->table, net);

	hrtimer_setup(&load->timer, tick, CLOCK_MONOTONIC, HRTIMER_MODE_REL_SOFT);
	if (err || proc_create_net_single_write("paxos_table", 0600, net->proc_net, show, control,
						NULL))
		return err;
	table_close(&load->table);
	return -ENOMEM;
}

static void __net_exit load_exit(struct net *net)
{
	struct load *load = net_generic(net, load_id);

	remove_proc_entry("paxos_table", net->proc_net);
	hrtimer_cancel(&load->timer);
	table_close(&load->table);
}

static struct pernet_operations operations = {
	.init = load_init, .exit = load_exit, .id = &load_id, .size = sizeof(struct load),
};

module_driver(operations, register_pernet_subsys, unregister_pernet_subsys);
