/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The commands of a transaction, or of a pipeline's batch.  Only those that may write enter the
 * log.  The client's host keeps the others, and runs each in its place among the logged ones.
 */
#ifndef PAXOS_REDIS_QUEUED_H
#define PAXOS_REDIS_QUEUED_H

#include "client.h"
#include "command.h"

/* All zeros is an empty list. */
struct queued {
	struct bytes logged;
	struct bytes local;	/* each follows the number of logged commands before it */
	uint32_t logged_count, local_count;
	bool consumes;		/* see command_consumes() */
};

/* Counts @command, and returns the buffer to which the caller must append it.  NULL is a SET. */
struct bytes *queued_add(struct queued *queued, const struct command *command);
void queued_free(struct queued *queued);

/* expiry_before_read() for all local commands. */
uint64_t queued_expire(const struct queued *queued, int64_t by);
/*
 * Runs the @count commands in @logged, with the ACL @rules for their scripts.  If this is the host
 * of @client, it also runs the local commands of @queued, and answers; otherwise both are NULL.
 */
void queued_run(struct client *client, const struct queued *queued, struct reader *logged,
		uint32_t count, struct reader rules);

#endif
