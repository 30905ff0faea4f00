// SPDX-License-Identifier: GPL-2.0
/* Two state machines on a log that the test orders by hand.  No replica is involved. */
#include <kunit/test.h>
#include <linux/mm.h>

#include "../../../kmod/core/format/record.h"
#include "activity.h"

#define STATE_MAX	(2 * SM_PART_BYTES)	/* with the writers, that makes three parts */
#define ENTRIES_MAX	160
#define LATE_SLOTS	2000
#define JOURNAL		(16u << 20)
#define USABLE		(JOURNAL - (3u << 20))
#define NONCE		0x1122334455667700ull

/* The state is the first byte of each update, as a string. */
struct host {
	struct sm sm;
	struct sm_view view;
	char text[128];
	u32 size;			/* of a saved state */
	u8 padding;			/* what follows the text there */
	char refused;			/* apply() fails for this update */
	int error;			/* with this error, which save() and restore() return too */
	const struct sm_request *late;	/* host a's entry, which is chosen while save() runs */
	u8 ring[PAXOS_QUEUE_BYTES];
	u8 buffer[sizeof(struct sm_writers) + STATE_MAX];
};

static struct bench {
	struct kunit *test;
	struct host host[2];
	u64 now_ms;
	u32 opens, requests, top;
	struct sm_request request[ENTRIES_MAX];
	const struct sm_request *log[ENTRIES_MAX + LATE_SLOTS];
	u8 scratch[PAXOS_VALUE_MAX];
} *bench;

static struct host *a, *b;
static struct sm_request noop;

static void choose(struct host *host, const struct sm_request *entry);

static int apply(void *ctx, const struct paxos_update *update)
{
	const char *value = update->value;
	struct host *host = ctx;

	if (host->error && *value == host->refused)
		return host->error;
	/* The sanitizers check this access to the whole update. */
	memcpy(bench->scratch, value, update->length);
	host->text[port_min(strlen(host->text), sizeof(host->text) - 2)] = *value;
	return 0;
}

/* The state ends with a checksum of its own. */
static int save(void *ctx, void *buffer, u64 slot)
{
	const struct host *host = ctx;
	u32 length = host->size - sizeof(__le32);
	__le32 crc;

	if (!host->size)
		return 0;
	if (host->late)
		choose(a, host->late);
	memset(buffer, host->padding, length);
	memcpy(buffer, host->text, sizeof(host->text));
	crc = cpu_to_le32(port_crc(buffer, length));
	memcpy((u8 *)buffer + length, &crc, sizeof(crc));
	return host->error ?: (int)host->size;
}

static int restore(void *ctx, const void *buffer, size_t length)
{
	struct host *host = ctx;

	if (!host->error)
		memcpy(host->text, buffer, sizeof(host->text) - 1);
	return host->error;
}

/* Give @host a blank machine.  Each believes that it is the first to write a checkpoint. */
static void open_as(struct host *host, u16 node)
{
	static const struct paxos_machine_ops ops = {
		.name = "123456789", .state_max = STATE_MAX,
		.apply = apply, .save = save, .restore = restore,
	};

	memset(host, 0, offsetof(struct host, ring));
	host->size = STATE_MAX;
	host->view.serves = true;
	host->view.election_ms = 100;
	host->view.leader = node;
	host->view.members = 2;
	host->view.member[0] = (struct sm_member) {
		.node = node, .voter = true, .up = true, .listed = true, .size = JOURNAL,
	};
	host->view.member[1] = host->view.member[0];
	host->view.member[1].node = 999;
	sm_init(&host->sm, &ops, host, NONCE * ++bench->opens, host->ring, host->buffer);
}

static void check_activity(const struct sm *sm, enum sm_activity from, enum activity_event event)
{
	KUNIT_EXPECT_TRUE(bench->test, activity_may_change(from, event, sm->activity));
	KUNIT_EXPECT_TRUE(bench->test, activity_invariants_hold(sm));
}

static bool pass_slot(struct sm *sm, const u8 *value, u32 length)
{
	enum sm_activity from = sm->activity;
	bool more = sm_apply(sm, value, length);

	check_activity(sm, from, ON_APPLY);
	return more;
}

static void pass_trim(struct sm *sm, u64 first)
{
	enum sm_activity from = sm->activity;

	sm_trimmed(sm, first);
	check_activity(sm, from, ON_TRIMMED);
}

static void detach(struct sm *sm)
{
	enum sm_activity from = sm->activity;

	sm_detach(sm);
	check_activity(sm, from, ON_DETACH);
}

/* Apply the log as far as possible. */
static const struct paxos_machine_info *follow(struct host *host)
{
	const struct sm_request *entry;

	sm_look(&host->sm, &host->view);
	while (host->sm.next <= bench->top) {
		entry = bench->log[host->sm.next];
		if (!pass_slot(&host->sm, entry->value, entry->length))
			break;
	}
	sm_exchange(&host->sm);
	return &host->sm.shared.info;
}

/* The next proposal of @host, or NULL.  Its barriers succeed at once. */
static struct sm_request *proposal(struct host *host)
{
	struct sm_request *request = &bench->request[bench->requests];

	follow(host);
	while (sm_next(&host->sm, bench->now_ms, request)) {
		if (request->lane != SM_LANE_BARRIER)
			return &bench->request[bench->requests++];
		sm_answer(&host->sm, request->lane, 0, bench->top, bench->now_ms);
	}
	return NULL;
}

/* Append @entry to the log, and answer @host unless that is NULL. */
static void choose(struct host *host, const struct sm_request *entry)
{
	KUNIT_ASSERT_TRUE(bench->test, entry);
	bench->log[++bench->top] = entry;
	if (host)
		sm_answer(&host->sm, entry->lane, 0, bench->top, bench->now_ms);
}

/* Choose all that @host proposes, and return the number of entries. */
static int drain(struct host *host)
{
	const struct sm_request *entry;
	int count = 0;

	for (; count < 10 && (entry = proposal(host)); count++)
		choose(host, entry);
	return count;
}

/* Submit each character of @updates. */
static struct sm_request *batch(struct host *host, const char *updates)
{
	for (; *updates; updates++)
		KUNIT_EXPECT_EQ(bench->test, sm_submit(&host->sm.shared, updates, 1), 0);
	return proposal(host);
}

/* A peer asks for a checkpoint.  Returns its base. */
static u64 want_checkpoint(void)
{
	a->view.member[1].needs = bench->top;
	b->view.member[1].needs = bench->top;
	return bench->top;
}

static const char *text_of(struct host *host)
{
	follow(host);
	return host->text;
}

static const char *restored_from(u64 base)
{
	open_as(b, 2);
	pass_trim(&b->sm, base + 1);
	return text_of(b);
}

static void expect_fault(struct host *host, int error, const char *text)
{
	char explanation[128] = "";

	KUNIT_EXPECT_EQ(bench->test, follow(host)->error, error);
	sm_explain(&host->sm, explanation, sizeof(explanation));
	KUNIT_EXPECT_STREQ(bench->test, (char *)explanation, text);
}

/* ---- the format ---- */

static void entries_keep_their_bytes(struct kunit *test)
{
	static const char updates[] =
		"\xd3\xca\x55\xae\1\1\1\0"		/* magic, version, type, node */
		"\x06\x77\x66\x55\x44\x33\x22\x11"	/* id */
		"\0\0\0\0\0\0\0\0"			/* after */
		"\1\0x\1\0y";				/* two updates */
	static const char more[] =
		"\xd3\xca\x55\xae\1\3\1\0"		/* magic, version, type, node */
		"\x09\x77\x66\x55\x44\x33\x22\x11"	/* id */
		"\1\0z";
	static const char part[] =
		"\xd3\xca\x55\xae\1\2\0\0"		/* magic, version, type, index */
		"\2\0\0\0\0\0\0\0"			/* base */
		"\x3d\x20\0\0\0\0\0\0"			/* cost */
		"\x47\x02\x01\0"			/* size */
		"\x01\x0e\x11\x2c"			/* digest */
		"\0\x77\x66\x55"			/* writer */
		"\xc5\xb6\xa6\x63\xf0\x64\x03\xa8"	/* history */
		"\0\0\0\0\0\0\0\0"			/* evicted */
		"\x06\x77\x66\x55\x44\x33\x22\x11";	/* the first id */

	a->size--;
	choose(a, batch(a, "xy"));
	want_checkpoint();
	KUNIT_ASSERT_EQ(test, drain(a), 3);
	KUNIT_EXPECT_EQ(test, bench->log[2]->length, 30u);
	KUNIT_EXPECT_EQ(test, memcmp(bench->log[2]->value, updates, sizeof(updates) - 1), 0);
	KUNIT_EXPECT_EQ(test, bench->log[3]->length, 32768u);
	KUNIT_EXPECT_EQ(test, memcmp(bench->log[3]->value, part, sizeof(part) - 1), 0);
	choose(a, batch(a, "z"));
	KUNIT_EXPECT_EQ(test, bench->log[6]->length, 19u);
	KUNIT_EXPECT_EQ(test, memcmp(bench->log[6]->value, more, sizeof(more) - 1), 0);
	KUNIT_EXPECT_STREQ(test, text_of(b), "xyz");
	KUNIT_EXPECT_EQ(test, sm_digest((const u8 *)"12345678", 8), 0x157d3c29u);
}

static void a_foreign_or_newer_log_halts(struct kunit *test)
{
	struct sm_request *entry = batch(a, "x");

	choose(a, entry);
	entry->value[offsetof(struct sm_header, magic)]++;
	expect_fault(a, -EMEDIUMTYPE,
		     "the log belongs to another application (slot 2, error -124)");
	KUNIT_EXPECT_EQ(test, sm_submit(&a->sm.shared, "y", 1), -EIO);
	KUNIT_EXPECT_EQ(test, drain(a), 0);
	entry->value[offsetof(struct sm_header, magic)]--;
	entry->value[offsetof(struct sm_header, version)]++;
	expect_fault(b, -EPROTONOSUPPORT,
		     "the log has a newer format; upgrade this host (slot 2, error -93)");
}

static u32 below(u64 *seed, u32 bound)
{
	*seed = *seed * 6364136223846793005ull + 1;
	return (u32)(*seed >> 32) % bound;
}

/* Both hosts get a damaged copy of @entry, in an allocation of its exact size. */
static void apply_damaged(const struct sm_request *entry, u64 *seed)
{
	u32 length = below(seed, 4) ? entry->length : 1 + below(seed, 60), flips;
	u8 *value = kvmalloc(length, GFP_KERNEL);

	KUNIT_ASSERT_TRUE(bench->test, value);
	memcpy(value, entry->value, length);
	for (flips = below(seed, 3); flips; flips--) {
		u32 bit = below(seed, 8 * port_min(length, 48));

		value[bit / 8] ^= 1 << bit % 8;
	}
	pass_slot(&a->sm, value, length);
	if (sm_is_restoring(&b->sm))
		pass_slot(&b->sm, value, length);
	kvfree(value);
}

static void damaged_entries_are_safe(struct kunit *test)
{
	u32 restores = 0, applies = 0, round, i;
	u64 seed = 1;

	choose(a, batch(a, "xyz"));
	want_checkpoint();
	drain(a);
	for (round = 0; round < 1000; round++) {
		open_as(a, 1);
		open_as(b, 2);
		a->sm.used = true;
		pass_trim(&b->sm, 3);
		for (i = 0; i < 12; i++)
			apply_damaged(bench->log[2 + below(&seed, 4)], &seed);
		KUNIT_EXPECT_STREQ(test, (char *)b->text, sm_is_restoring(&b->sm) ? "" : "xyz");
		KUNIT_EXPECT_TRUE(test, !a->sm.error || a->sm.error == -EOVERFLOW ||
				  a->sm.error == -EPROTONOSUPPORT);
		restores += !sm_is_restoring(&b->sm);
		applies += !!a->text[0];
	}
	KUNIT_EXPECT_GT(test, restores, 20u);
	KUNIT_EXPECT_GT(test, applies, 200u);
}

/* ---- updates ---- */

static void the_queue_is_bounded(struct kunit *test)
{
	struct sm_shared *shared = &a->sm.shared;
	u32 i;

	KUNIT_EXPECT_EQ(test, sm_submit(shared, b->ring, 0), -EINVAL);
	KUNIT_EXPECT_EQ(test, sm_submit(shared, b->ring, PAXOS_UPDATE_MAX + 1), -EMSGSIZE);
	for (i = 0; i < PAXOS_QUEUE_BYTES / 1024; i++)
		KUNIT_EXPECT_EQ(test, sm_submit(shared, b->ring, 1022), 0);
	choose(a, proposal(a));
	KUNIT_EXPECT_EQ(test, sm_submit(shared, "x", 1), -ENOBUFS);
	KUNIT_EXPECT_EQ(test, follow(a)->acknowledged, 31ull);
	KUNIT_EXPECT_EQ(test, sm_submit(shared, "x", 1), 0);
}

static void the_largest_updates_survive_the_end_of_the_ring(struct kunit *test)
{
	u32 i;

	for (i = 1; i <= PAXOS_QUEUE_BYTES / PAXOS_UPDATE_MAX + 1; i++) {
		memset(b->ring, i, PAXOS_UPDATE_MAX);
		KUNIT_ASSERT_EQ(test, sm_submit(&a->sm.shared, b->ring, PAXOS_UPDATE_MAX), 0);
		KUNIT_EXPECT_TRUE(test, sm_exchange(&a->sm) && !sm_exchange(&a->sm));
		KUNIT_ASSERT_EQ(test, drain(a), 1);
		KUNIT_EXPECT_EQ(test, memcmp(bench->scratch, b->ring, PAXOS_UPDATE_MAX), 0);
	}
}

static void only_a_full_batch_follows_four_in_flight(struct kunit *test)
{
	u32 i;

	for (i = 0; i < 4; i++)
		KUNIT_EXPECT_TRUE(test, batch(a, "x"));
	sm_submit(&a->sm.shared, b->ring, PAXOS_UPDATE_MAX);
	KUNIT_EXPECT_FALSE(test, proposal(a));
	sm_submit(&a->sm.shared, b->ring, SM_PART_BYTES - PAXOS_UPDATE_MAX - 4);
	choose(a, proposal(a));
	KUNIT_EXPECT_GT(test, bench->log[bench->top]->length, SM_PART_BYTES);
}

static void an_overtaking_batch_stops_only_its_writer(struct kunit *test)
{
	batch(b, "-");
	batch(a, "x");
	choose(a, batch(a, "y"));
	KUNIT_EXPECT_FALSE(test, batch(a, "z"));
	KUNIT_EXPECT_TRUE(test, batch(b, "-"));
}

static bool always(struct sm *sm)
{
	return true;
}

static void a_batch_pauses_between_its_updates(struct kunit *test)
{
	const struct sm_request *entry = batch(a, "xy");

	a->sm.must_pause = always;
	pass_slot(&a->sm, entry->value, entry->length);
	KUNIT_EXPECT_STREQ(test, (char *)a->text, "x");
	pass_slot(&a->sm, entry->value, entry->length);
	KUNIT_EXPECT_EQ(test, a->sm.slot, 2ull);
}

/* It is repeated although a checkpoint has replaced the state meanwhile. */
static void a_failed_proposal_is_repeated_after_a_pause(struct kunit *test)
{
	batch(a, "x");
	sm_answer(&a->sm, SM_LANE_UPDATES, -ETIMEDOUT, 0, bench->now_ms);
	choose(b, batch(b, "y"));
	pass_trim(&a->sm, want_checkpoint() + 1);
	drain(b);
	bench->now_ms += SM_RETRY_MS - 1;
	KUNIT_EXPECT_EQ(test, drain(a), 0);
	bench->now_ms++;
	KUNIT_EXPECT_EQ(test, drain(a), 1);
	KUNIT_EXPECT_STREQ(test, text_of(a), "yx");
}

static void a_batch_alone_runs_no_callback(struct kunit *test)
{
	struct sm_request *request = &bench->request[ENTRIES_MAX - 1];

	KUNIT_EXPECT_TRUE(test, sm_is_idle(&a->sm));
	KUNIT_EXPECT_EQ(test, sm_submit(&a->sm.shared, "x", 1), 0);
	KUNIT_EXPECT_FALSE(test, sm_is_idle(&a->sm));
	/* No barrier has shown yet whose log this is. */
	follow(a);
	KUNIT_EXPECT_FALSE(test, sm_next_batch(&a->sm, request));
	KUNIT_EXPECT_EQ(test, drain(a), 1);
	want_checkpoint();
	follow(a);
	KUNIT_EXPECT_EQ(test, sm_submit(&a->sm.shared, "y", 1), 0);
	sm_take_input(&a->sm);
	KUNIT_ASSERT_TRUE(test, sm_next_batch(&a->sm, request));
	KUNIT_EXPECT_FALSE(test, sm_next_batch(&a->sm, request));
	KUNIT_EXPECT_EQ(test, a->sm.checkpoints.own.size, 0u);
	choose(a, request);
	KUNIT_EXPECT_STREQ(test, text_of(a), "xy");
	KUNIT_EXPECT_TRUE(test, sm_is_idle(&a->sm));
	KUNIT_EXPECT_EQ(test, drain(a), 3);
}

static void reordered_and_repeated_batches_are_skipped(struct kunit *test)
{
	const struct sm_request *first = batch(a, "x"), *second = batch(a, "y");

	choose(a, second);
	choose(a, first);
	choose(NULL, first);
	KUNIT_EXPECT_STREQ(test, text_of(b), "x");
	KUNIT_EXPECT_EQ(test, drain(a), 1);
	choose(NULL, second);
	KUNIT_EXPECT_STREQ(test, text_of(b), "xy");
}

static void a_closed_machine_cannot_overtake_its_successor(struct kunit *test)
{
	const struct sm_request *first = batch(a, "x"), *second = batch(a, "y"), *third;

	open_as(a, 1);
	third = batch(a, "z");
	choose(NULL, first);
	choose(a, third);
	KUNIT_EXPECT_EQ(test, follow(a)->acknowledged, 0ull);
	drain(a);
	choose(NULL, second);
	KUNIT_EXPECT_STREQ(test, text_of(a), "xz");
}

static void a_failed_update_resumes_within_its_batch(struct kunit *test)
{
	choose(a, batch(a, "xyz"));
	want_checkpoint();
	a->refused = 'y';
	a->error = -ENOMEM;
	KUNIT_EXPECT_EQ(test, drain(a), 0);
	KUNIT_EXPECT_STREQ(test, text_of(a), "x");
	a->error = 0;
	KUNIT_EXPECT_STREQ(test, text_of(a), "xyz");
}

static void add_writers(u32 count)
{
	for (; count; count--) {
		open_as(b, 100 + count);
		choose(b, batch(b, "-"));
	}
}

static void an_evicted_writer_repeats_nothing(struct kunit *test)
{
	choose(a, batch(a, "x"));
	add_writers(SM_WRITERS);
	choose(NULL, bench->log[2]);
	choose(a, batch(a, "y"));
	KUNIT_EXPECT_STREQ(test, text_of(a) + SM_WRITERS, "-y");
}

/* Host a gets its own update only through a checkpoint, after @writers other nodes have written. */
static const struct paxos_machine_info *restore_after(u32 writers)
{
	choose(a, batch(a, "x"));
	add_writers(writers);
	pass_trim(&a->sm, want_checkpoint() + 1);
	drain(b);
	KUNIT_EXPECT_EQ(bench->test, drain(a), 0);
	return follow(a);
}

static void a_checkpoint_acknowledges_updates(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, restore_after(SM_WRITERS - 1)->acknowledged, 1ull);
}

static void an_evicted_writer_in_doubt_halts(struct kunit *test)
{
	restore_after(SM_WRITERS);
	expect_fault(a, -ESTALE,
		     "the outcome of its pending updates is unknown; reload the module (slot 67, error -116)");
	restored_from(2 + SM_WRITERS);
	KUNIT_EXPECT_EQ(test, follow(b)->error, 0);
}

/* Host a has update y in doubt when its node moves to host b.  It then returns as a new node. */
static const struct paxos_machine_info *rejoin(bool chosen, const char *successor)
{
	const struct sm_request *entry;

	choose(a, batch(a, "x"));
	entry = batch(a, "y");
	if (chosen)
		choose(NULL, entry);
	sm_answer(&a->sm, SM_LANE_UPDATES, -ESHUTDOWN, 0, bench->now_ms);
	detach(&a->sm);
	a->view.member[0].node = 3;
	open_as(b, 1);
	if (*successor)
		choose(b, batch(b, successor));
	pass_trim(&a->sm, want_checkpoint() + 1);
	drain(b);
	bench->now_ms += SM_RETRY_MS;
	drain(a);
	return follow(a);
}

static void a_moved_node_repeats_nothing(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, rejoin(true, "z")->error, -ESTALE);
	KUNIT_EXPECT_STREQ(test, text_of(b), "xyz");
}

static void a_new_node_finds_its_earlier_update(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, rejoin(true, "")->acknowledged, 2ull);
	KUNIT_EXPECT_STREQ(test, text_of(b), "xy");
}

static void a_new_node_repeats_its_lost_update(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, rejoin(false, "")->acknowledged, 2ull);
	KUNIT_EXPECT_STREQ(test, text_of(b), "xy");
}

/* ---- checkpoints ---- */

/* A salvage loses host a's update @lost, but keeps a checkpoint.  Host b reads that log. */
static void salvage_without(u32 lost)
{
	choose(a, batch(a, "x"));
	choose(a, batch(a, "y"));
	choose(a, batch(a, "z"));
	want_checkpoint();
	KUNIT_ASSERT_EQ(bench->test, drain(a), 3);
	choose(a, batch(a, "!"));
	bench->log[2 + lost] = &noop;
}

static void a_checkpoint_restores_a_lost_slot(struct kunit *test)
{
	salvage_without(1);
	KUNIT_EXPECT_STREQ(test, text_of(b), "xyz!");
}

static void a_checkpoint_restores_a_lost_writer(struct kunit *test)
{
	salvage_without(0);
	KUNIT_EXPECT_STREQ(test, text_of(b), "xyz!");
}

static void a_restart_does_not_cancel_that_restore(struct kunit *test)
{
	salvage_without(1);
	b->error = -ENOMEM;
	KUNIT_EXPECT_STREQ(test, text_of(b), "x");
	detach(&b->sm);
	/* A second salvage must not take the checkpoint away. */
	KUNIT_EXPECT_EQ(test, sm_depends_on(&b->sm), a->sm.checkpoints.newest.slot);
	b->error = 0;
	KUNIT_EXPECT_STREQ(test, text_of(b), "xyz!");
}

static void a_trim_does_not_cancel_that_restore(struct kunit *test)
{
	salvage_without(1);
	b->error = -ENOMEM;
	KUNIT_EXPECT_STREQ(test, text_of(b), "x");
	pass_trim(&b->sm, b->sm.next + 1);
	detach(&b->sm);
	b->error = 0;
	KUNIT_EXPECT_STREQ(test, text_of(b), "xyz!");
}

/* Host a saves a checkpoint.  An update and many other slots are chosen before its parts. */
static void late_checkpoint(void)
{
	const struct sm_request *part;
	u32 noops = LATE_SLOTS;

	want_checkpoint();
	part = proposal(a);
	choose(a, batch(a, "!"));
	while (noops--)
		choose(NULL, &noop);
	choose(a, part);
	choose(a, proposal(a));
	choose(a, proposal(a));
}

/* A salvage loses the first of two copies of a batch, which reorders the updates. */
static void a_checkpoint_restores_the_order(struct kunit *test)
{
	const struct sm_request *repeated = batch(a, "x");

	choose(a, repeated);
	choose(b, batch(b, "y"));
	choose(NULL, repeated);
	late_checkpoint();
	bench->log[2] = &noop;
	open_as(b, 2);
	KUNIT_EXPECT_STREQ(test, text_of(b), "xy!");
}

/* Let host b read until it returns to a checkpoint's base.  Returns false if it does not. */
static bool reach_comparison(void)
{
	struct sm *sm = &b->sm;

	while (sm->next <= bench->top && sm->next > sm->slot)
		KUNIT_ASSERT_TRUE(bench->test, pass_slot(sm, bench->log[sm->next]->value,
							 bench->log[sm->next]->length));
	return sm->next <= sm->slot;
}

/* The core no longer discards the duplicate of a lost proposal, even after a checkpoint. */
static void a_lost_slot_affects_a_second_checkpoint(struct kunit *test)
{
	const struct sm_request *first = batch(b, "x"), *overtaking = batch(b, "y");
	u32 base, duplicate;

	choose(NULL, overtaking);
	choose(NULL, first);
	base = want_checkpoint();
	KUNIT_ASSERT_EQ(test, drain(a), 3);
	choose(NULL, &noop);
	duplicate = bench->top;
	late_checkpoint();
	bench->log[2] = &noop;
	bench->log[duplicate] = overtaking;
	open_as(b, 2);
	KUNIT_EXPECT_STREQ(test, text_of(b), "x!");
	KUNIT_EXPECT_STREQ(test, restored_from(base), "x!");
}

static void a_current_machine_compares_no_checkpoint(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, drain(b), 0);
	choose(a, batch(a, "x"));
	late_checkpoint();
	KUNIT_EXPECT_FALSE(test, reach_comparison());
}

/* Host b begins to compare a checkpoint that agrees with the log.  A restore would fail. */
static void begin_comparison(void)
{
	choose(a, batch(a, "x"));
	late_checkpoint();
	KUNIT_ASSERT_TRUE(bench->test, reach_comparison());
	b->error = -EIO;
}

static void expect_no_restore(void)
{
	KUNIT_EXPECT_EQ(bench->test, follow(b)->slot, (u64)bench->top);
	KUNIT_EXPECT_STREQ(bench->test, text_of(b), "x!");
}

static void later_updates_cause_no_restore(struct kunit *test)
{
	begin_comparison();
	expect_no_restore();
	KUNIT_EXPECT_EQ(test, b->sm.checkpoints.newest.base, 2ull);
}

/* The log may have been salvaged meanwhile. */
static void a_restart_repeats_a_comparison(struct kunit *test)
{
	begin_comparison();
	detach(&b->sm);
	KUNIT_EXPECT_EQ(test, b->sm.next, b->sm.slot + 1);
	KUNIT_EXPECT_TRUE(test, reach_comparison());
	expect_no_restore();
}

static void a_trim_ends_a_comparison(struct kunit *test)
{
	begin_comparison();
	pass_trim(&b->sm, b->sm.next + 1);
	KUNIT_EXPECT_FALSE(test, reach_comparison());
	expect_no_restore();
}

/* Both hosts write.  Their entries are delayed and repeated.  Returns a mask of the trim points. */
static u64 write_random_log(u64 *seed)
{
	u64 bases = 1, answered = 0;
	struct host *writer[64];
	u32 i;

	open_as(a, 1);
	open_as(b, 2);
	a->size = below(seed, 8) ? 256 : SM_PART_BYTES;
	b->size = a->size;
	bench->log[1] = &noop;
	for (bench->top = 1, bench->requests = 0; bench->top < 60; bench->now_ms += 50) {
		char update[2] = { 'A' + bench->top };

		writer[bench->requests] = &bench->host[below(seed, 2)];
		batch(writer[bench->requests], bench->top < 2 || below(seed, 2) ? update : "");
		i = bench->requests - 1 - below(seed, port_min(bench->requests, 6));
		if (answered != (1ull << bench->requests) - 1 && below(seed, 2))
			for (i = 0; answered >> i & 1;)
				i++;
		choose(answered >> i & 1 ? NULL : writer[i], &bench->request[i]);
		answered |= 1ull << i;
		if (!below(seed, 8))
			want_checkpoint();
		follow(a);
		bases |= 1ull << a->sm.checkpoints.newest.base;
	}
	return bases;
}

/* Host a reads the whole log, and its node sometimes restarts. */
static void follow_with_restarts(u64 *seed)
{
	const struct sm_request *entry;

	while (a->sm.next <= bench->top) {
		entry = bench->log[a->sm.next];
		KUNIT_ASSERT_TRUE(bench->test, pass_slot(&a->sm, entry->value, entry->length));
		if (!below(seed, 20))
			detach(&a->sm);
	}
}

/* In odd rounds, a salvage replaces some entries with no-ops or with copies of earlier ones. */
static void all_trim_points_give_the_same_state(struct kunit *test)
{
	const struct sm_request **log = bench->log;
	u32 round, slot;

	for (round = 0; round < 100; round++) {
		u64 seed = sm_mix(round), bases = write_random_log(&seed);

		for (slot = 2; round % 2 && slot <= bench->top; slot++)
			if (!below(&seed, 6))
				log[slot] = log[below(&seed, 2) ?: 1 + below(&seed, slot - 1)];
		open_as(a, 1);
		/* An unchanged log needs no restore. */
		a->error = round % 2 ? 0 : -EIO;
		follow_with_restarts(&seed);
		KUNIT_ASSERT_EQ(test, follow(a)->slot, (u64)bench->top);
		for (slot = 1; slot < bench->top; slot++) {
			if (!(bases >> slot & 1))
				continue;
			restored_from(slot);
			/* The salvage may have damaged all later checkpoints. */
			if (round % 2 && sm_is_restoring(&b->sm))
				continue;
			KUNIT_EXPECT_STREQ(test, text_of(b), text_of(a));
			KUNIT_ASSERT_EQ(test, follow(b)->slot, (u64)bench->top);
		}
	}
}

static void a_restart_revives_no_older_checkpoint(struct kunit *test)
{
	const struct sm_request *old, *part;
	u64 base;

	a->size = 256;
	b->size = 256;
	choose(a, batch(a, "x"));
	want_checkpoint();
	old = proposal(b);
	drain(a);
	choose(a, batch(a, "y"));
	base = want_checkpoint();
	part = proposal(a);
	choose(NULL, old);
	choose(a, part);
	bench->log[base] = &noop;
	open_as(b, 2);
	b->error = -ENOMEM;
	follow(b);
	detach(&b->sm);
	b->error = 0;
	KUNIT_EXPECT_STREQ(test, text_of(b), "xy");
}

static void a_lost_part_hides_no_trim_point(struct kunit *test)
{
	const struct sm_request *old, *part;
	u64 base;

	b->size = 256;
	choose(a, batch(a, "x"));
	want_checkpoint();
	a->view.member[1].needs = 0;
	old = proposal(b);
	choose(a, batch(a, "y"));
	base = want_checkpoint();
	part = proposal(a);
	choose(a, part);
	choose(NULL, old);
	choose(NULL, part);
	drain(a);
	KUNIT_EXPECT_EQ(test, a->sm.checkpoints.newest.base, base);
	bench->log[base] = &noop;
	bench->log[base + 1] = &noop;
	open_as(b, 2);
	KUNIT_EXPECT_STREQ(test, text_of(b), "xy");
	KUNIT_EXPECT_STREQ(test, restored_from(base), "xy");
}

static void a_salvage_may_drop_the_compared_part(struct kunit *test)
{
	const struct sm_request *old, *part;
	u64 slot;

	b->size = 256;
	choose(a, batch(a, "x"));
	choose(a, batch(a, "y"));
	want_checkpoint();
	old = proposal(b);
	choose(NULL, &noop);
	part = proposal(a);
	choose(NULL, &noop);
	choose(a, part);
	slot = bench->top;
	choose(NULL, old);
	bench->log[3] = &noop;
	open_as(b, 2);
	KUNIT_ASSERT_TRUE(test, reach_comparison());
	detach(&b->sm);
	bench->log[slot] = &noop;
	KUNIT_EXPECT_STREQ(test, text_of(b), "xy");
}

/* Host a fails after one part.  Returns the number of parts that host b then writes. */
static int take_over(void)
{
	choose(a, batch(a, "x"));
	want_checkpoint();
	choose(a, proposal(a));
	KUNIT_EXPECT_EQ(bench->test, drain(b), 0);
	bench->now_ms += 2 * b->view.election_ms;
	return drain(b);
}

static void equal_bytes_continue_a_checkpoint(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, take_over(), 2);
	KUNIT_EXPECT_STREQ(test, restored_from(2), "x");
}

static void other_bytes_with_the_same_crc_begin_again(struct kunit *test)
{
	b->padding = 1;
	KUNIT_EXPECT_EQ(test, take_over(), 3);
	KUNIT_EXPECT_STREQ(test, restored_from(b->sm.checkpoints.newest.base), "x");
}

static void a_repeated_checkpoint_counts_once(struct kunit *test)
{
	a->size = 256;
	want_checkpoint();
	drain(a);
	choose(NULL, bench->log[bench->top]);
	follow(a);
	KUNIT_EXPECT_EQ(test, a->sm.checkpoints.previous.slot, 0ull);
}

static void an_empty_state_is_saved_and_restored(struct kunit *test)
{
	a->size = 0;
	choose(a, batch(a, "x"));
	want_checkpoint();
	KUNIT_EXPECT_EQ(test, drain(a), 1);
	restored_from(2);
	KUNIT_EXPECT_EQ(test, follow(b)->slot, 3ull);
}

static void a_log_lacks_a_checkpoint_only_at_its_end(struct kunit *test)
{
	pass_trim(&b->sm, 3);
	follow(b);
	KUNIT_ASSERT_TRUE(test, sm_next(&b->sm, bench->now_ms, &bench->request[1]));
	sm_answer(&b->sm, SM_LANE_BARRIER, 0, 3, bench->now_ms);
	expect_fault(b, 0, "");
	pass_trim(&b->sm, 4);
	expect_fault(b, -ENODATA, "the log is trimmed, and has no checkpoint of this module");
	b->view.commit = 4;
	expect_fault(b, 0, "");
}

/* A salvage may discard the slots that are not applied. */
static void a_restart_keeps_only_an_applied_checkpoint(struct kunit *test)
{
	take_over();
	detach(&b->sm);
	KUNIT_EXPECT_EQ(test, b->sm.checkpoints.newest.base, 2ull);
	pass_trim(&a->sm, 3);
	while (sm_is_restoring(&a->sm))
		pass_slot(&a->sm, bench->log[a->sm.next]->value, bench->log[a->sm.next]->length);
	detach(&a->sm);
	KUNIT_EXPECT_EQ(test, a->sm.checkpoints.newest.slot, 0ull);
}

static void a_wrong_digest_prevents_a_restore(struct kunit *test)
{
	take_over();
	bench->request[bench->requests - 1].value[sizeof(struct sm_header)]++;
	KUNIT_EXPECT_STREQ(test, restored_from(2), "");
}

static void only_one_of_two_writers_continues(struct kunit *test)
{
	const struct sm_request *first, *second;

	want_checkpoint();
	first = proposal(a);
	second = proposal(b);
	KUNIT_EXPECT_FALSE(test, proposal(b));
	choose(a, first);
	choose(b, second);
	KUNIT_EXPECT_EQ(test, drain(b), 0);
	KUNIT_EXPECT_EQ(test, drain(a), 2);
}

static void a_slow_save_supersedes_no_other_writer(struct kunit *test)
{
	choose(a, batch(a, "x"));
	want_checkpoint();
	b->late = proposal(a);
	choose(NULL, bench->log[2]);
	KUNIT_EXPECT_FALSE(test, proposal(b));
	KUNIT_EXPECT_EQ(test, b->sm.checkpoints.own.base, 3ull);
	KUNIT_EXPECT_FALSE(test, proposal(b));
	KUNIT_EXPECT_EQ(test, drain(a), 2);
	KUNIT_EXPECT_STREQ(test, restored_from(2), "x");
}

static void a_full_buffer_is_not_a_full_journal(struct kunit *test)
{
	want_checkpoint();
	a->error = -ENOSPC;
	KUNIT_EXPECT_EQ(test, drain(a), 0);
	expect_fault(a, -EOVERFLOW, "cannot write a checkpoint: save() has failed (error -75)");
	b->sm.ops.state_max--;
	KUNIT_EXPECT_EQ(test, drain(b), 0);
	KUNIT_EXPECT_EQ(test, follow(b)->error, -EOVERFLOW);
}

static void a_failed_save_is_reported_while_it_matters(struct kunit *test)
{
	want_checkpoint();
	a->error = -ENOMEM;
	drain(a);
	KUNIT_EXPECT_EQ(test, follow(a)->error, -ENOMEM);
	KUNIT_EXPECT_TRUE(test, follow(a)->phase == PAXOS_MACHINE_READY);
	a->view.member[1].used = USABLE / 2;
	KUNIT_EXPECT_TRUE(test, follow(a)->phase == PAXOS_MACHINE_STALE);
	a->view.member[1].used = 0;
	a->view.member[1].needs = 0;
	drain(a);
	KUNIT_EXPECT_EQ(test, follow(a)->error, 0);
}

static void a_large_checkpoint_halts_only_a_restore(struct kunit *test)
{
	u64 base;

	b->size = 256;
	b->sm.ops.state_max = b->size;
	choose(a, batch(a, "x"));
	base = want_checkpoint();
	drain(a);
	choose(b, batch(b, "y"));
	KUNIT_EXPECT_STREQ(test, text_of(b), "xy");
	b->view.requested = bench->top;
	KUNIT_EXPECT_EQ(test, drain(b), 1);
	b->view.member[0].trim = base;
	expect_fault(b, -EOVERFLOW, "a checkpoint exceeds state_max, so a reload could fail");
	b->view.durable = bench->top;
	follow(b);
	b->view.member[0].trim = sm_trim_point(&b->sm);
	KUNIT_EXPECT_EQ(test, follow(b)->error, 0);
	open_as(b, 2);
	b->sm.ops.state_max = 256;
	pass_trim(&b->sm, base + 1);
	KUNIT_EXPECT_TRUE(test, follow(b)->phase == PAXOS_MACHINE_HALTED);
	expect_fault(b, -EOVERFLOW,
		     "the checkpoint to restore exceeds state_max (slot 3, error -75)");
}

/* ---- readiness ---- */

static bool is_ready(struct host *host)
{
	drain(host);
	return follow(host)->phase == PAXOS_MACHINE_READY;
}

static void an_outage_needs_a_new_barrier(struct kunit *test)
{
	struct sm_request *request = &bench->request[ENTRIES_MAX - 1];

	KUNIT_EXPECT_TRUE(test, is_ready(a));
	a->view.serves = false;
	want_checkpoint();
	KUNIT_EXPECT_EQ(test, drain(a), 0);
	a->view.member[1].needs = 0;
	KUNIT_EXPECT_FALSE(test, is_ready(a));
	a->view.serves = true;
	follow(a);
	KUNIT_ASSERT_TRUE(test, sm_next(&a->sm, bench->now_ms, request));
	sm_answer(&a->sm, request->lane, 0, bench->top + 1, bench->now_ms);
	KUNIT_EXPECT_FALSE(test, is_ready(a));
	choose(a, batch(a, "x"));
	KUNIT_EXPECT_TRUE(test, is_ready(a));
}

/* A slot arrives every 10 ms, @lag_ms after it was chosen.  Returns the changes of readiness. */
static int changes_at(u32 lag_ms)
{
	bool ready = is_ready(a);
	int changes = 0, i;

	for (i = 0; i < 100; i++) {
		bench->now_ms += 10;
		choose(NULL, &noop);
		a->view.commit = bench->top + lag_ms / 10;
		changes += ready != is_ready(a);
		ready = is_ready(a);
	}
	return changes;
}

static void a_failed_or_detached_barrier_does_not_count(struct kunit *test)
{
	struct sm_request *request = &bench->request[ENTRIES_MAX - 1];

	follow(a);
	KUNIT_ASSERT_TRUE(test, sm_next(&a->sm, bench->now_ms, request));
	sm_answer(&a->sm, request->lane, -ETIMEDOUT, 0, bench->now_ms);
	KUNIT_EXPECT_FALSE(test, is_ready(a));
	bench->now_ms += SM_RETRY_MS;
	KUNIT_ASSERT_TRUE(test, sm_next(&a->sm, bench->now_ms, request));
	sm_answer(&a->sm, request->lane, 0, bench->top + 1, bench->now_ms);
	detach(&a->sm);
	KUNIT_EXPECT_FALSE(test, sm_next(&a->sm, bench->now_ms, request));
	KUNIT_EXPECT_TRUE(test, is_ready(a));
}

static bool serves(u8 state, u16 leader, u16 reason, bool basic)
{
	static struct paxos_view node;

	node.state = state;
	node.leader = leader;
	node.reason_code = reason;
	sm_view_init(&a->view, &node, basic);
	return a->view.serves;
}

static void a_node_serves_with_a_leader_or_in_mode_basic(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, serves(PAXOS_STATE_OK, 2, 0, false));
	KUNIT_EXPECT_TRUE(test, serves(PAXOS_STATE_OK, 0, 0, true));
	KUNIT_EXPECT_TRUE(test, serves(PAXOS_STATE_OK, 0, PAXOS_REASON_LEADER_UNREACHABLE, false));
	KUNIT_EXPECT_FALSE(test, serves(PAXOS_STATE_OK, 0, 0, false));
	KUNIT_EXPECT_FALSE(test, serves(PAXOS_STATE_STARTING, 2, 0, true));
}

static void a_view_has_the_members_and_the_peers_that_are_up(struct kunit *test)
{
	static const struct paxos_view node = {
		.commit = 10, .peers = 4, .peer = {
			{ .node = 5, .member = true, .commit = 30 },
			{ .node = 6, .up = true, .commit = 20 },
			{ .node = 7, .self = true },
			{ .node = 8 },
			{ .node = 9, .member = true },
		},
	};
	const struct sm_member *member = a->view.member;

	a->view.requested = 1;
	sm_view_init(&a->view, &node, false);
	KUNIT_EXPECT_TRUE(test, a->view.members == 3 && a->view.commit == 20);
	KUNIT_EXPECT_TRUE(test, !a->view.requested && !member[0].needs);
	KUNIT_EXPECT_TRUE(test, member[0].node == 7 && member[0].up && member[0].listed);
	KUNIT_EXPECT_TRUE(test, member[1].node == 5 && !member[1].up && member[1].listed);
	KUNIT_EXPECT_TRUE(test, member[2].node == 6 && member[2].up && !member[2].listed);

	/* Only the members that are up must confirm a trim. */
	a->view.member[3] = member[0];
	a->view.member[0].trim = 4;
	KUNIT_EXPECT_TRUE(test, sm_all_have_trimmed(&a->view, 4));
	KUNIT_EXPECT_FALSE(test, sm_all_have_trimmed(&a->view, 5));
}

/* Does node 2 count as a writer of checkpoints, given what is in @exchange? */
static bool peer_runs(const struct paxos_exchange *exchange, bool raw)
{
	static const struct paxos_usage usage = { .size = 100, .used = 40, .filling = true };

	a->view = (struct sm_view) { .members = 2, .member = { { .node = 1 }, { .node = 2 } } };
	sm_view_journals(&a->view, &usage, 7, exchange, raw);
	return a->view.member[1].runs;
}

static void a_view_has_the_journals_and_the_ready_machines(struct kunit *test)
{
	static struct paxos_peer_report peer;
	const struct paxos_exchange exchange = { .peer[3] = &peer };
	const struct sm_member *member = a->view.member;
	struct paxos_report *last = &peer.report.claim[1].report;

	memset(&peer, 0, sizeof(peer));
	peer.node = 2;
	peer.report.size = 200;
	peer.report.used = 50;
	peer.report.trim = 8;
	peer.report.wanted = 9;
	peer.report.claims = 2;
	last->presence = PAXOS_PRESENCE_RUNNING;
	last->ready = true;
	KUNIT_EXPECT_TRUE(test, peer_runs(&exchange, false) && a->view.scarce && !a->view.raw);
	KUNIT_EXPECT_TRUE(test, member[0].size == 100 && member[0].used == 40);
	KUNIT_EXPECT_TRUE(test, member[1].size == 200 && member[1].used == 50);
	KUNIT_EXPECT_TRUE(test, member[0].trim == 7 && member[1].trim == 8 && member[1].needs == 9);
	KUNIT_EXPECT_FALSE(test, member[2].runs);

	peer.report.claims = 1;
	KUNIT_EXPECT_FALSE(test, peer_runs(&exchange, false));
	peer.report.claims = 2;
	last->ready = false;
	KUNIT_EXPECT_FALSE(test, peer_runs(&exchange, false));
	last->ready = true;
	last->presence = PAXOS_PRESENCE_ABSENT;
	KUNIT_EXPECT_FALSE(test, peer_runs(&exchange, false));

	/* A raw machine is assumed to run, even without a current report. */
	peer.outdated = true;
	KUNIT_EXPECT_TRUE(test, peer_runs(&exchange, true) && a->view.raw && !member[1].size);
	KUNIT_EXPECT_FALSE(test, member[2].runs);
}

static void readiness_follows_the_lag_in_time(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, changes_at(90), 0);
	KUNIT_EXPECT_EQ(test, changes_at(190), 0);
	KUNIT_EXPECT_EQ(test, changes_at(250), 1);
	KUNIT_EXPECT_EQ(test, changes_at(110), 0);
	KUNIT_EXPECT_EQ(test, changes_at(90), 1);
	KUNIT_EXPECT_EQ(test, changes_at(0), 0);
	/* Idle time is not lag. */
	bench->now_ms += 10000;
	a->view.commit++;
	KUNIT_EXPECT_TRUE(test, is_ready(a));
}

/* ---- space ---- */

static void a_trim_waits_for_a_durable_checkpoint(struct kunit *test)
{
	struct sm_checkpoint awaited = {};

	take_over();
	a->view.commit = bench->top;
	a->view.member[1].trim = 2;
	for (a->view.durable = 0; a->view.durable <= bench->top; a->view.durable++) {
		u64 trim = a->view.durable == bench->top ? 2 : 0;

		follow(a);
		KUNIT_EXPECT_EQ(test, sm_trim_point(&a->sm), trim);
		KUNIT_EXPECT_EQ(test, sm_follow_trims(&awaited, &a->view), trim);
	}
}

static void a_leader_follows_trims_before_updates_stop(struct kunit *test)
{
	struct sm_member *leader = &b->view.member[1];

	leader->node = 1;
	b->view.leader = 1;
	KUNIT_EXPECT_FALSE(test, sm_must_follow(&a->view));
	while (follow(b) && sm_space_for_updates(&b->sm) > PAXOS_VALUE_MAX)
		leader->used += 4096;
	a->view.member[0].used = leader->used;
	KUNIT_EXPECT_TRUE(test, sm_must_follow(&a->view));
	a->view.leader = 2;
	KUNIT_EXPECT_FALSE(test, sm_must_follow(&a->view));
}

static void scarce_space_makes_any_node_follow_durable_trims(struct kunit *test)
{
	struct sm_checkpoint awaited = {};

	a->view.scarce = true;
	a->view.commit = 20;
	a->view.durable = 10;
	a->view.member[2].trim = 5;
	KUNIT_EXPECT_TRUE(test, sm_must_follow(&a->view));
	a->view.member[1].trim = 11;
	KUNIT_EXPECT_EQ(test, sm_follow_trims(&awaited, &a->view), 0ull);
	a->view.member[1].trim = 10;
	KUNIT_EXPECT_EQ(test, sm_follow_trims(&awaited, &a->view), 10ull);
}

/* The machine allows a trim through slot 5.  The peer has trimmed through slot 10. */
static void trim_points_come_from_the_machine_or_the_peers(struct kunit *test)
{
	static const struct {
		bool raw, works, scarce;
		u64 needs, snapshot, trim, skip;
	} table[] = {
		{ .works = true, .trim = 5 },
		{ .works = true, .needs = 8, .trim = 5, .skip = 10 },
		{ .works = true, .scarce = true, .trim = 10 },
		{ .trim = 10 },
		{ .needs = 8, .trim = 10, .skip = 10 },
		{ .needs = 11, .snapshot = 11, .trim = 10 },
		{ .raw = true, .needs = 8, .snapshot = 8 },
		{ .raw = true, .works = true, .scarce = true, .trim = 5 },
		{ .raw = true, .works = true, .needs = 8, .trim = 5, .skip = 10 },
		{ .raw = true, .works = true, .needs = 11, .snapshot = 11, .trim = 5, .skip = 11 },
	};
	u32 i;

	a->view.durable = 20;
	a->view.commit = 20;
	a->view.member[1].up = true;
	a->view.member[1].trim = 10;
	for (i = 0; i < ARRAY_SIZE(table); i++) {
		struct paxos_trimming_input in = { .snapshot = table[i].snapshot };
		struct sm_checkpoint awaited = {};

		a->view.raw = table[i].raw;
		a->view.scarce = table[i].scarce;
		a->view.member[0].needs = table[i].needs;
		sm_trim_points(&in, &awaited, &a->view, table[i].works, 5);
		KUNIT_EXPECT_EQ_MSG(test, in.machine_trim, table[i].trim, "row %u", i);
		KUNIT_EXPECT_EQ_MSG(test, in.machine_skip, table[i].skip, "row %u", i);
	}
}

/* The table under "Space" in kmod/machine/README.md.  Each threshold is missed by @less bytes. */
static void check_thresholds(u32 less)
{
	struct sm_member *self = a->view.member;
	struct sm *sm = &a->sm;

	a->view.durable = bench->top;
	self->trim = 0;
	self->used = USABLE / 4 - less;
	follow(a);
	KUNIT_EXPECT_EQ(bench->test, sm_trim_point(sm), less ? 0ull : 2ull);
	self->trim = 2;
	self->used = USABLE / 8 * 3 - less;
	follow(a);
	KUNIT_EXPECT_EQ(bench->test, sm_space_needs_checkpoint(sm), (bool)!less);
	KUNIT_EXPECT_EQ(bench->test, sm_must_follow(&a->view), (bool)!less);
	self->used = JOURNAL - PAXOS_RING_LOW - sm_cost(0) + less;
	follow(a);
	KUNIT_EXPECT_EQ(bench->test, sm_space_fits(sm, 0), (bool)!less);
}

static void the_thresholds_are_exact(struct kunit *test)
{
	take_over();
	a->view.member[1].needs = 0;
	check_thresholds(1);
	check_thresholds(0);
}

static bool has_space(void)
{
	follow(a);
	return sm_space_for_updates(&a->sm);
}

static void a_peer_counts_while_it_is_up_and_has_trimmed_or_leads(struct kunit *test)
{
	struct sm_member *peer = &a->view.member[1];

	peer->used = USABLE / 2;
	a->view.member[2] = *peer;
	KUNIT_EXPECT_FALSE(test, has_space());
	a->view.member[0].trim = 1;
	a->view.member[2].trim = 1;
	KUNIT_EXPECT_TRUE(test, has_space());
	a->view.leader = peer->node;
	KUNIT_EXPECT_FALSE(test, has_space());
	peer->up = false;
	peer->runs = true;
	KUNIT_EXPECT_TRUE(test, has_space());
	/* Nor does its turn delay a checkpoint. */
	a->view.requested = 2;
	choose(NULL, &noop);
	KUNIT_EXPECT_EQ(test, drain(a), 3);
}

static void updates_wait_for_the_trim(struct kunit *test)
{
	a->sm.cost = JOURNAL / 2;
	KUNIT_EXPECT_EQ(test, drain(a), 3);
	KUNIT_EXPECT_FALSE(test, batch(a, "x"));
	a->view.member[0].trim = a->sm.checkpoints.newest.base;
	KUNIT_EXPECT_EQ(test, drain(a), 1);
	/* A trim to the previous checkpoint frees space too. */
	a->sm.cost += JOURNAL / 2;
	KUNIT_EXPECT_EQ(test, drain(a), 3);
	want_checkpoint();
	KUNIT_EXPECT_EQ(test, drain(a), 3);
	a->view.member[0].trim = a->sm.checkpoints.previous.base;
	KUNIT_EXPECT_TRUE(test, batch(a, "y"));
}

static void mode_basic_proposes_one_entry_at_a_time(struct kunit *test)
{
	a->view.leader = 0;
	KUNIT_EXPECT_TRUE(test, batch(a, "x"));
	KUNIT_EXPECT_FALSE(test, batch(a, "y"));
	want_checkpoint();
	choose(a, proposal(a));
	KUNIT_EXPECT_TRUE(test, proposal(a));
	KUNIT_EXPECT_FALSE(test, proposal(a));
}

static void a_full_node_skips_to_a_later_trim_point(struct kunit *test)
{
	static const struct paxos_view node = {
		.commit = 10, .peers = 2,
		.peer[0] = { .self = true, .reason_code = PAXOS_REASON_JOURNAL_EXHAUSTED },
		.peer[1] = { .up = true },
	};

	sm_view_init(&a->view, &node, false);
	a->view.member[1].trim = 10;
	KUNIT_EXPECT_EQ(test, sm_skip_point(&a->view, 0), 0ull);
	a->view.member[1].trim = 11;
	a->view.member[2] = (struct sm_member) { .up = true, .trim = 30 };
	KUNIT_EXPECT_EQ(test, sm_skip_point(&a->view, 0), 11ull);
	a->view.member[1].trim = 20;
	KUNIT_EXPECT_EQ(test, sm_skip_point(&a->view, 0), 20ull);
}

static void a_small_journal_blocks_only_a_majority(struct kunit *test)
{
	a->view.member[1].size = (3u << 20) + 8 * STATE_MAX;
	KUNIT_EXPECT_EQ(test, follow(a)->error, 0);
	a->view.member[1].size--;
	KUNIT_EXPECT_EQ(test, follow(a)->state_limit, STATE_MAX - 1);
	KUNIT_EXPECT_EQ(test, sm_submit(&a->sm.shared, "x", 1), -EFBIG);
	expect_fault(a, -EFBIG,
		     "the journal of node 999 is too small; the state needs 5 MiB; updates fail");
	a->view.member[a->view.members++] = b->view.member[0];
	expect_fault(a, -EFBIG, "the journal of node 999 is too small; the state needs 5 MiB");
	a->view.members--;
	a->view.member[1].voter = false;
	KUNIT_EXPECT_EQ(test, follow(a)->error, -EFBIG);
	KUNIT_EXPECT_TRUE(test, batch(a, "x"));
}

static int bench_init(struct kunit *test)
{
	bench = kvzalloc(sizeof(*bench), GFP_KERNEL);
	if (!bench)
		return -ENOMEM;
	bench->test = test;
	bench->now_ms = 1;
	a = &bench->host[0];
	b = &bench->host[1];
	open_as(a, 1);
	open_as(b, 2);
	/* Slot 1 has no value. */
	choose(NULL, &bench->request[bench->requests++]);
	return 0;
}

static void bench_exit(struct kunit *test)
{
	kvfree(bench);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(entries_keep_their_bytes),
	KUNIT_CASE(a_foreign_or_newer_log_halts),
	KUNIT_CASE(damaged_entries_are_safe),
	KUNIT_CASE(the_queue_is_bounded),
	KUNIT_CASE(the_largest_updates_survive_the_end_of_the_ring),
	KUNIT_CASE(only_a_full_batch_follows_four_in_flight),
	KUNIT_CASE(an_overtaking_batch_stops_only_its_writer),
	KUNIT_CASE(a_batch_pauses_between_its_updates),
	KUNIT_CASE(a_failed_proposal_is_repeated_after_a_pause),
	KUNIT_CASE(a_batch_alone_runs_no_callback),
	KUNIT_CASE(reordered_and_repeated_batches_are_skipped),
	KUNIT_CASE(a_closed_machine_cannot_overtake_its_successor),
	KUNIT_CASE(a_failed_update_resumes_within_its_batch),
	KUNIT_CASE(an_evicted_writer_repeats_nothing),
	KUNIT_CASE(a_checkpoint_acknowledges_updates),
	KUNIT_CASE(an_evicted_writer_in_doubt_halts),
	KUNIT_CASE(a_moved_node_repeats_nothing),
	KUNIT_CASE(a_new_node_finds_its_earlier_update),
	KUNIT_CASE(a_new_node_repeats_its_lost_update),
	KUNIT_CASE(a_checkpoint_restores_a_lost_slot),
	KUNIT_CASE(a_checkpoint_restores_a_lost_writer),
	KUNIT_CASE(a_restart_does_not_cancel_that_restore),
	KUNIT_CASE(a_trim_does_not_cancel_that_restore),
	KUNIT_CASE(a_checkpoint_restores_the_order),
	KUNIT_CASE(a_lost_slot_affects_a_second_checkpoint),
	KUNIT_CASE(a_current_machine_compares_no_checkpoint),
	KUNIT_CASE(later_updates_cause_no_restore),
	KUNIT_CASE(a_restart_repeats_a_comparison),
	KUNIT_CASE(a_trim_ends_a_comparison),
	KUNIT_CASE(all_trim_points_give_the_same_state),
	KUNIT_CASE(a_restart_revives_no_older_checkpoint),
	KUNIT_CASE(a_lost_part_hides_no_trim_point),
	KUNIT_CASE(a_salvage_may_drop_the_compared_part),
	KUNIT_CASE(equal_bytes_continue_a_checkpoint),
	KUNIT_CASE(other_bytes_with_the_same_crc_begin_again),
	KUNIT_CASE(a_repeated_checkpoint_counts_once),
	KUNIT_CASE(an_empty_state_is_saved_and_restored),
	KUNIT_CASE(a_log_lacks_a_checkpoint_only_at_its_end),
	KUNIT_CASE(a_restart_keeps_only_an_applied_checkpoint),
	KUNIT_CASE(a_wrong_digest_prevents_a_restore),
	KUNIT_CASE(only_one_of_two_writers_continues),
	KUNIT_CASE(a_slow_save_supersedes_no_other_writer),
	KUNIT_CASE(a_full_buffer_is_not_a_full_journal),
	KUNIT_CASE(a_failed_save_is_reported_while_it_matters),
	KUNIT_CASE(a_large_checkpoint_halts_only_a_restore),
	KUNIT_CASE(an_outage_needs_a_new_barrier),
	KUNIT_CASE(a_failed_or_detached_barrier_does_not_count),
	KUNIT_CASE(a_node_serves_with_a_leader_or_in_mode_basic),
	KUNIT_CASE(a_view_has_the_members_and_the_peers_that_are_up),
	KUNIT_CASE(a_view_has_the_journals_and_the_ready_machines),
	KUNIT_CASE(readiness_follows_the_lag_in_time),
	KUNIT_CASE(a_trim_waits_for_a_durable_checkpoint),
	KUNIT_CASE(a_leader_follows_trims_before_updates_stop),
	KUNIT_CASE(scarce_space_makes_any_node_follow_durable_trims),
	KUNIT_CASE(trim_points_come_from_the_machine_or_the_peers),
	KUNIT_CASE(the_thresholds_are_exact),
	KUNIT_CASE(a_peer_counts_while_it_is_up_and_has_trimmed_or_leads),
	KUNIT_CASE(updates_wait_for_the_trim),
	KUNIT_CASE(mode_basic_proposes_one_entry_at_a_time),
	KUNIT_CASE(a_full_node_skips_to_a_later_trim_point),
	KUNIT_CASE(a_small_journal_blocks_only_a_majority),
	{}
};

static struct kunit_suite machine_suite = {
	.name = "paxos_machine",
	.init = bench_init,
	.exit = bench_exit,
	.test_cases = cases,
};

kunit_test_suite(machine_suite);
