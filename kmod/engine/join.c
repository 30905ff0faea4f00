// SPDX-License-Identifier: GPL-2.0
/*
 * Serves "paxosctl join" on new hosts: authenticates a request, lets the core decide on it
 * (core/membership/sponsor.c), and replies to its source.  To add a node, it queues the same
 * request as an administrator would, one at a time.  This file owns struct paxos_joins.
 *
 * Called by the engine thread, under the engine lock.
 */
#include <linux/random.h>

#include "../disk/journal.h"
#include "../group.h"
#include "join.h"
#include "outcome.h"

#define ADD_TIMEOUTS	10u	/* election timeouts for one attempt */

static void add_done(struct paxos_request *request)
{
	/* Pairs with reap_add().  After this store, the engine may reuse @request. */
	smp_store_release(&container_of(request, struct paxos_joins, request)->done, true);
}

static void reap_add(struct paxos_joins *joins)
{
	/* Pairs with add_done(). */
	if (smp_load_acquire(&joins->done))
		joins->sponsor.adding = false;
}

static int queue_add(struct paxos_group *group, struct paxos_request *request)
{
	struct paxos_address address;
	LIST_HEAD(requests);
	int err;

	paxos_address_of_endpoint(&address, &request->change.endpoint, group->listen.sa.sa_family);
	if (!address.sa.sa_family || !paxos_address_endpoint(&address, &request->change.endpoint))
		return -EAFNOSUPPORT;
	request->value = paxos_buf_alloc(PAXOS_CONFIG_SIZE_MAX, GFP_NOWAIT | __GFP_NOWARN);
	if (!request->value)
		return -ENOMEM;
	paxos_peers_attach(group, &request->change, request->value->data);
	list_add(&request->list, &requests);
	err = paxos_queue_add(&group->queue, &requests);
	if (err)
		paxos_buf_put(request->value);
	else
		paxos_engine_wake(group);
	return err;
}

static void begin_add(struct paxos_group *group, const struct paxos_config_member *member)
{
	struct paxos_joins *joins = &group->joins;
	int err;

	joins->request = (struct paxos_request) {
		.kind = PAXOS_KIND_MEMBER,
		.change = {
			.op = PAXOS_MEMBER_ADD, .node = member->node, .endpoint = member->endpoint,
		},
		.timeout_ms = ADD_TIMEOUTS * group->election_ms,
		.done = add_done,
	};
	joins->done = false;
	err = queue_add(group, &joins->request);
	if (err) {
		joins->request.error = err;
		joins->done = true;
	}
}

static void put_failure(const struct paxos_request *request, struct paxos_join_answer *answer)
{
	BUILD_BUG_ON(sizeof(answer->error) <= PAXOS_MESSAGE_TEXT_MAX);
	if (!request->error)
		return;
	paxos_outcome_text(request, answer->error);
	answer->failed = cpu_to_le16(request->change.node);
	if (request->why == PAXOS_WHY_TOO_MANY || request->why == PAXOS_WHY_OLDER ||
	    request->error == -EAFNOSUPPORT)
		answer->flags |= PAXOS_JOIN_HOPELESS;
}

static void put_address(struct paxos_join_address *to, const struct paxos_address *address)
{
	struct paxos_endpoint endpoint;

	if (!paxos_address_shareable(address, &endpoint))
		return;
	to->family = endpoint.family;
	to->port = cpu_to_le16(endpoint.port);
	memcpy(to->address, endpoint.address, sizeof(to->address));
}

static void put_addresses(struct paxos_group *group, struct paxos_join_answer *answer)
{
	const struct paxos_peer_address *peer;
	struct paxos_join_member *member;

	spin_lock(&group->peers.lock);
	for (member = answer->member; member < answer->member + answer->members; member++) {
		peer = paxos_peers_find(&group->peers, le16_to_cpu(member->node));
		/* This node has no entry, but the new host knows where it sent its request. */
		if (!peer)
			continue;
		put_address(&member->first, paxos_peer_lasting_address(peer));
		put_address(&member->second, &peer->from[PAXOS_ADDRESS_SECOND]);
	}
	spin_unlock(&group->peers.lock);
}

/* Replace the members in @answer with their profiles. */
static void put_profiles(struct paxos_group *group, struct paxos_join_answer *answer)
{
	const struct paxos_profile *list = group->profiles.list;
	int i, at;

	BUILD_BUG_ON(sizeof(*answer->member) != sizeof(*answer->profile));
	for (i = 0; i < answer->members; i++) {
		at = paxos_profile_index(list, answer->member[i].node);
		answer->profile[i] = at < 0 ? (struct paxos_profile) {} : list[at];
	}
	answer->flags |= PAXOS_JOIN_PROFILES;
}

/* Groups may share a key, so a host that omits a port can reach the wrong one. */
static void put_names(struct paxos_group *group, const char *name, struct paxos_join_names *names)
{
	struct paxos_group *other = group->net ? paxos_group_find(group->net, name) : NULL;

	strscpy(names->own, group->name, sizeof(names->own));
	if (!other)
		return;
	if (memcmp(other->cluster, group->cluster, sizeof(group->cluster)))
		names->other_port = cpu_to_le16(ntohs(other->listen.in.sin_port));
	paxos_group_drop(other);
}

static noinline void answer_request(struct paxos_group *group, struct paxos_join_datagram *datagram)
{
	struct paxos_join_request request = datagram->request;
	struct paxos_join_answer *answer = &datagram->answer;
	struct paxos_joins *joins = &group->joins;
	struct paxos_config_member asked;

	reap_add(joins);
	if (paxos_replica_sponsor(group->replica, &joins->sponsor, &request, answer, &asked))
		begin_add(group, &asked);
	if (request.profiles) {
		request.name[PAXOS_NAME_MAX] = '\0';
		put_names(group, request.name, &answer->names);
		put_profiles(group, answer);
	} else {
		if (!joins->sponsor.adding)
			put_failure(&joins->request, answer);
		put_addresses(group, answer);
	}
	answer->retain = cpu_to_le64(group->retain.values);
	answer->journal_size = cpu_to_le64(paxos_journal_size(group->journal));
	answer->kernel = group->kernel;
	answer->flags |= group->exclusive ? PAXOS_JOIN_EXCLUSIVE : 0;
	get_random_bytes(datagram->nonce, sizeof(datagram->nonce));
	paxos_seal_join(group->keys, datagram);
	paxos_transmit_raw(group, &group->incoming->source, datagram, sizeof(*datagram));
}

/* Handle the @length bytes at @data if they have the form of a request; otherwise return false. */
bool paxos_join_receive(struct paxos_group *group, const u8 *data, u32 length)
{
	struct paxos_join_datagram *datagram = &group->incoming->join;
	__le32 magic = cpu_to_le32(PAXOS_MAGIC_JOIN);

	lockdep_assert_held(&group->lock);
	if (length != sizeof(*datagram) || memcmp(data, &magic, sizeof(magic)))
		return false;
	memmove(datagram, data, length);
	if (paxos_unseal_join(group->keys, datagram))
		answer_request(group, datagram);
	else
		paxos_stats_add(&group->stats, PAXOS_STATS_A_NO_KEY, 1);
	return true;
}
