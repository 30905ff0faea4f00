// SPDX-License-Identifier: GPL-2.0
/* Built into the kernel: opens a machine too early, and then at the level that kernel.md names. */
#define pr_fmt(fmt) "built-in caller: " fmt

#include <linux/init.h>
#include <linux/paxos.h>
#include <linux/paxos_machine.h>
#include <net/net_namespace.h>

static int on_apply(void *ctx, const struct paxos_update *update)
{
	pr_info("applied %.*s\n", (int)update->length, (const char *)update->value);
	return 0;
}

static int on_save(void *ctx, void *buffer, u64 slot)
{
	return 0;
}

static int on_restore(void *ctx, const void *buffer, size_t length)
{
	return 0;
}

static const struct paxos_machine_ops ops = {
	.name = "built-in", .state_max = 1,
	.apply = on_apply, .save = on_save, .restore = on_restore,
};

static int __init too_early(void)
{
	struct paxos_machine *machine = paxos_machine_open(&init_net, "sm", &ops, NULL);

	if (machine == ERR_PTR(-ENODEV) && !paxos_group_get(&init_net, "sm"))
		pr_info("an early call is refused\n");
	return 0;
}
subsys_initcall(too_early);

static int __init in_time(void)
{
	struct paxos_machine *machine = paxos_machine_open(&init_net, "sm", &ops, NULL);

	return PTR_ERR_OR_ZERO(machine) ?: paxos_machine_submit(machine, "hello", 5);
}
late_initcall(in_time);
