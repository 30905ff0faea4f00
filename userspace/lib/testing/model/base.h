/* SPDX-License-Identifier: LGPL-2.1-only */
/* The model's clock, its seeded random numbers and small helpers. */
#ifndef MODEL_BASE_H
#define MODEL_BASE_H

#include <stddef.h>
#include <stdint.h>

#define MS		1000ull
#define SECOND		(1000 * MS)
#define KIB		((size_t)1024)
#define MIB		(1024 * KIB)

extern uint64_t time_us;

void seed_random(uint64_t seed);
uint64_t mix(uint64_t value);
uint64_t random_u64(void);
uint64_t between(uint64_t low, uint64_t high);	/* inclusive */
bool chance(unsigned int per_mille);

/* Makes room for element @count of an array that grows one element at a time, or returns NULL. */
void *try_grow(void *array, size_t count, size_t size);

static inline uint64_t smaller(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static inline uint64_t larger(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

#endif
