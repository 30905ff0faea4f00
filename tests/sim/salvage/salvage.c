// SPDX-License-Identifier: GPL-2.0
/*
 * sim-salvage: the simulator, with a check of "paxosctl salvage --to".  At random moments during
 * the faults, the real survey.c and merge.c merge the nodes' disks, with and without zeroed blocks.
 * The merged log is compared with the model's chosen entries.  The run itself is not affected.
 */
#include <stdarg.h>

#include "../sim.h"
#include "../../../userspace/paxosctl/recover/merge.h"

#define MERGE_STEPS	2500u	/* from one merge to the next, on average */
#define HOLES		6u	/* zeroed blocks on one disk, at most */
#define RECENT_BATCHES	6u

/* The merge in progress. */
static struct trial {
	struct sim *sim;
	u64 random;
	u32 nodes;			/* mask: their disks are merged */
	bool complete;			/* that includes all members */
	bool damaged;
	u64 hole[NODES_MAX][HOLES];	/* addresses of blocks that read as zeros; 0: none */
	char path[NODES_MAX][4];	/* the node's id */
	u64 *key;			/* of each merged entry, through the model's top slot */
	char error[200];
} trial;

static struct {
	unsigned long long merges, incomplete, refused, slots;
} total;

static u64 draw(u64 below)
{
	return random_next(&trial.random) % below;
}

/* ---- replacements for the rest of paxosctl ---- */

void *must(void *memory)
{
	if (!memory)
		abort();
	return memory;
}

int fail(int code, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(trial.error, sizeof(trial.error), format, args);
	va_end(args);
	return code;
}

int holder_fail(const char *path, const char *advice)
{
	return fail(1, "%s is in use", path);
}

void *image_buffer(size_t length)
{
	return must(aligned_alloc(PAXOS_BLOCK_SIZE, length));
}

/* The node's index serves as the file descriptor. */
int image_open(const char *path, struct image *image)
{
	const struct node *node = trial.sim->node[atoi(path) - 1];

	*image = (struct image) { .path = path, .fd = node->index, .size = node->disk.size };
	return 0;
}

void image_close(struct image *image)
{
}

int image_read(const struct image *image, uint64_t offset, void *to, size_t length)
{
	struct disk *disk = &trial.sim->node[image->fd]->disk;
	const u64 *hole = trial.hole[image->fd];
	u32 i;

	disk_touch(disk, offset, length);
	memcpy(to, disk->image + offset, length);
	for (i = 0; i < HOLES; i++)
		if (hole[i] && hole[i] - offset < length)
			memset(to + (hole[i] - offset), 0, PAXOS_BLOCK_SIZE);
	return 0;
}

/* Unlike the original, this allows for the simulator's small rings. */
int inspect_super(struct inspection *seen)
{
	struct disk *disk = &trial.sim->node[seen->image.fd]->disk;
	unsigned int good, stale, i;

	for (i = 0; i < PAXOS_SUPER_COPIES; i++)
		memcpy(&seen->copy[i], disk->image + paxos_super_offset(i, disk->size),
		       sizeof(seen->copy[i]));
	seen->good = paxos_super_choose(seen->copy, disk->size, &good, &stale) == PAXOS_SUPER_GOOD;
	seen->readable = seen->good;
	seen->super = &seen->copy[seen->good ? good : 0];
	seen->now = *seen->super;
	seen->ring = disk->ring;
	return 0;
}

/* ---- the check ---- */

static int ignore_table(struct merge_sink *sink, const struct paxos_table *table)
{
	return 0;
}

static int record_entry(struct merge_sink *sink, uint64_t slot, uint64_t ballot,
			const struct paxos_entry *entry)
{
	struct paxos_entry copy = *entry;

	if (slot > trial.sim->model.top)
		return 0;
	/* rescue.c may give a value another id. */
	if (entry->type == PAXOS_ENTRY_VALUE && entry->id.client && entry->id.sequence == slot)
		copy.id = model_slot(trial.sim, slot)->entry.id;
	trial.key[slot] = model_key(&copy);
	return 0;
}

static bool is_reported_missing(const struct merge *merge, u64 slot)
{
	size_t i;

	for (i = 0; i < merge->ranges; i++)
		if (slot >= merge->missing[i].first && slot <= merge->missing[i].last)
			return true;
	return slot > merge->last && merge->end_missing;
}

/* Like the merge itself, this returns an exit status and leaves its message in trial.error. */
static int compare(const struct merge *merge)
{
	struct sim *sim = trial.sim;
	unsigned long long slot;

	for (slot = merge->trim + 1; slot <= sim->model.top; slot++) {
		total.slots++;
		if (slot <= merge->last && trial.key[slot] == model_slot(sim, slot)->chosen)
			continue;
		if (slot <= merge->identical)
			return fail(1, "slot %llu differs, but counts as identical", slot);
		if (!is_reported_missing(merge, slot) && history_majority(sim, slot, trial.nodes) &&
		    model_slot(sim, slot)->type == PAXOS_ENTRY_VALUE)
			return fail(1, "the value in slot %llu is lost, but not reported", slot);
		if (is_reported_missing(merge, slot) && trial.complete && !trial.damaged)
			return fail(1, "slot %llu is missing from intact disks", slot);
	}
	return merge->outdated ? fail(1, "current disks are reported as stale copies") : 0;
}

/* A disk may lack the proof that it holds the same log, and damage may hide a node's addition. */
static bool is_valid_refusal(void)
{
	return strstr(trial.error, "nothing shows") ||
	       (trial.damaged && strstr(trial.error, "not a member"));
}

/* Zero the first one or two blocks of some batches, mostly near the end of the journal. */
static void damage(u32 node)
{
	const struct disk *disk = &trial.sim->node[node]->disk;
	u64 *hole = trial.hole[node];
	u32 back, i;

	for (i = 0; disk->laids && i < HOLES; i += 2) {
		if (draw(2))
			continue;
		back = draw(draw(2) ? disk->laids : port_min(disk->laids, RECENT_BATCHES));
		hole[i] = disk->laid[disk->laids - 1 - back].address;
		hole[i + 1] = draw(4) ? hole[i] + PAXOS_BLOCK_SIZE : 0;
	}
}

static int add_disk(struct merge *merge, u32 node)
{
	if (trial.damaged)
		damage(node);
	snprintf(trial.path[node], sizeof(trial.path[node]), "%u", node + 1);
	return survey_open(&merge->disk[merge->disks++], trial.path[node]);
}

static int merge_and_compare(struct merge *merge, u32 survivor)
{
	struct merge_sink sink = { .table = ignore_table, .entry = record_entry };
	int code = add_disk(merge, survivor);
	u32 i;

	for_each_node(i, trial.nodes & ~(1u << survivor))
		code = code ?: add_disk(merge, i);
	code = code ?: merge_check_disks(merge) ?: merge_run(merge, &sink);
	total.merges++;
	total.incomplete += !!merge->ranges;
	total.refused += !!code;
	return code ? !is_valid_refusal() : compare(merge);
}

/* Select the disks.  Returns the voter among them with the newest table, or NULL. */
static const struct node *select_disks(struct sim *sim)
{
	const struct node *survivor = NULL;
	u32 i;

	memset(trial.hole, 0, sizeof(trial.hole));
	trial.damaged = draw(3);
	trial.complete = draw(3);
	trial.nodes = history_newest(sim)->members;
	if (!sim_change_is_complete(sim))
		trial.nodes |= (history_newest(sim) - 1)->members;
	if (!trial.complete)
		trial.nodes &= ~(1u << draw(sim->nodes));
	for_each_node(i, trial.nodes & history_newest(sim)->voters)
		if (!survivor || sim->node[i]->tabled > survivor->tabled)
			survivor = sim->node[i];
	return survivor;
}

static void check_merge(struct sim *sim)
{
	const struct node *survivor = select_disks(sim);
	static struct survey disks[NODES_MAX];
	struct merge merge = { .disk = disks, .latest = draw(2) };
	int code;

	if (!survivor)
		return;
	trial.sim = sim;
	trial.key = must(calloc(sim->model.top + 1, sizeof(*trial.key)));
	code = merge_and_compare(&merge, survivor->index);
	while (merge.disks)
		survey_close(&disks[--merge.disks]);
	free(merge.missing);
	free(trial.key);
	if (code)
		sim_fail(sim, "salvage: %s (disks 0x%x%s%s)", trial.error, trial.nodes,
			 trial.damaged ? ", damaged" : "", merge.latest ? ", --latest" : "");
}

static void observe(struct sim *sim)
{
	trial.random = sim->seed << 32 | sim->steps;
	if (sim->model.top && !draw(MERGE_STEPS))
		check_merge(sim);
}

static void report(void)
{
	printf("# %llu merges, %llu with missing slots, %llu refused; %llu slots compared\n",
	       total.merges, total.incomplete, total.refused, total.slots);
}

static void __attribute__((constructor)) install(void)
{
	sim_observe = observe;
	atexit(report);
}
