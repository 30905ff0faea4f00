/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The load generator of paxos_table.c.  Reading /proc/net/paxos_table shows the table.  Writing
 * "WRITER COUNT PER_TICK BYTES" starts updates, and "sync MS" is a linearizable read.  A writer's
 * number must not be used again after the module was reloaded.
 *
 * "slow MS" makes each apply() sleep.  "reload EXTRA" stands for loading another version on one
 * host, and must not overlap another access to the file.  "ping COUNT" continues the last writer
 * with updates that each wait for the one before and for a read.  "open" checks the errors of
 * paxos_machine_open().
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

static int submit_next(struct load *load)
{
	load->update.serial = load->submitted + 1;
	load->update.key = jhash_1word(load->submitted, load->update.writer);
	return paxos_machine_submit(load->table.machine, &load->update, load->bytes);
}

static enum hrtimer_restart tick(struct hrtimer *timer)
{
	struct load *load = container_of(timer, struct load, timer);
	uint i;

	for (i = 0; i < load->per_tick && load->left; i++, load->left--, load->submitted++) {
		load->error = submit_next(load);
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
	seq_printf(file, " lapses=%u changes=%u", READ_ONCE(load->table.lapses),
		   READ_ONCE(load->table.changes));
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

/* Each update is polled for, because paxos_machine_sync() would wake the machine. */
static int ping(struct load *load, uint count)
{
	unsigned long end = jiffies + 60 * HZ;
	struct paxos_machine_info info;
	int err = 0;

	while (count-- && !err) {
		err = submit_next(load);
		load->submitted += !err;
		do {
			usleep_range(500, 600);
			paxos_machine_info(load->table.machine, &info);
		} while (info.acknowledged < load->submitted && time_before(jiffies, end));
		err = err ?: paxos_machine_sync(load->table.machine, 0);
	}
	return err;
}

static int parse_nothing(const void *value, size_t length, u64 *slot)
{
	return -EINVAL;
}

static int try_open(struct net *net, const char *group, const struct paxos_machine_ops *ops)
{
	struct paxos_machine *machine = paxos_machine_open(net, group, ops, NULL);

	paxos_machine_close(machine);
	return PTR_ERR_OR_ZERO(machine);
}

/* Group "kv" has a machine, and group "other" does not exist. */
static bool open_checks_arguments(struct net *net)
{
	static const struct {
		int result;
		struct paxos_machine_ops ops;
	} cases[] = {
		{ -EINVAL, { NULL, 1, apply, save, restore } },
		{ -EINVAL, { "t", 0, apply, save, restore } },
		{ -EINVAL, { "t", 1, NULL, save, restore } },
		{ -EINVAL, { "t", 1, apply, NULL, restore } },
		{ -EINVAL, { "t", 1, apply, save, NULL } },
		{ -EFBIG, { "t", PAXOS_STATE_BYTES_MAX + 1, apply, save, restore } },
		{ -EFBIG, { "t", 32733, apply, save, restore, NULL, parse_nothing } },
		{ -EBUSY, { "t", 32732, apply, save, restore, NULL, parse_nothing } },
	};
	static const struct paxos_machine_ops valid = { "t", 1, apply, save, restore };
	uint i;

	for (i = 0; i < ARRAY_SIZE(cases); i++)
		if (try_open(net, "kv", &cases[i].ops) != cases[i].result)
			return false;
	return try_open(NULL, "kv", &valid) == -EINVAL && try_open(net, NULL, &valid) == -EINVAL &&
	       try_open(net, "k/v", &valid) == -EINVAL && !try_open(net, "other", &valid);
}

static int control(struct file *file, char *text, size_t length)
{
	struct load *load = net_generic(seq_file_single_net(file->private_data), load_id);
	uint ms, extra, count;

	if (IS_ERR(load->table.machine))
		return PTR_ERR(load->table.machine);
	if (sscanf(text, "slow %u", &ms) == 1) {
		WRITE_ONCE(load->table.apply_ms, ms);
		return 0;
	}
	if (sscanf(text, "sync %u", &ms) == 1)
		return paxos_machine_sync(load->table.machine, msecs_to_jiffies(ms));
	if (!strncmp(text, "open", 4))
		return open_checks_arguments(seq_file_single_net(file->private_data)) ? 0 : -EPROTO;
	hrtimer_cancel(&load->timer);
	if (sscanf(text, "ping %u", &count) == 1)
		return ping(load, count);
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
