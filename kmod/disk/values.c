// SPDX-License-Identifier: GPL-2.0
/*
 * Finds the log's newest values among its no-ops and membership changes.  The range that holds them
 * only moves forward, so each call examines just the slots that have entered or left it.
 */
#include <linux/bitmap.h>
#include <linux/mm.h>
#include <linux/slab.h>

#include "values.h"

/* Returns 0 or -ENOMEM. */
int paxos_values_init(struct paxos_values *values, u64 slots)
{
	values->slots = slots;
	values->map = kvcalloc(BITS_TO_LONGS(slots), sizeof(long), GFP_KERNEL_ACCOUNT);
	return values->map ? 0 : -ENOMEM;
}

void paxos_values_exit(struct paxos_values *values)
{
	kvfree(values->map);
}

/* The bits of the slots from @from on, before @to and within one word.  Sets *@end after them. */
static u64 bits_from(const struct paxos_values *values, u64 from, u64 to, u64 *end)
{
	u64 word = values->map[(from & (values->slots - 1)) / 64] >> from % 64;

	*end = min(to, (from | 63) + 1);
	return word & ~0ull >> (64 - (*end - from));
}

static u64 count_values(const struct paxos_values *values, u64 from, u64 to)
{
	u64 count = 0;

	while (from < to)
		count += hweight64(bits_from(values, from, to, &from));
	return count;
}

/* Advance @values->from to the value that leaves at most @values->wanted in the range. */
static void drop_oldest(struct paxos_values *values)
{
	u64 bits, end;

	for (; values->from < values->to; values->from = end) {
		bits = bits_from(values, values->from, values->to, &end);
		for (; bits && values->count > values->wanted; bits &= bits - 1)
			values->count--;
		if (bits) {
			values->from += __builtin_ctzll(bits);
			return;
		}
	}
}

/**
 * paxos_values_newest() - find the newest values in the slots from @first through @last
 * @values: has been notified of each of those slots
 * @first: at most @last + 1; never decreases
 * @last: never decreases
 * @wanted: the most values to count
 * @oldest: receives the slot of the oldest counted value, or @last + 1 if there is none
 *
 * Return: the number of values, at most @wanted.
 */
u64 paxos_values_newest(struct paxos_values *values, u64 first, u64 last, u64 wanted, u64 *oldest)
{
	/* In the last case, newer slots have taken the bits of trimmed ones. */
	if (wanted != values->wanted || first >= values->to ||
	    last >= values->from + values->slots) {
		values->wanted = wanted;
		values->from = first;
		values->to = first;
		values->count = 0;
	}
	values->count -= count_values(values, values->from, first);
	values->count += count_values(values, values->to, last + 1);
	values->from = max(values->from, first);
	values->to = last + 1;
	drop_oldest(values);
	*oldest = values->from;
	return values->count;
}
