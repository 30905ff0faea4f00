// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "clock.h"
#include "util.h"

uint64_t time_us;
bool tracing;
char test_name[128];

static uint64_t random_state;

/* A large quarantine makes page faults the main cost of the tests. */
const char *__asan_default_options(void)
{
	return "quarantine_size_mb=4:malloc_context_size=8";
}

uint64_t now_us(void)
{
	return time_us;
}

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

void *allocate(size_t size)
{
	void *memory = calloc(1, size ?: 1);

	require(memory);
	return memory;
}

void *duplicate(const void *data, size_t size)
{
	void *memory = malloc(size ?: 1);

	require(memory);
	return size ? memcpy(memory, data, size) : memory;
}

void *grow(void *array, size_t count, size_t size)
{
	if (count & (count - 1))
		return array;
	array = realloc(array, (2 * count + 1) * size);
	require(array);
	return array;
}

void trace(const char *format, ...)
{
	va_list arguments;

	if (!tracing)
		return;
	printf("# %9.3f ", time_us / 1e6);
	va_start(arguments, format);
	vprintf(format, arguments);
	va_end(arguments);
	putchar('\n');
}

void fail(const char *format, ...)
{
	va_list arguments;

	printf("not ok - %s: at %.3f s: ", test_name, time_us / 1e6);
	va_start(arguments, format);
	vprintf(format, arguments);
	va_end(arguments);
	putchar('\n');
	fflush(stdout);
	exit(FAILED);
}
