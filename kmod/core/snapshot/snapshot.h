/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Trimming the log and installing snapshots.  Apart from initialization and replay, only this
 * directory writes these structures.
 */
#ifndef _PAXOS_CORE_SNAPSHOT_H
#define _PAXOS_CORE_SNAPSHOT_H

#include "../replica.h"

struct paxos_snapshot {
	struct paxos_table base;	/* the table at the trim point */
	u64 base_lsn;			/* the batch with the newest record of @base */
	/* That record's payload.  It must not change until @base_lsn is durable. */
	u8 encoded[PAXOS_TABLE_SIZE_MAX];
	u64 cookie;			/* the request that waits for @base_lsn; 0: none */
	u64 trim_reported;		/* the trim point last passed to the caller as an effect */
	u64 trimmed_us;			/* when the trim point last moved */
	u64 skipped;			/* last slot of a snapshot not yet reported; 0: none */
	u64 trim_in_header;		/* the highest trim point in a replayed batch header */

	/* Requests to trim on all nodes. */
	u64 trim_all;			/* the slot that a local user requested; 0: none */
	u64 trim_all_us;		/* when that request was made */
	u64 trim_all_sent_us;		/* when it was last sent to the peers */
	u64 trim_requested;		/* the highest slot that a peer requested; 0: none */

	/*
	 * If no peer can supply a slot that this node needs, these hold the first slot that a peer
	 * can supply.  They are 0 otherwise.
	 */
	u64 needed;			/* for the slot after the commit index */
	u64 needed_for_repair;		/* for the first slot that waits for repair */
	u64 needed_reported;		/* the slot in the last SNAPSHOT_NEEDED notice */

	/* A full journal that only a snapshot can free. */
	u64 blocked_us;			/* since when no slot is left to trim; 0: one is */
	bool blocked;			/* @needed is set for this reason */
};

/* Fetching the table for a snapshot through @slot. */
struct paxos_install {
	u64 slot;
	u64 cookie;			/* 0: no request waits, as when a node is joining */
	bool active;			/* the other fields are valid */
	u64 began_us;
	u8 peer;			/* the member asked last; at first, this node */
	u64 sent_us;			/* when it was asked; 0: the next request is due at once */
	u32 refused;			/* mask of the members that refused or sent a bad table */
	u16 count, received;		/* parts in the table, and how many have arrived */
	u32 length[PAXOS_TABLE_PARTS];	/* of each part, in bytes; 0: it is missing */
	u8 data[PAXOS_TABLE_SIZE_MAX];
	struct paxos_table table;	/* scratch space for decoding a table */
};

/* trim.c */
void paxos_trim_to(struct paxos_replica *r, const struct paxos_table *table, u64 cookie,
		   struct paxos_effects *fx);
bool paxos_trim_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
void paxos_trim_jump(struct paxos_replica *r, const struct paxos_table *table, u64 cookie,
		     struct paxos_effects *fx);
void paxos_trim_to_snapshot(struct paxos_replica *r, const struct paxos_table *table, u64 cookie,
			    struct paxos_effects *fx);
bool paxos_trim_restore(struct paxos_replica *r, const struct paxos_table *table);
bool paxos_trim_restore_record(struct paxos_replica *r, const struct paxos_record *record);
void paxos_on_trimmed(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_trim_tick(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_trim_flush(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_trim_report(struct paxos_replica *r, struct paxos_effects *fx);

/* install.c */
void paxos_install(struct paxos_replica *r, u64 slot, u64 cookie, struct paxos_effects *fx);
bool paxos_install_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
void paxos_on_table_wanted(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			   struct paxos_effects *fx);
void paxos_install_flush(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_on_table(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		    struct paxos_effects *fx);
void paxos_install_forget_refusal(struct paxos_replica *r, unsigned int member);
void paxos_install_forget_member(struct paxos_replica *r, unsigned int member);

/* renew.c */
void paxos_renew_tick(struct paxos_replica *r, struct paxos_effects *fx);

#endif /* _PAXOS_CORE_SNAPSHOT_H */
