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
/* Copies the name at *@at, and advances.  False at @end. */
bool names_next(const char **at, const char *end, char name[COMMAND_NAME_MAX]);

#endif
