/* SPDX-License-Identifier: GPL-2.0 */
/*
 * API of paxos.ko for other kernel code.  See the kernel-doc at each
 * definition in kmod/api.c and kmod/learners.c.
 */
#ifndef _LINUX_PAXOS_H
#define _LINUX_PAXOS_H

#include <linux/gfp.h>
#include <linux/list.h>
#include <linux/types.h>
#include <linux/workqueue.h>
#include <uapi/linux/paxos.h>

struct module;
struct net;
struct paxos_group;

/**
 * struct paxos_proposal - a value to propose
 * @value: the bytes; copied before paxos_propose_async() returns
 * @length: 1..PAXOS_VALUE_MAX
 * @timeout: in jiffies; 0 means the default of ten seconds
 * @client: 0; or a client id, so that retries of @sequence through any node are
 *	deduplicated, within the limits described at PAXOS_PROPOSAL_A_CLIENT
 * @sequence: from 1; with @client
 * @owner: THIS_MODULE: it cannot be unloaded until its paxos_done_fn has returned;
 *	or NULL, if that cannot happen
 */
struct paxos_proposal {
	const void *value;
	size_t length;
	unsigned long timeout;
	u64 client;
	u64 sequence;
	struct module *owner;
};

/**
 * typedef paxos_done_fn - a proposal or a barrier was answered
 * @ctx: as given to paxos_propose_async() or paxos_barrier_async()
 * @err: 0; -ETIMEDOUT, -EIO (suspended), -ESHUTDOWN or -ESTALE (the sequence is too
 *	old, or the client was evicted): the outcome is unknown; -EHOSTUNREACH: withdrawn
 *	before it left this node, which is never reported for a proposal with a client;
 *	-ENOSPC: this attempt was refused, but another attempt with the same client and
 *	sequence may still be chosen.  For a barrier: -EHOSTUNREACH (no majority
 *	confirmed it in time), -ESHUTDOWN
 * @slot: the slot it was chosen in, or of the barrier, if @err is 0
 *
 * Called exactly once, in process context, with no lock held; it may propose
 * again and may put the group.
 */
typedef void (*paxos_done_fn)(void *ctx, int err, u64 slot);

/**
 * struct paxos_status - what a node knows of its group and of itself
 * @node: this node's id
 * @leader: the leader's; 0: none is known
 * @role: enum paxos_role
 * @state: enum paxos_state
 * @voter: this node votes
 * @voters: how many there are
 * @voters_up: those heard of within an election timeout, this node included
 * @ballot: highest ballot promised, or heard of the leader
 * @chosen: all slots up to it are chosen
 * @durable: and on this disk
 * @delivered: and can be learned here
 * @first: the first slot that is retained
 * @reason: why nothing is chosen, or why this node does not take part; or empty
 * @snapshot: if not 0, this node needs paxos_snapshot_installed() with at least this slot
 * @election_ms: this node's election timeout
 * @cluster: the cluster's UUID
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
 * struct paxos_user - who needs a group to stay
 * @name: what users know it by, say "pd1 (paxos_disk)": group del is refused with it
 * @storage: memory is freed by what is written through the group
 * @exclusive: this user alone proposes and trims.  The group must have been added with
 *	PAXOS_A_EXCLUSIVE, so that netlink has had no chance to do either, and admits one such pin
 *
 * A reference keeps a group's memory only; a pin keeps the group.
 *
 * Storage that stands on a group - pages are cleaned by proposals, or by what a learner does
 * - says so here, on each host: memory may be short because nothing is written back, so the
 * group takes from the kernel's reserves (PF_MEMALLOC) then, until it ends.  Storage does so
 * too: @gfp of its proposals is GFP_NOIO | __GFP_MEMALLOC, what it calls from threads of its
 * own stands between memalloc_noreclaim_save() and _restore(), and its workqueues have
 * WQ_MEM_RECLAIM.  It pins before paxos_learn_start(), and its learners' ops wait for no
 * memory either; they run as the group does.
 */
struct paxos_user {
	const char *name;
	bool storage;
	bool exclusive;
	/* private: */
	struct list_head node;
};

struct paxos_group *paxos_group_get(struct net *net, const char *name);
void paxos_group_put(struct paxos_group *group);
int paxos_group_pin(struct paxos_group *group, struct paxos_user *user);
void paxos_group_unpin(struct paxos_group *group, struct paxos_user *user);
int paxos_group_status(struct paxos_group *group, struct paxos_status *status);
int paxos_group_members(struct paxos_group *group,
			struct paxos_member_status members[PAXOS_NODES_MAX]);
bool paxos_group_permits(struct paxos_group *group, struct net *net);
int paxos_group_identity(struct paxos_group *group, struct paxos_log_identity *identity);
int paxos_propose(struct paxos_group *group, const void *value, size_t length,
		  unsigned long timeout, u64 *slot);
int paxos_propose_async(struct paxos_group *group, const struct paxos_proposal *proposal,
			gfp_t gfp, paxos_done_fn done, void *ctx);
int paxos_barrier(struct paxos_group *group, unsigned long timeout, u64 *slot);
int paxos_barrier_async(struct paxos_group *group, unsigned long timeout, struct module *owner,
			gfp_t gfp, paxos_done_fn done, void *ctx);
int paxos_trim(struct paxos_group *group, u64 slot);
int paxos_snapshot_installed(struct paxos_group *group, u64 slot);
int paxos_claim_set(struct paxos_group *group, const char *name, u64 slot, unsigned long timeout,
		    u64 *trimmed);
int paxos_claim_del(struct paxos_group *group, const char *name, unsigned long timeout);

/**
 * struct paxos_learned - one chosen slot
 * @slot: its number
 * @ballot: at which this node holds it
 * @origin: node that proposed it
 * @type: enum paxos_entry_type
 * @value: the bytes, with type PAXOS_ENTRY_VALUE only; valid until the op returns
 * @length: of @value
 */
struct paxos_learned {
	u64 slot, ballot;
	u16 origin;
	u8 type;
	const void *value;
	size_t length;
};

/**
 * struct paxos_learner_ops - what a learner is told
 * @value: the next slot, in order, each once.  0: taken.  -EAGAIN: not yet, offer it
 *	again later (or at paxos_learn_resume()).  Any other error ends the learner
 * @trimmed: the next slot is gone; @first is the oldest there is, and the next if
 *	this returns 0.  An error ends the learner.  A learner does not hold back automatic
 *	trimming; paxos_claim_set() does
 * @stopped: the learner has ended: -ESHUTDOWN (the group went away), what an op
 *	returned, or what reading the slot failed with.  The last call, and there
 *	is none if paxos_learn_stop() came first
 *
 * All in process context, one at a time, with no lock held.  They may sleep, and may
 * propose; they must not call paxos_learn_stop().
 */
struct paxos_learner_ops {
	int (*value)(void *ctx, const struct paxos_learned *learned);
	int (*trimmed)(void *ctx, u64 first);
	void (*stopped)(void *ctx, int err);
};

/**
 * struct paxos_learner - somebody who follows the log
 * @ops: what it is told
 * @ctx: handed to them
 *
 * The rest is paxos.ko's, from paxos_learn_start() until paxos_learn_stop() returns.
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
	bool ended;
};

int paxos_learn_start(struct paxos_group *group, u64 from, struct paxos_learner *learner);
void paxos_learn_resume(struct paxos_learner *learner);
void paxos_learn_stop(struct paxos_learner *learner);

#endif /* _LINUX_PAXOS_H */
