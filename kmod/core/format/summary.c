// SPDX-License-Identifier: GPL-2.0
/*
 * The wire encoding of struct paxos_summary.  A summary is sent as a disk item with the
 * receiver's id and @known 0, because version 0.1.0 ignores such an item.
 *
 * This file has no state and may be called from any context.
 */
#include "../../../include/paxos/version.h"
#include "summary.h"

/* Flags in the item's @written field. */
#define ONE_WAY		0x1
#define QUORUM		0x2
#define FINALIZE	0x4
#define SEEDED		0x8
#define ACKNOWLEDGES	0x8000

#define FOUNDER_SHIFT	16	/* in @promised, above the impairment */

/* These share @durable with the write latency, which has the low 32 bits. */
#define PRIORITY_SHIFT	32
#define SLOW		0x10000000000ull
#define STOPPING	0x20000000000ull

/* Append @summary to a HELLO for node @to. */
void paxos_summary_write(const struct paxos_summary *summary, u16 to, struct paxos_writer *writer)
{
	struct paxos_watermark item = {
		.session_tag = summary->version,
		.incarnation = summary->links,
		.durable = summary->write_us | (u64)summary->priority << PRIORITY_SHIFT |
			   (summary->slow ? SLOW : 0) | (summary->stopping ? STOPPING : 0),
		.promised = summary->impairment | summary->founder_format << FOUNDER_SHIFT,
		.written = (summary->one_way ? ONE_WAY : 0) | (summary->quorum ? QUORUM : 0) |
			   (summary->finalize ? FINALIZE : 0) | (summary->seeded ? SEEDED : 0) |
			   (summary->acknowledges ? ACKNOWLEDGES : 0),
	};

	memcpy(item.disk, summary->seed, sizeof(item.disk));
	paxos_writer_disk(writer, to, &item);
}

/* Extract the summary from @hello, which was sent to node @to. */
void paxos_summary_read(struct paxos_summary *summary, u16 to, const struct paxos_message *hello)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;

	while (paxos_message_next(hello, &cursor, &item)) {
		if (item.slot != to || item.watermark.known)
			continue;
		*summary = (struct paxos_summary) {
			.version = item.watermark.session_tag,
			.impairment = item.watermark.promised,
			.links = item.watermark.incarnation,
			.write_us = item.watermark.durable,
			.priority = item.watermark.durable >> PRIORITY_SHIFT,
			.slow = item.watermark.durable & SLOW,
			.stopping = item.watermark.durable & STOPPING,
			.founder_format = item.watermark.promised >> FOUNDER_SHIFT,
			.one_way = item.watermark.written & ONE_WAY,
			.quorum = item.watermark.written & QUORUM,
			.finalize = item.watermark.written & FINALIZE,
			.seeded = item.watermark.written & SEEDED,
			.acknowledges = item.watermark.written & ACKNOWLEDGES,
		};
		memcpy(summary->seed, item.watermark.disk, sizeof(summary->seed));
		return;
	}
	/* Version 0.1.0 sends no summary, and can only run logs whose seed is zero. */
	*summary = (struct paxos_summary) {
		.version = PAXOS_VERSION_CODE_OF(0, 1, 0),
		.links = PAXOS_VOTERS_MAX,
		.quorum = hello->echo != 0,
		.seeded = hello->commit != 0,
	};
}
