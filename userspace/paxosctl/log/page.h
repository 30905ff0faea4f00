/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_PAGE_H
#define PAXOSCTL_PAGE_H

#include "../../lib/ipc.h"

#define PAGE_SLOTS 1024

/* Like ipc_learn() for at most PAGE_SLOTS slots, but @reader gets the entries after the dump. */
int page_read(struct ipc *ipc, const char *group, uint64_t from, uint64_t count,
	      const struct ipc_reader *reader);

#endif
