// SPDX-License-Identifier: GPL-2.0
/* Directed tests of the lock state machine and its log format, with the real table size.  TAP. */
#include "../../sim/expect.h"
#include "direct.h"

#define NODE		1
#define OWNER		0x1111
#define LEASE_MS	5000
#define TERM_MS		6000
#define INTERVAL	260	/* slots, after which a checkpoint is due */

static const struct lock_view leader = { .leads = true, .up_count = 2, .up = { 1, 2 } };
static const struct lock_view follower = { .up_count = 2, .up = { 1, 2 } };
static const struct lock_view alone = { .up_count = 1, .up = { 1, 2 } };

static struct direct d;
static struct lock_machine *const m = &d.machine;
static struct lock_output out;
static u8 value[LOCK_ENTRY_SIZE(LOCK_REQUESTS + 1)];
static u64 slot;

static void begin(void)
{
	direct_init(&d, NODE, OWNER);
	slot = 0;
	d.now = 1000;
}

static bool apply(const void *entry, size_t length)
{
	slot++;
	return direct_apply(&d, entry, length);
}

static void barrier(void)
{
	lock_barrier_done(m, d.now, slot, d.now);
}

/* A request of node 2. */
static struct lock_request remote(u64 serial)
{
	return (struct lock_request) {
		.owner = 0x2222, .serial = serial, .term_ms = TERM_MS, .node = 2, .name = "a",
	};
}

static size_t encode(enum lock_op op, u64 base, const struct lock_request *request, u32 count)
{
	struct lock_entry entry = { .op = op, .count = count, .base = base };
	u32 i;

	lock_entry_put(value, &entry);
	for (i = 0; i < count; i++)
		lock_request_put(value, i, request);
	return LOCK_ENTRY_SIZE(count);
}

static void command(enum lock_op op, struct lock_request request)
{
	apply(value, encode(op, 0, &request, 1));
}

static bool checkpoint(u64 base, struct lock_request request)
{
	return apply(value, encode(LOCK_CHECKPOINT, base, &request, 1));
}

/* Steps, and returns the operation of the first command. */
static enum lock_op step(const struct lock_view *view)
{
	u32 i;

	lock_step(m, view, d.now, &out);
	for (i = 0; i < out.commands; i++)
		expect(!sm_submit(&d.sm.shared, out.command[i], sizeof(out.command[i])));
	return out.commands ? lock_entry_get(out.command[0]).op : LOCK_NONE;
}

/* Takes the changes to d.sm.view, and returns the operation of the next proposal. */
static enum lock_op proposal(void)
{
	sm_look(&d.sm, &d.sm.view);
	return direct_proposes(&d, slot) ? lock_entry_get(d.request.value).op : LOCK_NONE;
}

static void answer(int error, u64 chosen)
{
	sm_answer(&d.sm, SM_LANE_UPDATES, error, chosen, d.now);
	direct_follow(&d);
}

static u64 trim_point(u64 durable, bool due)
{
	d.sm.view.durable = durable;
	d.sm.view.trim_due = due;
	return sm_trim_point(&d.sm);
}

static bool add(struct lock_claim *claim)
{
	*claim = (struct lock_claim) {
		.request = { .term_ms = TERM_MS, .name = "a" }, .lease_ms = LEASE_MS,
	};
	return lock_add(m, claim);
}

static void enqueue(struct lock_claim *claim)
{
	expect(add(claim));
	command(LOCK_ACQUIRE, claim->request);
	barrier();
	lock_collect(m, claim, d.now);
}

static bool is_inert(void)
{
	step(&leader);
	return !out.barrier && !out.commands && !direct_proposes(&d, slot + 1) &&
	       !trim_point(~0ull, true);
}

/* ---- the format ---- */

static const struct lock_request golden_request = {
	.owner = 0x0807060504030201, .serial = 0x1817161514131211, .token = 0x2827262524232221,
	.challenge = 0x3837363534333231, .term_ms = 0x00434241, .node = 0x5251, .name = "db/1",
};

static const u8 golden_row[96] = {
	0x01, 0x02, 0x03, 0x04, 0x05, 0x06, 0x07, 0x08,
	0x11, 0x12, 0x13, 0x14, 0x15, 0x16, 0x17, 0x18,
	0x21, 0x22, 0x23, 0x24, 0x25, 0x26, 0x27, 0x28,
	0x31, 0x32, 0x33, 0x34, 0x35, 0x36, 0x37, 0x38,
	0x41, 0x42, 0x43, 0x00, 0x51, 0x52, 0x00, 0x00, 'd', 'b', '/', '1',
};

static void expect_golden(enum lock_op op, u64 base, u32 count, const char header[16])
{
	size_t length = encode(op, base, &golden_request, count);
	struct lock_request request;
	struct lock_entry entry;
	u32 i;

	expect(length == 16 + count * sizeof(golden_row) && !memcmp(value, header, 16));
	expect(lock_entry_parse(value, length, &entry.base) == (op == LOCK_CHECKPOINT));
	expect(entry.base == base);
	entry = lock_entry_get(value);
	expect(entry.op == op && entry.count == count && entry.base == base);
	for (i = 0; i < count; i++) {
		expect(!memcmp(value + 16 + i * 96, golden_row, sizeof(golden_row)));
		lock_request_get(value, i, &request);
		lock_request_put(value, i, &request);
		expect(!memcmp(value + 16 + i * 96, golden_row, sizeof(golden_row)));
	}
}

static void entries_have_their_golden_bytes(void)
{
	expect_golden(LOCK_ACQUIRE, 0, 1, "PXLK\1\1\1\0\0\0\0\0\0\0\0\0");
	expect_golden(LOCK_RELEASE, 0, 1, "PXLK\1\2\1\0\0\0\0\0\0\0\0\0");
	expect_golden(LOCK_CHALLENGE, 0, 1, "PXLK\1\3\1\0\0\0\0\0\0\0\0\0");
	expect_golden(LOCK_REFUTE, 0, 1, "PXLK\1\4\1\0\0\0\0\0\0\0\0\0");
	expect_golden(LOCK_EVICT, 0, 1, "PXLK\1\5\1\0\0\0\0\0\0\0\0\0");
	expect_golden(LOCK_CHECKPOINT, 0x6867666564636261, 0, "PXLK\1\6\0\0abcdefgh");
	expect_golden(LOCK_CHECKPOINT, 0x6867666564636261, 256, "PXLK\1\6\0\1abcdefgh");
	expect(LOCK_ENTRY_SIZE(LOCK_REQUESTS) <= PAXOS_VALUE_MAX);
}

/* An ioctl number contains the size of its argument. */
static void the_device_has_its_golden_numbers(void)
{
	expect(PAXOS_LOCK_ATTACH == 0x4020b980 && PAXOS_LOCK_DETACH == 0x4020b981);
	expect(PAXOS_LOCK_SELECT == 0x4020b982 && PAXOS_LOCK_LIST == 0xc090b983);
	expect(PAXOS_LOCK_ACQUIRE == 0x4048b984 && PAXOS_LOCK_STATUS == 0x8010b985);
	expect(PAXOS_LOCK_FEED == 0x4004b989 && PAXOS_LOCK_NETDEV == 0x4004b98a);
	expect(sizeof(struct paxos_lock_entry) == 72);
	expect(PAXOS_LOCK_NONBLOCK == 1 && PAXOS_LOCK_RESET == 2);
	expect(PAXOS_LOCK_FIRST == 1 && PAXOS_LOCK_CHALLENGED == 2);
	expect(PAXOS_LOCK_PENDING == 0 && PAXOS_LOCK_QUEUED == 1 && PAXOS_LOCK_HELD == 2);
	expect(PAXOS_LOCK_FENCED == 3 && PAXOS_LOCK_BUSY == 4 && PAXOS_LOCK_FULL == 5);
	expect(PAXOS_LOCK_FAILED == 6 && PAXOS_LOCK_RELEASED == 7);
	expect(PAXOS_LOCK_CURRENT == 0 && PAXOS_LOCK_STALE == 1 && PAXOS_LOCK_RESTORING == 2);
	expect(PAXOS_LOCK_FOREIGN == 3 && PAXOS_LOCK_TOO_NEW == 4 && PAXOS_LOCK_STOPPED == 5);
}

static bool is_invalid(size_t length)
{
	u64 base;

	return lock_entry_parse(value, length, &base) == -EINVAL;
}

static void malformed_entries_are_invalid(void)
{
	/* Magic, version, two operations, the term and two bytes of the name. */
	static const u8 damage[][2] = {
		{ 0, 0 }, { 4, 0 }, { 5, 0 }, { 5, 7 }, { 51, 1 }, { 56, ' ' }, { 111, 'x' },
	};
	struct lock_request longest = remote(1);
	size_t length, i;

	for (i = 0; i < 2; i++) {
		longest.term_ms = 2 * PAXOS_LOCK_TIME_MAX_MS + i;
		expect(is_invalid(encode(LOCK_ACQUIRE, 0, &longest, 1)) == i);
	}
	for (i = 0; i < ARRAY_SIZE(damage); i++) {
		length = encode(LOCK_ACQUIRE, 0, &golden_request, 1);
		value[damage[i][0]] = damage[i][1];
		expect(is_invalid(length));
	}
	length = encode(LOCK_ACQUIRE, 0, &golden_request, 1);
	for (i = 0; i <= 2 * length; i++)
		expect(is_invalid(i) == (i != length));
	expect(is_invalid(encode(LOCK_ACQUIRE, 0, &golden_request, 0)));
	expect(is_invalid(encode(LOCK_ACQUIRE, 0, &golden_request, 2)));
	expect(is_invalid(encode(LOCK_CHECKPOINT, 0, &golden_request, LOCK_REQUESTS + 1)));
}

static void names_are_printable_and_padded(void)
{
	char name[LOCK_NAME_SIZE] = {};
	u32 i;

	expect(!lock_name_valid(name));
	for (i = 1; i < 256; i++) {
		name[0] = i;
		expect(lock_name_valid(name) == (i >= '!' && i <= '~'));
	}
	for (i = 0; i < LOCK_NAME_SIZE; i++) {
		name[i] = 'x';
		expect(lock_name_valid(name) == (i < PAXOS_LOCK_NAME_MAX));
	}
	name[PAXOS_LOCK_NAME_MAX] = 0;
	name[1] = 0;
	expect(!lock_name_valid(name));
}

/* ---- halting ---- */

static void a_newer_entry_halts_the_machine(void)
{
	struct lock_claim holder, waiter, late;
	u64 deadline;

	begin();
	enqueue(&holder);
	enqueue(&waiter);
	checkpoint(slot, holder.request);
	checkpoint(slot, holder.request);
	deadline = holder.deadline;
	expect(trim_point(slot, false));
	apply("PXLK\2\77\0\0\0\0\0\0\0\0\0\0", 16);
	expect(m->halted == PAXOS_LOCK_TOO_NEW && waiter.state == PAXOS_LOCK_FAILED && !add(&late));
	d.now += LOCK_RENEW_MS;
	barrier();
	command(LOCK_RELEASE, holder.request);
	expect(m->count == 2 && holder.state == PAXOS_LOCK_HELD && holder.deadline == deadline);
	expect(is_inert());
	d.now = deadline;
	expect(is_inert() && holder.state == PAXOS_LOCK_FENCED);
}

static void an_unreadable_log_ends_the_renewals(void)
{
	struct paxos_machine_info info = { .error = -EIO, .slot = 1 };
	struct lock_claim claim;
	u64 deadline;

	begin();
	enqueue(&claim);
	deadline = claim.deadline;
	lock_follow(m, &info, d.now);
	d.now += LOCK_RENEW_MS;
	barrier();
	expect(m->halted == PAXOS_LOCK_STOPPED && claim.deadline == deadline);
}

static void a_foreign_log_is_never_written_or_trimmed(void)
{
	struct lock_claim claim;
	u32 i;

	begin();
	add(&claim);
	for (i = 0; i < 2 * INTERVAL; i++)
		apply(NULL, 0);
	lock_barrier_done(m, d.now, slot + 1, d.now);
	expect(is_inert() && !m->halted);
	apply("SET a 1", 7);
	expect(m->halted == PAXOS_LOCK_FOREIGN && claim.state == PAXOS_LOCK_FAILED && is_inert());

	/* If it has been trimmed, the search for a checkpoint never ends. */
	begin();
	add(&claim);
	slot = 1000;
	direct_trimmed(&d, slot + 1);
	d.sm.view.durable = slot + 1;
	expect(!sm_works(&d.sm));
	apply("SET a 1", 7);
	expect(!sm_works(&d.sm));
	barrier();
	expect(is_inert());
}

/* ---- requests ---- */

static void a_full_table_refuses_a_request(void)
{
	static struct lock_claim claims[LOCK_REQUESTS + 1];
	u32 i;

	begin();
	for (i = 0; i <= LOCK_REQUESTS; i++)
		command(LOCK_ACQUIRE, remote(i));
	enqueue(&claims[0]);
	expect(claims[0].state == PAXOS_LOCK_FULL && m->count == LOCK_REQUESTS);

	/* A delayed duplicate finds room, but the refusal stands. */
	command(LOCK_RELEASE, remote(0));
	command(LOCK_ACQUIRE, claims[0].request);
	expect(claims[0].state == PAXOS_LOCK_FULL && step(&follower) == LOCK_RELEASE);
	for (i = 1; i <= LOCK_REQUESTS; i++)
		expect(add(&claims[i]) == (i < LOCK_REQUESTS));
	step(&follower);
	expect(out.commands == LOCK_COMMANDS);
	while (step(&follower))
		;
	expect(m->submitted == LOCK_CONGESTED);
}

/* Would a barrier now wake the pollers? */
static bool barrier_is_announced(void)
{
	u64 changes = m->changes;

	barrier();
	return m->changes != changes;
}

static void a_claim_passes_through_its_states(void)
{
	struct lock_request note = remote(2);
	struct lock_claim claim;

	begin();
	note.term_ms = LOCK_TERM_NOTE;
	command(LOCK_ACQUIRE, note);
	command(LOCK_ACQUIRE, remote(1));
	enqueue(&claim);
	expect(claim.state == PAXOS_LOCK_QUEUED && !claim.turn.offered && !barrier_is_announced());
	d.now += LEASE_MS;
	step(&follower);
	expect(out.barrier);
	command(LOCK_RELEASE, remote(1));
	expect(claim.state == PAXOS_LOCK_PENDING);
	expect(barrier_is_announced() && !barrier_is_announced());
	lock_collect(m, &claim, d.now);
	barrier();
	lock_collect(m, &claim, d.now);
	expect(claim.state == PAXOS_LOCK_HELD && m->counters.grants == 1);
	expect(!m->counters.renewal_gap_max_ms);
	lock_remove(m, &claim);
	expect(claim.state == PAXOS_LOCK_RELEASED);
}

static void an_evicted_waiter_queues_again_and_a_holder_is_fenced(void)
{
	struct lock_claim claim[2];
	struct lock_request request;
	int i;

	begin();
	enqueue(&claim[0]);
	enqueue(&claim[1]);
	for (i = 1; i >= 0; i--) {
		request = claim[i].request;
		command(LOCK_CHALLENGE, request);
		request.challenge = slot;
		command(LOCK_EVICT, request);
	}
	expect(claim[0].state == PAXOS_LOCK_FENCED && claim[0].deadline == d.now);
	expect(claim[1].state == PAXOS_LOCK_PENDING && step(&follower) == LOCK_ACQUIRE);
	lock_remove(m, &claim[0]);
	lock_remove(m, &claim[1]);
	expect(claim[0].state == PAXOS_LOCK_FENCED && claim[1].state == PAXOS_LOCK_RELEASED);
}

static void a_barrier_may_take_half_of_the_longest_lease(void)
{
	static const u32 limits[][2] = {
		{ 500, LOCK_RETRY_MS }, { 5000, 2500 }, { 60000, LOCK_BARRIER_MAX_MS },
	};
	struct lock_claim claim[ARRAY_SIZE(limits)];
	u32 i;

	begin();
	for (i = 0; i < ARRAY_SIZE(limits); i++) {
		add(&claim[i]);
		claim[i].lease_ms = limits[i][0];
		step(&follower);
		expect(out.barrier_ms == limits[i][1]);
	}
}

static void a_nonblocking_request_does_not_wait(void)
{
	struct lock_claim claim;

	begin();
	command(LOCK_ACQUIRE, remote(1));
	add(&claim);
	claim.nonblock = true;
	command(LOCK_ACQUIRE, claim.request);
	command(LOCK_RELEASE, remote(1));
	barrier();
	expect(claim.state == PAXOS_LOCK_BUSY && !claim.deadline);
	expect(step(&follower) == LOCK_RELEASE);
}

static void a_held_lock_writes_nothing(void)
{
	struct lock_claim claim;

	begin();
	enqueue(&claim);
	for (; d.now < 3 * LOCK_AUDIT_MS; d.now += 100) {
		expect(step(&leader) == LOCK_NONE && !proposal());
		if (out.barrier)
			barrier();
		expect(claim.deadline > d.now + LEASE_MS - LOCK_RENEW_MS);
	}
}

static void a_lease_counts_from_the_start_of_its_barrier(void)
{
	struct lock_claim claim;
	u64 began;

	begin();
	enqueue(&claim);
	began = d.now + 1000;
	d.now = began + 500;
	lock_barrier_done(m, began, slot, d.now);
	expect(claim.state == PAXOS_LOCK_HELD && claim.deadline == began + LEASE_MS);
	expect(m->counters.renewal_gap_max_ms == 1500);

	/* A barrier counts once its slot is applied, and no other is started before that. */
	lock_barrier_done(m, d.now, slot + 1, d.now);
	d.now += LOCK_RENEW_MS;
	step(&leader);
	expect(!out.barrier && claim.deadline == began + LEASE_MS);
	apply(NULL, 0);
	expect(claim.deadline == began + 500 + LEASE_MS);
	d.now += 2000;
	step(&leader);
	expect(m->counters.renewal_gap_max_ms == 1500);
}

static bool renews_after(u32 ms)
{
	bool early;

	barrier();
	d.now += ms - 1;
	step(&leader);
	early = out.barrier;
	d.now++;
	step(&leader);
	return !early && out.barrier;
}

static void the_shortest_lease_sets_the_renewal_period(void)
{
	struct lock_claim note = { .request = { .term_ms = LOCK_TERM_NOTE, .name = "n" } };
	struct lock_claim fast = { .request = { .term_ms = 600, .name = "f" }, .lease_ms = 500 };
	struct lock_claim usual;

	begin();
	enqueue(&usual);
	expect(lock_add(m, &note) && renews_after(500));
	expect(lock_add(m, &fast) && renews_after(50));
	lock_remove(m, &fast);
	expect(renews_after(500));
}

static void a_lease_outlasts_two_elections_and_two_renewals(void)
{
	u32 election_ms, lease_ms;

	for (election_ms = 1; election_ms <= 3000; election_ms++) {
		lease_ms = lock_lease_min_ms(election_ms);
		expect(lease_ms >= 4 * election_ms + 2 * lock_renew_ms(lease_ms));
		expect(lease_ms >= 2500 || 2500 >= 4 * election_ms + 2 * lock_renew_ms(2500));
		expect(lock_renew_ms(lease_ms) + lock_tick_ms(election_ms) < lease_ms / 4);
	}
	expect(lock_lease_min_ms(100) == 500 && lock_lease_min_ms(1000) == 5000);
	expect(lock_lease_min_ms(2000) == 9000);
}

static void no_lock_has_the_term_of_a_note(void)
{
	struct lock_request request;
	u32 lease_ms;

	for (lease_ms = LOCK_LEASE_MIN_MS; lease_ms < LEASE_MS; lease_ms++) {
		request.term_ms = lock_term_ms(lease_ms, 100);
		expect(!lock_is_note(&request) && request.term_ms >= lease_ms + 100);
	}
}

static void an_expired_lease_is_not_revived(void)
{
	struct lock_claim claim;

	begin();
	enqueue(&claim);
	d.now = claim.deadline;
	barrier();
	expect(claim.state == PAXOS_LOCK_FENCED && claim.deadline == d.now);
	expect(step(&follower) == LOCK_NONE);
	lock_remove(m, &claim);
	expect(step(&follower) == LOCK_RELEASE);
}

static void an_eviction_applies_only_to_its_own_challenge(void)
{
	struct lock_request request = remote(1);

	begin();
	command(LOCK_ACQUIRE, request);
	command(LOCK_EVICT, request);
	command(LOCK_CHALLENGE, request);
	request.challenge = slot;
	command(LOCK_REFUTE, request);
	command(LOCK_EVICT, request);
	command(LOCK_CHALLENGE, request);
	command(LOCK_EVICT, request);
	expect(m->count == 1);
	request.challenge = slot - 1;
	command(LOCK_EVICT, request);
	expect(m->count == 0);
}

static void an_eviction_waits_for_five_quarters_of_the_term(void)
{
	begin();
	command(LOCK_ACQUIRE, remote(1));
	command(LOCK_CHALLENGE, remote(1));
	barrier();
	d.now += TERM_MS / 4 * 5;
	/* A second challenge does not restart that time. */
	command(LOCK_CHALLENGE, remote(1));
	expect(step(&follower) == LOCK_NONE && m->counters.challenges == 1);
	d.now++;
	expect(step(&follower) == LOCK_EVICT);
}

static void a_request_of_an_earlier_attach_is_not_inherited(void)
{
	struct lock_claim old, new;

	begin();
	add(&old);
	lock_init(m, NODE, OWNER + 1, 1000);
	add(&new);
	command(LOCK_ACQUIRE, old.request);
	barrier();
	lock_collect(m, &new, d.now);
	expect(new.state == PAXOS_LOCK_PENDING && step(&follower) == LOCK_CHALLENGE);
}

static void a_waiter_audits_a_holder_that_looks_healthy(void)
{
	struct lock_claim claim;

	begin();
	command(LOCK_ACQUIRE, remote(1));
	enqueue(&claim);
	d.now += LOCK_AUDIT_MS - 1;
	expect(step(&leader) == LOCK_NONE);
	d.now++;
	expect(step(&follower) == LOCK_CHALLENGE);

	begin();
	command(LOCK_ACQUIRE, remote(1));
	add(&claim);
	claim.request.name[0] = 'b';
	command(LOCK_ACQUIRE, claim.request);
	barrier();
	d.now += LOCK_AUDIT_MS;
	expect(step(&follower) == LOCK_NONE);
}

static void a_follower_takes_over_duties_that_are_overdue(void)
{
	begin();
	command(LOCK_ACQUIRE, remote(1));
	barrier();
	d.now += LOCK_AUDIT_MS - 1;
	while (slot < INTERVAL)
		apply(NULL, 0);
	d.sm.view.leader = 2;
	expect(step(&alone) == LOCK_NONE && !proposal());
	d.now++;
	expect(step(&alone) == LOCK_CHALLENGE && proposal() == LOCK_CHALLENGE);
	d.now += 2 * d.sm.view.election_ms;
	expect(proposal() == LOCK_CHECKPOINT);
}

static void expect_pause_after_refuting(u32 election_ms, u32 pause_ms)
{
	struct lock_view view = alone;

	view.leads = true;
	begin();
	lock_init(m, NODE, OWNER, election_ms);
	command(LOCK_ACQUIRE, remote(1));
	barrier();
	expect(step(&view) == LOCK_CHALLENGE);
	command(LOCK_CHALLENGE, remote(1));
	command(LOCK_REFUTE, remote(1));
	d.now += pause_ms - 1;
	expect(step(&view) == LOCK_NONE);
	d.now++;
	expect(step(&view) == LOCK_CHALLENGE);
}

static void a_silent_node_is_challenged_at_once_unless_it_has_just_refuted(void)
{
	expect_pause_after_refuting(100, 100);
	expect_pause_after_refuting(1000, 1000);
	expect_pause_after_refuting(4000, 1000);
}

/* ---- turns ---- */

/* Let the turn of the first waiter run out.  Its barriers take @barrier_ms. */
static void miss_turn(struct lock_claim *claim, u32 length_ms, u32 barrier_ms, bool asks)
{
	struct lock_request old = claim->request;
	u64 ends = d.now + length_ms;

	for (; d.now <= ends; d.now += 100) {
		lock_barrier_done(m, d.now - barrier_ms, slot, d.now);
		if (asks)
			lock_collect(m, claim, d.now);
		expect(step(&follower) == (d.now < ends ? LOCK_NONE : LOCK_RELEASE));
	}
	while (proposal())
		answer(0, slot);
	command(LOCK_RELEASE, old);
	expect(claim->state == PAXOS_LOCK_PENDING && !claim->deadline && !m->count);
	expect(claim->request.serial > old.serial);
}

static void a_slow_waiter_steps_aside_until_its_barriers_are_fast(void)
{
	struct lock_claim claim;

	begin();
	d.now += LEASE_MS;
	add(&claim);
	command(LOCK_ACQUIRE, claim.request);
	miss_turn(&claim, LEASE_MS, LEASE_MS / 4, true);
	lock_collect(m, &claim, d.now);
	expect(step(&follower) == LOCK_NONE);
	barrier();
	lock_collect(m, &claim, d.now);
	expect(step(&follower) == LOCK_ACQUIRE);
	/* Its process has asked in time, so the next turn is no longer. */
	d.now += LEASE_MS;
	command(LOCK_ACQUIRE, claim.request);
	miss_turn(&claim, LEASE_MS, LEASE_MS / 4, true);
}

static void a_stopped_waiter_steps_aside_and_gets_a_longer_turn(void)
{
	struct lock_claim claim;
	u32 turn;

	begin();
	add(&claim);
	for (turn = 1; turn <= 2; turn++) {
		command(LOCK_ACQUIRE, claim.request);
		miss_turn(&claim, turn * LEASE_MS, 0, false);
		expect(step(&follower) == LOCK_NONE);
		lock_collect(m, &claim, d.now);
		expect(claim.state == PAXOS_LOCK_PENDING && step(&follower) == LOCK_ACQUIRE);
	}
}

static void an_offer_that_has_lapsed_is_not_granted(void)
{
	struct lock_claim claim;

	begin();
	add(&claim);
	command(LOCK_ACQUIRE, claim.request);
	barrier();
	d.now += LEASE_MS / 4;
	lock_collect(m, &claim, d.now);
	expect(!claim.deadline);
	barrier();
	direct_trimmed(&d, 11);
	lock_collect(m, &claim, d.now);
	expect(!claim.deadline);
}

/* ---- checkpoints ---- */

static void a_journal_under_pressure_is_trimmed_as_far_as_possible(void)
{
	begin();
	d.sm.view.leader = 2;
	d.sm.view.member[0].used = 5 << 20;
	apply(NULL, 0);
	command(LOCK_ACQUIRE, remote(1));
	expect(!trim_point(2, false) && !trim_point(3, true));
	expect(trim_point(2, true) == 1);
	expect(proposal() == LOCK_CHECKPOINT);
	checkpoint(2, remote(1));
	sm_answer(&d.sm, SM_LANE_PARTS, 0, slot, d.now);
	expect(trim_point(2, true) == 1 && trim_point(3, true) == 2);
	expect(!proposal());
	d.sm.view.member[0].trim = 2;
	expect(proposal() == LOCK_CHECKPOINT);
}

static void a_node_that_skips_gets_one_checkpoint(void)
{
	begin();
	command(LOCK_ACQUIRE, remote(1));
	checkpoint(1, remote(1));
	expect(!proposal());
	d.sm.view.member[1].trim = 2;
	expect(proposal() == LOCK_CHECKPOINT);
	d.now += LOCK_AUDIT_MS;
	expect(!proposal());
}

static void a_leader_that_does_not_trim_holds_no_command_back(void)
{
	struct lock_claim claim;

	begin();
	d.sm.view.leader = 2;
	d.sm.view.member[1].used = 12 << 20;
	apply(NULL, 0);
	add(&claim);
	barrier();
	expect(step(&follower) == LOCK_ACQUIRE && proposal() == LOCK_ACQUIRE);
}

static void a_pending_command_is_not_repeated_and_delays_detaching(void)
{
	struct lock_claim claim;

	begin();
	apply(NULL, 0);
	add(&claim);
	barrier();
	expect(step(&leader) == LOCK_ACQUIRE && proposal() == LOCK_ACQUIRE);
	d.now += LOCK_AUDIT_MS;
	apply(NULL, 0);
	expect(step(&leader) == LOCK_NONE);
	answer(-ENOSPC, 0);
	expect(step(&leader) == LOCK_ACQUIRE && proposal() == LOCK_ACQUIRE);
	lock_remove(m, &claim);
	answer(0, slot + 1);
	expect(!lock_has_released_all(m));
	command(LOCK_ACQUIRE, claim.request);
	expect(!lock_has_released_all(m) && step(&leader) && proposal() == LOCK_RELEASE);
	answer(0, slot + 1);
	command(LOCK_RELEASE, claim.request);
	expect(lock_has_released_all(m));
}

static void claimed_and_foreign_rows_need_no_release(void)
{
	struct lock_claim claim;

	begin();
	apply(NULL, 0);
	enqueue(&claim);
	expect(lock_has_released_all(m));
	command(LOCK_ACQUIRE, remote(1));
	expect(m->count == 2 && lock_has_released_all(m));
}

static void slot_1_never_gets_a_lock_entry(void)
{
	struct lock_claim claim;

	begin();
	add(&claim);
	barrier();
	expect(step(&leader) == LOCK_ACQUIRE && !proposal());
	apply(NULL, 0);
	expect(proposal() == LOCK_ACQUIRE);
}

static void a_trim_needs_a_durable_checkpoint_and_a_later_one(void)
{
	begin();
	command(LOCK_ACQUIRE, remote(1));
	checkpoint(1, remote(1));
	checkpoint(1, remote(1));
	expect(!trim_point(slot, false));
	checkpoint(3, remote(1));
	expect(!trim_point(1, false) && trim_point(2, false) == 1);
}

static void a_restore_needs_a_checkpoint_that_reaches_the_log(void)
{
	begin();
	slot = 10;
	direct_trimmed(&d, 11);
	expect(!checkpoint(9, remote(1)) && !checkpoint(slot + 1, remote(1)) && is_inert());
	expect(checkpoint(10, remote(1)) && m->slot == 10 && m->count == 1 && !m->restoring);
	memset(d.buffer, 0xff, sizeof(d.buffer));
	expect(lock_save(m, d.buffer, 10) == LOCK_ENTRY_SIZE(1));
	expect(!memcmp(d.buffer, value, LOCK_ENTRY_SIZE(1)));
	expect(d.buffer[LOCK_ENTRY_SIZE(1)] == 0xff);
}

static void a_checkpoint_cannot_give_a_claim_two_rows(void)
{
	struct lock_claim claim;

	begin();
	add(&claim);
	slot = 10;
	direct_trimmed(&d, 11);
	expect(apply(value, encode(LOCK_CHECKPOINT, 10, &claim.request, 2)));
	lock_remove(m, &claim);
	expect(m->count == 1 && !m->row[0].claim);
}

static void a_holder_survives_a_restore_only_with_its_own_row(void)
{
	struct lock_request row;
	struct lock_claim claim;
	u32 requeued;

	for (requeued = 0; requeued < 2; requeued++) {
		begin();
		enqueue(&claim);
		row = claim.request;
		row.token += requeued;
		slot = 10;
		direct_trimmed(&d, 11);
		expect(checkpoint(10, row));
		expect(claim.state == (requeued ? PAXOS_LOCK_FENCED : PAXOS_LOCK_HELD));
		expect(claim.deadline == (requeued ? d.now : d.now + LEASE_MS));
	}
}

int main(void)
{
	RUN(entries_have_their_golden_bytes);
	RUN(the_device_has_its_golden_numbers);
	RUN(malformed_entries_are_invalid);
	RUN(names_are_printable_and_padded);
	RUN(a_newer_entry_halts_the_machine);
	RUN(an_unreadable_log_ends_the_renewals);
	RUN(a_foreign_log_is_never_written_or_trimmed);
	RUN(a_full_table_refuses_a_request);
	RUN(a_claim_passes_through_its_states);
	RUN(an_evicted_waiter_queues_again_and_a_holder_is_fenced);
	RUN(a_barrier_may_take_half_of_the_longest_lease);
	RUN(a_nonblocking_request_does_not_wait);
	RUN(a_held_lock_writes_nothing);
	RUN(a_lease_counts_from_the_start_of_its_barrier);
	RUN(the_shortest_lease_sets_the_renewal_period);
	RUN(a_lease_outlasts_two_elections_and_two_renewals);
	RUN(no_lock_has_the_term_of_a_note);
	RUN(an_expired_lease_is_not_revived);
	RUN(an_eviction_applies_only_to_its_own_challenge);
	RUN(an_eviction_waits_for_five_quarters_of_the_term);
	RUN(a_request_of_an_earlier_attach_is_not_inherited);
	RUN(a_waiter_audits_a_holder_that_looks_healthy);
	RUN(a_follower_takes_over_duties_that_are_overdue);
	RUN(a_silent_node_is_challenged_at_once_unless_it_has_just_refuted);
	RUN(a_slow_waiter_steps_aside_until_its_barriers_are_fast);
	RUN(a_stopped_waiter_steps_aside_and_gets_a_longer_turn);
	RUN(an_offer_that_has_lapsed_is_not_granted);
	RUN(a_journal_under_pressure_is_trimmed_as_far_as_possible);
	RUN(a_node_that_skips_gets_one_checkpoint);
	RUN(a_leader_that_does_not_trim_holds_no_command_back);
	RUN(a_pending_command_is_not_repeated_and_delays_detaching);
	RUN(claimed_and_foreign_rows_need_no_release);
	RUN(slot_1_never_gets_a_lock_entry);
	RUN(a_trim_needs_a_durable_checkpoint_and_a_later_one);
	RUN(a_restore_needs_a_checkpoint_that_reaches_the_log);
	RUN(a_checkpoint_cannot_give_a_claim_two_rows);
	RUN(a_holder_survives_a_restore_only_with_its_own_row);
	printf("1..%u\n", number);
	return !!failures;
}
