/* SPDX-License-Identifier: GPL-2.0 */
/* Counting the log's newest values, for retain.  Private to log.c, and only for the engine. */
#ifndef _PAXOS_VALUES_H
#define _PAXOS_VALUES_H

#include <linux/types.h>

struct paxos_values {
	unsigned long *map;		/* one bit for each slot, modulo @slots: it holds a value */
	u64 slots;			/* a power of two */
	/* The result of the last paxos_values_newest(). */
	u64 wanted;
	u64 from, to;			/* the oldest of those values, and the end of the log */
	u64 count;			/* of the values from @from until before @to */
};

int paxos_values_init(struct paxos_values *values, u64 slots);
void paxos_values_exit(struct paxos_values *values);
u64 paxos_values_newest(struct paxos_values *values, u64 first, u64 last, u64 wanted, u64 *oldest);

static inline void paxos_values_note(struct paxos_values *values, u64 slot, bool is_value)
{
	assign_bit(slot & (values->slots - 1), values->map, is_value);
}

#endif /* _PAXOS_VALUES_H */
