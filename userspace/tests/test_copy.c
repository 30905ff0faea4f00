// SPDX-License-Identifier: GPL-2.0
/*
 * The copy of resize, in rounds, between which a real replica writes and trims.  A replay of the
 * result must equal a replay of the source.  The argument is the number of random histories.
 */
#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "cli/file.h"
#include "cluster.h"
#include "disk/layout.h"
#include "recover/copy.h"
#include "tap.h"

#define MIB		(1u << 20)
#define RING_END	(PAXOS_RING_OFFSET + PAXOS_RING_MIN)
#define VALUE_BYTES	31000		/* a batch with such a value takes 40 KiB */
#define VALUES_PER_MIB	26

static struct cluster *cluster;
static struct node *node;
static struct inspection from;
static struct copy copy;
static char value[VALUE_BYTES + 1];

static void begin(bool in_place, unsigned int mib)
{
	cluster_disks = 0;
	cluster = cluster_start(1, true);
	node = &cluster->node[1];
	copy = (struct copy) { .from = &from, .ring_size = mib * MIB, .in_place = in_place };
	copy.to.size = PAXOS_RING_OFFSET + copy.ring_size + PAXOS_RING_TAIL;
	copy.to.fd = in_place ? dup(node->fd) : memfd_create("copy", 0);
	assert(!ftruncate(copy.to.fd, copy.to.size));
	assert(!(in_place ? stamp_added(node->fd, &node->super, copy.ring_size, NULL) :
			    copy_prepare(copy.to.fd, &node->super, copy.ring_size)));
}

static void end(bool holds, const char *name)
{
	tap_ok(holds, name);
	copy_close(&copy);
	close(copy.to.fd);
	cluster_free(cluster);
}

static void add_values(unsigned int count)
{
	while (count--)
		assert(cluster_propose(cluster, node, value));
}

static void add(unsigned int mib)
{
	add_values(mib * VALUES_PER_MIB);
}

static void keep(unsigned int values)
{
	cluster_run(cluster, 500);
	if (cluster->last > le64_to_cpu(node->super.trim) + values)
		assert(cluster_trim(cluster, node, cluster->last - values));
}

/* Leaves a log of 2 MiB before the end of the ring, and @mib after it. */
static void wrap(unsigned int mib)
{
	add(14);
	keep(1);
	add(2 + mib);
}

static void zero(int fd, uint64_t offset, size_t blocks)
{
	void *zeroes = must(calloc(blocks, PAXOS_BLOCK_SIZE));

	assert(!write_at(fd, zeroes, blocks * PAXOS_BLOCK_SIZE, offset));
	free(zeroes);
}

static void read_source(void)
{
	from = (struct inspection) {
		.image = { .fd = node->fd, .size = lseek(node->fd, 0, SEEK_END) },
	};
	assert(!inspect_super(&from) && from.good);
}

/* Returns the MiB that the round took.  It must write nothing that the node may use. */
static unsigned int advance(void)
{
	static u8 before[PAXOS_BATCH_MAX + PAXOS_RING_TAIL], after[sizeof(before)];
	uint64_t bytes;

	read_source();
	assert(!image_read(&from.image, RING_END - PAXOS_BATCH_MAX, before, sizeof(before)));
	assert(!copy_advance(&copy, &bytes));
	assert(!image_read(&from.image, RING_END - PAXOS_BATCH_MAX, after, sizeof(after)));
	assert(!memcmp(before, after, sizeof(before)));
	return (bytes + MIB / 2) / MIB;
}

static int finish(void)
{
	read_source();
	if (copy.in_place) {
		assert(!super_extend(node->fd, from.super, copy.to.size));
		read_source();
	}
	return copy_finish(&copy);
}

static uint64_t records_sum;

static void sum_record(const struct paxos_batch_view *view, const struct paxos_record *record)
{
	records_sum = records_sum * 31 + view->sequence + view->hard_state.promised + record->slot +
		      record->type + record->entry.value.crc;
}

/* A checksum of the journal as a startup finds it; 0: it is damaged. */
static uint64_t replay(int fd)
{
	static struct inspection seen;

	seen.image = (struct image) { .fd = fd, .size = lseek(fd, 0, SEEK_END) };
	records_sum = 1;
	assert(!inspect_replay(&seen, sum_record));
	if (seen.outcome != OUTCOME_OK || seen.damages)
		return 0;
	return records_sum + seen.next + seen.delivered + seen.trim;
}

/* The source must also stay intact, because the power may fail before the switch. */
static bool is_exact(void)
{
	uint64_t sum = replay(node->fd);

	return sum && !finish() && replay(node->fd) == sum &&
	       !super_advance(copy.to.fd, copy.in_place ? from.super : &copy.super, &copy.super) &&
	       replay(copy.to.fd) == sum;
}

static bool is_blank(uint64_t offset)
{
	struct paxos_sector sector;

	return pread(copy.to.fd, &sector, sizeof(sector), offset) == sizeof(sector) &&
	       paxos_sector_intact(&sector) && !sector.sequence;
}

static void follows_the_node(bool in_place)
{
	bool holds;

	begin(in_place, 24);
	wrap(3);
	holds = advance() == 5;
	add(1);
	keep(5 * VALUES_PER_MIB);
	holds &= advance() == 1;
	add_values(3);
	end(holds && is_exact(), in_place ? "a growth continues after writes and a trim" :
					    "so does a move");
}

static void begins_again(bool in_place)
{
	begin(in_place, 24);
	wrap(3);
	advance();
	add(1);
	keep(1);
	end(is_exact() && is_blank(2 * MIB + (in_place ? RING_END : 0)),
	    in_place ? "a growth that a trim has passed is erased" : "so is a move");
}

static void wraps_again(void)
{
	begin(true, 40);
	wrap(8);
	advance();
	keep(10);
	while (node->end < RING_END - 600 * 1024)
		add_values(1);
	/* This batch ends near the end of the ring. */
	cluster_propose_large(cluster, node, value, 16);
	add_values(1);
	end(is_exact(), "a growth spares the gap after a second wrap");
}

static void larger_device(void)
{
	begin(true, 24);
	wrap(3);
	assert(!super_extend(node->fd, &node->super, PAXOS_DEVICE_MIN + 2 * MIB));
	advance();
	end(is_exact(), "and superblock copies in the middle of the added space");
}

static void needs_space(void)
{
	begin(false, 16);
	add(9);
	advance();
	keep(10);
	add(9);
	end(is_exact(), "trimmed batches leave a copy that needs their space");

	begin(true, 17);
	wrap(3);
	advance();
	end(finish() == -EFBIG, "a lack of space is reported only at the end");
}

/* The twin has batches of the same sizes, but another last value. */
static void other_history(void)
{
	struct cluster *twin;

	cluster_disks = 0;
	twin = cluster_start(1, true);
	assert(cluster_propose(twin, &twin->node[1], "one"));
	begin(false, 16);
	assert(cluster_propose(cluster, node, "two"));
	advance();
	node = &twin->node[1];
	end(is_exact(), "a copy of another history is not continued");
	cluster_free(twin);
}

static void corrupt_source(bool in_place, unsigned int first, unsigned int blocks, const char *name)
{
	begin(in_place, 17);
	advance();
	add_values(5);
	zero(node->fd, node->last_at[cluster->last - 2] + first * PAXOS_BLOCK_SIZE, blocks);
	advance();
	end(finish() == -EBADMSG, name);
}

static void lost_table(void)
{
	u8 blank[4 * PAXOS_BLOCK_SIZE];

	begin(false, 16);
	add_values(5);
	keep(3);
	assert(!image_read(&copy.to, node->table_at, blank, sizeof(blank)) &&
	       !write_at(node->fd, blank, sizeof(blank), node->table_at));
	end(finish() == -EBADMSG, "a journal must not end before its table");
}

enum loss { NOTHING, NEW_BATCHES, HELD_BATCHES, ONE_SECTOR };

static enum loss lost;

/* The faulty destination acknowledges some writes without making them, or corrupts them. */
int write_at(int fd, const void *bytes, size_t length, uint64_t offset)
{
	if (fd == copy.to.fd && lost == (offset < RING_END && copy.in_place ? HELD_BATCHES :
									      NEW_BATCHES))
		return 0;
	assert(pwrite(fd, bytes, length, offset) == (ssize_t)length);
	if (fd == copy.to.fd && lost == ONE_SECTOR && length)
		assert(pwrite(fd, "flipped", 7, offset + length - PAXOS_SECTOR_SIZE) == 7);
	return 0;
}

static void faulty_destination(void)
{
	uint64_t bytes;

	begin(false, 16);
	add_values(3);
	read_source();
	lost = NEW_BATCHES;
	end(copy_advance(&copy, &bytes) == -EILSEQ, "a round notices that its writes are lost");

	lost = NOTHING;
	begin(false, 16);
	read_source();
	lost = ONE_SECTOR;
	end(copy_advance(&copy, &bytes) == -EILSEQ, "or that a batch lacks one of its headers");

	lost = NOTHING;
	begin(true, 18);
	wrap(1);
	advance();
	lost = HELD_BATCHES;
	end(finish() == -EILSEQ, "writes that wait for the stop are read back too");

	lost = NOTHING;
	begin(false, 16);
	advance();
	zero(copy.to.fd, node->end + 8 * PAXOS_BLOCK_SIZE, 1);
	end(finish() == -EILSEQ, "the space after the copy must have its stamps");
}

static void random_history(unsigned int seed)
{
	char name[32];

	srandom(seed);
	begin(seed % 2, seed % 2 ? 32 : 17);
	cluster->parity = random() % 4;
	for (unsigned int steps = 5 + random() % 20; steps--;) {
		uint64_t slots = cluster->last - le64_to_cpu(node->super.trim);

		if (slots > 8 * VALUES_PER_MIB || !(random() % 6))
			keep(random() % (6 * VALUES_PER_MIB));
		if (random() % 3)
			add_values(random() % (3 * VALUES_PER_MIB));
		else
			cluster_propose_large(cluster, node, value,
					      node->end < RING_END - MIB ? 1 + random() % 30 : 1);
		if (random() % 2)
			advance();
	}
	snprintf(name, sizeof(name), "random history %u", seed);
	end(is_exact(), name);
}

int main(int argc, char **argv)
{
	unsigned int seeds = argc > 1 ? atoi(argv[1]) : 2;

	memset(value, 'v', VALUE_BYTES);
	follows_the_node(true);
	follows_the_node(false);
	begins_again(true);
	begins_again(false);
	wraps_again();
	larger_device();
	needs_space();
	other_history();
	corrupt_source(false, 0, 12, "a lost batch does not pass for the end of the journal");
	corrupt_source(true, 2, 2, "a lost value is noticed in a batch that stays in place");
	lost_table();
	faulty_destination();
	for (unsigned int seed = 1; seed <= seeds; seed++)
		random_history(seed);
	return tap_done();
}
