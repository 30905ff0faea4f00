/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KUNIT_TRIMMING_EVEN_H
#define _KUNIT_TRIMMING_EVEN_H

#include "../../../kmod/core/trimming/rules.h"
#include "../fixture.h"

/* Complete @in for a log whose slots are equally large, with a value in each up to the last one. */
static inline void describe_even_log(struct paxos_trimming_input *in)
{
	u64 slots = in->delivered - port_min(in->trim, in->delivered);
	u64 last = in->last_value ?: in->delivered;

	in->least = in->trim + slots / 8;
	in->ample = in->trim + (slots + 1) / 2;
	in->values = port_min(last - port_min(in->trim, last), in->retain);
	in->oldest_value = (in->values ? last - in->values : in->delivered) + 1;
}

#endif /* _KUNIT_TRIMMING_EVEN_H */
