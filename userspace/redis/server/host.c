// SPDX-License-Identifier: GPL-2.0
/* Allocation failures. */
#include <stdlib.h>

#include "api.h"
#include "host.h"

/* Redis, too, ends itself when there is none. */
void *must(void *memory)
{
	if (!memory) {
		redis.log(NULL, "warning", "paxos: out of memory");
		abort();
	}
	return memory;
}
