// SPDX-License-Identifier: GPL-2.0
/* kmod/engine/retain.c on a simulated node of a raw log. */
#include "retain.h"
#include "../../kunit/disk/retain_group.h"

/* These replace the journal and the log. */
#define _PAXOS_JOURNAL_H
#define _PAXOS_LOG_H

static const struct disk *disk;
u64 disk_now_us;

#define paxos_journal_trim_due(journal) \
	paxos_ring_filling(&disk->ring, min(disk->used * 3 / 2, disk->ring.size))
#define paxos_journal_uses(journal, eighths) \
	(disk->used >= paxos_ring_capacity(&disk->ring) * (eighths) / 8)
#define paxos_journal_fullness(journal)	(disk->used * 1000 / paxos_ring_capacity(&disk->ring))
#define paxos_journal_low(journal)	paxos_ring_low(&disk->ring, disk->used)
#define paxos_log_kept_table(log, slot)	0

/* The administrator installs the snapshots, so skips are not carried out. */
#define paxos_others_commit(view)	((view)->snapshot)

#include "../../../kmod/engine/retain.c"

/* What @node does with "retain = @slots" and, if @refuse is set, "single-copy = refuse". */
struct retain_decision retain_decide(struct node *node, u64 slots, bool refuse)
{
	struct paxos_group group = {
		.lock.held = true, .phase = PAXOS_PHASE_RUNNING, .viewed = true,
		.retain = { .slots = slots, .keep_copy = refuse },
		.leadership.never = node->never_leads,
	};
	const struct paxos_request *request = &group.retain.request;

	disk = &node->disk;
	paxos_replica_view(node->replica, &group.published.view);
	paxos_retain_poll(&group);
	return (struct retain_decision) {
		.trim = request->kind == PAXOS_KIND_TRIM ? request->through : 0,
		.single_copy = paxos_retain_single_copy(&group),
	};
}
