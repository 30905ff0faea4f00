// SPDX-License-Identifier: GPL-2.0
/*
 * Latency: how fast each voter could commit as leader, and which voters are slow.
 *
 * A commit takes a journal write and an exchange with a majority.  For a write, the caller reports
 * the time that the device took, which excludes the time that a busy node needs to notice a
 * completion.  survey.c estimates the exchange.  Each node sends both times in its HELLOs.  A voter
 * is slow only in comparison: a majority of the voters must be much faster, for several periods.
 * Safety depends on none of this.
 *
 * This file owns r->latency.  The caller adds samples between steps, and a tick evaluates them.
 */
#include "../state/state.h"

#define PERIOD_US	250000u		/* a period lasts at least this long, and has a sample */
#define SMALL_BYTES	16384u		/* a disk needs little time to transfer such a write */
#define SLOWEST_MB_PER_S 8u		/* a longer write must have waited for something else */
#define SLOW_PERIODS	3u
#define HOLD_US		30000000ull	/* see extend_slow_hold(); doubles with each strike */
#define STRIKES_MAX	5u
#define MOVING_FACTOR	4u		/* see paxos_latency_stalled() */

/* @writes more journal writes have completed.  Together they had @bytes, and took @total_us. */
void paxos_replica_wrote(struct paxos_replica *r, u64 writes, u64 bytes, u64 total_us)
{
	r->latency.writes += writes;
	r->latency.bytes += bytes;
	r->latency.total_us += total_us;
}

/* The latency that @member reports; 0: unknown. */
u32 paxos_latency_of(const struct paxos_replica *r, unsigned int member)
{
	return member == r->self ? r->latency.write_us : r->peer[member].summary.write_us;
}

/*
 * Would @member commit much faster than @than?  False if a latency is unknown.  The links count
 * only if those of either node are faulty, so that distance alone never moves the leader.
 */
bool paxos_latency_much_faster(const struct paxos_replica *r, unsigned int member,
			       unsigned int than)
{
	struct paxos_link_quality reach = paxos_survey_reach(r, member);
	struct paxos_link_quality than_reach = paxos_survey_reach(r, than);
	u64 write_us = paxos_latency_of(r, member), than_us = paxos_latency_of(r, than);

	if (!reach.fault && !than_reach.fault)
		return write_us && paxos_much_less(write_us, than_us);
	return reach.cost_us && paxos_much_less(write_us + paxos_survey_cost_us(reach, than_reach),
						than_us + than_reach.cost_us);
}

/*
 * Could a majority commit much faster without @member, going by the latest reports?  If its links
 * are the cause, a faster voter's intact reach vouches for the voters that this node does not hear.
 */
bool paxos_latency_outpaced(const struct paxos_replica *r, unsigned int member)
{
	u32 faster = 0, unlinked = 0, i;
	bool vouched = false;

	for (i = 0; i < r->members; i++) {
		if (paxos_latency_much_faster(r, i, member) && paxos_health_can_vote(r, i)) {
			faster |= paxos_bit(i);
			vouched |= !paxos_survey_reach(r, i).fault;
		} else if (i != r->self && !paxos_linked(r, i)) {
			unlinked |= paxos_bit(i);
		}
	}
	if (vouched && paxos_survey_reach(r, member).fault)
		faster |= unlinked;
	return paxos_is_window_majority(r, faster);
}

/* Does @member report that it is slow, or was slow when it recently led? */
bool paxos_latency_slow(const struct paxos_replica *r, unsigned int member)
{
	if (member != r->self)
		return r->peer[member].summary.slow;
	return r->latency.slow || r->now_us < r->latency.hold_until_us;
}

/* The same, if the cause is the disk. */
bool paxos_latency_slow_disk(const struct paxos_replica *r, unsigned int member)
{
	return paxos_latency_slow(r, member) &&
	       !(member == r->self ? r->latency.links : r->peer[member].summary.slow_links);
}

/* Has another voter acknowledged any part of a value within an election timeout? */
static bool values_are_moving(const struct paxos_replica *r)
{
	const struct paxos_path *path;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		path = r->voters & paxos_bit(i) ? paxos_path_to(&r->paths, i) : NULL;
		if (path && r->drained_us < path->bulk.acked_us + paxos_election_us(r))
			return true;
	}
	return false;
}

/*
 * Has this node, as leader, had undecided proposals and no commit for the settling time?  Values
 * that are still crossing a saturated link get longer, because a successor would start over,
 * unless a majority is known to be much faster.
 */
bool paxos_latency_stalled(const struct paxos_replica *r)
{
	u64 since_us = port_max(r->latency.idle_us, r->moved_us);

	if (!paxos_leads(r) || r->drained_us < since_us + paxos_settle_us(r))
		return false;
	return !values_are_moving(r) || r->latency.slow_periods ||
	       r->drained_us >= since_us + MOVING_FACTOR * paxos_settle_us(r);
}

/*
 * A node may be slow only at times, or only while its node leads.  The hold keeps leadership from
 * returning to it, for longer after each recurrence.
 */
static void extend_slow_hold(struct paxos_replica *r)
{
	struct paxos_latency *l = &r->latency;

	if (r->now_us < l->hold_until_us)
		return;
	if (r->now_us - l->hold_until_us > HOLD_US << STRIKES_MAX)
		l->strikes = 0;
	l->hold_until_us = r->now_us + (HOLD_US << l->strikes);
	l->strikes += l->strikes < STRIKES_MAX;
}

/* This node hands over because it is stalled.  A successor with a slow disk must not hand back. */
void paxos_latency_on_stall(struct paxos_replica *r)
{
	if (!r->latency.slow)
		r->latency.links = true;
	extend_slow_hold(r);
	paxos_schedule_hellos(r);
}

static void evaluate_period(struct paxos_replica *r)
{
	struct paxos_latency *l = &r->latency;

	if (!paxos_latency_outpaced(r, r->self)) {
		l->slow_periods = 0;
	} else {
		if (!l->slow_periods)
			l->slow_since_us = r->now_us;
		l->slow_periods += l->slow_periods < SLOW_PERIODS;
		l->links = r->survey.reach.fault;
	}
	l->slow = l->slow_periods == SLOW_PERIODS &&
		  r->now_us - l->slow_since_us >= paxos_settle_us(r);
	if (l->slow && paxos_leads(r))
		extend_slow_hold(r);
}

/* An election cannot wait for the end of a period to notice that writes have become slow. */
static void track_peak(struct paxos_replica *r)
{
	u64 wait_us = !paxos_is_durable(r, r->journal.awaited_lsn) ?
		      r->now_us - r->journal.waiting_us : 0;
	struct paxos_latency *l = &r->latency;

	if (wait_us < l->peak_us && r->now_us < l->peak_until_us)
		return;
	l->peak_us = port_min(wait_us, (u64)PAXOS_HUNG_MIN_US);
	l->peak_until_us = r->now_us + PAXOS_PHASE_1_WRITES * l->peak_us;
}

/* A disk whose latency rises under a lasting load makes no small write that would show it. */
static void record_writes(struct paxos_latency *l, u32 mean_us)
{
	u64 bytes = port_div(l->bytes, l->writes);
	u32 small_us = l->write_us - l->transfer_us;

	l->write_us = mean_us;
	l->transfer_us = !small_us || bytes <= SMALL_BYTES ? 0 :
			 port_min(mean_us - port_min(mean_us, small_us), bytes / SLOWEST_MB_PER_S);
}

/*
 * End the period if it is over.  An idle disk has no new samples, so its last result remains.
 * Faulty links are measured even then.
 */
void paxos_latency_tick(struct paxos_replica *r)
{
	struct paxos_latency *l = &r->latency;
	u32 total_us = port_min(l->total_us, (u64)~0u), writes = port_min(l->writes, (u64)~0u);
	bool links = r->survey.reach.fault || (l->links && l->slow_periods);

	track_peak(r);
	if (!paxos_leads(r) || r->proposer.next_slot <= r->commit + 1)
		l->idle_us = r->now_us;
	if (!(writes || links) ||
	    ((l->write_us || !writes) && r->now_us - l->period_us < PERIOD_US))
		return;
	if (writes)
		record_writes(l, total_us / writes ?: 1);
	l->writes = 0;
	l->bytes = 0;
	l->total_us = 0;
	l->period_us = r->now_us;
	evaluate_period(r);
}

/* This node, and the peers in contact whose reported latency is at most @write_us. */
static u32 voters_within(const struct paxos_replica *r, u64 write_us)
{
	u32 voters = paxos_bit(r->self);
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (paxos_in_contact(r, i) && paxos_latency_of(r, i) <= write_us)
			voters |= paxos_bit(i);
	return voters;
}

/* How long a write takes on this node and on the fastest majority that includes it. */
u64 paxos_latency_of_quorum(const struct paxos_replica *r)
{
	u64 own_us = port_max((u64)r->latency.write_us, r->latency.peak_us);
	u64 least_us = ~0ull, write_us;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		write_us = port_max(own_us, (u64)paxos_latency_of(r, i));
		if (write_us < least_us && paxos_is_window_majority(r, voters_within(r, write_us)))
			least_us = write_us;
	}
	return port_min(least_us == ~0ull ? own_us : least_us, (u64)PAXOS_HUNG_MIN_US);
}
