/* SPDX-License-Identifier: GPL-2.0 */
/* The commands that the module itself calls, and that rename-command can take from it. */
#ifndef PAXOS_REDIS_RENAMED_H
#define PAXOS_REDIS_RENAMED_H

#include <stddef.h>

/* True if the server has no command of this name. */
bool renamed_is(const char *name, size_t size);
/* Logs what does not work.  NULL, or why the module cannot work at all. */
const char *renamed_check(void);
/* NULL, or a serious loss that renamed_check() has found. */
const char *renamed_warning(void);

#endif
