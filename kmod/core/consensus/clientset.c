// SPDX-License-Identifier: GPL-2.0
/*
 * The outstanding proposals that have a client id.  Unlike a node's own sequence numbers, their
 * ids cannot index an array, so they are found through hash chains.  Several proposals have the
 * same id if a client repeats its request while the first one is waiting.
 *
 * This file decides which elements of a struct paxos_clientset are in use.  Only pending.c calls
 * it, and owns the contents of the elements.
 */
#include "../format/chains.h"
#include "../state/state.h"

static u16 *chain_of(struct paxos_clientset *set, u64 client, u64 sequence)
{
	return paxos_chain(set->head, client * PAXOS_GOLDEN_RATIO + sequence);
}

static bool is_used(const struct paxos_clientset *set, u32 i)
{
	return set->used[i / 64] >> (i % 64) & 1;
}

/*
 * Take the first free element for the proposal @sequence of @client.  The caller must store that
 * id in it.  Returns NULL if the first @limit elements are in use.
 */
struct paxos_outstanding *paxos_clientset_take(struct paxos_replica *r, u32 limit, u64 client,
					       u64 sequence)
{
	struct paxos_clientset *set = &r->pending.clients;
	u32 word = 0, i;

	while (!~set->used[word])
		if (++word == ARRAY_SIZE(set->used))
			return NULL;
	i = 64 * word + __builtin_ctzll(~set->used[word]);
	if (i >= limit)
		return NULL;
	set->used[word] |= 1ull << (i % 64);
	set->end = port_max(set->end, i + 1);
	paxos_chain_add(chain_of(set, client, sequence), set->next, i);
	return &r->pending.clients.element[i];
}

/* The next element with @id after @previous, which is in use or NULL.  Returns NULL at the end. */
struct paxos_outstanding *paxos_clientset_find(struct paxos_replica *r,
					       const struct paxos_proposal_id *id,
					       const struct paxos_outstanding *previous)
{
	struct paxos_outstanding *element = r->pending.clients.element;
	struct paxos_clientset *set = &r->pending.clients;
	u32 link = previous ? set->next[previous - element] :
			      *chain_of(set, id->incarnation, id->sequence);

	for (; link; link = set->next[link - 1])
		if (paxos_id_equal(&element[link - 1].entry.id, id))
			return &element[link - 1];
	return NULL;
}

/* Free the element @o, which must still have its id. */
void paxos_clientset_release(struct paxos_replica *r, const struct paxos_outstanding *o)
{
	const struct paxos_proposal_id *id = &o->entry.id;
	struct paxos_clientset *set = &r->pending.clients;
	u32 i = o - r->pending.clients.element;

	paxos_chain_remove(chain_of(set, id->incarnation, id->sequence), set->next, i);
	set->used[i / 64] &= ~(1ull << (i % 64));
	while (set->end && !is_used(set, set->end - 1))
		set->end--;
}
