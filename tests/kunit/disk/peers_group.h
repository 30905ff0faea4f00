/* SPDX-License-Identifier: GPL-2.0 */
/*
 * kmod/net/peers.c and failover.c in a fake group with one peer, which has member index 0.
 *
 * An address is written as 100 * host + port.  Most helpers return the peer's address in use.
 */
#include <netinet/in.h>

#include "disk.h"

#define _PAXOS_GROUP_H
#define _PAXOS_INTERFACE_H
#define IFNAMSIZ	16
#define BIT_ULL(bit)	(1ull << (bit))
#define PEER		2
#define NONE		(~0u)
#define ELECTION_US	1000000
#define EXPECT(a, b)	KUNIT_EXPECT_EQ(test, a, b)

typedef signed char s8;
struct kvec;
#include "../../../kmod/net/peers.h"

enum { PAXOS_PHASE_RUNNING };

struct paxos_incoming {
	struct paxos_hdr hdr;
	struct paxos_message message;
	struct paxos_address source;
};

static struct paxos_group {
	struct mutex lock;		/* the engine lock */
	struct {
		spinlock_t lock;	/* protects @view */
		struct paxos_view view;
	} published;
	struct {
		struct paxos_address address[PAXOS_MEMBERS_MAX];
		u32 pmtu[PAXOS_MEMBERS_MAX];
	} transmit;
	struct paxos_peers peers;
	struct paxos_replica replica[1];
	struct paxos_incoming incoming[1];
	struct paxos_address listen;
	const char *name, *net;
	u64 now_us;
	u32 election_ms, node, phase;

	const char *answering;		/* the hosts that answer probes, as digits */
	u32 narrow_host;		/* padded probes do not reach it */
	u32 probed;			/* the hosts that the last round probed, as digits */
	u64 token;			/* of the last probe */
	u32 new_index;			/* of every interface */
	u32 reports, strays, wakeups;
} *g;

static struct paxos_address address_of(u32 number)
{
	return (struct paxos_address) {
		.in = { number ? AF_INET : 0, number % 100, { number / 100 } },
	};
}

static u32 number_of(const struct paxos_address *address)
{
	return address->in.sin_addr.s_addr * 100 + address->in.sin_port;
}

static void paxos_transmit_address_probe(struct paxos_group *group, u32 member,
					 const struct paxos_address *to, u64 token, bool padded)
{
	u32 host = number_of(to) / 100;

	g->probed = g->probed * 10 + host;
	g->token = token;
	if (strchr(g->answering, '0' + host) && !(padded && host == g->narrow_host))
		paxos_failover_on_reply(g, PEER, token);
}

#define ipv6_addr_equal(a, b)			(!memcmp(a, b, 16))
#define pr_notice_ratelimited(...)		pr_notice(__VA_ARGS__)
#define paxos_engine_wake(group)		(g->wakeups++)
#define paxos_socket_follow_interface(...)	((void)0)
#define paxos_interface_follow(...)		g->new_index
#define paxos_stray(...)			(g->strays++)
#define paxos_address_shareable(address, to)	((to)->port = number_of(address))
#define paxos_address_of_endpoint(to, from, family) (*(to) = address_of((from)->port))

#include "../../../kmod/net/peers.c"
#include "../../../kmod/net/failover.c"

static int group_init(struct kunit *test)
{
	g = calloc(1, sizeof(*g));
	g->name = "kv";
	g->net = "";
	g->node = 1;
	g->election_ms = ELECTION_US / 1000;
	g->replica->members = 2;
	g->replica->member[1].node = 1;
	g->replica->member[1].endpoint.port = 900;
	g->replica->member[0].node = PEER;
	g->published.view.peers = 1;
	g->published.view.peer[0].node = PEER;
	g->incoming->hdr = (struct paxos_hdr) { .from = PEER, .key = 1 };
	mutex_lock(&g->lock);
	return 0;
}

static void group_exit(struct kunit *test)
{
	free(g);
}

#define peer()		paxos_peers_find(&g->peers, PEER)
#define observed()	number_of(&peer()->from[PAXOS_ADDRESS_OBSERVED])

static u32 run_engine(void)
{
	struct paxos_peer_changes changes = {};
	u32 i;

	if (g->peers.changed)
		paxos_peers_collect(g, &changes);
	for (i = 0; i < changes.count; i++, g->reports++)
		paxos_peers_reported(g, changes.peer[i].node, changes.peer[i].reachable);
	assert(!g->peers.changed);
	return number_of(&g->transmit.address[0]);
}

static void set_up(bool up, bool one_way)
{
	g->published.view.peer[0].up = up;
	g->published.view.peer[0].one_way = one_way;
}

static u32 set(u32 first, u32 second)
{
	struct paxos_address given[] = { address_of(first), address_of(second) };

	paxos_peers_set(g, PEER, &given[0], &given[1]);
	return run_engine();
}

static u32 configure(u32 address)
{
	g->replica->member[0].endpoint.port = address;
	paxos_peers_configured(g);
	return run_engine();
}

static u32 rounds(u32 count, const char *answering)
{
	for (g->answering = answering; count--; run_engine()) {
		g->probed = 0;
		g->now_us += ELECTION_US / ROUNDS_PER_TIMEOUT;
		paxos_failover_poll(g);
		paxos_failover_poll(g);	/* no further round is due */
	}
	return run_engine();
}

#define probed(answering)	(rounds(1, answering), g->probed)
#define reply(token)		(paxos_failover_on_reply(g, PEER, token), run_engine())
#define wait_us(us)		(g->now_us += (us), paxos_peers_poll(g), run_engine())

static u32 rounds_until(u32 address, const char *answering)
{
	u32 count = 1;

	while (rounds(1, answering) != address && count < 999)
		count++;
	return count;
}

static void probe_from(u32 source, u64 token)
{
	g->incoming->source = address_of(source);
	paxos_failover_on_probe(g, PEER, token);
	run_engine();
}

static u32 hello(u32 source, u64 incarnation, u64 counter)
{
	g->incoming->source = address_of(source);
	g->incoming->message.number = incarnation;
	g->incoming->hdr.counter = counter;
	paxos_peers_on_hello(g, 0);
	return run_engine();
}

/* The further address to which HELLOs go. */
static u32 standby(void)
{
	struct paxos_address to;

	return paxos_peers_standby(g, PEER, &to) ? number_of(&to) : NONE;
}

/* The address that a membership change would record. */
#define attached()	number_of(paxos_peer_lasting_address(peer()))
