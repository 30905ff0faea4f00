// SPDX-License-Identifier: GPL-2.0
/*
 * The visited states, numbered in the order of their discovery.
 *
 * A state *covers* another if the two differ only in that it has more messages.  No message has
 * to arrive, so every schedule of the covered state is also a schedule of the covering one, and
 * the search can leave the covered state out.  This saves most of the work.
 */
#include "explore.h"

#define CHUNK_STATES	4096

/* States that differ only in their messages form a list, in which none covers another. */
struct stored {
	u64 summary;			/* a Bloom filter of its messages */
	u32 next;			/* in the list, plus 1 */
	struct state state;
};

static struct stored **chunk;
static u32 count;
static bool covering;			/* if not, a state covers only its equal */
static struct map list_of;		/* the first state plus 1 */

static struct stored *stored_at(u32 number)
{
	return &chunk[number / CHUNK_STATES][number % CHUNK_STATES];
}

const struct state *visited_at(u32 number)
{
	return &stored_at(number)->state;
}

u32 visited_count(void)
{
	return count;
}

u64 visited_lists(void)
{
	return list_of.used;
}

void visited_reset(bool use_covering)
{
	covering = use_covering;
	for (u32 i = 0; i * CHUNK_STATES < count; i++)
		free(chunk[i]);
	count = 0;
	map_clear(&list_of);
}

static u64 hash_without_messages(const struct state *state)
{
	const struct world *world = &state->world;
	u64 hash = hash_bytes(world->delivered, state->node, sizeof(state->node));

	hash = hash_bytes(hash, world->used, sizeof(world->used));
	return hash_bytes(hash, world->vote, world->votes * sizeof(world->vote[0])) ?: 1;
}

/* Does @more have every message of @fewer? */
static bool covers(const struct stored *more, const struct stored *fewer)
{
	const struct world *a = &more->state.world, *b = &fewer->state.world;
	u32 found = 0;

	if (fewer->summary & ~more->summary || (!covering && a->messages != b->messages))
		return false;
	for (u32 i = 0; i < a->messages && found < b->messages; i++)
		found += a->message[i] == b->message[found];
	return found == b->messages;
}

/*
 * Add @state, or return false if a visited state covers it.  Of the states that it covers, those
 * from number @first_coverable on are marked.
 */
bool visited_add(const struct state *state, u32 first_coverable)
{
	u64 *list = map_value(&list_of, hash_without_messages(state));
	struct stored new = { .next = *list, .state = *state }, *old;

	for (u32 i = 0; i < state->world.messages; i++)
		new.summary |= 1ull << state->world.message[i] % 64;
	for (u32 *link = &new.next; *link;) {
		old = stored_at(*link - 1);
		if (covers(old, &new))
			return false;
		if (covers(&new, old)) {
			old->state.covered = *link > first_coverable;
			*link = old->next;
		} else {
			link = &old->next;
		}
	}
	if (!(count % CHUNK_STATES)) {
		chunk = array_grow(chunk, count / CHUNK_STATES, sizeof(*chunk));
		chunk[count / CHUNK_STATES] = allocate(CHUNK_STATES * sizeof(new));
	}
	*stored_at(count++) = new;
	*list = count;
	return true;
}
