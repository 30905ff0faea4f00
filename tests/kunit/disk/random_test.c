// SPDX-License-Identifier: GPL-2.0
/*
 * Random: a leader elects, proposes, chooses and trims, superblocks are late, and the power goes
 * with any write.  Whatever A promised, accepted and delivered stands, and can be read.
 *
 * Which value a slot gets at a ballot follows from both.
 */
#include "disk.h"

#define SLOTS		4096u
#define STEPS		200u
#define OPEN_MAX	12u		/* slots ahead that are proposed */
#define VALUE_MAX	12000u

/* What A must hold of a slot. */
struct claim {
	u64 accepted;			/* at this ballot or a higher one */
	u64 chosen;			/* the value of this ballot; 0: not chosen */
};

struct story {
	struct lab *lab;
	struct paxos_replica *r;	/* A's */
	u64 state;			/* of the draws */
	u64 promised;
	struct claim claim[SLOTS + OPEN_MAX + 1];
	char text[VALUE_MAX + 1];
	u32 cuts, trims;
};

static u32 draw(struct story *story, u32 below)
{
	story->state = story->state * 6364136223846793005ull + 1442695040888963407ull;
	return (story->state >> 33) % below;
}

/* Most are short. */
static const char *text_of(struct story *story, u64 slot, u64 ballot)
{
	u64 mixed = (slot * 31 + ballot) * 0x9e3779b97f4a7c15ull;
	u32 length = mixed >> 61 ? 30 : 30 + (mixed >> 32) % (VALUE_MAX - 30);

	memset(story->text, '-', length);
	story->text[length] = 0;
	/* By the first byte an id is told from another (fixture.h). */
	length = sprintf(story->text, "%c%llu.%llu", (char)('a' + slot % 26), slot, ballot);
	story->text[length] = '-';
	return story->text;
}

static bool is_value_of(struct story *story, const struct paxos_entry *entry, u64 slot,
			u64 ballot)
{
	const char *text = text_of(story, slot, ballot);

	return entry->value.data && entry->value.length == strlen(text) &&
	       !memcmp(entry->value.data, text, strlen(text));
}

static void check_open(struct story *story, u64 slot)
{
	const struct claim *claim = &story->claim[slot];
	const struct paxos_slot *at = paxos_slot_at(story->r, slot);
	struct kunit *test = story->lab->test;

	if (!claim->accepted)
		return;
	KUNIT_ASSERT_TRUE_MSG(test, at && at->ballot >= claim->accepted, "slot %llu", slot);
	KUNIT_ASSERT_TRUE_MSG(test, is_value_of(story, &at->entry, slot,
						claim->chosen ?: at->ballot), "slot %llu", slot);
}

static void check_delivered(struct story *story, u64 slot)
{
	struct kunit *test = story->lab->test;
	struct paxos_chosen at;

	KUNIT_ASSERT_EQ(test, paxos_log_read(disks[A].log, slot, true, &at), 0);
	KUNIT_EXPECT_TRUE_MSG(test, is_value_of(story, &at.entry, slot, story->claim[slot].chosen),
			      "slot %llu", slot);
	paxos_buf_put(at.entry.value.buf);
}

static void check(struct story *story)
{
	u64 first = paxos_log_first(disks[A].log), last = paxos_log_delivered(disks[A].log), slot;
	u32 i;

	KUNIT_ASSERT_TRUE(story->lab->test, story->r->acceptor.promised.durable >= story->promised);
	for (slot = story->r->commit + 1; slot <= story->r->commit + OPEN_MAX; slot++)
		check_open(story, slot);
	for (i = 0; i < 6 && first <= last; i++)
		check_delivered(story, i ? first + draw(story, last - first + 1) : first);
}

/* What A says now counts, unless its power went. */
static bool note(struct story *story)
{
	if (!disks[A].off)
		story->promised = story->r->acceptor.promised.durable;
	return !disks[A].off;
}

static void restart(struct story *story)
{
	lab_boot(story->lab, A);
	voter_write(story->lab);
}

static void elect(struct story *story)
{
	u32 left = draw(story, 300);

	while (left-- && note(story))
		voter_barrier(story->lab);
}

static bool accept(struct story *story, u64 ballot, u64 slot)
{
	struct claim *claim = &story->claim[slot];
	const char *text = text_of(story, slot, claim->chosen ?: ballot);

	/* In a full journal it is not. */
	if (!voter_accept(story->lab, ballot, slot, text) || !note(story))
		return false;
	claim->accepted = ballot;
	return true;
}

/* Some, with gaps; their proposer dies. */
static void propose(struct story *story)
{
	u64 ballot = voter_ballot(story->lab), slot = story->r->commit + 1, end = slot + OPEN_MAX;

	for (slot += draw(story, 4); slot < end; slot += 1 + draw(story, 4))
		accept(story, ballot, slot);
}

static void choose(struct story *story)
{
	u64 ballot = voter_ballot(story->lab), slot = story->r->commit + 1;
	u64 end = port_min(slot + draw(story, draw(story, 4) ? 5 : 300), SLOTS);

	for (; slot < end && accept(story, ballot, slot); slot++)
		story->claim[slot].chosen = story->claim[slot].chosen ?: ballot;
	if (!disks[A].off)
		voter_chosen(story->lab, ballot, slot - 1);
}

/* If kmod/engine/dispatch.c allows it. */
static void trim_to(struct story *story, u64 slot)
{
	struct paxos_journal *journal = disks[A].journal;

	if (story->r->trim > paxos_journal_trimmed(journal) ||
	    !paxos_journal_trim_worthwhile(journal, slot, slot == story->r->journal.commit.durable))
		return;
	disk_trim(story->lab, A, slot);
	voter_write(story->lab);
	story->trims++;
}

static void trim(struct story *story)
{
	struct paxos_replica *r = story->r;

	if (r->journal.commit.durable > r->trim)
		trim_to(story, draw(story, 3) ? r->journal.commit.durable :
			r->trim + 1 + draw(story, r->journal.commit.durable - r->trim));
}

static void hold_superblocks(struct story *story)
{
	if (draw(story, 2))
		disks[A].late = true;
	else
		disk_write_late(story->lab, A);
}

static void endanger(struct story *story)
{
	disks[A].torn = draw(story, ~0u);
	disks[A].supers = draw(story, 2) ? 1 + draw(story, 12) : 0;
	disks[A].batches = draw(story, 2) ? 1 + draw(story, 300) : 0;
}

static void idle(struct story *story)
{
	paxos_journal_free_idle(disks[A].journal, false);
	paxos_journal_free_idle(disks[A].journal, false);
}

static void run(struct story *story)
{
	static void (*const step[])(struct story *) = {
		elect, elect, elect, propose, propose, choose, choose, trim, hold_superblocks,
		endanger, restart, idle,
	};
	u32 i;

	for (i = 0; i < STEPS && story->r->commit < SLOTS - 1; i++) {
		step[draw(story, ARRAY_SIZE(step))](story);
		while (disks[A].off) {
			story->cuts++;
			restart(story);
		}
		check(story);
		note(story);
	}
}

static u32 open_bytes(const struct story *story)
{
	u64 slot = story->r->commit + 1, end = slot + PAXOS_AHEAD;
	const struct paxos_slot *at;
	u32 bytes = 0;

	for (; slot < end; slot++) {
		at = paxos_slot_at(story->r, slot);
		bytes += at ? at->entry.value.length : 0;
	}
	return bytes;
}

/*
 * However full the journal is: what is chosen is trimmed, and then what is open is in no way, if
 * one batch has room for it (core/snapshot/renew.c).
 */
static void make_room(struct story *story)
{
	struct paxos_replica *r = story->r;

	disks[A].batches = 0;
	disks[A].supers = 0;
	disk_write_late(story->lab, A);
	if (r->journal.commit.durable > r->trim)
		trim_to(story, r->journal.commit.durable);
	voter_tick(story->lab, 1000);
	check(story);
	if (open_bytes(story) > PAXOS_BATCH_MAX / 2)
		return;
	KUNIT_EXPECT_TRUE(story->lab->test, voter_barrier(story->lab));
	KUNIT_EXPECT_FALSE(story->lab->test, paxos_journal_low(disks[A].journal));
}

static void what_was_said_stands(struct kunit *test)
{
	static struct story story;
	static u64 seed;

	if (!seed)
		seed = getenv("SEED") ? strtoull(getenv("SEED"), NULL, 0) : 1;
	memset(&story, 0, sizeof(story));
	story.state = seed;
	story.lab = lab_start(test, 3, paxos_bit(A));
	story.r = story.lab->node[A].replica;
	printf("# SEED=%llu\n", seed++);
	run(&story);
	make_room(&story);
	printf("# %llu slots chosen, %llu batches, %u trims, %u power cuts\n", story.r->commit,
	       story.r->journal.durable_lsn, story.trims, story.cuts);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(what_was_said_stands),
	KUNIT_CASE(what_was_said_stands),
	KUNIT_CASE(what_was_said_stands),
	{}
};

DISK_SUITE(random, cases);
