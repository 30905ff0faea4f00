/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_OUTCOME_H
#define PAXOSCTL_OUTCOME_H

#include <stddef.h>
#include <stdint.h>

enum outcome { OUTCOME_CHOSEN, OUTCOME_NEVER, OUTCOME_UNKNOWN };

/* For a proposal whose result was the positive errno @error, or 0. */
enum outcome outcome_of(int error);
int outcome_status(int error);
/* @message is the result's.  @timeout_ms is 0 if the result came before the timeout. */
void outcome_text(int error, const char *message, uint32_t timeout_ms, char *text, size_t size);

#endif
