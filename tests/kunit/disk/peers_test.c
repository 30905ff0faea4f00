// SPDX-License-Identifier: GPL-2.0
/* Peers: the address at which kmod/net/peers.c and failover.c reach a node, round by round. */
#include "peers_group.h"

static void a_failed_network_is_avoided_until_it_is_stable(struct kunit *test)
{
	set(100, 200);
	EXPECT(rounds(20, "12"), 100);
	EXPECT(rounds_until(200, "2"), MISSED_ROUNDS);
	EXPECT(disk_logged("traffic to node 2 now goes to its second address"), true);
	EXPECT(g->wakeups, 2);
	EXPECT(rounds(20, "12"), 200);
	EXPECT(peer()->failover.up_until_us[0] > g->now_us, false);
	EXPECT(rounds_until(100, "12"), STABLE_ROUNDS - 20);
	/* The standby network is reported as down for as long. */
	EXPECT(rounds(MISSED_ROUNDS, "1"), 100);
	EXPECT(rounds(STABLE_ROUNDS, "12"), 100);
	EXPECT(peer()->failover.up_until_us[1] > g->now_us, false);
	EXPECT(rounds(1, "12"), 100);
	EXPECT(peer()->failover.up_until_us[1], g->now_us + ELECTION_US);
	/* Silence on both networks does not count against either. */
	EXPECT(rounds(MISSED_ROUNDS - 1, ""), 100);
	EXPECT(rounds_until(200, "2"), MISSED_ROUNDS);
	EXPECT(peer()->failover.up_until_us[1], g->now_us + ELECTION_US);
	EXPECT(attached(), 100);
	EXPECT(standby(), 100);
	set_up(true, false);
	EXPECT(standby(), NONE);
	set_up(true, true);
	EXPECT(standby(), 100);
}

static void a_network_that_drops_long_probes_is_the_last_resort(struct kunit *test)
{
	set(100, 200);
	EXPECT(rounds(20, "12"), 100);
	g->narrow_host = 1;
	EXPECT(rounds_until(200, "12"), PADDED_MISSED_ROUNDS + MISSED_ROUNDS - 1);
	EXPECT(rounds(22, "12"), 200);
	EXPECT(rounds_until(100, "1"), PADDED_MISSED_ROUNDS + MISSED_ROUNDS);
	EXPECT(rounds(2, "12"), 100);
}

static void a_new_address_needs_a_timely_reply_to_its_own_probe(struct kunit *test)
{
	u64 token;

	set(100, 0);
	EXPECT(probed(""), 0);
	set_up(true, false);
	EXPECT(set(200, 0), 100);
	EXPECT(probed(""), 2);
	token = g->token;
	EXPECT(set(300, 0), 100);
	EXPECT(reply(token), 100);
	EXPECT(probed(""), 3);
	token = g->token;
	EXPECT(rounds(LATE_ROUNDS + 1, ""), 100);
	EXPECT(reply(token), 100);
	EXPECT(reply(token + 2), 300);	/* the token of the next round */
	EXPECT(probed("3"), 0);
	EXPECT(set(400, 500), 300);
	EXPECT(rounds(1, "5"), 500);
	set_up(false, false);
	EXPECT(set(100, 0), 100);
}

static void the_users_address_is_preferred_while_it_answers(struct kunit *test)
{
	set(100, 0);
	configure(100);
	EXPECT(probed(""), 0);
	set_up(true, false);
	EXPECT(configure(300), 100);
	EXPECT(probed("13"), 13);
	EXPECT(rounds(20, "13"), 100);
	EXPECT(rounds_until(300, "3"), LATE_ROUNDS - 1);
	EXPECT(rounds(1, "3"), 300);
	EXPECT(attached(), 300);
	EXPECT(configure(400), 300);
	EXPECT(peer()->failover.configured_until_us, 0);
	EXPECT(rounds_until(100, "14"), 1);
	g->wakeups = 0;
	EXPECT(paxos_peers_unset(g, PEER), 0);
	EXPECT(g->wakeups, 1);
	EXPECT(run_engine(), 400);
	set_up(false, false);
	EXPECT(configure(500), 500);
	EXPECT(paxos_peers_unset(g, PEER), -ENOENT);
}

static void an_unlisted_peer_shows_its_second_address_by_probing(struct kunit *test)
{
	configure(100);
	probe_from(200, 0);
	probe_from(101, TOKEN_SECOND);
	EXPECT(probed("1"), 0);
	EXPECT(standby(), NONE);
	probe_from(200, TOKEN_SECOND);
	EXPECT(rounds(STABLE_ROUNDS, "12"), 100);
	EXPECT(probed("12"), 21);
	EXPECT(probed("12"), 0);
	set(100, 0);
	probe_from(200, TOKEN_SECOND);
	EXPECT(probed("1"), 0);
}

static void a_silent_peer_is_tried_at_each_address_in_turn(struct kunit *test)
{
	set(100, 200);
	configure(200);
	EXPECT(wait_us(2 * ELECTION_US - 1), 100);
	EXPECT(wait_us(1), 200);
	EXPECT(wait_us(2 * ELECTION_US), 100);
	/* The source of a HELLO gets an election timeout to prove itself, but only once. */
	EXPECT(wait_us(ELECTION_US), 100);
	EXPECT(hello(101, 1, 1), 101);
	EXPECT(attached(), 100);
	EXPECT(wait_us(ELECTION_US), 100);
	EXPECT(hello(101, 1, 2), 100);
	EXPECT(wait_us(ELECTION_US + 1), 100);
	EXPECT(hello(101, 2, 1), 101);
	EXPECT(wait_us(ELECTION_US - 1), 101);
	set_up(true, false);
	EXPECT(wait_us(2 * ELECTION_US), 101);
	EXPECT(hello(102, 3, 1), 101);
}

static void only_a_newer_hello_changes_the_port(struct kunit *test)
{
	set(100, 200);
	EXPECT(hello(101, 5, 5), 101);
	EXPECT(hello(102, 5, 5), 101);
	EXPECT(hello(102, 4, 9), 101);
	EXPECT(hello(102, 5, 6), 102);
	EXPECT(hello(200, 6, 1), 200);
	EXPECT(observed(), 102);
	g->incoming->hdr.key = PAXOS_KEY_NONE;
	EXPECT(hello(103, 1, 1), 103);
	set(105, 0);
	EXPECT(observed(), 103);
	set(300, 0);
	EXPECT(observed(), 0);
}

static void an_unknown_host_is_tried_only_for_an_unlisted_peers_new_session(struct kunit *test)
{
	configure(100);
	hello(300, 1, 1);
	EXPECT(g->strays, 0);
	g->replica->peer[0].new_session = true;
	EXPECT(hello(300, 1, 1), 100);
	EXPECT(g->wakeups, 1);
	EXPECT(wait_us(2 * ELECTION_US), 300);
	EXPECT(attached(), 300);
	hello(300, 1, 2);
	EXPECT(g->strays, 1);
	EXPECT(hello(400, 1, 1), 300);
	EXPECT(hello(400, 1, 3), 400);
	EXPECT(configure(400), 400);
	EXPECT(observed(), 0);
	g->incoming->hdr.key = PAXOS_KEY_NONE;
	hello(500, 2, 1);
	g->incoming->hdr.key = 1;
	set(100, 0);
	hello(500, 2, 1);
	EXPECT(observed(), 0);
	EXPECT(g->strays, 5);
}

static void entries_are_reported_once_and_freed(struct kunit *test)
{
	struct paxos_address address = address_of(900);
	u8 data[PAXOS_CONFIG_SIZE_MAX];
	struct paxos_change change = {};
	u16 node;

	set(100, 0);
	set(200, 0);
	EXPECT(g->reports, 1);
	g->transmit.pmtu[0] = 9000;
	configure(0);
	EXPECT(g->reports, 2);
	EXPECT(g->transmit.pmtu[0], 0);
	for (node = 10; node < 10 + PAXOS_PEERS_MAX - 1; node++)
		EXPECT(paxos_peers_set(g, node, &address, &no_address), 0);
	EXPECT(paxos_peers_set(g, node, &address, &no_address), -ENOSPC);
	g->listen = address;
	paxos_peers_attach(g, &change, data);
	EXPECT(change.addresses, PAXOS_NODES_MAX);
	EXPECT(le16_to_cpu(((struct paxos_config_node *)data)->node), g->node);
	run_engine();
	EXPECT(paxos_peers_unset(g, 10), 0);
	run_engine();
	EXPECT(paxos_peers_unset(g, PEER), 0);
	EXPECT(run_engine(), 0);
	EXPECT(g->reports, PAXOS_PEERS_MAX + 3);
	EXPECT(paxos_peers_set(g, node++, &address, &no_address), 0);
	run_engine();
	/* A member keeps its entry until it is removed. */
	EXPECT(paxos_peers_set(g, node, &address, &no_address), -ENOSPC);
	set(100, 0);
	g->replica->member[0].node = 0;
	EXPECT(configure(0), 0);
	EXPECT(paxos_peers_set(g, node, &address, &no_address), 0);
	g->replica->member[0].node = 3;
	configure(300);
	EXPECT(disk_logged("too many peer addresses: none for node 3"), true);
}

static void a_link_local_address_belongs_to_its_interface(struct kunit *test)
{
	struct paxos_address a = { .in6 = { AF_INET6, .sin6_addr.s6_addr = { 0xfe, 0x80 } } };
	struct paxos_address b = a;

	a.in6.sin6_scope_id = 4;
	EXPECT(paxos_address_equal(&a, &b) && paxos_address_equal(&b, &a), true);
	EXPECT(paxos_address_equal(&a, &a), true);
	b.in6.sin6_scope_id = 5;
	EXPECT(paxos_address_equal(&a, &b), false);
	b = a;
	b.in6.sin6_addr.s6_addr[15] = 1;
	EXPECT(paxos_address_equal(&a, &b), false);
	g->new_index = 6;
	paxos_peers_set(g, PEER, &a, &b);
	run_engine();
	EXPECT(g->transmit.address[0].in6.sin6_scope_id, 6);
	set_up(true, false);
	g->new_index = 7;
	wait_us(2 * ELECTION_US);
	EXPECT(g->transmit.address[0].in6.sin6_scope_id, 7);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_failed_network_is_avoided_until_it_is_stable),
	KUNIT_CASE(a_network_that_drops_long_probes_is_the_last_resort),
	KUNIT_CASE(a_new_address_needs_a_timely_reply_to_its_own_probe),
	KUNIT_CASE(the_users_address_is_preferred_while_it_answers),
	KUNIT_CASE(an_unlisted_peer_shows_its_second_address_by_probing),
	KUNIT_CASE(a_silent_peer_is_tried_at_each_address_in_turn),
	KUNIT_CASE(only_a_newer_hello_changes_the_port),
	KUNIT_CASE(an_unknown_host_is_tried_only_for_an_unlisted_peers_new_session),
	KUNIT_CASE(entries_are_reported_once_and_freed),
	KUNIT_CASE(a_link_local_address_belongs_to_its_interface),
	{}
};

static struct kunit_suite peers_suite = {
	.name = "net_peers",
	.init = group_init,
	.exit = group_exit,
	.test_cases = cases,
};

kunit_test_suite(peers_suite);
