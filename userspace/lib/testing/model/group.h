/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * A model of one paxos.ko group, as seen through netlink.  There is one log; each node has
 * delivered a prefix of it and trimmed a shorter prefix.  group.c moves the log, request.c answers
 * queued requests, and link.c implements the library's log/link.h on top of both.
 *
 * The test backend and the project's own tests both run on it.  It is a single global object.
 */
#ifndef MODEL_GROUP_H
#define MODEL_GROUP_H

#include "../../../../kmod/core/trimming/rules.h"
#include "../../log/link.h"
#include "embedder.h"

#define GROUP_NAME	"test"
#define NODES_MAX	PAXOS_VOTERS_MAX

struct slot {
	unsigned char *value;	/* NULL: a no-op */
	size_t size;
	uint64_t client, sequence;
	uint64_t chosen_us;
	uint64_t end;		/* journal bytes through this slot */
};

struct node {
	uint16_t id;
	bool running;
	bool unloaded;		/* the module is not loaded */
	unsigned int module;	/* counts reloads */
	unsigned int side;	/* nodes on different sides of a partition have no contact */
	uint64_t generation;
	uint64_t started_us;	/* it is in state starting until then */
	uint64_t lag_us;
	uint64_t trim, durable, delivered;
	uint64_t freed;		/* the trim point in status, which follows @trim at @free_us */
	uint64_t free_us;
	uint64_t corrupt;	/* a delivered slot that cannot be read; 0: none */
	uint64_t repair;	/* no peer has that slot, so it needs a snapshot through this one */
	uint64_t snapshot;	/* it needs a snapshot through this slot; 0: none */
	uint64_t seen;		/* the highest slot that its programs can know of */
	bool unnoticed;		/* no LEARN has been answered since the log was replaced */
	uint64_t common;	/* then, the last slot of the old log that remains */
	bool knows_log;
	bool never_leads;	/* a tie-breaker */
	bool forbids_snapshots;	/* the caller has gid, but not gid-snapshots */
	bool remembers_claim;	/* its disk records that a silent peer has the claim of libpaxos */
	bool unreported;	/* its peers have not received its claims */
	unsigned int claims;
	struct ipc_claim claim[PAXOS_CLAIMS_MAX];
	struct ipc_claim report;	/* of libpaxos, with or without its claim */
	uint64_t reported_us;
	struct paxos_trimming trimming;
	struct link *listener;
};

/* Probabilities are per mille. */
struct group_faults {
	unsigned int slow;		/* a request or message is delayed, and so overtaken */
	unsigned int shuffle;		/* a proposal takes up to twice the latency */
	unsigned int withdraw;		/* a proposal that times out has not left its node */
	unsigned int lose_result;
	unsigned int lose_notice;
	unsigned int refuse;		/* a call fails for lack of kernel memory */
	unsigned int lose_message;
	unsigned int repeat_message;
	unsigned int corrupt_message;
	bool queue_full;		/* other programs have used up the group's queue */
};

struct group {
	unsigned int nodes;
	struct node node[NODES_MAX + 1];	/* node[nodes] is isolated, and serves audits */
	struct ipc_lineage lineage;
	uint16_t last_id;
	uint64_t chosen;
	struct slot *log;	/* indexed by slot */
	uint64_t capacity;	/* journal bytes that new values may use */
	bool real_sizes;	/* slots take as much of it as in the kernel, which pads them */
	uint64_t latency_us;
	uint64_t slot_us;	/* the time that a link or a CPU spends on each proposal */
	uint64_t busy_us;	/* no proposal is chosen until then */
	uint64_t superblock_us;	/* from the result of a trim until its space is free */
	unsigned int sync_odds;	/* per mille: a step makes a node's delivered slots durable */
	uint64_t retain;
	struct group_faults faults;
	uint64_t messages, message_bytes, trims;

	/* Optional.  The library states that its directory covers the log through @slot. */
	void (*on_release)(struct node *node, uint64_t slot);
	/* Optional.  Runs the other hosts while one handle blocks. */
	void (*on_wait)(void);
	/* Optional.  Sees each channel message, and drops it by returning false. */
	bool (*on_message)(struct node *from, struct node *to, const void *data, size_t size);
};

extern struct group group;

static inline bool is_node(const struct node *node)
{
	return node < group.node + group.nodes;
}

/* False if there is no memory. */
bool group_create(unsigned int nodes, uint64_t capacity);
void group_destroy(void);
void group_advance(uint64_t us);

/* Appends a value, or a no-op if @value is NULL.  False if there is no memory. */
bool group_append(const void *value, size_t size, uint64_t client, uint64_t sequence);
/* Stops every node.  The log continues from what @source has delivered; the others are blank. */
void group_salvage(struct node *source);
/* Stops every node and formats all disks for an unrelated log. */
void group_format(void);

void node_stop(struct node *node);
void node_start(struct node *node, uint64_t replay_us);
void node_unload(struct node *node);
/* Replaces a stopped node with a blank one that has a new id. */
void node_replace(struct node *node);

/* Trims through @slot, and skips to it if the node has not delivered it. */
void node_trim(struct node *node, uint64_t slot);

bool node_active(const struct node *node);
bool node_reaches(const struct node *node, const struct node *peer);
bool node_has_quorum(const struct node *node);
/* Whether a value that @node proposes, or that any node proposed if it is NULL, can be chosen. */
bool node_can_commit(const struct node *node);
bool node_refuses_values(const struct node *node);
void node_status(const struct node *node, struct ipc_status *status);
void node_send(struct node *from, uint16_t to, const void *data, size_t size);

/* claims.c.  The first returns 0 or a positive errno. */
int node_claim(struct node *node, const char *name, uint64_t slot);
/* NULL forgets the last report. */
void node_report(struct node *node, const struct ipc_report *report);
void node_trim_automatically(struct node *node);
void claims_status(const struct node *node, struct ipc_status *status);
void claims_peer_status(const struct node *peer, struct ipc_peer *status);

/* clients.c: deduplication, as in kmod/core/format/clients.c. */
/* Keeps the memory, which suffices for delivering the same log again. */
void clients_clear(void);
void clients_free(void);
/* True if the proposal is never delivered again.  *@first is its slot, or 0 if that is unknown. */
bool clients_delivered(uint64_t client, uint64_t sequence, uint64_t *first);
/* Makes room for another client, so that clients_deliver() cannot fail. */
bool clients_reserve(void);
void clients_deliver(uint64_t client, uint64_t sequence, uint64_t slot);
/* Evicts the least recently used clients, as a crowd of other clients would. */
void clients_evict(unsigned int count);

/* request.c.  The first two return 0 or -ENOMEM. */
int requests_propose(struct node *node, struct link *link, uint32_t ticket,
		     const struct ipc_proposal *proposal);
int requests_command(struct node *node, struct link *link, uint32_t ticket,
		     const struct link_request *command);
void requests_advance(void);
void requests_stop(const struct node *node);
void requests_disown(const struct link *link);
unsigned int requests_pending(const struct link *link);
void requests_clear(void);

/* link.c: what the kernel sends to a socket. */
void link_post_result(struct link *link, uint32_t ticket, const struct ipc_result *result);
void link_post_message(struct link *link, uint16_t node, const void *data, size_t size);
void links_post_learned(const struct node *node);
bool link_readable(const struct link *link);

#endif
