/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_RUN_H
#define PAXOS_REDIS_RUN_H

#include <stddef.h>
#include <stdint.h>

#include "../../lib/log/parts.h"
#include "../server/bytes.h"
#include "../server/call.h"

/* How far the log was executed; it is in every snapshot. */
extern struct run {
	uint64_t slot;		/* the last that was executed, or is now */
	int64_t clock_ms;	/* of its host, since 1970 */
	/* Counted by this process.  Unlike @slot, they never go back. */
	uint64_t entries, operations;
	unsigned int rules;	/* of the operation that is being executed: see rules.c */
	bool applying;		/* @slot is only partly executed */
	bool confirmed;		/* OPERATION_CONFIRMED */
	bool full;		/* OPERATION_FULL */
	struct parts parts;	/* of operations that are not complete yet */
} run;

/* The last slot that is completely executed. */
static inline uint64_t run_applied(void)
{
	return run.slot - run.applying;
}

/* Runs @argv as the current user, and takes the strings, not the array.  Errors are replies. */
struct redis_reply *run_call(enum call_mode mode, int database, struct redis_string **argv,
			     int argc, bool resp3);
/*
 * Runs the next command of an operation; false if it is malformed.  Unless a client has @awaited
 * the reply, a command that only reads is skipped, and *@reply is NULL.
 */
bool run_command(struct reader *reader, bool awaited, bool resp3, struct redis_reply **reply);

/* This host cannot execute the current slot as the others do: logs why, and exits unsaved. */
void run_stop(const char *format, ...) __attribute__((format(printf, 1, 2), noreturn));

/* For struct log_events. */
void run_entry(uint64_t slot, const void *value, size_t size);

#endif
