/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Events and effects: the inputs and outputs of the protocol core.
 *
 * The core does no I/O.  The code around it ("the caller": the kernel module, the simulator or a
 * test) passes in events, and carries out the effects that come back:
 *
 *	paxos_replica_step()	processes one event.  If the event's effects might not fit, it
 *				changes nothing and returns false; pass the event again later.
 *	paxos_replica_flush()	produces the effects that are batched across events.  Call it
 *				once the input is drained, and repeat until it returns false.
 *
 * Both write into a struct paxos_effects, which the caller owns, carries out and resets.  Memory
 * that an effect points to is valid until the next step or flush.  To keep a buffer for longer, the
 * caller takes a reference to it.
 *
 * README.md defines the terms, and the safety rules that are cited as "rule N".  Other nodes are
 * named by node id or by member index.  An index is below PAXOS_MEMBERS_MAX and is local to this
 * replica; paxos_replica_member() and paxos_replica_peer() convert between the two.
 */
#ifndef _PAXOS_CORE_EFFECTS_H
#define _PAXOS_CORE_EFFECTS_H

#include "format/message.h"
#include "format/record.h"

/* The capacity of one struct paxos_effects. */
#define PAXOS_SENDS_MAX		64u		/* messages to send */
#define PAXOS_ARENA_SIZE	(192u << 10)	/* bytes of encoded messages */
#define PAXOS_CHOSEN_MAX	128u		/* delivered slots */
#define PAXOS_ANSWERS_MAX	320u		/* answers to requests */
#define PAXOS_SERVES_MAX	4u		/* journal reads for peers */
#define PAXOS_NOTICES_MAX	16u		/* notices; any more are dropped */

/*
 * Bytes of the arena that the core reserves for one small message, such as a reply that a step
 * sends directly.
 */
#define PAXOS_SMALL_MESSAGE	2048u

/* The most bytes of delivered values that the core keeps in memory.  Its caller does the same. */
#define PAXOS_MEMORY_BYTES	(4u << 20)

/*
 * Effect: send a message.  The caller must hold it back until the journal is durable through the
 * batch with sequence number @lsn (rule 1).
 */
struct paxos_send {
	u64 lsn;			/* 0: send at once */
	u32 to;				/* mask of member indices; 0: the sender of the event */
	u8 type;			/* enum paxos_message_type */
	u8 *body;			/* the encoded message, in paxos_effects.arena */
	u32 length;			/* bytes at @body */
};

/*
 * Effect: deliver a chosen slot to the application.  Slots are delivered in order.  The only gaps
 * are the slots through paxos_effects.skipped, which a snapshot has replaced.
 *
 * A slot whose value is corrupt on this node (rule 9) is still delivered, with the value's length
 * but no data.  Once the value has been fetched from a peer and rewritten, the slot is delivered a
 * second time, out of order and with @repair set.
 *
 * A repair only supplies the value.  It does not advance the delivery position.  Nor does it change
 * the type that the slot was first delivered with: its @type is the entry's own, even for a
 * duplicate.  Journal replay produces no repairs, because the newest record of a repaired slot is
 * intact.
 */
struct paxos_chosen {
	u64 slot;
	u64 ballot;			/* at which this node accepted or learned the entry */
	u8 type;			/* PAXOS_ENTRY_*; a duplicate counts as a NOOP (rule 8) */
	bool repair;			/* a second delivery, with the repaired value */
	struct paxos_entry entry;	/* as chosen; take a reference to keep its value */
};

/* The result of a request, which is an event that carries a cookie. */
enum paxos_outcome {
	PAXOS_OUTCOME_CHOSEN,		/* success: the value was chosen, or the command is done */
	PAXOS_OUTCOME_UNKNOWN,		/* it may have taken effect, or may yet (rule 11) */
	PAXOS_OUTCOME_WITHDRAWN,	/* it has not taken effect, and never will */
	PAXOS_OUTCOME_FULL,		/* this attempt was not sent, for lack of journal space */
	PAXOS_OUTCOME_STALE,		/* a client's proposal is not retried; see @why */
	PAXOS_OUTCOME_REFUSED,		/* the request is not possible now; @why has the reason */
};

/*
 * Why a request failed.  @slot is the field of struct paxos_answer.  TOO_LITTLE and DAMAGED depend
 * on the journal, so the caller reports them itself.
 */
enum paxos_why {
	PAXOS_WHY_NONE,
	PAXOS_WHY_NOT_MEMBER,		/* the named node, or this node, is not a member */
	PAXOS_WHY_IS_MEMBER,		/* the node to be added is already a member */
	PAXOS_WHY_NOT_VOTER,		/* the named node is only a learner */
	PAXOS_WHY_IS_VOTER,		/* the node to be promoted is already a voter */
	PAXOS_WHY_USED_ID,		/* the id belonged to a removed member (rule 7) */
	PAXOS_WHY_BEHIND,		/* the named node has not caught up, or cannot vote */
	PAXOS_WHY_NO_ANSWER,		/* a node that the request needs does not respond */
	PAXOS_WHY_MAJORITY,		/* the change would leave no working majority */
	PAXOS_WHY_BUSY,			/* a similar request is in progress, or a queue is full */
	PAXOS_WHY_OVERTAKEN,		/* another membership change was chosen first */
	PAXOS_WHY_TOO_MANY,		/* the limit on members, voters or removed ids is reached */
	PAXOS_WHY_LAST_VOTER,		/* the node to be removed is the only voter */
	PAXOS_WHY_NOT_CHOSEN,		/* the named slot is not chosen and durable on this node */
	PAXOS_WHY_TRIMMED,		/* the snapshot is too old; it must reach @slot at least */
	PAXOS_WHY_NO_PEER,		/* no reachable peer has supplied the snapshot's table */
	PAXOS_WHY_NO_LEADER,		/* no leader is known */
	PAXOS_WHY_MODE,			/* mode basic has no leader */
	PAXOS_WHY_TOO_LITTLE,		/* the trim frees less than it writes; trim through @slot */
	PAXOS_WHY_SUPERSEDED,		/* the client was evicted, or its sequence is too old */
	PAXOS_WHY_DAMAGED,		/* the trim needs @slot, which is corrupt and unrepaired */
	PAXOS_WHY_OLDER,		/* a node's module is too old for the request */
	PAXOS_WHY_NOT_JOINING,		/* the node to be added was formatted without --join */
	PAXOS_WHY_NEVER_LEADS,		/* the named node is configured not to lead */
	PAXOS_WHY_NOT_FINALIZED,	/* the log's format has no such entries */
	PAXOS_WHY_GAP,			/* the producer's previous proposal was not issued */
	PAXOS_WHY_EARLY,		/* the client's previous proposal was not delivered */
	PAXOS_WHY_DELIVERED,		/* the client's stream has reached sequence @slot */
	PAXOS_WHY_DIFFERENT,		/* another value has this id, in @slot unless that is 0 */
	PAXOS_WHY_LOST,			/* the condition failed: the last value is in @slot */
	PAXOS_WHY_UNCERTAIN,		/* the same, but another copy may win or have won */
};

/*
 * A caller that submits ordered proposals without a client id, all through this node.  The caller
 * zeroes this, and keeps it until those proposals are answered.
 */
struct paxos_producer {
	u64 issued;			/* sequence number of its newest issued proposal */
};

/* Effect: a request has completed. */
struct paxos_answer {
	u64 cookie;			/* from the event that made the request */
	enum paxos_outcome outcome;
	u8 why;				/* enum paxos_why */
	/*
	 * On success, the slot of the value, barrier, configuration, trim point or snapshot.
	 * On failure, see enum paxos_why.  0: none.
	 */
	u64 slot;
	union {
		u64 ballot;		/* of the chosen value, barrier or new leader; 0: none */
		u64 checksum;		/* with PAXOS_WHY_DELIVERED: the stream checksum */
	};
	u64 last_value;			/* of a barrier, as in struct paxos_barrier */
};

/*
 * Effect: read from the journal for peer @to.
 *
 * If @table is false, the peer lacks chosen slots that are no longer in memory.  Read them, send
 * them as LEARNT messages, and then call paxos_replica_served().
 *
 * If @table is true, the peer needs the membership and deduplication table as of slot @from.  Build
 * that table, encode it, and send each part that paxos_table_part() produces.
 *
 * To build the table as of a delivered slot T, for a peer or for PAXOS_EVENT_TRIM:
 *
 *	copy = *paxos_replica_base(replica), taken between steps
 *	if T < copy.slot:
 *		T is trimmed; send a peer paxos_table_refusal() instead
 *	while copy.slot < T:
 *		read the entry that was chosen in slot copy.slot + 1
 *		if !paxos_restore_slot(&copy, &entry):
 *			the entry is corrupt; step PAXOS_EVENT_REPAIR, and continue once repaired
 *
 * Pass the entry as it was chosen, with the type and id of its journal record, not as it was
 * delivered.  Only the length and the crc of a value are used, so its data need not be read.  A
 * CONFIG entry must be complete.
 */
struct paxos_serve {
	u32 to;				/* member index */
	bool table;			/* send a table instead of slots */
	u64 from;			/* the first slot to send, or the slot of the table */
	u64 count;			/* slots to read; may be 0 for a table */
	u32 bytes;			/* stop after about this many bytes; unused for a table */
};

/* The types of struct paxos_notice.  @node, @slot and @why are its fields. */
enum paxos_notice_type {
	PAXOS_NOTICE_REFUSED = 1,	/* this node refused a sender with id @node, for @why */
	PAXOS_NOTICE_REFUSED_US,	/* @node refused this node, for @why */
	PAXOS_NOTICE_CONFIRMED,		/* the bootstrap is done: all initial voters agree */
	PAXOS_NOTICE_CONFIG,		/* a new configuration was chosen in @slot */
	PAXOS_NOTICE_COMPLETE,		/* the change in @slot is complete; old nodes may stop */
	PAXOS_NOTICE_REMOVED,		/* the change in @slot removed this node */
	/*
	 * This node has lost durable state (rule 7).  If a peer detected that, @node is its id and
	 * @why is PAXOS_REFUSED_STALE; otherwise both are 0.
	 */
	PAXOS_NOTICE_FORGOTTEN,
	/*
	 * This node cannot get the slots before @slot: no peer has them all, or, if @why is 1, they
	 * do not fit in the journal.
	 */
	PAXOS_NOTICE_SNAPSHOT_NEEDED,
	PAXOS_NOTICE_REPAIRED,		/* the corrupt value of @slot was repaired */
	PAXOS_NOTICE_TWO_VALUES,	/* a peer sent a conflicting value for @slot (rule 3) */
	/*
	 * The peers disagree with this node about the voters since @slot or, if @why is 1, about
	 * the history through @slot.  It has stopped voting and delivering.
	 */
	PAXOS_NOTICE_OUTVOTED,
};

/* Effect: report something to the administrator, in the kernel log and as a netlink event. */
struct paxos_notice {
	u8 type;			/* enum paxos_notice_type */
	u8 why;				/* PAXOS_REFUSED_*; 0: none */
	u16 node;			/* node id; 0: none */
	u64 slot;			/* 0: none */
};

/*
 * The output of a step or a flush.  The fields from @arena on are inputs: the caller sets them, and
 * paxos_effects_reset() leaves them alone.
 */
struct paxos_effects {
	/* The number of elements in use in each of the arrays below. */
	u32 sends, chosens, answers, serves, notices;
	u32 arena_used;			/* bytes of @arena in use */
	struct paxos_send send[PAXOS_SENDS_MAX];
	struct paxos_chosen chosen[PAXOS_CHOSEN_MAX];
	struct paxos_answer answer[PAXOS_ANSWERS_MAX];
	struct paxos_serve serve[PAXOS_SERVES_MAX];
	struct paxos_notice notice[PAXOS_NOTICES_MAX];
	/*
	 * This node has lost durable state (rule 7).  Record that in the superblock before any
	 * other write or message, and drop the messages that are waiting for a journal write.
	 */
	bool forget;
	/*
	 * The members, their indices or their endpoints have changed.  Read them all again with
	 * paxos_replica_peer(), and use the endpoint of each member that has no other address.
	 * Then step PAXOS_EVENT_REACHABLE for every member that has an address, because a newly
	 * assigned index starts as unreachable.
	 */
	bool config;
	/*
	 * The table as of this slot is durable in the journal.  Make the superblock point to it;
	 * the space of all slots through @trimmed may then be reused.  This may also be reported
	 * just after startup, for a table that replay found.  0: none.
	 */
	u64 trimmed;
	/*
	 * A snapshot has replaced all slots through this one, so delivery continues after it.
	 * Apply this before @chosen.  0: none.
	 */
	u64 skipped;
	/*
	 * The id of the node that sent the HELLO just stepped, if that node is not in contact and
	 * knows of a membership change that this node missed.  Try the source address of the
	 * datagram for it, and step PAXOS_EVENT_REACHABLE.  0: none.
	 */
	u16 introduced;

	u8 *arena;			/* PAXOS_ARENA_SIZE bytes, for the messages in @send */
	struct paxos_batch *batch;	/* the next journal write; the core appends records to it */
	/*
	 * The caller has passed in all datagrams that arrived before this time.  The core measures
	 * a peer's silence only up to here, so that a receive backlog causes no election.  0: there
	 * is no backlog.
	 */
	u64 drained_us;
	/* A trim waits for the commit index to be durable through this slot. */
	u64 trim_awaits;
	/* Free space in the journal: see paxos_ring_filling() and the functions beside it. */
	u16 journal_used;		/* space in use, in thousandths */
	u16 journal_free_mib;		/* saturates */
	u16 journal_rations;		/* 0 unless the group is exclusive */
	bool journal_filling;		/* nearly full: propose no more values */
	bool journal_full;		/* no space for new values */
	bool journal_low;		/* no space for anything but the table of a trim */
	bool journal_trimming;		/* an automatic trim frees space for a waiting value */
	bool journal_renew_due;		/* rewriting the table would free space (see renew.c) */
	bool journal_scarce;		/* it is worth rewriting the chosen slots as well */
};

/* Does @fx hold any effect to carry out?  Records in @fx->batch do not count. */
static inline bool paxos_effects_pending(const struct paxos_effects *fx)
{
	return fx->sends || fx->chosens || fx->answers || fx->serves || fx->notices ||
	       fx->forget || fx->config || fx->trimmed || fx->skipped || fx->introduced;
}

static inline void paxos_effects_reset(struct paxos_effects *fx)
{
	fx->sends = 0;
	fx->chosens = 0;
	fx->answers = 0;
	fx->serves = 0;
	fx->notices = 0;
	fx->forget = false;
	fx->config = false;
	fx->trimmed = 0;
	fx->skipped = 0;
	fx->introduced = 0;
	fx->arena_used = 0;
}

/*
 * The inputs of paxos_replica_step().  Names with an @ are fields of struct paxos_event.
 *
 * PROPOSE, BARRIER, TRANSFER, MEMBER, TRIM, INSTALLED and FINALIZE are requests.  Each carries a
 * @cookie, and completes with a struct paxos_answer that has the same cookie.
 */
enum paxos_event_type {
	PAXOS_EVENT_TICK,		/* run the timers; due at paxos_replica_next_us() */
	PAXOS_EVENT_MESSAGE,		/* a complete message has arrived: @hdr and @message */
	PAXOS_EVENT_PROPOSE,		/* propose @value for the log */
	PAXOS_EVENT_CANCEL,		/* stop waiting for the request with @cookie (rule 11) */
	PAXOS_EVENT_WRITTEN,		/* the journal is durable through batch @lsn */
	PAXOS_EVENT_FAILED,		/* the journal has failed; the replica stops for good */
	/*
	 * Get a slot for a linearizable read.  Every value that was acknowledged before the request
	 * is at or below the answer's slot.
	 */
	PAXOS_EVENT_BARRIER,
	PAXOS_EVENT_TRANSFER,		/* transfer leadership to @node */
	PAXOS_EVENT_MEMBER,		/* make the membership change @change */
	/*
	 * Trim the log through @table->slot; struct paxos_serve explains how to build @table.  The
	 * answer's slot is the resulting trim point.
	 */
	PAXOS_EVENT_TRIM,
	/*
	 * The application has installed a snapshot through @slot.  The core fetches the table for
	 * that slot from a peer, unless it has the slots itself, and continues after it.
	 */
	PAXOS_EVENT_INSTALLED,
	PAXOS_EVENT_REPAIR,		/* the value of @slot is corrupt; fetch it from a peer */
	PAXOS_EVENT_REACHABLE,		/* the caller has an address for @node */
	PAXOS_EVENT_UNREACHABLE,	/* the caller no longer has an address for @node */
	/*
	 * Raise the log format to PAXOS_LOG_FORMAT.  This may be refused with BUSY, NOT_MEMBER,
	 * OLDER or NO_ANSWER.  With the last two, the answer's slot holds the id of the member that
	 * is too old or unreachable.
	 */
	PAXOS_EVENT_FINALIZE,
};

/* A requested membership change. */
struct paxos_change {
	u8 op;				/* enum paxos_member_op */
	bool force;			/* proceed even if no working majority would remain */
	u16 node;			/* id of the node that @op applies to */
	u16 other;			/* REPLACE: id of the learner that replaces @node */
	struct paxos_endpoint endpoint;	/* ADD, MOVE: the address of @node */
	/*
	 * A buffer for the new configuration.  The core encodes the configuration into it once,
	 * proposes it like any other value, and holds references for as long as it needs them.
	 */
	struct paxos_buf *buf;
	u8 *data;			/* PAXOS_CONFIG_SIZE_MAX bytes inside @buf */
	/*
	 * The number of struct paxos_config_node that the caller has put at @data.  They hold
	 * addresses from the administrator, for members that have no endpoint in the configuration.
	 * The core reads them before it overwrites @data.
	 */
	u8 addresses;
};

/* One input.  enum paxos_event_type lists the fields that each type uses. */
struct paxos_event {
	enum paxos_event_type type;
	u64 now_us;			/* the current time, from a monotonic clock */
	union {
		struct {
			const struct paxos_hdr *hdr;
			const struct paxos_message *message;
		};
		struct {
			u64 cookie;	/* the caller's id for the request; not 0 */
			union {
				/*
				 * PROPOSE.  A client that may retry through any node sets
				 * @client and @sequence, so that the value is delivered only
				 * once (rule 8).  If the caller had to queue the proposal,
				 * @epoch is paxos_clients_stamp() from the start of that wait.
				 * An @ordered proposal has @sequence, and @client or @producer.
				 */
				struct {
					struct paxos_value value;
					u64 client;	/* client id; 0: none */
					u64 sequence;	/* per client, from 1 */
					u64 epoch;	/* 0: it has not waited */
					struct paxos_producer *producer;
					bool ordered;
					u64 condition;	/* as in struct paxos_entry */
				};
				struct paxos_change change;
				const struct paxos_table *table;
				u64 slot;
				u16 node;
			};
		};
		u64 lsn;
	};
};

#endif /* _PAXOS_CORE_EFFECTS_H */
