/* SPDX-License-Identifier: GPL-2.0 */
/* The events of a group, which are multicast to listeners; see enum paxos_happened. */
#ifndef _PAXOS_EVENTS_H
#define _PAXOS_EVENTS_H

#include "../core/replica.h"

struct net;
struct paxos_group;

/* The state of a node as it was last reported to listeners. */
struct paxos_reported_peer {
	u16 node;			/* 0: the entry is free */
	u8 health;			/* enum paxos_health */
	bool member, voter;
	u64 health_us;			/* when @health was reported; 0: never */
};

/* The state that was last reported to listeners.  Protected by the engine lock. */
struct paxos_events {
	u64 sequence;			/* number of the newest event; 0: none was sent */
	bool has_baseline;		/* the fields below were set from an earlier view */
	u8 filling;			/* highest enum paxos_filling since usage was below half */
	u8 state, role, room;		/* 0: not reported yet */
	u16 leader;
	u32 damaged;
	u64 trim;
	u64 refusals_us;		/* start of the period in which @refusals counts */
	u32 refusals;
	struct paxos_reported_peer peer[PAXOS_MEMBERS_MAX];
};

/* One event.  The documentation of enum paxos_happened shows which fields each type uses. */
struct paxos_group_event {
	u8 type;			/* enum paxos_happened */
	u8 now, was;			/* state, role, health or room; @was 0: none */
	bool member, voter;
	u16 node;			/* 0: none */
	u64 number;			/* slot, ballot or count */
	u16 reason_code;		/* enum paxos_reason, if @text is a reason */
	const char *text;		/* reason, refusal or claim name; NULL or empty: none */
};

/* Report the changes since the last call.  For the engine, after it has published a whole view. */
void paxos_events_poll(struct paxos_group *group);
/* Report a notice from the core.  Under the engine lock. */
void paxos_events_notice(struct paxos_group *group, const struct paxos_notice *notice);
/* Send the last event to @net.  For the group's teardown, when nothing else uses the group. */
void paxos_events_gone(struct paxos_group *group, struct net *net);

#endif /* _PAXOS_EVENTS_H */
