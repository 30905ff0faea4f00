/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SIM_RETAIN_H
#define _SIM_RETAIN_H

#include "../sim.h"

struct retain_decision {
	u64 trim;			/* the slot to trim through; 0: none */
	u64 single_copy;		/* as in the status */
};

struct retain_decision retain_decide(struct node *node, u64 slots, bool refuse);

#endif /* _SIM_RETAIN_H */
