// SPDX-License-Identifier: GPL-2.0
/*
 * Shell: what kmod's engine and chores do with a journal, for the nodes of a lab.
 */
#include <stdarg.h>

#include "disk.h"
#include "../../../kmod/container.h"
#include "../../../kmod/extack.h"

struct disk disks[NODES_MAX];
bool allocations_fail, arrays_fail, memory_is_low, memory_is_cached;
struct task_struct the_task;

struct paxos_buf *paxos_buf_alloc(size_t length, gfp_t gfp)
{
	return paxos_buf_new(length);
}

void *paxos_kvmalloc(size_t size, gfp_t gfp)
{
	return allocations_fail ? NULL : malloc(size);
}

gfp_t paxos_container_current_gfp(void)
{
	return 0;
}

void paxos_histogram_add(struct paxos_histogram *histogram, u64 took_us)
{
}

static char messages[1024];

void disk_log(bool error, const char *format, ...)
{
	size_t used = strlen(messages);
	char line[256];
	va_list args;

	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	snprintf(messages + used, sizeof(messages) - used, "%s", line);
	if (error)
		printf("# %s", line);
}

/* Was @text logged since the last call?  For NULL: was nothing logged? */
bool disk_logged(const char *text)
{
	bool found = text ? !!strstr(messages, text) : !messages[0];

	messages[0] = 0;
	return found;
}

void paxos_extack(struct netlink_ext_ack *extack, const struct nlattr *attr,
		  const char *format, ...)
{
	pr_err("%s\n", format);
}

/* As paxosctl does it, of a node whose peers are confirmed. */
static void format(const struct lab *lab, u8 which, u8 *memory)
{
	const struct node *node = &lab->node[which];
	struct paxos_super super = {
		.magic = cpu_to_le64(PAXOS_SUPER_MAGIC),
		.version = cpu_to_le32(PAXOS_DISK_VERSION),
		.sequence = cpu_to_le64(1),
		.cluster = "cluster",
		.node = cpu_to_le16(node->id),
		.state = PAXOS_SUPER_OK,
		.members = lab->founders,
		.device_size = cpu_to_le64(DISK_SIZE),
		.ring_offset = cpu_to_le64(PAXOS_RING_OFFSET),
		.ring_size = cpu_to_le64(PAXOS_RING_MIN),
		.start_offset = cpu_to_le64(PAXOS_RING_OFFSET),
		.start_sequence = cpu_to_le64(1),
	};
	struct paxos_ring ring;
	u64 at;
	u32 i;

	memcpy(super.disk, node->disk, sizeof(super.disk));
	for (i = 0; i < lab->founders; i++) {
		super.member[i] = (struct paxos_super_member) {
			.node = cpu_to_le16(lab->node[i].id), .voter = 1, .known = 1,
		};
		memcpy(super.member[i].disk, lab->node[i].disk, sizeof(super.disk));
	}
	paxos_super_ring(&super, &ring);
	for (i = 0; i < PAXOS_SUPER_COPIES; i++) {
		paxos_super_seal(&super, i, DISK_SIZE);
		memcpy(memory + paxos_super_offset(i, DISK_SIZE), &super, sizeof(super));
	}
	for (at = ring.offset; at < ring.offset + ring.size; at += PAXOS_SECTOR_SIZE)
		paxos_sector_stamp((struct paxos_sector *)(memory + at), &ring, 0, at);
}

static void journal_open(struct lab *lab, u8 which)
{
	struct disk *disk = &disks[which];
	struct node *node = &lab->node[which];
	const char *why = NULL;
	bool stop = false;
	u8 progress;

	if (!disk->memory) {
		disk->memory = calloc(1, DISK_SIZE);
		format(lab, which, disk->memory);
	}
	disk->lab = lab;
	disk->off = false;
	disk->late = false;
	disk->trimmed = 0;
	disk->journal = paxos_journal_take(which, "disk", NULL);
	KUNIT_ASSERT_EQ(lab->test, paxos_journal_open(disk->journal, NULL), 0);
	paxos_journal_set_stats(disk->journal, &disk->stats);
	paxos_journal_set_election(disk->journal, PAXOS_ELECTION_DEFAULT_MS);
	disk->log = paxos_log_new(disk->journal);
	disk->start_error = paxos_journal_replay(disk->journal, node->replica, node->fx, disk->log,
						 &progress, &stop, &why) ?:
			    paxos_journal_begin(disk->journal, node->session);
	paxos_effects_reset(node->fx);
	if (!disk->may_fail || disk->start_error != -EIO)
		KUNIT_ASSERT_EQ(lab->test, disk->start_error, 0);
	node->written = paxos_journal_durable(disk->journal);
}

static void journal_close(struct lab *lab, u8 which)
{
	struct disk *disk = &disks[which];

	if (disk->log)
		paxos_log_free(disk->log);
	paxos_journal_close(disk->journal);
	disk->log = NULL;
	disk->journal = NULL;
}

static void ask_room(struct lab *lab, u8 which)
{
	struct paxos_journal *journal = disks[which].journal;
	struct paxos_effects *fx = lab->node[which].fx;
	struct paxos_usage usage;

	paxos_log_offer_table(disks[which].log, paxos_replica_table(lab->node[which].replica),
			      paxos_journal_position(journal));
	paxos_journal_usage(journal, &usage);
	paxos_trimming_effects(fx, &usage, false, false);
	fx->journal_renew_due = paxos_journal_renew_due(journal);
}

/* The superblocks of a trim, if one waits for them. */
void disk_write_late(struct lab *lab, u8 which)
{
	struct disk *disk = &disks[which];

	disk->late = false;
	if (disk->trimmed)
		KUNIT_EXPECT_EQ(lab->test, paxos_journal_trim(disk->journal, disk->trimmed), 0);
	disk->trimmed = 0;
}

static void absorb(struct lab *lab, u8 which)
{
	struct paxos_effects *fx = lab->node[which].fx;
	struct disk *disk = &disks[which];

	KUNIT_EXPECT_FALSE(lab->test, fx->forget);
	if (fx->skipped)
		paxos_log_skip(disk->log, fx->skipped);
	if (fx->chosens)
		paxos_log_deliver(disk->log, fx->chosen, fx->chosens);
	disk->trimmed = fx->trimmed ?: disk->trimmed;
	if (!disk->late)
		disk_write_late(lab, which);
}

static void write_batch(struct lab *lab, u8 which)
{
	struct paxos_journal *journal = disks[which].journal;
	struct node *node = &lab->node[which];
	struct paxos_hard_state vow;
	bool prepared;

	KUNIT_EXPECT_EQ(lab->test,
			paxos_journal_set_format(journal, paxos_replica_log_format(node->replica)),
			0);
	if (!disks[which].late)
		KUNIT_EXPECT_EQ(lab->test, paxos_journal_allow_large(journal), 0);
	paxos_replica_hard_state(node->replica, &vow);
	/* Each write first finds no memory.  If it needs some, the second attempt succeeds. */
	allocations_fail = true;
	prepared = paxos_journal_prepare(journal, node->batch, &vow);
	allocations_fail = false;
	disks[which].postponed += !prepared;
	KUNIT_ASSERT_TRUE(lab->test, prepared || paxos_journal_prepare(journal, node->batch, &vow));
	paxos_journal_submit(journal);
}

/* `trim`, with the table that the log makes of its slots. */
void disk_trim(struct lab *lab, u8 which, u64 slot)
{
	struct node *node = &lab->node[which];
	bool stop = false;

	*node->table = *paxos_replica_base(node->replica);
	KUNIT_ASSERT_EQ(lab->test, paxos_log_table(disks[which].log, node->table, slot, &stop), 0);
	lab_event(lab, which, (struct paxos_event) {
		.type = PAXOS_EVENT_TRIM, .table = node->table, .cookie = 1,
	});
}

static const struct lab_journal journal = {
	.open = journal_open,
	.close = journal_close,
	.ask_room = ask_room,
	.absorb = absorb,
	.write = write_batch,
};

int disk_lab_init(struct kunit *test)
{
	int err = lab_init(test);

	if (!err)
		((struct lab *)test->priv)->journal = &journal;
	return err;
}

void disk_lab_exit(struct kunit *test)
{
	u8 i;

	lab_exit(test);
	for (i = 0; i < NODES_MAX; i++) {
		free(disks[i].memory);
		free(disks[i].medium);
	}
	memset(disks, 0, sizeof(disks));
	messages[0] = 0;
}
