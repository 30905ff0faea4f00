/* SPDX-License-Identifier: GPL-2.0 */
/* Virtual time, seeded random numbers, tracing and assertions. */
#ifndef MODEL_UTIL_H
#define MODEL_UTIL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define MS		1000ull
#define SECOND		(1000 * MS)
#define KIB		((size_t)1024)
#define MIB		(1024 * KIB)
#define COUNT(array)	(sizeof(array) / sizeof(*(array)))

extern uint64_t time_us;	/* what now_us() returns */
extern bool tracing;
extern char test_name[128];	/* for failure reports */

void seed_random(uint64_t seed);
uint64_t mix(uint64_t value);
uint64_t random_u64(void);
uint64_t between(uint64_t low, uint64_t high);	/* inclusive */
bool chance(unsigned int per_mille);

/* These never return NULL.  allocate() zeroes the memory. */
void *allocate(size_t size);
void *duplicate(const void *data, size_t size);
/* Makes room for element @count of an array that grows one element at a time. */
void *grow(void *array, size_t count, size_t size);

void trace(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Prints a TAP failure, and exits with status FAILED. */
#define FAILED 3
void fail(const char *format, ...) __attribute__((format(printf, 1, 2), noreturn));

#define require(condition) ((condition) ? (void)0 : fail("%s:%d: " #condition, __FILE__, __LINE__))

static inline uint64_t smaller(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static inline uint64_t larger(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

#endif
