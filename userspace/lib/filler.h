/* SPDX-License-Identifier: LGPL-2.1-only */
/* Recognizes the values of paxosctl bench: a number, a space and dots, cut to the value's size. */
#ifndef PAXOS_LIB_FILLER_H
#define PAXOS_LIB_FILLER_H

#include <stddef.h>

#define FILLER_DIGITS 20

enum filler_match {
	FILLER_NO,
	FILLER_MAYBE,	/* the value is only a number */
	FILLER_YES,
};

static inline enum filler_match filler_match(const char *value, size_t size)
{
	size_t at = 0;

	while (at < size && at < FILLER_DIGITS && value[at] >= '0' && value[at] <= '9')
		at++;
	if (at == size)
		return FILLER_MAYBE;
	if (!at || value[at++] != ' ')
		return FILLER_NO;
	while (at < size && value[at] == '.')
		at++;
	return at == size ? FILLER_YES : FILLER_NO;
}

#endif
