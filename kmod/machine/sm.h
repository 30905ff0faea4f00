/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The logic of a replicated state machine; README.md has the protocol.  It does no I/O, reads no
 * clock, allocates nothing and takes no lock, so it also runs in the simulator.  The caller
 * serializes all calls, except where stated.  Times are milliseconds, and never 0.
 */
#ifndef _PAXOS_MACHINE_SM_H
#define _PAXOS_MACHINE_SM_H

#include <linux/errno.h>

#include "format.h"
#include "view.h"
#include "../../include/linux/paxos_machine.h"

#define SM_RETRY_MS	100u
#define SM_PARTS_MAX	(PAXOS_STATE_BYTES_MAX / SM_PART_BYTES + 2)

enum sm_lane { SM_LANE_UPDATES, SM_LANE_PARTS, SM_LANE_BARRIER, SM_LANES };

/* The requests of one lane. */
struct sm_flight {
	u32 count;			/* without an answer */
	u64 slot;			/* the highest slot in an answer */
	u64 resume_ms;			/* not 0: one has failed, so the lane drains and pauses */
};

/* A request for the group.  sm_answer() must follow, also if it cannot be made. */
struct sm_request {
	enum sm_lane lane;
	u32 timeout_ms;
	u32 length;
	u8 value[PAXOS_VALUE_MAX];
};

/*
 * The part that callers in other contexts share, under their own lock.  Positions count the bytes
 * that were ever queued, and tickets count the linearizable reads.
 */
struct sm_shared {
	u8 *ring;			/* PAXOS_QUEUE_BYTES */
	u64 start, end;			/* positions of the pending updates */
	u64 wanted, confirmed;		/* the newest ticket, and the newest that is satisfied */
	int refusal;			/* the error for new updates, or 0 */
	struct paxos_machine_info info;
};

/* This machine's own updates.  A batch's id is @nonce plus the position of its end. */
struct sm_updates {
	u64 nonce;
	u16 node;			/* under which they are written */
	u64 acked, sent, end;		/* positions */
	u64 doubt;			/* the highest that @sent has been */
	u64 acknowledged;		/* the number of updates before @acked */
	u64 answered;			/* raw: those whose answers the state has reached */
};

/* A barrier, by the reads that it satisfies. */
struct sm_read {
	u64 number;			/* counts the barriers */
	u64 ticket;
	u64 began_ms;			/* 0: there is none */
};

/* Whether the state keeps up with the group. */
struct sm_pace {
	u64 slot, since_ms;		/* a commit index to reach, and when it was noted */
	bool lags;
	u64 barrier;			/* the number of the first one after the last outage */
};

struct sm_checkpoints {
	struct sm_checkpoint newest, previous;
	/* The incomplete one in the log; its size is 0 if there is none. */
	struct sm_checkpoint partial;
	u32 missing;			/* the number of its parts that are not in @seen */
	u8 seen[SM_PARTS_MAX / 8 + 1];
	bool differs;			/* it holds other updates than this machine has applied */
	/* The one that this machine writes from @buffer; its size is 0 if there is none. */
	struct sm_checkpoint own;
	u32 next;			/* part of @own */
	u64 barrier;			/* the number of the one that @own waits for */
	bool won;			/* a part of @own has taken effect */
	u64 due_ms;			/* since when one has been due without progress, or 0 */
	u64 start_ms;			/* this machine's turn; 0: it has not come */
	int error;			/* why the last attempt failed */
	u8 *buffer;			/* sm_buffer_size() */
};

/* For detecting a checkpoint that contradicts the slots before it. */
struct sm_history {
	u64 part;			/* the slot of the first part that is compared, or 0 */
	struct sm_writers writers;	/* from that part, advanced by the slots after its base */
	u64 overruled;			/* the end of a checkpoint that must be restored, or 0 */
};

/* The conclusions from the last view. */
struct sm_space {
	u64 size;			/* usable bytes of the smallest journal that counts, or 0 */
	u64 used;			/* of @size, in the proportion of the fullest journal */
	u64 stuck;			/* the same for the journals with no trim to follow */
	u64 interval;			/* log cost between the checkpoints of a small state */
	u64 needed;			/* a member waits for a trim through this slot */
	u64 trimmed;			/* the highest trim point of a member */
	u32 limit;			/* see paxos_machine_info.state_limit */
	u16 too_small;			/* a node whose journal cannot hold the state, or 0 */
	u32 rank;			/* so many nodes would write a checkpoint first */
};

/* What a machine is stuck at.  paxos_machine_info.error has the number. */
enum sm_fault { SM_FAULT_LOG, SM_FAULT_READ, SM_FAULT_APPLY, SM_FAULT_RESTORE };

/* What a machine does with the next slot.  README.md has the transitions and the invariants. */
enum sm_activity {
	SM_FOLLOWING,	/* applies it */
	SM_COMPARING,	/* has applied it, and reads it again to check a checkpoint */
	SM_SEARCHING,	/* looks for a checkpoint, because a slot that it needs is trimmed */
	SM_OVERRULED,	/* looks for a checkpoint, because one contradicts its state */
};

struct sm {
	struct paxos_machine_ops ops;
	void *ctx;
	bool (*must_pause)(struct sm *sm);	/* optional; asked between the updates of a batch */
	u32 magic;
	struct sm_shared shared;

	enum sm_activity activity;
	u64 next;			/* the slot to pass to sm_apply() */
	u32 offset;			/* bytes of its batch that are already applied */
	u64 slot;			/* the last slot that was applied */
	u64 changed;			/* no later slot has changed the state */
	u64 cost;			/* of the log through @slot */
	u64 freed;			/* of @cost, by this node's trims */
	u64 search_from;		/* the first slot of the current search, or 0 */
	bool used;			/* the log has had a valid entry */
	bool stray;			/* it has had an invalid one */
	int error;			/* why slot @next was not applied */
	enum sm_fault fault;
	struct sm_writers writers;
	struct sm_history history;

	struct sm_view view;		/* without members while detached */
	struct sm_space space;
	struct sm_updates updates;
	struct sm_checkpoints checkpoints;
	struct sm_flight flight[SM_LANES];
	u64 wanted;			/* copy of @shared.wanted */
	struct sm_read reading, confirmed;
	struct sm_pace pace;
};

/* Does the caller have its own entry format?  README.md lists the differences. */
static inline bool sm_is_raw(const struct sm *sm)
{
	return sm->ops.parse;
}

static inline u32 sm_header_size(const struct sm *sm, enum sm_type type)
{
	if (sm_is_raw(sm))
		return 0;
	if (type == SM_MORE_UPDATES)
		return offsetof(struct sm_header, after);
	return type == SM_PART ? sizeof(struct sm_header) : offsetof(struct sm_header, size);
}

static inline bool sm_is_halted(const struct sm *sm)
{
	return sm->error && sm->error != -ENOMEM && sm->error != -EAGAIN &&
	       sm->fault != SM_FAULT_READ;
}

/* Does the machine follow this log?  A raw one then lets its node skip, so it must be its own. */
static inline bool sm_works(const struct sm *sm)
{
	bool searched = sm->error || sm->next > sm->view.durable;

	return sm->view.members && !sm_is_halted(sm) &&
	       (!sm_is_raw(sm) || sm->used || (searched && !sm->stray));
}

/* Must the machine restore a checkpoint before it can apply a slot? */
static inline bool sm_is_restoring(const struct sm *sm)
{
	return sm->activity == SM_SEARCHING || sm->activity == SM_OVERRULED;
}

/* The machine can continue only with a log that is unchanged through this slot. */
static inline u64 sm_depends_on(const struct sm *sm)
{
	return port_max(sm->slot + !!sm->offset, sm->history.overruled);
}

/* Has every request of @lane been answered, and has the log been applied that far? */
static inline bool sm_is_settled(const struct sm *sm, enum sm_lane lane)
{
	return !sm->flight[lane].count && sm->slot >= sm->flight[lane].slot;
}

/* Must the machine read the log again before it proposes the checkpoint that it has saved? */
static inline bool sm_checkpoint_waits(const struct sm *sm)
{
	return sm->checkpoints.own.size && sm->confirmed.number < sm->checkpoints.barrier;
}

/* Without a leader, the nodes' ballots compete, and each writes the undecided values again. */
static inline bool sm_is_contended(const struct sm *sm, enum sm_lane lane)
{
	return !sm->view.leader && sm->flight[lane].count;
}

/*
 * Should the engine propose the next update that is submitted?  Otherwise the work item does, and
 * can collect a batch.  A raw machine's queue is empty even while it has updates in flight.  This
 * needs only the lock of @shared.
 */
static inline bool sm_is_idle(const struct sm *sm)
{
	return !sm_is_raw(sm) && sm->shared.start == sm->shared.end;
}

/* An estimate of the journal space for a value that is written alone, with padding and parity. */
static inline u64 sm_cost(u32 length)
{
	return 4096 + length + length / 16 + port_min(length, 4096);
}

static inline u64 sm_mix(u64 hash)
{
	hash = (hash ^ hash >> 32) * 0x9e3779b97f4a7c15ull;
	return hash ^ hash >> 29;
}

static inline size_t sm_buffer_size(const struct paxos_machine_ops *ops)
{
	return sizeof(struct sm_writers) + ops->state_max;
}

/* The bytes of a checkpoint before the caller's state. */
static inline u32 sm_prefix(const struct sm *sm)
{
	return sm_is_raw(sm) ? 0 : sizeof(sm->writers);
}

static inline bool sm_is_too_large(const struct sm *sm, const struct sm_checkpoint *checkpoint)
{
	return checkpoint->size > sm_prefix(sm) + sm->ops.state_max;
}

/* The interface.  The first three calls need the lock of @shared. */
int sm_submit(struct sm_shared *shared, const void *value, size_t length);
void sm_take_input(struct sm *sm);
bool sm_exchange(struct sm *sm);
void sm_init(struct sm *sm, const struct paxos_machine_ops *ops, void *ctx, u64 nonce, u8 *ring,
	     u8 *buffer);
void sm_look(struct sm *sm, const struct sm_view *view);
void sm_detach(struct sm *sm);
bool sm_apply(struct sm *sm, const u8 *value, u32 length);
void sm_trimmed(struct sm *sm, u64 first);
bool sm_fail(struct sm *sm, enum sm_fault fault, int error);
bool sm_next(struct sm *sm, u64 now_ms, struct sm_request *request);
bool sm_next_batch(struct sm *sm, struct sm_request *request);
void sm_answer(struct sm *sm, enum sm_lane lane, int error, u64 slot, u64 now_ms);
u64 sm_trim_point(const struct sm *sm);
bool sm_lacks_space(const struct sm *sm);
int sm_explain(const struct sm *sm, char *text, size_t size);

/* Internal. */
void sm_search(struct sm *sm, enum sm_activity why, u64 first);
void sm_put_entry(const struct sm *sm, struct sm_request *request, struct sm_header *header,
		  u32 length);
bool sm_updates_are_valid(const u8 *data, u32 length);
bool sm_updates_apply(struct sm *sm, const struct sm_header *header, const u8 *data, u32 length);
void sm_updates_replay(struct sm_writers *writers, const struct sm_header *header, u64 slot);
__le64 sm_updates_last_id(const struct sm *sm);
void sm_updates_restored(struct sm *sm, __le64 known);
bool sm_updates_next(struct sm *sm, struct sm_request *request);
bool sm_part_is_valid(const struct sm_header *header, u32 length);
bool sm_part_apply(struct sm *sm, const struct sm_header *header, const u8 *data, u32 length);
u32 sm_digest(const u8 *data, u32 length);
void sm_checkpoints_forget(struct sm *sm);
bool sm_checkpoints_next(struct sm *sm, u64 now_ms, struct sm_request *request);
u64 sm_space_for_updates(const struct sm *sm);
bool sm_space_needs_checkpoint(const struct sm *sm);
bool sm_space_fits(const struct sm *sm, u32 size);
u64 sm_space_needed(const struct sm *sm);

#endif /* _PAXOS_MACHINE_SM_H */
