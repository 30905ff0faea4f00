/* SPDX-License-Identifier: GPL-2.0 */
/* Reports: what the members tell each other about their claims and their applications. */
#ifndef _PAXOS_REPORTS_H
#define _PAXOS_REPORTS_H

#include <paxos/application.h>

#include "../core/trimming/trimming.h"

struct paxos_group;
struct paxos_requester;

struct paxos_reports {
	/* Under published.lock. */
	struct paxos_report own[PAXOS_APPLICATIONS];
	bool fresh;			/* @own or @test_disks has changed since the last REPORT */
	bool test_disks;		/* the next REPORT asks for disk tests */
	/* Each application's socket, with a reference; may be NULL. */
	struct paxos_requester *socket[PAXOS_APPLICATIONS];
	bool closed;			/* the group has ended, so @socket stays empty */

	/* Under the engine lock.  The peers' reports are changed under published.lock too. */
	struct paxos_exchange exchange;

	/* As in the superblock, which follows it shortly.  Only the engine writes it. */
	u64 applications;

	/* Under the engine lock. */
	bool claimed[PAXOS_APPLICATIONS];	/* its claim was set since the group started */
	u64 number;			/* of the last REPORT that was sent */
	bool asks_test;			/* it asked for disk tests */
};

void paxos_reports_load(struct paxos_group *group);
void paxos_reports_set(struct paxos_group *group, u32 application,
		       const struct paxos_report *report);
void paxos_reports_set_machine(struct paxos_group *group, const struct paxos_report *report);
void paxos_reports_attach(struct paxos_group *group, u32 application,
			  struct paxos_requester *socket, bool replace);
void paxos_reports_test_disks(struct paxos_group *group);
void paxos_reports_close(struct paxos_group *group);
void paxos_reports_exit(struct paxos_reports *reports);

/* Under the engine lock. */
void paxos_reports_hurry(struct paxos_group *group);
void paxos_reports_on_claim(struct paxos_group *group, const char *name, bool deleted);
void paxos_reports_receive(struct paxos_group *group, u32 member, const struct paxos_message *m);
void paxos_reports_poll(struct paxos_group *group);

/* Under published.lock. */
void paxos_reports_update_presence(struct paxos_reports *reports);

#endif /* _PAXOS_REPORTS_H */
