/* SPDX-License-Identifier: GPL-2.0 */
/* This server's reports, which "paxosctl status" shows on every member. */
#ifndef PAXOS_REDIS_REPORT_H
#define PAXOS_REDIS_REPORT_H

#include <stdint.h>

void report_open(void);
/* Call it several times a second. */
void report_update(void);
/* Precedes each slot, with @operation 0, and then each of its operations. */
void report_applying(uint64_t slot, uint32_t operation);
/* Follows each slot, so that a later crash is not blamed on it. */
void report_applied(void);
/* The server is about to exit for this reason. */
void report_fatal(uint64_t applied, const char *why);
/* Why the journal is full if a server cannot save, and otherwise @why. */
const char *report_explain_full(const char *why);

#endif
