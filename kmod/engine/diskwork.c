// SPDX-License-Identifier: GPL-2.0
/*
 * Chores: see chores.h.  Two work items of a group: one makes tables, which may
 * take as long as reading the log does, the other writes superblocks, at once.
 *
 * What goes to a work item and comes back is the engine's while idle and when
 * done, the work item's while asked.
 *
 * Besides, what readers of the log find out is kept here until the engine has time.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/mm.h>
#include <linux/printk.h>
#include <linux/slab.h>

#include "../disk/journal.h"
#include "../disk/log.h"
#include "../group.h"
#include "diskwork.h"
#include "engine.h"

static struct paxos_group *group_of(struct paxos_chores *chores)
{
	return container_of(chores, struct paxos_group, chores);
}

static void table_work(struct work_struct *work)
{
	struct paxos_chores *chores = container_of(work, struct paxos_chores, table_work);
	struct paxos_group *group = group_of(chores);
	unsigned long memory = paxos_memory_begin(&group->pins);

	chores->table_error = paxos_log_table(group->log, chores->table, chores->table_slot,
					      &group->stop);
	WRITE_ONCE(chores->table_lacks,
		   chores->table_error == -EUCLEAN ? chores->table->slot + 1 : 0);
	/* Pairs with paxos_chores_table(). */
	smp_store_release(&chores->tabling, PAXOS_CHORE_DONE);
	paxos_engine_wake(group);
	paxos_memory_end(memory);
}

/* The node has forgotten: that goes to the superblock before all else (rule 7). */
static void write_forgotten(struct paxos_chores *chores)
{
	struct paxos_group *group = group_of(chores);

	chores->forget_error = paxos_journal_forget(group->journal);
	if (chores->forget_error)
		pr_err("group %s: cannot record the loss of durable state: error %d; this node will send nothing\n",
		       group->name, -chores->forget_error);
	/* Pairs with paxos_chores_hold(). */
	smp_store_release(&chores->forgetting, PAXOS_CHORE_DONE);
	paxos_engine_wake(group);
}

static void super_work(struct work_struct *work)
{
	struct paxos_chores *chores = container_of(work, struct paxos_chores, super_work);
	struct paxos_group *group = group_of(chores);
	unsigned long memory = paxos_memory_begin(&group->pins);
	u64 trimmed;
	int err;

	/* Pairs with paxos_chores_forget(). */
	if (smp_load_acquire(&chores->forgetting) == PAXOS_CHORE_ASKED)
		write_forgotten(chores);
	trimmed = xchg(&chores->trimmed, 0);
	if (trimmed) {
		err = paxos_journal_trim(group->journal, trimmed);
		if (err)
			pr_err("group %s: cannot write the trim point %llu: error %d\n",
			       group->name, trimmed, -err);
		/* There may be room now. */
		paxos_engine_wake(group);
	}
	paxos_log_claims_write(group);
	err = paxos_journal_rules(group->journal, READ_ONCE(chores->rules));
	if (err)
		pr_err("group %s: cannot write the log format version: error %d\n",
		       group->name, -err);
	paxos_memory_end(memory);
}

/* What finds no room here will be found again. */
static void keep_lost(struct paxos_chores *chores, u64 slot)
{
	u32 i;

	spin_lock(&chores->lock);
	for (i = 0; i < chores->losses && chores->lost[i] != slot; i++)
		;
	if (i == chores->losses && i < PAXOS_LOST_MAX)
		chores->lost[chores->losses++] = slot;
	spin_unlock(&chores->lock);
}

/* A reader found that the value of @slot is lost (rule 9).  Process context. */
static void note_lost(void *data, u64 slot)
{
	struct paxos_group *group = data;

	keep_lost(&group->chores, slot);
	paxos_engine_wake(group);
}

/* From now on hear of lost values. */
void paxos_chores_attach(struct paxos_group *group)
{
	paxos_journal_on_lost(group->journal, note_lost, group);
}

/* The engine: tell the core of values that were found lost. */
void paxos_chores_tell_lost(struct paxos_group *group)
{
	struct paxos_chores *chores = &group->chores;
	struct paxos_event event = { .type = PAXOS_EVENT_REPAIR };

	lockdep_assert_held(&group->lock);
	while (READ_ONCE(chores->losses)) {
		spin_lock(&chores->lock);
		event.slot = chores->lost[--chores->losses];
		spin_unlock(&chores->lock);
		if (!paxos_engine_step(group, &event)) {
			keep_lost(chores, event.slot);
			return;
		}
	}
}

void paxos_chores_init(struct paxos_chores *chores)
{
	spin_lock_init(&chores->lock);
	INIT_WORK(&chores->table_work, table_work);
	INIT_WORK(&chores->super_work, super_work);
}

void paxos_chores_exit(struct paxos_chores *chores)
{
	paxos_lazy_free(&chores->tables);
}

static bool get_tables(struct paxos_chores *chores)
{
	struct paxos_table *tables;

	if (chores->tables.memory) {
		chores->tables.used = true;
		return true;
	}
	tables = paxos_lazy_get(&chores->tables, 2 * sizeof(*tables));
	if (!tables)
		return false;
	chores->table = &tables[0];
	chores->checkpoint = &tables[1];
	return true;
}

/* The tables stay while one is being built, and while a trim may need the checkpoint. */
static void expire_tables(struct paxos_group *group)
{
	struct paxos_chores *chores = &group->chores;

	/* Pairs with table_work(). */
	if (!chores->tables.memory || smp_load_acquire(&chores->tabling) == PAXOS_CHORE_ASKED ||
	    chores->table_lacks || chores->checkpoint->slot > paxos_journal_trimmed(group->journal))
		return;
	if (paxos_lazy_expire(&chores->tables))
		chores->tabling = PAXOS_CHORE_IDLE;
}

/*
 * Once a second, free the buffers that were idle for that long.  A group that backs storage
 * instead allocates all of them, as soon as it is pinned.  For the engine's thread, without
 * the engine lock.
 */
void paxos_chores_tidy(struct paxos_group *group)
{
	struct paxos_chores *chores = &group->chores;
	bool reserve = READ_ONCE(group->pins.storage);
	unsigned long flags = current->flags;

	/* Replay owns the journal until the group runs. */
	if ((group->page.published_us < chores->tidy_us && reserve == chores->reserved) ||
	    group->page.phase != PAXOS_PHASE_RUNNING)
		return;
	chores->tidy_us = group->page.published_us + USEC_PER_SEC;
	chores->reserved = reserve;
	/* The kernel's reserves are only for memory that is needed right now. */
	current_restore_flags(0, PF_MEMALLOC);
	paxos_journal_tidy(group->journal, reserve);
	if (reserve)
		get_tables(chores);
	else
		expire_tables(group);
	current->flags |= flags & PF_MEMALLOC;
}

/* The engine, which asks for none meanwhile: is a superblock being written, or about to be? */
bool paxos_chores_write(struct paxos_chores *chores)
{
	return work_busy(&chores->super_work);
}

/* The engine's thread has ended, and group->stop is set: so do these. */
void paxos_chores_stop(struct paxos_chores *chores)
{
	cancel_work_sync(&chores->table_work);
	/* What has been forgotten must be written (rule 7). */
	flush_work(&chores->super_work);
}

/* The better starting point for the table at @slot. */
static const struct paxos_table *closer(const struct paxos_table *from,
					const struct paxos_table *other, u64 slot)
{
	return other->slot > from->slot && other->slot <= slot ? other : from;
}

/* Begin to make the table at @slot, from the newest one in memory that is not past it. */
static void make_table(struct paxos_group *group, u64 slot)
{
	const struct paxos_table *from = paxos_replica_base(group->replica);
	struct paxos_chores *chores = &group->chores;

	from = closer(from, chores->table, slot);
	from = closer(from, chores->checkpoint, slot);
	from = closer(from, paxos_replica_table(group->replica), slot);
	if (from != chores->table)
		memcpy(chores->table, from, sizeof(*chores->table));
	chores->table_again_us = group->now_us + (u64)group->heartbeat_ms * USEC_PER_MSEC;
	chores->table_slot = slot;
	chores->tabling = PAXOS_CHORE_ASKED;
	queue_work(paxos_chores_workqueue, &chores->table_work);
}

/*
 * The table at @slot, which is durable here: NULL while it is being made, which
 * begins with the first call; or, with @await_repair, waits for a slot that is lost here,
 * and that the core fetches from peers (paxos_chores_lacks()).  Or an error pointer.
 */
const struct paxos_table *paxos_chores_table(struct paxos_group *group, u64 slot,
					     bool await_repair)
{
	struct paxos_chores *chores = &group->chores;
	int err;

	lockdep_assert_held(&group->lock);
	if (!get_tables(chores))
		return ERR_PTR(-ENOMEM);
	/* Pairs with table_work(). */
	switch (smp_load_acquire(&chores->tabling)) {
	case PAXOS_CHORE_ASKED:
		return NULL;
	case PAXOS_CHORE_DONE:
		err = chores->table_error;
		if (chores->table_lacks > chores->checkpoint->slot)
			*chores->checkpoint = *paxos_replica_table(group->replica);
		if (chores->table_slot != slot)
			break;
		if (err == -EUCLEAN && await_repair) {
			if (group->now_us < chores->table_again_us)
				return NULL;
			break;
		}
		if (!err)
			return chores->table;
		chores->tabling = PAXOS_CHORE_IDLE;
		return ERR_PTR(err);
	default:
		break;
	}
	make_table(group, slot);
	return NULL;
}

/* If the last trim met a corrupt record, the first slot after it that works; otherwise 0. */
u64 paxos_chores_checkpoint(const struct paxos_group *group)
{
	return paxos_chores_lacks(&group->chores) ? group->chores.checkpoint->slot : 0;
}

/* The core has taken the table. */
void paxos_chores_table_done(struct paxos_group *group)
{
	group->chores.tabling = PAXOS_CHORE_IDLE;
}

/* The core says that this node has forgotten. */
void paxos_chores_forget(struct paxos_group *group)
{
	struct paxos_chores *chores = &group->chores;

	lockdep_assert_held(&group->lock);
	if (chores->forgetting != PAXOS_CHORE_IDLE)
		return;
	/* Pairs with super_work(). */
	smp_store_release(&chores->forgetting, PAXOS_CHORE_ASKED);
	queue_work(paxos_chores_workqueue, &chores->super_work);
}

/* The core says that the table at @slot is durable: older slots may go. */
void paxos_chores_trimmed(struct paxos_group *group, u64 slot)
{
	lockdep_assert_held(&group->lock);
	xchg(&group->chores.trimmed, slot);
	queue_work(paxos_chores_workqueue, &group->chores.super_work);
}

/* The log is of that version by now: modules that do not know it must refuse the disk. */
void paxos_chores_rules(struct paxos_group *group, u8 rules)
{
	struct paxos_chores *chores = &group->chores;

	lockdep_assert_held(&group->lock);
	if (chores->rules == rules)
		return;
	WRITE_ONCE(chores->rules, rules);
	queue_work(paxos_chores_workqueue, &chores->super_work);
}
