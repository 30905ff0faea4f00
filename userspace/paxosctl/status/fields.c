// SPDX-License-Identifier: GPL-2.0
/*
 * The plain fields of a status, for JSON and Prometheus.
 *
 * status.c and prometheus.c print ranges of rows between their derived values.
 * The rows are in the order of the metrics.  A row that is appended appears in both outputs.
 */
#include <assert.h>

#include "fields.h"

#define MEMBER(...) .offset = FIELD(__VA_ARGS__),					\
	.type = _Generic(((struct ipc_status *)0)->__VA_ARGS__, bool : FIELD_BOOL,	\
			 uint8_t : FIELD_U8, uint16_t : FIELD_U16,			\
			 uint32_t : FIELD_U32, uint64_t : FIELD_U64)

const struct field status_fields[] = {
	{ MEMBER(leader), .key = "leader", .zero_is_null = true, .metric = "paxos_leader_node",
	  .help = "Node id of the leader; 0 if none is known." },
	{ MEMBER(voters), .metric = "paxos_voters", .help = "Voters in the newest configuration." },
	{ MEMBER(voters_up), .metric = "paxos_voters_up",
	  .help = "Voters that count for this node's quorum: reachable in both directions, with "
		  "their durable state, and not far behind for lack of a snapshot." },
	{ MEMBER(chosen), .key = "chosen", .metric = "paxos_chosen_slot",
	  .help = "All slots through this one are known to be chosen." },
	{ MEMBER(durable), .key = "durable", .metric = "paxos_durable_slot",
	  .help = "All slots through this one are chosen and on this disk." },
	{ MEMBER(delivered), .key = "delivered", .metric = "paxos_delivered_slot",
	  .help = "All slots through this one can be read on this node." },
	{ MEMBER(first), .key = "first", .metric = "paxos_first_slot",
	  .help = "Oldest slot that this node has not trimmed." },
	{ MEMBER(pending), .key = "pending", .metric = "paxos_pending_requests",
	  .help = "Unanswered requests on this node." },
	{ MEMBER(damaged), .key = "damaged", .metric = "paxos_damaged_slots",
	  .help = "Slots whose value is corrupt on this node." },
	{ MEMBER(disk_size), .metric = "paxos_journal_size_bytes", .help = "Size of the journal." },
	{ MEMBER(disk_used), .metric = "paxos_journal_used_bytes",
	  .help = "Journal space in use." },
	{ MEMBER(voter), .key = "voter" },
	{ MEMBER(gid_snapshots), .key = "gid_snapshots" },
	{ MEMBER(locks), .key = "locks" },
	{ MEMBER(heartbeat_ms), .key = "heartbeat_ms", .zero_is_null = true },
	{ MEMBER(election_ms), .key = "election_ms", .zero_is_null = true },
	{ MEMBER(priority), .key = "priority", .metric = "paxos_priority",
	  .help = "The priority setting of this node." },
	{ MEMBER(pinned), .key = "pinned" },
	{ MEMBER(slow_disk), .key = "slow_disk", .metric = "paxos_slow_disk",
	  .help = "1 if a slow disk makes this node the last choice as leader." },
	{ MEMBER(never_lead), .key = "never_lead" },
	{ MEMBER(quorum.can_vote), .key = "can_vote", .metric = "paxos_can_vote",
	  .help = "1 if this node is a voter and is able to vote." },
	{ MEMBER(retain), .key = "retain", .zero_is_null = true, .metric = "paxos_retain_slots",
	  .help = "The retain setting; 0 if it is off." },
	{ MEMBER(snapshot), .key = "snapshot_needed", .zero_is_null = true },
	{ MEMBER(log_format), .key = "log_format", .zero_is_null = true,
	  .metric = "paxos_log_format",
	  .help = "Log format in effect; 0 during startup." },
	{ MEMBER(log_format_max), .key = "log_format_max", .zero_is_null = true,
	  .metric = "paxos_log_format_max",
	  .help = "Newest log format that the module supports." },
	{ MEMBER(keep_copy), .key = "keep_copy" },
	{ MEMBER(single_copy), .metric = "paxos_single_copy_slots",
	  .help = "Slots that this tie-breaker has trimmed, and that too few hosts have." },
	{ MEMBER(window), .key = "window", .zero_is_null = true, .metric = "paxos_window_slots",
	  .help = "Slots that this node may have in flight; 0 during startup." },
};

const struct field *field_at(size_t offset)
{
	const struct field *field = status_fields;
	const struct field *last = field + sizeof(status_fields) / sizeof(*field) - 1;

	while (field < last && field->offset != offset)
		field++;
	assert(field->offset == offset || offset == FIELDS_END);
	return field;
}

uint64_t field_value(const struct field *field, const struct ipc_status *status)
{
	const void *member = (const char *)status + field->offset;

	switch (field->type) {
	case FIELD_BOOL:
		return *(const bool *)member;
	case FIELD_U8:
		return *(const uint8_t *)member;
	case FIELD_U16:
		return *(const uint16_t *)member;
	case FIELD_U32:
		return *(const uint32_t *)member;
	default:
		return *(const uint64_t *)member;
	}
}
