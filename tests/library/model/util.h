/* SPDX-License-Identifier: GPL-2.0 */
/* Allocation, tracing and assertions.  now_us() returns the model's time_us. */
#ifndef MODEL_UTIL_H
#define MODEL_UTIL_H

#include "testing/model/embedder.h"

#define COUNT(array)	(sizeof(array) / sizeof(*(array)))

extern bool tracing;
extern char test_name[128];	/* for failure reports */

/* These never return NULL.  allocate() zeroes the memory. */
void *allocate(size_t size);
void *duplicate(const void *data, size_t size);
/* Makes room for element @count of an array that grows one element at a time. */
void *grow(void *array, size_t count, size_t size);

/* Prints a TAP failure, and exits with status FAILED. */
#define FAILED 3
void fail(const char *format, ...) __attribute__((format(printf, 1, 2), noreturn));

#define require(condition) ((condition) ? (void)0 : fail("%s:%d: " #condition, __FILE__, __LINE__))

#endif
