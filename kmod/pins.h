/* SPDX-License-Identifier: GPL-2.0 */
/* The kernel users that have pinned a group, and the allocation scope for storage users. */
#ifndef _PAXOS_PINS_H
#define _PAXOS_PINS_H

#include <linux/list.h>
#include <linux/sched.h>
#include <linux/spinlock.h>

struct module;
struct netlink_ext_ack;
struct nlattr;
struct paxos_group;
struct paxos_pin;
struct paxos_user;

struct paxos_pins {
	spinlock_t lock;		/* protects the rest */
	struct list_head list;		/* of struct paxos_pin */
	const struct paxos_pin *owner;	/* the exclusive pin, or NULL */
	bool closed;			/* the group is being deleted: refuse new pins */
	/* Set by the first storage user, and never cleared.  Also read without the lock. */
	bool storage;
};

/*
 * Enter the allocation scope of the write path.  Allocations in it never wait for I/O, which could
 * depend on this group.  If the group backs storage they may also use the reserves, because the
 * write frees memory.  Pass the result to paxos_memory_end() to leave the scope.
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
int paxos_pins_add(struct paxos_group *group, const struct paxos_user *user);
void paxos_pins_remove(struct paxos_group *group, const struct paxos_user *user);
int paxos_pins_close(struct paxos_pins *pins, const struct nlattr *attr,
		     struct netlink_ext_ack *extack);
void paxos_pins_force_close(struct paxos_pins *pins);
bool paxos_pins_owner(struct paxos_pins *pins, char *name, size_t size);
unsigned int paxos_pins_drop(struct paxos_group *group, const struct module *module);

#endif /* _PAXOS_PINS_H */
