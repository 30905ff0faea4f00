// SPDX-License-Identifier: GPL-2.0
/*
 * Pins keep a group from being deleted while a kernel user needs it.
 *
 * paxos_pins.lock orders paxos_group_pin() against `group del`.  Either the pin comes first and the
 * deletion fails, or the group is closed first and the pin fails.  The exit of a network namespace
 * ignores pins.  All functions run in process context.
 *
 * A pin is a copy of its struct paxos_user, which is never read again.  A user that forgets its pin
 * and frees that structure therefore only leaks the pin.
 *
 * A storage user writes back dirty pages through its group, so the whole write path may use the
 * memory reserves: threads and work items through paxos_memory_begin(), and the socket through
 * SOCK_MEMALLOC.  The memory in flight is bounded (README.md, "Sizes").
 */
#include <linux/slab.h>

#include "../include/linux/paxos.h"
#include "extack.h"
#include "group.h"
#include "pins.h"
#include "unload.h"

struct paxos_pin {
	struct list_head node;
	const void *user, *user_name;	/* only for comparisons */
	char name[];
};

void paxos_pins_init(struct paxos_pins *pins)
{
	spin_lock_init(&pins->lock);
	INIT_LIST_HEAD(&pins->list);
}

/* Pin @group for @user, and take a reference to it.  Returns 0 or -errno. */
int paxos_pins_add(struct paxos_group *group, const struct paxos_user *user)
{
	size_t size = strnlen(user->name, PAXOS_MESSAGE_TEXT_MAX) + 1;
	struct paxos_pins *pins = &group->pins;
	struct paxos_pin *pin;
	int err = 0;

	pin = kmalloc(struct_size(pin, name, size), GFP_KERNEL);
	if (!pin)
		return -ENOMEM;
	pin->user = user;
	pin->user_name = user->name;
	strscpy(pin->name, user->name, size);
	spin_lock(&pins->lock);
	if (pins->closed) {
		err = -ESHUTDOWN;
	} else if (user->exclusive && pins->owner) {
		err = -EBUSY;
	} else {
		kref_get(&group->refs);
		list_add_tail(&pin->node, &pins->list);
		if (user->storage)
			WRITE_ONCE(pins->storage, true);
		if (user->exclusive)
			pins->owner = pin;
	}
	spin_unlock(&pins->lock);
	if (err)
		kfree(pin);
	return err;
}

/* Remove the pins that @selects, and return their number.  The caller holds a reference. */
static unsigned int remove_pins(struct paxos_group *group, const void *key,
				bool (*selects)(const struct paxos_pin *pin, const void *key))
{
	struct paxos_pins *pins = &group->pins;
	struct paxos_pin *pin, *next;
	unsigned int count = 0;

	spin_lock(&pins->lock);
	list_for_each_entry_safe(pin, next, &pins->list, node) {
		if (!selects(pin, key))
			continue;
		list_del(&pin->node);
		if (pins->owner == pin)
			pins->owner = NULL;
		kfree(pin);
		paxos_group_drop(group);
		count++;
	}
	spin_unlock(&pins->lock);
	return count;
}

static bool is_of_user(const struct paxos_pin *pin, const void *user)
{
	return pin->user == user;
}

/* Remove the pin of @user, if it has one.  Otherwise @group may be NULL, or may have been freed. */
void paxos_pins_remove(struct paxos_group *group, const struct paxos_user *user)
{
	if (!paxos_group_try_hold(group))
		return;
	remove_pins(group, user, is_of_user);
	paxos_group_drop(group);
}

/*
 * Prepare to delete the group that @attr names.  Return -EBUSY if it is pinned.  Otherwise return
 * 0, and refuse all later pins.
 */
int paxos_pins_close(struct paxos_pins *pins, const struct nlattr *attr,
		     struct netlink_ext_ack *extack)
{
	const struct paxos_pin *pin;
	int err = 0;

	spin_lock(&pins->lock);
	pin = list_first_entry_or_null(&pins->list, struct paxos_pin, node);
	if (pin) {
		paxos_extack(extack, attr, "in use by %s; stop it first", pin->name);
		err = -EBUSY;
	}
	pins->closed = !pin;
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

static bool is_of_module(const struct paxos_pin *pin, const void *module)
{
	return paxos_within(pin->user, module) || paxos_within(pin->user_name, module);
}

/* Remove the pins whose user is in the memory of @module.  Return their number. */
unsigned int paxos_pins_drop(struct paxos_group *group, const struct module *module)
{
	return remove_pins(group, module, is_of_module);
}
