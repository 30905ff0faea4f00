// SPDX-License-Identifier: GPL-2.0
/*
 * The module API can only send a reply that is complete in memory, so these are the server's
 * internal functions.  Unlike those of input.c they work with I/O threads, because the server
 * itself adds output to blocked clients from its main thread.
 */
#include "../server/api.h"
#include "output.h"

static struct {
	void *(*find)(uint64_t id);
	size_t (*pending)(void *client);
	void (*add)(void *client, const char *data, size_t size);
} outputs;

bool output_open(void)
{
	outputs.find = redis_find_internal("lookupClientByID");
	outputs.pending = redis_find_internal("getClientOutputBufferMemoryUsage");
	outputs.add = redis_find_internal("addReplyProto");
	return outputs.find && outputs.pending && outputs.add;
}

bool output_is_connected(uint64_t id)
{
	return outputs.find(id);
}

size_t output_pending(uint64_t id)
{
	void *client = outputs.find(id);

	return client ? outputs.pending(client) : 0;
}

void output_add(uint64_t id, const void *data, size_t size)
{
	void *client = outputs.find(id);

	if (client)
		outputs.add(client, data, size);
}
