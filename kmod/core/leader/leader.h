/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Deciding which node leads, and the services of a leader.  Only this directory writes these
 * structures.  Masks are of member indices.
 */
#ifndef _PAXOS_CORE_LEADER_H
#define _PAXOS_CORE_LEADER_H

#include "../format/summary.h"
#include "../replica.h"

#ifndef PAXOS_BARRIERS_MAX
#define PAXOS_BARRIERS_MAX	256u	/* in flight, for this node and for peers together */
#endif
#define PAXOS_COMMIT_NOTICE_US	1000u	/* a leader announces a new commit index within this */

/* A write may take this long, however short the election timeout is. */
#define PAXOS_HUNG_MIN_US	1000000u

/* Phase 1 waits for two disks in a row, and each may have to finish another write first. */
#define PAXOS_PHASE_1_WRITES	4u

struct paxos_election {
	u64 leader_heard_us;		/* the last ACCEPT or HEARTBEAT from a leader */
	/* The ballot of the pre-vote in progress; 0: none.  This node then has no ballot yet. */
	u64 prevote_ballot;
	u32 prevotes;			/* the members that granted it, including this node */
	u64 prevote_until_us;		/* PREVOTE is repeated until then */
};

/* Valid while this node leads. */
struct paxos_heartbeat {
	u64 number;			/* of the newest heartbeat that wants a reply; only grows */
	u64 sent_us;			/* when that was sent */
	u64 learners_due_us;		/* when the learners with a source need the next one */
	/*
	 * A commit notice waits for an ACCEPT to carry it.  The wait began at @delayed_us, when the
	 * replica's @commit_sent was @delayed_from.
	 */
	u64 delayed_from, delayed_us;
	u64 origins_notified;		/* the commit index last sent to the proposals' origins */
	/* To predict whether an ACCEPT will follow a commit. */
	u64 proposed, proposed_us;	/* the proposer's next slot, and when it last advanced */
	bool after_pause;		/* that was too late to carry the preceding commit index */
	bool prompt;			/* the pending notice does not wait */
};

struct paxos_transfer {
	/* The hand-over that this node is carrying out as leader. */
	u16 to;				/* the successor's node id; 0: there is none */
	u8 cause;			/* enum paxos_cause */
	u64 until_us;			/* the leader resumes at this time */
	u64 sent_us;			/* the last TRANSFER to the successor; 0: none yet */

	/* A local request, which this node passes to the leader. */
	u16 request_node;		/* the node that is to lead; 0: there is no request */
	u64 cookie;
	u64 request_first_us;		/* when it was first passed on; 0: not yet */
	u64 request_sent_us;		/* when it was last passed on */
};

/* Mode basic.  A round is one ballot of this node: phase 1, then phase 2 until it is done. */
struct paxos_basic {
	u64 backoff_us;			/* grows with each round that fails without progress */
	u64 aborted_commit;		/* the commit index when a round was last cut short */
	u64 next_round_us;		/* no round begins before this time */
	u64 drain_until_us;		/* the wait for earlier rounds ends then; 0: not waiting */
	bool in_round;
	bool round_full;		/* the round has given a slot to every waiting proposal */
	bool gap;			/* a round is needed to finish undecided slots */
};

/* In mode basic, the voters' replies for one barrier (reads.c). */
struct paxos_replies {
	u32 replied;			/* mask of the members; it may include this node */
	u64 slot;			/* the highest that they have reported */
	u64 replied_us;			/* when the last of them did */
};

/* A barrier in flight, for a local request or for a peer. */
struct paxos_barrier {
	u64 number;			/* assigned by this node; 0: this element is free */
	u64 cookie;			/* of the local request; 0 for a peer's */
	u8 from;			/* the requesting member; this node's index if local */
	bool relayed;			/* a peer has relayed it, so it is not passed on again */
	bool assigned;			/* this node has set @slot and @round for its ballot */
	bool confirmed;			/* @slot is final */
	bool early;			/* the peer itself waits until @slot is chosen */
	u64 slot;			/* S in the proof in barrier.c */
	/* 1 + the slot of the last value through @slot, once that is final; 0: unknown. */
	u64 last_value;
	u64 awaited;			/* the S of an early answer to this node; 0: none */
	/*
	 * Until it is confirmed: the number of the heartbeat that a majority must acknowledge, or
	 * in mode basic the ballot whose phase 1 must succeed.  Afterwards: the confirming ballot.
	 */
	u64 round;
	u64 sent_us;			/* the last BARRIER or READ for it; 0: none yet */
	u64 sent_ballot;		/* the ballot of that leader */
	u64 session, peer_number;	/* the requesting peer's session, and its own @number */
	u64 requested_us;		/* the last BARRIER from that peer */
	u64 promised;			/* the peer's promise in that BARRIER; 0: it named none */
	struct paxos_replies read;
};

struct paxos_barriers {
	struct paxos_barrier pool[PAXOS_BARRIERS_MAX];
	u64 next_number;		/* from 1; a later barrier has a higher number */
	u32 count;			/* elements of @pool in use */
	u64 answered_us;		/* when one was last answered */
};

/* Journal space, as of the last flush. */
/* Zero unless ballots are rationed. */
struct paxos_rationing {
	u64 promised;			/* this node's promise at the last flush */
	u64 ballot_us;			/* when the last ballot began; 0: none has */
	u32 pause_ms;			/* between that ballot and the next */
};

struct paxos_space {
	struct paxos_rationing rationing;
	u16 used;			/* of this node's journal, in thousandths */
	bool full;			/* this node has little space for new values */
	bool group_full;		/* no majority has space; followers copy their leader */
};

/* What a leader knows about one member as a successor. */
struct paxos_successor {
	u64 fit_since_us;		/* fit to lead since then; 0: unfit, or no priority */
	u16 node;			/* the node that reported @priority; 0: none has yet */
	u8 priority;
};

/* When a leader hands over by itself, and to which voter. */
struct paxos_succession {
	struct paxos_handover last;	/* the latest attempt */
	u64 last_us;			/* when it began; 0: there was none */
	u32 tried;			/* the members already tried for @last.cause */
	u8 backoff;			/* the number of recent attempts because of priority */
	u8 escapes;			/* the same because of a stall or faulty links */
	u64 pinned;			/* this node's ballot, if an administrator made it leader */
	bool never;			/* this node is configured not to lead */
	bool stopping;			/* this node is about to stop */
	bool led;			/* it had a ballot then, and still expects a successor */
	u64 stop_us;			/* when the stop began, or the last flush as leader since */
	struct paxos_successor member[PAXOS_MEMBERS_MAX];
};

/* The latency of this node's journal writes, and whether this node counts as slow. */
struct paxos_latency {
	u64 writes, bytes, total_us;	/* in the current period */
	u64 period_us;			/* when that period began */
	u32 write_us;			/* the mean of the last period; 0: not measured yet */
	u32 transfer_us;		/* by which it exceeds the last mean of small writes */
	u64 peak_us, peak_until_us;	/* the longest recent wait for a write, and its expiry */
	u8 slow_periods;		/* consecutive slow periods, up to SLOW_PERIODS */
	u64 slow_since_us;		/* the end of the first of them */
	bool slow;			/* this node has been slow for long enough to count */
	bool links;			/* it was last slow because of faulty links or a stall */
	u8 strikes;			/* how often it was slow while this node led */
	u64 hold_until_us;		/* it is reported as slow until then, even if it recovers */
	u64 idle_us;			/* the last tick at which it had no undecided proposal */
};

#define PAXOS_SURVEY_ROUNDS	8u	/* that the result for a link covers */

/* One train of SURVEY datagrams. */
struct paxos_survey_round {
	u64 number;			/* 0: the round is over */
	u64 sent_us;			/* when it began */
	u8 sent;			/* datagrams sent so far */
	u8 replies;			/* mask of the datagrams that were answered */
	u32 rtt_us;			/* time until the first reply */
	u64 replied_us;			/* time until the latest reply */
	u8 first_index, last_index;	/* the outermost datagrams that were answered, */
	u64 first_us, last_us;		/* and their arrival on the peer's clock */
	u64 gap_us;			/* the longest time between two consecutive arrivals */
};

/* The survey of the link from this node to one peer. */
struct paxos_link_survey {
	struct paxos_survey_round round;
	u32 rounds;			/* completed */
	u8 steady;			/* consecutive rounds that agreed with the earlier ones */
	struct {
		u32 rtt_us[PAXOS_SURVEY_ROUNDS], spread_us[PAXOS_SURVEY_ROUNDS];
		u8 lost[PAXOS_SURVEY_ROUNDS];
	} history;			/* a ring, indexed by @rounds */
	u32 rtt_us, spread_us, lost_percent;	/* estimates from @history */
	struct paxos_link_quality result;
};

struct paxos_survey {
	u64 inspected_us;		/* the last inspection of the paths */
	u64 retransmitted;		/* by all paths, at that time */
	u8 signs;			/* consecutive inspections that found signs of trouble */
	u64 wanted_until_us;		/* this node asks for a survey until then */
	u64 rounds;			/* the number of the newest round */
	u64 began_us;			/* when that round began */
	u32 spread_us;			/* of the link whose round ended last */
	struct paxos_link_quality reach;	/* see paxos_survey_reach() */
	struct paxos_bad_link bad_link;
};

/* This node's round trip to the leader. */
struct paxos_distance {
	u64 ballot;			/* of that leader */
	u32 rtt_us;			/* the lowest in this period and the last; 0: unknown */
	u32 recent_us;			/* the lowest in this period */
	u64 since_us;			/* when this period began */
};

/* A follower's choice between its link to the leader and a relay. */
struct paxos_detour {
	u64 ballot;			/* of the leader that the other fields apply to */
	bool active;			/* requests and slots go through @relay */
	bool interrupted;		/* it was active when the direct link was cut */
	bool starved;			/* requests were long overdue on the direct link */
	u8 relay;			/* the member that was chosen last */
	u8 backoff;			/* the number of recent detours that did not help */
	u64 changed_us;			/* the last change of the route or the leader */
	u64 needed_us;			/* when the detour last had a cause */
	u64 no_relay_us;		/* the last tick without a reason to use any relay */
	u64 no_proposal_us;		/* the last tick without an outstanding proposal */
	u64 no_barrier_us;		/* the last tick without a barrier */
};

/* A learner's choice of the follower that sends it the log. */
struct paxos_source {
	u16 node;			/* that follower's id; 0: there is none */
	u8 member;			/* its index, unless it has been removed since */
	u8 turn;			/* how many followers were skipped as too slow */
	u32 shunned;			/* the followers that recently lagged or did not answer */
	u64 shunned_us;			/* when the last of them was added */
	u32 faulty;			/* those with a faulty link in this period or the last */
	u32 faulty_now;			/* those with one in this period */
	u64 period_us;			/* when this period began */
	u64 lag, lag_us;		/* the slots that this node lacked, and when */
	u64 leader_us;			/* the last tick with a link to a leader */
	u64 ballot, ballot_us;		/* that leader's ballot, and the first such tick with it */
};

/* Is the time @a_us so much less than @b_us that the difference justifies a hand-over? */
static inline bool paxos_much_less(u64 a_us, u64 b_us)
{
	return 4 * a_us + 5000 < b_us;
}

/* role.c */
u64 paxos_next_ballot(const struct paxos_replica *r);
void paxos_become_candidate(struct paxos_replica *r, struct paxos_effects *fx);

/* election.c */
void paxos_on_prevote(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		      struct paxos_effects *fx);
void paxos_on_prevote_yes(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			  struct paxos_effects *fx);
void paxos_on_nack(struct paxos_replica *r, const struct paxos_message *m);
void paxos_election_tick(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_election_forget_member(struct paxos_replica *r, unsigned int member);

/* heartbeat.c */
void paxos_heartbeat_begin(struct paxos_replica *r);
void paxos_on_heartbeat(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			struct paxos_effects *fx);
void paxos_on_heartbeat_ack(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_heartbeat_send(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_heartbeat_flush(struct paxos_replica *r, struct paxos_effects *fx);
u64 paxos_heartbeat_notice_us(const struct paxos_replica *r);

/* transfer.c */
void paxos_transfer_add(struct paxos_replica *r, u16 node, u64 cookie,
			struct paxos_effects *fx);
bool paxos_transfer_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
void paxos_transfer_begin(struct paxos_replica *r, u16 node, enum paxos_cause cause, u64 limit_us);
void paxos_on_transfer(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		       struct paxos_effects *fx);
void paxos_transfer_flush(struct paxos_replica *r, struct paxos_effects *fx);

/* succession.c */
unsigned int paxos_succession_rank(const struct paxos_replica *r);
void paxos_succession_tick(struct paxos_replica *r, const struct paxos_effects *fx);
void paxos_succession_flush(struct paxos_replica *r);
void paxos_succession_report(const struct paxos_replica *r, struct paxos_summary *summary);
void paxos_succession_view(const struct paxos_replica *r, struct paxos_view *v);

/* latency.c */
u32 paxos_latency_of(const struct paxos_replica *r, unsigned int member);
bool paxos_latency_much_faster(const struct paxos_replica *r, unsigned int member,
			       unsigned int than);
bool paxos_latency_outpaced(const struct paxos_replica *r, unsigned int member);
bool paxos_latency_slow(const struct paxos_replica *r, unsigned int member);
bool paxos_latency_slow_disk(const struct paxos_replica *r, unsigned int member);
bool paxos_latency_stalled(const struct paxos_replica *r);
void paxos_latency_on_stall(struct paxos_replica *r);
void paxos_latency_tick(struct paxos_replica *r);
u64 paxos_latency_of_quorum(const struct paxos_replica *r);

/* survey.c */
struct paxos_link_quality paxos_survey_link(const struct paxos_replica *r, unsigned int member);
struct paxos_link_quality paxos_survey_reach(const struct paxos_replica *r, unsigned int member);
u32 paxos_survey_cost_us(struct paxos_link_quality link, struct paxos_link_quality other);
bool paxos_survey_much_better(struct paxos_link_quality link, struct paxos_link_quality than);
void paxos_survey_flush(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_on_survey(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		     struct paxos_effects *fx);
void paxos_on_survey_ack(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_survey_tick(struct paxos_replica *r);
void paxos_survey_report(const struct paxos_replica *r, int to, struct paxos_summary *summary);
void paxos_survey_view(const struct paxos_replica *r, struct paxos_view *v);

/* route.c */
void paxos_route_tick(struct paxos_replica *r);
bool paxos_route_suits(const struct paxos_replica *r, unsigned int via, bool any_length);
bool paxos_route_is_faulty(const struct paxos_replica *r, unsigned int via, unsigned int leader);

/* detour.c */
bool paxos_detour_overdue(struct paxos_replica *r, unsigned int hop);
void paxos_detour_restart(struct paxos_replica *r);
void paxos_detour_tick(struct paxos_replica *r);

/* source.c */
void paxos_source_tick(struct paxos_replica *r);

/* basic.c */
void paxos_basic_abort_round(struct paxos_replica *r);
void paxos_basic_tick(struct paxos_replica *r);
bool paxos_basic_closing(const struct paxos_replica *r);
void paxos_basic_flush(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_basic_delay(struct paxos_replica *r, u64 until_us);
void paxos_basic_want_round(struct paxos_replica *r);

/* barrier.c */
bool paxos_barrier_add(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
bool paxos_barrier_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
void paxos_barrier_forget_member(struct paxos_replica *r, u8 from);
void paxos_on_barrier(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_on_barrier_answer(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			     struct paxos_effects *fx);
bool paxos_barrier_wanted(const struct paxos_replica *r);
void paxos_barrier_on_prepare(struct paxos_replica *r);
void paxos_barrier_stop(struct paxos_replica *r);
void paxos_barrier_flush(struct paxos_replica *r, struct paxos_effects *fx);

/* reads.c */
void paxos_on_read(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		   struct paxos_effects *fx);
void paxos_on_read_ack(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_read_confirm(struct paxos_replica *r, struct paxos_barrier *b);
bool paxos_read_needs_round(const struct paxos_replica *r, const struct paxos_barrier *b);
void paxos_read_send(struct paxos_replica *r, struct paxos_effects *fx);

/* space.c */
u64 paxos_space_pause_us(const struct paxos_replica *r);
void paxos_space_flush(struct paxos_replica *r, struct paxos_effects *fx);

#endif /* _PAXOS_CORE_LEADER_H */
