/* SPDX-License-Identifier: GPL-2.0 */
/* Serving old slots and tables to peers. */
#ifndef _PAXOS_SERVE_H
#define _PAXOS_SERVE_H

#include <linux/list.h>
#include <linux/spinlock.h>
#include <linux/wait.h>
#include <linux/workqueue.h>

#include "../core/replica.h"

struct paxos_group;

#define PAXOS_OUTBOX_MAX	64u		/* most messages in the outbox */
#define PAXOS_SERVE_BODY	(16u << 10)	/* small values are packed up to this size */

/* The pending work for one peer: a read of slots, a table, or both. */
struct paxos_serve_job {
	u64 first, from;		/* the job's first slot, and the next one to be read */
	u64 count;			/* slots still to be read; 0: none */
	u32 bytes;			/* remaining budget; the read ends once it is used */
	bool table;			/* the table at @slot is to be sent */
	u64 slot;
};

/* An encoded message in the outbox. */
struct paxos_served {
	struct list_head node;
	u32 to;				/* member index */
	u8 type;			/* enum paxos_message_type */
	u32 length;
	struct paxos_buf *body;
};

struct paxos_server {
	struct work_struct work;
	wait_queue_head_t room;		/* @work waits here while the outbox is full */
	spinlock_t lock;		/* protects the fields below; process context */
	struct paxos_serve_job job[PAXOS_MEMBERS_MAX];
	u32 finished;			/* mask of members with an ended, unreported read */
	u32 turn;			/* member that was served last */
	struct list_head outbox;
	u32 ready;			/* number of messages in @outbox */
	bool stopping;
};

void paxos_server_init(struct paxos_server *server);
void paxos_server_stop(struct paxos_server *server);
void paxos_serve_begin(struct paxos_group *group, const struct paxos_serve *serve);
bool paxos_serve_send(struct paxos_group *group, u64 live_bytes);

#endif /* _PAXOS_SERVE_H */
