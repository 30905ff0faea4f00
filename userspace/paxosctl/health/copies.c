// SPDX-License-Identifier: GPL-2.0
/*
 * What the status says about the second copy, which a tie-breaker keeps while servers are missing.
 * A tie-breaker's module reports when such slots pile up.  Its peers infer that from their status.
 */
#include "../application/application.h"
#include "../cli/output.h"
#include "../group/profile.h"
#include "../../lib/journal.h"
#include "copies.h"

#define WARN_PERCENT 25

static bool has_application_claim(const struct ipc_claim *claim, unsigned int claims)
{
	for (unsigned int i = 0; i < claims; i++)
		if (paxos_is_application(claim[i].name))
			return true;
	return false;
}

static bool is_server(const struct ipc_status *status, const struct ipc_peer *peer)
{
	if (!has_application(status) || (peer && !peer->reports))
		return !(peer ? peer->never_lead : status->never_lead);
	return peer ? has_application_claim(peer->claim, peer->claims) :
		      has_application_claim(status->claim, status->claims);
}

enum shortage {
	SERVERS_SUFFICE,
	SERVER_ABSENT,		/* and the others are too few for the copies that a slot needs */
	SERVER_ALONE,
};

static enum shortage find_shortage(const struct ipc_status *status)
{
	unsigned int present = status->voter && is_server(status, NULL), absent = 0;

	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++) {
		if (!at->voter || !is_server(status, at))
			continue;
		present += at->can_vote || at->full;
		absent += !at->can_vote && !at->full;
	}
	if (log_is_reserved(status))
		return SERVERS_SUFFICE;
	if (absent)
		return 2 * present < status->voters ? SERVER_ABSENT : SERVERS_SUFFICE;
	/* Among three or more voters of a raw log, leader = never may only fix the leader. */
	return present == 1 && (has_application(status) || status->voters == 2) ? SERVER_ALONE :
										  SERVERS_SUFFICE;
}

struct keeper copies_keeper(const struct ipc_status *status)
{
	bool lacks = find_shortage(status) != SERVERS_SUFFICE;

	if (status->reason_code == PAXOS_REASON_JOURNAL_SECOND_COPY ||
	    (lacks && status->keep_copy && status->voter && !is_server(status, NULL)))
		return (struct keeper) {
			status->node, true, journal_percent_of_size(status), journal_full(status),
		};
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++) {
		const struct paxos_profile *profile = profile_of(status->profile, at->node);

		if (lacks && at->voter && !is_server(status, at) && at->told_used && profile &&
		    profile->flags & PAXOS_PROFILE_KEEP_COPY)
			return (struct keeper) { at->node, false, at->used / 10, at->full };
	}
	return (struct keeper) { 0 };
}

static void say_ways_on(json_t *list, const struct ipc_status *status, const struct keeper *keeper)
{
	say(list, "the journal of node %u keeps the values that too few servers have, and %s: %s",
	    keeper->node, keeper->full ? "is full" : "commits stop when it is full",
	    find_shortage(status) == SERVER_ABSENT ? "bring back or replace the missing server" :
	    has_application(status) ? "run the application on another host" :
				      "add a server, or let that node lead");
	say(list, "%s, enlarge the journal of node %u: see journal-second-copy in troubleshooting.md",
	    keeper->full ? "before you change the members" : "to gain time", keeper->node);
	say(list, "only to accept that values are lost with the running servers, set single-copy = allow on node %u and reload it%s",
	    keeper->node, has_application(status) || status->retain ? "" : "; then trim the log");
}

bool copies_advise(json_t *list, const struct ipc_status *status)
{
	const struct keeper keeper = copies_keeper(status);

	if (keeper.full || keeper.percent >= WARN_PERCENT ||
	    status->reason_code == PAXOS_REASON_JOURNAL_SECOND_COPY) {
		say_ways_on(list, status, &keeper);
		return keeper.own;
	}
	if (!status->single_copy &&
	    (find_shortage(status) != SERVER_ABSENT || is_server(status, NULL) ||
	     !journal_fills(status) || journal_full(status)))
		return false;
	say(list, "bring back or replace the missing server, and back up a running one: acknowledged values that this node trims are lost if the running servers are lost");
	return !journal_full(status);
}
