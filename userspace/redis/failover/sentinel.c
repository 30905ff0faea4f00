// SPDX-License-Identifier: GPL-2.0
/*
 * The discovery commands of Redis Sentinel.
 *
 * Every host accepts writes, so a healthy host offers itself, at the address by which the client
 * reached it.  An unhealthy host offers nothing, and the client asks the next one on its list.  It
 * must not reply with an error, because redis-py would then give up.
 */
#include <stdio.h>
#include <string.h>

#include "../clients/command.h"
#include "../log/log.h"
#include "../server/call.h"
#include "../server/connections.h"
#include "health.h"
#include "sentinel.h"

#define USAGE "ERR paxos: usage: SENTINEL MASTERS, or SENTINEL " \
	"GET-MASTER-ADDR-BY-NAME|MASTER|REPLICAS|SLAVES|SENTINELS NAME"

struct offer {
	bool healthy;
	char host[256];
	char port[8];
};

static struct redis_string *service;

static void take_address(const struct connection *connection, void *user)
{
	const char *host = connection->local, *colon = strrchr(host, ':');
	struct offer *offer = user;
	int bracket = host[0] == '[';

	if (!colon || strchr(connection->flags, 'U'))
		return;
	if (!offer->host[0])
		snprintf(offer->host, sizeof(offer->host), "%.*s",
			 (int)(colon - host) - 2 * bracket, host + bracket);
	if (!strcmp(offer->port, "0"))
		snprintf(offer->port, sizeof(offer->port), "%s", colon + 1);
}

/* A client on a Unix socket can be offered only an announced address. */
static struct offer offer_for(struct redis_ctx *ctx)
{
	const struct offer none = { .port = "0" };
	struct offer offer = { .healthy = true };

	if (health_problem())
		return none;
	call_setting("replica-announce-ip", offer.host, sizeof(offer.host));
	call_setting("replica-announce-port", offer.port, sizeof(offer.port));
	connections_visit(redis.client_id(ctx), take_address, &offer);
	return offer.host[0] && strcmp(offer.port, "0") ? offer : none;
}

static void put(struct redis_ctx *ctx, const char *text)
{
	redis.answer_text(ctx, text, strlen(text));
}

static void put_pair(struct redis_ctx *ctx, const char *name, const char *value)
{
	put(ctx, name);
	put(ctx, value);
}

static void put_number(struct redis_ctx *ctx, const char *name, unsigned int value)
{
	char text[16];

	snprintf(text, sizeof(text), "%u", value);
	put_pair(ctx, name, text);
}

static int put_master(struct redis_ctx *ctx, const struct offer *offer)
{
	struct log_status status;

	log_status(&status);
	redis.answer_map(ctx, 8);
	put_pair(ctx, "name", redis.text(service, NULL));
	put_pair(ctx, "ip", offer->host);
	put_pair(ctx, "port", offer->port);
	put_pair(ctx, "flags", offer->healthy ? "master" : "s_down,o_down,master,disconnected");
	put_pair(ctx, "role-reported", "master");
	put_number(ctx, "num-slaves", offer->healthy);
	put_number(ctx, "num-other-sentinels", status.kernel.peers);
	put_number(ctx, "quorum", status.voters / 2 + 1);
	return REDIS_OK;
}

/* The host also offers itself to clients that want to read from a replica. */
static int put_replicas(struct redis_ctx *ctx, const struct offer *offer)
{
	char name[sizeof(offer->host) + sizeof(offer->port)];

	redis.answer_array(ctx, offer->healthy);
	if (!offer->healthy)
		return REDIS_OK;
	snprintf(name, sizeof(name), "%s:%s", offer->host, offer->port);
	redis.answer_map(ctx, 8);
	put_pair(ctx, "name", name);
	put_pair(ctx, "ip", offer->host);
	put_pair(ctx, "port", offer->port);
	put_pair(ctx, "flags", "slave");
	put_pair(ctx, "role-reported", "slave");
	put_pair(ctx, "master-link-status", "ok");
	put_pair(ctx, "master-host", offer->host);
	put_pair(ctx, "master-port", offer->port);
	return REDIS_OK;
}

static int put_address(struct redis_ctx *ctx, const struct offer *offer)
{
	if (!offer->healthy)
		return redis.answer_null_array(ctx);
	redis.answer_array(ctx, 2);
	put_pair(ctx, offer->host, offer->port);
	return REDIS_OK;
}

/* A host does not know the addresses by which this client could reach the others. */
static int put_sentinels(struct redis_ctx *ctx, const struct offer *offer)
{
	(void)offer;
	return redis.answer_array(ctx, 0);
}

static int sentinel(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	static const struct {
		const char *name;
		int (*put)(struct redis_ctx *ctx, const struct offer *offer);
	} queries[] = {
		{ "get-master-addr-by-name", put_address },
		{ "get-primary-addr-by-name", put_address },
		{ "master", put_master },
		{ "replicas", put_replicas },
		{ "slaves", put_replicas },
		{ "sentinels", put_sentinels },
	};
	struct offer offer = offer_for(ctx);

	if (argc == 2 && is_word(argv[1], "masters")) {
		redis.answer_array(ctx, 1);
		return put_master(ctx, &offer);
	}
	for (size_t i = 0; argc == 3 && i < sizeof(queries) / sizeof(queries[0]); i++) {
		if (!is_word(argv[1], queries[i].name))
			continue;
		if (!redis.compare(argv[2], service))
			return queries[i].put(ctx, &offer);
		if (queries[i].put == put_address)
			return redis.answer_null_array(ctx);
		return redis.answer_error(ctx, "ERR No such master with that name");
	}
	return redis.answer_error(ctx, USAGE);
}

int sentinel_open(struct redis_ctx *ctx, const char *name)
{
	service = redis.string(NULL, name, strlen(name));
	return command_create_probe(ctx, "sentinel", sentinel);
}
