// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Limits the work that other hosts can request, so that a restart loop does not stop this one.
 *
 * Digests, saves and transfers share one budget.  A digest needs all hosts to have rested at once,
 * so it would lose every race.  While a peer waits for one, it therefore has every second turn.
 */
#include "../clock.h"
#include "machine.h"

#define FREE_COPIES 2	/* of a snapshot, which a peer may read without waiting */

void pace_charge(struct paxos *paxos, uint64_t begun_us)
{
	uint64_t now = now_us();

	budget_spend(&paxos->pace.blocked, now - begun_us, now);
}

bool pace_is_resting(const struct paxos *paxos)
{
	return budget_is_spent(&paxos->pace.blocked, now_us());
}

/* Without a quorum no client is served, and the peer may need the snapshot to form one. */
static bool snapshot_must_wait(const struct paxos *paxos, bool spent)
{
	const struct pace *pace = &paxos->pace;

	if (paxos->view.status.state == PAXOS_STATE_NO_QUORUM)
		return false;
	return spent || pace_is_resting(paxos) || (pace->digest_next && now_us() < pace->waiter_us);
}

void pace_save(struct paxos *paxos)
{
	if (!snapshot_must_wait(paxos, budget_is_spent(&paxos->pace.saving, now_us())) &&
	    save_begin_for_peer(paxos))
		paxos->pace.digest_next = true;
}

/* If the members change so often that the list is full, the newest ones share its last entry. */
static struct pace_reader *find_reader(struct pace *pace, uint64_t id, uint16_t node)
{
	struct pace_reader *reader = pace->reader;

	if (pace->sent_id != id)
		memset(pace->reader, 0, sizeof(pace->reader));
	pace->sent_id = id;
	while (reader->node && reader->node != node && reader < &pace->reader[PAXOS_NODES_MAX - 1])
		reader++;
	reader->node = node;
	return reader;
}

/* A transfer that has begun is never slowed down, because it has to outrun the log. */
static bool admit(struct paxos *paxos, uint16_t node, const struct transfer_message *request)
{
	const struct snap *snap = &paxos->store.current;
	struct pace_reader *reader = find_reader(&paxos->pace, snap->header.id, node);

	if (request->type == TRANSFER_READ)
		reader->bytes += request->end - request->offset;
	if (request->type != TRANSFER_ASK || !request->slot ||
	    reader->bytes / FREE_COPIES < snap_size(&snap->header) + snap->end.size)
		return true;
	if (snapshot_must_wait(paxos, false))
		return false;
	paxos->pace.digest_next = true;
	return true;
}

void pace_send(struct paxos *paxos, uint16_t node, const struct transfer_message *request)
{
	bool sending = paxos->recovery.running && fingerprint_allows_sending(paxos) &&
		       verify_allows_sending(paxos) && admit(paxos, node, request);
	struct sender_stock stock = {
		.first = paxos->view.status.first,
		.applied = sending ? paxos->replica.applied : 0,
	};
	uint64_t begun_us = now_us();

	/* The values of a backup may need an empty state, so peers wait for the next snapshot. */
	if (sending && paxos->save.phase == SAVE_IDLE && keeper_extensible(paxos) &&
	    !paxos->store.current.header.values)
		stock.snap = &paxos->store.current;
	sender_serve(&paxos->sender, paxos->session, &stock, node, request);
	if (stock.snap)
		pace_charge(paxos, begun_us);
}
