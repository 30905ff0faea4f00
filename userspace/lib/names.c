// SPDX-License-Identifier: LGPL-2.1-only
/* Generated from include/netlink/paxos.yaml by "make netlink".  Do not edit. */
/* Stable names of states and reason codes.  Scripts and dashboards depend on them. */
#include <linux/paxos.h>

#include "names.h"

const char *name_of_state(unsigned int value)
{
	static const char *const names[] = {
		[PAXOS_STATE_STARTING] = "starting",
		[PAXOS_STATE_UNCONFIRMED] = "unconfirmed",
		[PAXOS_STATE_OK] = "ok",
		[PAXOS_STATE_FORGOTTEN] = "forgotten",
		[PAXOS_STATE_SUSPENDED] = "suspended",
		[PAXOS_STATE_NO_QUORUM] = "no-quorum",
		[PAXOS_STATE_REMOVED] = "removed",
		[PAXOS_STATE_SNAPSHOT_NEEDED] = "snapshot-needed",
		[PAXOS_STATE_JOINING] = "joining",
	};

	return value < sizeof(names) / sizeof(*names) && names[value] ? names[value] : "unknown";
}

const char *name_of_reason(unsigned int value)
{
	static const char *const names[] = {
		[PAXOS_REASON_BOOTSTRAP_WAITING] = "bootstrap-waiting",
		[PAXOS_REASON_BOOTSTRAP_MISMATCH] = "bootstrap-mismatch",
		[PAXOS_REASON_JOIN_REQUIRED] = "join-required",
		[PAXOS_REASON_ID_IN_USE] = "id-in-use",
		[PAXOS_REASON_NOT_MEMBER] = "not-member",
		[PAXOS_REASON_JOIN_NO_CONTACT] = "join-no-contact",
		[PAXOS_REASON_JOIN_WAITING] = "join-waiting",
		[PAXOS_REASON_JOIN_FETCHING] = "join-fetching",
		[PAXOS_REASON_REMOVED] = "removed",
		[PAXOS_REASON_STALE_DISK] = "stale-disk",
		[PAXOS_REASON_STATE_LOST] = "state-lost",
		[PAXOS_REASON_MEMBERSHIP_CONFLICT] = "membership-conflict",
		[PAXOS_REASON_INTERNAL_ERROR] = "internal-error",
		[PAXOS_REASON_SNAPSHOT_NEEDED] = "snapshot-needed",
		[PAXOS_REASON_SNAPSHOT_FOR_REPAIR] = "snapshot-for-repair",
		[PAXOS_REASON_VALUE_CORRUPT] = "value-corrupt",
		[PAXOS_REASON_NO_QUORUM] = "no-quorum",
		[PAXOS_REASON_NO_LEADER] = "no-leader",
		[PAXOS_REASON_LEADER_UNREACHABLE] = "leader-unreachable",
		[PAXOS_REASON_GROUP_FULL] = "group-full",
		[PAXOS_REASON_JOURNAL_FILLING] = "journal-filling",
		[PAXOS_REASON_JOURNAL_FULL] = "journal-full",
		[PAXOS_REASON_JOURNAL_EXHAUSTED] = "journal-exhausted",
		[PAXOS_REASON_DISK_FAILED] = "disk-failed",
		[PAXOS_REASON_DISK_HUNG] = "disk-hung",
		[PAXOS_REASON_DISK_REUSED] = "disk-reused",
		[PAXOS_REASON_VM_RESTORED] = "vm-restored",
		[PAXOS_REASON_START_FAILED] = "start-failed",
		[PAXOS_REASON_SLOT_STALLED] = "slot-stalled",
		[PAXOS_REASON_NOT_CATCHING_UP] = "not-catching-up",
		[PAXOS_REASON_HOST_BUSY] = "host-busy",
		[PAXOS_REASON_ENGINE_STALLED] = "engine-stalled",
		[PAXOS_REASON_JOURNAL_CLAIMED] = "journal-claimed",
		[PAXOS_REASON_BAD_LINK] = "bad-link",
		[PAXOS_REASON_NO_CANDIDATE] = "no-candidate",
		[PAXOS_REASON_JOURNAL_UNSAVED] = "journal-unsaved",
		[PAXOS_REASON_JOURNAL_SECOND_COPY] = "journal-second-copy",
		[PAXOS_REASON_JOURNAL_DELETED] = "journal-deleted",
		[PAXOS_REASON_HISTORY_DIFFERS] = "history-differs",
	};

	return value < sizeof(names) / sizeof(*names) && names[value] ? names[value] : "unknown";
}

const char *name_of_link_fault(unsigned int value)
{
	static const char *const names[] = {
		[PAXOS_LINK_LOSS] = "loss",
		[PAXOS_LINK_DELAY] = "delay",
		[PAXOS_LINK_BANDWIDTH] = "bandwidth",
		[PAXOS_LINK_SIZE_LIMIT] = "size-limit",
	};

	return value < sizeof(names) / sizeof(*names) && names[value] ? names[value] : "unknown";
}
