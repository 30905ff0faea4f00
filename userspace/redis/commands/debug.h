/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_DEBUG_H
#define PAXOS_REDIS_DEBUG_H

/* redis-cli --ldb ignores the refusal of SCRIPT DEBUG, so its script must be refused as well. */
#define DEBUG_NO_SCRIPTS \
	"ERR paxos: scripts run on every host, so debug them on a plain server; this connection runs no scripts until SCRIPT DEBUG NO"

void debug_open(void);

#endif
