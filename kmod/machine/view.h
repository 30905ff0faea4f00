/* SPDX-License-Identifier: GPL-2.0 */
/* What a state machine knows about its group.  Only progress and journal space depend on it. */
#ifndef _PAXOS_MACHINE_VIEW_H
#define _PAXOS_MACHINE_VIEW_H

#include "../core/trimming/trimming.h"

struct sm_member {
	u16 node;
	bool voter, up;
	bool listed;			/* this node knows it as a member; a new node knows none */
	bool runs;			/* it has a machine that could write a checkpoint */
	u64 size, used;			/* of its journal, in bytes; 0: not reported */
	u64 trim;			/* its trim point when it measured @used */
	u64 needs;			/* it awaits a trim point from this slot on, or 0 */
};

struct sm_view {
	bool serves;			/* the node takes part in a group that can choose values */
	bool diverged;			/* its log differs from the majority's, for good */
	bool damaged;			/* a corrupt slot awaits its repair */
	bool raw;			/* the group lacks "kernel = machine" */
	bool trim_due;			/* half of its space for values is used */
	bool scarce;			/* all of that space is used */
	u16 leader;
	u32 election_ms;
	u64 durable;			/* all slots through this one are on its disk */
	u64 commit;			/* the highest commit index that it has heard of */
	u64 requested;			/* a local user awaits a trim through this slot, or 0 */
	u32 members;
	struct sm_member member[PAXOS_MEMBERS_MAX];	/* the first one is this node */
};

struct sm_checkpoint {
	u64 base;			/* it holds the state as of this slot */
	u64 slot;			/* it is complete in the log through this slot; 0: none */
	u64 cost;			/* of the log through @base; see sm_cost() */
	u32 size, digest;
};

void sm_view_init(struct sm_view *view, const struct paxos_view *node, bool basic);
void sm_view_journals(struct sm_view *view, const struct paxos_usage *usage, u64 trim,
		      const struct paxos_exchange *exchange, bool raw);
void sm_trim_points(struct paxos_trimming_input *in, struct sm_checkpoint *awaited,
		    const struct sm_view *view, bool works, u64 trim);
u64 sm_follow_trims(struct sm_checkpoint *awaited, const struct sm_view *view);
bool sm_must_follow(const struct sm_view *view);
bool sm_all_have_trimmed(const struct sm_view *view, u64 slot);
u64 sm_skip_point(const struct sm_view *view, u64 trim);

#endif /* _PAXOS_MACHINE_VIEW_H */
