// SPDX-License-Identifier: GPL-2.0
/*
 * From Redis 7.2 on, the module API names the client of a filtered command.  Redis 7.0 does not,
 * so there this file reads the exported variable "server": a command comes from a connection if
 * its argument vector is that of server.current_client.  Both fields are located at run time, by
 * searching for known values during the first command.  Nothing of Redis's is modified.
 */
#include <dlfcn.h>

#include "bytes.h"
#include "caller.h"

#define CLIENT_WORDS 24		/* argv is among the first words of a client */
#define SYMBOL_SIZE_MAX 0x100000

static struct {
	void **current;		/* &server.current_client; NULL until it is located */
	size_t argv;		/* the index of that word in a client */
	struct bytes clients;	/* until then, the addresses of the connected clients */
} layout;

/* The only position of @value among @count words, or NULL. */
static void **find_word(void **words, size_t count, const void *value)
{
	void **found = NULL;

	for (size_t i = 0; i < count; i++) {
		if (words[i] != value)
			continue;
		if (found)
			return NULL;
		found = &words[i];
	}
	return found;
}

/* A binary search for the end of an exported variable, because musl has no dladdr1(). */
static size_t symbol_size(const char *symbol)
{
	size_t size = 0;
	Dl_info info;

	for (size_t step = SYMBOL_SIZE_MAX / 2; step; step /= 2)
		if (dladdr(symbol + size + step - 1, &info) && info.dli_saddr == symbol)
			size += step;
	return size;
}

static void locate(void **client, const void *argv)
{
	void **field = find_word(client, CLIENT_WORDS, argv);
	void *server = field ? dlsym(RTLD_DEFAULT, "server") : NULL;

	if (!server)
		return;
	layout.argv = field - client;
	layout.current = find_word(server, symbol_size(server) / sizeof(void *), client);
	if (layout.current)
		bytes_free(&layout.clients);
}

static uint64_t current_client(struct redis_filter *filter)
{
	const void *argv = *(void **)filter;
	void **client;

	for (size_t at = 0; at < layout.clients.size; at += sizeof(void *))
		locate(*(void **)(layout.clients.at + at), argv);
	client = layout.current ? *layout.current : NULL;
	return client && client[layout.argv] == argv ? *(uint64_t *)client : 0;
}

uint64_t caller_of(struct redis_filter *filter)
{
	uint64_t id;

	if (!redis.filter_client)
		return current_client(filter);
	id = redis.filter_client(filter);
	return redis.client_info(NULL, id) == REDIS_OK ? id : 0;
}

bool caller_check(struct redis_ctx *ctx, struct redis_string **argv)
{
	if (!redis.filter_client && !layout.current)
		locate(redis_client_of(ctx), argv);
	return redis.filter_client || layout.current;
}

void caller_connected(struct redis_ctx *ctx, bool connected)
{
	void **clients = (void **)layout.clients.at, *client = redis_client_of(ctx), **place;
	size_t count = layout.clients.size / sizeof(client);

	if (redis.filter_client || layout.current)
		return;
	place = find_word(clients, count, client);
	if (connected && !place) {
		bytes_put(&layout.clients, &client, sizeof(client));
	} else if (!connected && place) {
		*place = clients[count - 1];
		layout.clients.size -= sizeof(client);
	}
}
