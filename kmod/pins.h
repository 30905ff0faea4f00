/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Pins: kernel users that a group must not be deleted under; and what storage among them
 * asks of memory.
 */
#ifndef _PAXOS_PINS_H
#define _PAXOS_PINS_H

#include <linux/list.h>
#include <linux/sched.h>
#include <linux/spinlock.h>

struct netlink_ext_ack;
struct nlattr;
struct paxos_user;

struct paxos_pins {
	spinlock_t lock;		/* of all that follows */
	struct list_head users;		/* struct paxos_user */
	const struct paxos_user *owner;	/* the one of them that is exclusive, or NULL */
	bool closed;			/* the group goes away: nobody comes */
	bool storage;			/* came, for good; also read without the lock */
};

/*
 * What a write passes through waits for no memory that only storage can free, and may take
 * from the reserves if storage stands on the group: it is there to free memory.  Until
 * paxos_memory_end(), which takes what this returned.
 */
static inline unsigned long paxos_memory_begin(const struct paxos_pins *pins)
{
	unsigned long before = current->flags;

	current->flags |= PF_MEMALLOC_NOIO | (READ_ONCE(pins->storage) ? PF_MEMALLOC : 0);
	return before;
}

static inline void paxos_memory_end(unsigned long before)
{
	current_restore_flags(before, PF_MEMALLOC_NOIO | PF_MEMALLOC);
}

void paxos_pins_init(struct paxos_pins *pins);
int paxos_pins_close(struct paxos_pins *pins, const struct nlattr *attr,
		     struct netlink_ext_ack *extack);
void paxos_pins_end(struct paxos_pins *pins);
bool paxos_pins_owner(struct paxos_pins *pins, char *name, size_t size);

#endif /* _PAXOS_PINS_H */
