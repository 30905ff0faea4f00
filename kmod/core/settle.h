/* SPDX-License-Identifier: GPL-2.0 */
/* The writes that make a replayed journal durable. */
#ifndef _PAXOS_CORE_SETTLE_H
#define _PAXOS_CORE_SETTLE_H

#include "restore.h"

/*
 * The caller's part, in addition to the write operation of the replay.  An operation that returns
 * an int has made its writes durable if it returns 0, and otherwise fails the start.
 */
struct paxos_settle_ops {
	/* Write all superblock copies again. */
	int (*rewrite_supers)(struct paxos_restore *restore);
	/*
	 * Read the last batch from the device again, into @sectors, and parse it.  Fail unless its
	 * header has the checksum @restore->at.previous_crc.  The pointers in @view are not used.
	 */
	int (*reread_last)(struct paxos_restore *restore, u8 *sectors,
			   struct paxos_batch_view *view);
	/* Write the batch of @restore->fx.  This is the last operation. */
	int (*append)(struct paxos_restore *restore);
	/* Optional: the write over an unreadable block of the free space has returned @error. */
	void (*tail_rewritten)(struct paxos_restore *restore, u64 address, int error);
};

struct paxos_settle {
	const struct paxos_settle_ops *ops;
	bool torn;			/* replay returned PAXOS_RESTORE_TORN */
	bool low;			/* the journal has space only for a trim */
	u32 idle_bytes;			/* PAXOS_RING_IDLE, or less in a test */
	u8 *buffer;			/* paxos_ring_batch_max() bytes, suitable for writes */
	struct paxos_parity *parity;	/* set to that of the last batch, if there is one */
};

int paxos_restore_settle(struct paxos_restore *restore, const struct paxos_settle *settle);

#endif /* _PAXOS_CORE_SETTLE_H */
