/* SPDX-License-Identifier: LGPL-2.1-only */
/* Recognizes the values of paxosctl bench: a number, a space and dots. */
#ifndef PAXOS_LIB_FILLER_H
#define PAXOS_LIB_FILLER_H

#include <stddef.h>

#define FILLER_DIGITS 20

/* A short value has fewer digits and keeps its space, because a bare number may be real data. */
static inline size_t filler_digits(size_t size)
{
	return size > FILLER_DIGITS ? FILLER_DIGITS : size - 1;
}

static inline bool is_filler(const char *value, size_t size)
{
	size_t at = 0;

	if (!size)
		return false;
	while (at < filler_digits(size) && value[at] >= '0' && value[at] <= '9')
		at++;
	if ((!at && size > 1) || value[at++] != ' ')
		return false;
	while (at < size && value[at] == '.')
		at++;
	return at == size;
}

#endif
