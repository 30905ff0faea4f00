/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Included before every file, those of the core too.  Small limits shrink a replica to a few
 * KiB, and with a window of 2 a membership change takes three slots.
 */
#ifndef _EXPLORE_OVERRIDES_H
#define _EXPLORE_OVERRIDES_H

/* Include the public headers first: their limits cannot be overridden, only replaced. */
#include "kmod/core/port.h"
#include "include/paxos/disk.h"
#include "include/uapi/linux/paxos.h"

#undef PAXOS_NODES_MAX
#undef PAXOS_CLIENTS_MAX
#undef PAXOS_REMOVED_MAX
#define PAXOS_NODES_MAX			3
#define PAXOS_CLIENTS_MAX		2
#define PAXOS_REMOVED_MAX		2

#define PAXOS_WINDOW			2u
#define PAXOS_WIDE_WINDOW		4u
#define PAXOS_PIPELINE_MIN		PAXOS_WIDE_WINDOW
#define PAXOS_SLOTS			8u
#define PAXOS_WIDE_SLOTS		16u
#define PAXOS_AHEAD			4u
#define PAXOS_DEDUP_WINDOW		64u
#define PAXOS_WIDE_DEDUP_WINDOW		PAXOS_DEDUP_WINDOW
#define PAXOS_HISTORY_RECENT		1u
#define PAXOS_HISTORY_STEP		1024u
#define PAXOS_HISTORY_MILESTONES	1u
#define PAXOS_EVICTED_MAX		8u
#define PAXOS_FILTER_BITS		64u
#define PAXOS_TABLE_SIZE_MAX		2048u
#define PAXOS_WAITING_MAX		4u
#define PAXOS_SHARED			48u	/* more than any budget proposes */
#define PAXOS_QUEUE_MAX			4u
#define PAXOS_WIDE_QUEUE_MAX		PAXOS_QUEUE_MAX
#define PAXOS_CLIENTS_OUTSTANDING	2u
#define PAXOS_WIDE_CLIENTS		PAXOS_CLIENTS_OUTSTANDING
#define PAXOS_BARRIERS_MAX		4u
#define PAXOS_FAULTS_MAX		12u
#define PAXOS_REPAIRS_MAX		8u

/* A failed core_check() is a violation to report, not a reason to abort. */
bool node_core_check_failed(const char *condition);
#define port_violated(condition)	node_core_check_failed(condition)

#endif /* _EXPLORE_OVERRIDES_H */
