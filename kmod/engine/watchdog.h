/* SPDX-License-Identifier: GPL-2.0 */
/* Watchdog: enforces request timeouts while the engine thread sleeps in the block layer. */
#ifndef _PAXOS_WATCHDOG_H
#define _PAXOS_WATCHDOG_H

#include <linux/atomic.h>
#include <linux/workqueue.h>

struct paxos_watchdog {
	struct delayed_work work;
	atomic_t state;			/* DISARMED, ARMED or TAKEN_OVER; see watchdog.c */
	unsigned long armed;		/* when it was last armed, in jiffies */
};

/* Only the engine thread calls these, and without the engine lock. */
void paxos_watchdog_init(struct paxos_watchdog *watchdog);
void paxos_watchdog_arm(struct paxos_watchdog *watchdog);
void paxos_watchdog_disarm(struct paxos_watchdog *watchdog);
void paxos_watchdog_stop(struct paxos_watchdog *watchdog);

#endif /* _PAXOS_WATCHDOG_H */
