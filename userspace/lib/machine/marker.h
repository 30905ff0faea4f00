/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * A marker is a log entry that asks the programs to do something at its slot.  It is a batch
 * without values, so it has no effect on the state.
 */
#ifndef PAXOS_LIB_MARKER_H
#define PAXOS_LIB_MARKER_H

#include "../log/entry.h"

enum marker_request {
	MARKER_DIGEST = 1,	/* report a digest of the state */
	MARKER_SAVE = 2,	/* save a snapshot */
};

/* @node 0 means every node.  The proposer waits for at most @timeout_ms. */
void marker_write(unsigned char entry[ENTRY_HEAD_BYTES], enum marker_request request,
		  uint16_t node, uint32_t timeout_ms);
/* Asks every node for a digest on behalf of a starting host.  Unlike a command, that may wait. */
void marker_write_start(unsigned char entry[ENTRY_HEAD_BYTES]);

#endif
