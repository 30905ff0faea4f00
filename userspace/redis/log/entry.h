/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_ENTRY_H
#define PAXOS_REDIS_ENTRY_H

#include "../../lib/log/entry.h"
#include "../server/api.h"
#include "../server/bytes.h"

/* Each value in the library's envelope is one operation.  All numbers are little-endian. */
extern const struct entry_format entry_format;

/* False unless @value, which may be NULL, is an entry of this module. */
bool entry_is_ours(const void *value, size_t size, struct entry_head *head);

enum operation {
	/* Both begin with what scripts may do: access.h. */
	OPERATION_COMMAND = 1,	/* a command */
	OPERATION_EXEC = 2,	/* what was watched, and commands: transaction.c */
	/* Since rules 3, both end with the last slot that their proposer had applied. */
	OPERATION_EXPIRE = 3,	/* a database, a stored time and a key */
	OPERATION_EXPIRE_FIELDS = 4,	/* the same, and the names of fields */
	OPERATION_CHECK = 16,	/* a token, flags and keys to compare: divergence/check.c */
	OPERATION_SWITCH = 17,	/* since rules 4, the group's new series: series.c */
	OPERATION_KIND = 0x7f,

	/* Besides: where it comes from memory is short, so scripts may not add to the data. */
	OPERATION_FULL = 1 << 8,
	/* The version of its execution rules: see rules.c.  Each also has the earlier flags. */
	OPERATION_RULES_2 = 1 << 9,
	OPERATION_RULES_3 = 1 << 10,
	OPERATION_RULES_4 = 1 << 11,
	OPERATION_RULES_5 = 1 << 13,
	OPERATION_RULES_6 = 1 << 7,	/* to earlier modules, an unknown kind */
	/* Since rules 5: the entry's timestamp is confirmed: see expiry/clocks.c. */
	OPERATION_CONFIRMED = 1 << 14,
	OPERATION_RULES = OPERATION_RULES_2 | OPERATION_RULES_3 | OPERATION_RULES_4 |
			  OPERATION_RULES_5 | OPERATION_RULES_6 | OPERATION_CONFIRMED,
	/* Only from module 0.4.0: it has measured TTLs: see expiry/remaining.c. */
	OPERATION_TTLS = 1 << 12,
	/* It ends with a profile: see profile.h. */
	OPERATION_PROFILE = 1 << 15,
};

/* Since rules 4, the upper half of that word is the version_series() of its proposer. */
#define OPERATION_SERIES_SHIFT 16
#define OPERATION_SERIES (~0u << OPERATION_SERIES_SHIFT)

/* The bytes before the database and the name of a watched key: see watches_put(). */
#define ENTRY_WATCH_HEAD 16

void entry_put_command(struct bytes *bytes, int database, struct redis_string **argv, int argc);
/* For the pack hook of struct command: appends it as it is, and returns true. */
bool entry_pack(struct redis_ctx *ctx, struct redis_string **argv, int argc, struct bytes *bytes);

/* Visits every argument and watched key of an operation that this host has made. */
void entry_visit_arguments(const struct bytes *operation,
			   void (*visit)(int database, const char *text, size_t size, void *user),
			   void *user);

/* The strings are the caller's. */
struct entry_command {
	int database;
	int argc;
	struct redis_string **argv;
};

bool entry_read_command(struct reader *reader, struct entry_command *command);
void entry_free_command(struct entry_command *command);

#endif
