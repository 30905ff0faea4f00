/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RELEASE_H
#define _PAXOS_RELEASE_H

#include <linux/paxos.h>
#include <linux/paxos_machine.h>

/* Pin group kv, follow it, and open a machine on group sm, until @owner is unloaded. */
int paxos_release_register(struct module *owner, const struct paxos_learner_ops *learner_ops,
			   const struct paxos_machine_ops *machine_ops);

#endif /* _PAXOS_RELEASE_H */
