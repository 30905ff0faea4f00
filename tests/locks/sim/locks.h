/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The state machine of paxos_lock.ko on the simulated cluster.
 *
 *	run.c		the settings, workload and phases of a run
 *	outage.c	the phases with full journals, slow links and flapping hosts
 *	host.c		the code around the machine; imitates kmod/lock/space.c
 *	holder.c	a request's processes and their timer; imitates kmod/lock/fence.c
 *	check.c		a second implementation of the table, and the safety checks
 */
#ifndef _SIM_LOCKS_H
#define _SIM_LOCKS_H

#include "../../../kmod/lock/machine.h"
#include "../../sim/machine/driver.h"

#define NEVER		(~0ull)
#define FOREVER_US	(1000000 * SECOND_US)
#define POLL_US		50000u
#define DRIFT_PERMILLE	100u
#define ull		unsigned long long

/* Events are counted over all seeds, to show that the runs reach them. */
enum lock_count {
	COUNT_GRANTS,
	COUNT_KILLS,
	COUNT_BUSY,
	COUNT_FULL,
	COUNT_CHALLENGES,
	COUNT_REFUTATIONS,
	COUNT_EVICTIONS,
	COUNT_TRIMS,
	COUNT_INSTALLS,
	COUNT_RESTORES,
	COUNT_REATTACHES,
	COUNT_CHANGES,
	COUNT_BASIC,
	COUNT_RECOVERIES,
	COUNT_FAILOVERS,
	COUNT_ASIDE,
	COUNT_BLOCKERS,
	COUNT_OUTAGES,
	COUNT_FILLED,
	COUNT_EXHAUSTED,
	COUNT_KINDS
};

extern u64 lock_counts[COUNT_KINDS];

/* What a user asks for. */
struct wish {
	char name;
	bool nonblock;
	u32 lease_ms, margin_ms;
	u64 patience_us;		/* it is withdrawn if it has waited for so long */
	u64 hold_us;			/* the command's run time */
	u64 stopped_us;			/* its process does not run for so long at first */
};

struct holder {
	struct lock_claim claim;
	struct host *host;
	struct wish wish;
	u64 exit_us;			/* its processes end by themselves, or it is withdrawn */
	u64 continues_us;		/* its process is stopped until then */
	u64 deadline_ms;		/* of its timer; 0: not granted */
	u32 dying_ms;			/* it runs on for so long after the deadline */
};

/* The work items of a host. */
enum work { WORK_STEP, WORK_BARRIER, WORK_COLLECT, WORK_KINDS };

struct host {
	struct sim *sim;
	struct node *node;
	u32 life;			/* of the node, while the group is attached; otherwise 0 */
	u64 due_us[WORK_KINDS];

	/* The lock clock, which is independent of the replica's. */
	u64 clock_us, clock_set_us;	/* its reading at that real time */
	u32 clock_permille;
	bool frozen;

	struct lock_machine machine;
	struct driver *driver;
	u64 barrier;			/* the call in flight, or 0 */
	u64 barrier_began, barrier_retry;
	u32 grants;
};

struct cluster {
	struct host host[NODES_MAX];
	bool short_interval;		/* between checkpoints, to make restores common */
	bool no_saves;			/* no host can write a checkpoint */
};

extern struct cluster cluster;

static inline struct holder *holder_of(struct lock_claim *claim)
{
	return (struct holder *)((char *)claim - offsetof(struct holder, claim));
}

/* run.c */
void run_for(struct sim *sim, u64 us);
struct wish run_wish(const struct host *host, char name, u64 hold_us);
bool run_progress(struct sim *sim);

/* outage.c */
void outage_block_queue(struct sim *sim);
void outage_fill_journals(struct sim *sim);
void outage_choose_nothing(struct sim *sim);
void outage_flap(struct sim *sim);

/* host.c */
u64 host_clock_ms(const struct host *host, u64 at_us);
u64 host_now_ms(const struct host *host);
void host_watch(struct sim *sim, u32 index);
void host_work(struct host *host, enum work work);
void host_request(struct host *host, const struct wish *wish);
void host_reattach(struct host *host);
void host_detach(struct host *host);

/* holder.c */
struct holder *holder_new(struct host *host, const struct wish *wish);
void holder_update(struct holder *holder);
bool holder_runs(const struct holder *holder);
struct holder *holder_running(struct sim *sim, const char *name, const struct holder *except);
bool holder_is_over(const struct holder *holder);
bool holder_was_killed(const struct holder *holder);
void holder_retire(struct holder *holder);

/* check.c */
void check_command(const struct host *host, const u8 *entry);
void check_log(struct sim *sim);
void check_table(const struct host *host);
void check_grant(const struct holder *holder);
void check_lease(const struct holder *holder);
void check_exclusion(const struct holder *holder);
void check_trim(struct driver *driver, u64 slot, bool skip);
u32 check_nodes_with_rows(void);
void check_exit(void);

#endif /* _SIM_LOCKS_H */
