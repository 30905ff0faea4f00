/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Replica: one node of one group, as a deterministic state machine.
 *
 * This is the whole interface that the core has for its shell (kernel,
 * simulator, tests).  What is inside is in state.h.
 *
 * Life: init with the superblock's facts and this start's nonce; restore each
 * record of the journal in order, then start; then step and flush.  Locking is
 * the caller's: one thread at a time.
 */
#ifndef _PAXOS_CORE_REPLICA_H
#define _PAXOS_CORE_REPLICA_H

#include "effects.h"

struct paxos_channel_message;
struct paxos_paths;
struct paxos_replica;

struct paxos_member_settings {
	u16 node;
	bool voter;
	bool known;			/* @disk is confirmed */
	u8 disk[16];
};

/* A log that this one was salvaged from. */
struct paxos_predecessor {
	u8 id[16];
	u64 through;			/* the two agree through this slot */
};

/* The identity of a log and its ancestry: see identity.c. */
struct paxos_lineage {
	bool known;			/* false until this node or a peer has a slot */
	u8 id[16];
	u8 ancestors;
	struct paxos_predecessor ancestor[PAXOS_ANCESTORS_MAX];	/* newest first */
};

struct paxos_settings {
	u8 cluster[16];
	u8 disk[16];
	u16 node;
	bool fresh;			/* never confirmed: rule 10 */
	bool join;			/* formatted to join: the members are unknown */
	u8 mode;			/* enum paxos_mode */
	u8 learn;			/* enum paxos_learn */
	u8 members;
	struct paxos_member_settings member[PAXOS_NODES_MAX];
	bool unacknowledged;		/* for tests: send no ACKs, like version 0.1.0 */
	u64 incarnation;		/* of this start, durable already */
	u64 nonce;			/* random, not 0: also this start's session */
	u32 session_tag[PAXOS_SESSION_TAGS];	/* of earlier starts, by number; 0: not known */
	u64 seed;			/* of the generator of random timeouts */
	u32 heartbeat_ms;
	u32 election_ms;
	u8 priority;			/* a voter with a higher one is preferred as leader */
	u64 alone;			/* configurations before this slot mean us alone */
	struct paxos_super_ancestor ancestor[PAXOS_DISK_ANCESTORS];
};

struct paxos_peer_view {
	u16 node;
	bool self, voter, member, up;
	u8 health;			/* enum paxos_health */
	bool can_vote;			/* a voter that is up, caught up and able to vote */
	u16 reason_code;		/* enum paxos_reason: why it cannot; 0: not reported */
	u32 version;			/* PAXOS_VERSION_CODE of its module; 0: not heard from */
	u8 log_format;			/* newest log format it supports; 0: not heard from */
	u8 priority;
	bool slow;			/* its disk is, or was when it recently led */
	bool accepted;			/* in slot @open of the view, as far as we know */
	bool one_way;			/* it reports that it does not hear this node */
	bool heard;
	u64 heard_us;			/* time since it was last heard of */
	u32 rtt_us;
	u32 window;			/* congestion window, bytes; 0: the path has none */
	u32 loss_ppm;			/* of the recent datagrams to it; valid with @window */
	u64 retransmitted;		/* datagrams, in its present session; valid with @window */
	u16 used;			/* of 1000 parts of its journal */
	bool full;			/* it has little room for new values */
	u64 commit;
	bool known;			/* @disk is confirmed */
	u8 disk[16];
	struct paxos_endpoint endpoint;	/* as the configuration has it */
};

/* Why leadership is transferred.  A TRANSFER carries it; version 0.1.0 always sends 0. */
enum paxos_cause {
	PAXOS_CAUSE_REQUEST,		/* of an administrator */
	PAXOS_CAUSE_STOP,
	PAXOS_CAUSE_FULL,
	PAXOS_CAUSE_SLOW,
	PAXOS_CAUSE_PRIORITY,
};

/* A leader's attempt to hand over by itself. */
struct paxos_handover {
	u32 number;			/* from 1; 0: there was none */
	u16 to;
	u8 cause;			/* enum paxos_cause */
};

/* What the world may know of a replica: a copy, for readers. */
struct paxos_view {
	u8 role;			/* enum paxos_role */
	u8 state;			/* enum paxos_state */
	u16 leader;			/* 0: none known */
	u64 ballot, commit, durable, delivered;
	u8 voters, voters_up, need;
	bool voter;			/* this node votes */
	u64 config;			/* slot of the newest configuration */
	u64 trim;			/* slots through it are trimmed */
	u64 trim_asked;			/* a user elsewhere wants them to be; 0: nobody does */
	u64 open;			/* leader: oldest slot proposed, not chosen; 0: none */
	u64 snapshot;			/* one is needed of all through it; 0: none is */
	u32 damaged;			/* slots that wait for repair */
	int tolerance;			/* further voter failures that leave a quorum */
	bool can_vote;			/* this node is a voter and is able to vote */
	bool safe_to_stop;		/* the other able voters are a majority */
	bool slow;			/* as for a peer */
	bool pinned;			/* it leads on request, whatever the priorities are */
	bool may_stop;			/* paxos_replica_prepare_stop() has finished */
	struct paxos_handover handover;	/* the latest */
	u8 log_format;			/* log format in effect */
	struct paxos_lineage lineage;
	u16 reason_code;		/* enum paxos_reason; 0 if @reason is empty */
	char reason[PAXOS_REASON_MAX + 1];
	u8 peers;
	struct paxos_peer_view peer[PAXOS_MEMBERS_MAX];	/* by index; @node 0: nobody */
};

/* install.c: bodies of TABLE messages, for the shell that serves a table. */
u32 paxos_table_bodies(u32 length);
u32 paxos_table_body(const u8 *table, u32 length, u64 slot, u32 index, u8 *out);
u32 paxos_table_refusal(u64 slot, u64 trim, u8 *out);

size_t paxos_replica_size(void);
void paxos_replica_init(struct paxos_replica *replica, const struct paxos_settings *settings);
void paxos_replica_exit(struct paxos_replica *replica);

bool paxos_replica_restore(struct paxos_replica *replica,
			   const struct paxos_hard_state *hard_state);
bool paxos_replica_restore_record(struct paxos_replica *replica, const struct paxos_record *record);
bool paxos_replica_restore_table(struct paxos_replica *replica, const struct paxos_table *table);
bool paxos_replica_start(struct paxos_replica *replica, u64 now_us);

bool paxos_replica_step(struct paxos_replica *replica, const struct paxos_event *event,
			struct paxos_effects *fx);
bool paxos_replica_flush(struct paxos_replica *replica, u64 now_us, struct paxos_effects *fx);
bool paxos_replica_idle(const struct paxos_replica *replica);

void paxos_replica_hard_state(const struct paxos_replica *replica,
			      struct paxos_hard_state *hard_state);
void paxos_replica_hdr(const struct paxos_replica *replica, u32 to, u8 type,
		       struct paxos_hdr *hdr);
void paxos_replica_hdr_from(const struct paxos_replica *replica, u32 from, u8 type,
			    struct paxos_hdr *hdr);
u64 paxos_replica_session(const struct paxos_replica *replica, u32 member);
const struct paxos_table *paxos_replica_base(const struct paxos_replica *replica);
const struct paxos_table *paxos_replica_table(const struct paxos_replica *replica);
void paxos_replica_served(struct paxos_replica *replica, u32 member, u64 from, u64 count);
void paxos_replica_trim_all(struct paxos_replica *replica, u64 slot, u64 now_us);
void paxos_replica_wrote(struct paxos_replica *replica, u64 writes, u64 total_us);
void paxos_replica_set_priority(struct paxos_replica *replica, u8 priority);
void paxos_replica_prepare_stop(struct paxos_replica *replica, u64 now_us);
void paxos_replica_rewrite_base(struct paxos_replica *replica, struct paxos_effects *fx);
const struct paxos_config *paxos_replica_config(const struct paxos_replica *replica);
int paxos_replica_member(const struct paxos_replica *replica, u16 node);
u16 paxos_replica_peer(const struct paxos_replica *replica, u32 index,
		       struct paxos_endpoint *endpoint);
u64 paxos_replica_damaged(const struct paxos_replica *replica, u64 *first);
void paxos_replica_view(const struct paxos_replica *replica, struct paxos_view *view);
bool paxos_replica_view_advance(const struct paxos_replica *replica, struct paxos_view *view);
bool paxos_replica_lost(const struct paxos_replica *replica, u64 slot);
bool paxos_replica_is_new_session(const struct paxos_replica *replica, u32 member, u64 session);
bool paxos_replica_removed(const struct paxos_replica *replica, u16 node);
u8 paxos_replica_log_format(const struct paxos_replica *replica);
u64 paxos_replica_next_us(const struct paxos_replica *replica);
u64 paxos_replica_flush_us(const struct paxos_replica *replica);
struct paxos_paths *paxos_replica_paths(struct paxos_replica *replica);
void paxos_paths_view(const struct paxos_paths *paths, u32 member, struct paxos_peer_view *view);

enum paxos_why paxos_channel_send(struct paxos_replica *replica,
				  struct paxos_channel_message *message);
struct paxos_channel_message *paxos_channel_receive(struct paxos_replica *replica, u32 member,
						    const struct paxos_message *segment);

#endif /* _PAXOS_CORE_REPLICA_H */
