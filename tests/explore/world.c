// SPDX-License-Identifier: GPL-2.0
/*
 * The network, and the safety checks that concern several nodes.  The world decides from the
 * durable votes alone which entry is chosen, and uses no logic of the core for that.
 */
#include <stdarg.h>

#include "explore.h"

__attribute__((format(printf, 1, 2))) static const char *violation(const char *format, ...)
{
	va_list arguments;
	char text[256];

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	return text_at(intern_text(text));
}

/* Add @number to an ascending @set.  Returns true if it is new. */
static bool insert(u16 *set, u8 *count, u32 capacity, u16 number)
{
	u32 at = 0;

	while (at < *count && set[at] < number)
		at++;
	if (at < *count && set[at] == number)
		return false;
	if (*count == capacity)
		fatal("a state is too large; raise MESSAGES_MAX or VOTES_MAX");
	memmove(&set[at + 1], &set[at], (*count - at) * sizeof(*set));
	set[at] = number;
	++*count;
	return true;
}

static bool is_proposal(const struct paxos_entry *entry)
{
	return entry->type == PAXOS_ENTRY_VALUE || entry->type == PAXOS_ENTRY_CONFIG;
}

/* Rule 8: is @entry a no-op if @earlier was chosen before it? */
static bool cancels(const struct paxos_entry *earlier, const struct paxos_entry *entry)
{
	if (!is_proposal(earlier))
		return false;
	/* Every proposal has a value of its own, but changes can be equal. */
	if (entry->type == PAXOS_ENTRY_VALUE ? earlier->value.data == entry->value.data :
					       earlier == entry)
		return true;
	return !earlier->id.client && !entry->id.client && earlier->id.origin == entry->id.origin &&
	       earlier->id.incarnation > entry->id.incarnation;
}

static bool takes_effect(const struct world *world, u32 slot);

/* Rule 8: is the entry of @slot ordered, and chosen before its predecessor took effect? */
static bool is_early(const struct world *world, u32 slot)
{
	const struct paxos_entry *entry = entry_at(world->chosen[slot]);
	struct paxos_proposal_id before = entry->id;

	if (!entry->ordered || !--before.sequence)
		return false;
	for (u32 i = 1; i < slot; i++)
		if (paxos_id_equal(&entry_at(world->chosen[i])->id, &before) &&
		    takes_effect(world, i))
			return false;
	return true;
}

/* Rule 15: does the entry of @slot name another slot than that of the last value before it? */
static bool loses(const struct world *world, u32 slot)
{
	const struct paxos_entry *entry = entry_at(world->chosen[slot]);

	if (!entry->condition)
		return false;
	while (--slot && !(entry_at(world->chosen[slot])->type == PAXOS_ENTRY_VALUE &&
			   takes_effect(world, slot)))
		;
	return entry->condition != slot + 1;
}

/*
 * Must the entry of @slot be delivered as a value or a change?  The slots through it are chosen.
 * All changes replace the initial configuration, so only one takes effect.
 */
static bool takes_effect(const struct world *world, u32 slot)
{
	const struct paxos_entry *entry = entry_at(world->chosen[slot]), *earlier;

	for (u32 i = 1; i < slot; i++) {
		earlier = entry_at(world->chosen[i]);
		if ((cancels(earlier, entry) && !is_early(world, i)) ||
		    (entry->type == PAXOS_ENTRY_CONFIG && earlier->type == PAXOS_ENTRY_CONFIG &&
		     takes_effect(world, i)))
			return false;
	}
	return is_proposal(entry) && !is_early(world, slot) && !loses(world, slot);
}

/* The first slot that is not chosen. */
static u32 first_undecided(const struct world *world)
{
	u32 slot = 1;

	while (slot <= SLOTS_MAX && world->chosen[slot])
		slot++;
	return slot;
}

/* Rule 13: the window in @slot.  Slot 1 sets the format, so any later FORMAT entry widens. */
static u32 window_in(const struct world *world, u32 slot)
{
	for (u32 i = FIRST_SLOT; i <= slot; i++)
		if (entry_at(world->chosen[i])->type == PAXOS_ENTRY_FORMAT)
			return PAXOS_WIDE_WINDOW;
	return PAXOS_WINDOW;
}

static u32 voters_of(const struct world *world, u32 slot)
{
	for (u32 i = 1; i < first_undecided(world) && i + window_in(world, i) <= slot; i++)
		if (entry_at(world->chosen[i])->type == PAXOS_ENTRY_CONFIG &&
		    takes_effect(world, i))
			return budget_new_voters();
	return (1u << NODES) - 1;
}

static const char *count_vote(struct world *world, const struct vote *vote)
{
	u32 slot = vote->slot, accepted = 0, voters;
	const struct vote *other;

	if (slot >= first_undecided(world) + window_in(world, first_undecided(world) - 1))
		return violation("rule 13: slot %u was proposed while its voters depend on the undecided slot %u",
				 slot, first_undecided(world));
	for (u32 i = 0; i < world->votes; i++) {
		other = vote_at(world->vote[i]);
		if (other->slot != slot || other->ballot != vote->ballot)
			continue;
		if (other->entry != vote->entry)
			return violation("rule 3: one ballot has both %s and %s in slot %u",
					 story_entry(other->entry), story_entry(vote->entry), slot);
		accepted |= 1u << other->node;
	}
	voters = voters_of(world, slot);
	if (2 * port_popcount(accepted & voters) <= port_popcount(voters))
		return NULL;
	if (world->chosen[slot] && world->chosen[slot] != vote->entry)
		return violation("agreement: both %s and %s are chosen in slot %u",
				 story_entry(world->chosen[slot]), story_entry(vote->entry), slot);
	if (vote->entry > UINT8_MAX)
		fatal("the budget has too many distinct entries");
	world->chosen[slot] = vote->entry;
	return NULL;
}

/* An entry whose value is lost is delivered with its id, but without data (rule 9). */
static bool matches(const struct paxos_entry *delivered, const struct paxos_entry *chosen)
{
	struct paxos_entry entry = *delivered;

	entry.value.crc = 0;
	entry.value.data = entry.value.data ?: chosen->value.data;
	return entry_at(intern_entry(&entry)) == chosen;
}

static const char *check_delivery(struct world *world, struct observation seen)
{
	u32 slot = seen.slot;
	u16 chosen;

	if (slot >= first_undecided(world))
		return violation("learning: %s was delivered in slot %u, but no majority of the voters has accepted an entry in slot %u",
				 story_entry(seen.number), slot, first_undecided(world));
	chosen = world->chosen[slot];
	if (seen.number != chosen && !matches(entry_at(seen.number), entry_at(chosen)))
		return violation("learning: %s was delivered in slot %u, where %s is chosen",
				 story_entry(seen.number), slot, story_entry(chosen));
	if (seen.kind == OBSERVED_DELIVERY && !takes_effect(world, slot))
		return violation("rule 8: %s took effect in slot %u, but must be a no-op",
				 story_entry(chosen), slot);
	if (seen.kind == OBSERVED_NOOP && takes_effect(world, slot))
		return violation("rule 8: %s was dropped in slot %u, but is not a duplicate",
				 story_entry(chosen), slot);
	world->delivered = port_max(world->delivered, slot);
	return NULL;
}

/* The name of the value that is delivered in @slot; 0: none. */
static u16 value_in(const struct world *world, u32 slot)
{
	const struct paxos_entry *entry;

	if (!slot || slot >= first_undecided(world) || !takes_effect(world, slot))
		return 0;
	entry = entry_at(world->chosen[slot]);
	return entry->type == PAXOS_ENTRY_VALUE ?
	       VALUE_NAME(entry->value.data[0], entry->value.data[1]) : 0;
}

static const char *check_reply(const struct world *world, u32 slot, u16 name)
{
	if (value_in(world, slot) == name)
		return NULL;
	return violation("reply: the acknowledged value is not delivered in slot %u", slot);
}

static const char *check_loss(const struct world *world, u32 slot, u16 name)
{
	for (u32 i = 1; i < first_undecided(world); i++)
		if (value_in(world, i) == name)
			return violation("rule 15: the winner of slot %u was told that it lost", i);
	if (value_in(world, slot))
		return NULL;
	return violation("rule 15: a loser was referred to slot %u, which has no value", slot);
}

/* Returns the description of a violation, or NULL. */
const char *world_observe(struct world *world, struct observation seen)
{
	switch (seen.kind) {
	case OBSERVED_SEND:
		insert(world->message, &world->messages, MESSAGES_MAX, seen.number);
		return NULL;
	case OBSERVED_VOTE:
		if (!insert(world->vote, &world->votes, VOTES_MAX, seen.number))
			return NULL;
		return count_vote(world, vote_at(seen.number));
	case OBSERVED_DELIVERY:
	case OBSERVED_NOOP:
	case OBSERVED_REPAIR:
		return check_delivery(world, seen);
	case OBSERVED_SNAPSHOT:
		if (seen.slot < first_undecided(world))
			return NULL;
		return violation("rule 8: the undecided slot %u was skipped",
				 first_undecided(world));
	case OBSERVED_PROPOSAL_DONE:
		return check_reply(world, seen.slot, seen.number);
	case OBSERVED_PROPOSAL_LOST:
		return check_loss(world, seen.slot, seen.number);
	case OBSERVED_BARRIER_DONE:
		if (seen.slot >= first_undecided(world))
			return violation("barrier: it returned slot %u, but slot %u is undecided",
					 seen.slot, first_undecided(world));
		if (seen.slot >= seen.number)
			return NULL;
		return violation("barrier: it returned slot %u, but slot %u was delivered before the call",
				 seen.slot, seen.number);
	default:
		return text_at(seen.number);
	}
}
