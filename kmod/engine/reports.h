/* SPDX-License-Identifier: GPL-2.0 */
/* The reports of this node's applications. */
#ifndef _PAXOS_REPORTS_H
#define _PAXOS_REPORTS_H

#include <paxos/application.h>

#include "../core/format/report.h"

struct paxos_group;

struct paxos_reports {
	/* Under published.lock. */
	struct paxos_report own[PAXOS_APPLICATIONS];
};

void paxos_reports_set(struct paxos_group *group, u32 application,
		       const struct paxos_report *report);

#endif /* _PAXOS_REPORTS_H */
