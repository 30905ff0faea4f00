// SPDX-License-Identifier: GPL-2.0
/* Keeps the reports of this node's applications.  This file owns struct paxos_reports. */
#include <linux/ktime.h>

#include "../group.h"

/* Replace the report of @application.  Called without the engine lock. */
void paxos_reports_set(struct paxos_group *group, u32 application,
		       const struct paxos_report *report)
{
	struct paxos_report *own = &group->reports.own[application];

	spin_lock(&group->published.lock);
	*own = *report;
	own->known = true;
	own->at_us = ktime_to_us(ktime_get());
	spin_unlock(&group->published.lock);
}
