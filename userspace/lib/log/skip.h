/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * The module arguments that make Redis skip a position in the log.  A mistyped position would skip
 * an acknowledged write, so check digits follow it.  paxosctl and the module share this format.
 */
#ifndef PAXOS_LIB_SKIP_H
#define PAXOS_LIB_SKIP_H

#include <stdio.h>

#define SKIP_ENTRY "skip-entry"
#define SKIP_SCRIPT "skip-script"

struct skip_value {
	char text[sizeof("18446744073709551615.4294967295-18446744073709551615-9999")];
};

/* A prime modulus detects every wrong character, and every swap of two adjacent ones. */
static inline unsigned int skip_checksum(unsigned int sum, const char *text)
{
	while (*text)
		sum = (sum * 256 + (unsigned char)*text++) % 9973;
	return sum;
}

/* The value SLOT.N-LAST-CHECK for the argument @name, or SLOT.N-CHECK if @last is 0. */
static inline struct skip_value skip_range(const char *name, unsigned long long slot,
					   unsigned int number, unsigned long long last)
{
	struct skip_value value;
	int length = snprintf(value.text, sizeof(value.text), "%llu.%u", slot, number);

	if (last)
		length += snprintf(value.text + length, sizeof(value.text) - length, "-%llu", last);
	snprintf(value.text + length, sizeof(value.text) - length, "-%04u",
		 skip_checksum(skip_checksum(0, name), value.text));
	return value;
}

static inline struct skip_value skip_value(const char *name, unsigned long long slot,
					   unsigned int number)
{
	return skip_range(name, slot, number, 0);
}

#endif
