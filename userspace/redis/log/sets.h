/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SETS_H
#define PAXOS_REDIS_SETS_H

#include <stdint.h>

#include "../../lib/log/batch.h"

/* Runs the consecutive SETs that begin with operation @first of @batch.  Returns their number. */
uint32_t sets_run(struct batch *batch, uint32_t first);

#endif
