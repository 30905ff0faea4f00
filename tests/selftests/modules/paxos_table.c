// SPDX-License-Identifier: GPL-2.0
/*
 * A replicated table on the group "kv" of each namespace.  table_load.h updates it from softirq.
 * Each writer numbers its updates, so the table notices one that is lost, repeated or out of order.
 */
#include <linux/delay.h>
#include <linux/module.h>
#include <linux/paxos_machine.h>
#include <linux/vmalloc.h>
#include <net/net_namespace.h>
#include <net/netns/generic.h>

static uint keys = 16384;
module_param(keys, uint, 0444);

struct update {
	u64 serial;
	u32 key;
	u8 writer;
} __packed;

struct state {
	u64 faults, serial[256], value[];
};

struct table {
	struct paxos_machine *machine;
	struct state *state;
	uint extra;		/* bytes that this version's format adds to a saved state */
	uint apply_ms;
	uint lapses;		/* how often the machine has ceased to be ready */
	uint changes;		/* calls of changed() */
	bool ready;
};

#define STATE_BYTES (sizeof(struct state) + keys * sizeof(u64))
#define SPARE_BYTES 8u		/* a format can add these without a larger state_max */

static int apply(void *ctx, const struct paxos_update *from)
{
	const struct update *update = from->value;
	const struct table *table = ctx;
	struct state *state = table->state;
	uint ms = READ_ONCE(table->apply_ms);

	if (ms)
		msleep(ms);
	state->faults += update->serial != ++state->serial[update->writer];
	state->value[update->key % keys] = state->value[update->key % keys] * 31 + update->serial;
	return 0;
}

static int save(void *ctx, void *buffer, u64 slot)
{
	const struct table *table = ctx;

	memcpy(buffer, table->state, STATE_BYTES);
	return STATE_BYTES + table->extra;
}

static int restore(void *ctx, const void *buffer, size_t length)
{
	const struct table *table = ctx;

	if (length != STATE_BYTES && length != STATE_BYTES + table->extra)
		return -EINVAL;
	memcpy(table->state, buffer, STATE_BYTES);
	return 0;
}

static void changed(void *ctx, const struct paxos_machine_info *info)
{
	bool ready = info->phase == PAXOS_MACHINE_READY;
	struct table *table = ctx;

	WRITE_ONCE(table->lapses, table->lapses + (table->ready && !ready));
	WRITE_ONCE(table->changes, table->changes + 1);
	table->ready = ready;
}

static int machine_open(struct table *table, struct net *net)
{
	struct paxos_machine_ops ops = {
		.name = "table", .state_max = STATE_BYTES + max(table->extra, SPARE_BYTES),
		.apply = apply, .save = save, .restore = restore, .changed = changed,
	};

	table->machine = paxos_machine_open(net, "kv", &ops, table);
	return PTR_ERR_OR_ZERO(table->machine);
}

static int table_open(struct table *table, struct net *net)
{
	table->state = vzalloc(STATE_BYTES);
	if (!table->state)
		return -ENOMEM;
	if (machine_open(table, net))
		vfree(table->state);
	return PTR_ERR_OR_ZERO(table->machine);
}

static void table_close(struct table *table)
{
	paxos_machine_close(table->machine);
	vfree(table->state);
}

#include "table_load.h"

MODULE_DESCRIPTION("Replicated table, for the tests of paxos.ko");
MODULE_LICENSE("GPL");
