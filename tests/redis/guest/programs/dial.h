/* SPDX-License-Identifier: GPL-2.0 */
#ifndef REDIS_DIAL_H
#define REDIS_DIAL_H

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#define LOST_MS 5000		/* a host that says nothing for so long has gone */

/*
 * A connection to a server that may lose its power: then it does not even say that it is gone, so
 * who waits for an answer asks for a sign of life each second.  -1: it cannot be reached.
 */
static inline int dial(const struct sockaddr_in *server)
{
	const int on = 1, seconds = 1, lost_ms = LOST_MS, tries = 2;
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &seconds, sizeof(seconds));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &seconds, sizeof(seconds));
	setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &lost_ms, sizeof(lost_ms));
	setsockopt(fd, IPPROTO_TCP, TCP_SYNCNT, &tries, sizeof(tries));
	if (fd >= 0 && !connect(fd, (const struct sockaddr *)server, sizeof(*server)))
		return fd;
	if (fd >= 0)
		close(fd);
	return -1;
}

#endif
