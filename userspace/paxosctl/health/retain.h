/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_RETAIN_H
#define PAXOSCTL_RETAIN_H

#include <jansson.h>
#include <stdio.h>

#include "../../lib/ipc.h"

/* The smallest journal that keeps the retain of @add in a quiet log of small values; 0: none. */
uint64_t retain_journal_size(const struct ipc_group_add *add);
/* Warns if a new journal of @size bytes is smaller than that. */
void retain_warn_of_size(const struct ipc_group_add *add, uint64_t size, const char *file);

/* Writes what retain has lost or is about to lose, in parts that begin with "; ". */
void retain_list_flaws(const struct ipc_status *status, FILE *file);
void retain_advise(json_t *list, const struct ipc_status *status);

#endif
