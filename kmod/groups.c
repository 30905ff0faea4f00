// SPDX-License-Identifier: GPL-2.0
/*
 * The list of groups in each network namespace, and the module's workqueue pointers.
 *
 * Lookups by name use RCU, and work in any context.  Changes to the list hold paxos_net.lock.  The
 * list holds a reference to each group, a lookup takes another, and the group's memory is freed
 * with the last one.  group.c creates and stops groups.
 */
#include <linux/ctype.h>
#include <linux/hashtable.h>
#include <linux/jhash.h>
#include <linux/slab.h>
#include <net/net_namespace.h>
#include <net/netns/generic.h>

#include "extack.h"
#include "group.h"

struct workqueue_struct *paxos_groups_workqueue;
struct workqueue_struct *paxos_workqueue;
struct workqueue_struct *paxos_callback_workqueue;
struct workqueue_struct *paxos_storage_workqueue;
struct workqueue_struct *paxos_diskwork_workqueue;

unsigned int paxos_net_id;

/*
 * The groups of all namespaces, by namespace and name.  Lookups cannot use paxos_net, because other
 * modules' pernet operations run before it is allocated and after it is freed.
 */
static DEFINE_HASHTABLE(names, 8);
static DEFINE_SPINLOCK(names_lock);	/* serializes changes */

/* All groups that are not freed yet, newest first.  Kernel callers may still use a deleted one. */
static HLIST_HEAD(in_memory);
static DEFINE_RAW_SPINLOCK(in_memory_lock);	/* a group may be put in any context */

/* Return this module's state for @net. */
struct paxos_net *paxos_net(struct net *net)
{
	return net_generic(net, paxos_net_id);
}

static void free_group(struct kref *refs)
{
	struct paxos_group *group = container_of(refs, struct paxos_group, refs);
	unsigned long flags;

	raw_spin_lock_irqsave(&in_memory_lock, flags);
	hlist_del_init(&group->in_memory);
	raw_spin_unlock_irqrestore(&in_memory_lock, flags);
	kfree_rcu(group, rcu);
}

/* Drop a reference.  Any context. */
void paxos_group_drop(struct paxos_group *group)
{
	kref_put(&group->refs, free_group);
}

/*
 * Iterate over all groups, including deleted ones: exchange the reference to @group for one to the
 * next group.  NULL begins and ends the iteration.  Process context.
 */
struct paxos_group *paxos_group_next(struct paxos_group *group)
{
	struct paxos_group *next;

	raw_spin_lock_irq(&in_memory_lock);
	next = hlist_entry_safe(group ? group->in_memory.next : in_memory.first,
				struct paxos_group, in_memory);
	hlist_for_each_entry_from(next, in_memory)
		if (kref_get_unless_zero(&next->refs))
			break;
	raw_spin_unlock_irq(&in_memory_lock);
	if (group)
		paxos_group_drop(group);
	return next;
}

/* Take a reference to @group, which may be NULL or freed.  Returns false if so. */
bool paxos_group_try_hold(struct paxos_group *group)
{
	struct paxos_group *other = NULL;

	while ((other = paxos_group_next(other)))
		if (other == group)
			return true;
	return false;
}

static u32 name_hash(const struct net *net, const char *name)
{
	return jhash(name, strlen(name), hash32_ptr(net));
}

/* Return group @name of @net with a new reference, or NULL.  Any context. */
struct paxos_group *paxos_group_find(struct net *net, const char *name)
{
	u32 hash = name_hash(net, name);
	struct paxos_group *group;

	rcu_read_lock();
	hash_for_each_possible_rcu(names, group, by_name, hash)
		/* Pairs with begin_group(): the caller sees the log and the identity. */
		if (smp_load_acquire(&group->ready) && READ_ONCE(group->net) == net &&
		    !strcmp(group->name, name) && kref_get_unless_zero(&group->refs))
			goto found;
	group = NULL;
found:
	rcu_read_unlock();
	return group;
}

/* Is group @name of @net being added, and still waiting for its superblocks to be read? */
bool paxos_group_is_being_added(struct net *net, const char *name)
{
	struct paxos_net *pn = paxos_net(net);
	struct paxos_group *group;
	bool adding = false;

	rcu_read_lock();
	list_for_each_entry_rcu(group, &pn->groups, list)
		adding |= !READ_ONCE(group->ready) && !strcmp(group->name, name);
	rcu_read_unlock();
	return adding;
}

void paxos_group_unlist(struct paxos_net *pn, struct paxos_group *group)
{
	lockdep_assert_held(&pn->lock);
	list_del_rcu(&group->list);
	spin_lock(&names_lock);
	hash_del_rcu(&group->by_name);
	spin_unlock(&names_lock);
	pn->count--;
}

/* Add @group to the list to reserve its name, so that its device can be read without the lock. */
int paxos_group_enlist(struct paxos_net *pn, struct paxos_group *group,
		       const struct paxos_group_request *request, struct netlink_ext_ack *extack)
{
	struct paxos_group *other;
	int err = 0;

	mutex_lock(&pn->lock);
	list_for_each_entry(other, &pn->groups, list) {
		if (strcmp(other->name, group->name))
			continue;
		paxos_extack(extack, request->name_attr,
			     other->ready ? "group %s exists; delete it or use another name" :
			     PAXOS_GROUP_BEING_ADDED, group->name);
		err = -EEXIST;
		goto unlock;
	}
	if (pn->count >= PAXOS_GROUPS_MAX) {
		paxos_extack(extack, NULL, "this namespace already has the maximum of %u groups",
			     PAXOS_GROUPS_MAX);
		err = -ENOSPC;
		goto unlock;
	}
	group->number = ++pn->last_number;
	list_add_tail_rcu(&group->list, &pn->groups);
	spin_lock(&names_lock);
	hash_add_rcu(names, &group->by_name, name_hash(group->net, group->name));
	spin_unlock(&names_lock);
	raw_spin_lock_irq(&in_memory_lock);
	hlist_add_head(&group->in_memory, &in_memory);
	raw_spin_unlock_irq(&in_memory_lock);
	pn->count++;
unlock:
	mutex_unlock(&pn->lock);
	return err;
}

/* Is @name valid for a group or a claim? */
bool paxos_name_valid(const char *name)
{
	const char *at;

	for (at = name; *at; at++)
		if (!isascii(*at) || (!isalnum(*at) && !strchr("_.-", *at)))
			return false;
	return *name && at - name <= PAXOS_NAME_MAX;
}
