// SPDX-License-Identifier: LGPL-2.1-only
/* The model's clock, its seeded random numbers and small helpers. */
#include <stdlib.h>

#include "base.h"

uint64_t time_us;

static uint64_t random_state;

void seed_random(uint64_t seed)
{
	random_state = mix(seed);
}

uint64_t mix(uint64_t value)
{
	for (int round = 0; round < 3; round++)
		value = (value ^ value >> 29) * 0x9fb21c651e98df25ull + 1;
	return value ^ value >> 32;
}

uint64_t random_u64(void)
{
	return mix(++random_state);
}

uint64_t between(uint64_t low, uint64_t high)
{
	return low + random_u64() % (high - low + 1);
}

bool chance(unsigned int per_mille)
{
	return per_mille && random_u64() % 1000 < per_mille;
}

void *try_grow(void *array, size_t count, size_t size)
{
	return count & (count - 1) ? array : realloc(array, (2 * count + 1) * size);
}
