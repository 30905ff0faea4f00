// SPDX-License-Identifier: GPL-2.0
/*
 * A replicated table on the group "kv" of each namespace.  table_load.h updates it from softirq.
 * Each writer numbers its updates, so the table notices one that is lost, repeated or out of order.
 */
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
};

#define STATE_BYTES (sizeof(struct state) + keys * sizeof(u64))

static int apply(void *ctx, const struct paxos_update *from)
{
	const struct update *update = from->value;
	struct state *state = ctx;

	state->faults += update->serial != ++state->serial[update->writer];
	state->value[update->key % keys] = state->value[update->key % keys] * 31 + update->serial;
	return 0;
}

static int save(void *ctx, void *buffer, u64 slot)
{
	memcpy(buffer, ctx, STATE_BYTES);
	return STATE_BYTES;
}

static int restore(void *ctx, const void *buffer, size_t length)
{
	if (length != STATE_BYTES)
		return -EINVAL;
	memcpy(ctx, buffer, length);
	return 0;
}

static int table_open(struct table *table, struct net *net)
{
	struct paxos_machine_ops ops = {
		.name = "table", .state_max = STATE_BYTES,
		.apply = apply, .save = save, .restore = restore,
	};

	table->state = vzalloc(STATE_BYTES);
	if (!table->state)
		return -ENOMEM;
	table->machine = paxos_machine_open(net, "kv", &ops, table->state);
	if (IS_ERR(table->machine))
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
