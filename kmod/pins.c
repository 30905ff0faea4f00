// SPDX-License-Identifier: GPL-2.0
/*
 * Pins: who needs a group to stay.  A pin and group del meet under a lock: either the pin
 * is there first, and the group stays, or the group is closed first, and the user hears of
 * it.  The end of a namespace asks nobody.
 *
 * Storage cleans pages through its group, so whatever a write passes through takes memory
 * from the reserves if there is no other: threads and work items by paxos_memory_begin(),
 * the socket by a flag.  What is in flight is bounded (README.md, "Sizes").
 */
#include "../include/linux/paxos.h"
#include "extack.h"
#include "pins.h"

void paxos_pins_init(struct paxos_pins *pins)
{
	spin_lock_init(&pins->lock);
	INIT_LIST_HEAD(&pins->users);
}

/* The group is to be deleted, as @attr names it: 0, and nobody comes any more; or -EBUSY. */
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

/* The group ends, whoever uses it. */
void paxos_pins_end(struct paxos_pins *pins)
{
	spin_lock(&pins->lock);
	pins->closed = true;
	spin_unlock(&pins->lock);
}

/* Copies the name of the exclusive user, cut to @size.  Returns false if there is none. */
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
