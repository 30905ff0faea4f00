// SPDX-License-Identifier: GPL-2.0
/*
 * The groups of a network namespace: found by name, from any context.
 *
 * The list holds a reference to each.  Whoever finds one gets another, and drops it; the
 * memory goes with the last.  group.c has how groups come and go.
 */
#include <linux/ctype.h>
#include <linux/slab.h>
#include <net/netns/generic.h>

#include "extack.h"
#include "group.h"

struct workqueue_struct *paxos_groups_workqueue;
struct workqueue_struct *paxos_workqueue;
struct workqueue_struct *paxos_storage_workqueue;
struct workqueue_struct *paxos_diskwork_workqueue;

unsigned int paxos_net_id;

/* What this module keeps for a network namespace. */
struct paxos_net *paxos_net(struct net *net)
{
	return net_generic(net, paxos_net_id);
}

static void release(struct kref *refs)
{
	struct paxos_group *group = container_of(refs, struct paxos_group, refs);

	kfree_rcu(group, rcu);
}

/* Give back a reference.  Any context. */
void paxos_group_drop(struct paxos_group *group)
{
	kref_put(&group->refs, release);
}

/* The group @name of @net with a reference, or NULL.  Any context. */
struct paxos_group *paxos_group_find(struct net *net, const char *name)
{
	struct paxos_net *pn = paxos_net(net);
	struct paxos_group *group;

	rcu_read_lock();
	list_for_each_entry_rcu(group, &pn->groups, list)
		if (READ_ONCE(group->ready) && !strcmp(group->name, name) &&
		    kref_get_unless_zero(&group->refs))
			goto found;
	group = NULL;
found:
	rcu_read_unlock();
	return group;
}

/* Is group @name of @net being added, and its disk has not said yet whose it is? */
bool paxos_group_coming(struct net *net, const char *name)
{
	struct paxos_net *pn = paxos_net(net);
	struct paxos_group *group;
	bool coming = false;

	rcu_read_lock();
	list_for_each_entry_rcu(group, &pn->groups, list)
		coming |= !READ_ONCE(group->ready) && !strcmp(group->name, name);
	rcu_read_unlock();
	return coming;
}

void paxos_group_unlist(struct paxos_net *pn, struct paxos_group *group)
{
	lockdep_assert_held(&pn->lock);
	list_del_rcu(&group->list);
	pn->count--;
}

/* Reserve the name, so that the lock need not be held while the device is read. */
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
			     PAXOS_GROUP_COMING, group->name);
		err = -EEXIST;
		goto unlock;
	}
	if (pn->count >= PAXOS_GROUPS_MAX) {
		paxos_extack(extack, NULL, "this namespace already has the maximum of %u groups",
			     PAXOS_GROUPS_MAX);
		err = -ENOSPC;
		goto unlock;
	}
	group->number = ++pn->numbered;
	list_add_tail_rcu(&group->list, &pn->groups);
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
