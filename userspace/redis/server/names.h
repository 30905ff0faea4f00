/* SPDX-License-Identifier: GPL-2.0 */
/* Lists of names, separated by spaces. */
#ifndef PAXOS_REDIS_NAMES_H
#define PAXOS_REDIS_NAMES_H

#include "bytes.h"

#define COMMAND_NAME_MAX 96	/* with its NUL; also for "command:option" */

void names_add(struct bytes *list, const char *name);
/* These ignore case. */
bool names_find(const char *list, size_t size, const char *name, size_t length);
bool names_has(const char *list, const char *name);
bool names_holds(const struct bytes *list, const char *name);

/* An iterator.  Each names_next() sets @name, or returns false at the end of the list. */
struct names {
	const char *at, *end;
	char name[COMMAND_NAME_MAX];
};

struct names names_in(const char *list);
struct names names_of(const struct bytes *list);
bool names_next(struct names *each);

#endif
