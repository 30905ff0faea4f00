/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The node below ipc.h.  A test that includes this header is linked with fake_node.c.
 *
 * The node returns the replies that the test has stored, and records the requests.  No request
 * changes a reply.  A test that needs such an effect defines that one call itself.
 */
#ifndef PAXOSCTL_TESTS_FAKE_NODE_H
#define PAXOSCTL_TESTS_FAKE_NODE_H

#include "../lib/ipc.h"

/* Each error is 0 or a negative errno.  It fills whole pages, so a test can map it as shared. */
extern struct fake_node {
	alignas(65536) int open_error;	/* -ENOPKG: the module is not loaded */
	const char *error_text;		/* of each error; NULL: strerror() */
	int fd;

	/* @status is returned for each name except that of @other.  Lists omit unnamed groups. */
	struct ipc_status status, other;
	int status_error, other_error;
	struct ipc_stats stats, other_stats;

	struct ipc_peer peer[8], member[8];
	unsigned int peers, members;
	uint64_t members_slot;

	struct ipc_log log;
	struct ipc_entry entry;		/* the only one in each dump; slot 0: none */

	int error;			/* of each recorded request, and of ipc_stats_list() */
	struct ipc_result result;	/* of each queued command and each proposal */
	unsigned int early;		/* this many queued commands first end with EAGAIN */
	uint32_t key_id;		/* of an added key */

	char request[256];		/* the latest recorded one, such as "trim kv 5 10000" */
	unsigned int requests, awaits, opens, resets;
} fake;

#endif
