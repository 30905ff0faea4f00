/* SPDX-License-Identifier: GPL-2.0 */
/* Detecting that this host is a virtual machine that was restored from a snapshot. */
#ifndef _PAXOS_RESUME_H
#define _PAXOS_RESUME_H

#include <linux/notifier.h>

#define PAXOS_RESUMED_REASON \
	"suspended: this host was restored from a VM snapshot; stop any other copy of the VM"

struct paxos_group;

struct paxos_resume {
	struct notifier_block notifier;
	bool resumed;			/* a restore was detected; never cleared */
};

void paxos_resume_watch(struct paxos_group *group);
void paxos_resume_unwatch(struct paxos_group *group);

/* Was this host restored from a VM snapshot?  If so, it must not send or write.  Any context. */
static inline bool paxos_resumed(const struct paxos_resume *resume)
{
	return READ_ONCE(resume->resumed);
}

#endif /* _PAXOS_RESUME_H */
