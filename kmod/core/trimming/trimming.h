/* SPDX-License-Identifier: GPL-2.0 */
/* Connects the rules of trimming to a replica, to its journal and to the peers' reports. */
#ifndef _PAXOS_CORE_TRIMMING_H
#define _PAXOS_CORE_TRIMMING_H

#include "../format/record.h"
#include "../format/report.h"
#include "../replica.h"
#include "rules.h"

/* A journal's space.  See paxos_ring_filling() and the functions beside it. */
struct paxos_usage {
	u64 size, used;			/* in bytes */
	bool filling, full, low;
};

/* The last REPORT of a peer. */
struct paxos_peer_report {
	u16 node;
	bool outdated;			/* the peer has restarted since */
	u64 session;
	u64 received_us;
	struct paxos_node_report report;
};

/* A node's exchange of REPORTs.  It starts as zeroes, and the caller owns the memory of @peer. */
struct paxos_exchange {
	struct paxos_peer_report *peer[PAXOS_MEMBERS_MAX];	/* by member index; may be NULL */
	bool informed;			/* enough peers have reported since the start */
	u64 started_us;			/* of the first paxos_exchange_saved() */
	u64 trim;			/* in the last REPORT that was sent */
	bool wanted;			/* that REPORT asked for a save */
	u32 told;			/* mask of its receivers */
	u64 sent_us;
	u64 interval_us;		/* until the next REPORT; 0: something has changed */
};

/* The highest commit index among the peers that are up. */
static inline u64 paxos_others_commit(const struct paxos_view *view)
{
	u64 commit = 0;
	u32 i;

	for (i = 0; i < view->peers; i++)
		if (!view->peer[i].self && view->peer[i].up)
			commit = port_max(commit, view->peer[i].commit);
	return commit;
}

/*
 * Tell the replica how much space is free.  The owner of an exclusive group needs a value chosen
 * before it can trim, so its values may use the reserve.  So may the value for which a node with
 * retain would trim (@yields).
 */
static inline void paxos_trimming_effects(struct paxos_effects *fx, const struct paxos_usage *usage,
					  bool exclusive, bool yields)
{
	fx->journal_used = port_div(usage->used * 1000, usage->size);
	fx->journal_free_mib = port_min((usage->size - usage->used) >> 20, 0xffff);
	fx->journal_rations = exclusive ? paxos_ring_rations(usage->size, usage->used) : 0;
	fx->journal_scarce = usage->filling;
	fx->journal_low = usage->low;
	fx->journal_filling = exclusive || yields ? usage->low : usage->filling;
	fx->journal_full = exclusive || yields ? usage->low : usage->full;
}

/* The report of @node in its current session, or NULL. */
static inline const struct paxos_peer_report *paxos_exchange_report(const struct paxos_exchange *x,
								    u16 node)
{
	u32 i;

	for (i = 0; i < PAXOS_MEMBERS_MAX; i++)
		if (x->peer[i] && x->peer[i]->node == node)
			return x->peer[i]->outdated ? NULL : x->peer[i];
	return NULL;
}

void paxos_trimming_view(struct paxos_trimming_input *in, const struct paxos_view *view);

/* In these, @reporters is paxos_replica_reporters(). */
bool paxos_exchange_admits(const struct paxos_exchange *x, u32 reporters, u32 member,
			   const struct paxos_hdr *hdr, const struct paxos_message *m);
struct paxos_peer_report *paxos_exchange_store(struct paxos_exchange *x, u32 member,
					       const struct paxos_hdr *hdr,
					       struct paxos_peer_report *peer, u64 now_us);
struct paxos_peer_report *paxos_exchange_expire(struct paxos_exchange *x, u32 reporters, u32 member,
						u16 node, u64 session);
u64 paxos_exchange_saved(struct paxos_exchange *x, u32 reporters, const struct paxos_view *view,
			 struct paxos_trimming_input *in, u64 remembered, u64 now_us);
bool paxos_exchange_is_saved(const struct paxos_view *view, u64 trim,
			     const struct paxos_reported_claim *claim, bool set_since_start);
u32 paxos_exchange_due(struct paxos_exchange *x, u32 reporters, const struct paxos_view *view,
		       u64 trim, u64 wanted, bool fresh, u64 now_us);

#endif /* _PAXOS_CORE_TRIMMING_H */
