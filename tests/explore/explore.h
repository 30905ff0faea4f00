/* SPDX-License-Identifier: GPL-2.0 */
/*
 * An exhaustive search of the schedules of three replicas.  See README.md.
 *
 *	main.c		the command line and the verdict
 *	budget.c	the bounds of a search
 *	node.c		one replica: events in, observations out
 *	disk.c		the journal of a node, and restarting from it
 *	start.c		the initial state
 *	inside.c	timeouts and requests that reach into a replica
 *	fingerprint.c	which states of a node, and which messages, count as equal
 *	intern.c	numbers for messages, entries, votes and journal records
 *	transition.c	the cache of the nodes' transitions
 *	audit.c		a test of the fingerprints
 *	world.c		the network and the safety checks
 *	visited.c	the visited states, and which of them cover others
 *	search.c	the search, in three orders
 *	story.c		replaying and printing a counterexample
 *	hash.c		hash tables
 */
#ifndef _EXPLORE_H
#define _EXPLORE_H

#include "kmod/core/restore.h"
#include "kmod/core/state/state.h"

#include "hash.h"

#define NODES			3
#define NOW_US			1000000	/* time stands still; timeouts are events */
#define FIRST_SLOT		2	/* slot 1 is delivered before the search begins */
#define SLOTS_MAX		11
#define RECORDS_MAX		64	/* in one journal */
#define BODY_MAX		2048	/* bytes of a message */
#define BATCH_MAX		24	/* records of a batch, or messages that wait for it */
#define OBSERVATIONS_MAX	48	/* of one event */
#define VOTES_MAX		36	/* in one state */
#define MESSAGES_MAX		56	/* in one state */
#define NUMBER_MAX		0x7fff	/* of a message, an entry, a vote or a record */

/* Every proposal has a value of its own, which consists of two characters. */
#define VALUE_NAME(first, second)	((first) << 8 | (second))

enum status {
	STATUS_EXHAUSTED,
	STATUS_VIOLATION,		/* confirmed by a replay */
	STATUS_ERROR,
	STATUS_STATE_LIMIT,
};

enum event_kind {
	EVENT_CAMPAIGN,
	EVENT_PROPOSE,
	EVENT_CLIENT,
	EVENT_HEARTBEAT,
	EVENT_FEED,
	EVENT_BARRIER,			/* argument: the highest slot delivered before the call */
	EVENT_CRASH,
	EVENT_CORRUPT,			/* argument: the slot */
	EVENT_TRIM,
	EVENT_SNAPSHOT,			/* argument: its last slot */
	EVENT_CHANGE,
	EVENT_WIDEN,
	BUDGETED_KINDS,
	EVENT_WRITE = BUDGETED_KINDS,
	EVENT_RECEIVE,			/* argument: a message */
	EVENT_FILL,			/* only before the search: the leader proposes a no-op */
};

struct event {
	u8 node;			/* index; the node's id is one more */
	u8 kind;
	u16 argument;
};

/* README.md describes each word of a budget. */
struct budget {
	u32 events[BUDGETED_KINDS];
	u32 slots, filled, voters, states;
	u32 lazy, forward, ordered, conditional, broadcast, basic, indirect, relay;
	u32 audit, crosscheck;
};

extern struct budget budget;

struct message {
	u8 from, to;			/* an index, and a mask of indices */
	u16 type;
	u32 length;
	u8 body[];
};

/* An ACCEPTED record that is durable. */
struct vote {
	u64 ballot;
	u16 node, slot;
	u32 entry;
};

/* What an event lets the rest of the world see of a node. */
enum observation_kind {
	OBSERVED_SEND,			/* number: a message */
	OBSERVED_VOTE,			/* number: a vote */
	OBSERVED_DELIVERY,		/* number: the entry that is delivered in the slot */
	OBSERVED_NOOP,			/* number: the entry that is delivered as a no-op */
	OBSERVED_REPAIR,		/* number: the entry that replaces a lost value */
	OBSERVED_SNAPSHOT,		/* the node skips all slots through this one */
	OBSERVED_PROPOSAL_DONE,		/* number: the name of the value that got the slot */
	OBSERVED_PROPOSAL_LOST,		/* number: the name of the value that lost to the slot */
	OBSERVED_BARRIER_DONE,		/* number: the argument of the barrier's event */
	OBSERVED_FAULT,			/* number: the text of a check that failed in the node */
};

struct observation {
	u8 kind;
	u8 slot;
	u16 number;
};

struct observations {
	u32 count;
	struct observation item[OBSERVATIONS_MAX];
};

/* A journal batch that is not durable yet. */
struct batch {
	bool urgent;			/* something waits for it */
	struct paxos_hard_state header;	/* set when its write begins */
	u8 records, holds;
	u16 record[BATCH_MAX];
	u16 held[BATCH_MAX];		/* messages that are sent when it is durable */
};

struct disk {
	u64 lsn;			/* of the last durable batch */
	struct paxos_hard_state header;	/* of that batch */
	u8 records;
	u16 record[RECORDS_MAX];	/* the durable ones */
	bool writing;
	struct batch in_flight;		/* empty unless @writing */
	struct batch next;
};

/* A node owns no memory, so it can be copied.  Its values point to interned bytes. */
struct node {
	struct paxos_replica replica;
	struct disk disk;
	u8 index, incarnation;
	u8 proposals;			/* so far; they name the values */
	u8 delivered;			/* last slot, in this incarnation */
	u8 snapshot;			/* last slot of the newest one that it installed */
};

enum outcome {
	OUTCOME_DONE,
	OUTCOME_IMPOSSIBLE,
	OUTCOME_OUT_OF_BOUNDS,
};

/* The result of an event in a state of a node. */
struct transition {
	u32 from, to;			/* states of the node */
	struct event event;
	u8 outcome;
	u8 count;
	struct observation *observation;
};

/* Everything outside the nodes.  A message stays in it, because it can always arrive again. */
struct world {
	u8 used[BUDGETED_KINDS];
	u8 delivered;			/* highest slot, on any node */
	u8 chosen[SLOTS_MAX + 1];	/* an entry, or 0; follows from the votes */
	u8 votes, messages;
	u16 vote[VOTES_MAX];		/* ascending */
	u16 message[MESSAGES_MAX];	/* ascending */
};

struct state {
	u32 node[NODES];		/* their states, as transition.c numbers them */
	struct world world;
	u32 parent;			/* the state in which @event led to this one */
	struct event event;
	bool covered;			/* by a later state, so it need not be expanded */
};

enum order {
	ORDER_FASTEST,
	ORDER_SHORTEST,
	ORDER_PLAIN,
};

struct result {
	enum status status;
	u64 states, cut_off;
	u64 combinations;		/* distinct states, if messages are disregarded */
	u32 steps;
	struct event *schedule;		/* @steps events, with STATUS_VIOLATION */
	const char *violation;
};

/* main.c */
__attribute__((noreturn, format(printf, 1, 2))) void fatal(const char *format, ...);

/* budget.c */
void budget_parse(char **words);
u8 budget_learn(u32 index);
bool budget_restarts(void);
u32 budget_new_voters(void);

/* node.c */
enum outcome node_apply(struct node *node, struct event event, struct observations *seen);
u16 node_value_name(const struct node *node, enum event_kind kind);

/* disk.c */
u64 disk_next_lsn(const struct disk *disk);
void disk_append(struct disk *disk, const struct paxos_record *record);
void disk_hold(struct disk *disk, u64 lsn, u16 message);
void disk_begin_write(struct disk *disk, const struct paxos_replica *r);
struct batch disk_end_write(struct disk *disk);
bool disk_corrupt(struct disk *disk, u64 slot);
bool disk_recover(struct disk *disk, struct paxos_replica *r, void (*flush)(void));

/* start.c */
const char *start_group(struct node *nodes, struct world *world);

/* inside.c */
void inside_connect(struct paxos_replica *r);
void inside_defer_nothing(struct paxos_replica *r);
bool inside_leads(const struct paxos_replica *r);
u32 inside_barriers(const struct paxos_replica *r);
bool inside_campaign(struct paxos_replica *r, struct paxos_effects *fx);
bool inside_heartbeat(struct paxos_replica *r, struct paxos_effects *fx);
void inside_want_noop(struct paxos_replica *r);
bool inside_widen(struct paxos_replica *r);
void inside_feed(struct paxos_replica *r, void (*flush)(void));
void inside_peers_know(struct paxos_replica *r, u64 slot);
bool inside_propose_config(struct paxos_replica *r, struct paxos_value value,
			   struct paxos_effects *fx);
void inside_record_commit(struct paxos_replica *r, struct paxos_effects *fx);
const struct paxos_entry *inside_entry(const struct paxos_replica *r, u64 slot);

/* fingerprint.c */
u64 fingerprint_node(const struct node *node);
u16 fingerprint_message(u16 number);

/* intern.c */
const u8 *intern_bytes(const void *data, u32 length);
void intern_value(struct paxos_value *value);
u16 intern_message(u8 from, u8 to, u8 type, const void *body, u32 length);
u16 intern_entry(const struct paxos_entry *entry);
u16 intern_vote(u8 node, const struct paxos_record *record);
u16 intern_record(const struct paxos_record *record);
u16 intern_text(const char *text);
u32 message_count(void);
const struct message *message_at(u16 number);
const struct paxos_entry *entry_at(u16 number);
const struct vote *vote_at(u16 number);
const struct paxos_record *record_at(u16 number);
const char *text_at(u16 number);
struct paxos_message message_fields(u16 number);

/* transition.c */
u32 transition_add_initial(const struct node *node);
const struct transition *transition_get(u32 from, struct event event);
u32 transition_node_states(void);
void transition_rebuild(struct node *node, u32 state);
enum outcome transition_apply(struct node *node, struct event event, struct observations *seen);
struct transition *transition_list(u32 *count);
void transition_print_history(u32 state, struct event last);

/* audit.c */
u64 audit_fingerprints(void);

/* world.c */
const char *world_observe(struct world *world, struct observation seen);

/* visited.c */
void visited_reset(bool use_covering);
u32 visited_count(void);
u64 visited_lists(void);
const struct state *visited_at(u32 number);
bool visited_add(const struct state *state, u32 first_coverable);

/* search.c */
struct result search(const struct node *nodes, const struct world *world, enum order order);

/* story.c */
const char *story_replay(struct node *nodes, struct world *world, const struct event *schedule,
			 u32 steps);
const char *story_entry(u16 number);
void story_event(const struct node *node, struct event event);

#endif /* _EXPLORE_H */
