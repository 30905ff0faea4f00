// SPDX-License-Identifier: GPL-2.0
/*
 * The exported symbols.
 *
 * A symbol's version covers every structure that its arguments lead to, if the exporting file sees
 * the definition.  Through struct module and struct net, those are hundreds of the kernel's own.
 * Any further header here can therefore force other modules to be rebuilt, and a private one must
 * never be included.
 */
#include <linux/export.h>
#include <linux/module.h>
#include <net/net_namespace.h>

#include "../include/linux/paxos.h"
#include "../include/linux/paxos_machine.h"

EXPORT_SYMBOL_GPL(paxos_group_get);
EXPORT_SYMBOL_GPL(paxos_group_put);
EXPORT_SYMBOL_GPL(paxos_group_pin);
EXPORT_SYMBOL_GPL(paxos_group_unpin);
EXPORT_SYMBOL_GPL(paxos_group_status);
EXPORT_SYMBOL_GPL(paxos_group_members);
EXPORT_SYMBOL_GPL(paxos_group_reaches);
EXPORT_SYMBOL_GPL(paxos_group_permits);
EXPORT_SYMBOL_GPL(paxos_group_identity);
EXPORT_SYMBOL_GPL(paxos_propose_async);
EXPORT_SYMBOL_GPL(paxos_barrier_async);
EXPORT_SYMBOL_GPL(paxos_cancel);
EXPORT_SYMBOL_GPL(paxos_propose);
EXPORT_SYMBOL_GPL(paxos_propose_sync);
EXPORT_SYMBOL_GPL(paxos_barrier);
EXPORT_SYMBOL_GPL(paxos_last_value);
EXPORT_SYMBOL_GPL(paxos_trim);
EXPORT_SYMBOL_GPL(paxos_snapshot_installed);
EXPORT_SYMBOL_GPL(paxos_claim_set);
EXPORT_SYMBOL_GPL(paxos_claim_del);
EXPORT_SYMBOL_GPL(paxos_learn_start);
EXPORT_SYMBOL_GPL(paxos_learn_resume);
EXPORT_SYMBOL_GPL(paxos_learn_stop);
EXPORT_SYMBOL_GPL(paxos_machine_open);
EXPORT_SYMBOL_GPL(paxos_machine_submit);
EXPORT_SYMBOL_GPL(paxos_machine_sync);
EXPORT_SYMBOL_GPL(paxos_machine_info);
EXPORT_SYMBOL_GPL(paxos_machine_close);
