/* SPDX-License-Identifier: GPL-2.0 */
/* Disk tests: how a node that writes no batches finds out whether its disk works. */
#ifndef _PAXOS_DISKTEST_H
#define _PAXOS_DISKTEST_H

#include <linux/types.h>

struct paxos_group;

/* Under the engine lock. */
struct paxos_disktest {
	u64 polled_us;			/* time of the last poll */
	u64 durable;			/* the durable LSN at that time */
	u64 worked_us;			/* a batch or a test has succeeded since this time */
	u64 ended_us;			/* the same, but a failed test counts too */
	u64 frozen_us;			/* a test awaits a thaw, and hangs from then; 0: none */
	u64 waits_us;			/* how long the disk has not responded, batches aside */
	int error;			/* of the last test, unless a batch has succeeded since */
	bool wanted;			/* a peer has asked for a test since the last poll */
	bool queued;			/* super_work has a test to run or to finish */
	bool writing;			/* the test's write is in flight, so batches must wait */
};

void paxos_disktest_poll(struct paxos_group *group);
void paxos_disktest_run(struct paxos_group *group);

#endif /* _PAXOS_DISKTEST_H */
