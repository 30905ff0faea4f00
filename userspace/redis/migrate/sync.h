/* SPDX-License-Identifier: GPL-2.0 */
/* Decides how a client's SYNC is answered. */
#ifndef PAXOS_REDIS_SYNC_H
#define PAXOS_REDIS_SYNC_H

/* What a connection's REPLCONF and PSYNC commands have revealed about the client. */
enum sync_handshake {
	HANDSHAKE_NONE,
	HANDSHAKE_EOF,		/* it sent the first command of redis-cli --rdb */
	HANDSHAKE_EXPORT,	/* it sent both */
	HANDSHAKE_REPLICA,	/* it expects a stream of commands; this state is final */
};

void sync_open(void);

#endif
