// SPDX-License-Identifier: GPL-2.0
/* Segmentation offload is suspended on a path that loses segmented sends, and on no other. */
#include "net.h"

#define PAIR		2000u		/* bytes that make two fragments */
#define LARGE		32768u
#define SECOND_US	1000000u

static struct net *offloading(struct kunit *test)
{
	struct net *net = test->priv;

	net_warm_up(net);
	net->host[A].offloads = true;
	return net;
}

/* Send @count messages to B and C, one every @us. */
static void send_paced(struct net *net, u32 length, u32 count, u32 us)
{
	while (count--) {
		net_send(net, paxos_bit(B) | paxos_bit(C), PAXOS_ACCEPT, length);
		net_run(net, us);
	}
}

static void only_the_faulty_path_sends_singly(struct kunit *test)
{
	struct net *net = offloading(test);

	link_to(net, B)->lose_segmented_one_in = 1;
	send_paced(net, LARGE, 10, 30000);
	net_expect_done(net, B, 10);
	KUNIT_EXPECT_EQ(test, link_to(net, B)->segmented, 2);
	KUNIT_EXPECT_EQ(test, link_to(net, C)->unsegmented, 0);
	KUNIT_EXPECT_EQ(test, path_to(net, B)->congestion.threshold, PAXOS_CWND_MAX);
}

static void a_fault_is_found_after_a_long_healthy_time(struct kunit *test)
{
	struct net *net = offloading(test);

	send_paced(net, PAIR, 1000, 5000);
	link_to(net, B)->lose_segmented_one_in = 1;
	send_paced(net, PAIR, 30, 20000);
	net_expect_done(net, B, 1030);
	KUNIT_EXPECT_LE(test, link_to(net, B)->segmented, 1000 + 9);
}

static void a_fault_that_hits_some_sends_is_found(struct kunit *test)
{
	struct net *net = offloading(test);

	link_to(net, B)->lose_segmented_one_in = 10;
	send_paced(net, PAIR, 1000, 10000);
	KUNIT_EXPECT_LE(test, link_to(net, B)->segmented, 100);
}

static void a_rare_loss_of_a_whole_send_is_tolerated(struct kunit *test)
{
	struct net *net = offloading(test);

	link_to(net, B)->lose_segmented_one_in = 50;
	send_paced(net, PAIR, 1000, 10000);
	KUNIT_EXPECT_EQ(test, link_to(net, B)->unsegmented, 0);
}

static void random_loss_keeps_the_offload(struct kunit *test)
{
	struct net *net = offloading(test);

	link_to(net, B)->lose_one_in = 20;
	link_to(net, C)->lose_one_in = 4;
	send_paced(net, PAIR, 2000, 20000);
	KUNIT_EXPECT_EQ(test, link_to(net, B)->unsegmented, 0);
	KUNIT_EXPECT_EQ(test, link_to(net, C)->unsegmented, 0);
}

static void one_overflow_is_congestion(struct kunit *test)
{
	struct net *net = offloading(test);

	send_paced(net, PAIR, 1, 10000);
	link_to(net, B)->lose = 0xff;
	send_paced(net, PAIR, 5, 10);
	send_paced(net, PAIR, 5, 20000);
	KUNIT_EXPECT_EQ(test, link_to(net, B)->unsegmented, 0);
	KUNIT_EXPECT_LT(test, path_to(net, B)->congestion.window, PAXOS_CWND_INITIAL);
}

/* The trials are after 1, 3, 7, 15, 31, 63, 127, 191 and 255 seconds. */
static void trials_become_rarer_until_one_succeeds(struct kunit *test)
{
	struct net *net = offloading(test);
	struct net_link *link = link_to(net, B);

	link->lose_segmented_one_in = 1;
	send_paced(net, PAIR, 2000, SECOND_US / 10);
	KUNIT_EXPECT_EQ(test, link->segmented, 2 + 8);
	link->lose_segmented_one_in = 0;
	send_paced(net, PAIR, 600, SECOND_US / 10);
	link->unsegmented = 0;
	send_paced(net, PAIR, 300, 10000);
	KUNIT_EXPECT_EQ(test, link->unsegmented, 0);

	/* After that healthy time, the next fault begins with a short pause again. */
	link->lose_segmented_one_in = 1;
	send_paced(net, PAIR, 20, 20000);
	KUNIT_EXPECT_GT(test, link->unsegmented, 0);
	link->segmented = 0;
	path_to(net, B)->congestion.threshold = PAXOS_CWND_MAX;
	send_paced(net, LARGE, 15, SECOND_US / 10);
	KUNIT_EXPECT_EQ(test, link->segmented, 1);
	KUNIT_EXPECT_EQ(test, path_to(net, B)->congestion.threshold, PAXOS_CWND_MAX);
}

static void only_a_trial_ends_the_suspension_and_clears_the_record(struct kunit *test)
{
	struct paxos_offload offload = {};

	paxos_offload_lost(&offload, 10, 20);
	paxos_offload_lost(&offload, 30, 40);
	paxos_offload_arrived(&offload, 35);
	KUNIT_EXPECT_FALSE(test, paxos_offload_allowed(&offload, 50));
	paxos_offload_sent(&offload, SECOND_US + 40);
	paxos_offload_arrived(&offload, SECOND_US + 40);
	paxos_offload_lost(&offload, SECOND_US + 50, SECOND_US + 60);
	KUNIT_EXPECT_TRUE(test, paxos_offload_allowed(&offload, SECOND_US + 60));
}

/* Is offload suspended once two of @sends segmented sends are lost, the last at time 40? */
static bool two_losses_suspend(struct paxos_offload *offload, u32 sends)
{
	*offload = (struct paxos_offload) {};
	for (; sends > 2; sends--)
		paxos_offload_arrived(offload, 1);
	paxos_offload_lost(offload, 10, 20);
	paxos_offload_lost(offload, 30, 40);
	return !paxos_offload_allowed(offload, 40);
}

static void one_loss_in_32_is_the_most_that_is_tolerated(struct kunit *test)
{
	struct paxos_offload offload;

	KUNIT_EXPECT_FALSE(test, two_losses_suspend(&offload, 64));
	KUNIT_EXPECT_TRUE(test, two_losses_suspend(&offload, 63));
}

static void the_first_pause_lasts_a_second_despite_late_arrivals(struct kunit *test)
{
	struct paxos_offload offload;

	KUNIT_ASSERT_TRUE(test, two_losses_suspend(&offload, 2));
	/* This one left just before the suspension, in the same microsecond. */
	paxos_offload_arrived(&offload, 40);
	KUNIT_EXPECT_FALSE(test, paxos_offload_allowed(&offload, 39 + SECOND_US));
	KUNIT_EXPECT_TRUE(test, paxos_offload_allowed(&offload, 40 + SECOND_US));
}

static void a_tally_is_halved_at_256_sends(struct kunit *test)
{
	struct paxos_offload offload = {};

	paxos_offload_count_singles(&offload, 10, true);
	paxos_offload_count_singles(&offload, 245, false);
	KUNIT_EXPECT_EQ(test, offload.single.lost, 10);
	paxos_offload_count_singles(&offload, 1, false);
	KUNIT_EXPECT_EQ(test, offload.single.sends, 128);
	KUNIT_EXPECT_EQ(test, offload.single.lost, 5);
}

/* The link is so slow that several ACKs report parts of the segmented send. */
static void each_send_counts_once(struct kunit *test)
{
	struct net *net = offloading(test);
	const struct paxos_offload *offload = &path_to(net, B)->offload;
	u32 singles;

	link_to(net, B)->datagram_us = 1000;
	send_paced(net, 8000, 1, 50000);
	KUNIT_EXPECT_EQ(test, offload->segmented.sends, 1);
	singles = offload->single.sends;
	send_paced(net, 64, 3, 50000);
	KUNIT_EXPECT_EQ(test, offload->single.sends, singles + 3);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(only_the_faulty_path_sends_singly),
	KUNIT_CASE(a_fault_is_found_after_a_long_healthy_time),
	KUNIT_CASE(a_fault_that_hits_some_sends_is_found),
	KUNIT_CASE(a_rare_loss_of_a_whole_send_is_tolerated),
	KUNIT_CASE(random_loss_keeps_the_offload),
	KUNIT_CASE(one_overflow_is_congestion),
	KUNIT_CASE(trials_become_rarer_until_one_succeeds),
	KUNIT_CASE(only_a_trial_ends_the_suspension_and_clears_the_record),
	KUNIT_CASE(one_loss_in_32_is_the_most_that_is_tolerated),
	KUNIT_CASE(the_first_pause_lasts_a_second_despite_late_arrivals),
	KUNIT_CASE(a_tally_is_halved_at_256_sends),
	KUNIT_CASE(each_send_counts_once),
	{}
};

NET_SUITE(offload, cases);
