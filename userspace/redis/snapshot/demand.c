// SPDX-License-Identifier: GPL-2.0
/*
 * A peer's transfer costs this server a fork, a checksum of the file, and the sending.  A transfer
 * is never slowed, because it must outrun the clients' writes, but the peer's next one waits.
 * Each peer has its own budget, so that a restart loop delays no other host's recovery.
 */
#include <stdlib.h>
#include <string.h>

#include "../../lib/clock.h"
#include "../../lib/snapshot/space.h"
#include "../server/call.h"
#include "demand.h"

#define FORK_FIELD "latest_fork_usec:"

static struct account {
	uint16_t node;
	bool admitted;		/* its snapshot is being prepared, which must not make it wait */
	struct budget budget;
} accounts[PAXOS_NODES_MAX], *payer = accounts;

/* SYNC does not name its node. */
static struct {
	struct budget budget;
	uint64_t began_us;	/* of the last one, until its fork has been charged */
} syncs;

static struct account *account_of(uint16_t node)
{
	struct account *least = accounts;

	for (struct account *account = accounts; account < accounts + PAXOS_NODES_MAX; account++) {
		if (account->node == node)
			return account;
		if (account->budget.repaid_us < least->budget.repaid_us)
			least = account;
	}
	*least = (struct account){ .node = node };
	return least;
}

bool demand_admits(uint16_t node, const struct transfer_message *request)
{
	struct account *account = account_of(node);

	/* During a transfer, a receiver asks without a slot. */
	if (request->type == TRANSFER_ASK && request->slot) {
		account->admitted |= !budget_is_spent(&account->budget, now_us());
		if (!account->admitted)
			return false;
	} else {
		account->admitted = false;
	}
	payer = account;
	return true;
}

void demand_charge(uint64_t began_us)
{
	uint64_t now = now_us();

	budget_spend(&payer->budget, now - began_us, now);
}

void demand_reset(void)
{
	for (struct account *account = accounts; account < accounts + PAXOS_NODES_MAX; account++)
		account->admitted = false;
}

static uint64_t last_fork_us(void)
{
	struct redis_reply *reply = call_plain(call_ctx, "INFO", "Ec", "stats");
	const char *field = reply_contains(reply, FORK_FIELD);
	uint64_t duration_us = field ? strtoull(field + strlen(FORK_FIELD), NULL, 10) : 0;

	call_free(reply);
	return duration_us;
}

bool demand_admits_sync(void)
{
	if (syncs.began_us) {
		uint64_t duration_us = last_fork_us();

		budget_spend(&syncs.budget, duration_us, syncs.began_us + duration_us);
	}
	syncs.began_us = budget_is_spent(&syncs.budget, now_us()) ? 0 : now_us();
	return syncs.began_us;
}
