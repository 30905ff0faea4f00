/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Runs a struct sm on each simulated node, for any application.  The application sets
 * @drivers.hooks, opens machines, and lets time pass with drivers_step().  A machine survives the
 * crashes of its node; for a power cut, close it in @hooks.stopped.
 */
#ifndef _SIM_MACHINE_DRIVER_H
#define _SIM_MACHINE_DRIVER_H

#include "../../../kmod/machine/sm.h"
#include "../sim.h"

#define DRIVER_CALLS_MAX	2048u

/* The engine's side, which is lost when the node stops. */
struct driver_link {
	u32 life;			/* of the node; 0: it is down */
	struct sm_view view;
	u64 viewed_us, due_us;		/* the last view, and the next one */
	u64 activity;			/* changes when the node has run */
	u64 announced;			/* the machine was woken for the slots through this one */
	bool works;			/* from the machine, like @trim */
	u64 trim;
	bool submitted;			/* the engine should propose an update */
	struct sm_checkpoint awaited;
};

struct driver {
	struct node *node;
	struct driver_link link;
	struct sm *sm;			/* NULL: the node has no machine */
	u32 attached;			/* to this life of the node, or 0 */
	u64 due_us;			/* of the work item; 0: it is not queued */
	struct paxos_machine_info told;
	u32 calls;
	struct { u64 number; enum sm_lane lane; } call[DRIVER_CALLS_MAX];
};

/* All are optional.  Only the first two may open or close a machine. */
struct driver_hooks {
	void (*started)(struct driver *driver);
	void (*stopped)(struct driver *driver);
	void (*applied)(struct driver *driver);		/* after each slot and each restore */
	void (*proposes)(struct driver *driver, const struct sm_request *request);
	void (*trims)(struct driver *driver, u64 slot, bool skip);	/* before the request */
	void (*ran)(struct driver *driver);		/* the waiters for a sync are woken */
};

struct drivers {
	struct driver_hooks hooks;
	bool raw;			/* the group lacks "kernel = machine" */
	u32 stall_ppm;			/* a work item waits for up to three seconds */
	u32 no_memory_ppm;		/* a request cannot be made */
	struct driver of[NODES_MAX];
};

extern struct drivers drivers;

/* A call of paxos_machine_sync(). */
struct driver_sync {
	u64 ticket, position;
};

void driver_open(struct driver *driver, const struct paxos_machine_ops *ops, void *ctx);
void driver_close(struct driver *driver);
void driver_wake(struct driver *driver);
int driver_submit(struct driver *driver, const void *value, size_t length);
struct driver_sync driver_sync(struct driver *driver);
bool driver_synced(const struct driver *driver, const struct driver_sync *sync);

const u8 *drivers_entry(struct sim *sim, u64 slot, u32 *length);
void drivers_watch(struct sim *sim);
bool drivers_step(struct sim *sim, u64 until_us);
void drivers_exit(void);

#endif /* _SIM_MACHINE_DRIVER_H */
