// SPDX-License-Identifier: GPL-2.0
/*
 * Clients: exactly once, for who may come through any node (rule 8).
 *
 * A client that was unused for the longest goes when there is no room for one more.
 * A retry of it must not be taken for a new client's proposal; so who has gone leaves a
 * mark, until PAXOS_EVICTED_MAX others have gone after it.  Marks are so long that
 * hardly ever a new client has that of another: in 5 of 10^9 cases, after any number of
 * clients.
 *
 * By rules of version 1 who has gone is in a Bloom filter, for ever: it fills up, and
 * takes more and more new clients for those that have gone.
 */
#include "table.h"

#define MARK_BITS	(8 * PAXOS_EVICTED_BYTES)

static struct paxos_client *find_client(const struct paxos_table *t, u64 client)
{
	unsigned int i;

	for (i = 0; i < t->clients; i++)
		if (t->client[i].client == client)
			return (struct paxos_client *)&t->client[i];
	return NULL;
}

/* Bits that stand for @client, well mixed; no two clients have all the same. */
static u64 mixed(u64 client)
{
	u64 z = client + 0x9e3779b97f4a7c15ull;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9ull;
	z = (z ^ z >> 27) * 0x94d049bb133111ebull;
	return z ^ z >> 31;
}

/* ---- version 1: three bits of a filter ---- */

static u32 filter_bit(u64 client, unsigned int which)
{
	return mixed(client) >> (16 * which) & (PAXOS_FILTER_BITS - 1);
}

static bool in_filter(const struct paxos_table *t, u64 client)
{
	unsigned int i;
	u32 bit;

	for (i = 0; i < 3; i++) {
		bit = filter_bit(client, i);
		if (!(t->filter[bit / 64] >> (bit % 64) & 1))
			return false;
	}
	return true;
}

static void add_to_filter(struct paxos_table *t, u64 client)
{
	unsigned int i;
	u32 bit;

	for (i = 0; i < 3; i++) {
		bit = filter_bit(client, i);
		t->filter[bit / 64] |= 1ull << (bit % 64);
	}
}

/* ---- from version 2 on: marks of the newest that have gone ---- */

static u64 mark_of(u64 client)
{
	return mixed(client) >> (64 - MARK_BITS);
}

static bool is_marked(const struct paxos_table *t, u64 client)
{
	u32 marks = port_min(t->evictions, (u64)PAXOS_EVICTED_MAX), i;
	u64 mark = mark_of(client);

	for (i = 0; i < marks; i++)
		if (t->evicted[i] == mark)
			return true;
	return false;
}

/*
 * The filter cannot tell whom it holds, and may take anybody for one of them: so who has
 * gone before is forgotten with it, and new clients are well at once.
 */
void paxos_clients_raise(struct paxos_table *t)
{
	memset(t->filter, 0, sizeof(t->filter));
}

static bool was_evicted(const struct paxos_table *t, u64 client)
{
	return t->log_format < 2 ? in_filter(t, client) : is_marked(t, client);
}

/* Room for one more client: the one that was unused for the longest goes. */
static struct paxos_client *evict(struct paxos_table *t)
{
	struct paxos_client *oldest = &t->client[0];
	unsigned int i;

	for (i = 1; i < t->clients; i++)
		if (t->client[i].used < oldest->used)
			oldest = &t->client[i];
	if (t->log_format < 2)
		add_to_filter(t, oldest->client);
	else
		t->evicted[t->evictions++ % PAXOS_EVICTED_MAX] = mark_of(oldest->client);
	return oldest;
}

/* Was it delivered, or can it never be?  @first: in which slot; 0: not known any more. */
bool paxos_client_delivered(const struct paxos_table *t, const struct paxos_proposal_id *id,
			    u64 *first)
{
	const struct paxos_client *c = find_client(t, id->incarnation);

	if (!c)
		return was_evicted(t, id->incarnation);
	if (id->sequence > c->newest)
		return false;
	if (id->sequence + PAXOS_CLIENT_WINDOW <= c->newest)
		return true;
	*first = c->slot[id->sequence % PAXOS_CLIENT_WINDOW];
	return *first != 0;
}

/* It is delivered in @t->slot. */
void paxos_client_deliver(struct paxos_table *t, const struct paxos_proposal_id *id)
{
	struct paxos_client *c = find_client(t, id->incarnation);

	if (!c) {
		c = t->clients < PAXOS_CLIENTS_MAX ? &t->client[t->clients++] : evict(t);
		*c = (struct paxos_client) { .client = id->incarnation };
	}
	if (id->sequence > c->newest + PAXOS_CLIENT_WINDOW)
		c->newest = id->sequence - PAXOS_CLIENT_WINDOW;
	while (c->newest < id->sequence)
		c->slot[++c->newest % PAXOS_CLIENT_WINDOW] = 0;
	c->slot[id->sequence % PAXOS_CLIENT_WINDOW] = t->slot;
	c->used = t->slot;
}

/*
 * ---- delayed proposals ----
 *
 * A copy of a proposal can wait indefinitely: on a partitioned node, in the network, or in the
 * queue of a leader that is catching up.  Meanwhile another copy may be delivered, and the table
 * may forget the client.  Each proposal therefore carries the epoch of the table in which its
 * origin found it undelivered, and gets no slot once a later delivery could have been forgotten.
 */
#define EPOCH_FILTER	1u	/* log format 1, which does not count evictions */
#define EPOCH_MARKS	2u	/* later formats: plus the number of evictions */

/* Never 0, which is what version 0.1.0 sends in its place. */
u64 paxos_clients_epoch(const struct paxos_table *t)
{
	return t->log_format < 2 ? EPOCH_FILTER : EPOCH_MARKS + t->evictions;
}

/* The epoch for a proposal that has to wait.  One that is already delivered gets the oldest. */
u64 paxos_clients_stamp(const struct paxos_table *t, u64 client, u64 sequence)
{
	struct paxos_proposal_id id = { .incarnation = client, .sequence = sequence };
	u64 first;

	if (client && paxos_client_delivered(t, &id, &first))
		return EPOCH_FILTER;
	return paxos_clients_epoch(t);
}

/* Could a delivery since @epoch be forgotten by the end of the window that follows @t? */
bool paxos_clients_expired(const struct paxos_table *t, u64 epoch)
{
	if (t->log_format < 2 || t->clients < PAXOS_CLIENTS_MAX)
		return false;
	return epoch == EPOCH_FILTER ||
	       paxos_clients_epoch(t) + PAXOS_WINDOW >= epoch + PAXOS_EVICTED_MAX;
}

/* May a client's proposal from @epoch be given a slot in the window that follows @t? */
bool paxos_clients_admit(const struct paxos_table *t, const struct paxos_proposal_id *id,
			 u64 epoch)
{
	u64 first;

	/* An open slot may raise the format, which clears the filter. */
	if (t->log_format < 2)
		return !paxos_client_delivered(t, id, &first);
	return !paxos_clients_expired(t, epoch);
}

/* ---- can a table be so? ---- */

static bool client_valid(const struct paxos_table *t, const struct paxos_client *client)
{
	unsigned int i;

	for (i = 0; i < PAXOS_CLIENT_WINDOW; i++)
		if (client->slot[i] > client->used)
			return false;
	return client->client && client->used && client->used <= t->slot && client->newest &&
	       client->newest <= PAXOS_SLOT_LIMIT &&
	       client->slot[client->newest % PAXOS_CLIENT_WINDOW];
}

/* Each is there once; and no slot is of two of them, so that the oldest is one. */
bool paxos_clients_valid(const struct paxos_table *t)
{
	unsigned int i, k;

	for (i = 0; i < t->clients; i++) {
		if (!client_valid(t, &t->client[i]))
			return false;
		for (k = 0; k < i; k++)
			if (t->client[k].client == t->client[i].client ||
			    t->client[k].used == t->client[i].used)
				return false;
	}
	if (t->clients == PAXOS_CLIENTS_MAX)
		return t->evictions <= t->slot;
	/* Nobody goes before there is no room. */
	for (i = 0; i < PAXOS_FILTER_BITS / 64; i++)
		if (t->filter[i])
			return false;
	return !t->evictions;
}
