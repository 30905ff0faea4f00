/* SPDX-License-Identifier: GPL-2.0 */
/* A cluster of real replicas that write their journals to disk images: see cluster.c. */
#ifndef PAXOSCTL_TESTS_CLUSTER_H
#define PAXOSCTL_TESTS_CLUSTER_H

#include "core.h"

#define CLUSTER_NODES	4
#define CLUSTER_SLOTS	4096

struct node {
	unsigned int id;
	char path[32];			/* of its disk */
	int fd;
	bool isolated;			/* its messages are dropped, in both directions */
	bool muted;			/* only the messages that it sends are dropped */
	bool misses_ballots;		/* each PREPARE and ACCEPT for it is dropped */
	bool collecting;		/* its batch is not written yet */
	uint64_t end;			/* device offset of the next batch */
	uint64_t table_at;		/* device offset of the batch with the newest table */
	uint64_t first_at[CLUSTER_SLOTS], last_at[CLUSTER_SLOTS];	/* of a slot's records */
	struct paxos_super super;
	struct paxos_replica *replica;
	struct paxos_effects fx;
	uint32_t crc;
	struct paxos_parity parity;
};

struct cluster {
	unsigned int nodes;
	bool parity;					/* else write like older modules */
	struct node node[CLUSTER_NODES + 1];		/* by id */
	uint64_t now_us, cookie;
	struct paxos_entry chosen[CLUSTER_SLOTS];	/* as some node delivered them */
	uint8_t delivered_as[CLUSTER_SLOTS];
	uint64_t last;					/* highest delivered slot */
	struct paxos_answer answer;			/* to the latest request */
	struct letter *first, **tail;
};

/* The number of disks so far.  Two clusters that start from the same number are identical. */
extern uint8_t cluster_disks;

/* Formats and bootstraps @nodes voters.  Each cluster has the same UUID, and its own disk UUIDs. */
struct cluster *cluster_start(unsigned int nodes, bool parity);
void cluster_free(struct cluster *cluster);
void cluster_run(struct cluster *cluster, unsigned int ms);
/* Runs until one of the nodes that are not isolated leads, and returns it. */
struct node *cluster_leader(struct cluster *cluster);
/* These return the acknowledged slot, or 0. */
uint64_t cluster_propose(struct cluster *cluster, struct node *node, const char *text);
uint64_t cluster_propose_as(struct cluster *cluster, struct node *node, const char *text,
			    uint64_t client, uint64_t sequence);
/* The same with a condition.  @client may be 0. */
uint64_t cluster_propose_after(struct cluster *cluster, struct node *node, const char *text,
			       uint64_t client, uint64_t sequence, uint64_t after);
/* Makes the leader widen the log, and returns the slot of that no-op. */
uint64_t cluster_widen(struct cluster *cluster);
/* Proposes @text @count times, and @node writes all of them in one batch of up to 1 MiB. */
uint64_t cluster_propose_large(struct cluster *cluster, struct node *node, const char *text,
			       unsigned int count);
uint64_t cluster_remove(struct cluster *cluster, struct node *node, unsigned int id);
uint64_t cluster_trim(struct cluster *cluster, struct node *node, uint64_t slot);

#endif
