// SPDX-License-Identifier: GPL-2.0
/*
 * Lost blocks: any one block before the last batch is rebuilt from parity, at startup and while the
 * node runs.  All three nodes are replicas with real journals.
 */
#include "disk.h"

#define NODES		3
#define COMBINATIONS	300
#define VALUES_MAX	1024

enum loss {
	ZEROED,
	GARBAGE,
	UNREADABLE,
	/* The block is stale: it has valid stamps from before its last write. */
	FORMATTED,
	OLD_BATCH,			/* a whole batch of the previous pass */
	OLD_START,			/* the first block of a longer one */
	LOSSES
};

/* A node's state while it is down. */
struct image {
	u8 *memory;
	struct paxos_ring ring;
	u64 incarnation, promised;
	u64 start;			/* device offset of the first batch */
	u32 blocks;			/* ring blocks from there to the last batch, gap included */
};

static struct image images[NODES];
static struct {
	u64 slot;
	u32 length, crc;
} acknowledged[VALUES_MAX];
static u32 values;
static u64 random_state;

static u32 random_below(u32 bound)
{
	random_state = random_state * 6364136223846793005ull + 1442695040888963407ull;
	return (random_state >> 33) % bound;
}

static void propose(struct lab *lab, u32 length)
{
	static char text[PAXOS_VALUE_MAX + 1];
	const struct paxos_answer *answer;
	u32 i;

	for (i = 0; i < length; i++)
		text[i] = 1 + random_below(255);
	text[length] = 0;
	lab_propose(lab, A, text, 100 + values);
	lab_settle(lab);
	answer = lab_answer(lab, A, 100 + values);
	KUNIT_ASSERT_TRUE(lab->test, answer && answer->outcome == PAXOS_OUTCOME_CHOSEN);
	acknowledged[values].slot = answer->slot;
	acknowledged[values].length = length;
	acknowledged[values++].crc = port_crc(text, length);
}

static void propose_each_size(struct lab *lab)
{
	static const u32 sizes[] = { 1, 64, 488, 1024, 2900, 4096, 9000, 20 };
	u32 i;

	for (i = 0; i < ARRAY_SIZE(sizes); i++)
		propose(lab, sizes[i]);
}

/* A group that has bootstrapped, so that its journals begin with PEER and CONFIRMED records. */
static struct lab *start(struct kunit *test)
{
	struct lab *lab = lab_start_fresh(test, NODES, paxos_bit(NODES) - 1);

	values = 0;
	random_state = 1;
	lab_live(lab, 600);
	lab->fresh = false;
	lab_elect(lab, A);
	lab_settle(lab);
	return lab;
}

static void trim_all(struct lab *lab)
{
	u8 node;

	lab_live(lab, 3000);
	for (node = 0; node < NODES; node++)
		disk_trim(lab, node, paxos_log_delivered(disks[node].log));
	lab_live(lab, 600);
	for (node = 0; node < NODES; node++)
		KUNIT_ASSERT_NE(lab->test, paxos_journal_trimmed(disks[node].journal), 0ull);
	values = 0;
}

/* Values of all sizes, a restart of C, and a configuration. */
static void live(struct lab *lab)
{
	propose_each_size(lab);
	lab_boot(lab, C);
	lab_live(lab, 600);
	lab_member(lab, A, PAXOS_MEMBER_MOVE, C, C, false, 2);
	lab_live(lab, 3000);
	KUNIT_ASSERT_TRUE(lab->test, lab_answer(lab, A, 2));
	KUNIT_ASSERT_EQ(lab->test, lab_answer(lab, A, 2)->outcome, PAXOS_OUTCOME_CHOSEN);
	propose(lab, 30);
	lab_live(lab, 3000);
}

/* The journals have a table at their trim point, and wrap around the end of the ring. */
static struct lab *start_wrapped(struct kunit *test)
{
	struct lab *lab = start(test);
	struct paxos_journal *journal = disks[A].journal;
	u64 wrap = journal->ring.offset + journal->ring.size - PAXOS_BATCH_MAX;

	while (journal->address + 100000 < wrap) {
		propose(lab, PAXOS_VALUE_MAX);
		if (paxos_journal_uses(journal, 6))
			trim_all(lab);
	}
	trim_all(lab);
	KUNIT_ASSERT_LT(test, wrap / 2, journal->address);
	while (journal->address > wrap / 2)
		propose(lab, 40);
	live(lab);
	return lab;
}

static const struct paxos_sector *sector_at(const u8 *memory, u64 address)
{
	return (const struct paxos_sector *)(memory + address);
}

static u64 next_block(u64 address)
{
	address += PAXOS_BLOCK_SIZE;
	return address < PAXOS_RING_OFFSET + PAXOS_RING_MIN ? address : PAXOS_RING_OFFSET;
}

/* Copy the disk of the running @node. */
static struct image *save(struct lab *lab, u8 node)
{
	const struct paxos_journal *journal = disks[node].journal;
	static u64 memory[NODES][DISK_SIZE / sizeof(u64)];
	struct image *image = &images[node];
	u64 at;

	*image = (struct image) {
		.memory = (u8 *)memory[node],
		.ring = journal->ring,
		.incarnation = lab->node[node].incarnation,
		.promised = lab->node[node].replica->acceptor.promised.durable,
		.start = le64_to_cpu(journal->supers.now.start_offset),
	};
	memcpy(image->memory, disks[node].memory, DISK_SIZE);
	for (at = image->start; sector_at(image->memory, at)->sequence != journal->durable;
	     at = next_block(at))
		image->blocks++;
	return image;
}

static u64 block_address(const struct image *image, u32 block)
{
	return PAXOS_RING_OFFSET + (image->start - PAXOS_RING_OFFSET +
				    (u64)block * PAXOS_BLOCK_SIZE) % PAXOS_RING_MIN;
}

static u64 block_sequence(const struct image *image, u32 block)
{
	return le64_to_cpu(sector_at(image->memory, block_address(image, block))->sequence);
}

/* False for the unused blocks at the end of the ring. */
static bool in_journal(const struct image *image, u32 block)
{
	return block_sequence(image, block) >= block_sequence(image, 0);
}

/* Write the first block of batch @sequence, which has one value of @length bytes. */
static void plant_batch(u8 node, u64 address, u64 sequence, u32 length)
{
	static u64 sectors[PAXOS_BATCH_MAX / sizeof(u64)];
	static const u8 value[PAXOS_VALUE_MAX];
	static struct paxos_batch batch;
	struct paxos_entry entry = {
		.type = PAXOS_ENTRY_VALUE, .value = { .data = value, .length = length },
	};
	struct paxos_hard_state hard_state = {};
	u32 crc;

	paxos_batch_start(&batch, sequence);
	paxos_batch_add(&batch, PAXOS_RECORD_ACCEPTED, 1, ballot_of(1, A), &entry);
	paxos_batch_encode(&batch, &images[node].ring, &hard_state, address, 0, (u8 *)sectors,
			   &crc);
	memcpy(disks[node].memory + address, sectors, PAXOS_BLOCK_SIZE);
}

/* The stale kinds need save().  Before the first trim, they all leave the stamps of `format`. */
static void lose(u8 node, u64 address, enum loss loss)
{
	u8 *block = disks[node].memory + address;
	u32 i;

	for (i = 0; i < PAXOS_BLOCK_SIZE; i++)
		block[i] = loss == GARBAGE ? random_below(256) : 0;
	disks[node].unreadable = loss == UNREADABLE ? address : 0;
	if (loss < FORMATTED)
		return;
	for (i = 0; i < PAXOS_BLOCK_SIZE; i += PAXOS_SECTOR_SIZE)
		paxos_sector_stamp((struct paxos_sector *)(block + i), &images[node].ring, 0,
				   address + i);
	if (loss != FORMATTED && block_sequence(&images[node], 0) > 1)
		plant_batch(node, address, block_sequence(&images[node], 0) - 1,
			    loss == OLD_BATCH ? 10 : 20000);
}

/* Stop @node, and undo everything that it wrote since save(). */
static void put_back(struct lab *lab, u8 node)
{
	const struct image *image = &images[node];
	u32 block;
	u64 at;

	lab_power_cut(lab, node);
	for (block = 0; block < image->blocks + PAXOS_REPLAY_WINDOW / PAXOS_BLOCK_SIZE; block++) {
		at = block_address(image, block);
		memcpy(disks[node].memory + at, image->memory + at, PAXOS_BLOCK_SIZE);
	}
	for (block = 0; block < PAXOS_SUPER_COPIES; block++) {
		at = paxos_super_offset(block, DISK_SIZE);
		memcpy(disks[node].memory + at, image->memory + at, PAXOS_BLOCK_SIZE);
	}
	disks[node].unreadable = 0;
	lab->node[node].incarnation = image->incarnation;
}

static void empty_cache(u8 node)
{
	u32 i;

	for (i = 0; i < PAXOS_STREAMS; i++)
		disks[node].journal->archive.stream[i].freed = U64_MAX;
}

/* Read every acknowledged value from the disk of @node. */
static void expect_values(struct lab *lab, u8 node)
{
	struct paxos_record record;
	u32 i;

	empty_cache(node);
	for (i = 0; i < values; i++) {
		KUNIT_ASSERT_EQ(lab->test, paxos_journal_read(disks[node].journal,
							      acknowledged[i].slot, &record), 0);
		KUNIT_EXPECT_EQ(lab->test, record.entry.value.length, acknowledged[i].length);
		KUNIT_EXPECT_EQ(lab->test, acknowledged[i].crc,
				port_crc(record.entry.value.data, record.entry.value.length));
		paxos_buf_put(record.entry.value.buf);
	}
}

static void expect_restart(struct lab *lab, u8 node)
{
	const struct paxos_replica *r = lab->node[node].replica;

	lab_restart(lab, node);
	KUNIT_EXPECT_EQ(lab->test, r->acceptor.promised.value, images[node].promised);
	KUNIT_EXPECT_EQ(lab->test, paxos_journal_recovery(disks[node].journal)->damaged, 0ull);
	KUNIT_EXPECT_FALSE(lab->test, r->forgotten);
}

/* A block from before log format 5 is rebuilt with scrambled CRCs. */
static void expect_block(struct lab *lab, const u8 *block, const u8 *original)
{
	u32 at;

	for (at = 0; at < PAXOS_BLOCK_SIZE; at += PAXOS_SECTOR_SIZE) {
		KUNIT_EXPECT_EQ(lab->test, memcmp(block + at, original + at,
						  offsetof(struct paxos_sector, crc)), 0);
		KUNIT_EXPECT_TRUE(lab->test, paxos_sector_intact(sector_at(block, at)));
	}
}

/* Lose each block of @node in turn, first while it runs and then before it starts. */
static void lose_each_block(struct lab *lab, u8 node)
{
	const struct image *image = save(lab, node);
	u64 delivered = paxos_log_delivered(disks[node].log), at;
	u32 block;

	KUNIT_ASSERT_LT(lab->test, 15u, image->blocks);
	for (block = 0; block < image->blocks; block++) {
		if (!in_journal(image, block))
			continue;
		at = block_address(image, block);
		lose(node, at, (block + node) % LOSSES);
		expect_values(lab, node);
		put_back(lab, node);
		lose(node, at, (block + node) % LOSSES);
		expect_restart(lab, node);
		KUNIT_EXPECT_EQ(lab->test, paxos_log_delivered(disks[node].log), delivered);
		KUNIT_EXPECT_EQ(lab->test, disks[node].unreadable, 0ull);
		expect_values(lab, node);
		/* The first batch after a trim carries the parity of a batch that is gone. */
		if (block_sequence(image, block) > block_sequence(image, 0) ||
		    block_sequence(image, 0) == 1)
			expect_block(lab, disks[node].memory + at, image->memory + at);
	}
}

static void each_block_of_a_new_journal(struct kunit *test)
{
	struct lab *lab = start(test);
	u8 node;

	live(lab);
	for (node = 0; node < NODES; node++)
		lose_each_block(lab, node);
}

static void each_block_of_a_trimmed_journal_that_wraps(struct kunit *test)
{
	struct lab *lab = start_wrapped(test);
	u8 node;

	for (node = 0; node < NODES; node++)
		lose_each_block(lab, node);
}

/* The superblock does not record the sequence number of the table's batch. */
static void each_loss_in_the_batch_of_the_table(struct kunit *test)
{
	struct lab *lab = start(test);
	const struct image *image;
	u64 table, sequence, at;
	enum loss loss;

	propose(lab, 10);
	trim_all(lab);
	propose(lab, 10);
	lab_live(lab, 3000);
	/* The parity of this value makes the table's batch longer than one block. */
	propose(lab, 9000);
	disk_trim(lab, A, acknowledged[0].slot);
	lab_live(lab, 600);
	values = 0;
	propose_each_size(lab);
	image = save(lab, A);
	table = le64_to_cpu(disks[A].journal->supers.now.table_offset);
	sequence = sector_at(image->memory, table)->sequence;
	KUNIT_ASSERT_LT(test, 1ull, block_sequence(image, 0));
	for (at = table; sector_at(image->memory, at)->sequence == sequence; at = next_block(at)) {
		for (loss = 0; loss < LOSSES; loss++) {
			put_back(lab, A);
			lose(A, at, loss);
			expect_restart(lab, A);
			expect_values(lab, A);
		}
	}
	KUNIT_EXPECT_LT(test, table + PAXOS_BLOCK_SIZE, at);
}

static void each_loss_while_the_node_runs(struct kunit *test)
{
	struct lab *lab = start(test);
	const struct image *image;
	enum loss loss;
	u32 block;
	u64 at;

	propose(lab, 10);
	trim_all(lab);
	propose_each_size(lab);
	lab_live(lab, 3000);
	image = save(lab, A);
	for (block = 0; block < image->blocks; block++) {
		at = block_address(image, block);
		for (loss = 0; loss < LOSSES; loss++) {
			lose(A, at, loss);
			expect_values(lab, A);
		}
		memcpy(disks[A].memory + at, image->memory + at, PAXOS_BLOCK_SIZE);
	}
}

/*
 * If the superblocks were reverted, replay begins in space that later batches have reused.  Such a
 * batch is not a lost block, and a repair would erase it (rule 7).
 */
static void a_later_batch_is_not_overwritten(struct kunit *test)
{
	static u64 sectors[PAXOS_BATCH_MAX / sizeof(u64)], scratch[ARRAY_SIZE(sectors)];
	static struct paxos_rebuilder rebuilder;
	struct lab *lab = start(test);
	struct paxos_batch_view view;
	struct paxos_replay replay;
	const struct image *image;
	u32 block, first = 0;
	u64 at;

	propose_each_size(lab);
	image = save(lab, A);
	paxos_archive_init_rebuild(disks[A].journal, &rebuilder, (u8 *)sectors, sizeof(sectors));
	for (block = 0; block < image->blocks; block++) {
		if (block_sequence(image, block) != block_sequence(image, first))
			first = block;
		at = block_address(image, block);
		plant_batch(A, at, disks[A].journal->durable + 100, 10);
		paxos_replay_start(&replay, &image->ring, block_address(image, first),
				   block_sequence(image, first));
		replay.rebuild = &rebuilder.rebuild;
		KUNIT_EXPECT_EQ(test, paxos_replay_next(&replay, disks[A].memory + replay.offset,
							(u8 *)scratch, &view),
				PAXOS_REPLAY_DAMAGED);
		memcpy(disks[A].memory + at, image->memory + at, PAXOS_BLOCK_SIZE);
	}
}

/*
 * Slot 2 is accepted twice at the same place, one pass apart.  The next batch on disk is then from
 * the previous pass, and has the parity of the old batch.
 */
static void an_old_batch_does_not_replace_the_last_one(struct kunit *test)
{
	struct lab *lab = lab_start(test, NODES, paxos_bit(A));
	struct paxos_journal *journal = disks[A].journal;
	u64 ballot = voter_ballot(lab), place;
	static u8 earlier[PAXOS_BLOCK_SIZE];
	struct paxos_record record;
	u32 barriers = 0;

	voter_accept(lab, ballot, 1, "x");
	voter_chosen(lab, ballot, 1);
	disk_trim(lab, A, 1);
	voter_write(lab);
	voter_barrier(lab);
	place = journal->address;
	voter_accept(lab, voter_ballot(lab), 2, "old");
	do {
		KUNIT_ASSERT_TRUE(test, voter_barrier(lab));
		KUNIT_ASSERT_LT(test, barriers++, PAXOS_RING_MIN / PAXOS_BLOCK_SIZE);
	} while (journal->address >= place || journal->address + 4 * PAXOS_BLOCK_SIZE < place);

	/* The disk has no fault yet.  Reading slot 3 also caches the old batch after it. */
	while (journal->address < place)
		KUNIT_ASSERT_TRUE(test, voter_accept(lab, voter_ballot(lab), 3, "y"));
	KUNIT_ASSERT_EQ(test, paxos_journal_peek(journal, 3, &record), 0);
	KUNIT_ASSERT_EQ(test, journal->address, place);
	memcpy(earlier, disks[A].memory + place, sizeof(earlier));
	voter_accept(lab, voter_ballot(lab), 2, "new");
	KUNIT_ASSERT_EQ(test, paxos_journal_read(journal, 2, &record), 0);
	KUNIT_EXPECT_EQ(test, memcmp(record.entry.value.data, "new", 3), 0);
	paxos_buf_put(record.entry.value.buf);

	empty_cache(A);
	lose(A, place, ZEROED);
	KUNIT_EXPECT_EQ(test, paxos_journal_read(journal, 2, &record), -EUCLEAN);
	memcpy(disks[A].memory + place, earlier, sizeof(earlier));
	KUNIT_EXPECT_EQ(test, paxos_journal_read(journal, 2, &record), -EUCLEAN);
}

static void one_block_of_each_disk(struct kunit *test)
{
	struct lab *lab = start(test);
	u32 combination, before;
	u8 node;

	propose_each_size(lab);
	lab_live(lab, 3000);
	before = values;
	for (node = 0; node < NODES; node++)
		save(lab, node);
	for (combination = 0; combination < COMBINATIONS; combination++) {
		for (node = 0; node < NODES; node++) {
			put_back(lab, node);
			lose(node, block_address(&images[node], random_below(images[node].blocks)),
			     ZEROED);
		}
		for (node = 0; node < NODES; node++)
			expect_restart(lab, node);
		lab_meet(lab);
		lab_elect(lab, A);
		lab_settle(lab);
		propose(lab, 10);
		for (node = 0; node < NODES; node++)
			expect_values(lab, node);
		values = before;
	}
}

static void small_values_take_one_block(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 used, durable;
	u32 i;

	propose(lab, 1024);
	used = paxos_journal_used(disks[B].journal);
	durable = paxos_journal_durable(disks[B].journal);
	for (i = 0; i < 20; i++)
		propose(lab, 1024);
	KUNIT_EXPECT_EQ(test, paxos_journal_durable(disks[B].journal) - durable, 20ull);
	KUNIT_EXPECT_EQ(test, paxos_journal_used(disks[B].journal) - used,
			20ull * PAXOS_BLOCK_SIZE);
}

static u32 block_crc(u8 node, u64 address)
{
	return port_crc(disks[node].memory + address, PAXOS_BLOCK_SIZE);
}

/* Storage that checksums its blocks with CRC-32C must be able to detect a stale one. */
static void blocks_have_distinct_checksums(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 first = disks[C].journal->address, at, earlier;

	live(lab);
	KUNIT_ASSERT_LT(test, first + 15 * PAXOS_BLOCK_SIZE, disks[C].journal->address);
	for (at = first; at < disks[C].journal->address; at += PAXOS_BLOCK_SIZE)
		for (earlier = PAXOS_RING_OFFSET; earlier < at; earlier += PAXOS_BLOCK_SIZE)
			KUNIT_ASSERT_NE(test, block_crc(C, at), block_crc(C, earlier));
}

/* The node can still return to a module that knows only plain CRCs. */
static void an_older_format_keeps_plain_crcs(struct kunit *test)
{
	struct lab *lab = bulk_start(test, PAXOS_FORMAT_SCRAMBLED - 1, 100);
	const struct paxos_sector *sector;
	u64 at;

	bulk_write(lab, 1, true);
	bulk_restart(lab);
	bulk_write(lab, 1, true);
	for (at = PAXOS_RING_OFFSET; at <= disks[A].journal->address; at += PAXOS_SECTOR_SIZE) {
		sector = sector_at(disks[A].memory, at);
		KUNIT_ASSERT_EQ(test, le32_to_cpu(sector->crc),
				port_crc(sector, offsetof(struct paxos_sector, crc)));
	}
}

/* A rewrite of the intact blocks would expose them to a power cut. */
static void a_repair_spares_blocks_with_plain_crcs(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 first = disks[A].journal->address, second = first + PAXOS_BLOCK_SIZE, at;
	struct paxos_sector *sector;
	struct image *image;

	propose(lab, 20000);
	propose(lab, 10);
	image = save(lab, A);
	image->ring.scrambled = false;
	for (at = first; at < disks[A].journal->address; at += PAXOS_SECTOR_SIZE) {
		sector = (struct paxos_sector *)(image->memory + at);
		paxos_sector_stamp(sector, &image->ring, le64_to_cpu(sector->sequence), at);
	}
	put_back(lab, A);
	lose(A, second, GARBAGE);
	expect_restart(lab, A);
	expect_block(lab, disks[A].memory + second, image->memory + second);
	KUNIT_EXPECT_EQ(test, memcmp(disks[A].memory + first, image->memory + first,
				     PAXOS_BLOCK_SIZE), 0);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(each_block_of_a_new_journal),
	KUNIT_CASE(each_block_of_a_trimmed_journal_that_wraps),
	KUNIT_CASE(each_loss_in_the_batch_of_the_table),
	KUNIT_CASE(each_loss_while_the_node_runs),
	KUNIT_CASE(a_later_batch_is_not_overwritten),
	KUNIT_CASE(an_old_batch_does_not_replace_the_last_one),
	KUNIT_CASE(one_block_of_each_disk),
	KUNIT_CASE(small_values_take_one_block),
	KUNIT_CASE(blocks_have_distinct_checksums),
	KUNIT_CASE(an_older_format_keeps_plain_crcs),
	KUNIT_CASE(a_repair_spares_blocks_with_plain_crcs),
	{}
};

DISK_SUITE(blocks, cases);
