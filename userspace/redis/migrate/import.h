/* SPDX-License-Identifier: GPL-2.0 */
/* The mark of an unfinished import.  The tool paxos-redis sets and clears it. */
#ifndef PAXOS_REDIS_IMPORT_H
#define PAXOS_REDIS_IMPORT_H

#include "../clients/command.h"

#define IMPORT_UNFINISHED "an import is running or was interrupted"

void import_open(void);
/* The server has keys or functions. */
bool import_finds_data(void);
/* NULL, or why the data must not be used. */
const char *import_reason(void);
/* For rewrite(): turns a command that the import excludes into an error.  True if it did. */
bool import_excludes(struct redis_filter *filter, const struct command *command, bool from_log);

#endif
