/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_BACKOFF_H
#define PAXOSCTL_LOCK_BACKOFF_H

#include "request.h"

/* This host's holder of the lock has failed a check. */
void backoff_record(const struct lock_request *request);
/* The now_us() before which this host should not queue, or 0. */
uint64_t backoff_until_us(const struct lock_request *request);

#endif
