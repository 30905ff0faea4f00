// SPDX-License-Identifier: GPL-2.0
/*
 * Background disk work: the tasks of a group that wait for the disk, and so cannot run in the
 * engine thread.  This file owns struct paxos_diskwork.
 *
 * There are two work items on paxos_diskwork_workqueue.  table_work builds the table at a new trim
 * point, for which it may read a part of the log.  super_work writes the superblocks, and is
 * separate so that it never waits for a table.  An enum paxos_work_state tracks whether the engine
 * or a work item owns the data that they share.
 *
 * This file also collects the slots that readers of the log find corrupt, until the engine reports
 * them to the core.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/mm.h>
#include <linux/printk.h>
#include <linux/slab.h>

#include "../disk/journal.h"
#include "../disk/log.h"
#include "../group.h"
#include "diskwork.h"

static struct paxos_group *group_of(struct paxos_diskwork *diskwork)
{
	return container_of(diskwork, struct paxos_group, diskwork);
}

static void table_work(struct work_struct *work)
{
	struct paxos_diskwork *diskwork = container_of(work, struct paxos_diskwork, table_work);
	struct paxos_group *group = group_of(diskwork);
	unsigned long memory = paxos_memory_begin(&group->pins);

	diskwork->table_error = paxos_log_table(group->log, diskwork->table, diskwork->table_slot,
						&group->stop);
	WRITE_ONCE(diskwork->missing_slot,
		   diskwork->table_error == -EUCLEAN ? diskwork->table->slot + 1 : 0);
	/* Pairs with paxos_diskwork_table(). */
	smp_store_release(&diskwork->table_state, PAXOS_WORK_DONE);
	paxos_engine_wake(group);
	paxos_memory_end(memory);
}

/* Record the loss of durable state in the superblock, before any other write (rule 7). */
static void write_forgotten(struct paxos_diskwork *diskwork)
{
	struct paxos_group *group = group_of(diskwork);

	diskwork->forget_error = paxos_journal_forget(group->journal);
	if (diskwork->forget_error)
		pr_err("group %s: cannot record the loss of durable state: error %d; this node will send nothing\n",
		       group->name, -diskwork->forget_error);
	/* Pairs with paxos_diskwork_hold(). */
	smp_store_release(&diskwork->forget_state, PAXOS_WORK_DONE);
	paxos_engine_wake(group);
}

static void super_work(struct work_struct *work)
{
	struct paxos_diskwork *diskwork = container_of(work, struct paxos_diskwork, super_work);
	struct paxos_group *group = group_of(diskwork);
	unsigned long memory = paxos_memory_begin(&group->pins);
	u64 trimmed;
	int err;

	/* Pairs with paxos_diskwork_forget(). */
	if (smp_load_acquire(&diskwork->forget_state) == PAXOS_WORK_QUEUED)
		write_forgotten(diskwork);
	trimmed = xchg(&diskwork->trimmed, 0);
	if (trimmed) {
		err = paxos_journal_trim(group->journal, trimmed);
		if (err)
			pr_err("group %s: cannot write the trim point %llu: error %d\n",
			       group->name, trimmed, -err);
		/* The trim may have freed space. */
		paxos_engine_wake(group);
	}
	paxos_claims_write(group);
	paxos_profiles_write(group);
	err = paxos_journal_set_applications(group->journal,
					     READ_ONCE(group->reports.applications));
	if (err)
		pr_err("group %s: cannot record the peers' applications: error %d\n",
		       group->name, -err);
	err = paxos_journal_set_format(group->journal, READ_ONCE(diskwork->log_format));
	if (err)
		pr_err("group %s: cannot write the log format version: error %d\n",
		       group->name, -err);
	err = paxos_journal_allow_large(group->journal);
	if (err)
		pr_err("group %s: cannot record the size of large batches: error %d\n",
		       group->name, -err);
	paxos_disktest_run(group);
	paxos_memory_end(memory);
}

/* Add @slot to the lost slots.  If the list is full, drop it: a later read finds it again. */
void paxos_diskwork_add_lost(struct paxos_diskwork *diskwork, u64 slot)
{
	u32 i;

	spin_lock(&diskwork->lock);
	for (i = 0; i < diskwork->lost_count && diskwork->lost[i] != slot; i++)
		;
	if (i == diskwork->lost_count && i < PAXOS_LOST_MAX) {
		diskwork->lost[i] = slot;
		WRITE_ONCE(diskwork->lost_count, i + 1);
	}
	spin_unlock(&diskwork->lock);
}

/* Called by a reader that found the value of @slot corrupt (rule 9).  Process context. */
static void note_lost(void *data, u64 slot)
{
	struct paxos_group *group = data;

	paxos_diskwork_add_lost(&group->diskwork, slot);
	paxos_engine_wake(group);
}

/* Have the journal report corrupt values to this file. */
void paxos_diskwork_attach(struct paxos_group *group)
{
	paxos_journal_on_lost(group->journal, note_lost, group);
}

/* Remove a lost slot from the list; false if it is empty.  Only the engine removes slots. */
bool paxos_diskwork_take_lost(struct paxos_diskwork *diskwork, u64 *slot)
{
	if (!READ_ONCE(diskwork->lost_count))
		return false;
	spin_lock(&diskwork->lock);
	*slot = diskwork->lost[--diskwork->lost_count];
	spin_unlock(&diskwork->lock);
	return true;
}

void paxos_diskwork_init(struct paxos_diskwork *diskwork)
{
	spin_lock_init(&diskwork->lock);
	INIT_WORK(&diskwork->table_work, table_work);
	INIT_WORK(&diskwork->super_work, super_work);
}

void paxos_diskwork_exit(struct paxos_diskwork *diskwork)
{
	paxos_lazy_free(&diskwork->tables);
}

static bool get_tables(struct paxos_diskwork *diskwork)
{
	struct paxos_table *tables;

	if (diskwork->tables.memory) {
		diskwork->tables.used = true;
		return true;
	}
	tables = paxos_lazy_get(&diskwork->tables, 2 * sizeof(*tables));
	if (!tables)
		return false;
	diskwork->table = &tables[0];
	diskwork->checkpoint = &tables[1];
	return true;
}

/* The tables stay while one is being built, and while a trim may need the checkpoint. */
static void expire_tables(struct paxos_group *group)
{
	struct paxos_diskwork *diskwork = &group->diskwork;

	if (!diskwork->tables.memory ||
	    /* Pairs with table_work(). */
	    smp_load_acquire(&diskwork->table_state) == PAXOS_WORK_QUEUED ||
	    diskwork->missing_slot ||
	    diskwork->checkpoint->slot > paxos_journal_trimmed(group->journal))
		return;
	if (paxos_lazy_expire(&diskwork->tables))
		diskwork->table_state = PAXOS_WORK_IDLE;
}

/*
 * Once a second, free the buffers that were idle for that long.  A group that backs storage
 * instead allocates all of them, as soon as it is pinned.  For the engine's thread, without
 * the engine lock.
 */
void paxos_diskwork_free_idle(struct paxos_group *group)
{
	struct paxos_diskwork *diskwork = &group->diskwork;
	/* paxos_memory_begin() sets this flag, which the allocations below depend on. */
	bool reserve = current->flags & PF_MEMALLOC;

	/* Replay owns the journal until the group runs. */
	if ((group->published.published_us < diskwork->free_idle_us &&
	     reserve == diskwork->reserved) ||
	    group->published.phase != PAXOS_PHASE_RUNNING)
		return;
	diskwork->free_idle_us = group->published.published_us + USEC_PER_SEC;
	diskwork->reserved = reserve;
	paxos_journal_free_idle(group->journal, reserve);
	if (!reserve)
		expire_tables(group);
	else if (paxos_has_free_memory())
		get_tables(diskwork);
}

/* Is a superblock write queued or in flight?  Only for the engine, which queues those writes. */
bool paxos_diskwork_writing(struct paxos_diskwork *diskwork)
{
	return work_busy(&diskwork->super_work);
}

/* Stop both work items.  The engine thread must have ended, and group->stop must be set. */
void paxos_diskwork_stop(struct paxos_diskwork *diskwork)
{
	cancel_work_sync(&diskwork->table_work);
	/* Flush, not cancel: a loss of durable state must reach the disk (rule 7). */
	flush_work(&diskwork->super_work);
}

/* The better starting point for the table at @slot. */
static const struct paxos_table *closer_table(const struct paxos_table *from,
					      const struct paxos_table *other, u64 slot)
{
	return other->slot > from->slot && other->slot <= slot ? other : from;
}

/* Start building the table at @slot, from the newest one in memory that is not past @slot. */
static void queue_table_build(struct paxos_group *group, u64 slot)
{
	const struct paxos_table *from = paxos_replica_base(group->replica);
	struct paxos_diskwork *diskwork = &group->diskwork;

	from = closer_table(from, diskwork->table, slot);
	from = closer_table(from, diskwork->checkpoint, slot);
	from = closer_table(from, paxos_replica_table(group->replica), slot);
	if (from != diskwork->table)
		memcpy(diskwork->table, from, sizeof(*diskwork->table));
	diskwork->table_retry_us = group->now_us + (u64)group->heartbeat_ms * USEC_PER_MSEC;
	diskwork->table_slot = slot;
	diskwork->table_state = PAXOS_WORK_QUEUED;
	queue_work(paxos_diskwork_workqueue, &diskwork->table_work);
}

/*
 * Return the table at @slot, which must be durable on this node, or an error pointer.  The first
 * call starts the build, and the result is NULL until the build is done.
 *
 * With @await_repair, a corrupt slot is not an error: the result stays NULL, and the build is
 * retried every heartbeat while the core fetches that slot from a peer (see
 * paxos_diskwork_missing_slot()).
 */
const struct paxos_table *paxos_diskwork_table(struct paxos_group *group, u64 slot,
					       bool await_repair)
{
	struct paxos_diskwork *diskwork = &group->diskwork;
	int err;

	lockdep_assert_held(&group->lock);
	if (!get_tables(diskwork))
		return ERR_PTR(-ENOMEM);
	/* Pairs with table_work(). */
	switch (smp_load_acquire(&diskwork->table_state)) {
	case PAXOS_WORK_QUEUED:
		return NULL;
	case PAXOS_WORK_DONE:
		err = diskwork->table_error;
		if (diskwork->missing_slot > diskwork->checkpoint->slot)
			*diskwork->checkpoint = *paxos_replica_table(group->replica);
		if (diskwork->table_slot != slot)
			break;
		if (err == -EUCLEAN && await_repair) {
			if (group->now_us < diskwork->table_retry_us)
				return NULL;
			break;
		}
		if (!err)
			return diskwork->table;
		diskwork->table_state = PAXOS_WORK_IDLE;
		return ERR_PTR(err);
	default:
		break;
	}
	queue_table_build(group, slot);
	return NULL;
}

/* Release the table, after the core has accepted the TRIM event. */
void paxos_diskwork_table_done(struct paxos_group *group)
{
	group->diskwork.table_state = PAXOS_WORK_IDLE;
}

/* Queue the superblock write which records that this node has lost durable state (rule 7). */
void paxos_diskwork_forget(struct paxos_group *group)
{
	struct paxos_diskwork *diskwork = &group->diskwork;

	lockdep_assert_held(&group->lock);
	if (READ_ONCE(diskwork->forget_state) != PAXOS_WORK_IDLE)
		return;
	/* Pairs with super_work(). */
	smp_store_release(&diskwork->forget_state, PAXOS_WORK_QUEUED);
	queue_work(paxos_diskwork_workqueue, &diskwork->super_work);
}

/* The table at @slot is durable: queue the superblock write that frees the slots through it. */
void paxos_diskwork_trimmed(struct paxos_group *group, u64 slot)
{
	lockdep_assert_held(&group->lock);
	xchg(&group->diskwork.trimmed, slot);
	queue_work(paxos_diskwork_workqueue, &group->diskwork.super_work);
}

/*
 * Queue a superblock write if the log format has changed to @log_format, so that modules that do
 * not support that version refuse the disk.  Also queue one if the journal needs large batches.
 */
void paxos_diskwork_set_format(struct paxos_group *group, u8 log_format)
{
	struct paxos_diskwork *diskwork = &group->diskwork;

	lockdep_assert_held(&group->lock);
	if (diskwork->log_format == log_format && !paxos_journal_wants_large(group->journal))
		return;
	WRITE_ONCE(diskwork->log_format, log_format);
	queue_work(paxos_diskwork_workqueue, &diskwork->super_work);
}
