/* SPDX-License-Identifier: GPL-2.0 */
/* Refuses commands that could lose the state of an application.  With --force, they skip this. */
#ifndef PAXOSCTL_APPLICATION_GUARD_H
#define PAXOSCTL_APPLICATION_GUARD_H

#include "queued.h"

/* These return an exit status.  They may wait for an application, within @queued's timeout. */

/* The log through @slot is to be trimmed or skipped on this node. */
int guard_discard(const struct queued *queued, uint64_t slot);
/* The same for a trim, which must also spare all claims and a tie-breaker's copy. */
int guard_trim(const struct queued *queued, uint64_t slot);
int guard_claim_set(const struct queued *queued, const char *name, uint64_t slot, bool force);
int guard_claim_del(const struct queued *queued, const char *name);
/* @node is to leave the group.  @successor takes its place, or is 0.  @warn: also of risks. */
int guard_retire(const struct queued *queued, uint16_t node, uint16_t successor, bool warn);

#endif
