// SPDX-License-Identifier: GPL-2.0
/* Opens the pipeline port on the server's own bind addresses. */
#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../server/call.h"
#include "listeners.h"

#define DEFAULT_OFFSET 10000	/* as for the cluster bus, which this server does not use */

struct listeners listeners;

static bool fail(const char *host, const char *why)
{
	redis.log(call_ctx, "warning", "paxos: cannot open the pipeline port on %s: %s%s", host,
		  why, listeners.offered ? "; Sentinel clients are offered the normal port" : "");
	return false;
}

static bool fail_with_errno(const char *host)
{
	char why[128];

	snprintf(why, sizeof(why), "port %d: %s", listeners.port, strerror(errno));
	return fail(host, why);
}

/* @word has the syntax of the server's bind option.  A leading "-" makes the address optional. */
static bool bind_to(const char *word)
{
	const char *host = word + (*word == '-');
	struct addrinfo hints = { .ai_flags = AI_PASSIVE, .ai_socktype = SOCK_STREAM }, *found;
	struct listener *listener = &listeners.all[listeners.count];
	int on = 1, error;
	char port[16];

	hints.ai_family = strchr(host, ':') ? AF_INET6 : AF_INET;
	snprintf(port, sizeof(port), "%d", listeners.port);
	error = getaddrinfo(strchr(host, '*') ? NULL : host, port, &hints, &found);
	if (error)
		return fail(host, gai_strerror(error));
	getnameinfo(found->ai_addr, found->ai_addrlen, listener->host, sizeof(listener->host), NULL,
		    0, NI_NUMERICHOST);
	listener->fd = socket(hints.ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	setsockopt(listener->fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
	setsockopt(listener->fd, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof(on));
	error = bind(listener->fd, found->ai_addr, found->ai_addrlen);
	if (!error)
		listeners.count++;
	else if (host == word || errno == EADDRINUSE)
		fail_with_errno(host);
	if (error)
		close(listener->fd);
	freeaddrinfo(found);
	return !error;
}

bool listeners_bind(int port, bool offered)
{
	char text[LISTENERS_MAX * 256], *rest, *word;

	call_setting("port", text, sizeof(text));
	listeners = (struct listeners){ .normal_port = atoi(text), .offered = offered };
	listeners.port = port ?: listeners.normal_port + DEFAULT_OFFSET;
	call_setting("bind", text, sizeof(text));
	word = strtok_r(text, " ", &rest);
	if (!listeners.normal_port || !word) {
		fail("any address", "the server has no TCP port without TLS");
		return true;
	}
	if (listeners.port > UINT16_MAX) {
		fail("any address", "choose its number with the argument pipelines PORT");
		return true;
	}
	if (!bind_to(word) && port)
		return false;
	while (offered && listeners.count < LISTENERS_MAX && (word = strtok_r(NULL, " ", &rest)))
		bind_to(word);
	return true;
}

void listeners_listen(void)
{
	for (int i = listeners.count; i--;) {
		if (!listen(listeners.all[i].fd, SOMAXCONN))
			continue;
		fail_with_errno(listeners.all[i].host);
		close(listeners.all[i].fd);
		listeners.all[i] = listeners.all[--listeners.count];
	}
}

void listeners_close(void)
{
	while (listeners.count)
		close(listeners.all[--listeners.count].fd);
}

int listeners_offer(const char *host, int port)
{
	const char *any = strchr(host, ':') ? "::" : "0.0.0.0";

	if (!listeners.offered || port != listeners.normal_port)
		return port;
	for (int i = 0; i < listeners.count; i++)
		if (!strcmp(listeners.all[i].host, host) || !strcmp(listeners.all[i].host, any))
			return listeners.port;
	return port;
}
