/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_SUCCESSION_H
#define _PAXOS_CORE_SUCCESSION_H

#include "../format/summary.h"
#include "../replica.h"

/* What a leader knows about one member as a successor. */
struct paxos_successor {
	u64 fit_since_us;		/* it has been fit to lead since then; 0: it is not */
	u16 node;			/* whose @priority this is; 0: not heard from yet */
	u8 priority;
};

/* When a leader hands over by itself, and to which voter. */
struct paxos_succession {
	struct paxos_handover last;	/* the latest attempt */
	u64 last_us;			/* when it began; 0: there was none */
	u32 tried;			/* members that were asked in vain, for last.cause */
	u8 backoff;			/* recent attempts for the sake of priority */
	u64 pinned;			/* our ballot, if an administrator chose this node */
	bool stopping;			/* this node is about to stop */
	bool led;			/* it has had a ballot since then */
	u64 stop_us;			/* since when; or when it last led */
	struct paxos_successor member[PAXOS_MEMBERS_MAX];
};

unsigned int paxos_succession_rank(const struct paxos_replica *r);
void paxos_succession_tick(struct paxos_replica *r, const struct paxos_effects *fx);
void paxos_succession_flush(struct paxos_replica *r);
void paxos_succession_report(const struct paxos_replica *r, struct paxos_summary *summary);
void paxos_succession_view(const struct paxos_replica *r, struct paxos_view *v);

#endif /* _PAXOS_CORE_SUCCESSION_H */
