/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_TABLE_H
#define PAXOSCTL_LOCK_TABLE_H

#include "queue.h"

/* This node's copy of a group's lock table. */
struct lock_table {
	struct paxos_lock_table head;
	struct paxos_lock_entry entry[PAXOS_LOCK_REQUESTS_MAX];
};

/* These return a negative errno on failure, and print nothing. */

/* Opens the device and makes one ioctl that names @group.  Returns the descriptor. */
int lock_device_call(unsigned long request, const char *group);
int lock_table_read(int device, struct lock_table *table);
/* The same without a descriptor.  -ENXIO: the group is not attached. */
int lock_table_peek(const char *group, struct lock_table *table);

/* These return an exit status; the error has been printed. */

/* Fails if this kernel is too old for locks. */
int lock_check_kernel(void);
/* Binds *@device to @group and reads its table, which must not have halted. */
int lock_table_open(const char *group, int *device, struct lock_queue *queue);

/* The time from the challenge of @entry to its eviction. */
static inline double lock_eviction_s(const struct paxos_lock_entry *entry)
{
	return 1.25 * entry->term_ms / 1000;
}

static inline bool lock_health_halted(unsigned int health)
{
	return health >= PAXOS_LOCK_FOREIGN;
}

/* An enum paxos_lock_health as a keyword, and as an explanation. */
const char *lock_health_name(unsigned int health);
const char *lock_health_text(unsigned int health);

#endif
