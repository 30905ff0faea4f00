// SPDX-License-Identifier: GPL-2.0
/*
 * Start: what a node makes of a device, by the core's code alone.
 *
 * The superblock is chosen and the journal replayed as in the kernel (kmod/core/restore.c),
 * but what it writes before its first word is left out.  Each record has
 * memory of its own, so that the sanitizer sees who reads beyond it.  Whatever is
 * delivered on the way is compared with what was written, damage or not.
 */
#include "flips.h"

struct replaying {
	struct image *image;
	struct start *start;
	struct paxos_super super;
	struct paxos_ring ring;
	struct paxos_restore restore;
	struct paxos_rebuild rebuild;
};

static u8 wrapped[PAXOS_REPLAY_WINDOW] __attribute__((aligned(8)));
static u8 scratch[PAXOS_BATCH_MAX] __attribute__((aligned(8)));
static u64 rebuilt[PAXOS_BATCH_MAX / sizeof(u64)];

static bool read_for_rebuild(void *bytes, u64 address, u8 *to)
{
	memcpy(to, (u8 *)bytes + address, PAXOS_BATCH_MAX);
	return true;
}

static struct replaying *replaying_of(struct paxos_restore *restore)
{
	return (struct replaying *)((u8 *)restore - offsetof(struct replaying, restore));
}

static int read_window(struct paxos_restore *restore, u64 offset, const u8 **at)
{
	const struct paxos_ring *ring = restore->ring;
	const u8 *bytes = replaying_of(restore)->image->bytes;
	u64 part = port_min((u64)PAXOS_REPLAY_WINDOW, ring->offset + ring->size - offset);

	*at = bytes + offset;
	if (part == PAXOS_REPLAY_WINDOW)
		return 0;
	memcpy(wrapped, bytes + offset, part);
	memcpy(wrapped + part, bytes + ring->offset, PAXOS_REPLAY_WINDOW - part);
	*at = wrapped;
	return 0;
}

/* Only what was written in that slot may be delivered there, and in order. */
static const char *judge(const struct image *image, const struct start *start,
			 const struct paxos_chosen *chosen)
{
	const struct holding *at;

	if (chosen->slot != start->delivered + 1 || chosen->slot > image->delivered)
		return "a slot out of order";
	at = &image->slot[chosen->slot];
	if (chosen->repair || chosen->type != at->delivered_as)
		return "a slot as something else";
	if (!paxos_entry_equal(&chosen->entry, &at->entry))
		return "what was never written";
	return NULL;
}

static void deliver(struct paxos_restore *restore, const struct paxos_effects *fx)
{
	struct replaying *replaying = replaying_of(restore);
	struct start *start = replaying->start;
	u32 i;

	if (fx->skipped)
		start->delivered = fx->skipped;
	for (i = 0; i < fx->chosens && !start->wrong; i++) {
		const struct paxos_chosen *chosen = &fx->chosen[i];

		start->wrong = judge(replaying->image, start, chosen);
		start->delivered = chosen->slot;
		start->lost[chosen->slot] = chosen->entry.value.length && !chosen->entry.value.data;
	}
}

static void count_batch(struct paxos_restore *restore, const struct paxos_batch_view *view,
			bool repaired)
{
	replaying_of(restore)->start->batches++;
}

static bool replay(struct replaying *replaying)
{
	static const struct paxos_restore_ops ops = {
		.window = read_window,
		.own_value = buf_own_value,
		.delivered = deliver,
		.batch_done = count_batch,
	};
	static struct paxos_effects fx;
	static struct paxos_table table;
	enum paxos_restore_result result;

	replaying->restore = (struct paxos_restore) {
		.replica = replaying->start->replica,
		.fx = &fx,
		.ring = &replaying->ring,
		.rebuild = &replaying->rebuild,
		.scratch = scratch,
		.table = &table,
	};
	result = paxos_restore_run(&replaying->restore, &replaying->super, &ops);
	replaying->start->torn = result == PAXOS_RESTORE_TORN;
	return result == PAXOS_RESTORE_END || result == PAXOS_RESTORE_TORN;
}

static struct paxos_replica *new_replica(const struct paxos_super *super)
{
	static struct paxos_replica *replica;
	struct paxos_settings settings = {
		.nonce = 77,
		.seed = 1,
		.heartbeat_ms = 100,
		.election_ms = 1000,
	};

	paxos_restore_settings(super, &settings);
	if (!replica)
		replica = malloc(paxos_replica_size());
	memset(replica, 0, paxos_replica_size());
	paxos_replica_init(replica, &settings);
	return replica;
}

static void refuse(struct start *start, const char *why)
{
	start->outcome = OUTCOME_REFUSED;
	snprintf(start->why, sizeof(start->why), "%s", why);
}

/* The shell says the same in more words: kmod/disk/super.c. */
static const char *explain(enum paxos_super_result result, u32 stale)
{
	static char text[60];

	switch (result) {
	case PAXOS_SUPER_NONE:
		return "no superblock";
	case PAXOS_SUPER_VERSION:
		return "superblock of another version";
	case PAXOS_SUPER_SHRUNK:
		return "the device shrank";
	case PAXOS_SUPER_GROWN:
		return "the device grew";
	case PAXOS_SUPER_INCONSISTENT:
		return "the superblock makes no sense";
	default:
		snprintf(text, sizeof(text), "superblock copies %#x are damaged", stale);
		return stale ? text : "";
	}
}

static void forget(struct replaying *replaying)
{
	struct start *start = replaying->start;

	start->outcome = OUTCOME_FORGOTTEN;
	if (replaying->restore.at.damage)
		snprintf(start->why, sizeof(start->why), "%s", replaying->restore.at.damage);
}

static enum paxos_super_result read_super(struct replaying *replaying)
{
	static struct paxos_super copies[PAXOS_SUPER_COPIES];
	enum paxos_super_result result;
	unsigned int good, i;

	for (i = 0; i < PAXOS_SUPER_COPIES; i++)
		memcpy(&copies[i], replaying->image->bytes + paxos_super_offset(i, FLIPS_DEVICE),
		       sizeof(copies[i]));
	result = paxos_super_choose(copies, FLIPS_DEVICE, &good, &replaying->start->stale);
	if (result == PAXOS_SUPER_GOOD)
		replaying->super = copies[good];
	return result;
}

/* What comes of it is in @start; the replica is there to be looked at if it starts. */
void start_on(struct image *image, struct start *start)
{
	struct replaying replaying = { .image = image, .start = start };
	const struct paxos_super *super = &replaying.super;
	enum paxos_super_result result;

	memset(start, 0, sizeof(*start));
	result = read_super(&replaying);
	if (result != PAXOS_SUPER_GOOD) {
		refuse(start, explain(result, start->stale));
		return;
	}
	start->replica = new_replica(super);
	start->delivered = le64_to_cpu(super->trim);
	paxos_super_ring(super, &replaying.ring);
	replaying.rebuild.ring = &replaying.ring;
	replaying.rebuild.read = read_for_rebuild;
	replaying.rebuild.source = image->bytes;
	replaying.rebuild.sectors = (u8 *)rebuilt;
	replaying.rebuild.oldest = le64_to_cpu(super->start_sequence);
	if (!replay(&replaying))
		forget(&replaying);
	else if (!paxos_replica_start(start->replica, 1))
		refuse(start, "the journal makes no sense");
}

void start_end(struct start *start)
{
	if (start->replica)
		paxos_replica_exit(start->replica);
	start->replica = NULL;
}
