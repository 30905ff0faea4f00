/* SPDX-License-Identifier: LGPL-2.1-only */
/* Journal usage, computed from a status reply. */
#ifndef PAXOS_LIB_JOURNAL_H
#define PAXOS_LIB_JOURNAL_H

#include "ipc.h"

/* The module's limits.  ../tests/test_layout.c compares them with its source. */
#define JOURNAL_RESERVE (4u << 20)	/* bytes */
#define JOURNAL_MARGIN (3u << 20)

/* The fullness in percent; it may be over 100. */
unsigned int journal_filled(const struct ipc_status *status);
/* The same for display; 0..100. */
unsigned int journal_percent(const struct ipc_status *status);
/* The used bytes, as a share of the whole journal; 0..100. */
unsigned int journal_percent_of_size(const struct ipc_status *status);
/* Three quarters of what new values may take are used: worth a word. */
bool journal_fills(const struct ipc_status *status);
/* It takes no new values. */
bool journal_full(const struct ipc_status *status);

#endif
