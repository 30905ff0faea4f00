/* SPDX-License-Identifier: GPL-2.0 */
/* Resume: the host is a virtual machine, and goes on from an image that its hypervisor made. */
#ifndef _PAXOS_RESUME_H
#define _PAXOS_RESUME_H

#include <linux/notifier.h>

#define PAXOS_RESUMED_REASON \
	"suspended: this host was restored from a VM snapshot; stop any other copy of the VM"

struct paxos_group;

struct paxos_resume {
	struct notifier_block notifier;
	bool resumed;			/* final */
};

void paxos_resume_watch(struct paxos_group *group);
void paxos_resume_unwatch(struct paxos_group *group);

/* Then the node neither sends nor writes.  Any context. */
static inline bool paxos_resumed(const struct paxos_resume *resume)
{
	return READ_ONCE(resume->resumed);
}

#endif /* _PAXOS_RESUME_H */
