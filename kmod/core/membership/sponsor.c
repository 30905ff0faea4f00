// SPDX-License-Identifier: GPL-2.0
/*
 * Answers a new host that wants to join (format/join.h).
 *
 * A request that changes anything must name this node's session and its current ticket, which then
 * advances.  It therefore takes effect at most once, and never in another incarnation.
 *
 * Safety does not depend on a reservation, which is neither durable nor replicated.  If two hosts
 * get the same id, the log admits only one disk for it (rule 10), and the other host asks again.
 *
 * The caller has authenticated the request, and owns struct paxos_sponsor.  This file only reads
 * the replica.
 */
#include "../state/state.h"

static bool is_able(const struct paxos_replica *r)
{
	return r->confirmed && r->newest.voters & paxos_bit(r->self) &&
	       paxos_health_works(r, r->self) && paxos_health_quorum(r);
}

/* An id above all that the log has used and that this node has handed out; 0 if there is none. */
static u16 unused_id(const struct paxos_replica *r, const struct paxos_sponsor *sponsor)
{
	const struct paxos_table *t = &r->table;
	u16 highest = sponsor->reserved;
	unsigned int i;

	for (i = 0; i < t->newest.members; i++)
		highest = port_max(highest, t->newest.member[i].node);
	for (i = 0; i < t->removed_count; i++)
		highest = port_max(highest, t->removed[i]);
	return highest < PAXOS_NODE_ID_MAX ? highest + 1 : 0;
}

static u8 standing_of(const struct paxos_replica *r, const struct paxos_config_member *asked)
{
	int at = paxos_replica_member(r, asked->node);

	if (paxos_table_removed(&r->table, asked->node))
		return PAXOS_STANDING_REMOVED;
	if (at < 0 || !(r->newest.members & paxos_bit(at)) || !r->member[at].known)
		return PAXOS_STANDING_UNKNOWN;
	return memcmp(r->member[at].disk, asked->disk, sizeof(asked->disk)) ?
	       PAXOS_STANDING_TAKEN : PAXOS_STANDING_MEMBER;
}

static void list_members(const struct paxos_replica *r, u32 members, bool voters,
			 struct paxos_join_answer *answer)
{
	unsigned int i;

	for (i = 0; i < r->members && answer->members < PAXOS_JOIN_MEMBERS; i++)
		if (members & paxos_bit(i))
			answer->member[answer->members++] = (struct paxos_join_member) {
				.node = cpu_to_le16(r->member[i].node), .voter = voters,
			};
}

static void describe(const struct paxos_replica *r, struct paxos_join_answer *answer)
{
	*answer = (struct paxos_join_answer) {
		.session = cpu_to_le64(r->settings.nonce),
		.config = cpu_to_le64(r->table.newest.slot),
		.heartbeat_ms = cpu_to_le32(r->settings.heartbeat_ms),
		.election_ms = cpu_to_le32(r->settings.election_ms),
		.mode = r->settings.mode,
		.learn = r->settings.learn,
		.flags = (r->confirmed ? PAXOS_JOIN_EXISTS : 0) |
			 (is_able(r) ? PAXOS_JOIN_ABLE : 0),
		.sponsor = cpu_to_le16(r->settings.node),
	};
	memcpy(answer->cluster, r->settings.cluster, sizeof(answer->cluster));
	list_members(r, r->newest.voters, true, answer);
	list_members(r, r->newest.members & ~r->newest.voters, false, answer);
}

/*
 * Fill in @answer, apart from the addresses and the settings that the core does not know.  Returns
 * true if the caller must now add the node @asked, and clear @sponsor->adding when that has ended.
 */
bool paxos_replica_sponsor(const struct paxos_replica *r, struct paxos_sponsor *sponsor,
			   const struct paxos_join_request *request,
			   struct paxos_join_answer *answer, struct paxos_config_member *asked)
{
	bool valid = paxos_config_node_decode(asked, (const u8 *)&request->node);
	bool fresh = le64_to_cpu(request->session) == r->settings.nonce &&
		     le64_to_cpu(request->ticket) == sponsor->ticket;
	bool reserve = fresh && is_able(r) && request->op == PAXOS_JOIN_RESERVE;
	bool add = fresh && is_able(r) && request->op == PAXOS_JOIN_ADD && !sponsor->adding &&
		   valid && asked->endpoint.family &&
		   standing_of(r, asked) == PAXOS_STANDING_UNKNOWN;

	describe(r, answer);
	if (reserve) {
		answer->id = cpu_to_le16(unused_id(r, sponsor));
		sponsor->reserved = le16_to_cpu(answer->id) ?: PAXOS_NODE_ID_MAX;
	}
	/* A fresh request that is refused must not succeed later as a replay. */
	sponsor->ticket += fresh && request->op != PAXOS_JOIN_QUERY;
	sponsor->adding |= add;
	answer->challenge = request->challenge;
	answer->ticket = cpu_to_le64(sponsor->ticket);
	answer->standing = valid ? standing_of(r, asked) : PAXOS_STANDING_UNKNOWN;
	answer->flags |= (reserve || add ? PAXOS_JOIN_ACCEPTED : 0) |
			 (sponsor->adding ? PAXOS_JOIN_BUSY : 0);
	return add;
}
