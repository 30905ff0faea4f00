/* SPDX-License-Identifier: GPL-2.0 */
/* Test cases that print TAP, for a program of one source file. */
#ifndef _SIM_EXPECT_H
#define _SIM_EXPECT_H

#include <stdbool.h>
#include <stdio.h>

static unsigned int number, failures;
static bool good;

#define expect(condition)						\
	do {								\
		if (!(condition) && good) {				\
			printf("# %s:%d: %s\n", __FILE__, __LINE__, #condition); \
			good = false;					\
		}							\
	} while (0)

static void run(void (*test)(void), const char *name)
{
	good = true;
	test();
	failures += !good;
	printf("%s %u - %s\n", good ? "ok" : "not ok", ++number, name);
}

#define RUN(test)	run(test, #test)

#endif /* _SIM_EXPECT_H */
