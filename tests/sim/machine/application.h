/* SPDX-License-Identifier: GPL-2.0 */
/* The application of sim-machine.  application.c has its safety checks, and run.c its faults. */
#ifndef _SIM_MACHINE_APPLICATION_H
#define _SIM_MACHINE_APPLICATION_H

#include "driver.h"

#define OPENS_MAX	1024u

/* One open machine. */
struct user {
	struct driver *driver;
	u32 count;			/* the state: this many updates have been applied */
	u32 submitted;
	u32 effective;			/* its own updates that any machine has applied */
	u32 reflected;			/* its own updates among the first @count */
	struct driver_sync sync;	/* its ticket is 0 if none is pending */
	u32 sync_count, sync_submitted;	/* the least that it must find */
};

struct users {
	struct sim *sim;
	u32 state_max;
	bool full_states;		/* every state has @state_max bytes */
	bool unstable_save;		/* equal states are saved as different bytes */
	struct {
		u64 after, slot;	/* the newest complete checkpoint, and the latest save */
		u32 count;		/* saves since that checkpoint, at different slots */
	} attempts;
	u32 failure_ppm;		/* a callback returns -ENOMEM */
	u32 small;			/* mask of the nodes whose journal is too small */
	u32 opens;
	struct user user[OPENS_MAX];
};

/* Of all runs. */
struct totals {
	u64 updates, overloads, syncs, saves, restores, failures;
	u64 opens, strikes, trims, requests, skips, recoveries;
};

extern struct users users;
extern struct totals totals;

void user_open(struct driver *driver);
bool user_submit(struct user *user, u32 length);
void user_sync(struct user *user);
void users_begin(struct sim *sim);
void users_exit(void);

#endif /* _SIM_MACHINE_APPLICATION_H */
