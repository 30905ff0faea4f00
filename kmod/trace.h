/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The paxos:* tracepoints, for perf, bpftrace and tracefs.  Their fields have the same names and
 * units as in the status and the kernel log.
 */
#undef TRACE_SYSTEM
#define TRACE_SYSTEM paxos

#if !defined(_PAXOS_TRACE_H) || defined(TRACE_HEADER_MULTI_READ)
#define _PAXOS_TRACE_H

#include <linux/tracepoint.h>

#include "../include/uapi/linux/paxos.h"
#include "compat.h"
#include "core/format/message.h"

struct paxos_recovery;

/* The states, with the names that the status uses. */
#define PAXOS_STATES(type)						\
	type(PAXOS_STATE_STARTING,		"starting")		\
	type(PAXOS_STATE_UNCONFIRMED,		"unconfirmed")		\
	type(PAXOS_STATE_OK,			"ok")			\
	type(PAXOS_STATE_FORGOTTEN,		"forgotten")		\
	type(PAXOS_STATE_SUSPENDED,		"suspended")		\
	type(PAXOS_STATE_NO_QUORUM,		"no-quorum")		\
	type(PAXOS_STATE_REMOVED,		"removed")		\
	type(PAXOS_STATE_SNAPSHOT_NEEDED,	"snapshot-needed")	\
	type(PAXOS_STATE_JOINING,		"unconfirmed")

/*
 * perf and trace-cmd parse the ring buffer themselves, and cannot resolve enum names.
 * TRACE_DEFINE_ENUM() makes the kernel substitute the numbers, but that does not work after
 * quotation marks inside a format string.
 */
#define PAXOS_TRACE_NUMBER(type, ...)			TRACE_DEFINE_ENUM(type);
PAXOS_STATES(PAXOS_TRACE_NUMBER)
PAXOS_MESSAGES(PAXOS_TRACE_NUMBER)

#define PAXOS_TRACE_STATE(type, name)			{ type, name },
#define PAXOS_TRACE_MESSAGE(type, number, name, ...)	{ type, name },
#define paxos_show_state(value) \
	__print_symbolic(value, PAXOS_STATES(PAXOS_TRACE_STATE) { 0, "none" })
#define paxos_show_message(value) \
	__print_symbolic(value, PAXOS_MESSAGES(PAXOS_TRACE_MESSAGE) { 0, "none" })

/* Recovery of a journal has ended, successfully or with an error. */
TRACE_EVENT(paxos_recovery,
	TP_PROTO(const char *device, const struct paxos_recovery *found),
	TP_ARGS(device, found),
	TP_STRUCT__entry(
		__string(device, device)
		__string(lost, found->lost ?: "")
		__field(u64, batches)
		__field(u64, records)
		__field(u64, slots)
		__field(u64, bytes)
		__field(u64, torn)
		__field(u64, damaged)
		__field(u64, first_damaged)
		__field(u64, took_us)
		__field(int, error)
	),
	TP_fast_assign(
		paxos_assign_str(device, device);
		paxos_assign_str(lost, found->lost ?: "");
		__entry->batches = found->batches;
		__entry->records = found->records;
		__entry->slots = found->slots;
		__entry->bytes = found->bytes;
		__entry->torn = found->torn;
		__entry->damaged = found->damaged;
		__entry->first_damaged = found->first_damaged;
		__entry->took_us = found->took_us;
		__entry->error = found->error;
	),
	TP_printk("%s batches=%llu records=%llu slots=%llu bytes=%llu torn=%llu damaged=%llu first_damaged=%llu took_us=%llu error=%d lost=\"%s\"",
		  __get_str(device), __entry->batches, __entry->records, __entry->slots,
		  __entry->bytes, __entry->torn, __entry->damaged, __entry->first_damaged,
		  __entry->took_us, __entry->error, __get_str(lost))
);

/* This node's state, as the status reports it, has changed.  @reason may be empty. */
TRACE_EVENT(paxos_state,
	TP_PROTO(const char *group, u16 node, u8 now, u8 was, const char *reason),
	TP_ARGS(group, node, now, was, reason),
	TP_STRUCT__entry(
		__array(char, group, PAXOS_NAME_MAX + 1)
		__string(reason, reason)
		__field(u16, node)
		__field(u8, now)
		__field(u8, was)
	),
	TP_fast_assign(
		strscpy(__entry->group, group, sizeof(__entry->group));
		paxos_assign_str(reason, reason);
		__entry->node = node;
		__entry->now = now;
		__entry->was = was;
	),
	TP_printk("%s node=%u now=%s was=%s reason=%s", __entry->group, __entry->node,
		  paxos_show_state(__entry->now), paxos_show_state(__entry->was),
		  __get_str(reason))
);

/* This node's view of the leader has changed.  @leader is 0 if no leader is known. */
TRACE_EVENT(paxos_leader,
	TP_PROTO(const char *group, u16 node, u16 leader, u64 ballot),
	TP_ARGS(group, node, leader, ballot),
	TP_STRUCT__entry(
		__array(char, group, PAXOS_NAME_MAX + 1)
		__field(u16, node)
		__field(u16, leader)
		__field(u64, ballot)
	),
	TP_fast_assign(
		strscpy(__entry->group, group, sizeof(__entry->group));
		__entry->node = node;
		__entry->leader = leader;
		__entry->ballot = ballot;
	),
	TP_printk("%s node=%u leader=%u ballot=%llu.%llu", __entry->group, __entry->node,
		  __entry->leader, __entry->ballot >> 16, __entry->ballot & 0xffff)
);

/*
 * The core has processed a message.  core/format/message.h defines @ballot and @slot for each
 * message type.
 */
TRACE_EVENT(paxos_message,
	TP_PROTO(const char *group, u16 node, u16 from, u8 type, u64 ballot, u64 slot),
	TP_ARGS(group, node, from, type, ballot, slot),
	TP_STRUCT__entry(
		__array(char, group, PAXOS_NAME_MAX + 1)
		__field(u16, node)
		__field(u16, from)
		__field(u8, type)
		__field(u64, ballot)
		__field(u64, slot)
	),
	TP_fast_assign(
		strscpy(__entry->group, group, sizeof(__entry->group));
		__entry->node = node;
		__entry->from = from;
		__entry->type = type;
		__entry->ballot = ballot;
		__entry->slot = slot;
	),
	TP_printk("%s node=%u from=%u %s ballot=%llu.%llu slot=%llu", __entry->group,
		  __entry->node, __entry->from, paxos_show_message(__entry->type),
		  __entry->ballot >> 16, __entry->ballot & 0xffff, __entry->slot)
);

/* A slot was delivered: it and all earlier slots are chosen, and can be learned on this node. */
TRACE_EVENT(paxos_chosen,
	TP_PROTO(const char *group, u16 node, u64 slot, u64 ballot, u8 type, u32 bytes),
	TP_ARGS(group, node, slot, ballot, type, bytes),
	TP_STRUCT__entry(
		__array(char, group, PAXOS_NAME_MAX + 1)
		__field(u16, node)
		__field(u64, slot)
		__field(u64, ballot)
		__field(u8, type)
		__field(u32, bytes)
	),
	TP_fast_assign(
		strscpy(__entry->group, group, sizeof(__entry->group));
		__entry->node = node;
		__entry->slot = slot;
		__entry->ballot = ballot;
		__entry->type = type;
		__entry->bytes = bytes;
	),
	TP_printk("%s node=%u slot=%llu ballot=%llu.%llu type=%u bytes=%u", __entry->group,
		  __entry->node, __entry->slot, __entry->ballot >> 16,
		  __entry->ballot & 0xffff, __entry->type, __entry->bytes)
);

/* A local caller's proposal has completed.  @error is 0 if it was chosen. */
TRACE_EVENT(paxos_answered,
	TP_PROTO(const char *group, u16 node, u64 slot, u64 took_us, int error),
	TP_ARGS(group, node, slot, took_us, error),
	TP_STRUCT__entry(
		__array(char, group, PAXOS_NAME_MAX + 1)
		__field(u16, node)
		__field(u64, slot)
		__field(u64, took_us)
		__field(int, error)
	),
	TP_fast_assign(
		strscpy(__entry->group, group, sizeof(__entry->group));
		__entry->node = node;
		__entry->slot = slot;
		__entry->took_us = took_us;
		__entry->error = error;
	),
	TP_printk("%s node=%u slot=%llu took_us=%llu error=%d", __entry->group,
		  __entry->node, __entry->slot, __entry->took_us, __entry->error)
);

/* A journal batch is submitted to the device. */
TRACE_EVENT(paxos_journal_write,
	TP_PROTO(const char *device, u64 sequence, u64 address, u32 bytes),
	TP_ARGS(device, sequence, address, bytes),
	TP_STRUCT__entry(
		__string(device, device)
		__field(u64, sequence)
		__field(u64, address)
		__field(u32, bytes)
	),
	TP_fast_assign(
		paxos_assign_str(device, device);
		__entry->sequence = sequence;
		__entry->address = address;
		__entry->bytes = bytes;
	),
	TP_printk("%s sequence=%llu address=%llu bytes=%u", __get_str(device),
		  __entry->sequence, __entry->address, __entry->bytes)
);

/* A journal write has completed.  The batch is durable, or @error is set and the node stops. */
TRACE_EVENT(paxos_journal_written,
	TP_PROTO(const char *device, u64 sequence, u32 bytes, int error),
	TP_ARGS(device, sequence, bytes, error),
	TP_STRUCT__entry(
		__string(device, device)
		__field(u64, sequence)
		__field(u32, bytes)
		__field(int, error)
	),
	TP_fast_assign(
		paxos_assign_str(device, device);
		__entry->sequence = sequence;
		__entry->bytes = bytes;
		__entry->error = error;
	),
	TP_printk("%s sequence=%llu bytes=%u error=%d", __get_str(device), __entry->sequence,
		  __entry->bytes, __entry->error)
);

#endif /* _PAXOS_TRACE_H */

#undef TRACE_INCLUDE_PATH
#define TRACE_INCLUDE_PATH .
#undef TRACE_INCLUDE_FILE
#define TRACE_INCLUDE_FILE trace
#include <trace/define_trace.h>
