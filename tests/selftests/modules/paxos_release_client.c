// SPDX-License-Identifier: GPL-2.0
/* A client of the library in paxos_release.c.  Without "register", it only comes and goes. */
#include <linux/module.h>

#include "paxos_release.h"

static bool registers;
module_param_named(register, registers, bool, 0444);

static int on_value(void *ctx, const struct paxos_learned *learned)
{
	return 0;
}

static int on_apply(void *ctx, const struct paxos_update *update)
{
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

static const struct paxos_learner_ops learner_ops = { .value = on_value };

/* Group sm also serves paxos_unload.c, so the name is the same. */
static const struct paxos_machine_ops machine_ops = {
	.name = "paxos_unload", .state_max = 1,
	.apply = on_apply, .save = on_save, .restore = on_restore,
};

static int __init client_init(void)
{
	return registers ? paxos_release_register(THIS_MODULE, &learner_ops, &machine_ops) : 0;
}
module_init(client_init);

static void __exit client_exit(void)
{
}
module_exit(client_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("A module whose callbacks a library passes to paxos.ko");
