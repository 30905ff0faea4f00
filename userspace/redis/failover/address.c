// SPDX-License-Identifier: GPL-2.0
/* The address by which the client reached this host, unless the configuration announces one. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../clients/listeners.h"
#include "../server/call.h"
#include "address.h"

struct offer address_for(const struct connection *connection)
{
	const char *host = connection->local, *colon = strrchr(host, ':');
	int bracket = host[0] == '[', port;
	struct offer offer;
	bool announced;

	call_setting("replica-announce-ip", offer.host, sizeof(offer.host));
	call_setting("replica-announce-port", offer.port, sizeof(offer.port));
	announced = offer.host[0];
	port = atoi(offer.port);
	/* A client on a Unix socket can be offered only an announced address. */
	if (!colon || strchr(connection->flags, 'U'))
		return announced && port ? offer : (struct offer){ .port = "0" };
	if (!announced)
		snprintf(offer.host, sizeof(offer.host), "%.*s",
			 (int)(colon - host) - 2 * bracket, host + bracket);
	if (!port && !announced)
		port = listeners_offer(offer.host, atoi(colon + 1));
	snprintf(offer.port, sizeof(offer.port), "%hu", (uint16_t)(port ?: atoi(colon + 1)));
	return offer;
}
