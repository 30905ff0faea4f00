/* SPDX-License-Identifier: GPL-2.0 */
/* The tables under "Reading the log" in kmod/machine/README.md, for the simulator and KUnit. */
#ifndef KUNIT_MACHINE_ACTIVITY_H
#define KUNIT_MACHINE_ACTIVITY_H

#include "../../../kmod/machine/sm.h"

enum activity_event { ON_APPLY, ON_TRIMMED, ON_DETACH };

static inline bool activity_may_change(enum sm_activity from, enum activity_event event,
				       enum sm_activity to)
{
	enum {
		F = 1 << SM_FOLLOWING, C = 1 << SM_COMPARING,
		S = 1 << SM_SEARCHING, O = 1 << SM_OVERRULED,
	};
	static const u8 allowed[][3] = {
		/*		   apply	trimmed	detach */
		[SM_FOLLOWING] = { F | C | O,	F | S,	F },
		[SM_COMPARING] = { C | F,	F,	F },
		[SM_SEARCHING] = { S | F,	S,	F },
		[SM_OVERRULED] = { O | F,	O,	O },
	};

	return allowed[from][event] & 1 << to;
}

static inline bool activity_invariants_hold(const struct sm *sm)
{
	bool overruled = sm->activity == SM_OVERRULED;

	if (!!sm->history.overruled != overruled || !!sm->search_from != sm_is_restoring(sm))
		return false;
	if (sm_is_raw(sm) && (sm->activity == SM_COMPARING || overruled))
		return false;
	if (sm->activity == SM_FOLLOWING)
		return sm->next == sm->slot + 1;
	if (sm->activity == SM_COMPARING)
		return sm->next <= sm->slot && sm->history.part == sm->slot + 1 && !sm->offset;
	return sm->slot < sm->search_from && sm->search_from <= sm->next &&
	       !sm->confirmed.began_ms && !sm->checkpoints.own.size;
}

#endif
