// SPDX-License-Identifier: GPL-2.0
/*
 * salvage --to, on journals that real replicas wrote (cluster.c) and that then lose blocks.  Each
 * result is replayed, and compared with what the cluster delivered.
 *
 *	test_salvage [COMBINATIONS]	of one zeroed block on each of three disks
 */
#include <assert.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/wait.h>
#include <unistd.h>

#include "captured.h"
#include "cluster.h"
#include "commands.h"
#include "disk/layout.h"
#include "recover/copy.h"
#include "recover/merge.h"
#include "recover/rescue.h"
#include "line.h"
#include "cli/file.h"
#include "tap.h"

#define COMBINATIONS	12
#define SKIP		"--force --skip-missing"

static struct cluster *cluster;
static bool parity;		/* do new clusters write it? */
static char target[32];
static int target_fd;
static FILE *script_output;	/* if set, only the standard error goes to printed[] */

/* The log on the target. */
static struct {
	struct inspection seen;
	struct paxos_table table;
	struct paxos_entry entry[CLUSTER_SLOTS];
	uint8_t delivered_as[CLUSTER_SLOTS];
	bool missing[CLUSTER_SLOTS];
	unsigned int missings;
} result;

static struct {
	int fd;
	uint64_t offset;
	uint8_t data[PAXOS_BLOCK_SIZE];
} zeroed[32];
static unsigned int zeroes;

/* Replaces the C library's: after this many flushes, the process dies.  Negative: never. */
static int flushes_left = -1;

int fsync(int fd)
{
	(void)fd;
	if (!flushes_left--)
		_exit(0);
	return 0;
}

static void zero_bytes(const struct node *node, uint64_t offset, size_t length)
{
	static const uint8_t none[PAXOS_BLOCK_SIZE];

	assert(zeroes < sizeof(zeroed) / sizeof(*zeroed));
	zeroed[zeroes].fd = node->fd;
	zeroed[zeroes].offset = offset;
	assert(pread(node->fd, zeroed[zeroes++].data, sizeof(none), offset) == sizeof(none));
	assert(!write_at(node->fd, none, length, offset));
}

static void zero(const struct node *node, uint64_t offset)
{
	assert(offset);
	zero_bytes(node, offset, PAXOS_BLOCK_SIZE);
}

static void zero_start(const struct node *node, unsigned int blocks)
{
	while (blocks--)
		zero_bytes(node, blocks * PAXOS_BLOCK_SIZE, PAXOS_BLOCK_SIZE);
}

static void restore(void)
{
	while (zeroes) {
		zeroes--;
		assert(!write_at(zeroed[zeroes].fd, zeroed[zeroes].data, PAXOS_BLOCK_SIZE,
				 zeroed[zeroes].offset));
	}
}

static void begin(unsigned int nodes)
{
	zeroes = 0;
	if (cluster)
		cluster_free(cluster);
	cluster = cluster_start(nodes, parity);
}

static void take_record(const struct paxos_batch_view *view, const struct paxos_record *record)
{
	struct paxos_entry entry = record->entry;
	u64 first;

	(void)view;
	if (record->type == PAXOS_RECORD_TABLE)
		assert(paxos_table_decode(&result.table, entry.value.data, entry.value.length));
	if (record->type != PAXOS_RECORD_LEARNED)
		return;
	buf_own_value(&entry.value);
	result.entry[record->slot] = entry;
	result.delivered_as[record->slot] = paxos_table_apply(&result.table, &entry, &first);
	result.missing[record->slot] = entry.id.origin == 65535 &&
				       record->ballot == paxos_ballot(1, 1);
	result.missings += result.missing[record->slot];
}

static void forget_result(void)
{
	for (unsigned int slot = 0; slot < CLUSTER_SLOTS; slot++)
		paxos_entry_clear(&result.entry[slot]);
	free(result.seen.live);
	memset(&result, 0, sizeof(result));
}

static bool read_target(void)
{
	struct paxos_config config = { .members = cluster->nodes };
	int code;

	for (unsigned int i = 0; i < cluster->nodes; i++)
		config.member[i] = (struct paxos_config_member) { .node = i + 1, .voter = true };
	forget_result();
	paxos_table_first(&result.table, &config);
	code = image_open(target, &result.seen.image) ?: inspect_replay(&result.seen, take_record);
	image_close(&result.seen.image);
	return !code && result.seen.outcome == OUTCOME_OK;
}

static int run(const char *line)
{
	int code;

	capture();
	if (script_output)
		stdout = script_output;
	code = line_run(&salvage_command, line);
	stdout = stderr;
	release();
	return code;
}

/* Salvages @own's disk, with those of up to two other nodes, to an empty target. */
static int salvage(const struct node *own, const struct node *a, const struct node *b,
		   const char *options)
{
	char line[256];
	int code;

	assert(!ftruncate(target_fd, 0));
	forget_result();
	snprintf(line, sizeof(line), "%s --to %s %s %s %s %s %s", own->path, target, options,
		 a ? "--from" : "", a ? a->path : "", b ? "--from" : "", b ? b->path : "");
	code = run(line);
	assert(code ? !lseek(target_fd, 0, SEEK_END) : read_target());
	return code;
}

static bool kept(uint64_t slot)
{
	return paxos_entry_equal(&result.entry[slot], &cluster->chosen[slot]) &&
	       result.delivered_as[slot] == cluster->delivered_as[slot];
}

static uint64_t shared_through(void)
{
	return result.seen.lineage.ancestors ? result.seen.lineage.ancestor[0].through : 0;
}

/* Is every slot kept, except for @lost, which is marked and ends the agreement with the old log? */
static bool all_kept_but(uint64_t lost)
{
	for (uint64_t slot = result.seen.trim + 1; slot <= cluster->last; slot++)
		if (slot == lost ? !result.missing[slot] : !kept(slot))
			return false;
	return !lost || shared_through() == lost - 1;
}

static bool says(const char *format, uint64_t number)
{
	char text[80];

	snprintf(text, sizeof(text), format, number);
	return strstr(printed, text);
}

/* Returns the slot of the last value. */
static uint64_t propose(struct node *node, unsigned int count, size_t length)
{
	static unsigned int number;
	char text[PAXOS_VALUE_MAX];
	uint64_t slot = 0;

	while (count--) {
		snprintf(text, sizeof(text), "%0*u", (int)length, ++number);
		slot = cluster_propose(cluster, node, text);
		assert(slot);
	}
	return slot;
}

static struct node *after(const struct node *node)
{
	return &cluster->node[node->id % 3 + 1];
}

/* A disk that is in no cluster, with the contents of @fd.  Two exist at a time. */
static struct node *copy_of(int fd)
{
	static struct node copies[2];
	static unsigned int turn;
	struct node *copy = &copies[turn++ % 2];
	off_t from = 0;

	if (!copy->fd)
		copy->fd = memfd_create("copy", 0);
	snprintf(copy->path, sizeof(copy->path), "/proc/self/fd/%d", copy->fd);
	assert(!lseek(copy->fd, 0, SEEK_SET) &&
	       sendfile(copy->fd, fd, &from, PAXOS_DEVICE_MIN) == PAXOS_DEVICE_MIN);
	return copy;
}

static void interrupt(const struct node *node)
{
	bool safe = true, refused = false, accepted = false;
	char line[128];

	snprintf(line, sizeof(line), "%s --to %s --force", node->path, target);
	for (int flushes = 0; flushes < 2 + (int)PAXOS_SUPER_COPIES; flushes++) {
		assert(!ftruncate(target_fd, 0) && !fflush(stdout));
		if (!fork()) {
			flushes_left = flushes;
			_exit(run(line));
		}
		wait(NULL);
		capture();
		if (read_target()) {
			accepted = true;
			safe &= all_kept_but(0);
		} else {
			refused = true;
			safe &= !result.seen.good;
		}
		release();
	}
	tap_ok(safe && refused && accepted, "an interrupted salvage leaves the whole log or no disk");
}

static void lone_voter(void)
{
	struct node *node;
	uint64_t slot, big;
	char line[128];

	begin(1);
	node = &cluster->node[1];
	slot = propose(node, 3, 10);
	big = propose(node, 1, 9000);
	propose(node, 3, 10);
	interrupt(node);

	zero(node, node->last_at[slot]);
	snprintf(line, sizeof(line), "%s --force", node->path);
	tap_ok(run(line) == EXIT_UNHEALTHY && strstr(printed, "--to BLANK"),
	       "a damaged disk is not salvaged in place, and the error names --to");
	tap_ok(salvage(node, NULL, NULL, "--force") == EXIT_UNHEALTHY &&
	       says("missing: slot %lu\n", slot), "a missing slot is listed, and --force is not enough");
	tap_ok(salvage(node, NULL, NULL, "--skip-missing") == EXIT_REFUSED &&
	       strstr(printed, "salvage only if the group cannot recover"),
	       "nothing is written without --force");
	tap_ok(!salvage(node, NULL, NULL, SKIP " --json") && all_kept_but(slot) &&
	       says("\"missing\":[{\"first\":%lu,", slot) && result.seen.voters == 1,
	       "a lone voter loses only the slot in its lost batch");
	snprintf(line, sizeof(line), "%s --to %s " SKIP, node->path, target);
	tap_ok(run(line) == EXIT_REFUSED && strstr(printed, "already exists") && read_target() &&
	       all_kept_but(slot),
	       "a target that holds data is refused, even with --force");
	snprintf(line, sizeof(line), "%s --to %s " SKIP, node->path, node->path);
	tap_ok(run(line) == EXIT_USAGE && strstr(printed, "is being read"),
	       "a source cannot be the target");
	restore();

	zero(node, node->last_at[big] + PAXOS_BLOCK_SIZE);
	tap_ok(!salvage(node, NULL, NULL, SKIP) && all_kept_but(big), "a corrupt value is missing");
	script_output = tmpfile();
	tap_ok(salvage(node, NULL, NULL, "--brief --force") && says("missing: slot %lu\n", big) &&
	       !salvage(node, NULL, NULL, "--brief " SKIP) && says("missing: slot %lu\n", big) &&
	       ftell(script_output) == 37,
	       "with --brief, the output is only the UUID, and the standard error lists the losses");
	fclose(script_output);
	script_output = NULL;
	restore();

	zero(node, node->last_at[1]);
	tap_ok(!salvage(node, NULL, NULL, SKIP) && all_kept_but(1) &&
	       result.seen.log_format == le32_to_cpu(node->super.version),
	       "without slot 1, the log keeps its format and has no ancestor");
	restore();

	zero(node, node->last_at[cluster->last]);
	tap_ok(salvage(node, NULL, NULL, "--force") == EXIT_UNHEALTHY &&
	       says("any slots after %lu\n", cluster->last - 1), "a lost last batch is reported");
	restore();

	zero(node, node->end + 2 * PAXOS_BLOCK_SIZE);
	node->super.state = PAXOS_SUPER_FORGOTTEN;
	assert(!super_replace(node->fd, &node->super, 0, &node->super, PAXOS_DEVICE_MIN));
	tap_ok(!salvage(node, NULL, NULL, "--force") && all_kept_but(0) &&
	       shared_through() == cluster->last,
	       "a forgotten disk whose damage is in free space loses nothing");
	restore();

	assert(!salvage(node, NULL, NULL, "--force"));
	node = copy_of(target_fd);
	zero_bytes(node, PAXOS_RING_OFFSET + PAXOS_BLOCK_SIZE, PAXOS_SECTOR_SIZE);
	tap_ok(!salvage(node, NULL, NULL, SKIP) && all_kept_but(big) &&
	       result.seen.lineage.ancestor[1].through == big - 1,
	       "a missing slot also limits the earlier ancestors");
	zeroes = 0;

	node = &cluster->node[1];
	cluster_run(cluster, 2000);
	assert(cluster_trim(cluster, node, slot));
	propose(node, 2, 10);
	zero(node, node->table_at);
	tap_ok(salvage(node, NULL, NULL, "--force") == EXIT_UNHEALTHY &&
	       says("the table at slot %lu", slot) && !salvage(node, NULL, NULL, SKIP) &&
	       all_kept_but(0) && !shared_through(),
	       "without any table, the values are kept and the log has no ancestor");
}

static void wrapped_ring(void)
{
	struct paxos_super outdated;
	struct node *node;
	uint64_t slot;

	begin(1);
	node = &cluster->node[1];
	outdated = node->super;
	outdated.version = cpu_to_le32(PAXOS_DISK_VERSION);
	slot = propose(node, 490, 30000);
	cluster_run(cluster, 2000);
	assert(cluster_trim(cluster, node, slot - 5));
	while (node->end != PAXOS_RING_OFFSET)
		slot = propose(node, 1, 10);
	propose(node, 3, 10);
	zero(node, node->last_at[slot]);
	tap_ok(!salvage(node, NULL, NULL, SKIP) && all_kept_but(slot) &&
	       !strstr(printed, "any slots"), "the search for the next batch wraps with the ring");
	restore();
	assert(!super_replace(node->fd, &outdated, 0, &outdated, PAXOS_DEVICE_MIN));
	zero_start(node, 2);
	tap_ok(!salvage(node, NULL, NULL, "--force") && all_kept_but(0) &&
	       result.seen.trim == le64_to_cpu(node->super.trim) &&
	       result.seen.super->version == node->super.version,
	       "the journal corrects the start, trim point and version of an outdated superblock");
}

static void stale_entries(void)
{
	struct node *old, *leader, *third, *image, *bystander, *informed;
	uint64_t slot;

	begin(3);
	old = cluster_leader(cluster);
	slot = propose(old, 3, 10) + 1;
	old->isolated = true;
	cluster_propose(cluster, old, "never chosen here");
	image = copy_of(old->fd);
	bystander = copy_of(after(old)->fd);
	leader = cluster_leader(cluster);
	third = after(leader) == old ? after(old) : after(leader);
	informed = after(after(old));
	propose(leader, 3, 10);
	tap_ok(!salvage(old, leader, NULL, "--force") && all_kept_but(0),
	       "an accepted entry yields to the chosen one on another disk");

	old->isolated = false;
	cluster_run(cluster, 3000);
	propose(leader, 3, 10);
	assert(old->first_at[slot] != old->last_at[slot]);
	zero(old, old->last_at[slot]);
	tap_ok(!salvage(old, NULL, NULL, SKIP) && result.missing[slot] && shared_through() < slot,
	       "an entry that a lost batch may have replaced is not used");
	zero(leader, leader->last_at[slot]);
	zero(third, third->last_at[slot]);
	tap_ok(!salvage(old, leader, third, SKIP) && result.missing[slot],
	       "nor is it used when it is the only entry left on three disks");
	tap_ok(!strstr(printed, "--latest") && !salvage(old, leader, third, "--latest " SKIP) &&
	       result.missing[slot], "not even with --latest");
	tap_ok(!salvage(informed, image, bystander, SKIP) && result.missing[slot],
	       "nor is it taken from earlier images of a majority");
	restore();
	zero(old, old->last_at[slot]);
	tap_ok(!salvage(old, third, NULL, "--force") && all_kept_but(0),
	       "another disk supplies the chosen entry");
}

/* A node that only learns the outcome of a higher ballot keeps its old promise. */
static void earlier_images(void)
{
	struct node *old, *leader, *image;
	uint64_t slot;

	begin(3);
	old = cluster_leader(cluster);
	slot = propose(old, 3, 10) + 1;
	old->muted = true;
	cluster_propose(cluster, after(old), "chosen in a later slot");
	old->muted = false;
	old->misses_ballots = true;
	old->isolated = true;
	image = copy_of(after(old)->fd);
	leader = cluster_leader(cluster);
	propose(leader, 1, 10);
	old->isolated = false;
	cluster_run(cluster, 3000);
	zero(old, old->last_at[slot]);
	tap_ok(!salvage(old, image, NULL, SKIP) && result.missing[slot],
	       "an earlier image does not confirm an entry that a lost LEARNED record replaced");
	tap_ok(salvage(old, image, NULL, "--force") && strstr(printed, "add --latest") &&
	       strstr(printed, "add --latest") < strstr(printed, "add --skip-missing"),
	       "only the operator can tell, so the refusal names --latest first");
	restore();
	old->isolated = true;
	propose(leader, 1, 10);
	old->isolated = false;
	cluster_run(cluster, 3000);
	zero(old, old->last_at[slot]);
	tap_ok(!salvage(old, image, NULL, SKIP) && result.missing[slot],
	       "and the slot is missing if a later one shows the higher ballot");
}

/* Zeroes the batches of @node from device offset @start on. */
static void zero_tail(const struct node *node, uint64_t start)
{
	for (; start < node->end; start += PAXOS_BLOCK_SIZE)
		zero(node, start);
}

static void lost_elections(void)
{
	struct node *old, *one, *other, *image[2];
	uint64_t slot, start[2];
	char from[128];

	begin(3);
	old = cluster_leader(cluster);
	one = after(old);
	other = after(one);
	slot = propose(old, 3, 10) + 1;
	old->isolated = true;
	cluster_propose(cluster, old, "never chosen");
	image[0] = copy_of(one->fd);
	image[1] = copy_of(other->fd);
	start[0] = one->end;
	start[1] = other->end;
	propose(cluster_leader(cluster), 1, 10);
	zero_tail(one, start[0]);
	zero_tail(other, start[1]);
	tap_ok(!salvage(old, one, other, SKIP) && result.missing[slot],
	       "the ends of two journals may hide a whole election");
	snprintf(from, sizeof(from), SKIP " --from %s --from %s", image[0]->path, image[1]->path);
	tap_ok(!salvage(old, one, other, from) && result.missing[slot],
	       "earlier images of those journals do not exclude that");
}

/* Only the images are old, and only the current disk has lost its end. */
static void outdated_images(void)
{
	struct node *old, *own, *image[2];
	uint64_t slot, last;

	begin(3);
	old = cluster_leader(cluster);
	own = after(old);
	propose(old, 3, 10);
	image[0] = copy_of(old->fd);
	image[1] = copy_of(after(own)->fd);
	last = propose(old, 4, 10);
	zero_tail(own, own->last_at[last]);
	tap_ok(salvage(own, image[0], image[1], "--force") == EXIT_UNHEALTHY &&
	       says("any slots after %lu\n", last - 1) && strstr(printed, "earlier image"),
	       "images that lack the votes for a chosen slot cannot vouch for the end of the log");
	tap_ok(salvage(own, image[0], image[1], "--latest " SKIP) == EXIT_REFUSED &&
	       strstr(printed, "omit --latest"), "--latest is refused for such images");
	tap_ok(!salvage(own, old, after(own), "--force") && all_kept_but(0), "their disks can vouch");
	restore();

	begin(3);
	old = cluster_leader(cluster);
	slot = propose(old, 3, 10) + 1;
	cluster_run(cluster, 2000);
	old->isolated = true;
	cluster_propose(cluster, old, "never chosen");
	cluster_propose(cluster, old, "nor this");
	image[0] = copy_of(after(old)->fd);
	image[1] = copy_of(after(after(old))->fd);
	own = after(cluster_leader(cluster));
	if (own == old)
		own = after(old);
	assert(propose(cluster_leader(cluster), 1, 10) == slot + 1);
	zero(own, own->last_at[slot + 1]);
	tap_ok(!salvage(own, old, image[own == after(old)], SKIP) && result.missing[slot + 1],
	       "images that lack the promises for a ballot cannot vouch for an undecided entry");
}

static void votes_out_of_order(void)
{
	struct node *leader, *follower;
	uint64_t slot;

	begin(3);
	leader = cluster_leader(cluster);
	follower = after(leader);
	slot = propose(leader, 2, 10) + 2;
	after(follower)->isolated = true;
	leader->isolated = true;
	cluster_propose(cluster, leader, "sent twice");
	leader->isolated = false;
	assert(propose(leader, 1, 10) == slot);
	assert(follower->last_at[slot] < follower->last_at[slot - 1]);
	zero_tail(leader, leader->last_at[slot]);
	zero(follower, follower->last_at[slot]);
	tap_ok(salvage(leader, follower, after(follower), "--force") == EXIT_UNHEALTHY &&
	       says("any slots after %lu\n", slot - 1),
	       "a late vote for an earlier slot does not hide a lost last slot");
}

static void rebuilt_batches(void)
{
	uint8_t stale[PAXOS_BLOCK_SIZE];
	struct node *node;
	uint64_t slot, big;

	begin(1);
	node = &cluster->node[1];
	slot = propose(node, 3, 10);
	big = propose(node, 1, 9000);
	propose(node, 3, 10);
	zero(node, node->last_at[slot - 1]);
	zero(node, node->last_at[big] + PAXOS_BLOCK_SIZE);
	tap_ok(!salvage(node, NULL, NULL, "--force") && all_kept_but(0),
	       "parity restores a lost batch and a corrupt value");
	restore();
	zero(node, node->last_at[slot - 1]);
	zero(node, node->last_at[slot]);
	tap_ok(!salvage(node, NULL, NULL, SKIP) && all_kept_but(slot - 1),
	       "it restores the second of two lost batches");
	restore();
	zero(node, node->last_at[slot]);
	zero(node, node->last_at[big]);
	tap_ok(!salvage(node, NULL, NULL, SKIP) && kept(big),
	       "and a corrupt value after a lost batch");
	restore();

	cluster_run(cluster, 2000);
	assert(cluster_trim(cluster, node, slot));
	propose(node, 2, 10);
	zero(node, node->table_at);
	tap_ok(!salvage(node, NULL, NULL, "--force") && all_kept_but(0) &&
	       shared_through() == cluster->last, "parity restores the table");
	restore();

	assert(pread(node->fd, stale, sizeof(stale), PAXOS_RING_OFFSET) == sizeof(stale));
	while (node->end < PAXOS_RING_MIN / 2)
		slot = propose(node, 1, 60000);
	cluster_run(cluster, 2000);
	assert(cluster_trim(cluster, node, slot - 1));
	while (node->end != PAXOS_RING_OFFSET)
		propose(node, 1, 60000);
	propose(node, 3, 10);
	assert(!write_at(node->fd, stale, sizeof(stale), PAXOS_RING_OFFSET));
	tap_ok(!salvage(node, NULL, NULL, "--force") && all_kept_but(0),
	       "and a lost write, whose block still has a batch of the ring's previous pass");
}

/* Zeroes a block, or gives it the @stale contents that a lost write would leave. */
static void lose_block(const struct node *node, uint64_t offset, const uint8_t *stale)
{
	zero(node, offset);
	assert(!stale || !write_at(node->fd, stale, PAXOS_BLOCK_SIZE, offset));
}

/* Whichever block of a batch is lost, and however, the loss of its predecessor does not matter. */
static void rebuilt_after_a_gap(void)
{
	static uint8_t formatted[64 * PAXOS_BLOCK_SIZE];
	unsigned int failures = 0;
	uint64_t small, big, start;
	struct node *node;

	begin(1);
	node = &cluster->node[1];
	start = node->end;
	assert(pread(node->fd, formatted, sizeof(formatted), start) == sizeof(formatted));
	small = propose(node, 3, 10);
	big = propose(node, 1, 6000);
	propose(node, 3, 10);
	for (uint64_t at = node->last_at[small]; at < node->last_at[big + 1];
	     at += PAXOS_BLOCK_SIZE) {
		uint64_t slot = at < node->last_at[big] ? small : big;
		uint64_t before = node->last_at[slot - 1];

		for (unsigned int stale = 0; stale < 3; stale++) {
			lose_block(node, before, stale == 1 ? formatted + (before - start) : NULL);
			lose_block(node, at, stale == 2 ? formatted + (at - start) : NULL);
			failures += salvage(node, NULL, NULL, SKIP) || !kept(slot);
			restore();
		}
	}
	tap_ok(!failures, "parity restores the batch after a gap, with zeroed or stale blocks");
}

static void evicted_clients(void)
{
	struct node *node;
	uint64_t slot;

	begin(1);
	node = &cluster->node[1];
	for (uint64_t client = 1; client <= PAXOS_CLIENTS_MAX; client++)
		assert(cluster_propose_as(cluster, node, "first", client, 1));
	slot = cluster_propose_as(cluster, node, "keeps client 1 in the table", 1, 2);
	assert(cluster_propose_as(cluster, node, "evicts client 2", PAXOS_CLIENTS_MAX + 1, 1));
	assert(cluster_propose_as(cluster, node, "acknowledged", 1, 3) == slot + 2);
	propose(node, 1, 10);
	zero(node, node->last_at[slot]);
	tap_ok(!salvage(node, NULL, NULL, SKIP) && result.missings == 1 &&
	       result.delivered_as[slot + 2] == PAXOS_ENTRY_VALUE,
	       "a client that only the merged log evicts keeps its later values");
}

#define DRAWN_CLIENTS	(PAXOS_CLIENTS_MAX + 200)
#define DRAWN_SLOTS	6000

/* A client that retries some values.  Like libpaxos, it takes a new id when it is evicted. */
struct drawn_client {
	uint64_t id, sequence;
	uint32_t value;			/* the slot where its latest value first appeared */
	bool delivered;			/* that value, in the old log */
};

static struct paxos_entry draw_entry(struct drawn_client *client, uint32_t slot)
{
	if (!client->delivered) {
		client->id = slot;
		client->sequence = 1;
		client->value = client->value ?: slot;
	} else if (random() % 4) {
		client->sequence++;
		client->value = slot;
		client->delivered = false;
	}
	return (struct paxos_entry) {
		.type = PAXOS_ENTRY_VALUE,
		.id = {
			.origin = 1, .client = true,
			.incarnation = client->id, .sequence = client->sequence,
		},
		.value = { .data = (const u8 *)&client->value, .length = sizeof(client->value) },
	};
}

/* Applies a random log to one table, and the same log with @holes missing slots to another. */
static void deduplication(unsigned int log_format, unsigned int holes)
{
	struct paxos_config config = { .members = 1, .member[0] = { .node = 1, .voter = true } };
	struct drawn_client clients[DRAWN_CLIENTS] = { 0 };
	unsigned int lost = 0, twice = 0, rescued = 0, listed = 0;
	struct rescue *rescue = rescue_new(1ull << 40);
	static struct paxos_table old, merged;
	bool seen[DRAWN_SLOTS + 1] = { 0 };
	u64 first;

	srandom(log_format);
	paxos_table_first(&old, &config);
	old.log_format = log_format;
	merged = old;
	for (uint32_t slot = 1; slot <= DRAWN_SLOTS; slot++) {
		struct drawn_client *client = &clients[random() % DRAWN_CLIENTS];
		struct paxos_entry entry = draw_entry(client, slot);
		bool wanted = paxos_table_apply(&old, &entry, &first) == PAXOS_ENTRY_VALUE;
		bool hole = slot >= DRAWN_SLOTS / 2 && slot < DRAWN_SLOTS / 2 + holes;

		client->delivered |= wanted;
		if (hole || (slot > DRAWN_SLOTS / 2 && !rescue_entry(rescue, &merged, &entry))) {
			entry.type = PAXOS_ENTRY_NOOP;
			rescue_skip(rescue);
			listed += !hole;
		}
		rescued += entry.id.incarnation != client->id;
		if (paxos_table_apply(&merged, &entry, &first) == PAXOS_ENTRY_VALUE) {
			twice += seen[client->value];
			seen[client->value] = true;
		}
		lost += wanted && !seen[client->value] && entry.type == PAXOS_ENTRY_VALUE;
	}
	rescue_free(rescue);
	printf("# format %u, %u holes: %u rescued, %u listed, %u lost, %u delivered twice\n",
	       log_format, holes, rescued, listed, lost, twice);
	tap_ok(!lost && !twice && rescued && listed,
	       "after missing slots, each client's value is delivered once or listed");
}

/* Slot 3 is missing.  The last two values were reordered, so the first copy of 7 was a no-op. */
static void ordered_stream(bool client)
{
	static const unsigned int sequences[] = { 1, 2, 3, 4, 5, 7, 6, 7 };
	struct paxos_config config = { .members = 1, .member[0] = { .node = 1, .voter = true } };
	struct rescue *rescue = rescue_new(1ull << 40);
	static struct paxos_table table;
	unsigned int delivered = 0;
	u64 first;

	paxos_table_first(&table, &config);
	table.log_format = PAXOS_LOG_FORMAT;
	for (size_t i = 0; i < ARRAY_SIZE(sequences); i++) {
		struct paxos_entry entry = {
			.type = i == 2 ? PAXOS_ENTRY_NOOP : PAXOS_ENTRY_VALUE,
			.ordered = i != 2,
			.id = { .origin = 1, .client = client, .incarnation = 1, .nonce = !client,
				.sequence = sequences[i] },
		};

		if (i == 2)
			rescue_skip(rescue);
		rescue_order(rescue, &table, &entry);
		if (paxos_table_apply(&table, &entry, &first) == PAXOS_ENTRY_VALUE)
			delivered = 10 * delivered + sequences[i];
	}
	rescue_free(rescue);
	tap_ok(delivered == 124567, "a stream keeps its values and their order after a missing slot");
}

/* Slot 1 is missing, so a window's last value is not recognized as early.  All follow it twice. */
static void overtaken_stream(void)
{
	const unsigned int window = PAXOS_INFLIGHT_WIDE_MAX;
	unsigned int copies[PAXOS_INFLIGHT_WIDE_MAX] = { 0 }, once = 0;
	struct paxos_config config = { .members = 1, .member[0] = { .node = 1, .voter = true } };
	struct rescue *rescue = rescue_new(1ull << 40);
	static struct paxos_table table;
	u64 first;

	paxos_table_first(&table, &config);
	table.log_format = PAXOS_LOG_FORMAT;
	rescue_skip(rescue);
	for (unsigned int i = window - 1; i < 3 * window; i++) {
		struct paxos_entry entry = {
			.type = PAXOS_ENTRY_VALUE,
			.ordered = true,
			.id = { .origin = 1, .client = true, .incarnation = 1,
				.sequence = i % window + 1 },
		};

		rescue_entry(rescue, &table, &entry);
		rescue_order(rescue, &table, &entry);
		if (paxos_table_apply(&table, &entry, &first) == PAXOS_ENTRY_VALUE)
			copies[i % window]++;
	}
	for (unsigned int i = 0; i < window; i++)
		once += copies[i] == 1;
	rescue_free(rescue);
	tap_ok(once == window, "the values that an early one overtakes are kept once");
}

static void single_copies(void)
{
	struct node *leader, *follower, *absent;
	uint64_t slot, last;

	begin(3);
	leader = cluster_leader(cluster);
	follower = after(leader);
	absent = after(follower);
	propose(leader, 2, 10);
	absent->isolated = true;
	slot = propose(leader, 2, 10);
	last = propose(leader, 4, 10);

	zero(leader, leader->last_at[slot]);
	zero(follower, follower->last_at[slot + 1]);
	tap_ok(!salvage(absent, leader, follower, "--force") && all_kept_but(0),
	       "one copy suffices if the promises exclude a higher ballot");
	restore();
	zero(leader, leader->last_at[last]);
	tap_ok(!salvage(leader, follower, absent, "--force") && all_kept_but(0) &&
	       shared_through() < last, "an acknowledged value above every commit index is kept");
	restore();
	tap_ok(!salvage(absent, leader, follower, "--force") && shared_through() == last,
	       "the votes of a majority prove such a value chosen");
}

/* Only @follower has a copy of @slot, and only @leader has a commit index that covers it. */
static void one_copy_and_one_witness(void)
{
	struct node *leader, *follower, *absent;
	uint64_t slot;

	begin(3);
	leader = cluster_leader(cluster);
	follower = after(leader);
	absent = after(follower);
	propose(leader, 2, 10);
	absent->isolated = true;
	slot = propose(leader, 1, 10);
	follower->isolated = true;
	cluster_propose(cluster, leader, "its batch has the commit index");
	zero(leader, leader->last_at[slot]);
	tap_ok(!salvage(leader, follower, absent, SKIP) && result.missing[slot] &&
	       strstr(printed, "--latest recovers 1 "),
	       "an entry with one copy and one witness is missing, with a note about --latest");
	tap_ok(!salvage(leader, follower, absent, "--latest --force") && all_kept_but(0) &&
	       shared_through() >= slot, "--latest recovers it");
}

static void lost_superblocks(void)
{
	struct node *leader, *follower, *absent;
	uint64_t slot, last;
	char line[128];

	begin(3);
	leader = cluster_leader(cluster);
	follower = after(leader);
	absent = after(follower);
	propose(leader, 16, 10);
	absent->isolated = true;
	slot = propose(leader, 2, 10);
	last = propose(leader, 4, 10);
	for (unsigned int blocks = 2; blocks <= 16; blocks += 14) {
		zero(leader, leader->last_at[slot]);
		zero_start(follower, blocks);
		tap_ok(!salvage(leader, follower, absent, "--force") && all_kept_but(0),
		       "a disk whose start is zeroed supplies the only copy of a value");
		tap_ok(!salvage(follower, leader, absent, "--force") && all_kept_but(0) &&
		       strstr(printed, "claims may be out of date"), "and its node can continue");
		restore();
	}
	zero_start(follower, 2);
	snprintf(line, sizeof(line), "%s --force", follower->path);
	tap_ok(run(line) == EXIT_UNHEALTHY && strstr(printed, "--to BLANK"),
	       "it is not salvaged in place, and the error names --to");
	zero(follower, paxos_super_offset(3, PAXOS_DEVICE_MIN));
	tap_ok(!salvage(follower, NULL, NULL, "--force") && all_kept_but(0), "one copy is enough");
	restore();

	/* Only @follower has the last vote, and the leader's lost one could be newer. */
	zero(leader, leader->last_at[last]);
	zero(absent, absent->end);
	tap_ok(!salvage(leader, follower, absent, SKIP) && kept(last),
	       "the promises on three disks limit the ballots of their lost last batches");
	zero_start(absent, 2);
	tap_ok(!salvage(leader, follower, absent, SKIP) && result.missing[last],
	       "but not if the newest superblock of one may be lost");
}

static struct paxos_entry value_of(uint16_t origin, uint64_t client, uint64_t sequence)
{
	return (struct paxos_entry) {
		.type = PAXOS_ENTRY_VALUE,
		.id = {
			.origin = origin, .client = client,
			.incarnation = client ?: 1, .sequence = sequence,
		},
	};
}

/* The type as which the merged log delivers @entry; 0 if it is listed as missing. */
static unsigned int merged_as(struct rescue *rescue, struct paxos_table *table,
			      struct paxos_entry entry)
{
	u64 first;

	return rescue_entry(rescue, table, &entry) ? paxos_table_apply(table, &entry, &first) : 0;
}

/* After a missing slot, the merged table admits, removes and forgets what the old one did not. */
static void diverging_tables(void)
{
	struct paxos_config config = { .members = 1, .member = { { 1, true }, { 2, true } } };
	struct paxos_entry raise = { .type = PAXOS_ENTRY_FORMAT, .id.sequence = 2 };
	struct rescue *rescue = rescue_new(1ull << 40);
	static struct paxos_table table;
	bool rescued;

	paxos_table_first(&table, &config);
	rescued = merged_as(rescue, &table, value_of(2, 0, 1)) == PAXOS_ENTRY_VALUE;
	config.members = 2;
	paxos_table_first(&table, &config);
	table.slot = 2;
	tap_ok(rescued && merged_as(rescue, &table, value_of(2, 0, 1)) != PAXOS_ENTRY_VALUE &&
	       merged_as(rescue, &table, value_of(2, 0, 2)) == PAXOS_ENTRY_VALUE,
	       "a rescued value is not delivered again after its origin is admitted");
	table.removed[table.removed_count++] = 3;
	tap_ok(!merged_as(rescue, &table, value_of(3, 0, 1)),
	       "a value is listed if only the merged log may have removed its origin");

	for (uint64_t client = 1; client <= PAXOS_CLIENTS_MAX + 1; client++)
		merged_as(rescue, &table, value_of(1, client, 1));
	rescued = merged_as(rescue, &table, value_of(1, 1, 2)) == PAXOS_ENTRY_VALUE;
	merged_as(rescue, &table, raise);
	tap_ok(rescued && merged_as(rescue, &table, value_of(1, 1, 3)) == PAXOS_ENTRY_VALUE &&
	       merged_as(rescue, &table, value_of(1, 1, 2)) != PAXOS_ENTRY_VALUE,
	       "a rescued value is not delivered again after its client's eviction is forgotten");
	rescue_free(rescue);
}

static void foreign_disks(void)
{
	struct node *one, *other;

	begin(3);
	propose(cluster_leader(cluster), 3, 10);
	other = copy_of(cluster->node[2].fd);
	begin(3);
	propose(cluster_leader(cluster), 3, 10);
	one = &cluster->node[1];
	tap_ok(salvage(one, other, NULL, SKIP) == EXIT_REFUSED && strstr(printed, "bootstraps"),
	       "a disk of an earlier bootstrap with the same UUID is refused");
	assert(!salvage(&cluster->node[2], NULL, NULL, "--force"));
	other = copy_of(target_fd);
	tap_ok(salvage(one, other, NULL, SKIP) == EXIT_REFUSED &&
	       strstr(printed, "another cluster"),
	       "a disk of another salvage or cluster is refused");
}

/* Several leaders, entries that were never chosen, a membership change, and different trims. */
static uint64_t write_history(void)
{
	uint64_t config;

	begin(4);
	propose(cluster_leader(cluster), 4, 10);
	cluster_run(cluster, 2000);
	assert(cluster_trim(cluster, &cluster->node[2], 3));
	config = cluster_remove(cluster, &cluster->node[1], 4);
	assert(config);
	cluster_run(cluster, 2000);
	cluster->node[4].isolated = true;
	for (unsigned int round = 0; round < 3; round++) {
		struct node *old = cluster_leader(cluster);

		propose(after(old), 2, 10);
		propose(old, 1, 6000);
		old->isolated = true;
		cluster_propose(cluster, old, "proposed in isolation");
		cluster_propose(cluster, old, "this one too");
		propose(cluster_leader(cluster), 3, 10);
		old->isolated = false;
		cluster_run(cluster, 3000);
		if (!round)
			assert(cluster_trim(cluster, &cluster->node[3], config + 100));
	}
	after(cluster_leader(cluster))->isolated = true;
	propose(cluster_leader(cluster), 4, 10);
	return config;
}

static void tables(uint64_t config)
{
	struct node *node = cluster->node;

	zero(&node[3], node[3].table_at);
	tap_ok(!salvage(&node[3], &node[2], &node[1], "--force") && all_kept_but(0) &&
	       result.seen.trim == config + 100, "a lost table is computed from an earlier one");
	restore();
	zero(&node[2], node[2].table_at);
	tap_ok(!salvage(&node[2], &node[3], NULL, SKIP) &&
	       result.delivered_as[4] == PAXOS_ENTRY_VALUE &&
	       says("is trimmed through slot %lu", config + 100),
	       "a later table on another disk does not displace intact values");
	restore();
	zero(&node[1], node[1].last_at[2]);
	tap_ok(!salvage(&node[1], &node[2], &node[3], SKIP) && result.missing[2] &&
	       kept(3) && kept(cluster->last) && says("is trimmed through slot %lu", 3),
	       "a slot that the other disks have trimmed is missing");
	restore();
	zero(&node[1], node[1].last_at[4]);
	tap_ok(!salvage(&node[1], &node[2], &node[3], "--force") && all_kept_but(0),
	       "their promises still confirm an entry whose commit index is lost");
	restore();
	zero_bytes(&node[1], node[1].last_at[config] + PAXOS_SECTOR_SIZE, PAXOS_SECTOR_SIZE);
	tap_ok(!salvage(&node[1], &node[2], &node[3], "--force") && all_kept_but(0),
	       "a corrupt configuration is taken from another disk");
	restore();
	zero(&node[1], node[1].last_at[2]);
	zero(&node[1], node[1].last_at[cluster->last]);
	tap_ok(!salvage(&node[1], &node[2], &node[3], "--latest " SKIP) && result.missing[2] &&
	       kept(cluster->last), "a later table shows that a missing slot changed no voters");
	zero(&node[1], node[1].last_at[config]);
	zero(&node[2], node[2].last_at[config]);
	tap_ok(!salvage(&node[1], &node[2], &node[3], "--latest " SKIP) && result.missing[config] &&
	       result.missing[cluster->last], "but not if it has a change that the merged log lacks");
	restore();
	tap_ok(salvage(&node[4], &node[1], NULL, SKIP) == EXIT_REFUSED &&
	       strstr(printed, "not a member"), "a removed node cannot continue");
}

/* Without a table, the other origins are non-members, as they are after a lost configuration. */
static void lost_membership(void)
{
	struct node *node = &cluster->node[3];
	unsigned int adopted = 0;
	bool same = true;

	zero(node, node->table_at);
	assert(!salvage(node, NULL, NULL, SKIP));
	for (uint64_t slot = result.seen.trim + 1; slot <= result.seen.delivered; slot++) {
		const struct paxos_value *value = &cluster->chosen[slot].value;

		if (cluster->delivered_as[slot] != PAXOS_ENTRY_VALUE || result.missing[slot])
			continue;
		adopted += cluster->chosen[slot].id.origin != node->id;
		same &= result.delivered_as[slot] == PAXOS_ENTRY_VALUE &&
			!memcmp(result.entry[slot].value.data, value->data, value->length);
	}
	tap_ok(same && adopted, "values from members whose admission is lost are still delivered");
	restore();
}

/* Independently of salvage: marks each slot whose entry is in a batch that replay would need. */
static void find_intact(const struct node *node, bool *intact)
{
	static _Alignas(8) u8 scratch[PAXOS_BATCH_MAX];
	const u8 *disk = mmap(NULL, PAXOS_DEVICE_MIN, PROT_READ, MAP_SHARED, node->fd, 0);
	struct paxos_batch_view view;
	struct paxos_record record;
	struct paxos_ring ring;

	paxos_super_ring(&node->super, &ring);
	for (uint64_t at = le64_to_cpu(node->super.start_offset); at < node->end;
	     at += PAXOS_BLOCK_SIZE) {
		if (!paxos_batch_parse(&ring, disk + at, PAXOS_BATCH_MAX, at, scratch, &view))
			continue;
		for (u32 i = 0; i < view.records; i++) {
			if (paxos_batch_record(&view, i, NULL, &record) != PAXOS_READ_INTACT)
				continue;
			if (record.entry.type && record.slot > le64_to_cpu(node->super.trim) &&
			    paxos_entry_equal(&record.entry, &cluster->chosen[record.slot]))
				intact[record.slot] = true;
		}
	}
	munmap((void *)disk, PAXOS_DEVICE_MIN);
}

/* Half of the seeds aim at the records of neighboring slots, where the losses interact. */
static void zero_three_blocks(unsigned int seed)
{
	uint64_t slot;

	srandom(seed);
	slot = cluster->last - random() % 30;
	for (struct node *node = cluster->node + 1; node <= cluster->node + 3; node++) {
		uint64_t start = le64_to_cpu(node->super.start_offset);
		uint64_t aimed = node->last_at[slot + random() % 2];
		uint64_t any = start + random() % (node->end - start);

		zero(node, seed % 2 && aimed ? aimed : any - any % PAXOS_BLOCK_SIZE);
	}
}

/* Does what the guide and the refusals say.  Returns true if that includes --latest. */
static bool salvage_as_advised(const struct node *own)
{
	bool latest;

	if (!salvage(own, after(own), after(after(own)), "--force"))
		return false;
	latest = strstr(printed, "add --latest");
	assert(!salvage(own, after(own), after(after(own)), latest ? "--latest " SKIP : SKIP));
	return latest;
}

static void combinations(unsigned int count)
{
	unsigned int lost = 0, replaced = 0, incomplete = 0, latest = 0, suspected = 0;

	for (unsigned int seed = 1; seed <= count; seed++) {
		struct node *own = &cluster->node[seed % 3 + 1];
		bool intact[CLUSTER_SLOTS] = { 0 };
		unsigned int before = lost + replaced;

		zero_three_blocks(seed);
		for (unsigned int id = 1; id <= 3; id++)
			find_intact(&cluster->node[id], intact);
		latest += salvage_as_advised(own);
		for (u64 slot = le64_to_cpu(own->super.trim) + 1; slot <= cluster->last; slot++) {
			if (kept(slot))
				continue;
			lost += intact[slot] && cluster->delivered_as[slot] == PAXOS_ENTRY_VALUE;
			replaced += slot <= shared_through() ||
				    (slot > result.seen.delivered ? !strstr(printed, "any slots") :
								    !result.missing[slot]);
		}
		suspected += !!strstr(printed, "earlier image");
		incomplete += !!strstr(printed, "missing:");
		if (lost + replaced != before)
			printf("# seed %u failed: %s", seed, printed);
		restore();
	}
	printf("# %s parity: %u seeds, %u with missing slots, %u needed --latest\n",
	       parity ? "with" : "without", count, incomplete, latest);
	tap_ok(!lost, "with a zeroed block on each disk, no value with an intact copy is lost");
	tap_ok(!replaced, "and every other slot has its chosen entry or is reported as missing");
	tap_ok(!suspected, "and no disk is taken for an earlier image");
}

static void large_batches(void)
{
	static char text[PAXOS_VALUE_MAX + 1];
	struct paxos_super outdated;
	struct node *node;
	uint64_t slot, at;

	begin(1);
	node = &cluster->node[1];
	propose(node, 1, 10);
	outdated = node->super;
	memset(text, 'v', PAXOS_VALUE_MAX);
	/* A new leader limits its undecided bytes, so these still take several batches. */
	cluster_propose_large(cluster, node, text, 30);
	slot = cluster_propose_large(cluster, node, text, 30);
	at = node->last_at[slot];
	assert(node->end - at > 3 * PAXOS_BATCH_MAX);
	propose(node, 1, 10);
	zero(node, at);
	tap_ok(!salvage(node, NULL, NULL, "--force") && all_kept_but(0),
	       "parity restores the first block of a large batch");
	restore();
	zero(node, at + 3 * PAXOS_BATCH_MAX);
	tap_ok(!salvage(node, NULL, NULL, "--force") && all_kept_but(0), "and a later block");
	restore();

	zero_start(node, 2);
	zero(node, paxos_super_offset(2, PAXOS_DEVICE_MIN));
	zero(node, paxos_super_offset(3, PAXOS_DEVICE_MIN));
	paxos_super_seal(&outdated, 3, PAXOS_DEVICE_MIN);
	assert(!write_at(node->fd, &outdated, sizeof(outdated), le64_to_cpu(outdated.address)));
	tap_ok(!salvage(node, NULL, NULL, "--force") && all_kept_but(0),
	       "they are read with a superblock from before the first of them");
	restore();

	/* In ordinary batches, these 432 values would leave the node no space to vote. */
	for (unsigned int i = 0; i < 12; i++)
		cluster_propose_large(cluster, node, text, 30);
	cluster_propose_large(cluster, node, text, 12);
	tap_ok(!salvage(node, NULL, NULL, "--force") && all_kept_but(0),
	       "a full journal of large batches fits in a file of the same size");
}

/* Adds @rounds winners to a counter that ends in slot @last.  A loser follows each of them. */
static uint64_t count_up(struct node *node, uint64_t last, unsigned int rounds, const char *text)
{
	while (rounds--) {
		uint64_t slot = cluster_propose_after(cluster, node, text, 0, 0, last);

		assert(slot && !cluster_propose_after(cluster, node, "loser", 0, 0, last));
		last = slot;
	}
	return last;
}

/* Is each slot from @slot through @last delivered as in the old log? */
static bool same_outcomes(uint64_t slot, uint64_t last)
{
	for (; slot <= last; slot++)
		if (result.missing[slot] ||
		    result.delivered_as[slot] != cluster->delivered_as[slot])
			return false;
	return true;
}

static void conditional_values(void)
{
	static char large[9000];
	uint64_t slot, last, blind;
	struct node *node;

	begin(1);
	node = &cluster->node[1];
	memset(large, 'v', sizeof(large) - 1);
	slot = count_up(node, count_up(node, 0, 2, "small"), 1, large);
	last = count_up(node, slot, 3, "small");
	blind = cluster->last + 1;
	assert(!cluster_propose_after(cluster, node, "names a loser", 0, 0, blind - 1));
	last = count_up(node, last, 3, "small");
	assert(count_up(node, last, 1, "small"));
	propose(node, 1, 10);
	tap_ok(!salvage(node, NULL, NULL, "--force") && all_kept_but(0), "conditions are kept");
	zero(node, node->last_at[slot] + PAXOS_BLOCK_SIZE);
	tap_ok(!salvage(node, NULL, NULL, SKIP) && says("missing: slots %lu to", slot) &&
	       result.missing[slot + 1] && same_outcomes(slot + 2, last + 2),
	       "the rival of a corrupt winner does not win, and the counter continues");
	restore();
	zero(node, node->last_at[blind - 1]);
	tap_ok(!salvage(node, NULL, NULL, SKIP) && result.missing[blind + 1] &&
	       same_outcomes(blind + 3, last + 2),
	       "it also continues after an entry that names a missing no-op");
}

#define DRAWN_TRIM	10
#define DRAWN_END	160

/* A random log of rivals and retries, and its merge without some slots. */
static struct {
	struct paxos_batch batch;
	struct paxos_table old;
	uint32_t number[DRAWN_END + 1];		/* the values; a retry has its original's */
	uint64_t previous;			/* slot of the value before the last one */
	uint64_t sequence[3];			/* the last one of each node */
	bool hole[DRAWN_END + 1];
	unsigned int holes, winners, dropped, invented, moved;
	unsigned int listed[2];			/* readable slots: no-ops and values */
} drawn;

static struct paxos_entry draw_retry(uint64_t slot)
{
	uint64_t of = slot - 1 - random() % port_min(slot - DRAWN_TRIM - 1, 4);
	struct paxos_entry entry = cluster->chosen[of];

	/* A client that missed its result may read on, and repeat the id with a new condition. */
	if (entry.condition && entry.id.client && cluster->delivered_as[of] == PAXOS_ENTRY_VALUE &&
	    random() % 2)
		entry.condition = drawn.old.last_value + 1;
	return entry;
}

static struct paxos_entry draw_rival(uint64_t slot, bool mixed)
{
	uint64_t client = random() % 2 ? 1 + random() % 3 : 0;
	uint16_t origin = 1 + random() % 2;
	struct paxos_entry entry = value_of(origin, client,
					    client ? paxos_client_newest(&drawn.old, client) + 1 :
						     ++drawn.sequence[origin]);

	drawn.number[slot] = slot;
	entry.value = (struct paxos_value) { .data = (u8 *)&drawn.number[slot], .length = 4 };
	if (drawn.old.log_format >= PAXOS_LOG_FORMAT_CHECKED && (!mixed || random() % 4))
		entry.condition = 1 + (random() % 3 ? drawn.old.last_value : drawn.previous);
	return entry;
}

/* The leader that raises the format may know the last value's slot, or only a later trim point. */
static struct paxos_entry draw_slot(uint64_t slot, unsigned int seed)
{
	struct paxos_entry noop = { .type = PAXOS_ENTRY_NOOP, .id.origin = 1 };
	bool older = drawn.old.log_format < PAXOS_LOG_FORMAT_CHECKED;

	if (older && !(random() % 6)) {
		noop.type = PAXOS_ENTRY_FORMAT;
		noop.id.sequence = PAXOS_LOG_FORMAT_CHECKED;
		noop.id.incarnation = random() % 2 ? drawn.old.last_value : slot - 1;
		return noop;
	}
	if (slot == DRAWN_TRIM + 1 || (older && seed % 4 == 3) || !(random() % 10))
		return noop;
	return random() % 6 ? draw_rival(slot, seed % 3) : draw_retry(slot);
}

/* The seed also selects a log without its table, or one that begins in format 5, busy or idle. */
static void draw_log(unsigned int seed)
{
	struct paxos_config config = { .members = 2, .member = { { 1, true }, { 2, true } } };
	static u8 encoded[PAXOS_TABLE_SIZE_MAX];
	struct paxos_entry table = { .value.data = encoded }, none = { 0 };
	u64 first;

	srandom(seed);
	paxos_table_first(&drawn.old, &config);
	paxos_table_skip(&drawn.old, DRAWN_TRIM, PAXOS_LOG_FORMAT_CHECKED - (seed % 4 >= 2));
	drawn.old.last_value = 5;
	drawn.previous = 0;
	memset(drawn.sequence, 0, sizeof(drawn.sequence));
	table.value.length = paxos_table_encode(&drawn.old, encoded);
	if (seed % 4 != 1)
		paxos_batch_add(&drawn.batch, PAXOS_RECORD_TABLE, DRAWN_TRIM, 0, &table);
	for (uint64_t slot = DRAWN_TRIM + 1; slot <= DRAWN_END; slot++) {
		struct paxos_entry entry = draw_slot(slot, seed);
		uint64_t last = drawn.old.last_value;

		cluster->chosen[slot] = entry;
		cluster->delivered_as[slot] = paxos_table_apply(&drawn.old, &entry, &first);
		if (drawn.old.last_value == slot && entry.condition)
			drawn.previous = last;
		drawn.hole[slot] = slot < DRAWN_END / 2 &&
				   !(random() % (slot < 2 * DRAWN_TRIM ? 5 : 15));
		drawn.holes += drawn.hole[slot];
		if (!drawn.hole[slot])
			paxos_batch_add(&drawn.batch, PAXOS_RECORD_LEARNED, slot,
					paxos_ballot(2, 1), &entry);
	}
	paxos_batch_add(&drawn.batch, PAXOS_RECORD_CHOSEN, DRAWN_END, 0, &none);
}

static int take_table(struct merge_sink *sink, const struct paxos_table *table)
{
	(void)sink;
	result.table = *table;
	return EXIT_DONE;
}

static int take_entry(struct merge_sink *sink, uint64_t slot, uint64_t ballot,
		      const struct paxos_entry *entry)
{
	u64 first, last_value = result.table.last_value;

	(void)sink;
	result.delivered_as[slot] = paxos_table_apply(&result.table, entry, &first);
	result.missing[slot] = ballot == paxos_ballot(1, 1);
	drawn.moved += result.missing[slot] && result.table.last_value != last_value;
	return EXIT_DONE;
}

/* A value in a missing slot may be delivered by one of its retries instead. */
static void compare_outcomes(void)
{
	bool owed[DRAWN_END + 1] = { 0 };

	for (uint64_t slot = DRAWN_TRIM + 1; slot <= DRAWN_END; slot++) {
		const u8 *number = cluster->chosen[slot].value.data;
		bool old = cluster->delivered_as[slot] == PAXOS_ENTRY_VALUE;
		bool *retry = &owed[number ? *(const uint32_t *)number : 0];

		drawn.winners += old;
		if (result.missing[slot]) {
			drawn.listed[old] += !drawn.hole[slot];
			*retry |= old;
		} else if (result.delivered_as[slot] != PAXOS_ENTRY_VALUE) {
			drawn.dropped += old;
		} else if (!old) {
			drawn.invented += !*retry;
			*retry = false;
		}
	}
}

static void drawn_conditions(unsigned int seeds)
{
	static _Alignas(8) u8 bytes[PAXOS_BATCH_MAX], blank[PAXOS_BATCH_MAX];
	struct merge_sink sink = { take_table, take_entry };
	struct paxos_hard_state hard_state;
	struct paxos_ring ring;
	struct survey disk;
	struct node *node;

	begin(1);
	forget_result();
	node = &cluster->node[1];
	paxos_super_ring(&node->super, &ring);
	paxos_replica_hard_state(node->replica, &hard_state);
	hard_state.trim = DRAWN_TRIM;
	assert(pread(node->fd, blank, sizeof(blank), node->end) == sizeof(blank));
	for (unsigned int seed = 1; seed <= seeds; seed++) {
		unsigned int before = drawn.dropped + drawn.invented;
		struct merge merge = { .disk = &disk, .disks = 1 };
		u32 crc;

		paxos_batch_start(&drawn.batch, node->fx.batch->sequence);
		draw_log(seed);
		memcpy(bytes, blank, sizeof(bytes));
		paxos_batch_encode(&drawn.batch, &ring, &hard_state, node->end, node->crc, bytes,
				   &crc);
		assert(!write_at(node->fd, bytes, sizeof(bytes), node->end));
		assert(!survey_open(&disk, node->path) && !merge_run(&merge, &sink));
		assert(result.table.slot == DRAWN_END);
		survey_close(&disk);
		free(merge.missing);
		compare_outcomes();
		if (drawn.dropped + drawn.invented != before)
			printf("# seed %u failed\n", seed);
	}
	printf("# %u seeds, %u values, %u holes: %u values and %u no-ops listed\n", seeds,
	       drawn.winners, drawn.holes, drawn.listed[true], drawn.listed[false]);
	tap_ok(!drawn.dropped, "after missing slots, each winner is delivered or listed");
	tap_ok(!drawn.invented, "no loser is delivered");
	tap_ok(!drawn.moved, "a missing slot that raises the format keeps the last value's slot");
	tap_ok(drawn.listed[true] < drawn.holes && drawn.listed[false] < 2 * drawn.holes,
	       "a missing slot costs less than one further value on average, and few no-ops");
}

/* The leader has lost its last batch, so the last slot is kept only if its voters are known. */
static void wide_log(void)
{
	struct node *leader, *follower, *absent;
	uint64_t narrow, widened, wide, last;

	begin(3);
	leader = cluster_leader(cluster);
	follower = after(leader);
	absent = after(follower);
	narrow = propose(leader, 2, 10) - 1;
	widened = cluster_widen(cluster);
	wide = propose(leader, 3, 10);
	cluster_run(cluster, 2000);
	assert(cluster_trim(cluster, follower, wide - 1));
	assert(cluster_trim(cluster, absent, wide - 1));
	absent->isolated = true;
	wide = propose(leader, 2, 10);
	last = propose(leader, PAXOS_WINDOW + 2, 10);
	zero(leader, leader->last_at[last]);
	zero(leader, leader->last_at[narrow]);
	zero(leader, leader->last_at[wide]);
	zero(follower, follower->last_at[wide]);
	tap_ok(!salvage(leader, follower, absent, SKIP) && result.missing[wide] && kept(last),
	       "in a wide log, a missing slot leaves the voters known for the wide window");
	restore();
	zero(leader, leader->last_at[last]);
	zero(leader, leader->last_at[widened]);
	tap_ok(!salvage(leader, follower, absent, SKIP) && result.missing[last],
	       "a table does not confirm the voters if the merged log lacks its widening");
	restore();
	absent->isolated = false;
	cluster_run(cluster, 2000);
	assert(cluster_remove(cluster, leader, absent->id) && cluster->last > PAXOS_WIDE_WINDOW);
	propose(leader, 1, 10);
	tap_ok(!salvage(leader, follower, NULL, "--force") && all_kept_but(0) &&
	       result.seen.widened == widened, "a wide log is kept, with its change of the voters");
}

/* Returns a twin of the new cluster.  Each has a value in slot 2, on the same condition or not. */
static struct cluster *begin_twins(const char *text, uint64_t condition)
{
	uint8_t disks = cluster_disks;
	struct cluster *twin = cluster_start(3, parity);

	cluster_disks = disks;
	begin(3);
	assert(cluster_propose_after(cluster, cluster_leader(cluster), "value", 7, 1, 0) == 2);
	cluster_propose_after(twin, cluster_leader(twin), text, 7, 1, condition);
	cluster_run(cluster, 2000);
	cluster_run(twin, 2000);
	return twin;
}

static bool examine(const char *path, struct inspection *seen)
{
	bool good = !image_open(path, &seen->image) && !inspect_replay(seen, NULL);

	image_close(&seen->image);
	free(seen->live);
	seen->live = NULL;
	return good && seen->outcome == OUTCOME_OK;
}

static void different_histories(void)
{
	struct cluster *twin = begin_twins("value", 1);
	struct node *one = &cluster->node[1], *other = &twin->node[2];

	tap_ok(salvage(one, other, NULL, SKIP) == EXIT_REFUSED && says("other in slot %lu,", 2),
	       "entries that differ only in their condition contradict each other");
	assert(cluster_trim(twin, other, 2));
	tap_ok(salvage(one, other, NULL, SKIP) == EXIT_REFUSED && says("histories by slot %lu,", 2),
	       "a disk is not merged with the table of another history");
	tap_ok(salvage(other, one, NULL, SKIP) == EXIT_REFUSED && says("histories by slot %lu,", 2),
	       "nor the reverse");
	assert(cluster_trim(cluster, one, 2));
	tap_ok(salvage(one, other, NULL, SKIP) == EXIT_REFUSED && says("histories by slot %lu,", 2),
	       "nor are two such tables");
	cluster_free(twin);
}

/* A follower moves to a cluster that has chosen another value in its slot 2. */
static void diverged_node(void)
{
	struct cluster *twin = begin_twins("other", 0);
	unsigned int id = after(cluster_leader(cluster))->id;
	struct node *node = &twin->node[id], *image = copy_of(cluster->node[id].fd);
	static struct inspection seen;
	static struct node moved;
	static struct copy copy;
	struct survey disk;
	char line[128];

	moved = *node;
	*node = cluster->node[id];
	cluster->node[id] = moved;
	cluster_run(twin, 3000);
	assert(examine(node->path, &seen) && seen.diverged == 2);
	tap_ok(salvage(node, &cluster->node[id % 3 + 1], NULL, SKIP) == EXIT_REFUSED &&
	       strstr(printed, "was stopped because"),
	       "a diverged disk is not merged with a peer's");
	tap_ok(!salvage(node, image, NULL, "--force") && all_kept_but(0) && !result.seen.diverged &&
	       result.seen.history == seen.history,
	       "with its own image, it gives a node that runs");

	assert(!image_open(node->path, &seen.image));
	copy = (struct copy) {
		.from = &seen, .ring_size = PAXOS_RING_MIN,
		.to = { .path = image->path, .fd = image->fd, .size = PAXOS_DEVICE_MIN },
	};
	tap_ok(!copy_prepare(image->fd, seen.super, copy.ring_size) && !copy_journal(&copy) &&
	       copy.seen.diverged == 2, "a copy of its journal keeps the node stopped");
	image_close(&seen.image);

	assert(!lseek(target_fd, 0, SEEK_SET) &&
	       sendfile(target_fd, node->fd, &(off_t) { 0 }, PAXOS_DEVICE_MIN) == PAXOS_DEVICE_MIN);
	snprintf(line, sizeof(line), "%s --force", target);
	tap_ok(!run(line) && examine(target, &seen) && !seen.diverged &&
	       seen.state != PAXOS_STATE_SUSPENDED, "a salvage in place lets it run");
	tap_ok(!survey_open(&disk, target) && !disk.diverged, "and be merged again");
	survey_close(&disk);
	cluster_free(twin);
}

static void stop(int number)
{
	unlink(target);
	_exit(number);
}

int main(int argc, char **argv)
{
	unsigned int seeds = argc > 1 ? atoi(argv[1]) : COMBINATIONS;

	setvbuf(stdout, NULL, _IOLBF, 0);
	signal(SIGPIPE, stop);
	signal(SIGABRT, stop);
	snprintf(target, sizeof(target), "/tmp/test_salvage.XXXXXX");
	target_fd = mkstemp(target);
	drawn_conditions(40 + seeds);
	conditional_values();
	different_histories();
	diverged_node();
	wide_log();
	cluster_disks = 0;	/* the next cases depend on the leaders that these seeds elect */
	lone_voter();
	wrapped_ring();
	stale_entries();
	earlier_images();
	lost_elections();
	outdated_images();
	votes_out_of_order();
	evicted_clients();
	deduplication(1, 50);
	deduplication(PAXOS_LOG_FORMAT, 50);
	ordered_stream(false);
	ordered_stream(true);
	overtaken_stream();
	diverging_tables();
	single_copies();
	one_copy_and_one_witness();
	lost_superblocks();
	foreign_disks();
	tables(write_history());
	lost_membership();
	combinations(seeds);
	parity = true;
	rebuilt_batches();
	rebuilt_after_a_gap();
	large_batches();
	write_history();
	combinations(seeds);
	forget_result();
	cluster_free(cluster);
	unlink(target);
	return tap_done();
}
