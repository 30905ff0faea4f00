// SPDX-License-Identifier: GPL-2.0
/*
 * The API for other kernel code, declared in include/linux/paxos.h.  calls.c and learners.c have
 * the rest.
 *
 * Proposals, barriers and commands become requests on the group's queue (request.c), and queries
 * read the published status.  This file owns only the requests that it allocates.  Each function
 * runs in its caller's context, which its kernel-doc states.
 *
 * A module that uses these symbols keeps paxos.ko loaded, and a reference to a group keeps the
 * group's memory.  Neither prevents the group from being deleted, after which calls fail with
 * -ESHUTDOWN.  A caller that needs the group to keep running must pin it.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/capability.h>
#include <linux/completion.h>
#include <linux/cred.h>
#include <linux/jiffies.h>
#include <linux/ktime.h>
#include <linux/module.h>
#include <linux/sched.h>
#include <linux/slab.h>
#include <net/net_namespace.h>

#include "../include/linux/paxos.h"
#include "disk/log.h"
#include "group.h"
#include "status/diagnose.h"

#define CALLERS_RESERVE	256	/* requests; see callers_limit() */

/* The request of a caller that sleeps.  The caller and the completion callback share it. */
struct sync_call {
	struct paxos_call call;		/* must be first: call_free() frees the whole struct */
	refcount_t refs;
	struct completion answered;
	bool reads_last_value;		/* the result of this barrier is not its own slot */
};

/**
 * paxos_group_get - find a group by its name
 * @net: the network namespace that the group was created in
 * @name: the group's name
 *
 * Context: any, including the pernet operations that create and destroy @net.
 * Return: the group, with a reference that paxos_group_put() releases; NULL if there is no such
 * group.
 */
struct paxos_group *paxos_group_get(struct net *net, const char *name)
{
	return paxos_group_find(net, name);
}

/**
 * paxos_group_put - release a reference to a group
 * @group: the group, or NULL
 *
 * Proposals that are in flight are still completed.
 *
 * Context: any.
 */
void paxos_group_put(struct paxos_group *group)
{
	if (group)
		paxos_group_drop(group);
}

/**
 * paxos_group_pin - keep a group from being deleted
 * @group: the group; a reference is held until paxos_group_unpin()
 * @user: describes the caller.  Its address identifies the pin until paxos_group_unpin()
 *
 * While a group is pinned, `group del` fails with a message that names a user.  The exit of the
 * group's network namespace still stops the group, and calls then fail with -ESHUTDOWN.
 *
 * If @user->storage is set, the group may use the kernel's memory reserves until it stops.  See
 * struct paxos_user.
 *
 * Context: process; may sleep.
 * Return: 0; -EINVAL: @user has no name; -ENOMEM; -ESHUTDOWN: the group was deleted.  With
 * @user->exclusive: -EOPNOTSUPP: the group was not added as exclusive; -EBUSY: it has an exclusive
 * pin already.
 */
int paxos_group_pin(struct paxos_group *group, struct paxos_user *user)
{
	int err = paxos_check_sleep();

	if (err)
		return err;
	if (!group || !user->name || !*user->name)
		return -EINVAL;
	if (user->exclusive && !paxos_group_has_owner(group))
		return -EOPNOTSUPP;
	err = paxos_pins_add(group, user);
	if (!err && user->storage) {
		mutex_lock(&group->lock);
		paxos_socket_use_reserves(&group->transmit.socket);
		mutex_unlock(&group->lock);
		/* Let paxos_diskwork_free_idle() allocate the buffers that storage needs. */
		paxos_engine_wake(group);
	}
	return err;
}

/**
 * paxos_group_unpin - remove a pin from a group
 * @group: the group, or NULL
 * @user: as given to paxos_group_pin(); nothing happens if it has no pin on @group
 *
 * Context: process; may sleep.
 */
void paxos_group_unpin(struct paxos_group *group, struct paxos_user *user)
{
	might_sleep();
	paxos_pins_remove(group, user);
}

/**
 * paxos_group_status - get this node's view of a group
 * @group: the group
 * @status: filled in
 *
 * Context: process, with interrupts and softirqs enabled; does not sleep.
 * Return: 0; -ESHUTDOWN: the group was deleted.
 */
int paxos_group_status(struct paxos_group *group, struct paxos_status *status)
{
	struct paxos_published *published = &group->published;
	const struct paxos_view *view = &published->view;

	if (!group)
		return -EINVAL;
	if (!paxos_group_read_trylock(group))
		return -ESHUTDOWN;
	*status = (struct paxos_status) {
		.node = group->node,
		.role = PAXOS_ROLE_LEARNER,
		.state = PAXOS_STATE_STARTING,
		.first = paxos_log_first(group->log),
		.delivered = paxos_log_delivered(group->log),
		.election_ms = group->election_ms,
	};
	paxos_group_read_unlock(group);
	memcpy(status->cluster, group->cluster, sizeof(status->cluster));
	spin_lock(&published->lock);
	switch (published->phase) {
	case PAXOS_PHASE_STARTING:
		break;
	case PAXOS_PHASE_STOPPED:
		status->state = published->stopped_state;
		strscpy(status->reason, published->reason, sizeof(status->reason));
		break;
	case PAXOS_PHASE_RUNNING:
		status->leader = view->leader;
		status->role = view->role;
		status->state = view->state;
		status->voter = view->voter;
		status->voters = view->voters;
		status->voters_up = view->voters_up;
		status->ballot = view->ballot;
		status->chosen = view->commit;
		status->durable = view->durable;
		status->snapshot = view->snapshot;
		status->trim_due = published->trim_due;
		strscpy(status->reason, view->reason, sizeof(status->reason));
		paxos_diagnose_silent(group, ktime_to_us(ktime_get()) - published->published_us,
				      status->reason);
		break;
	}
	spin_unlock(&published->lock);
	return 0;
}

/**
 * paxos_group_members - list the members of a group and their health
 * @group: the group
 * @members: filled in, in no particular order
 *
 * Health is this node's estimate, and can be wrong.  Do not base safety on it.
 *
 * Context: process, with interrupts and softirqs enabled; does not sleep.
 * Return: the number of members; -EAGAIN: the group is not running; -ESHUTDOWN: it was deleted.
 */
int paxos_group_members(struct paxos_group *group,
			struct paxos_member_status members[PAXOS_NODES_MAX])
{
	const struct paxos_view *view = &group->published.view;
	int count = 0;
	u32 i;

	if (!group)
		return -EINVAL;
	if (READ_ONCE(group->gone))
		return -ESHUTDOWN;
	spin_lock(&group->published.lock);
	if (group->published.phase != PAXOS_PHASE_RUNNING)
		count = -EAGAIN;
	for (i = 0; count >= 0 && count < PAXOS_NODES_MAX && i < view->peers; i++) {
		const struct paxos_peer_view *peer = &view->peer[i];

		if (peer->node && peer->member)
			members[count++] = (struct paxos_member_status) {
				.node = peer->node,
				.voter = peer->voter,
				.up = peer->up,
				.health = peer->health,
			};
	}
	spin_unlock(&group->published.lock);
	return count;
}

/**
 * paxos_group_reaches - check that messages pass in both directions between this node and another
 * @group: the group
 * @node: a member's id
 *
 * A member behind a firewall for incoming traffic is up, but receives nothing.  Like health, this
 * is an estimate.
 *
 * Context: process, with interrupts and softirqs enabled; does not sleep.
 * Return: true if @node is up, and does not report that it receives nothing from this node.
 */
bool paxos_group_reaches(struct paxos_group *group, u16 node)
{
	const struct paxos_view *view = &group->published.view;
	bool reaches = false;
	u32 i;

	if (!group)
		return false;
	spin_lock(&group->published.lock);
	for (i = 0; group->published.phase == PAXOS_PHASE_RUNNING && i < view->peers; i++)
		if (node && view->peer[i].node == node)
			reaches = view->peer[i].up && !view->peer[i].one_way;
	spin_unlock(&group->published.lock);
	return reaches;
}

/**
 * paxos_group_permits - check the current task's permission to use a group
 * @group: the group
 * @net: the namespace that paxos_group_get() found it in; the caller holds a reference
 *
 * For modules that offer a group to processes.  The check is the same as for proposals over
 * netlink.
 *
 * Context: process.
 * Return: true if the task belongs to the group's gid, or has CAP_NET_ADMIN in @net.
 */
bool paxos_group_permits(struct paxos_group *group, struct net *net)
{
	return group && ((gid_valid(group->gid) && in_egroup_p(group->gid)) ||
			 ns_capable(net->user_ns, CAP_NET_ADMIN));
}

/**
 * paxos_group_identity - get the identity and ancestry of a group's log
 * @group: the group
 * @identity: filled in
 *
 * Context: process, with interrupts and softirqs enabled; does not sleep.
 * Return: 0; -EAGAIN: the group is not running, or this node does not know the identity yet;
 * -ESHUTDOWN: the group was deleted.
 */
int paxos_group_identity(struct paxos_group *group, struct paxos_log_identity *identity)
{
	const struct paxos_lineage *lineage = &group->published.view.lineage;
	bool known;
	u32 i;

	if (!group)
		return -EINVAL;
	if (READ_ONCE(group->gone))
		return -ESHUTDOWN;
	memset(identity, 0, sizeof(*identity));
	spin_lock(&group->published.lock);
	known = lineage->known;
	memcpy(identity->id, lineage->id, sizeof(identity->id));
	identity->ancestors = lineage->ancestors;
	for (i = 0; i < lineage->ancestors; i++) {
		memcpy(identity->ancestor[i].id, lineage->ancestor[i].id, sizeof(identity->id));
		identity->ancestor[i].through = lineage->ancestor[i].through;
	}
	spin_unlock(&group->published.lock);
	return known ? 0 : -EAGAIN;
}

static void call_done(struct paxos_request *request)
{
	struct paxos_call *call = container_of(request, struct paxos_call, request);

	atomic_dec(&call->group->queue.callers);
	paxos_calls_answer(call);
	kfree(call);
}

static u32 timeout_ms(unsigned long timeout)
{
	unsigned long limit = msecs_to_jiffies(PAXOS_TIMEOUT_MAX_MS);

	return timeout ? jiffies_to_msecs(min(timeout, limit)) : PAXOS_TIMEOUT_DEFAULT_MS;
}

/* @size is the size of either struct paxos_call or struct sync_call. */
static struct paxos_call *call_new(struct paxos_group *group, enum paxos_kind kind,
				   unsigned long timeout, size_t size, gfp_t gfp)
{
	struct paxos_call *call = kzalloc(size, gfp);

	if (!call)
		return NULL;
	call->request.kind = kind;
	call->request.timeout_ms = timeout_ms(timeout);
	call->request.done = call_done;
	call->group = group;
	return call;
}

/*
 * Safe in atomic context if @call was allocated there, because its value then came from kmalloc().
 */
static void call_free(struct paxos_call *call)
{
	paxos_buf_put(call->request.value);
	kfree(call);
}

static struct paxos_call *proposal_new(struct paxos_group *group,
				       const struct paxos_proposal *proposal, size_t size,
				       gfp_t gfp)
{
	struct paxos_call *call = call_new(group, PAXOS_KIND_PROPOSE, proposal->timeout, size, gfp);

	if (!call)
		return NULL;
	/* The log keeps the value, so it is not charged to the caller. */
	call->request.value = paxos_buf_alloc(proposal->length, gfp & ~__GFP_ACCOUNT);
	if (!call->request.value) {
		kfree(call);
		return NULL;
	}
	call->request.data = memcpy(call->request.value->data, proposal->value, proposal->length);
	call->request.length = proposal->length;
	call->request.client = proposal->client;
	call->request.sequence = proposal->sequence & ~PAXOS_ORDERED;
	call->request.ordered = proposal->sequence & PAXOS_ORDERED;
	call->request.condition = proposal->conditional ? proposal->after + 1 : 0;
	return call;
}

/*
 * Proposals leave room for barriers, and both leave room for the commands that free space.  A busy
 * caller also leaves room for the @first request of each other caller.
 */
static int callers_limit(enum paxos_kind kind, bool first)
{
	if (kind == PAXOS_KIND_PROPOSE)
		return PAXOS_CALLERS_MAX + (first ? 2 : 0) * CALLERS_RESERVE;
	if (kind == PAXOS_KIND_BARRIER)
		return PAXOS_CALLERS_MAX + (first ? 3 : 1) * CALLERS_RESERVE;
	return PAXOS_CALLERS_MAX + 4 * CALLERS_RESERVE;
}

/* A foreign value can halt a state machine, and a trim can discard its only checkpoint. */
static bool is_reserved(const struct paxos_group *group, enum paxos_kind kind)
{
	return group->kernel == PAXOS_KERNEL_MACHINE &&
	       (kind == PAXOS_KIND_PROPOSE || kind == PAXOS_KIND_TRIM ||
		kind == PAXOS_KIND_INSTALLED);
}

static int submit_call(struct paxos_call *call)
{
	enum paxos_kind kind = call->request.kind;
	struct paxos_group *group = call->group;
	LIST_HEAD(requests);
	int count, err;

	if (!group)
		return -EINVAL;
	if (is_reserved(group, kind))
		return -EPERM;
	list_add(&call->request.list, &requests);
	/* The callback may run at once, and put the last reference to the group. */
	rcu_read_lock();
	count = atomic_inc_return(&group->queue.callers);
	if (count > callers_limit(kind, true))
		err = -ENOBUFS;
	else if (call->callback.done)
		err = paxos_calls_add(call, &requests, count > callers_limit(kind, false));
	else	/* A caller that sleeps has no other request. */
		err = paxos_queue_add(&group->queue, &requests);
	if (err)
		atomic_dec(&group->queue.callers);
	else
		paxos_engine_wake(group);
	rcu_read_unlock();
	return err;
}

/*
 * Submit @call, and arrange for @done to get its outcome.  @call is NULL if its allocation failed.
 */
static int submit_async(struct paxos_call *call, struct module *owner, paxos_done_fn done,
			void *ctx)
{
	int err = done ? -ENODEV : -EINVAL;

	if (!call)
		return -ENOMEM;
	call->callback = (struct paxos_callback) { .done = done, .ctx = ctx, .owner = owner };
	call->request.caller_id = done;
	if (!done || !try_module_get(owner))
		goto free;
	err = submit_call(call);
	if (!err)
		return 0;
	module_put(owner);
free:
	call_free(call);
	return err;
}

static int check_gfp(gfp_t gfp)
{
	return gfpflags_allow_blocking(gfp) ? paxos_check_sleep() : 0;
}

static int check_proposal(const struct paxos_proposal *proposal)
{
	if (!proposal->length || !proposal->value || !proposal->client != !proposal->sequence ||
	    proposal->sequence == PAXOS_ORDERED)
		return -EINVAL;
	if (proposal->conditional ? proposal->sequence & PAXOS_ORDERED : proposal->after)
		return -EINVAL;
	if (proposal->after > PAXOS_AFTER_MAX)
		return -ERANGE;
	return proposal->length > PAXOS_VALUE_MAX ? -EMSGSIZE : 0;
}

/**
 * paxos_propose_async - propose a value, and get the outcome in a callback
 * @group: the group
 * @proposal: the value and its options; copied before this returns
 * @gfp: allocation flags; GFP_ATOMIC in atomic context.  The copy of the value must then be
 *	physically contiguous, so a value above PAGE_SIZE can fail with -ENOMEM for as long as
 *	memory is fragmented.  Propose such values from process context
 * @done: called exactly once if this returns 0, and otherwise never.  It runs in process context
 *	with no lock held, possibly before this returns.  It may call this function again, and may
 *	put the group.  It must not wait for another proposal or sleep for long, because it blocks
 *	the group's other work.  Use paxos_cancel() before freeing what it needs
 * @ctx: passed to @done
 *
 * Context: any that @gfp allows.  On PREEMPT_RT, not from a hard interrupt.
 * Return: 0: the proposal was queued; -EINVAL: @done is NULL, the value is empty, or only one of
 * client and sequence is set; -EMSGSIZE: the value is longer than PAXOS_VALUE_MAX; -ENOMEM;
 * -ENOBUFS: the group has too many requests in flight, although a reserve admits one for each
 * @done; -ENODEV: the caller's module is being unloaded, or paxos_cancel() is cancelling such
 * requests; -ESHUTDOWN: the group was deleted; -EPERM: it has `kernel = machine`.
 */
int paxos_propose_async(struct paxos_group *group, const struct paxos_proposal *proposal,
			gfp_t gfp, paxos_done_fn done, void *ctx)
{
	int err = check_gfp(gfp) ?: check_proposal(proposal);

	if (err)
		return err;
	return submit_async(proposal_new(group, proposal, sizeof(struct paxos_call), gfp),
			    proposal->owner, done, ctx);
}

/**
 * paxos_barrier_async - request a slot for a linearizable read, and get it in a callback
 * @group: the group
 * @timeout: in jiffies; 0 means the default of ten seconds
 * @owner: THIS_MODULE or NULL; see struct paxos_proposal
 * @gfp: allocation flags; GFP_ATOMIC in atomic context
 * @done: as for paxos_propose_async().  It gets a slot S such that every value that was chosen
 *	before this call is at or below S.  That includes every value that any node had delivered,
 *	and every proposal that had been acknowledged
 * @ctx: passed to @done
 *
 * Context: any that @gfp allows.
 * Return: 0; -EINVAL, -ENOMEM, -ENOBUFS, -ENODEV, -ESHUTDOWN as for paxos_propose_async().
 */
int paxos_barrier_async(struct paxos_group *group, unsigned long timeout, struct module *owner,
			gfp_t gfp, paxos_done_fn done, void *ctx)
{
	return check_gfp(gfp) ?:
	       submit_async(call_new(group, PAXOS_KIND_BARRIER, timeout, sizeof(struct paxos_call),
				     gfp), owner, done, ctx);
}

static void sync_call_put(struct sync_call *sync_call)
{
	if (refcount_dec_and_test(&sync_call->refs))
		kfree(sync_call);
}

/* Completion callback for a synchronous caller, which may have been killed in the meantime. */
static void sync_call_done(struct paxos_request *request)
{
	struct sync_call *sync_call = container_of(request, struct sync_call, call.request);

	if (sync_call->reads_last_value && !request->error) {
		request->slot = request->last_value - 1;
		request->error = request->last_value ? 0 : -EAGAIN;
	}
	atomic_dec(&sync_call->call.group->queue.callers);
	complete(&sync_call->answered);
	sync_call_put(sync_call);
}

/*
 * Submit @call and wait for its outcome.  @call is part of a struct sync_call, or NULL if its
 * allocation failed.
 */
static int submit_and_wait(struct paxos_call *call, u64 *slot)
{
	struct sync_call *sync_call = container_of(call, struct sync_call, call);
	int err;

	if (!call)
		return -ENOMEM;
	/* One reference for the caller, and one for the completion callback. */
	refcount_set(&sync_call->refs, 2);
	init_completion(&sync_call->answered);
	call->request.done = sync_call_done;
	/* In a paxos_done_fn, the engine would wait for itself, and not even time out. */
	if (call->group && current == call->group->thread && !READ_ONCE(call->group->gone))
		err = -EDEADLK;
	else
		err = submit_call(call);
	if (err) {
		call_free(call);
		return err;
	}
	if ((current->flags & (PF_KTHREAD | PF_NOFREEZE)) == PF_KTHREAD)
		pr_warn_once("the freezable thread %s waits for a group, which can abort a suspend\n",
			     current->comm);
	if (wait_for_completion_killable(&sync_call->answered)) {
		/* The request stays allocated until both references are dropped. */
		paxos_queue_abandon(&call->group->queue, &call->request);
		paxos_engine_wake(call->group);
		err = -EINTR;
	} else {
		err = call->request.error;
		if (slot && (!err || err == -EALREADY || err == -EBADSLT))
			*slot = call->request.slot;
	}
	sync_call_put(sync_call);
	return err;
}

/**
 * paxos_propose - propose a value and wait until it is chosen
 * @group: the group; the caller holds a reference until this returns
 * @value: the bytes to propose
 * @length: 1..PAXOS_VALUE_MAX
 * @timeout: in jiffies; 0 means the default of ten seconds
 * @slot: on success, set to the slot that the value was chosen in; may be NULL
 *
 * A retry after an unknown outcome can append the value twice.  paxos_propose_sync() avoids that.
 *
 * Context: process; sleeps, and a fatal signal ends the wait.
 * Not from a paxos_done_fn, nor from a freezable thread or work item.
 * Return: 0; -EINVAL, -EMSGSIZE, -ENOMEM, -ENOBUFS, -EPERM as for paxos_propose_async();
 * -ETIMEDOUT, -EINTR (killed), -EIO (this node was suspended) or -ESHUTDOWN (the group was
 * deleted): the outcome is unknown; -EHOSTUNREACH: the proposal was withdrawn before it left this
 * node; -ENOSPC: the journal is full.
 */
int paxos_propose(struct paxos_group *group, const void *value, size_t length,
		  unsigned long timeout, u64 *slot)
{
	struct paxos_proposal proposal = {
		.value = value,
		.length = length,
		.timeout = timeout,
	};

	return paxos_propose_sync(group, &proposal, slot);
}

/**
 * paxos_propose_sync - propose a value with options, and wait until it is chosen
 * @group: the group; the caller holds a reference until this returns
 * @proposal: the value and its options; its owner is ignored
 * @slot: on success, set to the slot that the value was chosen in.  With -EALREADY, set to the
 *	client's newest delivered sequence number, and with -EBADSLT to the slot of the log's last
 *	value.  May be NULL
 *
 * If @proposal has a client id, the call can be repeated after any error, on any node.  The value
 * is delivered at most once, within the limits described at PAXOS_PROPOSAL_A_CLIENT.
 *
 * Context: as for paxos_propose().
 * Return: as for paxos_propose(), but never -EHOSTUNREACH with a client id; -EALREADY, -ESTALE,
 * -ENOLINK, -EEXIST, -EBADSLT and -EOPNOTSUPP as for a paxos_done_fn; -ERANGE.
 */
int paxos_propose_sync(struct paxos_group *group, const struct paxos_proposal *proposal, u64 *slot)
{
	int err;

	err = paxos_check_sleep() ?: check_proposal(proposal);
	return err ?: submit_and_wait(proposal_new(group, proposal, sizeof(struct sync_call),
						   GFP_KERNEL), slot);
}

/**
 * paxos_barrier - get a slot for a linearizable read
 * @group: the group; the caller holds a reference until this returns
 * @timeout: in jiffies; 0 means the default of ten seconds
 * @slot: on success, set to a slot S.  Every value that any node had delivered before this call is
 *	at or below S, as is every acknowledged proposal.  A state machine that has applied the log
 *	through S is therefore up to date
 *
 * Context: process; sleeps, and a fatal signal ends the wait.
 * Not from a paxos_done_fn, nor from a freezable thread or work item.
 * Return: 0; -ENOMEM, -ENOBUFS, -ESHUTDOWN as for paxos_propose_async(); -EINTR;
 * -EHOSTUNREACH: no majority confirmed the barrier in time.
 */
int paxos_barrier(struct paxos_group *group, unsigned long timeout, u64 *slot)
{
	return paxos_check_sleep() ?:
	       submit_and_wait(call_new(group, PAXOS_KIND_BARRIER, timeout,
					sizeof(struct sync_call), GFP_KERNEL), slot);
}

/**
 * paxos_last_value - read the slot of the log's last value
 * @group: the group; the caller holds a reference until this returns
 * @timeout: in jiffies; 0 means the default of ten seconds
 * @slot: on success, set to the slot that a condition must name; 0 if the log has no value
 *
 * The read is linearizable, and writes nothing.  The slot may be trimmed, or not yet delivered.
 *
 * Context: as for paxos_barrier().
 * Return: as for paxos_barrier(); -EAGAIN: this node lags behind a peer of version 0.8.0.
 */
int paxos_last_value(struct paxos_group *group, unsigned long timeout, u64 *slot)
{
	struct paxos_call *call;
	int err = paxos_check_sleep();

	if (err)
		return err;
	call = call_new(group, PAXOS_KIND_BARRIER, timeout, sizeof(struct sync_call), GFP_KERNEL);
	if (call)
		container_of(call, struct sync_call, call)->reads_last_value = true;
	return submit_and_wait(call, slot);
}

/* Run a trim or a snapshot installation on this node, and wait for it with the longest timeout. */
static int run_command(struct paxos_group *group, enum paxos_kind kind, u64 slot)
{
	int err = paxos_check_sleep();
	struct paxos_call *call;

	if (err)
		return err;
	call = call_new(group, kind, msecs_to_jiffies(PAXOS_TIMEOUT_MAX_MS),
			sizeof(struct sync_call), GFP_KERNEL);
	if (call)
		call->request.through = slot;
	return submit_and_wait(call, NULL);
}

/**
 * paxos_trim - discard old slots on this node
 * @group: the group; the caller holds a reference until this returns
 * @slot: the new trim point; the state machine must have a durable snapshot through this slot
 *
 * Context: process; sleeps until the trim point is durable, and a fatal signal ends the wait.
 * Not from a paxos_done_fn, nor from a freezable thread or work item.
 * Return: 0; -ENOMEM, -ENOBUFS, -ESHUTDOWN, -EPERM as for paxos_propose_async(); -EINTR;
 * -ETIMEDOUT; -ERANGE: this node has not delivered @slot yet; -ENOSPC: the journal is full, and
 * this trim would free too little; -EUCLEAN: a slot at or below @slot is corrupt; -EIO: the disk
 * failed.
 */
int paxos_trim(struct paxos_group *group, u64 slot)
{
	return run_command(group, PAXOS_KIND_TRIM, slot);
}

/**
 * paxos_snapshot_installed - report that the state machine has installed a snapshot
 * @group: the group; the caller holds a reference until this returns
 * @slot: the last slot that the snapshot covers; learning resumes after it
 *
 * Context: process; sleeps until the membership and deduplication table for @slot has been fetched
 * from a peer and is durable.  A fatal signal ends the wait.
 * Not from a paxos_done_fn, nor from a freezable thread or work item.
 * Return: 0; -ENOMEM, -ENOBUFS, -ESHUTDOWN, -EPERM as for paxos_propose_async(); -EINTR; -EINVAL:
 * @slot is 0 or too large; -ERANGE: no reachable peer knows @slot to be chosen; -ESTALE: @slot is
 * below every peer's trim point; -EHOSTUNREACH: no peer replies; -ETIMEDOUT; -EIO: the disk failed.
 */
int paxos_snapshot_installed(struct paxos_group *group, u64 slot)
{
	if (!slot || slot >= PAXOS_SLOT_LIMIT)
		return -EINVAL;
	return run_command(group, PAXOS_KIND_INSTALLED, slot);
}

static int change_claim(struct paxos_group *group, enum paxos_kind kind, const char *name, u64 slot,
			unsigned long timeout, u64 *trimmed)
{
	int err = paxos_check_sleep();
	struct paxos_call *call;

	if (err)
		return err;
	if (!name || !paxos_name_valid(name) || slot >= PAXOS_SLOT_LIMIT)
		return -EINVAL;
	call = call_new(group, kind, timeout, sizeof(struct sync_call), GFP_KERNEL);
	if (!call)
		return -ENOMEM;
	strscpy(call->request.claim, name, sizeof(call->request.claim));
	call->request.through = slot;
	return submit_and_wait(call, trimmed);
}

/**
 * paxos_claim_set - create or move a claim on this node's log
 * @group: the group; the caller holds a reference until this returns
 * @name: 1..PAXOS_NAME_MAX bytes of [A-Za-z0-9_.-]
 * @slot: automatic trimming keeps every slot after it; 0 keeps the whole log
 * @timeout: in jiffies; 0 means the default of ten seconds
 * @trimmed: set to the trim point on success; may be NULL.  If it is above @slot, the
 *	slots between them were already trimmed
 *
 * A claim survives restarts.  It does not restrict paxos_trim() or
 * paxos_snapshot_installed(), and they do not move it.  A state machine's trims ignore it too.
 *
 * Context: process; sleeps until the claim is durable, and a fatal signal ends the wait.
 * Not from a paxos_done_fn, nor from a freezable thread or work item.
 * Return: 0; -EINVAL; -ENOMEM, -ENOBUFS, -ESHUTDOWN as for paxos_propose_async(); -ENOSPC:
 * there are PAXOS_CLAIMS_MAX claims; -ETIMEDOUT, -EINTR or -EIO: the outcome is unknown.
 */
int paxos_claim_set(struct paxos_group *group, const char *name, u64 slot, unsigned long timeout,
		    u64 *trimmed)
{
	return change_claim(group, PAXOS_KIND_CLAIM_SET, name, slot, timeout, trimmed);
}

/**
 * paxos_claim_del - remove a claim from this node's log
 * @group: the group; the caller holds a reference until this returns
 * @name: the name of the claim
 * @timeout: in jiffies; 0 means the default of ten seconds
 *
 * Context: as for paxos_claim_set().
 * Return: as for paxos_claim_set(); -ENOENT: no such claim.
 */
int paxos_claim_del(struct paxos_group *group, const char *name, unsigned long timeout)
{
	return change_claim(group, PAXOS_KIND_CLAIM_DEL, name, 0, timeout, NULL);
}
