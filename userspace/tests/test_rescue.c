// SPDX-License-Identifier: GPL-2.0
/* Exactly-once delivery for the proposers that a merged log's table does not know. */
#include "recover/rescue.h"
#include "tap.h"

#define STRANGER 9	/* a node that was admitted in the missing slot */

static struct paxos_table table;

/* The log has just had a missing slot. */
static struct rescue *begin(unsigned int log_format)
{
	const struct paxos_config config = { .members = 1, .member[0] = { .node = 1 } };
	struct rescue *rescue = rescue_new(1ull << 40);

	paxos_table_first(&table, &config);
	paxos_table_skip(&table, 1, log_format);
	rescue_skip(rescue);
	return rescue;
}

static bool delivers(struct rescue *rescue, struct paxos_proposal_id id)
{
	const uint64_t value[] = { id.incarnation, id.sequence };
	struct paxos_entry entry = {
		.type = PAXOS_ENTRY_VALUE, .id = id,
		.value = { .data = (const u8 *)value, .length = sizeof(value) },
	};
	u64 first;

	return rescue_entry(rescue, &table, &entry) &&
	       paxos_table_apply(&table, &entry, &first) == PAXOS_ENTRY_VALUE;
}

static struct paxos_proposal_id by_client(uint64_t client, uint64_t sequence)
{
	return (struct paxos_proposal_id) {
		.origin = 1, .client = true, .incarnation = client, .sequence = sequence,
	};
}

static struct paxos_proposal_id by_stranger(uint64_t sequence)
{
	return (struct paxos_proposal_id) {
		.origin = STRANGER, .incarnation = 1, .nonce = 1, .sequence = sequence,
	};
}

static void test_evicted_client(void)
{
	struct rescue *rescue = begin(PAXOS_LOG_FORMAT);

	for (uint64_t client = 1; client <= PAXOS_CLIENTS_MAX + 1; client++)
		delivers(rescue, by_client(client, 1));
	tap_ok(!paxos_client_newest(&table, 1) && delivers(rescue, by_client(1, 2)),
	       "the next value of a client that the merged log has evicted is delivered");
	tap_ok(!delivers(rescue, by_client(1, 2)), "its retry is not");
	rescue_free(rescue);
}

/* Is a value delivered that a whole window of the older formats has overtaken? */
static bool delivers_late_value(unsigned int log_format)
{
	struct rescue *rescue = begin(log_format);
	bool delivered;

	delivers(rescue, by_stranger(PAXOS_DEDUP_WINDOW + 2));
	delivered = delivers(rescue, by_stranger(1));
	rescue_free(rescue);
	return delivered;
}

int main(void)
{
	test_evicted_client();
	tap_ok(delivers_late_value(PAXOS_LOG_FORMAT_CHECKED) &&
	       !delivers_late_value(PAXOS_LOG_FORMAT_CHECKED - 1),
	       "an unknown node has the deduplication window of the log's format");
	return tap_done();
}
