// SPDX-License-Identifier: LGPL-2.1-only
/* The deduplication table. */
#include <stdlib.h>

#include "group.h"

struct client {
	uint64_t id;
	uint64_t newest;
	uint64_t used;
	uint64_t slot[PAXOS_CLIENT_WINDOW];
	bool evicted;
};

static struct client *clients;
static size_t known, active;

void clients_clear(void)
{
	known = 0;
	active = 0;
}

void clients_free(void)
{
	clients_clear();
	free(clients);
	clients = NULL;
}

static struct client *find(uint64_t id)
{
	for (size_t i = known; i--;)
		if (clients[i].id == id)
			return &clients[i];
	return NULL;
}

bool clients_delivered(uint64_t id, uint64_t sequence, uint64_t *first)
{
	const struct client *client = find(id);

	*first = 0;
	if (!client)
		return false;
	if (client->evicted || sequence + PAXOS_CLIENT_WINDOW <= client->newest)
		return true;
	if (sequence <= client->newest)
		*first = client->slot[sequence % PAXOS_CLIENT_WINDOW];
	return *first;
}

void clients_evict(unsigned int count)
{
	for (; count && active; count--, active--) {
		struct client *oldest = NULL;

		for (size_t i = 0; i < known; i++)
			if (!clients[i].evicted && (!oldest || clients[i].used < oldest->used))
				oldest = &clients[i];
		oldest->evicted = true;
	}
}

bool clients_reserve(void)
{
	struct client *grown = try_grow(clients, known, sizeof(*clients));

	clients = grown ?: clients;
	return grown;
}

void clients_deliver(uint64_t id, uint64_t sequence, uint64_t slot)
{
	struct client *client = find(id);

	if (!client) {
		clients_evict(active == PAXOS_CLIENTS_MAX);
		client = &clients[known++];
		*client = (struct client) { .id = id };
		active++;
	}
	if (sequence > client->newest + PAXOS_CLIENT_WINDOW)
		client->newest = sequence - PAXOS_CLIENT_WINDOW;
	while (client->newest < sequence)
		client->slot[++client->newest % PAXOS_CLIENT_WINDOW] = 0;
	client->slot[sequence % PAXOS_CLIENT_WINDOW] = slot;
	client->used = slot;
}
