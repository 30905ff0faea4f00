// SPDX-License-Identifier: LGPL-2.1-only
/* Number parsing. */
#include <errno.h>
#include <stdlib.h>

#include "number.h"

bool parse_u64(const char *text, uint64_t least, uint64_t most, uint64_t *value)
{
	unsigned long long number;
	char *end;

	if (*text < '0' || *text > '9')
		return false;
	errno = 0;
	number = strtoull(text, &end, 10);
	if (errno || *end || number < least || number > most)
		return false;
	*value = number;
	return true;
}
