// SPDX-License-Identifier: GPL-2.0
/* Which disks a salvage merges, and into what log, on journals that are built record by record. */
#include <assert.h>
#include <errno.h>
#include <malloc.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "captured.h"
#include "cli/file.h"
#include "disk/layout.h"
#include "disk/loop.h"
#include "recover/merge.h"
#include "tap.h"
#include "../../include/paxos/lost.h"

#define NODES		3
#define SLOTS_MAX	(PAXOS_WIDE_WINDOW + 8)
#define STAMPED		(768u << 10)	/* no journal here is replayed beyond this */
#define BALLOT		paxos_ballot(2, 1)

/* The disk that is being written. */
static struct {
	int fd;
	struct paxos_super super;
	struct paxos_batch batch;
	uint64_t offset;
	uint32_t crc;
} out;

static struct {
	unsigned int count;
	int fd[NODES];
	char path[NODES][32];
} disks;

static struct {
	struct merge merge;
	struct paxos_table first, table;
	char slots[SLOTS_MAX + 1];	/* from slot 1 on: 'v' value, '-' no-op, '?' missing */
	unsigned int conditions;
} result;

static const struct paxos_config voters = {
	.members = NODES,
	.member = {
		{ .node = 1, .voter = true }, { .node = 2, .voter = true },
		{ .node = 3, .voter = true },
	},
};

/* ---- writing journals ---- */

static void write_batch(void)
{
	static _Alignas(8) u8 bytes[PAXOS_BATCH_MAX];
	struct paxos_hard_state hard_state = {
		.promised = BALLOT, .incarnation = 1, .trim = le64_to_cpu(out.super.trim),
	};
	struct paxos_ring ring;
	u32 length;

	paxos_super_ring(&out.super, &ring);
	length = paxos_batch_encode(&out.batch, &ring, &hard_state, out.offset, out.crc, bytes,
				    &out.crc);
	assert(!write_at(out.fd, bytes, length, out.offset));
	out.offset += length;
	paxos_batch_start(&out.batch, out.batch.sequence + 1);
}

static void add(u16 type, uint64_t slot, struct paxos_entry entry)
{
	if (!paxos_batch_has_room(&out.batch, 1, entry.value.length))
		write_batch();
	paxos_batch_add(&out.batch, type, slot, entry.type ? BALLOT : 0, &entry);
}

static void add_mark(u16 type, uint64_t slot)
{
	add(type, slot, (struct paxos_entry) { 0 });
}

/* The disk knows that of node 1, which connects it to the others. */
static void begin_disk(uint16_t node, bool joins)
{
	struct paxos_record peer = { .type = PAXOS_RECORD_PEER, .slot = 1, .disk = { 1 } };
	struct layout layout = {
		.device_size = PAXOS_DEVICE_MIN,
		.cluster = "cluster-uuid-16", .disk = { node }, .node = node, .join = joins,
		.voters = joins ? 0 : NODES, .voter = { 1, 2, 3 },
	};

	out.fd = disks.fd[disks.count];
	super_build(&out.super, &layout, 0);
	assert(!stamp_added(out.fd, &out.super, STAMPED, NULL));
	out.super.ring_size = cpu_to_le64(PAXOS_RING_MIN);
	out.super.version = cpu_to_le32(PAXOS_LOG_FORMAT_CHECKED);
	out.offset = PAXOS_RING_OFFSET;
	out.crc = 0;
	paxos_batch_start(&out.batch, 1);
	paxos_batch_append(&out.batch, &peer);
}

static void end_disk(uint64_t commit)
{
	if (commit)
		add_mark(PAXOS_RECORD_CHOSEN, commit);
	write_batch();
	assert(!super_replace(out.fd, NULL, 0, &out.super, PAXOS_DEVICE_MIN));
	disks.count++;
}

/* @table is NULL if it is lost. */
static void trim(uint64_t slot, const struct paxos_table *table)
{
	static u8 bytes[PAXOS_TABLE_SIZE_MAX];

	paxos_super_trim(&out.super, slot, PAXOS_RING_OFFSET, PAXOS_RING_OFFSET, 1);
	if (table)
		add(PAXOS_RECORD_TABLE, slot, (struct paxos_entry) {
			.value = { .data = bytes, .length = paxos_table_encode(table, bytes) },
		});
}

/*
 * The entry that a character stands for.  'F' raises the log format.  A digit is a value that is
 * conditional on that slot, 's' is a value from a node that is no member, and any other is a value.
 */
static struct paxos_entry entry_of(const char *letter, uint64_t slot)
{
	if (*letter == 'F')
		return (struct paxos_entry) {
			.type = PAXOS_ENTRY_FORMAT,
			.id = { .origin = 1, .sequence = PAXOS_LOG_FORMAT_CHECKED },
		};
	return (struct paxos_entry) {
		.type = PAXOS_ENTRY_VALUE,
		.id = {
			.origin = *letter == 's' ? 9 : 1,
			.incarnation = 1, .nonce = 1, .sequence = slot,
		},
		.value = { .data = (const u8 *)letter, .length = 1 },
		.condition = *letter >= '0' && *letter <= '9' ? *letter - '0' + 1 : 0,
	};
}

static void add_corrupt(uint64_t slot)
{
	uint64_t offset;

	write_batch();
	offset = out.offset;
	add(PAXOS_RECORD_LEARNED, slot, entry_of("v", slot));
	write_batch();
	assert(!write_at(out.fd, "rot", 3, offset + PAXOS_SECTOR_SIZE));
}

/* A character for each slot.  A space has no record, '!' is corrupt, and 'a' is only accepted. */
static void add_slots(const char *log)
{
	for (uint64_t slot = 1; *log; slot++, log++)
		if (*log == '!')
			add_corrupt(slot);
		else if (*log != ' ')
			add(*log == 'a' ? PAXOS_RECORD_ACCEPTED : PAXOS_RECORD_LEARNED, slot,
			    entry_of(log, slot));
}

static struct paxos_table *table_after(const char *log)
{
	static struct paxos_table table;

	paxos_table_first(&table, &voters);
	for (; *log; log++) {
		struct paxos_entry entry = entry_of(log, table.slot + 1);

		assert(paxos_restore_slot(&table, &entry));
	}
	return &table;
}

/* ---- merging them ---- */

unsigned int loop_find(const struct stat *, char[LOOP_PATH_MAX])
{
	return 0;
}

/* Omits the part of the read-ahead that no replay reaches. */
int image_read(const struct image *image, uint64_t offset, void *to, size_t length)
{
	return pread(image->fd, to, port_min(length, (size_t)STAMPED), offset) < 0 ? -errno : 0;
}

static int take_table(struct merge_sink *, const struct paxos_table *table)
{
	result.first = *table;
	result.table = *table;
	return EXIT_DONE;
}

static int take_entry(struct merge_sink *, uint64_t slot, uint64_t ballot,
		      const struct paxos_entry *entry)
{
	u64 first;
	u8 type = paxos_table_apply(&result.table, entry, &first);

	result.slots[slot - 1] = ballot == PAXOS_LOST_BALLOT ? '?' :
				 type == PAXOS_ENTRY_VALUE ? 'v' : '-';
	result.conditions += !!entry->condition;
	return EXIT_DONE;
}

static size_t allocated(void)
{
	struct mallinfo2 info = mallinfo2();

	return info.uordblks + info.hblkhd;
}

static int run_merge(void)
{
	struct merge_sink sink = { take_table, take_entry };

	return merge_run(&result.merge, &sink);
}

/* Returns -1 if the order of the disks matters. */
static int run_check(void)
{
	struct survey *disk = result.merge.disk, first = disk[0];
	int code = merge_check_disks(&result.merge);

	disk[0] = disk[disks.count - 1];
	disk[disks.count - 1] = first;
	return merge_check_disks(&result.merge) == code ? code : -1;
}

/* Returns @count surveys, which end at an inaccessible page. */
static struct survey *guarded_surveys(unsigned int count)
{
	static char *pages;
	size_t size = getpagesize();

	if (!pages) {
		pages = mmap(NULL, 2 * size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
		assert(!mprotect(pages, size, PROT_READ | PROT_WRITE));
	}
	return (struct survey *)(pages + size) - count;
}

/* Runs @action on the disks that have been written, and then discards them. */
static int with_disks(int (*action)(void))
{
	struct survey *disk = guarded_surveys(disks.count);
	int code;

	memset(&result, 0, sizeof(result));
	result.merge = (struct merge) { .disk = disk, .disks = disks.count };
	for (unsigned int i = 0; i < disks.count; i++)
		assert(!survey_open(&disk[i], disks.path[i]));
	capture();
	code = action();
	release();
	free(result.merge.missing);
	while (disks.count)
		survey_close(&disk[--disks.count]);
	return code;
}

/* Are the disks accepted, or if they are to be @refused, is that for @reason? */
static bool concludes(bool refused, const char *reason)
{
	int code = with_disks(run_check);

	return refused ? code == EXIT_REFUSED && strstr(printed, reason) : !code;
}

static int merge_one(const char *log)
{
	begin_disk(1, false);
	add_slots(log);
	end_disk(strlen(log));
	return with_disks(run_merge);
}

/* ---- the tests ---- */

static void test_outcomes(void)
{
	static const struct {
		const char *name, *log, *merged;
		unsigned int conditions;	/* how many remain */
	} cases[] = {
		{ "an intact log keeps its winners and its losers", "F002s", "-v-v-", 3 },
		{ "a winner that names a missing slot loses only its condition",
		  "F 23", "-?vv", 1 },
		{ "the rival of a missing slot is listed", "F 02", "-??v", 0 },
		{ "so is the rival of a corrupt value", "F!02", "-??v", 0 },
		{ "a later condition shows that an entry lost", "F v23", "-?v-v", 2 },
		{ "so does a condition in the slot after the value", "F v32", "-?vv-", 2 },
		{ "a missing slot may have admitted an unknown node", "Fs s", "--?v", 0 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		tap_ok(!merge_one(cases[i].log) && !strcmp(result.slots, cases[i].merged) &&
		       result.conditions == cases[i].conditions, cases[i].name);
	tap_ok(!merge_one("v ") && result.table.log_format == PAXOS_LOG_FORMAT_CHECKED &&
	       result.table.last_value == 1,
	       "a missing slot raises the format to the disk's, and keeps the last value's slot");
}

static bool begins_alone(uint16_t node, uint64_t slot)
{
	const struct paxos_config *config = &result.first.newest;

	return result.merge.table_missing && result.first.slot == slot &&
	       result.first.log_format == PAXOS_LOG_FORMAT_CHECKED && config->members == 1 &&
	       config->member[0].node == node && config->member[0].voter;
}

static void test_first_table(void)
{
	tap_ok(!merge_one("Fv") && !result.merge.table_missing &&
	       !memcmp(&result.first.newest, &voters, sizeof(voters)),
	       "an untrimmed log begins with the initial voters");
	begin_disk(2, false);
	trim(2, NULL);
	add_slots("  v");
	end_disk(3);
	tap_ok(!with_disks(run_merge) && begins_alone(2, 2) && result.slots[2] == 'v',
	       "without its table, a log begins at the trim point with the node alone");
	begin_disk(4, true);
	end_disk(0);
	tap_ok(!with_disks(run_merge) && begins_alone(4, 0),
	       "a joining node is that log's voter too");
}

/*
 * Is slot @last kept?  Only the votes of nodes 2 and 3 show its value, so its voters must be known.
 * No disk has slot @hole, unless that is 0.  Node 3 has @table, unless that is NULL.
 */
static bool keeps_vote(uint64_t hole, uint64_t last, const struct paxos_table *table)
{
	static char log[SLOTS_MAX];

	memset(log, 'v', last - 1);
	log[0] = 'F';
	log[last - 1] = '\0';
	if (hole)
		log[hole - 1] = ' ';
	begin_disk(1, false);
	add_slots(log);
	end_disk(last);
	for (uint16_t node = 2; node <= NODES; node++) {
		begin_disk(node, false);
		if (table && node == NODES)
			trim(table->slot, table);
		add(PAXOS_RECORD_ACCEPTED, last, entry_of("v", last));
		end_disk(0);
	}
	assert(!with_disks(run_merge));
	return result.slots[last - 1] == 'v';
}

static void test_voters(void)
{
	const uint64_t hole = 2, unsure = hole + PAXOS_WINDOW;
	struct paxos_table *table = table_after("Fvvv");

	tap_ok(keeps_vote(0, unsure, NULL), "a majority's votes prove a value");
	tap_ok(keeps_vote(hole, unsure - 1, NULL),
	       "the voters stay known for a window after a missing slot");
	tap_ok(!keeps_vote(hole, unsure, NULL), "after that window, votes prove nothing");
	tap_ok(keeps_vote(hole, unsure, table), "unless a later table has the same voters");
	table->widened = hole;
	tap_ok(!keeps_vote(hole, unsure, table), "a table with another window does not suffice");
	table->widened = 0;
	table->newest.slot = hole;
	tap_ok(!keeps_vote(hole, unsure, table), "nor does one with a newer configuration");
}

/* The disk of @node, trimmed through the slots of @trimmed, and with those of @log after them. */
static void write_history(uint16_t node, const char *trimmed, const char *log)
{
	begin_disk(node, false);
	if (*trimmed)
		trim(strlen(trimmed), table_after(trimmed));
	add_slots(log);
	end_disk(0);
}

static void test_histories(void)
{
	static const struct {
		const char *name;
		const char *trimmed, *log;	/* the other disk is trimmed after "Fvvv" */
		bool differs;
	} cases[] = {
		{ "a log that leads to another disk's table is merged", "", "Fvvvv", false },
		{ "one that leads to another checksum is refused", "", "Fvxvv", true },
		{ "a trimmed log is compared from its own table on", "Fv", "  vx", true },
		{ "it is merged if it agrees", "Fv", "  vv", false },
		{ "two tables for one slot must agree", "Fxvv", "", true },
		{ "a vote that may not be chosen shows no difference", "", "Fvav", false },
		{ "nor does a missing slot", "", "Fv v", false },
		{ "nor does a corrupt value", "", "Fv!v", false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		write_history(1, cases[i].trimmed, cases[i].log);
		write_history(2, "Fvvv", "");
		tap_ok(concludes(cases[i].differs, "histories by slot 4,"), cases[i].name);
	}
	begin_disk(4, true);
	add_slots("Fvvv");
	end_disk(0);
	write_history(2, "Fvvv", "");
	tap_ok(!with_disks(run_check), "a joining node without a table has no history to compare");
}

/* The node was stopped for a difference by slot @diverged, and later salvaged through @salvaged. */
static void write_verdict(uint16_t node, uint64_t diverged, uint64_t salvaged)
{
	begin_disk(node, false);
	if (diverged)
		add_mark(PAXOS_RECORD_DIVERGED, diverged);
	if (salvaged)
		paxos_super_salvage(&out.super, (const u8 *)"cluster-uuid-16", salvaged, salvaged);
	end_disk(0);
}

static void test_verdicts(void)
{
	static const struct {
		const char *name;
		uint64_t salvaged;
		uint16_t other;
		uint64_t other_diverged;
		bool refused;
	} cases[] = {
		{ "a diverged disk is not merged with a peer's", 0, 2, 0, true },
		{ "it is merged with an earlier image of itself", 0, 1, 0, false },
		{ "and with another diverged disk", 0, 2, 5, false },
		{ "a salvage cancels the verdict", 5, 2, 0, false },
		{ "but not one about the first slot after the salvage", 4, 2, 0, true },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		write_verdict(1, 5, cases[i].salvaged);
		write_verdict(cases[i].other, cases[i].other_diverged, 0);
		tap_ok(concludes(cases[i].refused, "was stopped because"), cases[i].name);
	}
}

/* The allocator caches small blocks, so only a growth by a byte for each slot counts. */
static int run_and_measure(void)
{
	size_t before;

	assert(!run_check() && !run_merge());
	before = allocated();
	assert(!run_check() && !run_merge());
	return allocated() >= before + result.merge.last;
}

static void test_memory(void)
{
	static char log[SLOTS_MAX];

	memset(log, 'v', sizeof(log) - 1);
	write_history(1, "", log);
	tap_ok(!with_disks(run_and_measure), "checking and merging free their memory");
}

int main(void)
{
	/* Each survey takes large buffers, which are much cheaper to reuse than to map again. */
	mallopt(M_MMAP_THRESHOLD, 6 << 20);
	mallopt(M_TRIM_THRESHOLD, 64 << 20);
	for (unsigned int i = 0; i < NODES; i++) {
		disks.fd[i] = memfd_create("disk", MFD_CLOEXEC);
		snprintf(disks.path[i], sizeof(disks.path[i]), "/proc/self/fd/%d", disks.fd[i]);
	}
	test_outcomes();
	test_first_table();
	test_voters();
	test_histories();
	test_verdicts();
	test_memory();
	return tap_done();
}
