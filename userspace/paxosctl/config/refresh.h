/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_REFRESH_H
#define PAXOSCTL_REFRESH_H

#include <time.h>

#include "conf.h"

/* The host names that up --stay keeps resolving. */
struct refresh {
	struct conf *conf;		/* its peers hold the addresses last given to the kernel */
	struct timespec changed;	/* of the file when it was last read */
};

/* Resolves the names of the unreachable peers in @status, and passes on new addresses. */
void refresh_names(struct refresh *refresh, struct ipc *ipc, const struct ipc_status *status);

#endif
