// SPDX-License-Identifier: GPL-2.0
/*
 * Serve: sends old slots to peers that lag, and tables to peers that install a snapshot.  This file
 * owns struct paxos_server.
 *
 * The core decides what to send to which peer.  Reading the log may wait for the disk, so a work
 * item on paxos_diskwork_workqueue encodes the LEARNT and TABLE messages and puts them into a
 * bounded outbox.  The engine thread sends a few of them in each run, so that live traffic does not
 * suffer.
 *
 * Each peer has at most one job of each kind.  A second one is dropped, because it will be
 * requested again.  Peers are served in turn, with one LEARNT message or one whole table each.  The
 * core sizes each read of slots to the peer's path, and is notified when the read ends.
 */
#include <linux/delay.h>
#include <linux/mm.h>
#include <linux/slab.h>

#include "../buf.h"
#include "../disk/journal.h"
#include "../disk/log.h"
#include "../group.h"
#include "serve.h"

#define TABLE_RETRIES	50u	/* failed allocations that one table may retry */
#define TABLE_RETRY_MS	2u

static void serve_work(struct work_struct *work);

void paxos_server_init(struct paxos_server *server)
{
	INIT_WORK(&server->work, serve_work);
	init_waitqueue_head(&server->room);
	spin_lock_init(&server->lock);
	INIT_LIST_HEAD(&server->outbox);
}

/* Queue the job that the core has requested in @serve.  Called under the engine lock. */
void paxos_serve_begin(struct paxos_group *group, const struct paxos_serve *serve)
{
	struct paxos_server *server = &group->server;
	struct paxos_serve_job *job = &server->job[serve->to];
	bool queued = false;

	spin_lock(&server->lock);
	if (server->stopping) {
		queued = false;
	} else if (serve->table && !job->table) {
		job->table = true;
		job->slot = serve->from;
		queued = true;
	} else if (!serve->table && !job->count && !(server->finished & BIT(serve->to))) {
		job->first = serve->from;
		job->from = serve->from;
		job->count = serve->count;
		job->bytes = serve->bytes;
		queued = true;
	}
	spin_unlock(&server->lock);
	if (queued)
		queue_work(paxos_diskwork_workqueue, &server->work);
}

/* Remove the next message from the outbox; NULL if the outbox is empty. */
static struct paxos_served *next_served(struct paxos_server *server)
{
	struct paxos_served *served;

	/* No lock is needed: post_served() wakes the engine after it has added a message. */
	if (list_empty(&server->outbox))
		return NULL;
	spin_lock(&server->lock);
	served = list_first_entry_or_null(&server->outbox, struct paxos_served, node);
	if (served) {
		list_del(&served->node);
		WRITE_ONCE(server->ready, server->ready - 1);
	}
	spin_unlock(&server->lock);
	if (served)
		wake_up(&server->room);
	return served;
}

static void free_served(struct paxos_served *served)
{
	if (served)
		paxos_buf_put(served->body);
	kfree(served);
}

/* Report the reads that have ended to the core, but only once the outbox is empty. */
static void report_finished(struct paxos_group *group)
{
	struct paxos_server *server = &group->server;
	const struct paxos_serve_job *job;

	spin_lock(&server->lock);
	for (; server->finished && !server->ready; server->finished &= server->finished - 1) {
		job = &server->job[__ffs(server->finished)];
		paxos_replica_served(group->replica, job - server->job, job->first,
				     job->from - job->first);
	}
	spin_unlock(&server->lock);
}

/*
 * Send some messages from the outbox, and return true if there may be more.  Old slots may take
 * twice the @live_bytes that were delivered in this run.  A peer whose path can take that much
 * therefore catches up even when this node's CPU is saturated, and live traffic keeps a third.
 * Called by the engine thread, under the engine lock.
 */
bool paxos_serve_send(struct paxos_group *group, u64 live_bytes)
{
	struct paxos_served *served;
	u64 sent = 0;

	while (sent <= 2 * live_bytes && (served = next_served(&group->server))) {
		paxos_transmit_body(group, BIT(served->to), served->type, served->body,
				    served->length);
		sent += served->length;
		free_served(served);
	}
	if (!READ_ONCE(group->server.finished))
		return !list_empty(&group->server.outbox);
	/* A read has ended.  Run again, so that the core's next flush continues the peer's feed. */
	report_finished(group);
	return true;
}

/* Refuse new jobs, wait for the work item and free the rest.  Call before closing the journal. */
void paxos_server_stop(struct paxos_server *server)
{
	struct paxos_served *served;

	spin_lock(&server->lock);
	WRITE_ONCE(server->stopping, true);
	spin_unlock(&server->lock);
	wake_up(&server->room);
	cancel_work_sync(&server->work);
	while ((served = next_served(server)))
		free_served(served);
}

/* Copy the job of the next member in turn.  Returns false if there is none, or when stopping. */
static bool next_job(struct paxos_server *server, u32 *member, struct paxos_serve_job *job)
{
	bool found = false;
	u32 i;

	spin_lock(&server->lock);
	for (i = 1; i <= PAXOS_MEMBERS_MAX && !server->stopping && !found; i++) {
		*member = (server->turn + i) % PAXOS_MEMBERS_MAX;
		*job = server->job[*member];
		found = job->count || job->table;
	}
	server->turn = *member;
	spin_unlock(&server->lock);
	return found;
}

/* Allocate an empty message; NULL if there is no memory. */
static struct paxos_served *served_new(u32 member, u8 type)
{
	struct paxos_served *served = kmalloc(sizeof(*served), GFP_NOIO);

	if (!served)
		return NULL;
	served->to = member;
	served->type = type;
	served->body = paxos_buf_new(PAXOS_MESSAGE_MAX);
	if (served->body)
		return served;
	kfree(served);
	return NULL;
}

/*
 * Fill @served with up to @count slots, starting at @from.  Returns the number of slots consumed.
 *
 * Entries are sent as they were proposed.  Even a duplicate is sent with its value, because each
 * learner deduplicates for itself (rule 8).  A slot whose value is corrupt here is sent with
 * PAXOS_ITEM_FAULTY, because the peer may hold the last copy without knowing that it was chosen
 * (rule 9).
 */
static u64 build_learnt(struct paxos_group *group, struct paxos_served *served, u64 from, u64 count)
{
	u64 delivered = paxos_log_delivered(group->log);
	struct paxos_message fields = { .type = PAXOS_LEARNT, .commit = delivered };
	struct paxos_writer writer;
	struct paxos_chosen chosen;
	struct paxos_item item;
	u64 done = 0;
	bool fits;
	int err;

	paxos_writer_begin(&writer, served->body->data, PAXOS_MESSAGE_MAX);
	for (; done < count && from + done <= delivered; done++) {
		if (READ_ONCE(group->server.stopping))
			break;
		err = paxos_log_read(group->log, from + done, true, &chosen);
		if (err == -EUCLEAN)
			continue;
		if (err && err != -EBADMSG)
			break;
		item = (struct paxos_item) {
			.slot = chosen.slot,
			.ballot = chosen.ballot,
			.flags = err ? PAXOS_ITEM_FAULTY : 0,
			.entry = chosen.entry,
		};
		/* The first value always fits; further ones only up to PAXOS_SERVE_BODY. */
		fits = (!writer.items || writer.used + PAXOS_ITEM_SIZE +
					 item.entry.value.length <= PAXOS_SERVE_BODY) &&
		       paxos_writer_entry(&writer, &item);
		paxos_buf_put(item.entry.value.buf);
		if (!fits)
			break;
	}
	served->length = writer.items ? paxos_writer_end(&writer, &fields) : 0;
	return done;
}

/* Add @served to the outbox and wake the engine, or free @served if it is empty. */
static void post_served(struct paxos_group *group, struct paxos_served *served)
{
	struct paxos_server *server = &group->server;

	if (!served || !served->length) {
		free_served(served);
		return;
	}
	spin_lock(&server->lock);
	list_add_tail(&served->node, &server->outbox);
	server->ready++;
	spin_unlock(&server->lock);
	paxos_engine_wake(group);
}

static void wait_for_outbox(struct paxos_server *server)
{
	wait_event_idle(server->room, READ_ONCE(server->ready) < PAXOS_OUTBOX_MAX ||
			READ_ONCE(server->stopping));
}

/* Post the next LEARNT message of @job, and then advance or end the job. */
static void serve_slots(struct paxos_group *group, u32 member, const struct paxos_serve_job *job)
{
	struct paxos_server *server = &group->server;
	struct paxos_served *served = served_new(member, PAXOS_LEARNT);
	u64 done = served ? build_learnt(group, served, job->from, job->count) : 0;
	u32 length = served ? served->length : 0;

	post_served(group, served);
	spin_lock(&server->lock);
	server->job[member].from = job->from + done;
	server->job[member].count = done && length < job->bytes ? job->count - done : 0;
	server->job[member].bytes -= length;
	if (!server->job[member].count)
		WRITE_ONCE(server->finished, server->finished | BIT(member));
	spin_unlock(&server->lock);
	paxos_engine_wake(group);
}

/* Refuse the table at @slot, which cannot be built because of a trim through @trim. */
static void refuse_table(struct paxos_group *group, u32 member, u64 slot, u64 trim)
{
	struct paxos_served *served = served_new(member, PAXOS_TABLE);

	if (served)
		served->length = paxos_table_refusal(slot, trim, served->body->data);
	post_served(group, served);
}

/*
 * Pause after a failed allocation; false if no @retries are left.  A table needs several large
 * allocations, and a peer that misses it asks again only after an election timeout.
 */
static bool retry_allocation(u32 *retries)
{
	if (!*retries)
		return false;
	--*retries;
	msleep(TABLE_RETRY_MS);
	return true;
}

static void *alloc_for_table(size_t size, u32 *retries)
{
	void *memory;

	do {
		memory = paxos_kvmalloc(size, GFP_NOIO | __GFP_NOWARN);
	} while (!memory && retry_allocation(retries));
	return memory;
}

static void send_table(struct paxos_group *group, u32 member, const struct paxos_table *table,
		       u32 *retries)
{
	u8 *encoded = alloc_for_table(paxos_table_size(table), retries);
	u32 length = encoded ? paxos_table_encode(table, encoded) : 0;
	struct paxos_served *served;
	u32 i;

	for (i = 0; i < paxos_table_parts(length); i++) {
		wait_for_outbox(&group->server);
		do {
			served = served_new(member, PAXOS_TABLE);
		} while (!served && retry_allocation(retries));
		if (served)
			served->length = paxos_table_part(encoded, length, table->slot, i,
							  served->body->data);
		post_served(group, served);
	}
	kvfree(encoded);
}

/* Build the table at @slot from the one at the trim point, which the engine lock keeps stable. */
static int build_table(struct paxos_group *group, struct paxos_table *table, u64 slot)
{
	mutex_lock(&group->lock);
	*table = *paxos_replica_base(group->replica);
	mutex_unlock(&group->lock);
	return paxos_log_table(group->log, table, slot, &group->server.stopping);
}

/* Build and post all parts of the table for @member, which asks again if a part is missing. */
static void serve_table(struct paxos_group *group, u32 member, u64 slot)
{
	struct paxos_server *server = &group->server;
	u32 retries = TABLE_RETRIES;
	struct paxos_table *table = alloc_for_table(sizeof(*table), &retries);
	int err = table ? build_table(group, table, slot) : -ENOMEM;

	/* The core's trim point is ahead of the log's until that trim is durable. */
	if (err == -ENOENT)
		refuse_table(group, member, slot,
			     table->slot > slot ? table->slot : paxos_log_first(group->log) - 1);
	else if (!err)
		send_table(group, member, table, &retries);
	spin_lock(&server->lock);
	server->job[member].table = false;
	spin_unlock(&server->lock);
	kvfree(table);
}

static void serve_work(struct work_struct *work)
{
	struct paxos_server *server = container_of(work, struct paxos_server, work);
	struct paxos_group *group = container_of(server, struct paxos_group, server);
	unsigned long memory = paxos_memory_begin(&group->pins);
	struct paxos_serve_job job;
	u32 member;

	while (next_job(server, &member, &job)) {
		wait_for_outbox(server);
		if (job.table)
			serve_table(group, member, job.slot);
		else
			serve_slots(group, member, &job);
	}
	paxos_memory_end(memory);
}
