/* SPDX-License-Identifier: GPL-2.0 */
/* The summary in a HELLO: the sender's version, health and fitness to lead. */
#ifndef _PAXOS_CORE_SUMMARY_H
#define _PAXOS_CORE_SUMMARY_H

#include "message.h"

/* What a HELLO reports about its sender, apart from disks and membership. */
struct paxos_summary {
	u32 version;			/* PAXOS_VERSION_CODE of the sender's module */
	u16 impairment;			/* enum paxos_reason: why it cannot vote; 0: it can */
	u8 links;			/* number of other voters that it considers able to vote */
	u8 founder_format;		/* as in struct paxos_founder */
	u32 write_us;			/* latency of its journal writes; 0: unknown */
	u8 priority;			/* its leader priority */
	bool slow;			/* its disk is slow, or was when it recently led */
	bool stopping;			/* it is about to stop */
	bool one_way;			/* it is not in contact with the receiver */
	bool quorum;			/* it is in contact with a majority */
	bool finalize;			/* it has a pending request for the newest log format */
	bool acknowledges;		/* it sends ACKs (transport/path.h) */
	bool seeded;			/* @seed is known */
	u8 seed[16];			/* seed of its log (membership/identity.c) */
};

void paxos_summary_write(const struct paxos_summary *summary, u16 to, struct paxos_writer *writer);
void paxos_summary_read(struct paxos_summary *summary, u16 to, const struct paxos_message *hello);

#endif /* _PAXOS_CORE_SUMMARY_H */
