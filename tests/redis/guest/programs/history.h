/* SPDX-License-Identifier: GPL-2.0 */
#ifndef REDIS_HISTORY_H
#define REDIS_HISTORY_H

#include <stdint.h>
#include <stdio.h>

/*
 * What clients asked two keys for and were told: a line for each operation, in the order of
 * their ends.  Times are of one clock.
 *
 *	BEGIN END KIND KEY VALUE RESULT
 */
enum kind {
	KIND_SET = 'S',		/* SET key value */
	KIND_GET = 'G',		/* GET key: RESULT, -1: nothing */
	KIND_INCR = 'I',	/* INCR key: RESULT */
	KIND_BOTH = 'B',	/* MULTI, INCR key, GET the other, EXEC: RESULT and VALUE */
};

#define OPEN_END INT64_MAX	/* nobody knows whether it was done, or is yet to be */
#define KEYS 2

struct operation {
	int64_t begin, end;
	char kind;
	int key;
	long long value, result;
};

static inline void write_operation(FILE *to, const struct operation *of)
{
	fprintf(to, "%lld %lld %c %d %lld %lld\n", (long long)of->begin, (long long)of->end,
		of->kind, of->key, of->value, of->result);
}

static inline int read_operation(FILE *from, struct operation *to)
{
	long long begin, end;
	int count = fscanf(from, "%lld %lld %c %d %lld %lld", &begin, &end, &to->kind, &to->key,
			   &to->value, &to->result);

	to->begin = begin;
	to->end = end;
	return count == 6;
}

#endif
