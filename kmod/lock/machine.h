/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The lock state machine.  It does no I/O, reads no clock and takes no lock.  Times are
 * milliseconds of the caller's clock, and never 0.  README.md has the protocol and its proof.
 */
#ifndef _PAXOS_LOCK_MACHINE_H
#define _PAXOS_LOCK_MACHINE_H

#include "../../include/uapi/linux/paxos.h"
#include "entry.h"

#define LOCK_RENEW_MS		500
#define LOCK_SHORT_LEASE_MS	2500	/* a shorter lease is renewed more often */
#define LOCK_LEASE_MIN_MS	500
#define LOCK_RETRY_MS		1000	/* the limit of lock_machine.retry_ms */
#define LOCK_BARRIER_MAX_MS	10000	/* a barrier in flight keeps the module loaded */
#define LOCK_AUDIT_MS		60000	/* a waiter challenges even a holder that looks healthy */
#define LOCK_TURN_MAX_MS	(2 * LOCK_BARRIER_MAX_MS)	/* see struct lock_turn */
#define LOCK_COMMANDS		16	/* maximum commands from one step */
#define LOCK_CONGESTED		64	/* new requests wait at this many pending commands */

/* A command is repeated only when it is no longer pending, or copies would pile up in an outage. */
struct lock_retry {
	u64 time;			/* of the next command, at the earliest */
	u64 number;			/* of the last one; see lock_machine.submitted */
};

/* A waiter at the head of its queue has a limited time to take the lock, and then steps aside. */
struct lock_turn {
	u32 length_ms;
	u64 ends;			/* 0: the claim is not first */
	bool aside;			/* it has left the queue, until it could take a lock */
	bool offered;			/* it waits only for lock_collect() */
};

/* A request of this node, for as long as its processes exist.  Unrelated to claims on the log. */
struct lock_claim {
	struct lock_claim *next;
	struct lock_request request;	/* the caller sets @name and @term_ms */
	u32 lease_ms;			/* set by the caller */
	bool nonblock;			/* set by the caller */
	enum paxos_lock_state state;
	u64 deadline;			/* when its processes must be killed; 0: not granted */
	struct lock_retry retry;
	struct lock_turn turn;
};

/* Only @request is replicated. */
struct lock_row {
	struct lock_request request;
	struct lock_claim *claim;
	bool first;			/* it is the first for its name; notes do not count */
	u64 appended;			/* when this node added the row */
	u64 changed;			/* when this node applied the row's last change */
	struct lock_retry retry;
};

struct lock_machine {
	/* The replicated table, in log order. */
	struct lock_row row[LOCK_REQUESTS];
	unsigned int count;
	u64 slot;			/* last slot that was applied */

	u16 node;
	u64 owner, serial;
	u32 retry_ms;			/* between a row's commands, until one takes effect */
	struct lock_claim *claims;
	unsigned int claim_count;

	bool restoring;			/* the table is older than the log, and is not used */
	enum paxos_lock_health halted;	/* 0, or why nothing is renewed or submitted any more */
	u64 submitted, answered;	/* numbers of commands */
	u64 refused;			/* the caller counts those that it could not submit */

	u64 barrier_began, barrier_slot;	/* last completed barrier; @slot may be behind it */
	u64 confirmed;			/* the table has all that any node had delivered by then */

	u64 changes;			/* grows with each change that users can see */
	struct paxos_lock_counters counters;
};

/* This node's view of its group.  It affects only liveness. */
struct lock_view {
	bool leads;			/* this node challenges silent nodes */
	unsigned int up_count;
	u16 up[PAXOS_NODES_MAX];	/* ids of the members that this node hears from */
};

/* The actions that a step requests.  Proposals may be lost, delayed, reordered or duplicated. */
struct lock_output {
	bool barrier;			/* start a barrier, unless one is in flight */
	u32 barrier_ms;			/* wait at least this long for its result */
	unsigned int commands;		/* if this is LOCK_COMMANDS, step again */
	u8 command[LOCK_COMMANDS][LOCK_ENTRY_SIZE(1)];
};

static inline bool lock_claim_waits(const struct lock_claim *claim)
{
	return claim->state == PAXOS_LOCK_PENDING || claim->state == PAXOS_LOCK_QUEUED;
}

/* The time between the starts of two renewals. */
static inline u32 lock_renew_ms(u32 lease_ms)
{
	return lease_ms < LOCK_SHORT_LEASE_MS ? lease_ms / 10 : LOCK_RENEW_MS;
}

/*
 * An election takes up to two timeouts, and may have to be repeated once.  A lease must outlast
 * that and two of its renewal periods.
 */
static inline u32 lock_lease_min_ms(u32 election_ms)
{
	u32 ms = 4 * election_ms + 2 * LOCK_RENEW_MS;

	if (ms > LOCK_SHORT_LEASE_MS)
		return ms;
	return 5 * election_ms > LOCK_LEASE_MIN_MS ? 5 * election_ms : LOCK_LEASE_MIN_MS;
}

/* The longest time between two steps while there are rows or claims.  A take-over waits for two. */
static inline u32 lock_tick_ms(u32 election_ms)
{
	u32 ms = election_ms / 10;

	return ms < 20 ? 20 : ms > 100 ? 100 : ms;
}

void lock_init(struct lock_machine *m, u16 node, u64 owner, u32 election_ms);
bool lock_add(struct lock_machine *m, struct lock_claim *claim);
void lock_remove(struct lock_machine *m, struct lock_claim *claim);
void lock_collect(struct lock_machine *m, struct lock_claim *claim, u64 now);
void lock_apply(struct lock_machine *m, const struct paxos_update *update, u64 now);
int lock_save(const struct lock_machine *m, u8 *value, u64 slot);
void lock_restore(struct lock_machine *m, const u8 *value, u64 now);
void lock_follow(struct lock_machine *m, const struct paxos_machine_info *info, u64 now);
void lock_barrier_done(struct lock_machine *m, u64 began, u64 slot, u64 now);
void lock_halt(struct lock_machine *m, enum paxos_lock_health why);
void lock_step(struct lock_machine *m, const struct lock_view *view, u64 now,
	       struct lock_output *out);
bool lock_has_released_all(const struct lock_machine *m);

#endif /* _PAXOS_LOCK_MACHINE_H */
