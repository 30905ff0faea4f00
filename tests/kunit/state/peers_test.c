// SPDX-License-Identifier: GPL-2.0
/* What a replica derives from its state of a peer: the retry timeout and the watermark. */
#include "../fixture.h"

static struct paxos_replica *start(struct kunit *test)
{
	return lab_start(test, 3, paxos_bit(C))->node[C].replica;
}

static void a_retry_waits_longer_for_any_peer_than_for_this_node(struct kunit *test)
{
	struct paxos_replica *r = start(test);
	u32 member;

	for (member = A; member <= B; member++) {
		paxos_paths_connect(&r->paths, member);
		KUNIT_ASSERT_NOT_NULL(test, paxos_paths_open(&r->paths, member));
		KUNIT_EXPECT_GT(test, paxos_retry_us(r, member, 0), paxos_retry_us(r, -1, 0));
	}
}

/* In any other heartbeat, that field is a time.  As an LSN it would make the disk seem stale. */
static void only_a_quiet_heartbeat_reports_a_written_batch(struct kunit *test)
{
	struct paxos_message m = { .type = PAXOS_HEARTBEAT, .echo = 5000000 };
	struct paxos_replica *r = start(test);
	u64 written = r->peer[A].watermark.written;

	paxos_watermark_on_message(r, &m, A);
	KUNIT_EXPECT_EQ(test, r->peer[A].watermark.written, written);
	m.flags = PAXOS_FLAG_QUIET;
	m.echo = written + 7;
	paxos_watermark_on_message(r, &m, A);
	KUNIT_EXPECT_EQ(test, r->peer[A].watermark.written, written + 7);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_retry_waits_longer_for_any_peer_than_for_this_node),
	KUNIT_CASE(only_a_quiet_heartbeat_reports_a_written_batch),
	{}
};

LAB_SUITE(state_peers, cases);
