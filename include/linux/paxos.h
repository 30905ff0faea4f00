/* SPDX-License-Identifier: GPL-2.0 */
/*
 * API of paxos.ko for other kernel code.  See the kernel-doc at each
 * definition in kmod/api.c, kmod/calls.c and kmod/learners.c.
 *
 * A module must stop its learners, cancel its requests and remove its pins, both in its exit
 * function and when its init fails.
 *
 * Releasing is always safe.  paxos_learn_stop(), paxos_machine_close(), paxos_cancel(),
 * paxos_group_unpin() and paxos_group_put() do nothing for an object that is NULL or zeroed, whose
 * start has failed, or that paxos.ko has removed as a leftover.  One function can therefore clean
 * up after any step of an initialization.  Close and put only once, and then clear the pointer.
 * Calls on one object must not overlap with its release, so a library releases a client's objects
 * before that module's exit returns, or from its own module notifier on.
 *
 * paxos.ko removes a module's leftovers before the module is freed, and logs a warning.  Until
 * then a callback may run and use data that the module has already freed.  This finds only pins
 * that are static or have static names, and learners that have not ended; the others leak their
 * group.  It cannot cover a running learner whose memory was freed: that crashes the kernel.
 *
 * Some mistakes are errors.  A function that is given no group fails with -EINVAL.  One that waits
 * for the group, or is given a @gfp that may block, fails with -EDEADLK in an interrupt or softirq,
 * and while those are disabled.
 *
 * The groups' threads enforce the timeouts, and are frozen first when the host sleeps.  A freezable
 * thread or work item must therefore not wait in a function of this header, or it aborts the sleep.
 */
#ifndef _LINUX_PAXOS_H
#define _LINUX_PAXOS_H

#include <linux/bits.h>
#include <linux/gfp.h>
#include <linux/list.h>
#include <linux/types.h>
#include <linux/workqueue.h>
#include <uapi/linux/paxos.h>

struct module;
struct net;
struct paxos_group;

/*
 * A flag in a client's sequence number.  The value is then delivered only after that of the
 * previous number, so the client's values are in the log in order and without a gap.  Set it in
 * each of them, number them 1, 2, 3 and so on, and submit them in that order.
 *
 * Take a new random client id whenever you begin at 1, as after a reload of your module.  With the
 * old id, new values count as retries, and are not in the log.  From log format 6 on, that fails
 * with -EEXIST for value 1 and for the client's last PAXOS_CLIENT_WINDOW values.
 */
#define PAXOS_ORDERED	BIT_ULL(63)

/**
 * struct paxos_proposal - a value to propose
 * @value: the bytes to propose; copied before the call returns
 * @length: 1..PAXOS_VALUE_MAX
 * @timeout: in jiffies, limited to PAXOS_TIMEOUT_MAX_MS; 0 means the default of ten seconds
 * @client: 0; or a client id, so that retries of @sequence through any node are
 *	deduplicated, within the limits described at PAXOS_PROPOSAL_A_CLIENT
 * @sequence: the client's sequence number, starting at 1, optionally with PAXOS_ORDERED; must be 0
 *	if @client is 0
 * @owner: normally NULL; call paxos_cancel() before unloading.  With THIS_MODULE, rmmod fails until
 *	the paxos_done_fn has returned, which without a quorum takes until the timeout.  That does
 *	not keep a module whose init fails, so its error path needs paxos_cancel() either way.
 *	It must be the module of the paxos_done_fn
 * @conditional: append the value only if the log's last value is in slot @after; not with
 *	PAXOS_ORDERED.  See PAXOS_PROPOSAL_A_AFTER
 * @after: with @conditional, that slot; 0 means that the log has no value yet
 */
struct paxos_proposal {
	const void *value;
	size_t length;
	unsigned long timeout;
	u64 client;
	u64 sequence;
	struct module *owner;
	bool conditional;
	u64 after;
};

/**
 * typedef paxos_done_fn - completion callback of a proposal or a barrier
 * @ctx: as given to paxos_propose_async() or paxos_barrier_async()
 * @err: the outcome of this attempt; another one with the same client and sequence may still be
 *	chosen.  Chosen: 0, and -EALREADY (an ordered value was delivered earlier).  Never chosen:
 *	-EHOSTUNREACH (withdrawn, because there is no quorum or this node is busy; never with
 *	a client), -ENOSPC (the journal is full), -EEXIST (the client has used the sequence number
 *	for another value), -EBADSLT (the condition does not hold), -EOPNOTSUPP (order needs log
 *	format 5, and a condition needs 6) and -ECANCELED (only in netlink's streams).
 *	Unknown: -ETIMEDOUT, -ESHUTDOWN, -EIO (suspended), -EINTR (paxos_cancel()), -ESTALE (the
 *	sequence is too old, or the client was evicted), -ENOLINK (the value before an ordered one
 *	is not in the log), and any other error.  For a barrier: 0, -EHOSTUNREACH (no majority
 *	confirmed it in time), -ESHUTDOWN or -EINTR
 * @slot: if @err is 0, the slot that the value was chosen in, or the barrier's slot.  With
 *	-EALREADY, the client's newest delivered sequence number.  With -EBADSLT, the slot of the
 *	log's last value
 *
 * Called exactly once, in process context, with no lock held.  It may call paxos_propose_async()
 * again, and may put the group.  It must not call a function that waits for the group, such as
 * paxos_propose(), which normally fails with -EDEADLK there.
 *
 * With -EINTR, it runs inside paxos_cancel(): under that caller's locks, and possibly at the same
 * time as another callback.  It should then submit nothing.
 */
typedef void (*paxos_done_fn)(void *ctx, int err, u64 slot);

/**
 * struct paxos_status - a node's view of its group and of itself
 * @node: this node's id
 * @leader: the leader's id; 0 if no leader is known
 * @role: enum paxos_role
 * @state: enum paxos_state
 * @voter: true if this node is a voter
 * @voters: the number of voters
 * @voters_up: the number of voters heard from within an election timeout, including this node
 * @ballot: the highest ballot that this node has promised or has seen from the leader
 * @chosen: all slots through this one are known to be chosen
 * @durable: all slots through this one are chosen and durable on this node's disk
 * @delivered: all slots through this one are chosen and were delivered on this node
 * @first: the first slot that is retained
 * @reason: why nothing can be chosen, or why this node does not take part; may be empty
 * @snapshot: if not 0, this node needs paxos_snapshot_installed() with at least this slot
 * @election_ms: this node's election timeout
 * @cluster: the cluster's UUID
 * @trim_due: half of this node's journal space for new values is used.  Elections and, in mode
 *	basic, barriers use space without adding slots
 */
struct paxos_status {
	u16 node, leader;
	u8 role, state;
	bool voter;
	u8 voters, voters_up;
	u64 ballot, chosen, durable, delivered, first;
	char reason[PAXOS_REASON_MAX + 1];
	u64 snapshot;
	u32 election_ms;
	u8 cluster[16];
	bool trim_due;
};

/**
 * struct paxos_member_status - a member of the newest configuration, as this node sees it
 * @node: its id
 * @voter: it votes; otherwise it is a learner
 * @up: it was heard from within about an election timeout, or is this node
 * @health: enum paxos_health
 */
struct paxos_member_status {
	u16 node;
	bool voter, up;
	u8 health;
};

/**
 * struct paxos_log_identity - which log a group holds
 * @id: the same on every node; see PAXOS_STATUS_A_LOG_ID
 * @ancestors: number of entries in @ancestor
 * @ancestor: the logs that this one was salvaged from, newest first; only the salvaged
 *	node knows them
 * @ancestor.id: identity of that log
 * @ancestor.through: the two logs agree through this slot
 *
 * Store @id with each snapshot.  A snapshot belongs to this history if it carries @id, or
 * if it carries an ancestor's id and ends at or before that ancestor's last common slot.
 */
struct paxos_log_identity {
	u8 id[16];
	unsigned int ancestors;
	struct {
		u8 id[16];
		u64 through;
	} ancestor[PAXOS_ANCESTORS_MAX];
};

/**
 * struct paxos_user - a kernel user that pins a group
 * @name: shown to administrators when `group del` is refused, for example "pd1 (paxos_disk)"
 * @storage: this user writes back memory through the group
 * @exclusive: only this user proposes and trims.  The group must have been added with
 *	PAXOS_KERNEL_EXCLUSIVE or PAXOS_A_EXCLUSIVE, so that neither was ever possible over netlink.
 *	A group accepts one exclusive pin at a time.  Other kernel callers must respect it; they are
 *	not checked
 *
 * A reference keeps only the group's memory.  A pin also keeps the group from being deleted.
 *
 * Set @storage on every host if dirty pages are cleaned by proposals or by the work of a learner.
 * Memory may then be short because writeback waits for the group, so the group uses the kernel's
 * reserves (PF_MEMALLOC) until it stops.  A storage user must do the same:
 *
 * - Pass GFP_NOIO | __GFP_MEMALLOC as the @gfp of its proposals.
 * - In its own threads, call this API between memalloc_noreclaim_save() and
 *   memalloc_noreclaim_restore().
 * - Create its workqueues with WQ_MEM_RECLAIM.
 * - Pin the group before calling paxos_learn_start().
 * - Not wait for memory in its learner callbacks, which run in the group's allocation scope.
 */
struct paxos_user {
	const char *name;
	bool storage;
	bool exclusive;
};

struct paxos_group *paxos_group_get(struct net *net, const char *name);
void paxos_group_put(struct paxos_group *group);
int paxos_group_pin(struct paxos_group *group, struct paxos_user *user);
void paxos_group_unpin(struct paxos_group *group, struct paxos_user *user);
int paxos_group_status(struct paxos_group *group, struct paxos_status *status);
int paxos_group_members(struct paxos_group *group,
			struct paxos_member_status members[PAXOS_NODES_MAX]);
bool paxos_group_reaches(struct paxos_group *group, u16 node);
bool paxos_group_permits(struct paxos_group *group, struct net *net);
int paxos_group_identity(struct paxos_group *group, struct paxos_log_identity *identity);
int paxos_propose(struct paxos_group *group, const void *value, size_t length,
		  unsigned long timeout, u64 *slot);
int paxos_propose_sync(struct paxos_group *group, const struct paxos_proposal *proposal, u64 *slot);
int paxos_propose_async(struct paxos_group *group, const struct paxos_proposal *proposal,
			gfp_t gfp, paxos_done_fn done, void *ctx);
int paxos_barrier(struct paxos_group *group, unsigned long timeout, u64 *slot);
int paxos_barrier_async(struct paxos_group *group, unsigned long timeout, struct module *owner,
			gfp_t gfp, paxos_done_fn done, void *ctx);
int paxos_last_value(struct paxos_group *group, unsigned long timeout, u64 *slot);
void paxos_cancel(struct paxos_group *group, paxos_done_fn done, void *ctx);
int paxos_trim(struct paxos_group *group, u64 slot);
int paxos_snapshot_installed(struct paxos_group *group, u64 slot);
int paxos_claim_set(struct paxos_group *group, const char *name, u64 slot, unsigned long timeout,
		    u64 *trimmed);
int paxos_claim_del(struct paxos_group *group, const char *name, unsigned long timeout);

/**
 * struct paxos_learned - one chosen slot
 * @slot: the slot number
 * @ballot: the ballot at which this node holds the entry
 * @origin: the id of the node that proposed the entry
 * @type: enum paxos_entry_type
 * @value: the bytes if @type is PAXOS_ENTRY_VALUE, else NULL; valid until the callback returns
 * @length: the length of @value in bytes
 */
struct paxos_learned {
	u64 slot, ballot;
	u16 origin;
	u8 type;
	const void *value;
	size_t length;
};

/**
 * struct paxos_learner_ops - the callbacks of a learner
 * @value: receives each slot once, in order.  Return 0 to consume the slot, or -EAGAIN to receive
 *	it again later or at paxos_learn_resume().  Any other error stops the learner
 * @trimmed: the next slot was trimmed, and @first is the oldest retained slot.  Return 0 to
 *	continue at @first.  An error other than -EAGAIN stops the learner.  A learner does not hold
 *	back automatic trimming; use paxos_claim_set() for that
 * @stopped: the learner has stopped.  The error is -ESHUTDOWN (the group was deleted), the result
 *	of another callback, or the error from reading a slot.  This is the last call, and is not
 *	made if paxos_learn_stop() came first
 * @snapshot_needed: the node lacks slots that its peers have trimmed, and the learner has consumed
 *	all that it can read.  Obtain a snapshot through @slot or later, and report it with
 *	paxos_snapshot_installed(), here or from another task.  @trimmed follows if that passes
 *	the learner's position, as it does if the node skips by itself because of `retain`.
 *	Return 0 to be called again only when @slot changes, or -EAGAIN as for @value.  Any other
 *	error stops the learner
 *
 * The callbacks run one at a time, in process context, with no lock held.  They may sleep and may
 * propose, but must not call paxos_learn_stop().  A positive result stops the learner with -EINVAL.
 * Without @trimmed, a trimmed slot stops it with -ESTALE.  Without @stopped, the error is logged.
 * Without @snapshot_needed, the learner waits until something else installs a snapshot.
 */
struct paxos_learner_ops {
	int (*value)(void *ctx, const struct paxos_learned *learned);
	int (*trimmed)(void *ctx, u64 first);
	void (*stopped)(void *ctx, int err);
	int (*snapshot_needed)(void *ctx, u64 slot);
};

/**
 * struct paxos_learner - a kernel user that follows the log
 * @ops: the callbacks
 * @ctx: passed to each callback
 *
 * paxos.ko owns the other fields from paxos_learn_start() until paxos_learn_stop() returns.
 */
struct paxos_learner {
	const struct paxos_learner_ops *ops;
	void *ctx;
	/* private: */
	struct paxos_group *group;
	struct list_head node;
	struct delayed_work work;
	struct workqueue_struct *queue;
	u64 next;
	u64 snapshot;			/* the slot that snapshot_needed() has accepted */
	bool ended;
};

int paxos_learn_start(struct paxos_group *group, u64 from, struct paxos_learner *learner);
void paxos_learn_resume(struct paxos_learner *learner);
void paxos_learn_stop(struct paxos_learner *learner);

#endif /* _LINUX_PAXOS_H */
