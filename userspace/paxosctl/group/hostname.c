// SPDX-License-Identifier: GPL-2.0
/*
 * The log has only addresses.  A node's name comes from the configuration file, or else from the
 * hosts database.  No name server is asked, because status must answer when the network is down.
 */
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "hostname.h"
#include "restart.h"

const char *hostname_of(const struct hostnames *names, uint16_t node)
{
	for (unsigned int i = 0; i < names->count; i++)
		if (names->of[i].node == node)
			return names->of[i].name;
	return NULL;
}

static void add(struct hostnames *names, uint16_t node, const char *name)
{
	if (!*name || name[strspn(name, CONF_NAME_BYTES)] || hostname_of(names, node))
		return;
	names->of[names->count].node = node;
	snprintf(names->of[names->count++].name, sizeof(names->of[0].name), "%s", name);
}

static void add_listed(struct hostnames *names, const struct conf *conf, uint16_t node)
{
	const struct conf_peer *peer = conf_find_peer(conf, node);

	if (peer)
		add(names, node, peer->host);
}

static void add_if_at(struct hostnames *names, const struct hostent *host, uint16_t node,
		      const union address *address)
{
	const void *bytes = address->family == AF_INET6 ? (const void *)&address->v6.sin6_addr :
							  &address->v4.sin_addr;

	if (host->h_addrtype == address->family && address_is_host(address) &&
	    !address_is_loopback(address) && !memcmp(host->h_addr_list[0], bytes, host->h_length))
		add(names, node, host->h_name);
}

void hostnames_find(struct hostnames *names, const struct ipc_status *status)
{
	const struct ipc_peer *end = status->peer + status->peers;
	struct conf *conf = must(malloc(sizeof(*conf)));
	const struct hostent *host;
	char path[PATH_MAX];

	names->count = 0;
	if (restart_find_file(status, path) && conf_peek(path, conf)) {
		add_listed(names, conf, status->node);
		for (const struct ipc_peer *peer = status->peer; peer < end; peer++)
			add_listed(names, conf, peer->node);
	}
	free(conf);
	while ((host = gethostent())) {
		add_if_at(names, host, status->node, &status->listen);
		for (const struct ipc_peer *peer = status->peer; peer < end; peer++)
			add_if_at(names, host, peer->node, &peer->first);
	}
	endhostent();
}

void hostname_json(json_t *json, const struct hostnames *names, uint16_t node)
{
	if (hostname_of(names, node))
		json_object_set_new(json, "name", json_string(hostname_of(names, node)));
}

void hostname_cell(struct table *table, const struct hostnames *names, uint16_t node)
{
	if (names->count)
		table_cell(table, node ? COLOR_NONE : COLOR_HEAD, "%s",
			   node ? hostname_of(names, node) ?: "-" : "NAME");
}
