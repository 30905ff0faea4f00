/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_RESP_H
#define PAXOS_REDIS_RESP_H

#include "../server/bytes.h"

/* Redis's protocol, as bytes that come bit by bit. */
#define RESP_BROKEN ((size_t)-1)

struct resp_word {
	const char *at;
	size_t size;
};

/* A command, as client libraries send it: an array of strings. */
struct resp_command {
	int count;
	struct resp_word first;		/* its name */
	struct resp_word second;	/* empty if it has no arguments */
	const char *words;		/* all of them, as they came: behind the count */
};

/* How many bytes the command at @at has; 0: not all are there; RESP_BROKEN: it is none. */
size_t resp_command(const char *at, size_t size, struct resp_command *command);
/* Appends @command, which ends at @end, as entry_put_command() does for database 0. */
void resp_put_entry(struct bytes *bytes, const struct resp_command *command, const char *end);
/*
 * The size of the next element of a reply, like resp_command().  An aggregate's element is only its
 * header, and *@children more elements belong to it.
 */
size_t resp_element(const char *at, size_t size, size_t *children);

#endif
