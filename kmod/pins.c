// SPDX-License-Identifier: GPL-2.0
/*
 * Pins keep a group from being deleted while a kernel user needs it.
 *
 * paxos_pins.lock orders paxos_group_pin() against `group del`.  Either the pin comes first and the
 * deletion fails, or the group is closed first and the pin fails.  The exit of a network namespace
 * ignores pins.  All functions run in process context.
 *
 * A storage user writes back dirty pages through its group, so the whole write path may use the
 * memory reserves: threads and work items through paxos_memory_begin(), and the socket through
 * SOCK_MEMALLOC.  The memory in flight is bounded (README.md, "Sizes").
 */
#include "../include/linux/paxos.h"
#include "extack.h"
#include "group.h"
#include "pins.h"
#include "unload.h"

void paxos_pins_init(struct paxos_pins *pins)
{
	spin_lock_init(&pins->lock);
	INIT_LIST_HEAD(&pins->users);
}

/*
 * Prepare to delete the group that @attr names.  Return -EBUSY if it is pinned.  Otherwise return
 * 0, and refuse all later pins.
 */
int paxos_pins_close(struct paxos_pins *pins, const struct nlattr *attr,
		     struct netlink_ext_ack *extack)
{
	const struct paxos_user *user;
	int err = 0;

	spin_lock(&pins->lock);
	user = list_first_entry_or_null(&pins->users, struct paxos_user, node);
	if (user) {
		paxos_extack(extack, attr, "in use by %s; stop it first", user->name);
		err = -EBUSY;
	}
	pins->closed = !user;
	spin_unlock(&pins->lock);
	return err;
}

/* Refuse all later pins.  The group stops with its namespace, even if it is pinned. */
void paxos_pins_force_close(struct paxos_pins *pins)
{
	spin_lock(&pins->lock);
	pins->closed = true;
	spin_unlock(&pins->lock);
}

/* Copy the name of the exclusive user, truncated to @size.  Return false if there is none. */
bool paxos_pins_owner(struct paxos_pins *pins, char *name, size_t size)
{
	bool owned;

	spin_lock(&pins->lock);
	owned = pins->owner;
	if (owned)
		strscpy(name, pins->owner->name, size);
	spin_unlock(&pins->lock);
	return owned;
}

static struct paxos_user *first_pin_of(struct paxos_pins *pins, const struct module *module)
{
	struct paxos_user *user;

	spin_lock(&pins->lock);
	list_for_each_entry(user, &pins->users, node)
		if (paxos_within(user, module) || paxos_within(user->name, module))
			goto found;
	user = NULL;
found:
	spin_unlock(&pins->lock);
	return user;
}

/* Remove the pins that refer to the memory of @module.  Return their number. */
unsigned int paxos_pins_drop(struct paxos_group *group, const struct module *module)
{
	struct paxos_user *user;
	unsigned int count;

	for (count = 0; (user = first_pin_of(&group->pins, module)); count++)
		paxos_group_unpin(group, user);
	return count;
}
