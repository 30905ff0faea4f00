// SPDX-License-Identifier: GPL-2.0
/*
 * Safety.  A reference table follows the log as soon as any node delivers a slot, and is kept for
 * every slot.  The promises are no overlap, rising tokens, FIFO order and equal tables.  The lemmas
 * are the steps of the argument in kmod/lock/README.md: a bug breaks one of them long before a
 * schedule turns it into an overlap.
 */
#include <limits.h>

#include "locks.h"

struct reference_row {
	struct lock_request request;
	u64 challenged_us;		/* when its challenge was first delivered */
};

struct reference {
	u32 count;
	struct reference_row row[LOCK_REQUESTS];
};

static struct {
	struct reference *table;	/* by slot */
	u64 table_room;
	u64 slot;			/* of the newest table */
	u64 checkpoint_base;		/* the highest in the log */
	u64 token[CHAR_MAX];		/* the last that was granted, by name */
} past;

/* Returns @array with room for element @index.  New elements are zero. */
static void *grow(void *array, u64 *room, u64 index, size_t size)
{
	u64 before = *room;

	if (index < before)
		return array;
	*room = 2 * index + 64;
	array = realloc(array, *room * size);
	if (!array)
		abort();
	memset((char *)array + before * size, 0, (*room - before) * size);
	return array;
}

static struct reference *table_at(u64 slot)
{
	past.table = grow(past.table, &past.table_room, slot, sizeof(*past.table));
	return &past.table[slot];
}

static bool same_id(const struct lock_request *a, const struct lock_request *b)
{
	return a->owner == b->owner && a->serial == b->serial;
}

static struct reference_row *find(struct reference *table, const struct lock_request *request)
{
	u32 i;

	for (i = 0; i < table->count; i++)
		if (same_id(&table->row[i].request, request))
			return &table->row[i];
	return NULL;
}

static const struct lock_request *first_of(const struct reference *table, const char *name)
{
	u32 i;

	for (i = 0; i < table->count; i++)
		if (!strcmp(table->row[i].request.name, name))
			return &table->row[i].request;
	return NULL;
}

/* ---- the reference table ---- */

static void remove_row(struct sim *sim, struct reference *table, struct reference_row *row)
{
	const struct holder *holder = holder_running(sim, row->request.name, NULL);

	if (sim->config.lemmas && holder && same_id(&holder->claim.request, &row->request))
		sim_fail(sim, "lemma: slot %llu removes a request whose processes run on n%u",
			 (ull)past.slot, row->request.node);
	for (table->count--; row < table->row + table->count; row++)
		row[0] = row[1];
}

static void execute(struct sim *sim, enum lock_op op, const struct lock_request *request)
{
	struct reference *table = table_at(past.slot);
	struct reference_row *row = find(table, request);
	u64 challenge = row ? row->request.challenge : 0;

	trace(sim, "slot %llu: lock entry %u for request %llu of n%u, lock %s", (ull)past.slot, op,
	      (ull)request->serial, request->node, request->name);
	if (op == LOCK_ACQUIRE && !row && table->count < LOCK_REQUESTS) {
		row = &table->row[table->count++];
		row->request = *request;
		row->request.token = past.slot;
		row->request.challenge = 0;
	} else if (op == LOCK_RELEASE && row) {
		remove_row(sim, table, row);
	} else if (op == LOCK_CHALLENGE && row && !challenge) {
		row->request.challenge = past.slot;
		row->challenged_us = sim->now_us;
		lock_counts[COUNT_CHALLENGES]++;
	} else if (op == LOCK_REFUTE && challenge) {
		row->request.challenge = 0;
		lock_counts[COUNT_REFUTATIONS]++;
	} else if (op == LOCK_EVICT && challenge && challenge == request->challenge) {
		remove_row(sim, table, row);
		lock_counts[COUNT_EVICTIONS]++;
	}
}

/* Call after every event. */
void check_log(struct sim *sim)
{
	struct lock_request request;
	struct lock_entry header;
	struct reference *table;
	const u8 *entry;
	u32 length;

	while (past.slot < sim->model.top) {
		table = table_at(++past.slot);
		table[0] = table[-1];
		entry = drivers_entry(sim, past.slot, &length);
		if (!length)
			continue;
		if (lock_entry_parse(entry, length, &header.base) < 0)
			sim_fail(sim, "tables: slot %llu holds an invalid entry", (ull)past.slot);
		header = lock_entry_get(entry);
		if (past.slot == 1)
			sim_fail(sim, "tables: slot 1 holds a lock entry");
		if (header.op == LOCK_CHECKPOINT) {
			past.checkpoint_base = port_max(past.checkpoint_base, header.base);
		} else {
			lock_request_get(entry, 0, &request);
			execute(sim, header.op, &request);
		}
	}
}

/* A mask of the nodes that have requests in the newest table. */
u32 check_nodes_with_rows(void)
{
	const struct reference *table = table_at(past.slot);
	u32 nodes = 0, i;

	for (i = 0; i < table->count; i++)
		nodes |= id_bit(table->row[i].request.node);
	return nodes;
}

/* ---- the promises ---- */

void check_exclusion(const struct holder *holder)
{
	const struct lock_request *request = &holder->claim.request;
	const struct holder *other = holder_running(holder->host->sim, request->name, holder);

	if (other && holder_runs(holder))
		sim_fail(holder->host->sim, "overlap: n%u and n%u both run under lock %s",
			 request->node, other->claim.request.node, request->name);
}

void check_grant(const struct holder *holder)
{
	const struct lock_request *request = &holder->claim.request, *first;
	struct sim *sim = holder->host->sim;
	u8 name = request->name[0];

	first = first_of(table_at(holder->host->machine.slot), request->name);
	if (!first || !same_id(first, request))
		sim_fail(sim, "FIFO: n%u is granted lock %s, but is not first in its queue",
			 request->node, request->name);
	if (request->token <= past.token[name] || request->token != first->token)
		sim_fail(sim, "tokens: n%u is granted lock %s with token %llu after token %llu",
			 request->node, request->name, (ull)request->token, (ull)past.token[name]);
	past.token[name] = request->token;
}

static bool same_request(const struct lock_request *a, const struct lock_request *b)
{
	return same_id(a, b) && a->token == b->token && a->challenge == b->challenge &&
	       a->term_ms == b->term_ms && a->node == b->node && !strcmp(a->name, b->name);
}

void check_table(const struct host *host)
{
	const struct lock_machine *m = &host->machine;
	const struct reference *table = table_at(m->slot);
	bool equal = m->count == table->count;
	u32 i;

	if (m->halted && m->halted != PAXOS_LOCK_STOPPED)
		sim_fail(host->sim, "tables: n%u halts with health %u", m->node, m->halted);
	for (i = 0; equal && i < m->count; i++)
		equal = same_request(&m->row[i].request, &table->row[i].request);
	if (!equal)
		sim_fail(host->sim, "tables: n%u has a wrong table at slot %llu", m->node,
			 (ull)m->slot);
}

/* ---- the lemmas ---- */

/* A lease must not count from a time after a challenge that still stands was delivered. */
void check_lease(const struct holder *holder)
{
	const struct lock_claim *claim = &holder->claim;
	const struct reference_row *row = find(table_at(past.slot), &claim->request);
	struct sim *sim = holder->host->sim;

	if (!sim->config.lemmas)
		return;
	if (!row || row->request.token != claim->request.token)
		sim_fail(sim, "lemma: n%u has a lease on a request that was removed",
			 claim->request.node);
	if (row->request.challenge &&
	    claim->deadline - claim->lease_ms > host_clock_ms(holder->host, row->challenged_us))
		sim_fail(sim, "lemma: a lease of n%u begins after the challenge in slot %llu",
			 claim->request.node, (ull)row->request.challenge);
}

/* By the time an eviction is proposed, the term must have passed even on the slowest clock. */
static void check_eviction(const struct host *host, const struct lock_request *request)
{
	const struct reference_row *row = find(table_at(request->challenge), request);
	u64 waited_us = row ? host->sim->now_us - row->challenged_us : 0;

	if (waited_us * (1000 - DRIFT_PERMILLE) < request->term_ms * SECOND_US)
		sim_fail(host->sim, "lemma: n%u evicts a request with a term of %u ms after %llu ms",
			 host->node->id, request->term_ms, (ull)waited_us / 1000);
}

void check_trim(struct driver *driver, u64 slot, bool skip)
{
	struct sim *sim = driver->node->sim;

	if (!skip && sim->config.lemmas && slot > port_max(past.checkpoint_base, 1ull))
		sim_fail(sim, "lemma: n%u trims slot %llu, which no checkpoint covers",
			 driver->node->id, (ull)slot);
}

void check_command(const struct host *host, const u8 *entry)
{
	struct lock_request request;

	lock_request_get(entry, 0, &request);
	if (lock_entry_get(entry).op == LOCK_EVICT && host->sim->config.lemmas)
		check_eviction(host, &request);
}

void check_exit(void)
{
	free(past.table);
	memset(&past, 0, sizeof(past));
}
