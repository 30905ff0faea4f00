/* SPDX-License-Identifier: GPL-2.0 */
/* Decides how a client's SYNC is answered. */
#ifndef PAXOS_REDIS_SYNC_H
#define PAXOS_REDIS_SYNC_H

/* How far a connection has come in the sequence of REPLCONF commands of redis-cli --rdb. */
enum sync_handshake {
	HANDSHAKE_NONE,
	HANDSHAKE_EOF,
	HANDSHAKE_EXPORT,
};

void sync_open(void);

#endif
