// SPDX-License-Identifier: GPL-2.0
/* Large batches: when they are written, and what recovery makes of them. */
#include "disk.h"
#include "../../../kmod/disk/ahead.h"

#define RING_END	(PAXOS_RING_OFFSET + PAXOS_RING_MIN)

static struct lab *start(struct kunit *test)
{
	return bulk_start(test, PAXOS_FORMAT_LARGE, PAXOS_VALUE_MAX);
}

static void write_full(struct lab *lab, u32 batches)
{
	while (batches--)
		bulk_write(lab, BULK_FULL, true);
}

static const struct paxos_super *super_on_disk(unsigned int copy)
{
	return (const struct paxos_super *)(disks[A].memory + paxos_super_offset(copy, DISK_SIZE));
}

static void expect_ordinary(struct lab *lab)
{
	write_full(lab, 6);
	KUNIT_EXPECT_LE(lab->test, disks[A].largest, PAXOS_BATCH_MAX);
	KUNIT_EXPECT_EQ(lab->test, super_on_disk(0)->batch_max, 0);
}

/* How the journal on the disk ends, without parity and without writing. */
static enum paxos_replay_result journal_end(void)
{
	static u64 scratch[PAXOS_LARGE_BATCH_MAX / sizeof(u64)];
	const struct paxos_super *super = super_on_disk(0);
	enum paxos_replay_result result;
	struct paxos_batch_view view;
	struct paxos_replay replay;
	struct paxos_ahead ahead;
	struct paxos_ring ring;
	const u8 *window;

	paxos_super_ring(super, &ring);
	paxos_replay_start(&replay, &ring, le64_to_cpu(super->start_offset),
			   le64_to_cpu(super->start_sequence));
	paxos_ahead_open(&ahead, &disks[A].journal->device, &ring, replay.offset);
	do {
		paxos_ahead_window(&ahead, replay.offset, &window);
		result = paxos_replay_next(&replay, window, (u8 *)scratch, &view);
	} while (result == PAXOS_REPLAY_BATCH);
	paxos_ahead_close(&ahead);
	return result;
}

/* Give the @bytes at @address the stamps of an unused ring, as if their write had been lost. */
static void unwrite(u64 address, u32 bytes)
{
	for (; bytes; bytes -= PAXOS_SECTOR_SIZE, address += PAXOS_SECTOR_SIZE)
		paxos_sector_stamp((struct paxos_sector *)(disks[A].memory + address),
				   &disks[A].journal->ring, 0, address);
}

/* Write and trim until the next batch is at most 64 KiB before @address, and may be large. */
static void advance_to(struct lab *lab, u64 address)
{
	struct paxos_journal *journal = disks[A].journal;

	while (journal->address + 3 * PAXOS_LARGE_BATCH_MAX < address) {
		write_full(lab, 1);
		if (paxos_journal_uses(journal, 4))
			bulk_trim(lab);
	}
	bulk_trim(lab);
	/* A batch of five values takes 176 KiB, and one of one value 40 KiB. */
	while (journal->address + 2 * 180224 + 40960 < address)
		bulk_write(lab, 1, true);
	bulk_write(lab, 5, true);
	bulk_write(lab, 5, true);
	KUNIT_ASSERT_TRUE(lab->test, address - journal->address <= 65536);
}

static void an_older_format_has_none(struct kunit *test)
{
	expect_ordinary(bulk_start(test, PAXOS_FORMAT_LARGE - 1, PAXOS_VALUE_MAX));
}

static void a_fast_disk_needs_none(struct kunit *test)
{
	struct lab *lab = start(test);

	disks[A].latency_us = 100;
	expect_ordinary(lab);
}

static void a_thin_disk_gets_none(struct kunit *test)
{
	struct lab *lab = start(test);

	disks[A].bytes_per_ms = 1000;
	expect_ordinary(lab);
}

static void all_superblocks_announce_them_first(struct kunit *test)
{
	struct lab *lab = start(test);
	unsigned int i;

	disks[A].late = true;
	expect_ordinary(lab);
	disks[A].late = false;
	bulk_grow(lab);
	for (i = 0; i < PAXOS_SUPER_COPIES; i++)
		KUNIT_EXPECT_EQ(test, le32_to_cpu(super_on_disk(i)->batch_max),
				PAXOS_LARGE_BATCH_MAX);
	bulk_restart(lab);
}

static void their_size_follows_the_bandwidth(struct kunit *test)
{
	struct lab *lab = start(test);

	bulk_grow(lab);
	/* After the latency, 80 ms of the budget remain for 400,000 bytes. */
	disks[A].bytes_per_ms = 5000;
	write_full(lab, 4);
	KUNIT_EXPECT_LT(test, 330000, bulk.bytes);
	KUNIT_EXPECT_LE(test, bulk.bytes, 460000);
	disks[A].bytes_per_ms = 500;
	write_full(lab, 3);
	KUNIT_EXPECT_LE(test, bulk.bytes, PAXOS_BATCH_MAX);
}

static void short_writes_prove_no_bandwidth(struct kunit *test)
{
	struct lab *lab = start(test);

	bulk_grow(lab);
	disks[A].latency_us = 100;
	bulk_write(lab, 1, true);
	bulk_write(lab, 1, true);
	write_full(lab, 1);
	KUNIT_EXPECT_LE(test, bulk.bytes, PAXOS_BATCH_MAX);
}

static void they_leave_the_margin_alone(struct kunit *test)
{
	struct lab *lab = start(test);

	bulk_grow(lab);
	while (disk_left(A) > PAXOS_RING_RESERVE + PAXOS_BATCH_MAX) {
		write_full(lab, 1);
		if (paxos_journal_filling(disks[A].journal))
			KUNIT_EXPECT_LE(test, bulk.bytes, PAXOS_BATCH_MAX);
	}
}

static void they_stop_at_the_end_of_the_ring(struct kunit *test)
{
	struct lab *lab = start(test);

	advance_to(lab, RING_END - 600 * 1024);
	write_full(lab, 1);
	KUNIT_EXPECT_LT(test, PAXOS_BATCH_MAX, bulk.bytes);
	KUNIT_ASSERT_TRUE(test, bulk.address + bulk.bytes <= RING_END);
	write_full(lab, 2);
	bulk_restart(lab);
}

/* Each pattern says which sectors of the write arrive, modulo 32. */
static void power_cuts_lose_nothing_acknowledged(struct kunit *test)
{
	static const u32 patterns[] = { 0, 1, ~1u, 0xff, ~0xffu, 0x80000000, 0x7fffffff, ~0u };
	struct lab *lab = start(test);
	u32 i;

	for (i = 0; i < ARRAY_SIZE(patterns); i++) {
		bulk_grow(lab);
		disks[A].batches = 1;
		disks[A].torn = patterns[i];
		write_full(lab, 1);
		bulk_restart(lab);
		KUNIT_EXPECT_EQ(test, !!paxos_journal_recovery(disks[A].journal)->torn,
				patterns[i] && ~patterns[i]);
		/* Nothing of the torn batch remains. */
		KUNIT_EXPECT_EQ(test, journal_end(), PAXOS_REPLAY_END);
		bulk.sent = max(bulk.sent, disks[A].journal->archive.highest);
		bulk_write(lab, 1, true);
		bulk_trim(lab);
	}
}

static void a_torn_write_is_found_by_its_last_block(struct kunit *test)
{
	struct lab *lab = start(test);
	const struct paxos_sector *last;

	bulk_grow(lab);
	disks[A].batches = 1;
	disks[A].torn = ~0u;
	write_full(lab, 1);
	last = (void *)(disks[A].memory + bulk.address + bulk.bytes - PAXOS_SECTOR_SIZE);
	unwrite(bulk.address, bulk.bytes - PAXOS_BLOCK_SIZE);
	KUNIT_EXPECT_EQ(test, journal_end(), PAXOS_REPLAY_TORN);
	bulk_restart(lab);
	KUNIT_EXPECT_EQ(test, last->sequence, 0);
}

/* The free space is shorter than a large batch, and the journal's first batch follows it. */
static void erasing_a_torn_write_spares_the_journal(struct kunit *test)
{
	struct lab *lab = start(test);

	bulk_grow(lab);
	bulk_trim(lab);
	bulk_write(lab, 1, true);
	/* Only the core knows the thresholds of free space, so write past it. */
	while (disk_left(A) > 2 * PAXOS_BATCH_MAX) {
		lab_write_begin(lab, A);
		lab->node[A].written = lab->node[A].writing;
	}
	disks[A].batches = 1;
	disks[A].torn = 1;
	lab_write_begin(lab, A);
	bulk_restart(lab);
	KUNIT_EXPECT_TRUE(test, paxos_journal_recovery(disks[A].journal)->torn);
	bulk_restart(lab);
}

/* The worst case: the next batch is one block, after the gap at the end of the ring. */
static void a_lost_batch_is_not_taken_for_the_end(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 address;
	u32 bytes;

	advance_to(lab, RING_END - PAXOS_LARGE_BATCH_MAX - PAXOS_BLOCK_SIZE);
	write_full(lab, 1);
	address = bulk.address;
	bytes = bulk.bytes;
	KUNIT_ASSERT_LT(test, PAXOS_LARGE_BATCH_MAX, RING_END - address);
	KUNIT_ASSERT_EQ(test, disks[A].journal->address, PAXOS_RING_OFFSET);
	lab_write_begin(lab, A);
	KUNIT_EXPECT_EQ(test, journal_end(), PAXOS_REPLAY_END);
	unwrite(address, bytes);
	KUNIT_EXPECT_EQ(test, journal_end(), PAXOS_REPLAY_DAMAGED);
}

static void corruption_is_not_taken_for_a_torn_write(struct kunit *test)
{
	struct lab *lab = start(test);

	bulk_grow(lab);
	unwrite(bulk.address + PAXOS_BLOCK_SIZE * 100, PAXOS_BLOCK_SIZE);
	KUNIT_EXPECT_EQ(test, journal_end(), PAXOS_REPLAY_TORN);
	disks[A].memory[bulk.address + bulk.bytes - 1000] ^= 1;
	KUNIT_EXPECT_EQ(test, journal_end(), PAXOS_REPLAY_DAMAGED);
}

static void only_announced_disks_are_examined_further(struct kunit *test)
{
	struct lab *lab = start(test);

	write_full(lab, 1);
	disks[A].memory[disks[A].journal->address + PAXOS_REPLAY_WINDOW] ^= 1;
	KUNIT_EXPECT_EQ(test, journal_end(), PAXOS_REPLAY_END);
	KUNIT_ASSERT_EQ(test, paxos_journal_allow_large(disks[A].journal), 0);
	KUNIT_EXPECT_EQ(test, journal_end(), PAXOS_REPLAY_DAMAGED);
}

static void parity_restores_any_block(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 address, at[3];
	u32 i, crc;

	bulk_grow(lab);
	address = bulk.address;
	at[0] = address;
	at[1] = address + 3 * PAXOS_BATCH_MAX;
	at[2] = address + bulk.bytes - PAXOS_BLOCK_SIZE;
	write_full(lab, 1);
	crc = port_crc(disks[A].memory + address, PAXOS_LARGE_BATCH_MAX);
	for (i = 0; i < ARRAY_SIZE(at); i++) {
		memset(disks[A].memory + at[i], 0, PAXOS_BLOCK_SIZE);
		disks[A].unreadable = i == 1 ? at[i] : 0;
		bulk_expect(lab, 1, bulk.acknowledged);
		bulk_restart(lab);
		KUNIT_EXPECT_EQ(test, port_crc(disks[A].memory + address, PAXOS_LARGE_BATCH_MAX),
				crc);
	}
}

static void storage_writes_and_reads_without_allocating(struct kunit *test)
{
	struct lab *lab = start(test);
	struct paxos_journal *journal = disks[A].journal;

	/* A group that has not needed large batches reserves no memory for them. */
	paxos_journal_free_idle(journal, true);
	KUNIT_EXPECT_LT(test, journal->large.size, 2 * PAXOS_BATCH_MAX);
	KUNIT_EXPECT_LT(test, journal->archive.stream[0].buffers.size, PAXOS_LARGE_BATCH_MAX);
	write_full(lab, 4);
	KUNIT_ASSERT_TRUE(test, journal->ring.large);
	/* None is begun while the buffer for reading it is missing. */
	mutex_lock(&journal->archive.stream[0].lock);
	paxos_journal_free_idle(journal, true);
	mutex_unlock(&journal->archive.stream[0].lock);
	write_full(lab, 3);
	KUNIT_EXPECT_LE(test, disks[A].largest, PAXOS_BATCH_MAX);
	paxos_journal_free_idle(journal, true);
	disks[A].postponed = 0;
	bulk_grow(lab);
	KUNIT_EXPECT_EQ(test, disks[A].postponed, 0);
	allocations_fail = true;
	bulk_expect(lab, bulk.sent, bulk.sent);
	bulk_expect(lab, 1, bulk.sent);
	allocations_fail = false;
}

static void storage_rebuilds_without_allocating(struct kunit *test)
{
	struct lab *lab = start(test);
	struct paxos_journal *journal = disks[A].journal;
	u64 address;

	paxos_journal_free_idle(journal, true);
	bulk_write(lab, 2, true);
	address = bulk.address;
	bulk_write(lab, 2, true);
	memset(disks[A].memory + address + PAXOS_BLOCK_SIZE, 0, PAXOS_BLOCK_SIZE);
	allocations_fail = true;
	bulk_expect(lab, 1, bulk.sent);
	allocations_fail = false;
}

/* Startup reads the batch with the table before it replays the journal. */
static void the_table_may_be_in_one(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 trim;

	bulk_grow(lab);
	voter_chosen(lab, bulk.ballot, bulk.sent);
	trim = bulk.sent;
	write_full(lab, 2);
	bulk_accept(lab, 20, true);
	disk_trim(lab, A, trim);
	write_full(lab, 1);
	KUNIT_ASSERT_LT(test, PAXOS_BATCH_MAX, bulk.bytes);
	KUNIT_ASSERT_EQ(test, le64_to_cpu(super_on_disk(0)->table_offset), bulk.address);
	bulk_restart(lab);
}

/* Cut the power during each write of the superblock copies that announce large batches. */
static void an_interrupted_announcement_is_harmless(struct kunit *test)
{
	struct lab *lab = start(test);
	u32 copy;

	for (copy = 1; copy <= PAXOS_SUPER_COPIES && !disks[A].journal->ring.large; copy++) {
		disks[A].late = true;
		write_full(lab, 3);
		disks[A].supers = copy;
		disks[A].torn = 0;
		KUNIT_ASSERT_EQ(test, paxos_journal_allow_large(disks[A].journal), 0);
		KUNIT_ASSERT_TRUE(test, disks[A].off);
		bulk_restart(lab);
	}
	KUNIT_EXPECT_EQ(test, le32_to_cpu(super_on_disk(PAXOS_SUPER_COPIES - 1)->batch_max),
			PAXOS_LARGE_BATCH_MAX);
	bulk_grow(lab);
	bulk_restart(lab);
}

static u64 random_state;

static void seed_draws(void)
{
	random_state = getenv("SEED") ? strtoull(getenv("SEED"), NULL, 0) : 1;
}

static u32 draw(u32 below)
{
	random_state = random_state * 6364136223846793005ull + 1442695040888963407ull;
	return (random_state >> 32) % below;
}

/* Batches of all sizes, trims, readers and torn writes, over several passes of the ring. */
static void random_schedules_lose_nothing(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 first;
	u32 i;

	seed_draws();
	for (i = 0; i < 160; i++) {
		if (!draw(12)) {
			disks[A].batches = 1;
			disks[A].torn = draw(2) ? draw(~0u) : ~0u;
		}
		bulk_write(lab, draw(4) ? BULK_FULL : 1 + draw(30), draw(4));
		if (disks[A].off) {
			bulk_restart(lab);
			KUNIT_ASSERT_EQ(test, journal_end(), PAXOS_REPLAY_END);
			bulk.sent = max(bulk.sent, disks[A].journal->archive.highest);
			bulk_write(lab, 1, true);
		}
		first = paxos_journal_trimmed(disks[A].journal) + 1;
		first += draw(bulk.acknowledged + 1 - first);
		bulk_expect(lab, first, min(first + 10, bulk.acknowledged));
		if (paxos_journal_uses(disks[A].journal, 6))
			bulk_trim(lab);
	}
	KUNIT_EXPECT_LT(test, PAXOS_LARGE_BATCH_MAX / 2, disks[A].largest);
	bulk_restart(lab);
}

/* Zero one block of a batch, revert it to its contents in @before, or make it unreadable. */
static void lose_block(u64 address, u32 bytes, const u8 *before)
{
	u32 blocks = bytes / PAXOS_BLOCK_SIZE;

	address += PAXOS_BLOCK_SIZE * (draw(2) ? draw(blocks) : draw(2) * (blocks - 1));
	switch (draw(3)) {
	case 0:
		memset(disks[A].memory + address, 0, PAXOS_BLOCK_SIZE);
		break;
	case 1:
		memcpy(disks[A].memory + address, before + address, PAXOS_BLOCK_SIZE);
		break;
	default:
		disks[A].unreadable = address;
	}
}

/* Each round has both faults, and half of the rounds also lose power during the recovery. */
static void a_torn_write_and_a_lost_block_lose_nothing(struct kunit *test)
{
	static const u32 lengths[] = { 9000, PAXOS_VALUE_MAX, 20001 };
	static u8 before[DISK_SIZE];
	u32 i, bytes, large = 0;
	struct lab *lab;
	u64 address;

	seed_draws();
	lab = bulk_start(test, PAXOS_FORMAT_LARGE, lengths[random_state % ARRAY_SIZE(lengths)]);
	for (i = 0; i < 12 && bulk.sent < 3300; i++) {
		memcpy(before, disks[A].memory, DISK_SIZE);
		write_full(lab, 2);
		bulk_write(lab, draw(4) ? BULK_FULL : 1 + draw(30), true);
		address = bulk.address;
		bytes = bulk.bytes;
		large += bytes > PAXOS_BATCH_MAX;
		bulk_write(lab, draw(2) ? BULK_FULL : 1 + draw(30), i % 2);
		disks[A].batches = 1;
		disks[A].torn = draw(2) ? draw(~0u) : draw(2) * ~0u;
		bulk_write(lab, BULK_FULL, draw(2));
		lose_block(address, bytes, before);
		if (draw(2)) {
			disks[A].batches = 1 + draw(5);
			disks[A].torn = draw(~0u);
			lab_restart(lab, A);
			disks[A].batches = 0;
		}
		bulk_restart(lab);
		bulk.sent = max(bulk.sent, disks[A].journal->archive.highest);
		bulk_write(lab, 1, true);
		bulk_trim(lab);
	}
	KUNIT_EXPECT_GT(test, large, 0);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(an_older_format_has_none),
	KUNIT_CASE(a_fast_disk_needs_none),
	KUNIT_CASE(a_thin_disk_gets_none),
	KUNIT_CASE(all_superblocks_announce_them_first),
	KUNIT_CASE(their_size_follows_the_bandwidth),
	KUNIT_CASE(short_writes_prove_no_bandwidth),
	KUNIT_CASE(they_leave_the_margin_alone),
	KUNIT_CASE(they_stop_at_the_end_of_the_ring),
	KUNIT_CASE(power_cuts_lose_nothing_acknowledged),
	KUNIT_CASE(a_torn_write_is_found_by_its_last_block),
	KUNIT_CASE(erasing_a_torn_write_spares_the_journal),
	KUNIT_CASE(a_lost_batch_is_not_taken_for_the_end),
	KUNIT_CASE(corruption_is_not_taken_for_a_torn_write),
	KUNIT_CASE(only_announced_disks_are_examined_further),
	KUNIT_CASE(parity_restores_any_block),
	KUNIT_CASE(storage_writes_and_reads_without_allocating),
	KUNIT_CASE(storage_rebuilds_without_allocating),
	KUNIT_CASE(the_table_may_be_in_one),
	KUNIT_CASE(an_interrupted_announcement_is_harmless),
	KUNIT_CASE(random_schedules_lose_nothing),
	KUNIT_CASE(a_torn_write_and_a_lost_block_lose_nothing),
	{}
};

DISK_SUITE(large, cases);
