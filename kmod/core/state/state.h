/* SPDX-License-Identifier: GPL-2.0 */
/*
 * State of a replica, and what its rooms offer each other.  Private to core/.
 *
 *	members.c	who is known by index, and the quorums		(rule 13)
 *	contact.c	who is there: handshake, disks, confirmation	(rule 10)
 *	claims.c	what peers' lives said, kept over our own	(rule 10)
 *	agreement.c	do peers say the same of who votes?		(rule 13)
 *	identity.c	log identity, and nodes of other logs		(rule 10)
 *	health.c	which voters are able to vote
 *	acceptor.c	promises and acceptances			(rules 1-3)
 *	proposer.c	phase 1, phase 2, holes				(rules 3-5)
 *	learner.c	what is chosen, in order			(rules 5, 8)
 *	election.c	who leads: pre-vote, heartbeats, stepping down
 *	pending.c	this node's own proposals			(rules 8, 11)
 *	faulty.c	values that rotted: reports and repair		(rule 9)
 *	basic.c		mode basic: who campaigns when
 *	barrier.c	slots for linearizable reads
 *	transfer.c	handing leadership over
 *	succession.c	when to hand over, and to which voter
 *	latency.c	write latency, and slow disks
 *	membership.c	changes of the configuration			(rule 13)
 *	trim.c		the trim point, and what it refuses		(rule 6)
 *	renew.c		a journal that begins anew, where no trim helps
 *	install.c	beginning from a snapshot			(rule 8)
 *	table.c		exactly once, and who the members are		(rules 8, 13)
 *	rules.c		which version of the log's rules is in force
 *	catchup.c	fetching what was missed
 *	feed.c		sending a lagging peer what it lacks
 *	spare.c		batching ACCEPTs for followers that no commit waits for
 *	retry.c		when to repeat a request
 *	slots.c		the ring of slots and the journal's records of them
 *	replica.c	step and flush: puts them together
 */
#ifndef _PAXOS_CORE_STATE_H
#define _PAXOS_CORE_STATE_H

#include "../format/ballot.h"
#include "../format/summary.h"
#include "../leader/latency.h"
#include "../leader/succession.h"
#include "../membership/crosscheck.h"
#include "../replica.h"
#include "../transport/path.h"

/* Slots, in powers of two. */
#define PAXOS_SLOTS		1024u	/* in memory */
#define PAXOS_AHEAD		512u	/* of them, above what is delivered */
#define PAXOS_BEHIND		(PAXOS_SLOTS - PAXOS_AHEAD)

#define PAXOS_OPEN_BYTES	(1024u * 1024)	/* of values a leader has open at once */
/*
 * So many at first, and as many more as were chosen: where leaders change faster than
 * a whole window is chosen, each change would only write that window once more.
 */
#define PAXOS_OPEN_BYTES_INITIAL	(64u * 1024)
#define PAXOS_WAITING_MAX	512u	/* own proposals that have not left yet */
#define PAXOS_FORWARD_BYTES	(1024u * 1024)	/* of them that left for the leader, unanswered */
#define PAXOS_QUEUE_MAX		1024u	/* forwarded proposals that wait for a slot */
#define PAXOS_CLIENTS_OUTSTANDING 64u	/* clients' proposals that left, unanswered */
#define PAXOS_BARRIERS_MAX	256u	/* own callers', and forwarded ones */
#define PAXOS_FAULTS_MAX	2048u	/* FAULTY reports of one phase 1 */
#define PAXOS_REPAIRS_MAX	4096u	/* damaged slots that wait for repair; more: rule 7 */
#define PAXOS_LEARN_SLOTS	256u	/* for one LEARN, on a path without a window */
#define PAXOS_LEARN_BYTES	(512u << 10)	/* the same in bytes, about */
#define PAXOS_LEARN_BODY	(16u << 10)	/* bytes of one LEARNT, about */
#define PAXOS_PROMISE_PARTS_MAX	(PAXOS_AHEAD + 1)	/* of one promise */
#define PAXOS_RESENDS_MAX	32u	/* slots or proposals sent again in one go */
#define PAXOS_DOUBLINGS_MAX	8u	/* of the time until something is sent again */
#define PAXOS_RESEND_BYTES	(64u << 10)	/* and of their values in one tick, about */
#define PAXOS_RESEND_BYTES_MIN	4096u	/* the same where nothing came of the last */
#define PAXOS_COMMIT_NOTICE_US		1000u	/* followers know what is chosen after this at most */
#define PAXOS_COMMIT_LAZY_US	500000u	/* an idle node writes its commit index after this */

/*
 * A message of several values is closed when it has so many bytes.  Its pieces are asked for
 * again singly, and whoever accepts it writes once.  But all of it waits for its last piece,
 * and for one host after the other: so an ACCEPT has no more than half of what many callers
 * have under way (tests/sim/load).
 */
#define PAXOS_BODY_TARGET	24576u
#define PAXOS_BODY_SLOTS	64u

/* What one step may append to the journal, besides a record per item of a message. */
#define PAXOS_STEP_RECORDS	8u
#define PAXOS_STEP_BYTES	512u

static_assert(PAXOS_WINDOW + PAXOS_WINDOW <= PAXOS_AHEAD, "followers may lag by a window");
static_assert(2 * PAXOS_SENDS_MAX <= PAXOS_BULK_RESERVE, "a lane has room for one flush");

struct paxos_slot {
	u64 slot;			/* 0: unused */
	u64 ballot;			/* this node accepted @entry at it; 0: it did not */
	u64 learned;			/* a peer holds the chosen value at it; 0: not told */
	u64 lsn;			/* of the record of it */
	struct paxos_entry entry;
	u64 sent_us;			/* leader: when it last left */
	u8 resent;			/* so often again, PAXOS_DOUBLINGS_MAX at most */
	u64 voted;
	u32 votes;			/* members that accepted at @voted; leader: at our ballot */
	bool chosen;
	bool faulty;			/* accepted at @ballot, or chosen; but the value is lost */
	bool proposed;			/* leader: at our ballot */
	/* These two stay last: a slot that begins anew has no report already. */
	u64 report_ballot;		/* candidate: highest that a promise reports; 0: none */
	struct paxos_entry report;
};

/* Report of a slot that is known to be chosen: above any ballot. */
#define PAXOS_REPORT_CHOSEN	(~0ull)

/*
 * A node that is known by index: as long as some configuration in force names it,
 * and then once more for another.  Masks are of these indices.
 */
struct paxos_member {
	u16 node;			/* 0: the index is free */
	bool known;			/* @disk is confirmed */
	u8 disk[16];
	struct paxos_endpoint endpoint;	/* as the configuration says */
};

/* A configuration in force, as masks (rule 13: config(t)). */
struct paxos_quorum {
	u32 members, voters;
	u8 majority;			/* of the voters */
};

/* An own proposal that left: it stays until it is delivered. */
struct paxos_outstanding {
	struct paxos_entry entry;	/* type 0: free */
	u64 cookie;			/* 0: nobody waits any more */
	u64 epoch;			/* as in struct paxos_waiting */
	u64 sent_us;
	u8 resent;			/* to this leader again: as in a slot */
};

/* The cookie of a CONFIG proposal: what became of it is membership.c's to know. */
#define PAXOS_MEMBERSHIP_COOKIE	(~0ull)

/* An own proposal that has not left; type CONFIG: of membership.c. */
struct paxos_waiting {
	struct paxos_value value;
	u64 cookie;
	u64 client, sequence;		/* 0: none */
	u64 epoch;			/* in which it was last found undelivered */
	u8 type;
};

/* A proposal that waits at the leader for a slot. */
struct paxos_queued {
	struct paxos_entry entry;
	u64 epoch;			/* as in struct paxos_waiting */
};

/* A barrier under way: an own caller's, or one that a peer asked us for. */
struct paxos_barrier {
	u64 number;			/* our own of it; 0: free */
	u64 cookie;			/* own: the caller's */
	u8 from;			/* member; self: own */
	bool relayed;			/* goes to the leader, if that is us, or nowhere */
	bool assigned;			/* leader: @slot and @round are set */
	bool confirmed;			/* @slot is the answer */
	u64 slot;
	u64 round;			/* what must be confirmed: see barrier.c */
	u64 sent_us;			/* to the leader; 0: not yet */
	u64 sent_to;			/* the ballot of that leader */
	u64 session, asked;		/* of a peer: its session, its number of it */
	u64 asked_us;			/* of a peer: when it last asked */
};

/* FAULTY(slot, ballot) in a promise of @member for our ballot (rule 9). */
struct paxos_fault {
	u64 slot, ballot;
	u8 member;
};

/* A change of the configuration that a caller of this node waits for. */
struct paxos_membership {
	u8 phase;			/* membership.c; 0: none */
	u16 applicant;			/* it has an index, to be asked who it is; 0: nobody */
	u64 cookie;
	struct paxos_change change;
	u64 slot;			/* of its CONFIG, once delivered */
	u64 since_us;
};

/* A caller's request to raise the log format (rules.c). */
struct paxos_upgrade {
	u64 cookie;			/* 0: there is none */
	u64 since_us;
	bool announced;			/* every member qualifies, and HELLOs carry the request */
};

/* Guards against a second bootstrap of an existing group (identity.c). */
struct paxos_founder {
	u64 listen_until_us;
	u8 log_format;			/* that all founders supported at bootstrap; 0: unknown */
	bool challenged;		/* a non-member was asked to prove its claim */
	u16 displaced_by;		/* a node that knows our id with another disk; 0: none */
};

/* Beginning from a snapshot: the table at @slot, as it comes in. */
struct paxos_install {
	u64 slot;
	u64 cookie;			/* 0 and @wanted: joining, nobody waits */
	bool wanted;
	u8 peer;			/* being asked */
	u64 asked_us;
	u64 oldest;			/* the lowest trim point that refused; 0: none did */
	u32 refused;			/* mask of peers that did */
	u16 count, got;			/* pieces */
	u32 length[PAXOS_TABLE_PARTS];	/* of each piece, bytes; 0: missing */
	u8 data[PAXOS_TABLE_SIZE_MAX];
	struct paxos_table table;	/* room to read it */
};

/* The answer to a PREPARE: frozen, so that its fragments belong together (rule 4). */
struct paxos_promise {
	u64 ballot;			/* 0: none */
	u8 to;
	u64 first;
	u64 commit;
	u64 number;
	u64 lsn;			/* the promise is durable through it */
	u64 sent_us;			/* of the last fragment so far */
	u16 items, next, part, parts;
	struct paxos_item item[PAXOS_AHEAD];	/* each holds a reference */
};

/* What one member answered to our PREPARE. */
struct paxos_collected {
	u64 number;			/* of the answer being collected; 0: none */
	u64 first;			/* slot of the question */
	u16 count, got;
	u64 part[(PAXOS_PROMISE_PARTS_MAX + 63) / 64];
};

/* A peer has lost the value of a slot that we lack, and said so first and last. */
struct paxos_loss_report {
	u64 slot;
	u64 since_us, last_us;
};

/* The slots that one peer is being sent (feed.c). */
struct paxos_feed {
	u64 next, last;			/* @last may be PAXOS_LEARN_ALL */
	u32 bytes;			/* sent from memory on a path without a window */
	bool reading;			/* the caller reads its journal from @next on */
	bool announced;			/* the commit index was sent after the last ACCEPT */
};

struct paxos_feeds {
	u32 active;			/* mask of members */
	u32 following;			/* those whose feed has no last slot */
	u8 turn;
	bool moved;			/* in the last flush, so there may be more to send */
	struct paxos_feed feed[PAXOS_MEMBERS_MAX];
};

/* The leader's ACCEPTs that are held back for the members outside the fastest majority. */
struct paxos_deferred {
	u32 fastest;			/* mask: their votes chose the newest slot */
	u32 members;			/* mask: they lack the slots from @from on; 0: none does */
	u64 from;
	u64 sent_us;			/* everyone last had every slot */
};

/* This node's newest LEARN for slots that it lacks (catchup.c). */
struct paxos_fetch {
	u64 from;
	u64 through;			/* it is answered when this is chosen; 0: none is open */
	u64 asked_us;
	u8 peer;
	bool following;			/* its count was PAXOS_LEARN_ALL */
};

/* Gathers slots into ACCEPTs, each as full as a datagram, or one large value. */
struct paxos_accepts {
	struct paxos_writer writer;
	u32 to;
	bool open;
};

struct paxos_peer {
	bool reachable;			/* it has an address */
	bool refused;			/* lately somebody claimed its id that is not it */
	u8 refused_why;
	u64 refused_us;
	bool forgotten;			/* it says so (rule 7) */
	bool fresh;			/* it is not confirmed yet (rule 10) */
	bool agrees;			/* it confirmed the very disks that we did */
	bool hello_due;			/* a HELLO is due */
	bool asked;			/* and it is an answer */
	u64 hello_sent_us;
	u64 answered_us;		/* when the last answer left; 0: never */
	u64 session;			/* its nonce; 0: not in contact */
	u8 format;			/* of datagrams: the newest that it speaks */
	u64 hello_session;		/* session of the newest life that said HELLO */
	u64 hello_incarnation;		/* the number of that */
	bool new_session;		/* when that first spoke, nobody had met it */
	u32 seen_tag[PAXOS_SESSION_TAGS];	/* of its lives that we met, by number: of their sessions */
	u64 incarnation;
	u64 heard_us;			/* 0: never */
	u64 acked_us;			/* leader: when the last acknowledged heartbeat left */
	u64 commit;			/* the highest commit index it told */
	u64 caught_up_us;		/* when it last was not a window behind; 0: never */
	u64 trim;			/* its trim point, as last told */
	struct paxos_loss_report lost[2];	/* of our next slot; of the first one to be repaired */
	struct paxos_watermark watermark;	/* what it is known to hold durably (rule 10) */
	u64 settled_promised;		/* of it, said in lives before claim.incarnation */
	u64 settled_durable;
	u64 settled_written;
	u64 recorded_incarnation;	/* number of its life that the journal knows */
	u32 recorded_tag;
	u64 leader_ballot;		/* of the leader that it hears; 0: none */
	struct paxos_config_digest config_digest;	/* who votes, as it said last */
	struct paxos_summary summary;	/* from its last HELLO */
	u64 one_way_since_us;		/* it has reported since then that it does not hear us */
	bool one_way;			/* and for long enough to count */
	u64 acked;			/* leader: number of the last acknowledged heartbeat */
	u64 promise_first;		/* of its complete promise for our ballot */
	u32 rtt_us;
	u64 idle_us;			/* a heartbeat sent then found it not writing */
	u64 requested_us;		/* it last sent a FORWARD or a BARRIER */
	u64 streamed;			/* first slot of its last ACCEPT or LEARNT; 0: none came */
	bool full;			/* it has little room for new values */
	u16 used;			/* of 1000 parts of its journal, as last told */
	u16 log_format;			/* newest version of the log's that it knows; 0: 1 */
	u64 disk_lsn;			/* of the record that confirms its disk */
	u64 unanswered_us;		/* since then it owes us old slots, or a table; 0: not */
	struct paxos_collected collected;
};

struct paxos_replica {
	struct paxos_settings settings;
	u8 self;			/* index of this node among the members */
	u8 members;			/* indices in use are below; some may be free */
	u8 next_index;			/* the next index to be tried */
	struct paxos_member member[PAXOS_MEMBERS_MAX];
	struct paxos_quorum older, newest;	/* of the table's configurations */
	u32 voters;			/* of either, while both are in force */
	u32 other_members;		/* members of either, but this one */
	u64 complete;			/* the newest configuration known to be (rule 13) */
	u64 complete_told;
	struct paxos_table table;	/* through @delivered */
	struct paxos_table base;	/* at the trim point */
	u64 trim;			/* slots through it are trimmed */
	u64 trim_lsn;			/* of the record of @base */
	u64 trim_told;			/* the shell was */
	u64 trim_cookie;		/* who waits for @trim_lsn */
	u64 trim_vowed;			/* what the journal's headers said, read back */
	u64 trim_all;			/* a user here has said it for all nodes; 0: nobody did */
	u64 trim_all_us;		/* when */
	u64 trim_said_us;		/* when they were last told */
	u64 trim_asked;			/* a user elsewhere has; 0: nobody did */
	u64 skipped;			/* slots through it were not delivered; 0: told */
	u64 snapshot_needed;		/* the first slot that peers still have; 0: it is not */
	u64 repair_needs;		/* the same for a delivered value that is lost here */
	u64 snapshot_told;		/* what users were last told of these */
	u8 encoded[PAXOS_TABLE_SIZE_MAX];	/* @base, until @trim_lsn is durable */

	bool restoring;
	bool slow_path;			/* other than values, flush may have something to do */
	bool counting;			/* @durable_lsn is known */
	bool failed;			/* fail-stop */
	bool low;			/* the journal has room for a table only: see record.h */
	bool forgotten;			/* rule 7: never votes again */
	bool forget_told;
	u16 forgotten_by;		/* node that knows more of us than we do; 0: found here */
	bool removed;			/* a peer said so: no member any more */
	bool removal_complete;		/* and nobody needs it any more */
	bool config_told;
	bool confirmed;			/* rule 10: may vote and propose */
	bool vouched;			/* a confirmed voter knows this disk by our id */
	u64 confirmed_lsn;		/* of its record; 0: not written */
	u32 differ;			/* peers that say otherwise of who votes */
	u64 differ_slot;		/* since this configuration */
	bool outvoted;			/* and they are too many: we do not vote */
	u64 refused_us;			/* a peer last refused us; 0: never */
	u16 refused_by;
	u8 refused_why;
	bool refused_fresh;		/* that peer was not confirmed itself */
	u32 health;			/* impairment and links, as last announced */
	u16 stranger;			/* who was refused last, being no member */
	u64 stranger_us;

	u64 now_us;
	u64 drained_us;			/* who was silent until then was, as far as we know */
	u64 tick_us;			/* when the next tick is due */
	u64 random;

	/* acceptor */
	u64 promised;			/* highest ballot promised, for all slots */
	u64 promised_lsn;
	u64 vowed;			/* promised durably */
	u64 vow_flying;			/* what was promised before @promised, at @vow_flying_lsn */
	u64 vow_flying_lsn;
	u64 ballot_used;		/* highest ballot campaigned with */
	u64 answers;			/* promises answered so far: numbers of answers */
	struct paxos_promise promise;

	/* learner */
	u64 commit;			/* all up to it are chosen */
	u64 delivered;			/* all up to it were delivered */
	u64 recorded, recorded_lsn;	/* commit index last appended to the journal */
	u64 flying, flying_lsn;		/* the one before that */
	u64 durable;			/* commit index that is durable */
	u64 moved_us;			/* when the commit index last moved */
	u64 heard_ballot, heard_commit;	/* newest commit index that a ballot's owner told */
	u64 durable_lsn;
	u64 awaited_lsn;		/* somebody waits until it is durable */
	u64 waiting_us;			/* the disk has completed nothing since; if awaited */
	struct paxos_slot slot[PAXOS_SLOTS];

	/* election */
	u8 role;			/* enum paxos_role */
	u64 highest_round;		/* seen anywhere */
	u64 deadline_us;		/* of the follower's or candidate's patience */
	u64 leader_ballot;		/* of the leader that was heard; 0: none */
	u64 leader_heard_us;
	u64 wanted;			/* ballot of the pre-vote under way; 0: none */
	u32 prevotes;
	u64 prevote_until_us;		/* the request is repeated until then */

	/* candidate and leader */
	u64 ballot;			/* ours; 0: none */
	u64 ballot_lsn;			/* PREPARE leaves when it is durable (rule 3) */
	u64 prepared_us;		/* PREPARE last left */
	u64 first;			/* PREPARE's first slot */
	u32 promises;			/* members whose promise is complete */
	u64 reported_commit;		/* highest commit index in a promise */
	u64 reported_slot;		/* highest slot in a promise */
	u64 next_slot;			/* the next it will propose in */
	bool no_room;			/* no majority has any for new values */
	bool full;			/* nor has this node */
	u16 used;			/* of 1000 parts of its journal */
	bool noop_due;			/* every new ballot proposes a no-op */
	u64 raised;			/* slot in which we last proposed newer rules */
	u8 recorded_rules;		/* newest that an entry in the journal raises them to */
	u64 open_bytes;			/* proposed, not chosen */
	u64 open_most;			/* of them, for now */
	u64 resent_commit;		/* commit index when ACCEPTs were last sent again */
	u64 heartbeat;			/* number of the last */
	u64 heartbeat_us;
	u64 commit_sent;		/* commit index that the others were told */
	u64 untold, untold_us;		/* they know no more than that since then */
	u64 answered;			/* commit index that who proposed was told */
	u32 faults;
	struct paxos_fault fault[PAXOS_FAULTS_MAX];

	/* proposals: queue of a leader; waiting and outstanding of an origin */
	u32 queue_head, queue_tail;
	struct paxos_queued queue[PAXOS_QUEUE_MAX];
	u32 waiting_head, waiting_tail;
	struct paxos_waiting waiting[PAXOS_WAITING_MAX];
	u64 sequence;			/* of the next that leaves */
	struct paxos_outstanding outstanding[PAXOS_DEDUP_WINDOW];
	struct paxos_outstanding client[PAXOS_CLIENTS_OUTSTANDING];
	u64 renewed;			/* evictions when their epochs were last renewed */
	u32 unanswered;			/* outstanding ones, of either kind */
	u64 unanswered_bytes;		/* of their values */
	int next_hop;			/* member that they are forwarded to; -1: none */
	u64 retried_slot;		/* delivered through it when some were last sent again */
	u64 retry_us;			/* none of them is due before */

	/* catch-up */
	struct paxos_fetch fetch;
	u64 behind_us;			/* since when @heard_commit is ahead; if it is */
	struct paxos_feeds feeds;
	struct paxos_deferred deferred;
	struct paxos_paths paths;

	struct paxos_barrier barrier[PAXOS_BARRIERS_MAX];
	u64 barriers;			/* so far: their numbers */
	u32 barriers_open;		/* in use */

	struct paxos_membership change;
	struct paxos_install install;
	struct paxos_upgrade upgrade;
	struct paxos_founder founder;
	struct paxos_succession succession;
	struct paxos_latency latency;

	/* transfer.c */
	u16 transfer_to;		/* leader: hands over to it; 0: to nobody */
	u8 transfer_cause;		/* enum paxos_cause */
	u64 transfer_until_us;		/* then it gives up */
	u64 transfer_told_us;		/* it was told so */
	u16 transfer_wanted;		/* what an own caller waits for */
	u64 transfer_cookie;
	u64 transfer_asked_us;		/* the leader was first asked; 0: never */
	u64 transfer_sent_us;		/* and last */

	/* basic.c */
	u64 backoff_us;			/* grows with each refusal */
	u64 round_us;			/* the next round may begin; 0: no round is due */
	bool round;			/* a round is under way */
	bool round_full;		/* it has taken in all that there was */
	bool gap;			/* one is wanted to fill a gap */

	/* faulty.c: delivered slots whose value is lost here */
	u32 repairs;
	u64 repair[PAXOS_REPAIRS_MAX];	/* ascending */
	u32 repair_turn;		/* whose turn it is */
	u8 repair_peer;			/* asked last */
	u64 repair_us;			/* when; 0: ask at once */

	struct paxos_notice notice[PAXOS_NOTICES_MAX];
	u32 notices;

	struct paxos_peer peer[PAXOS_MEMBERS_MAX];
};

/*
 * Our own mistake: the group stops, the kernel goes on.  True if @condition
 * holds; who gets false returns at once.
 */
#define core_check(replica, condition)					\
	((condition) ? true :						\
	 (port_violated(#condition), (replica)->failed = true, false))

/* Slot @slot if it is in memory. */
static inline struct paxos_slot *paxos_slot_at(const struct paxos_replica *r, u64 slot)
{
	const struct paxos_slot *at = &r->slot[slot & (PAXOS_SLOTS - 1)];

	return at->slot == slot && slot ? (struct paxos_slot *)at : NULL;
}

static inline unsigned int paxos_count(u32 mask)
{
	return port_popcount(mask);
}

/* config(@slot) of rule 13; @slot is at most delivered + PAXOS_WINDOW. */
static inline const struct paxos_quorum *paxos_quorum_at(const struct paxos_replica *r, u64 slot)
{
	return paxos_table_config(&r->table, slot) == &r->table.newest ? &r->newest : &r->older;
}

static inline bool paxos_quorum_has(const struct paxos_quorum *quorum, u32 members)
{
	return quorum->majority && paxos_count(members & quorum->voters) >= quorum->majority;
}

/* A majority of config(@slot), members only. */
static inline bool paxos_is_majority(const struct paxos_replica *r, u64 slot, u32 members)
{
	return paxos_quorum_has(paxos_quorum_at(r, slot), members);
}

/* Majorities of each configuration of the slots that may be open next. */
static inline bool paxos_is_window_majority(const struct paxos_replica *r, u32 members)
{
	return paxos_is_majority(r, r->delivered + 1, members) &&
	       paxos_is_majority(r, r->delivered + PAXOS_WINDOW, members);
}

static inline u64 paxos_heartbeat_us(const struct paxos_replica *r)
{
	return r->settings.heartbeat_ms * 1000ull;
}

static inline u64 paxos_election_us(const struct paxos_replica *r)
{
	return r->settings.election_ms * 1000ull;
}

/*
 * Bytes of values that may be sent again in one go.  If nothing came of the last, it may
 * be that all are slow: then more would only make them slower.
 */
static inline u32 paxos_resend_bytes(u64 now, u64 *before)
{
	u32 most = now == *before ? PAXOS_RESEND_BYTES_MIN : PAXOS_RESEND_BYTES;

	*before = now;
	return most;
}

/* No configuration is known yet: this node is to join. */
static inline bool paxos_joining(const struct paxos_replica *r)
{
	return !r->table.newest.members;
}

/* No member any more, by our own log or by a peer's word. */
static inline bool paxos_removed(const struct paxos_replica *r)
{
	return r->removed || paxos_table_removed(&r->table, r->settings.node);
}

/* A disk that completes nothing for this long hangs. */
static inline u64 paxos_hung_us(const struct paxos_replica *r)
{
	return port_max(paxos_election_us(r), (u64)PAXOS_HUNG_MIN_US);
}

/* How long a condition must last before leadership moves because of it. */
static inline u64 paxos_settle_us(const struct paxos_replica *r)
{
	return 2 * paxos_hung_us(r);
}

static inline bool paxos_disk_hangs(const struct paxos_replica *r)
{
	return r->awaited_lsn > r->durable_lsn && r->now_us - r->waiting_us >= paxos_hung_us(r);
}

/*
 * May this node promise and accept?  (rules 7, 10)  Acceptors check no
 * configuration: who proposes counts only the votes of members (rule 13).  But one whose
 * table is wrong takes no part at all.
 */
static inline bool paxos_may_vote(const struct paxos_replica *r)
{
	return r->confirmed && !r->failed && !r->forgotten && !r->outvoted &&
	       !r->founder.displaced_by;
}

/* May it promise or accept what it has not yet?  That takes room in the journal. */
static inline bool paxos_may_promise(const struct paxos_replica *r)
{
	return paxos_may_vote(r) && !r->low;
}

/* May it campaign? */
static inline bool paxos_may_lead(const struct paxos_replica *r)
{
	return paxos_may_promise(r) && !r->removed && (r->voters & paxos_bit(r->self)) &&
	       !r->succession.stopping;
}

/* Is it alive, as far as we know, and do we know how to reach it? */
static inline bool paxos_in_contact(const struct paxos_replica *r, unsigned int member)
{
	const struct paxos_peer *peer = &r->peer[member];

	return peer->session && peer->heard_us &&
	       r->drained_us <= peer->heard_us + paxos_election_us(r);
}

/* Does the link to @member work in both directions? */
static inline bool paxos_linked(const struct paxos_replica *r, unsigned int member)
{
	return paxos_in_contact(r, member) && !r->peer[member].one_way;
}

/* @member was asked for old slots, or for a table. */
static inline void paxos_expect_reply(struct paxos_replica *r, unsigned int member)
{
	if (!r->peer[member].unanswered_us)
		r->peer[member].unanswered_us = r->now_us;
}

/* Whoever does not say so much as that it has none of them, may have what it likes. */
static inline bool paxos_is_unresponsive(const struct paxos_replica *r, unsigned int member)
{
	const struct paxos_peer *peer = &r->peer[member];

	return peer->unanswered_us && r->now_us - peer->unanswered_us >= paxos_election_us(r) &&
	       !paxos_paths_receiving(&r->paths, member);
}

/* The members that get the leader's ACCEPTs as it proposes, and not later by a feed. */
static inline u32 paxos_feed_live(const struct paxos_replica *r)
{
	return r->other_members & ~r->feeds.following & ~r->paths.backlogged;
}

/* The index of the leader that this node follows; -1: none. */
static inline int paxos_leader(const struct paxos_replica *r)
{
	return r->leader_ballot ? paxos_replica_member(r, paxos_ballot_node(r->leader_ballot)) : -1;
}

/* Do acceptors tell everybody, and not only who proposed? */
static inline bool paxos_broadcasts(const struct paxos_replica *r)
{
	return r->settings.learn == PAXOS_LEARN_BROADCAST;
}

static inline bool paxos_leads(const struct paxos_replica *r)
{
	return r->role == PAXOS_ROLE_LEADER;
}

/* Proposed in by our own ballot: from then on its votes decide the slot. */
static inline bool paxos_at_own_ballot(const struct paxos_replica *r, const struct paxos_slot *slot)
{
	return paxos_leads(r) && slot->ballot == r->ballot;
}

/* One past the last slot that can be open, whatever promises say is chosen. */
static inline u64 paxos_open_end(const struct paxos_replica *r)
{
	return port_min(r->next_slot, r->delivered + PAXOS_WINDOW + 1);
}

static inline bool paxos_is_basic(const struct paxos_replica *r)
{
	return r->settings.mode == PAXOS_MODE_BASIC;
}

/* members.c */
int paxos_peer_alloc(struct paxos_replica *r, u16 node);
void paxos_members_reset(struct paxos_replica *r, unsigned int index);
void paxos_members_init(struct paxos_replica *r);
void paxos_members_refresh(struct paxos_replica *r);
bool paxos_predates_salvage(const struct paxos_replica *r, const struct paxos_config *config);

/* replica.c */
void paxos_notice(struct paxos_replica *r, u8 type, u16 node, u64 slot, u8 why);
u64 paxos_random(struct paxos_replica *r);
bool paxos_effects_fit(const struct paxos_effects *fx, u32 bytes);
u8 *paxos_effects_buffer(struct paxos_effects *fx);
void paxos_send_body(struct paxos_effects *fx, u32 to, u64 lsn, u8 type, u32 length);
void paxos_send(struct paxos_effects *fx, u32 to, u64 lsn, const struct paxos_message *message);
void paxos_reply(struct paxos_effects *fx, const struct paxos_message *message);

/* slots.c */
void paxos_slot_report(const struct paxos_slot *slot, struct paxos_item *item);
struct paxos_slot *paxos_slot_alloc(struct paxos_replica *r, u64 slot);
bool paxos_slots_blocked(const struct paxos_replica *r, u64 last);
void paxos_slots_forget_reports(struct paxos_replica *r);
void paxos_slots_clear(struct paxos_replica *r);
void paxos_record_accepted(struct paxos_replica *r, struct paxos_effects *fx,
			   struct paxos_slot *slot);
void paxos_record_learned(struct paxos_replica *r, struct paxos_effects *fx,
			  struct paxos_slot *slot);
void paxos_record_commit(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_note_commit_recorded(struct paxos_replica *r, u64 slot, u64 lsn);

/* contact.c */
void paxos_admission_init(struct paxos_replica *r);
bool paxos_hello_check_sessions(struct paxos_replica *r, const struct paxos_hdr *hdr, u8 from);
void paxos_on_hello(struct paxos_replica *r, const struct paxos_hdr *hdr,
		    const struct paxos_message *m, u8 from, struct paxos_effects *fx);
void paxos_peer_on_commit_report(struct paxos_replica *r, u8 from, u64 commit);
void paxos_watermark_on_message(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_on_refused(struct paxos_replica *r, const struct paxos_hdr *hdr,
		      const struct paxos_message *m);
void paxos_refuse_removed(struct paxos_replica *r, u16 node, struct paxos_effects *fx);
bool paxos_removal_complete(const struct paxos_replica *r, u16 node);
void paxos_refuse_nonmember(struct paxos_replica *r, const struct paxos_message *hello, u16 node,
			    struct paxos_effects *fx);
void paxos_refuse_peer(struct paxos_replica *r, struct paxos_effects *fx, u8 from, u8 why);
void paxos_mark_forgotten(struct paxos_replica *r, u16 by);
void paxos_admission_on_hello(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_hello_tick(struct paxos_replica *r);
void paxos_admission_written(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_hello_flush(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_watermark_raise(struct paxos_peer *peer, const struct paxos_watermark *reported);
void paxos_hello_reply(struct paxos_replica *r, u16 node, struct paxos_effects *fx);
void paxos_schedule_hellos(struct paxos_replica *r);

/* identity.c */
void paxos_identity_view(const struct paxos_replica *r, struct paxos_lineage *lineage);
bool paxos_identity_foreign(const struct paxos_replica *r, const struct paxos_message *hello,
			    u16 from);
bool paxos_identity_ahead(const struct paxos_replica *r, const struct paxos_message *hello,
			  u16 from);
bool paxos_identity_trusts(const struct paxos_replica *r, unsigned int member);
void paxos_identity_drop_foreign(struct paxos_replica *r);
void paxos_identity_restore(struct paxos_replica *r, u16 node);
void paxos_identity_start(struct paxos_replica *r);
bool paxos_identity_listens(const struct paxos_replica *r);
bool paxos_identity_on_rival(struct paxos_replica *r, const struct paxos_message *hello, u16 from,
			     struct paxos_effects *fx);
void paxos_identity_on_refused(struct paxos_replica *r, const struct paxos_hdr *hdr,
			       const struct paxos_message *m);

/* health.c */
u16 paxos_health_impairment(const struct paxos_replica *r);
bool paxos_health_stuck(const struct paxos_replica *r, unsigned int member);
bool paxos_health_changed(struct paxos_replica *r);
void paxos_health_on_report(struct paxos_replica *r, u8 from);
bool paxos_health_quorum(const struct paxos_replica *r);
bool paxos_health_lags(const struct paxos_replica *r, unsigned int member);
bool paxos_health_able(const struct paxos_replica *r, unsigned int member);
u8 paxos_health_links(const struct paxos_replica *r);
void paxos_health_view(const struct paxos_replica *r, struct paxos_view *v);

/* reason.c */
void paxos_reason_view(const struct paxos_replica *r, struct paxos_view *v);

/* claims.c */
void paxos_watermark_record(struct paxos_replica *r, struct paxos_effects *fx, u8 member);
void paxos_watermark_record_new(struct paxos_replica *r, struct paxos_effects *fx, u8 member);
void paxos_watermark_record_all(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_watermark_restore(struct paxos_replica *r, const struct paxos_record *record, u8 member);

/* agreement.c */
void paxos_crosscheck_update(struct paxos_replica *r);

/* acceptor.c */
void paxos_promise_ballot(struct paxos_replica *r, struct paxos_effects *fx, u64 ballot);
void paxos_on_prepare(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		      struct paxos_effects *fx);
void paxos_on_accept(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		     struct paxos_effects *fx);
void paxos_acceptor_flush(struct paxos_replica *r, struct paxos_effects *fx);
bool paxos_acceptor_answering(const struct paxos_replica *r, u64 since_us);
void paxos_acceptor_release(struct paxos_replica *r);
void paxos_nack(struct paxos_replica *r, u8 to, u64 refused, struct paxos_effects *fx);

/* proposer.c */
void paxos_prepare_send(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_on_promise(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_on_accepted(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_on_forward(struct paxos_replica *r, const struct paxos_message *m,
		      struct paxos_effects *fx);
bool paxos_prepare_collecting(const struct paxos_replica *r, u64 since_us);
bool paxos_propose_has_next(const struct paxos_replica *r);
bool paxos_accept_decides(struct paxos_replica *r, u64 slot);
void paxos_accept_on_chosen(struct paxos_replica *r, const struct paxos_item *item);
void paxos_prepare_saw_chosen(struct paxos_replica *r, u64 ballot);
bool paxos_forward_is_known(struct paxos_replica *r, const struct paxos_proposal_id *id);
bool paxos_forward_enqueue(struct paxos_replica *r, const struct paxos_entry *entry, u64 epoch);
u64 paxos_accept_replay(struct paxos_replica *r, struct paxos_effects *fx, u32 to, u64 from);
void paxos_accept_announce(struct paxos_replica *r, struct paxos_effects *fx, u8 to);
void paxos_prepare_written(struct paxos_replica *r);
void paxos_prepare_tick(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_accept_written(struct paxos_replica *r);
void paxos_accept_tick(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_accepts_add(struct paxos_replica *r, struct paxos_effects *fx, struct paxos_accepts *a,
		       const struct paxos_slot *slot, u32 to);
void paxos_accepts_close(struct paxos_replica *r, struct paxos_effects *fx,
			 struct paxos_accepts *a);
void paxos_propose_flush(struct paxos_replica *r, struct paxos_effects *fx, bool hold);
void paxos_propose_stop(struct paxos_replica *r);

/* rules.c */
u16 paxos_peer_log_format(const struct paxos_replica *r, unsigned int member);
u8 paxos_founders_log_format(const struct paxos_replica *r);
bool paxos_noop_raises_format(const struct paxos_replica *r);
void paxos_note_log_format(struct paxos_replica *r, const struct paxos_entry *entry);
struct paxos_entry paxos_noop(struct paxos_replica *r);
void paxos_upgrade_add(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
bool paxos_upgrade_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
void paxos_upgrade_flush(struct paxos_replica *r, struct paxos_effects *fx);

/* learner.c */
void paxos_learner_advance(struct paxos_replica *r);
void paxos_learner_on_accepted(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_learner_written(struct paxos_replica *r);
void paxos_learner_commit_index(struct paxos_replica *r, u64 ballot, u64 commit);
void paxos_learner_deliver(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_learner_tick(struct paxos_replica *r, struct paxos_effects *fx);

/* election.c */
void paxos_election_reset_timer(struct paxos_replica *r);
void paxos_follow_leader(struct paxos_replica *r, u64 ballot);
u64 paxos_next_ballot(const struct paxos_replica *r);
void paxos_become_leader(struct paxos_replica *r);
void paxos_become_candidate(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_become_follower(struct paxos_replica *r);
void paxos_election_tick(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_heartbeat_send(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_heartbeat_flush(struct paxos_replica *r, struct paxos_effects *fx);
u64 paxos_heartbeat_notice_us(const struct paxos_replica *r);
void paxos_on_prevote(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		      struct paxos_effects *fx);
void paxos_on_prevote_yes(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			  struct paxos_effects *fx);
void paxos_on_nack(struct paxos_replica *r, const struct paxos_message *m);
void paxos_on_heartbeat(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			struct paxos_effects *fx);
void paxos_on_heartbeat_ack(struct paxos_replica *r, const struct paxos_message *m, u8 from);

/* faulty.c */
bool paxos_faulty_report(struct paxos_replica *r, u64 slot, u64 ballot, u8 member);
void paxos_faulty_forget_reports(struct paxos_replica *r, u8 member);
bool paxos_faulty_decided(const struct paxos_replica *r, u64 slot);
u64 paxos_faulty_blocked(const struct paxos_replica *r);
bool paxos_repair_add(struct paxos_replica *r, u64 slot);
bool paxos_repair_is_queued(const struct paxos_replica *r, u64 slot);
bool paxos_repair_any(const struct paxos_replica *r, u64 through);
void paxos_faulty_on_report(struct paxos_replica *r, u64 slot, u8 from);
bool paxos_faulty_at_peer(struct paxos_replica *r, u64 slot, u8 member);
void paxos_repair_remove(struct paxos_replica *r, u64 slot);
void paxos_repair_flush(struct paxos_replica *r, struct paxos_effects *fx);
bool paxos_repair_slot(struct paxos_replica *r, const struct paxos_item *item,
		       struct paxos_effects *fx);

/* basic.c */
void paxos_basic_tick(struct paxos_replica *r);
void paxos_basic_refused(struct paxos_replica *r);
bool paxos_basic_closing(const struct paxos_replica *r);
void paxos_basic_flush(struct paxos_replica *r, struct paxos_effects *fx);

/* barrier.c */
bool paxos_barrier_add(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
bool paxos_barrier_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
void paxos_on_barrier(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_on_barrier_answer(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			     struct paxos_effects *fx);
void paxos_barrier_forget_member(struct paxos_replica *r, u8 from);
bool paxos_barrier_wanted(const struct paxos_replica *r);
void paxos_barrier_on_prepare(struct paxos_replica *r);
void paxos_barrier_stop(struct paxos_replica *r);
void paxos_barrier_flush(struct paxos_replica *r, struct paxos_effects *fx);

/* transfer.c */
void paxos_transfer_add(struct paxos_replica *r, u16 node, u64 cookie,
			struct paxos_effects *fx);
bool paxos_transfer_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
void paxos_on_transfer(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		       struct paxos_effects *fx);
void paxos_transfer_begin(struct paxos_replica *r, u16 node, enum paxos_cause cause, u64 limit_us);
void paxos_transfer_flush(struct paxos_replica *r, struct paxos_effects *fx);

/* membership.c */
void paxos_membership_add(struct paxos_replica *r, const struct paxos_change *change,
			  u64 cookie, struct paxos_effects *fx);
bool paxos_membership_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
void paxos_membership_delivered(struct paxos_replica *r, const struct paxos_chosen *chosen,
				struct paxos_effects *fx);
void paxos_membership_flush(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_membership_clear(struct paxos_replica *r);
void paxos_membership_changed(struct paxos_replica *r, bool new);
void paxos_membership_on_report(struct paxos_replica *r, u64 slot);

/* fullness.c */
u16 paxos_full_flag(const struct paxos_effects *fx);
void paxos_peer_on_space_report(struct paxos_replica *r, const struct paxos_message *m, u8 from);
bool paxos_refuses_values(const struct paxos_replica *r, const struct paxos_effects *fx);
void paxos_space_flush(struct paxos_replica *r, struct paxos_effects *fx);

/* trim.c */
void paxos_trim_to(struct paxos_replica *r, const struct paxos_table *table, u64 cookie,
		   struct paxos_effects *fx);
bool paxos_trim_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
void paxos_trim_jump(struct paxos_replica *r, const struct paxos_table *table, u64 cookie,
		     struct paxos_effects *fx);
void paxos_trim_to_snapshot(struct paxos_replica *r, const struct paxos_table *table, u64 cookie,
			    struct paxos_effects *fx);
bool paxos_trim_restore(struct paxos_replica *r, const struct paxos_table *table);
bool paxos_trim_restore_record(struct paxos_replica *r, const struct paxos_record *record);
void paxos_send_trimmed(struct paxos_replica *r, u8 to, u64 ballot, struct paxos_effects *fx);
void paxos_peer_on_trim_report(struct paxos_replica *r, u8 from, u64 point);
void paxos_on_trimmed(struct paxos_replica *r, const struct paxos_message *m, u8 from);
bool paxos_lags_behind_trim(const struct paxos_replica *r);
void paxos_trim_tick(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_trim_flush(struct paxos_replica *r, struct paxos_effects *fx);

/* Has the journal taken the last table in, so that there is room for another? */
static inline bool paxos_trim_ready(const struct paxos_replica *r)
{
	return r->failed || r->trim_lsn <= r->durable_lsn;
}

/* renew.c */
void paxos_renew_tick(struct paxos_replica *r, struct paxos_effects *fx);

/* install.c */
void paxos_install(struct paxos_replica *r, u64 slot, u64 cookie, struct paxos_effects *fx);
bool paxos_install_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
void paxos_on_table_wanted(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			   struct paxos_effects *fx);
void paxos_on_table(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		    struct paxos_effects *fx);
void paxos_install_flush(struct paxos_replica *r, struct paxos_effects *fx);

/* feed.c */
void paxos_on_learn(struct paxos_replica *r, const struct paxos_message *m, u8 from);
void paxos_feed_backlogged(struct paxos_replica *r);
void paxos_feed_end(struct paxos_replica *r, unsigned int member);
void paxos_feed_flush(struct paxos_replica *r, struct paxos_effects *fx);

/* spare.c */
void paxos_deferred_begin(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_deferred_flush(struct paxos_replica *r, struct paxos_effects *fx, bool proposed);
u64 paxos_deferred_due_us(const struct paxos_replica *r);

/* retry.c */
u64 paxos_retry_us(const struct paxos_replica *r, int member, u8 retries);
bool paxos_retry_accept(const struct paxos_replica *r, unsigned int member,
			const struct paxos_slot *at);

/* pending.c */
bool paxos_pending_add(struct paxos_replica *r, const struct paxos_waiting *waiting,
		       struct paxos_effects *fx);
void paxos_answer(struct paxos_effects *fx, u64 cookie, const struct paxos_answer *answer);
void paxos_pending_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx);
bool paxos_pending_allowed(const struct paxos_replica *r);
bool paxos_pending_any(const struct paxos_replica *r);
int paxos_pending_next_hop(const struct paxos_replica *r);
u8 paxos_pending_next(const struct paxos_replica *r);
struct paxos_outstanding *paxos_pending_issue(struct paxos_replica *r);
void paxos_pending_delivered(struct paxos_replica *r, const struct paxos_chosen *chosen,
			     u64 first, struct paxos_effects *fx);
void paxos_pending_retry_all(struct paxos_replica *r);
void paxos_pending_flush(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_pending_clear(struct paxos_replica *r);

/* catchup.c */
void paxos_on_learnt(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		     struct paxos_effects *fx);
void paxos_catchup_tick(struct paxos_replica *r, struct paxos_effects *fx);
void paxos_catchup_flush(struct paxos_replica *r, struct paxos_effects *fx);

#endif /* _PAXOS_CORE_STATE_H */
