// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Claims, the applications' reports, and the input of the module's rules for automatic trimming.
 * Unlike in the kernel, a node knows its peers' claims and reports at once.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <paxos/application.h>

#include "group.h"

#define APPLICATION	"libpaxos"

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

static void add_peer(const struct node *node, const struct node *peer,
		     struct paxos_trimming_input *in)
{
	int claim = find_claim(peer, APPLICATION);
	uint64_t slot = claim < 0 ? 0 : peer->claim[claim].slot;
	unsigned int i = in->peers++;

	in->peer[i] = (struct paxos_trimming_peer) {
		.member = true, .voter = true, .heard = true, .never_leads = peer->never_leads,
		.can_vote = node_reaches(node, peer) && !peer->snapshot, .durable = peer->durable,
	};
	if (node_reaches(node, peer))
		in->others_commit = larger(in->others_commit, peer->delivered);
	if (in->saved.own)
		return;
	if (claim < 0) {
		in->saved.blank |= 1u << i;
		return;
	}
	if (!paxos_claim_has_state(APPLICATION, slot, peer->trim) || slot > peer->delivered)
		slot = 0;
	in->saved.serving |= 1u << i;
	in->saved.slot[in->saved.servers++] = slot;
}

/* The lowest trim point that frees @bytes. */
static uint64_t trim_point(const struct node *node, uint64_t bytes)
{
	uint64_t low = node->trim, high = node->delivered, end = group.log[low].end + bytes;

	while (low < high) {
		uint64_t middle = (low + high) / 2;

		if (group.log[middle].end < end)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static void count_values(const struct node *node, struct paxos_trimming_input *in)
{
	in->oldest_value = node->delivered + 1;
	for (uint64_t slot = node->delivered; slot > node->trim && in->values < in->retain;
	     slot--) {
		if (!group.log[slot].value)
			continue;
		in->last_value = in->last_value ?: slot;
		in->oldest_value = slot;
		in->values++;
	}
}

static void look(const struct node *node, struct paxos_trimming_input *in)
{
	uint64_t used = group.log[node->delivered].end - group.log[node->trim].end;

	*in = (struct paxos_trimming_input) {
		.retain = group.retain, .keep_copy = true, .never_leads = node->never_leads,
		.election_ms = PAXOS_ELECTION_DEFAULT_MS,
		.state = node->snapshot ? PAXOS_STATE_SNAPSHOT_NEEDED : PAXOS_STATE_OK,
		.voters = group.nodes, .voter = true,
		.trim = node->trim, .commit = node->delivered, .durable = node->durable,
		.delivered = node->delivered, .snapshot = node->snapshot,
		.capacity = group.capacity, .used = used, .value_bytes = used,
		.fullness = used * 1000 / group.capacity, .trim_due = used * 3 / 2 > group.capacity,
		.claim = PAXOS_UNBOUNDED, .saved.own = find_claim(node, APPLICATION) >= 0,
	};
	in->least = trim_point(node, paxos_trimming_least_bytes(in));
	in->ample = trim_point(node, paxos_trimming_ample_bytes(in));
	count_values(node, in);
	for (unsigned int i = 0; i < node->claims; i++)
		in->claim = smaller(in->claim, node->claim[i].slot);
	for (const struct node *peer = group.node; is_node(peer); peer++)
		if (peer != node)
			add_peer(node, peer, in);
}

/* Each step takes effect at once, except that a trim stops at the durable slots. */
void node_trim_automatically(struct node *node)
{
	const struct paxos_trimming_step *step = &node->trimming.step;

	look(node, &node->trimming.in);
	paxos_trimming_look(&node->trimming);
	if (!paxos_trimming_next(&node->trimming, time_us))
		return;
	node_trim(node, step->skip ? step->through : smaller(step->through, node->durable));
	paxos_trimming_end(&node->trimming, PAXOS_TRIMMING_DONE, time_us);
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
	status->wanted = paxos_trimming_wanted(&peer->trimming.in);
	status->unclaimed = list_claims(peer, status->claim, PAXOS_PEER_CLAIMS_MAX,
					&status->claims);
}
