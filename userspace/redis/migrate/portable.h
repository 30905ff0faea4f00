/* SPDX-License-Identifier: GPL-2.0 */
/* The portable form of a snapshot: an RDB file that plain Redis loads with the right TTLs. */
#ifndef PAXOS_REDIS_PORTABLE_H
#define PAXOS_REDIS_PORTABLE_H

enum portable_direction {
	TO_PORTABLE,
	FROM_PORTABLE,
};

/*
 * Writes the converted file @from to @to, which may be a socket.  Returns NULL, or why it failed;
 * the output then lacks its checksum.  May run in any thread.
 */
const char *portable_convert(int from, int to, enum portable_direction direction);

#endif
