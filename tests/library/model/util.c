// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "clock.h"
#include "util.h"

bool tracing;
char test_name[128];

/* A large quarantine makes page faults the main cost of the tests. */
const char *__asan_default_options(void)
{
	return "quarantine_size_mb=4:malloc_context_size=8";
}

uint64_t now_us(void)
{
	return time_us;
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
	array = try_grow(array, count, size);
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
