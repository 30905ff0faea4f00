// SPDX-License-Identifier: GPL-2.0
/* The answers to a new host: unused ids, and requests that take effect at most once. */
#include "../fixture.h"

struct host {
	struct lab *lab;
	struct paxos_sponsor sponsor;
	struct paxos_join_request request;
	struct paxos_join_answer answer;
	struct paxos_config_member asked;
};

/* Deliver the last request to A.  Returns true if A must add a node. */
static bool resend(struct host *host)
{
	return paxos_replica_sponsor(host->lab->node[A].replica, &host->sponsor, &host->request,
				     &host->answer, &host->asked);
}

static bool ask(struct host *host, u8 op, u16 node, const u8 *disk)
{
	struct paxos_config_member member = { .node = node, .endpoint = { 4, 7400, { 10 } } };

	if (disk)
		memcpy(member.disk, disk, sizeof(member.disk));
	host->request = (struct paxos_join_request) {
		.session = host->answer.session, .ticket = host->answer.ticket, .op = op,
	};
	paxos_config_node_encode(&member, (u8 *)&host->request.node);
	return resend(host);
}

static struct host *new_host(struct lab *lab)
{
	static struct host only;
	struct host *host = &only;

	*host = (struct host) { .lab = lab };
	lab_live(lab, 3000);
	ask(host, PAXOS_JOIN_QUERY, 0, NULL);
	return host;
}

static int reserve(struct host *host)
{
	ask(host, PAXOS_JOIN_RESERVE, 0, NULL);
	return le16_to_cpu(host->answer.id);
}

static int standing(struct host *host, u16 node, const u8 *disk)
{
	ask(host, PAXOS_JOIN_QUERY, node, disk);
	return host->answer.standing;
}

static void an_id_is_never_reused(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);
	struct host *host = new_host(lab);
	int last = lab->node[C].id;

	lab_member(lab, A, PAXOS_MEMBER_REMOVE, C, 0, false, 1);
	lab_live(lab, 4000);
	lab_trim(lab, A, lab_view(lab, A)->durable, 2);
	lab_settle(lab);
	lab_restart(lab, A);
	host = new_host(lab);
	KUNIT_EXPECT_GT(test, lab_view(lab, A)->trim, 256ull);
	KUNIT_EXPECT_EQ(test, (int)host->answer.members, 2);
	KUNIT_EXPECT_EQ(test, standing(host, last, lab->node[C].disk), PAXOS_STANDING_REMOVED);
	KUNIT_EXPECT_FALSE(test, ask(host, PAXOS_JOIN_ADD, last, NULL));
	KUNIT_EXPECT_EQ(test, reserve(host), last + 1);
	KUNIT_EXPECT_EQ(test, reserve(host), last + 2);
	host->sponsor.reserved = PAXOS_NODE_ID_MAX;
	KUNIT_EXPECT_EQ(test, reserve(host), 0);
	KUNIT_EXPECT_EQ(test, reserve(host), 0);
}

static void a_salvaged_group_skips_the_ids_of_its_lost_members(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);
	struct host *host;

	lab_live(lab, 3000);
	lab_power_cut(lab, B);
	lab_power_cut(lab, C);
	lab->node[A].alone = lab_view(lab, A)->commit + 1;
	lab_restart(lab, A);
	host = new_host(lab);
	KUNIT_EXPECT_EQ(test, (int)host->answer.members, 1);
	KUNIT_EXPECT_EQ(test, reserve(host), lab->node[C].id + 1);
}

static void a_replay_has_no_effect(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);
	struct host *host = new_host(lab);
	int id = reserve(host);

	resend(host);
	KUNIT_EXPECT_EQ(test, (int)host->sponsor.reserved, id);
	KUNIT_EXPECT_TRUE(test, ask(host, PAXOS_JOIN_ADD, id, NULL));
	/* One addition at a time, and the refused request stays refused. */
	KUNIT_EXPECT_FALSE(test, ask(host, PAXOS_JOIN_ADD, id + 1, NULL));
	host->sponsor.adding = false;
	KUNIT_EXPECT_FALSE(test, resend(host));
	KUNIT_EXPECT_TRUE(test, ask(host, PAXOS_JOIN_ADD, id, NULL));

	lab_restart(lab, A);
	lab_live(lab, 3000);
	host->sponsor = (struct paxos_sponsor) { .ticket = le64_to_cpu(host->request.ticket) };
	KUNIT_EXPECT_FALSE(test, resend(host));
	KUNIT_EXPECT_TRUE(test, ask(host, PAXOS_JOIN_ADD, id, NULL));
}

static void a_member_is_known_by_its_disk(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);
	struct host *host = new_host(lab);
	u16 id = lab->node[B].id;

	KUNIT_EXPECT_EQ(test, standing(host, id, lab->node[B].disk), PAXOS_STANDING_MEMBER);
	KUNIT_EXPECT_EQ(test, standing(host, id, lab->node[C].disk), PAXOS_STANDING_TAKEN);
	KUNIT_EXPECT_EQ(test, standing(host, 999, lab->node[B].disk), PAXOS_STANDING_UNKNOWN);
	KUNIT_EXPECT_FALSE(test, ask(host, PAXOS_JOIN_ADD, id, NULL));
}

static void only_a_node_with_a_quorum_sponsors(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);
	struct host *host = new_host(lab);

	KUNIT_EXPECT_EQ(test, (int)host->answer.flags, PAXOS_JOIN_EXISTS | PAXOS_JOIN_ABLE);
	lab_power_cut(lab, B);
	lab_power_cut(lab, C);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, reserve(host), 0);
	KUNIT_EXPECT_EQ(test, (int)host->answer.flags, PAXOS_JOIN_EXISTS);
	lab_format(lab, A, 3);
	KUNIT_EXPECT_EQ(test, (int)new_host(lab)->answer.flags, 0);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(an_id_is_never_reused),
	KUNIT_CASE(a_salvaged_group_skips_the_ids_of_its_lost_members),
	KUNIT_CASE(a_replay_has_no_effect),
	KUNIT_CASE(a_member_is_known_by_its_disk),
	KUNIT_CASE(only_a_node_with_a_quorum_sponsors),
	{}
};

LAB_SUITE(sponsor, cases);
