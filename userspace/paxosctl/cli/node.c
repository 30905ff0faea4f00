// SPDX-License-Identifier: GPL-2.0
/*
 * What is said of a node of a group, so that status, peer list, member list and top
 * say the same.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "../../lib/names.h"
#include "node.h"
#include "text.h"

enum color state_color(unsigned int state)
{
	switch (state) {
	case PAXOS_STATE_OK:
		return COLOR_GOOD;
	case PAXOS_STATE_STARTING:
	case PAXOS_STATE_UNCONFIRMED:
	case PAXOS_STATE_JOINING:
		return COLOR_WARN;
	}
	return COLOR_BAD;
}

enum color health_color(unsigned int health)
{
	switch (health) {
	case PAXOS_HEALTH_OK:
		return COLOR_GOOD;
	case PAXOS_HEALTH_CATCH_UP:
		return COLOR_WARN;
	}
	return COLOR_BAD;
}

uint64_t peer_lag(const struct ipc_peer *peer, uint64_t chosen)
{
	return chosen > peer->chosen ? chosen - peer->chosen : 0;
}

uint64_t node_lag(const struct ipc_status *status)
{
	uint64_t newest = status->chosen;

	for (unsigned int i = 0; i < status->peers; i++)
		if (status->peer[i].chosen > newest)
			newest = status->peer[i].chosen;
	return newest - status->chosen;
}

const char *quorum_text(const struct ipc_status *status, char text[QUORUM_TEXT_MAX])
{
	if (!status->voters)
		return "unknown";
	snprintf(text, QUORUM_TEXT_MAX, "%u/%u (%u needed)", status->voters_up, status->voters,
		 quorum_need(status));
	return text;
}

static bool is_silent_non_member(const struct ipc_peer *peer)
{
	return !peer->member && !peer->voter && peer->health == PAXOS_HEALTH_UNREACHABLE;
}

void drop_former_members(struct ipc_status *status)
{
	unsigned int kept = 0;

	/* In other states the node may be joining, and a non-member may be its contact. */
	if (status->state != PAXOS_STATE_OK && status->state != PAXOS_STATE_NO_QUORUM)
		return;
	for (unsigned int i = 0; i < status->peers; i++)
		if (!is_silent_non_member(&status->peer[i]))
			status->peer[kept++] = status->peer[i];
	status->peers = kept;
}

bool peer_awaits_admission(const struct ipc_status *status, const struct ipc_peer *peer)
{
	return status->reason_code == PAXOS_REASON_JOIN_WAITING && is_silent_non_member(peer);
}

const char *peer_role(const struct ipc_status *status, const struct ipc_peer *peer)
{
	if (status->leader == peer->node)
		return text_role(PAXOS_ROLE_LEADER);
	return text_role(peer->voter ? PAXOS_ROLE_FOLLOWER : PAXOS_ROLE_LEARNER);
}

unsigned int voters_able(const struct ipc_status *status)
{
	unsigned int able = status->quorum.can_vote;

	for (unsigned int i = 0; i < status->peers; i++)
		able += status->peer[i].can_vote;
	return able;
}

const union address *failed_address(const struct ipc_peer *peer)
{
	if (!peer->member || peer->first_up == peer->second_up)
		return NULL;
	return peer->first_up ? &peer->second : &peer->first;
}

const char *mismatched_setting(const struct ipc_status *status, const struct ipc_peer *peer)
{
	if (!peer->member || !peer_is_up(peer))
		return NULL;
	if (peer->mode && peer->mode != status->mode)
		return "mode";
	return peer->learn && peer->learn != status->learn ? "learn" : NULL;
}

/* Is the failure tolerance lower than the configuration allows?  A majority needs a leader too. */
static bool lacks_tolerance(const struct ipc_status *status)
{
	bool basic = status->mode == PAXOS_MODE_BASIC;
	int leaders = status->voter && (basic || !status->never_lead);
	int spare = status->voters - (int)quorum_need(status);

	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		leaders += at->voter && (basic || !at->never_lead);
	return status->quorum.tolerance < MIN(spare, leaders - 1);
}

static bool has_bad_link(const struct ipc_status *status)
{
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->bad_link.fault)
			return true;
	return status->bad_link.fault;
}

const char *disconnected_voters(const struct ipc_status *status, char text[VOTERS_TEXT_MAX])
{
	size_t used = 0;

	if (!lacks_tolerance(status) || has_bad_link(status) ||
	    voters_able(status) < status->voters)
		return NULL;
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->voter && used < VOTERS_TEXT_MAX)
			used += snprintf(text + used, VOTERS_TEXT_MAX - used, "%s%u",
					 used ? ", " : "", at->node);
	return used ? text : NULL;
}

bool peers_unknown(const struct ipc_status *status)
{
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (peer_is_up(at))
			return false;
	return status->peers && status->reason_code == PAXOS_REASON_DISK_HUNG;
}

bool peer_differs(const struct ipc_peer *peer)
{
	return peer->member && peer->reason_code == PAXOS_REASON_HISTORY_DIFFERS;
}

bool others_agree(const struct ipc_status *status)
{
	return status->reason_code == PAXOS_REASON_HISTORY_DIFFERS &&
	       voters_able(status) > status->voters / 2u;
}

bool group_degraded(const struct ipc_status *status)
{
	for (unsigned int i = 0; i < status->peers; i++)
		if (failed_address(&status->peer[i]) || peer_differs(&status->peer[i]) ||
		    mismatched_setting(status, &status->peer[i]))
			return true;
	return lacks_tolerance(status) || has_bad_link(status) ||
	       voters_able(status) < status->voters;
}

/* The module calls a peer with another membership forgotten, but a new node has lost nothing. */
static bool has_other_list(const struct ipc_status *status, const struct ipc_peer *peer)
{
	return peer->health == PAXOS_HEALTH_FORGOTTEN &&
	       status->reason_code == PAXOS_REASON_BOOTSTRAP_MISMATCH;
}

const char *peer_listed_health(const struct ipc_peer *peer)
{
	if (peer_differs(peer) && (peer_is_up(peer) || peer->health == PAXOS_HEALTH_FORGOTTEN))
		return "differs";
	return text_health(peer->health);
}

const char *peer_health(const struct ipc_status *status, const struct ipc_peer *peer)
{
	return has_other_list(status, peer) ? "mismatch" : peer_listed_health(peer);
}

const char *peer_obstacle(const struct ipc_peer *peer)
{
	if (peer_differs(peer))
		return name_of_reason(peer->reason_code);
	if (!peer->voter || peer->can_vote)
		return NULL;
	if (peer->reason_code && peer->health != PAXOS_HEALTH_UNREACHABLE)
		return name_of_reason(peer->reason_code);
	if (peer->health != PAXOS_HEALTH_OK)
		return text_health(peer->health);
	return peer->full ? name_of_reason(PAXOS_REASON_JOURNAL_FULL) : "not replying";
}

static size_t append_lag(char text[GROUP_HEALTH_MAX], size_t used, uint64_t lag)
{
	if (!lag || used >= GROUP_HEALTH_MAX)
		return 0;
	return snprintf(text + used, GROUP_HEALTH_MAX - used, " (%" PRIu64 " slots behind)", lag);
}

/* Does @node report the link to @to? */
static bool reports_link(const struct ipc_status *status, uint16_t node, uint16_t to)
{
	for (unsigned int i = 0; i < status->peers; i++)
		if (status->peer[i].node == node)
			return status->peer[i].bad_link.to == to;
	return status->node == node && status->bad_link.to == to;
}

/* A link that both of its ends report is named once. */
static size_t append_bad_link(char text[GROUP_HEALTH_MAX], size_t used,
			      const struct ipc_status *status, uint16_t node,
			      struct ipc_bad_link link)
{
	if (!link.fault || used >= GROUP_HEALTH_MAX ||
	    (link.to < node && reports_link(status, link.to, node)))
		return 0;
	return snprintf(text + used, GROUP_HEALTH_MAX - used, "; bad link %u-%u: %s",
			node < link.to ? node : link.to, node < link.to ? link.to : node,
			name_of_link_fault(link.fault));
}

const char *group_health(const struct ipc_status *status, char text[GROUP_HEALTH_MAX])
{
	size_t used = snprintf(text, GROUP_HEALTH_MAX, "%u of %u voters can vote",
			       voters_able(status), status->voters);
	char voters[VOTERS_TEXT_MAX];

	if (status->quorum.tolerance >= 0)
		used += snprintf(text + used, GROUP_HEALTH_MAX - used, ", failure tolerance %d",
				 status->quorum.tolerance);
	if (peers_unknown(status))
		return strcpy(text, "this node's disk hangs, so it cannot tell whether the other voters work");
	if (others_agree(status)) {
		snprintf(text + used, GROUP_HEALTH_MAX - used,
			 "; the other nodes agree with each other, and this node's log differs");
		return text;
	}
	if (disconnected_voters(status, voters))
		used += snprintf(text + used, GROUP_HEALTH_MAX - used,
				 "; nodes %s cannot all reach each other", voters);
	/* The quorum is lost although no voter has failed. */
	if (status->quorum.tolerance < 0 && journal_full(status) &&
	    status->voters_up == status->voters)
		used = snprintf(text, GROUP_HEALTH_MAX, "all %u voters are up, but only %u can vote",
				status->voters, voters_able(status));
	if (status->voter && !status->quorum.can_vote) {
		used += snprintf(text + used, GROUP_HEALTH_MAX - used, "; this node cannot");
		used += append_lag(text, used, node_lag(status));
	}
	for (unsigned int i = 0; i < status->peers && used < GROUP_HEALTH_MAX; i++) {
		const struct ipc_peer *peer = &status->peer[i];
		const char *obstacle = peer_obstacle(peer);

		if (!obstacle)
			continue;
		used += snprintf(text + used, GROUP_HEALTH_MAX - used, "; node %u: %s", peer->node,
				 has_other_list(status, peer) ? "another voter list" : obstacle);
		if (peer->health == PAXOS_HEALTH_CATCH_UP && !peer_differs(peer))
			used += append_lag(text, used, peer_lag(peer, status->chosen));
	}
	for (unsigned int i = 0; i < status->peers && used < GROUP_HEALTH_MAX; i++) {
		const union address *failed = failed_address(&status->peer[i]);
		char address[ADDRESS_TEXT_MAX];

		if (failed)
			used += snprintf(text + used, GROUP_HEALTH_MAX - used,
					 "; node %u: no reliable reply at %s", status->peer[i].node,
					 address_print(failed, address));
	}
	for (unsigned int i = 0; i < status->peers && used < GROUP_HEALTH_MAX; i++) {
		const char *setting = mismatched_setting(status, &status->peer[i]);

		if (setting)
			used += snprintf(text + used, GROUP_HEALTH_MAX - used,
					 "; node %u: its %s setting differs", status->peer[i].node,
					 setting);
	}
	used += append_bad_link(text, used, status, status->node, status->bad_link);
	for (unsigned int i = 0; i < status->peers; i++)
		used += append_bad_link(text, used, status, status->peer[i].node,
					status->peer[i].bad_link);
	return text;
}
