/* SPDX-License-Identifier: GPL-2.0 */
/* Directed tests.  Each runs in its own process, on a new group of three nodes without faults. */
#ifndef CASES_CASES_H
#define CASES_CASES_H

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "../model/host.h"

#define CAPACITY (256 * KIB)	/* of the journals, unless a test changes it */

void add_case(const char *name, void (*run)(void));

#define CASE(name) \
	static void case_##name(void); \
	static void __attribute__((constructor)) add_##name(void) \
	{ \
		add_case(#name, case_##name); \
	} \
	static void case_##name(void)

#define expect(actual, expected) expect_at(__FILE__, __LINE__, #actual, actual, expected)
void expect_at(const char *file, int line, const char *text, long actual, long expected);

/* Runs the world until @condition holds. */
#define await(condition) do { \
	for (uint64_t end_us = time_us + 120 * SECOND; !(condition); world_step(2 * MS)) \
		if (time_us > end_us) \
			stuck(__FILE__, __LINE__, #condition); \
} while (0)
void stuck(const char *file, int line, const char *condition);

extern struct host *const a, *const b, *const c;

static inline struct node *node_of(const struct host *host)
{
	return host->process.node;
}

/* These wait until the programs are ready and have applied the whole log. */
void start(struct host *host);
void start_all(void);
void catch_up(struct host *host);
/* Waits for @request, and returns its error. */
int finish(struct request *request);
/* Writes @bytes through @host, in values of 8 KiB. */
void write_bytes_through(struct host *host, size_t bytes);
/* Stops the node and the program, and gives the host a blank disk and no directory. */
void make_blank(struct host *host);
struct bytes take_backup(struct host *host);
/* Starts blank hosts on a new log. */
void start_new_group(void);
bool reason_has(struct host *host, const char *text);

#endif
