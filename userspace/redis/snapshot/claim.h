/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_CLAIM_H
#define PAXOS_REDIS_CLAIM_H

#include "../log/log.h"

#define CLAIM_KEEP_BY_SIZE UINT64_MAX

/*
 * The log is trimmed to @keep slots before each durable snapshot, or by the library's rule.  No
 * slot through @trusted is kept.
 */
void claim_open(uint64_t keep, uint64_t trusted);
bool claim_keeps_by_size(void);
/* Moves the claim and the trim point to the durable snapshot.  Only for verified data. */
void claim_update(const struct log_status *status);
/* Trims through @slot.  False if the claim or a transfer does not allow that yet. */
bool claim_trim(const struct log_status *status, uint64_t slot);
/* NULL if writes are safe from automatic trimming or the kernel has no claims; else why not. */
const char *claim_missing(void);
/* The group or the snapshot was replaced: the claim has to be set again. */
void claim_forget(void);

/* For struct log_events. */
void claim_answered(const char *why);

#endif
