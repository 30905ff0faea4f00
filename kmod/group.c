// SPDX-License-Identifier: GPL-2.0
/*
 * The lifecycle of a group: allocates struct paxos_group, starts it and tears it down.
 *
 * The "group add" handler does only what needs the caller's context, and waits for no disk: it
 * reserves the name, takes the device and binds the socket.  start_work then reads the node's
 * identity from the superblock, makes the group visible by name, replies to the caller and replays
 * the journal.  It holds the namespace until the reply, so a hung disk keeps the namespace alive.
 *
 * The code that removes a group from its namespace's list ("group del" or the namespace's exit)
 * ends the group by queueing end_work once.  That work item hands leadership over; stops the
 * replay, the thread and the background work; finishes all requests; closes the socket and the
 * journal; replies to "group del"; and drops the list's reference.  By then the group is reachable
 * only through existing references, whose holders find the queue closed and the log gone.  The
 * memory is freed with the last reference, which may be dropped in any context.
 *
 * The namespace's exit does not wait.  It closes the socket itself, because a kernel socket holds
 * no reference to its namespace, and leaves the rest to end_work.
 *
 * Each group holds a reference to the module until the end of its end_work, and module exit flushes
 * the workqueue.
 *
 * Lock order: paxos_net.lock, paxos_group.lock, and then the IRQ-safe locks.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/kthread.h>
#include <linux/mm.h>
#include <linux/module.h>
#include <linux/random.h>
#include <linux/slab.h>
#include <linux/vmalloc.h>
#include <net/genetlink.h>
#include <net/net_namespace.h>

#include "disk/journal.h"
#include "disk/log.h"
#include "engine/engine.h"
#include "extack.h"
#include "group.h"
#include "netlink/family.h"
#include "netlink/requester.h"

static void wake_engine(void *data)
{
	paxos_engine_wake(data);
}

/*
 * Allocate the group's large parts.  free_parts() frees them, also after a failure.  vmalloc
 * rounds up to pages, whereas kvzalloc() would round up to a power of two.
 */
static int alloc_parts(struct paxos_group *group, gfp_t gfp)
{
	group->replica = __vmalloc(paxos_replica_size(), gfp | __GFP_ZERO);
	group->batch = __vmalloc(sizeof(*group->batch), gfp | __GFP_ZERO);
	group->fx = __vmalloc(sizeof(*group->fx), gfp | __GFP_ZERO);
	group->incoming = kvzalloc(sizeof(*group->incoming), gfp);
	group->keys = __vmalloc(sizeof(*group->keys), gfp | __GFP_ZERO);
	if (!group->replica || !group->batch || !group->fx || !group->incoming || !group->keys)
		return -ENOMEM;
	group->fx->arena = __vmalloc(PAXOS_ARENA_SIZE, gfp);
	group->fx->batch = group->batch;
	if (!group->fx->arena)
		return -ENOMEM;
	paxos_diskwork_init(&group->diskwork);
	return paxos_transmit_init(&group->transmit, group->replica);
}

/* The engine thread, start_work and the server must have stopped, or never have started. */
static void free_parts(struct paxos_group *group)
{
	paxos_diskwork_exit(&group->diskwork);
	paxos_transmit_exit(&group->transmit);
	kvfree_sensitive(group->keys, sizeof(*group->keys));
	kvfree(group->incoming);
	paxos_reports_exit(&group->reports);
	if (group->fx)
		vfree(group->fx->arena);
	kvfree(group->fx);
	/* An unwritten batch holds references to values. */
	if (group->batch)
		paxos_batch_drop(group->batch);
	vfree(group->batch);
	if (group->replica && group->nonce)
		paxos_replica_exit(group->replica);
	kvfree(group->replica);
	paxos_container_exit(&group->container);
}

static void start_work(struct work_struct *work);
static void end_work(struct work_struct *work);

static struct paxos_group *alloc_group(struct net *net, const struct paxos_group_request *request)
{
	gfp_t gfp = request->confined ? GFP_KERNEL_ACCOUNT : GFP_KERNEL;
	struct paxos_group *group = __vmalloc(sizeof(*group), gfp | __GFP_ZERO);

	if (!group)
		return NULL;
	strscpy(group->name, request->name, sizeof(group->name));
	group->generation = get_random_u64() ?: 1;
	group->heartbeat_ms = request->heartbeat_ms;
	group->election_ms = request->election_ms;
	group->mode = request->mode;
	group->learn = request->learn;
	group->gid = request->gid;
	memcpy(group->profiles.gid, request->gid_name, sizeof(group->profiles.gid));
	group->gid_snapshots = request->gid_snapshots;
	group->exclusive = request->exclusive;
	group->kernel = request->kernel;
	group->retain.values = request->retain;
	group->retain.keep_copy = request->keep_copy;
	group->listen = request->listen;
	group->net = net;
	kref_init(&group->refs);
	init_rwsem(&group->readers);
	mutex_init(&group->lock);
	spin_lock_init(&group->published.lock);
	spin_lock_init(&group->peers.lock);
	spin_lock_init(&group->link.lock);
	rcuwait_init(&group->wait);
	INIT_WORK(&group->start_work, start_work);
	INIT_WORK(&group->end_work, end_work);
	paxos_container_init(&group->container, request->confined);
	paxos_queue_init(&group->queue);
	paxos_calls_init(&group->calls);
	paxos_announcer_init(&group->announcer);
	paxos_server_init(&group->server);
	paxos_channels_init(&group->channels);
	paxos_learners_init(&group->learners);
	paxos_pins_init(&group->pins);
	paxos_stats_init(&group->stats);
	paxos_handover_init(&group->leadership, request->priority, request->never_lead);
	if (alloc_parts(group, gfp)) {
		free_parts(group);
		vfree(group);
		return NULL;
	}
	return group;
}

/*
 * Check the role that the caller expects against the disk.  A node that was formatted as a voter
 * cannot be a learner.  A node that was formatted to join cannot be a voter at its first start, but
 * may have been promoted before a later one.
 */
static int check_role(const struct paxos_group *group, const struct paxos_group_request *request,
		      struct netlink_ext_ack *extack)
{
	bool voter = false;
	u32 i;

	for (i = 0; i < group->members; i++)
		if (group->member[i].node == group->node)
			voter = group->member[i].voter;
	if (request->role == PAXOS_ROLE_LEARNER && voter) {
		paxos_extack(extack, request->role_attr,
			     "node %u was formatted as a voter, so its role cannot be learner",
			     group->node);
		return -EINVAL;
	}
	if (request->role == PAXOS_ROLE_FOLLOWER && !voter && group->first_start) {
		paxos_extack(extack, request->role_attr,
			     "node %u was formatted with --join, so it is a learner until promoted",
			     group->node);
		return -EINVAL;
	}
	return 0;
}

/* Check that the device belongs to the node that the caller expects. */
static int check_owner(const struct paxos_group *group,
		       const struct paxos_group_request *request, struct netlink_ext_ack *extack)
{
	if (!request->node || request->node == group->node)
		return 0;
	paxos_extack(extack, request->node_attr,
		     "device belongs to node %u, not to node %u; check the device path",
		     group->node, request->node);
	return -EMEDIUMTYPE;
}

/*
 * Check the setting "kernel" against the applications that the disk records.  Only a machine's
 * group protects the checkpoints in its log, and only other groups respect claims.
 */
static int check_application(const struct paxos_group *group, struct netlink_ext_ack *extack)
{
	bool machine = group->kernel == PAXOS_KERNEL_MACHINE;
	u64 found = group->reports.applications;
	u32 i;

	for (i = 0; i < PAXOS_APPLICATIONS; i++)
		if (paxos_claims_find(group->claims.durable, paxos_application_name(i)))
			found |= BIT(i);
	if (!found || machine == !!(found & BIT(PAXOS_MACHINE_INDEX)))
		return 0;
	if (machine)
		NL_SET_ERR_MSG(extack,
			       "the log belongs to libpaxos or Redis; kernel = machine needs a new group");
	else
		NL_SET_ERR_MSG(extack,
			       "the log holds a kernel state machine's state; start it with kernel = machine");
	return -EMEDIUMTYPE;
}

/*
 * Copy the node's identity from the superblock and check it.  Fails with -EEXIST if another group
 * in this namespace already runs the same node of the same cluster.
 */
static int identify_node(struct paxos_net *pn, struct paxos_group *group,
			 const struct paxos_group_request *request, struct netlink_ext_ack *extack)
{
	const struct paxos_super *super = paxos_journal_super(group->journal);
	struct paxos_group *other;
	int err;
	u32 i;

	memcpy(group->cluster, super->cluster, sizeof(group->cluster));
	group->node = le16_to_cpu(super->node);
	group->members = super->members;
	for (i = 0; i < group->members; i++) {
		group->member[i].node = le16_to_cpu(super->member[i].node);
		group->member[i].voter = super->member[i].voter;
		group->member[i].known = super->member[i].known;
		memcpy(group->member[i].disk, super->member[i].disk,
		       sizeof(group->member[i].disk));
	}
	group->join = paxos_super_joins(super);
	group->first_start = !super->incarnation;
	err = check_owner(group, request, extack) ?: check_role(group, request, extack);
	if (err)
		return err;
	mutex_lock(&pn->lock);
	list_for_each_entry(other, &pn->groups, list) {
		if (!other->known || other->node != group->node ||
		    memcmp(other->cluster, group->cluster, sizeof(group->cluster)))
			continue;
		paxos_extack(extack, request->device_attr,
			     "group %s already runs node %u of this cluster", other->name,
			     group->node);
		err = -EEXIST;
		break;
	}
	group->known = !err;
	mutex_unlock(&pn->lock);
	return err;
}

/* Add the keys from "group add", for this cluster.  The first one is used for sending. */
static void add_initial_keys(struct paxos_group *group)
{
	const struct paxos_group_request *request = group->request;
	u32 id;

	group->keys->exclusive = group->exclusive;
	if (request->insecure)
		paxos_keys_add(group->keys, NULL, group->cluster, &id);
	if (request->key)
		paxos_keys_add(group->keys, request->key, group->cluster, &id);
	if (request->next_key)
		paxos_keys_add(group->keys, request->next_key, group->cluster, &id);
	group->published.keys = group->keys->view;
}

static int create_thread(struct paxos_group *group)
{
	struct task_struct *thread;

	thread = kthread_create(paxos_engine_thread, group, "paxos/%s", group->name);
	if (IS_ERR(thread))
		return PTR_ERR(thread);
	group->thread = thread;
	return 0;
}

/* The thread of a container's group is created early, because only the caller can confine it. */
static int create_confined_thread(struct paxos_group *group, struct netlink_ext_ack *extack)
{
	int err = create_thread(group);

	if (err)
		return err;
	err = paxos_container_adopt(group->thread);
	if (!err)
		return 0;
	NL_SET_ERR_MSG(extack, "cannot move the group's thread into the caller's cgroup");
	kthread_stop(group->thread);
	return err;
}

/* The steps of "group add" that wait for the disk, or that depend on the superblock. */
static int complete_group(struct paxos_net *pn, struct paxos_group *group,
			  struct netlink_ext_ack *extack)
{
	int err;

	err = paxos_journal_open(group->journal, extack) ?:
	      identify_node(pn, group, group->request, extack);
	if (err)
		return err;
	add_initial_keys(group);
	paxos_claims_load(group);
	paxos_reports_load(group);
	paxos_profiles_load(group);
	err = check_application(group, extack);
	if (err)
		return err;
	paxos_container_enter(&group->container);
	group->log = paxos_log_new(group->journal);
	paxos_container_leave();
	if (!group->log)
		return -ENOMEM;
	err = group->thread ? 0 : create_thread(group);
	if (err)
		paxos_log_free(group->log);
	return err;
}

/* Undo what paxos_group_create() did: the device and the name are free on return. */
static void undo_create(struct paxos_net *pn, struct paxos_group *group)
{
	if (group->thread)
		kthread_stop(group->thread);
	paxos_socket_close(&group->transmit.socket);
	paxos_resume_unwatch(group);
	paxos_backing_close(&group->backing, group->journal);
	mutex_lock(&pn->lock);
	paxos_group_unlist(pn, group);
	mutex_unlock(&pn->lock);
	free_parts(group);
}

static void begin_group(struct paxos_net *pn, struct paxos_group *group)
{
	paxos_socket_attach(&group->transmit.socket, wake_engine, group);
	paxos_journal_on_complete(group->journal, wake_engine, group);
	paxos_journal_set_stats(group->journal, &group->stats);
	paxos_diskwork_attach(group);
	wake_up_process(group->thread);
	/* From here on the group can be deleted; end_work waits for start_work. */
	mutex_lock(&pn->lock);
	/* Pairs with paxos_group_find(). */
	smp_store_release(&group->ready, true);
	mutex_unlock(&pn->lock);
	paxos_machines_announce(group->net, group->name);
	/* Let the engine send the GROUP_ADDED event. */
	paxos_engine_wake(group);
}

/* Complete the group and reply to "group add".  Returns false if that failed and freed it. */
static bool finish_add(struct paxos_group *group)
{
	struct paxos_group_request *request = group->request;
	struct net *net = group->net;
	struct paxos_extack own = {};
	int err;

	err = complete_group(paxos_net(net), group, &own.extack);
	if (err)
		undo_create(paxos_net(net), group);
	else
		begin_group(paxos_net(net), group);
	group->request = NULL;
	request->done(request, group, err, &own.extack);
	put_net(net);
	if (!err)
		return true;
	paxos_group_drop(group);
	module_put(THIS_MODULE);
	return false;
}

static void start_work(struct work_struct *work)
{
	struct paxos_group *group = container_of(work, struct paxos_group, start_work);

	if (finish_add(group))
		paxos_engine_start(group);
}

/**
 * paxos_group_create - create a group and queue its start
 * @net: its network namespace
 * @request: the validated parameters; on success, in use until its @done is called
 * @extack: receives the error message
 *
 * Context: the caller's netlink handler, because the device's file descriptor belongs to the
 * caller and the address is bound with the caller's permissions.  Waits for no disk.
 * Return: 0 if @request->done will be called with the result; otherwise a negative errno.
 */
int paxos_group_create(struct net *net, struct paxos_group_request *request,
		       struct netlink_ext_ack *extack)
{
	struct paxos_net *pn = paxos_net(net);
	struct paxos_group *group;
	int err;

	if (!try_module_get(THIS_MODULE)) {
		NL_SET_ERR_MSG(extack, "the module is being unloaded");
		return -EBUSY;
	}
	err = -ENOMEM;
	group = alloc_group(net, request);
	if (!group)
		goto put_module;
	err = paxos_group_enlist(pn, group, request, extack);
	if (err)
		goto free_group;
	group->journal = paxos_journal_take(request->device_fd, request->device, extack);
	if (IS_ERR(group->journal)) {
		err = PTR_ERR(group->journal);
		goto unlist;
	}
	err = paxos_backing_open(&group->backing, request->backing_fd, extack) ?:
	      paxos_socket_open(&group->transmit.socket, net, &request->listen,
				request->listen_attr, extack);
	if (err)
		goto close_journal;
	err = request->confined ? create_confined_thread(group, extack) : 0;
	if (err)
		goto close_socket;
	paxos_resume_watch(group);
	group->request = request;
	get_net(net);
	queue_work(paxos_groups_workqueue, &group->start_work);
	return 0;

close_socket:
	paxos_socket_close(&group->transmit.socket);
close_journal:
	paxos_backing_close(&group->backing, group->journal);
unlist:
	mutex_lock(&pn->lock);
	paxos_group_unlist(pn, group);
	mutex_unlock(&pn->lock);
free_group:
	free_parts(group);
	paxos_group_drop(group);
put_module:
	module_put(THIS_MODULE);
	return err;
}

/* Tear down a group that is no longer on its namespace's list; see the top of this file. */
static void end_work(struct work_struct *work)
{
	struct paxos_group *group = container_of(work, struct paxos_group, end_work);
	const u64 *count = group->stats.now.count;
	LIST_HEAD(done);

	paxos_handover_before_stop(group);
	/* start_work owns the replica until it returns, and the thread owns it afterwards. */
	WRITE_ONCE(group->stop, true);
	cancel_work_sync(&group->start_work);
	kthread_stop(group->thread);
	/* With the thread stopped, no new background work is queued. */
	paxos_server_stop(&group->server);
	paxos_diskwork_stop(&group->diskwork);
	paxos_announcer_stop(&group->announcer);

	mutex_lock(&group->lock);
	group->phase = PAXOS_PHASE_STOPPED;
	paxos_queue_close(&group->queue);
	list_splice_init(&group->queue.done, &done);
	paxos_socket_close(&group->transmit.socket);
	mutex_unlock(&group->lock);
	paxos_requests_complete(&done);
	paxos_channels_close(&group->channels);
	paxos_reports_close(group);

	down_write(&group->readers);
	WRITE_ONCE(group->gone, true);
	up_write(&group->readers);
	paxos_learners_close(group);
	paxos_link_wake(&group->link);
	paxos_log_free(group->log);
	paxos_resume_unwatch(group);
	paxos_backing_close(&group->backing, group->journal);
	pr_info("group %s: stopped; datagrams: %llu received, %llu malformed, %llu foreign, %llu dropped for lack of memory, %llu sent, %llu unsent\n",
		group->name, count[PAXOS_STATS_A_RECEIVED], count[PAXOS_STATS_A_MALFORMED],
		count[PAXOS_STATS_A_FOREIGN], count[PAXOS_STATS_A_NO_MEMORY],
		count[PAXOS_STATS_A_SENT], count[PAXOS_STATS_A_UNSENT]);
	free_parts(group);

	if (group->end.net) {
		paxos_events_gone(group, group->end.net);
		paxos_requester_reply(group->end.requester, group->end.reply, group->end.ack);
		paxos_requester_put(group->end.requester);
		put_net(group->end.net);
	}
	paxos_group_drop(group);
	module_put(THIS_MODULE);
}

/*
 * Remove the group @name from the list, so that the caller can pass it to paxos_group_end().
 * Returns NULL if there is no such group, or ERR_PTR(-EBUSY) if a kernel user has pinned it;
 * @extack then points to @attr, the attribute with the name.
 */
struct paxos_group *paxos_group_detach(struct net *net, const char *name, const struct nlattr *attr,
				       struct netlink_ext_ack *extack)
{
	struct paxos_net *pn = paxos_net(net);
	struct paxos_group *group, *found = NULL;
	int err;

	mutex_lock(&pn->lock);
	list_for_each_entry(group, &pn->groups, list) {
		if (!group->ready || strcmp(group->name, name))
			continue;
		err = paxos_pins_close(&group->pins, attr, extack);
		if (!err)
			paxos_group_unlist(pn, group);
		found = err ? ERR_PTR(err) : group;
		break;
	}
	mutex_unlock(&pn->lock);
	return found;
}

/**
 * paxos_group_end - queue the teardown of a detached group, and reply when it is done
 * @group: the result of paxos_group_detach(); the caller must not use it afterwards
 * @net: its network namespace
 * @requester: receives @answer once the device is free; the caller's reference is consumed
 * @answer: the reply; consumed
 * @ack: its acknowledgment, or NULL; consumed
 */
void paxos_group_end(struct paxos_group *group, struct net *net, struct paxos_requester *requester,
		     struct sk_buff *answer, struct sk_buff *ack)
{
	/* Keep the namespace until the reply has been sent. */
	group->end.net = get_net(net);
	group->end.requester = requester;
	group->end.reply = answer;
	group->end.ack = ack;
	queue_work(paxos_groups_workqueue, &group->end_work);
}

/* End all groups of the exiting namespace @net, without waiting for a disk. */
void paxos_group_end_all(struct net *net)
{
	struct paxos_net *pn = paxos_net(net);
	struct paxos_group *group, *next;

	mutex_lock(&pn->lock);
	list_for_each_entry_safe(group, next, &pn->groups, list) {
		paxos_group_unlist(pn, group);
		paxos_pins_force_close(&group->pins);
		mutex_lock(&group->lock);
		paxos_socket_close(&group->transmit.socket);
		WRITE_ONCE(group->net, NULL);
		mutex_unlock(&group->lock);
		queue_work(paxos_groups_workqueue, &group->end_work);
	}
	mutex_unlock(&pn->lock);
}

/*
 * Can @node be a peer?  True if it is a known node, or if it may belong to a configuration that
 * this node has not learned or replayed yet.  Any id may do so if this node was formatted to join,
 * has restarted and is not running yet, or has no quorum after bootstrap and so may have missed a
 * change.
 */
bool paxos_group_may_be_peer(struct paxos_group *group, u16 node)
{
	struct paxos_published *published = &group->published;
	bool running, known;
	u32 i;

	spin_lock(&published->lock);
	running = published->phase == PAXOS_PHASE_RUNNING;
	known = running && published->view.voters_up < published->view.need &&
		published->view.state != PAXOS_STATE_UNCONFIRMED;
	for (i = 0; running && i < published->view.peers; i++)
		known |= published->view.peer[i].node == node;
	spin_unlock(&published->lock);
	if (running || !group->first_start)
		return known || group->join || !running;
	for (i = 0; i < group->members; i++)
		known |= group->member[i].node == node;
	return known || group->join;
}
