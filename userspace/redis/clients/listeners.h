/* SPDX-License-Identifier: GPL-2.0 */
/* The listening sockets of the pipeline port. */
#ifndef PAXOS_REDIS_LISTENERS_H
#define PAXOS_REDIS_LISTENERS_H

#include <netinet/in.h>

#define LISTENERS_MAX 16	/* the server's limit for bind addresses */

extern struct listeners {
	int count;
	struct listener {
		int fd;
		char host[INET6_ADDRSTRLEN];
	} all[LISTENERS_MAX];
	int port, normal_port;
	bool offered;		/* to Sentinel clients */
} listeners;

/*
 * Binds @port on the first bind address, or on all of them if it is @offered.  An offered port has
 * a default number.  Failures are logged.  False: a nonzero @port failed on the first address.
 */
bool listeners_bind(int port, bool offered);
/* Call once the server listens, so that its own ports take precedence. */
void listeners_listen(void);
void listeners_close(void);
/* The port to offer to a Sentinel client that has reached the server at @host and @port. */
int listeners_offer(const char *host, int port);

#endif
