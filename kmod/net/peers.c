// SPDX-License-Identifier: GPL-2.0
/*
 * Peers: the addresses of other nodes.  This file owns struct paxos_peers.
 *
 * A node can have an address from a user and one from the configuration.  The user's is preferred
 * for as long as the node responds there.  A node that was added or moved while this node was down
 * is also tried at the source address of its HELLOs, and so is a node whose port NAT has changed.
 * An address that works is kept until the one that replaces it has answered a probe.  A node may
 * also have a second address, on another network.  failover.c sends the probes.
 *
 * Users and configurations identify nodes by id, and so does this table.  The core uses member
 * indices, which are reassigned as the configuration changes.  paxos_peers_collect() maps the table
 * to indices for transmit.c, and finds the nodes whose reachability has to be reported to the core.
 *
 * Called by netlink handlers, and by the engine under its lock.  The engine lock is taken before
 * paxos_peers.lock.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/printk.h>
#include <net/ipv6.h>

#include "../group.h"
#include "interface.h"
#include "peers.h"

static const struct paxos_address no_address;

static bool same_host(const struct paxos_address *a, const struct paxos_address *b)
{
	if (a->sa.sa_family != b->sa.sa_family)
		return false;
	if (a->sa.sa_family != AF_INET6)
		return a->in.sin_addr.s_addr == b->in.sin_addr.s_addr;
	/* A link-local address may exist on each link.  One from a configuration has no scope. */
	return ipv6_addr_equal(&a->in6.sin6_addr, &b->in6.sin6_addr) &&
	       (!a->in6.sin6_scope_id || !b->in6.sin6_scope_id ||
		a->in6.sin6_scope_id == b->in6.sin6_scope_id);
}

bool paxos_address_equal(const struct paxos_address *a, const struct paxos_address *b)
{
	return same_host(a, b) && a->in.sin_port == b->in.sin_port;
}

/* Is @address on a host that a user or the configuration gives for @peer? */
bool paxos_peer_is_at_host(const struct paxos_peer_address *peer,
			   const struct paxos_address *address)
{
	u32 i;

	for (i = 0; address->sa.sa_family && i < PAXOS_ADDRESS_OBSERVED; i++)
		if (same_host(&peer->from[i], address))
			return true;
	return false;
}

/*
 * The address of @peer that may be recorded in a configuration.  That is the address in use, unless
 * it is the second one, or a port that NAT has assigned for the time being.
 */
const struct paxos_address *paxos_peer_lasting_address(const struct paxos_peer_address *peer)
{
	const struct paxos_address *used = paxos_peer_address(peer);
	u8 source = paxos_peer_source(peer);

	if (source != PAXOS_ADDRESS_SECOND &&
	    (source != PAXOS_ADDRESS_OBSERVED || !paxos_peer_is_at_host(peer, used)))
		return used;
	return &peer->from[paxos_peer_first(peer)];
}

static void attach_address(struct paxos_change *change, u8 *data, u16 node,
			   const struct paxos_address *address)
{
	struct paxos_config_member member = { .node = node };

	if (node && change->addresses < PAXOS_NODES_MAX &&
	    paxos_address_shareable(address, &member.endpoint))
		paxos_config_node_encode(&member, data + change->addresses++ *
							  sizeof(struct paxos_config_node));
}

/*
 * Attach this node's listen address and its peers' addresses to @change, whose buffer is @data.
 * The new configuration takes from them any address that it lacks.
 */
void paxos_peers_attach(struct paxos_group *group, struct paxos_change *change, u8 *data)
{
	u32 i;

	BUILD_BUG_ON(PAXOS_CONFIG_SIZE_MAX < PAXOS_NODES_MAX * sizeof(struct paxos_config_node));
	attach_address(change, data, group->node, &group->listen);
	spin_lock(&group->peers.lock);
	for (i = 0; i < PAXOS_PEERS_MAX; i++)
		attach_address(change, data, group->peers.at[i].node,
			       paxos_peer_lasting_address(&group->peers.at[i]));
	spin_unlock(&group->peers.lock);
}

/* Receiving from a node does not prove its address right: it must also receive from this node. */
static bool is_up(const struct paxos_view *view, u16 node)
{
	u32 i;

	for (i = 0; i < view->peers; i++)
		if (view->peer[i].node == node)
			return view->peer[i].up && !view->peer[i].one_way;
	return false;
}

/* Send to @peer at its address from @source, beginning with the engine's next run. */
void paxos_peers_use(struct paxos_group *group, struct paxos_peer_address *peer, u8 source)
{
	lockdep_assert_held(&group->peers.lock);
	peer->turn = source;
	WRITE_ONCE(group->peers.changed, true);
	paxos_engine_wake(group);
}

/* Returns the entry of @node, or NULL. */
struct paxos_peer_address *paxos_peers_find(struct paxos_peers *peers, u16 node)
{
	u32 i;

	for (i = 0; i < PAXOS_PEERS_MAX; i++)
		if (peers->at[i].node == node)
			return &peers->at[i];
	return NULL;
}

/* Find or create the entry of @node.  Returns NULL if the table is full. */
static struct paxos_peer_address *find_or_add_peer(struct paxos_peers *peers, u16 node)
{
	struct paxos_peer_address *peer = paxos_peers_find(peers, node);

	if (peer)
		return peer;
	peer = paxos_peers_find(peers, 0);
	if (peer)
		*peer = (struct paxos_peer_address) {
			.node = node, .reported = PAXOS_REPORTED_NOTHING,
		};
	return peer;
}

/*
 * The addresses of @peer have changed.  If that would move the traffic away from @working, stay
 * there until a probe is answered elsewhere.
 */
static void keep_working(struct paxos_peer_address *peer, const struct paxos_address *working)
{
	u8 source;

	if (paxos_address_equal(paxos_peer_address(peer), working))
		return;
	for (source = 0; source < PAXOS_ADDRESS_PREVIOUS; source++)
		if (paxos_address_equal(&peer->from[source], working))
			break;
	peer->from[source] = *working;
	peer->turn = source;
}

static void replace_given(struct paxos_peer_address *peer, const struct paxos_address *first,
			  const struct paxos_address *second)
{
	struct paxos_address *observed = &peer->from[PAXOS_ADDRESS_OBSERVED];
	bool was_known = paxos_peer_is_at_host(peer, observed);

	peer->from[PAXOS_ADDRESS_GIVEN] = *first;
	peer->from[PAXOS_ADDRESS_SECOND] = *second;
	/* Another port of a host must not outlast the host's address. */
	if (was_known && !paxos_peer_is_at_host(peer, observed))
		*observed = no_address;
}

/* Update the scopes of the user's link-local addresses.  HELLOs update an observed address. */
static void follow_interfaces(struct paxos_group *group, struct paxos_peer_address *peer)
{
	struct sockaddr_in6 *address;
	u32 i, index;

	for (i = 0; i < ARRAY_SIZE(peer->interface); i++) {
		address = &peer->from[i].in6;
		if (address->sin6_family != AF_INET6)
			continue;
		index = paxos_interface_follow(group->net, address->sin6_scope_id,
					       peer->interface[i]);
		if (index != address->sin6_scope_id)
			WRITE_ONCE(group->peers.changed, true);
		address->sin6_scope_id = index;
	}
}

/*
 * Set the user-supplied addresses of @node.  @second has family 0 if there is only one.  Returns
 * -ENOSPC if the table is full.
 */
int paxos_peers_set(struct paxos_group *group, u16 node, const struct paxos_address *address,
		    const struct paxos_address *second)
{
	struct paxos_peers *peers = &group->peers;
	struct paxos_peer_address *peer;
	struct paxos_address used;
	bool up;

	spin_lock(&group->published.lock);
	up = is_up(&group->published.view, node);
	spin_unlock(&group->published.lock);
	spin_lock(&peers->lock);
	peer = find_or_add_peer(peers, node);
	if (peer) {
		used = *paxos_peer_address(peer);
		replace_given(peer, address, second);
		memset(peer->interface, 0, sizeof(peer->interface));
		follow_interfaces(group, peer);
		peer->turn = PAXOS_ADDRESS_GIVEN;
		peer->failover = (struct paxos_failover) { .set_round = READ_ONCE(peers->round) };
		if (up && used.sa.sa_family)
			keep_working(peer, &used);
	}
	WRITE_ONCE(peers->changed, true);
	spin_unlock(&peers->lock);
	paxos_engine_wake(group);
	return peer ? 0 : -ENOSPC;
}

/* Remove the user-supplied addresses of @node.  Returns -ENOENT if there are none. */
int paxos_peers_unset(struct paxos_group *group, u16 node)
{
	struct paxos_peers *peers = &group->peers;
	struct paxos_peer_address *peer;
	bool given;

	spin_lock(&peers->lock);
	peer = paxos_peers_find(peers, node);
	given = peer && peer->from[PAXOS_ADDRESS_GIVEN].sa.sa_family;
	if (given) {
		replace_given(peer, &no_address, &no_address);
		peer->from[PAXOS_ADDRESS_PREVIOUS] = no_address;
	}
	WRITE_ONCE(peers->changed, true);
	spin_unlock(&peers->lock);
	paxos_engine_wake(group);
	return given ? 0 : -ENOENT;
}

/* Copy the configured address of the node with index @member into the table. */
static void update_configured(struct paxos_group *group, u32 member)
{
	struct paxos_peer_address *peer;
	struct paxos_endpoint endpoint;
	struct paxos_address address, used;
	u16 node;

	node = paxos_replica_peer(group->replica, member, &endpoint);
	if (!node || node == group->node)
		return;
	paxos_address_of_endpoint(&address, &endpoint, group->listen.sa.sa_family);
	peer = address.sa.sa_family ? find_or_add_peer(&group->peers, node) :
				      paxos_peers_find(&group->peers, node);
	if (!peer) {
		if (address.sa.sa_family)
			pr_warn("group %s: too many peer addresses: none for node %u\n",
				group->name, node);
		return;
	}
	peer->member = true;
	if (!paxos_address_equal(&address, &peer->from[PAXOS_ADDRESS_CONFIGURED])) {
		used = *paxos_peer_address(peer);
		peer->from[PAXOS_ADDRESS_CONFIGURED] = address;
		paxos_failover_reconfigured(&peer->failover, group->peers.round);
		if (used.sa.sa_family && is_up(&group->published.view, node))
			keep_working(peer, &used);
	}
	/* The observed address is redundant once the configuration has the same one. */
	if (address.sa.sa_family &&
	    paxos_address_equal(&address, &peer->from[PAXOS_ADDRESS_OBSERVED])) {
		peer->from[PAXOS_ADDRESS_OBSERVED] = no_address;
		peer->turn = min_t(u8, peer->turn, PAXOS_ADDRESS_CONFIGURED);
	}
}

/* Rebuild the transmitter's addresses by member index, and reset its path MTUs. */
static void map_addresses(struct paxos_group *group)
{
	struct paxos_peer_address *peer;
	int member;
	u32 i;

	memset(group->transmit.address, 0, sizeof(group->transmit.address));
	memset(group->transmit.pmtu, 0, sizeof(group->transmit.pmtu));
	for (i = 0; i < PAXOS_PEERS_MAX; i++) {
		peer = &group->peers.at[i];
		member = paxos_replica_member(group->replica, peer->node);
		if (member < 0)
			continue;
		peer->member = true;
		group->transmit.address[member] = *paxos_peer_address(peer);
	}
}

/* Update the table after the core's members or their endpoints have changed. */
void paxos_peers_configured(struct paxos_group *group)
{
	struct paxos_peers *peers = &group->peers;
	struct paxos_peer_address *peer;
	u32 i;

	lockdep_assert_held(&group->lock);
	spin_lock(&peers->lock);
	for (i = 0; i < PAXOS_MEMBERS_MAX; i++)
		update_configured(group, i);
	for (i = 0; i < PAXOS_PEERS_MAX; i++) {
		peer = &peers->at[i];
		/* The id of a removed member is never reused. */
		if (peer->member && paxos_replica_member(group->replica, peer->node) < 0)
			*peer = (struct paxos_peer_address) {};
		/* The core has no address on record for a new index, so report all again. */
		peer->reported = PAXOS_REPORTED_NOTHING;
	}
	map_addresses(group);
	WRITE_ONCE(peers->changed, true);
	spin_unlock(&peers->lock);
}

/*
 * If @node does not respond and has two networks, store the address that is not in use in @to.  A
 * HELLO goes there too, because failover.c can probe the addresses only within a session.
 */
bool paxos_peers_standby(struct paxos_group *group, u16 node, struct paxos_address *to)
{
	struct paxos_peer_address *peer;
	bool found;

	lockdep_assert_held(&group->lock);
	spin_lock(&group->peers.lock);
	peer = paxos_peers_find(&group->peers, node);
	found = peer && paxos_peer_has_second(peer) && !is_up(&group->published.view, node);
	if (found)
		*to = peer->from[paxos_peer_source(peer) == PAXOS_ADDRESS_SECOND ?
				 paxos_peer_first(peer) : PAXOS_ADDRESS_SECOND];
	spin_unlock(&group->peers.lock);
	return found;
}

/* Switch to the next different address; false if there is none. */
static bool try_next_address(struct paxos_peer_address *peer)
{
	const struct paxos_address *tried = paxos_peer_address(peer);
	unsigned int i, next;

	for (i = 1; i < PAXOS_ADDRESS_SOURCES; i++) {
		next = (tried - peer->from + i) % PAXOS_ADDRESS_SOURCES;
		if (paxos_peer_has(peer, next) && !paxos_address_equal(&peer->from[next], tried)) {
			peer->turn = next;
			return true;
		}
	}
	return false;
}

/*
 * Advance @newest to the HELLO in @in.  Returns false if that HELLO is not newer, and so may be a
 * replay.  Without a key the order proves nothing, and a forged HELLO must not block later ones.
 */
static bool advance_order(struct paxos_hello_stamp *newest, const struct paxos_incoming *in)
{
	struct paxos_hello_stamp order = { in->message.number, in->hdr.counter };

	if (in->hdr.key != PAXOS_KEY_NONE &&
	    (order.incarnation < newest->incarnation ||
	     (order.incarnation == newest->incarnation && order.counter <= newest->counter)))
		return false;
	*newest = order;
	return true;
}

/*
 * Record the source address of the current HELLO, as the core requests with fx->introduced.  That
 * address is not authenticated, so it only takes turns with the others, and a replayed HELLO cannot
 * override a later one.
 */
void paxos_peers_introduced(struct paxos_group *group)
{
	const struct paxos_incoming *in = group->incoming;
	struct paxos_peer_address *peer;

	lockdep_assert_held(&group->lock);
	spin_lock(&group->peers.lock);
	peer = find_or_add_peer(&group->peers, in->hdr.from);
	if (peer && advance_order(&peer->introduced, in)) {
		peer->from[PAXOS_ADDRESS_OBSERVED] = in->source;
		WRITE_ONCE(group->peers.changed, true);
	}
	spin_unlock(&group->peers.lock);
	paxos_engine_wake(group);
}

/*
 * Every two election timeouts, switch each unresponsive node to its next address.  No source is
 * always right: a user's address may be newer than the configuration, or older, as a configuration
 * file is after "member move".  Also follow the interfaces that were created again.
 */
void paxos_peers_poll(struct paxos_group *group)
{
	struct paxos_peers *peers = &group->peers;
	struct paxos_peer_address *peer;
	u32 i;

	lockdep_assert_held(&group->lock);
	if (group->phase != PAXOS_PHASE_RUNNING ||
	    group->now_us - peers->polled_us < 2 * (u64)group->election_ms * USEC_PER_MSEC ||
	    !group->net)
		return;
	peers->polled_us = group->now_us;
	paxos_socket_follow_interface(&group->transmit.socket, &group->listen);
	spin_lock(&peers->lock);
	for (i = 0; i < PAXOS_PEERS_MAX; i++) {
		peer = &peers->at[i];
		follow_interfaces(group, peer);
		if (peer->node && !is_up(&group->published.view, peer->node) &&
		    group->now_us >= peer->followed_until_us && try_next_address(peer))
			WRITE_ONCE(peers->changed, true);
	}
	spin_unlock(&peers->lock);
}

/*
 * @peer is down, and the current HELLO comes from one of its known hosts.  Reply to that source: it
 * may be the peer's other network, or a port that NAT has assigned.  A HELLO that is older than one
 * seen before does not count, and a forged source cannot send traffic to any other host.
 *
 * Each source is tried once for each incarnation.  If it does not work, paxos_peers_poll() must be
 * free to go on to the other addresses.
 */
static void follow_source(struct paxos_group *group, struct paxos_peer_address *peer)
{
	const struct paxos_incoming *in = group->incoming;
	bool restarted = in->message.number != peer->followed.incarnation;
	u8 i;

	if (!advance_order(&peer->followed, in) ||
	    (!restarted && paxos_address_equal(&in->source, &peer->followed_source)))
		return;
	peer->followed_source = in->source;
	for (i = 0; i < PAXOS_ADDRESS_OBSERVED; i++)
		if (paxos_address_equal(&in->source, &peer->from[i]))
			break;
	if (i == PAXOS_ADDRESS_OBSERVED)
		peer->from[i] = in->source;
	peer->followed_until_us = group->now_us + (u64)group->election_ms * USEC_PER_MSEC;
	paxos_peers_use(group, peer, i);
}

/*
 * Look at the source of the current HELLO, which has been decoded, if its sender is a member that
 * is not up.  An unknown host counts only for a new session, because a replayed HELLO does not show
 * where its sender is.  It is reported as a stray.  If no user has said where the member is, it may
 * be on its second network, which a restart has made this node forget, so that host is also tried.
 */
void paxos_peers_on_hello(struct paxos_group *group, int member)
{
	const struct paxos_incoming *in = group->incoming;
	struct paxos_peer_address *peer;
	bool known, listed;

	lockdep_assert_held(&group->lock);
	if (member < 0 || is_up(&group->published.view, in->hdr.from))
		return;
	spin_lock(&group->peers.lock);
	peer = paxos_peers_find(&group->peers, in->hdr.from);
	known = peer && paxos_peer_is_at_host(peer, &in->source);
	listed = peer && paxos_peer_has(peer, PAXOS_ADDRESS_GIVEN);
	if (known)
		follow_source(group, peer);
	spin_unlock(&group->peers.lock);
	if (known || paxos_address_equal(&in->source, &group->transmit.address[member]) ||
	    !paxos_replica_is_new_session(group->replica, member, in->hdr.from_session))
		return;
	paxos_stray(group, PAXOS_STRAY_MOVED, in->hdr.from, 0);
	if (!listed && in->hdr.key != PAXOS_KEY_NONE)
		paxos_peers_introduced(group);
}

/* Add the unreported changes to @changes, and free the entries that are no longer needed. */
static void find_changes(struct paxos_group *group, struct paxos_peer_changes *changes)
{
	struct paxos_peer_address *peer;
	bool reachable;
	int report;
	u32 i;

	for (i = 0; i < PAXOS_PEERS_MAX; i++) {
		peer = &group->peers.at[i];
		if (!peer->node)
			continue;
		reachable = paxos_peer_address(peer)->sa.sa_family;
		report = reachable ? paxos_replica_member(group->replica, peer->node) :
				   PAXOS_REPORTED_NOTHING;
		if (peer->reported != report) {
			changes->peer[changes->count].node = peer->node;
			changes->peer[changes->count++].reachable = reachable;
		} else if (!reachable && !peer->member) {
			*peer = (struct paxos_peer_address) {};
		}
	}
}

/*
 * Note that the core has accepted the report about @node.  The addresses are mapped again because
 * the core of a joining node may have assigned @node an index in that step.
 */
void paxos_peers_reported(struct paxos_group *group, u16 node, bool reachable)
{
	struct paxos_peer_address *peer;

	spin_lock(&group->peers.lock);
	peer = paxos_peers_find(&group->peers, node);
	if (peer)
		peer->reported = reachable ? paxos_replica_member(group->replica, node) :
					 PAXOS_REPORTED_NOTHING;
	map_addresses(group);
	spin_unlock(&group->peers.lock);
}

/* Map the addresses to member indices, and add the unreported changes to @changes. */
void paxos_peers_collect(struct paxos_group *group, struct paxos_peer_changes *changes)
{
	struct paxos_peers *peers = &group->peers;

	lockdep_assert_held(&group->lock);
	spin_lock(&peers->lock);
	WRITE_ONCE(peers->changed, false);
	map_addresses(group);
	find_changes(group, changes);
	spin_unlock(&peers->lock);
}
