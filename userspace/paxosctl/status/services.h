/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_STATUS_SERVICES_H
#define PAXOSCTL_STATUS_SERVICES_H

#include "../application/queue.h"

/* A lock that should always have a holder, because a request for it is movable or kept out. */
struct service {
	char name[PAXOS_LOCK_NAME_MAX + 1];
	char label[2 * PAXOS_LOCK_NAME_MAX + 1];	/* the name, escaped for Prometheus */
	bool held;
	unsigned int standbys;
};

/* Leaves @queue empty if it cannot be read, or if it is not current. */
void services_read(const char *group, struct lock_queue *queue);
/* Advances @service, which starts zeroed, in the order of the names.  False: there are no more. */
bool service_next(const struct lock_queue *queue, struct service *service);

#endif
