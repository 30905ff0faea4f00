// SPDX-License-Identifier: GPL-2.0
/*
 * Clients such as Jedis ask for the master once, and then only listen to every Sentinel.  So each
 * healthy host sends heartbeats, and announces itself when the heartbeats of a peer stop.  It does
 * not know which host a listener uses, but any healthy host will do.
 *
 * Silence is counted in checks, so a host that was itself stalled does not blame its peers.
 */
#include <string.h>

#include "../../lib/log/reader.h"
#include "../clients/command.h"
#include "../clients/input.h"
#include "../clients/session.h"
#include "../log/log.h"
#include "../log/peers.h"
#include "../server/call.h"
#include "../server/caller.h"
#include "address.h"
#include "announce.h"

#define MAGIC 0x31425850	/* "PXB1" */
#define CHANNEL "+switch-master"

static struct {
	const char *service;
	bool due;
	unsigned int count;
	struct healthy_peer {
		uint16_t node;
		unsigned int missed;	/* checks since its last heartbeat */
	} peers[PAXOS_NODES_MAX];
} announcer;

struct audience {
	struct offer offer;
	bool followed;		/* @offer is that of a subscriber of CHANNEL */
};

static void on_heartbeat(uint16_t node, const void *message, size_t size)
{
	unsigned int at = 0;

	while (at < announcer.count && announcer.peers[at].node != node)
		at++;
	if (at == PAXOS_NODES_MAX)
		return;
	announcer.peers[at] = (struct healthy_peer){ .node = node };
	announcer.count += at == announcer.count;
}

static void on_subscribe(struct redis_filter *filter)
{
	uint64_t id = caller_of(filter);

	if (id && filter_contains(filter, 1, CHANNEL))
		session_make_for(id)->follows_master = true;
}

static void on_psubscribe(struct redis_filter *filter)
{
	uint64_t id = caller_of(filter);

	if (id && filter_contains(filter, 1, "switch-master"))
		session_make_for(id)->watches_sentinel = true;
}

/*
 * All subscribers get the same message.  One that needs another address, for example that of the
 * TLS port, is disconnected instead, and asks again.  Pattern subscribers ask after any message.
 */
static void add_to_audience(const struct connection *connection, void *user)
{
	const struct session *session = session_of(connection->id);
	bool follows = session && session->follows_master;
	struct audience *audience = user;
	struct offer offer;

	if (!strchr(connection->flags, 'P') || (!follows && audience->offer.host[0]))
		return;
	offer = address_for(connection);
	if (!audience->followed && offer.host[0])
		*audience = (struct audience){ offer, follows };
	else if (follows && (strcmp(offer.host, audience->offer.host) ||
			     strcmp(offer.port, audience->offer.port)))
		input_disconnect(connection->id);
}

static void publish(void)
{
	struct redis_string *channel, *message;
	struct audience audience = { 0 };

	connections_visit(0, add_to_audience, &audience);
	if (!audience.offer.host[0])
		return;
	/* The previous master is unknown. */
	message = redis.string_printf(NULL, "%s 0.0.0.0 0 %s %s", announcer.service,
				      audience.offer.host, audience.offer.port);
	channel = string_from(CHANNEL);
	redis.publish(call_ctx, channel, message);
	redis.free_string(NULL, channel);
	redis.free_string(NULL, message);
}

void announce_check(bool healthy, unsigned int patience)
{
	unsigned char heartbeat[4];

	for (unsigned int at = announcer.count; at--;) {
		if (++announcer.peers[at].missed <= patience)
			continue;
		announcer.peers[at] = announcer.peers[--announcer.count];
		announcer.due = true;
	}
	if (!healthy)
		return;
	write_u32(heartbeat, MAGIC);
	peers_send(0, heartbeat, sizeof(heartbeat));
	if (announcer.due)
		publish();
	announcer.due = false;
}

void announce_soon(void)
{
	announcer.due = true;
}

void announce_open(const char *service)
{
	announcer.service = service;
	command_named("subscribe")->seen = on_subscribe;
	command_named("psubscribe")->seen = on_psubscribe;
	peers_listen(MAGIC, on_heartbeat);
}
