/* SPDX-License-Identifier: GPL-2.0 */
/* Comparing the log's history with that of the peers (rule 16). */
#ifndef _PAXOS_CORE_HISTORY_H
#define _PAXOS_CORE_HISTORY_H

#include "../replica.h"
#include "slots.h"

#ifndef PAXOS_HISTORY_RECENT
#define PAXOS_HISTORY_RECENT	4096u	/* consecutive slots whose checksums a node remembers */
#define PAXOS_HISTORY_STEP	1024u	/* slots from one milestone to the next */
#define PAXOS_HISTORY_MILESTONES 1024u	/* milestones whose checksums it remembers */
#endif

/* A node's checksums of the history.  Each is 0 if it is unknown. */
struct paxos_history_sample {
	u64 slot;
	u32 checksum;			/* through @slot */
	u32 milestone;			/* through the last milestone up to @slot */
};

/* A flag in the slot of a reported difference: the sender has diverged, and is stopped for good. */
#define PAXOS_HISTORY_DIVERGED	0x8000000000000000ull

struct paxos_peer_history {
	struct paxos_history_sample awaited;	/* for a slot that this node has not delivered */
	u64 found;			/* the lowest slot where this node found a difference */
	u64 reported;			/* the same from the peer's last HELLO; 0: none */
	bool asked;			/* it has sent this node's last value in this session */
	bool matched;			/* intact, and it was the same */
	bool diverged;			/* it has accepted that a majority differs from it */
};

struct paxos_history {
	u32 differing;			/* mask of the peers that have another history */
	u32 ignored;			/* those, and others that must not learn from this node */
	u32 disputing;			/* those of @differing that may still be right */
	u64 slot;			/* each of those differs at this slot or before it */
	u64 disputed_us;		/* when the last of them was found */
	u64 diverged;			/* a majority differs by this slot; 0: none ever did */
	u64 started, started_us;	/* the last slot after the replay, and that time */
	u64 value_slot;			/* of the last value that was delivered; 0: none */
	struct paxos_proposal_id value_id;
	u32 recent[PAXOS_HISTORY_RECENT];		/* by slot */
	u32 early[PAXOS_HISTORY_RECENT];		/* by slot - @started */
	u32 milestone[PAXOS_HISTORY_MILESTONES];	/* by slot / PAXOS_HISTORY_STEP */
};

static inline void paxos_history_note_value(struct paxos_history *history,
					    const struct paxos_slot *at)
{
	history->value_slot = at->faulty ? 0 : at->slot;
	history->value_id = at->entry.id;
}

void paxos_history_note(struct paxos_replica *r);
void paxos_history_start(struct paxos_replica *r);
void paxos_history_jump(struct paxos_replica *r);
struct paxos_history_sample paxos_history_own(const struct paxos_replica *r);
u64 paxos_history_report(const struct paxos_replica *r, int to);
void paxos_history_on_hello(struct paxos_replica *r, u8 from,
			    const struct paxos_history_sample *sample, u64 reported);
u64 paxos_history_to_compare(const struct paxos_replica *r, unsigned int member);
void paxos_history_on_session(struct paxos_replica *r, u8 member);
bool paxos_history_on_learnt(struct paxos_replica *r, const struct paxos_message *m, u8 from);
bool paxos_history_allows_snapshot(const struct paxos_replica *r, unsigned int member);
bool paxos_history_allows_learn(const struct paxos_replica *r, unsigned int member);
void paxos_history_update(struct paxos_replica *r);
void paxos_history_tick(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_history_record(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_history_restore(struct paxos_replica *r, u64 slot);

#endif /* _PAXOS_CORE_HISTORY_H */
