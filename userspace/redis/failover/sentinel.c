// SPDX-License-Identifier: GPL-2.0
/*
 * The discovery commands of Redis Sentinel.
 *
 * Every host accepts writes, so a healthy host offers itself, at the address by which the client
 * reached it.  An unhealthy host must make the client ask the next one on its list.  No reply does
 * that for all libraries: Predis gives up at a null reply, redis-rb at an error, and Lettuce asks
 * the first Sentinel that completes its handshake.  So the host hangs up, like a failed Sentinel.
 */
#include <string.h>
#include <xxhash.h>

#include "../clients/command.h"
#include "../log/log.h"
#include "../server/call.h"
#include "../server/caller.h"
#include "address.h"
#include "announce.h"
#include "health.h"
#include "sentinel.h"

#define USAGE "ERR paxos: usage: SENTINEL MASTERS, or SENTINEL " \
	"GET-MASTER-ADDR-BY-NAME|MASTER|REPLICAS|SLAVES|SENTINELS NAME"
#define ASKERS 4096

static struct redis_string *service;
/* Hashes of the addresses that have asked for the master.  A collision evicts the older one. */
static uint64_t askers[ASKERS];

static uint64_t hash_address(uint64_t id)
{
	struct redis_client_info info = { .version = 1 };

	redis.client_info(&info, id);
	return XXH64(info.address, strlen(info.address), 0);
}

/* Other clients, such as monitors, must still be able to connect to an unhealthy host. */
static void on_hello(struct redis_filter *filter)
{
	uint64_t id = caller_of(filter), hash;

	if (!id || !health_prefers_others())
		return;
	hash = hash_address(id);
	if (askers[hash % ASKERS] == hash)
		filter_prefix(filter, "sentinel");
}

static void close_client(void *id)
{
	redis.close_client(NULL, (uintptr_t)id);
}

/* The first call only stops the client's commands: the server then waits to send a reply. */
static int hang_up(struct redis_ctx *ctx)
{
	void *id = (void *)(uintptr_t)redis.client_id(ctx);

	close_client(id);
	redis.event_loop_one_shot(close_client, id);
	return REDIS_OK;
}

static bool is_resp3(struct redis_ctx *ctx)
{
	return redis.ctx_flags(ctx) & REDIS_CTX_RESP3;
}

static void take_address(const struct connection *connection, void *offer)
{
	*(struct offer *)offer = address_for(connection);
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

static int put_master(struct redis_ctx *ctx, const struct offer *offer)
{
	struct log_status status;
	bool healthy = offer->host[0];

	log_status(&status);
	redis.answer_map(ctx, 8);
	put_pair(ctx, "name", redis.text(service, NULL));
	put_pair(ctx, "ip", offer->host);
	put_pair(ctx, "port", offer->port);
	put_pair(ctx, "flags", healthy ? "master" : "s_down,o_down,master,disconnected");
	put_pair(ctx, "role-reported", "master");
	put_pair(ctx, "num-slaves", healthy ? "1" : "0");
	put_pair(ctx, "num-other-sentinels", formatted("%u", status.kernel.peers));
	put_pair(ctx, "quorum", formatted("%u", status.voters / 2 + 1));
	return REDIS_OK;
}

/*
 * The host offers itself to clients that require a replica.  Predis must skip it, because Predis
 * verifies the role.  Older versions take the fifth value for the flags, whatever its name.
 */
static int put_self(struct redis_ctx *ctx, const struct offer *offer, const char *link_status)
{
	bool listed = offer->host[0];

	redis.answer_array(ctx, listed);
	if (!listed)
		return REDIS_OK;
	redis.answer_map(ctx, 9);
	put_pair(ctx, "name", formatted("%s:%s", offer->host, offer->port));
	put_pair(ctx, "ip", offer->host);
	put_pair(ctx, "port", offer->port);
	put_pair(ctx, "flags", "slave");
	put_pair(ctx, "master-link", "disconnected");
	put_pair(ctx, "role-reported", "slave");
	put_pair(ctx, "master-link-status", link_status);
	put_pair(ctx, "master-host", offer->host);
	put_pair(ctx, "master-port", offer->port);
	return REDIS_OK;
}

static int put_replicas(struct redis_ctx *ctx, const struct offer *offer)
{
	return put_self(ctx, offer, "ok");
}

/* Predis uses this older name, and from version 3.5 skips a replica that has no link. */
static int put_slaves(struct redis_ctx *ctx, const struct offer *offer)
{
	return put_self(ctx, offer, "err");
}

static int put_address(struct redis_ctx *ctx, const struct offer *offer)
{
	if (!offer->host[0])
		return redis.answer_null_array(ctx);
	redis.answer_array(ctx, 2);
	put_pair(ctx, offer->host, offer->port);
	return REDIS_OK;
}

/* A host does not know the addresses by which this client could reach the others. */
static int put_sentinels(struct redis_ctx *ctx, const struct offer *offer)
{
	return redis.answer_array(ctx, 0);
}

/*
 * Notes a request for the master, and returns whether to hang up.  It is too late for that after
 * HELLO, because Lettuce would reconnect and repeat the request until it times out.
 */
static bool turn_away(struct redis_ctx *ctx, bool healthy)
{
	uint64_t hash = hash_address(redis.client_id(ctx));

	askers[hash % ASKERS] = hash;
	if (!healthy && is_resp3(ctx))
		announce_soon();
	return !healthy && !is_resp3(ctx);
}

static int sentinel(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	static const struct {
		const char *name;
		int (*put)(struct redis_ctx *ctx, const struct offer *offer);
		bool finds_master;
	} queries[] = {
		{ "get-master-addr-by-name", put_address, true },
		{ "get-primary-addr-by-name", put_address, true },
		{ "master", put_master, true },
		{ "replicas", put_replicas, false },
		{ "slaves", put_slaves, false },
		{ "sentinels", put_sentinels, false },
	};
	struct offer offer = { .port = "0" };
	bool healthy = !health_problem();

	/* From on_hello(). */
	if (argc > 1 && is_word(argv[1], "hello"))
		return hang_up(ctx);
	if (healthy)
		connections_visit(redis.client_id(ctx), take_address, &offer);
	if (argc == 2 && is_word(argv[1], "masters")) {
		redis.answer_array(ctx, 1);
		return put_master(ctx, &offer);
	}
	for (size_t i = 0; argc == 3 && i < sizeof(queries) / sizeof(queries[0]); i++) {
		if (!is_word(argv[1], queries[i].name))
			continue;
		if (!redis.compare(argv[2], service))
			return queries[i].finds_master && turn_away(ctx, healthy) ?
			       hang_up(ctx) : queries[i].put(ctx, &offer);
		if (queries[i].put == put_address)
			return redis.answer_null_array(ctx);
		return redis.answer_error(ctx, "ERR No such master with that name");
	}
	return redis.answer_error(ctx, USAGE);
}

void sentinel_open(const char *name)
{
	service = string_from(name);
	announce_open(redis.text(service, NULL));
	command_named("hello")->seen = on_hello;
	command_add_probe("sentinel", -1, sentinel);
}
