// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Claims, the applications' reports, and automatic trimming, as in kmod/engine/reports.c and
 * retain.c.  Unlike in the kernel, a node knows its peers' claims and reports at once.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "group.h"

#define APPLICATION	"libpaxos"
#define TRIM_FRACTION	8	/* of the slots: the least that is worth a trim */

static int find_claim(const struct node *node, const char *name)
{
	for (unsigned int i = 0; i < node->claims; i++)
		if (!strcmp(node->claim[i].name, name))
			return i;
	return -1;
}

int node_claim(struct node *node, const char *name, uint64_t slot)
{
	int i = find_claim(node, name);

	if (i < 0 && node->claims == PAXOS_CLAIMS_MAX)
		return ENOSPC;
	if (i < 0) {
		i = node->claims++;
		node->claim[i] = strcmp(name, APPLICATION) ? (struct ipc_claim){ 0 } : node->report;
		snprintf(node->claim[i].name, sizeof(node->claim[i].name), "%s", name);
	}
	node->claim[i].slot = slot;
	return 0;
}

void node_report(struct node *node, const struct ipc_report *report)
{
	int i = find_claim(node, APPLICATION);

	node->report = (struct ipc_claim){ .name = APPLICATION, .reported = report };
	if (report)
		node->report.report = *report;
	node->reported_us = time_us;
	if (i >= 0) {
		node->claim[i].reported = report;
		node->claim[i].report = node->report.report;
	}
}

/* Lists at most @limit claims, the application's first.  Returns 1 if a report follows them. */
static unsigned int list_claims(const struct node *node, struct ipc_claim *list,
				unsigned int limit, unsigned int *count)
{
	int own = find_claim(node, APPLICATION);
	bool unclaimed = own < 0 && node->report.reported;

	*count = 0;
	if (own >= 0)
		list[(*count)++] = node->claim[own];
	for (int i = 0; i < (int)node->claims && *count + unclaimed < limit; i++)
		if (i != own)
			list[(*count)++] = node->claim[i];
	if (unclaimed)
		list[*count] = node->report;
	if (node->report.reported) {
		struct ipc_claim *program = &list[unclaimed ? *count : 0];

		program->reported_ms = (time_us - node->reported_us) / MS;
		program->running_known = true;
		program->running = node->listener;
	}
	return unclaimed;
}

/* The slots that the peers' applications have saved.  None if the node has an application. */
static unsigned int list_saved(const struct node *node, uint64_t saved[NODES_MAX])
{
	unsigned int count = 0;

	if (find_claim(node, APPLICATION) >= 0)
		return 0;
	for (const struct node *peer = group.node; is_node(peer); peer++) {
		int i = find_claim(peer, APPLICATION);
		uint64_t slot = i < 0 ? 0 : peer->claim[i].slot;

		/* A claim that the log does not continue stands for no state. */
		if (i >= 0)
			saved[count++] = slot >= peer->trim && slot <= peer->delivered ? slot : 0;
	}
	return count;
}

/* The lowest saved slot from @least on, or else the highest.  UINT64_MAX: there is no server. */
static uint64_t saved_from(const struct node *node, uint64_t least)
{
	uint64_t saved[NODES_MAX], lowest = UINT64_MAX, highest = 0;
	unsigned int count = list_saved(node, saved);

	for (unsigned int i = 0; i < count; i++) {
		highest = larger(highest, saved[i]);
		if (saved[i] >= least)
			lowest = smaller(lowest, saved[i]);
	}
	return count ? smaller(lowest, highest) : UINT64_MAX;
}

static uint64_t least_useful_trim(const struct node *node)
{
	return node->trim + (node->delivered - node->trim) / TRIM_FRACTION;
}

static uint64_t older_half(const struct node *node)
{
	return node->trim + (node->delivered - node->trim + 1) / 2;
}

static bool uses(const struct node *node, unsigned int quarters)
{
	return group.log[node->delivered].end - group.log[node->trim].end >=
	       group.capacity / 4 * quarters;
}

/* A node without an application follows its slowest peer for as long as it has the space. */
void node_trim_automatically(struct node *node)
{
	uint64_t least = uses(node, 3) ? least_useful_trim(node) + 1 : 0;
	uint64_t limit = saved_from(node, node->snapshot ? UINT64_MAX : least);
	bool has_servers = limit != UINT64_MAX;

	for (unsigned int i = 0; i < node->claims; i++)
		limit = smaller(limit, node->claim[i].slot);
	if ((group.retain || (has_servers && node->never_leads)) && node->snapshot &&
	    node->snapshot <= limit)
		node_trim(node, node->snapshot);
	else if (group.retain && node->durable > node->trim + 2 * group.retain)
		node_trim(node, smaller(limit, node->durable - group.retain));
	else if (has_servers && uses(node, 3) && limit >= least_useful_trim(node))
		node_trim(node, smaller(smaller(limit, older_half(node)), node->durable));
}

void claims_status(const struct node *node, struct ipc_status *status)
{
	status->unclaimed = list_claims(node, status->claim, PAXOS_CLAIMS_MAX + 1, &status->claims);
	if (node->remembers_claim && !status->unclaimed && find_claim(node, APPLICATION) < 0) {
		status->claim[status->claims] = (struct ipc_claim){ .name = APPLICATION };
		status->unclaimed = 1;
	}
}

void claims_peer_status(const struct node *peer, struct ipc_peer *status)
{
	status->reports = true;
	status->trim = peer->trim;
	if (uses(peer, 2) && saved_from(peer, UINT64_MAX) <= least_useful_trim(peer))
		status->wanted = older_half(peer);
	status->unclaimed = list_claims(peer, status->claim, PAXOS_PEER_CLAIMS_MAX,
					&status->claims);
}
