// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Keeps the journal from filling up, and the directory ready for peers.
 *
 * Slots are trimmed only when the directory holds them durably, in the snapshot or in its tail.  A
 * new snapshot is taken when the entries since the last one outweigh it.  If the journal fills
 * first, they are appended to the tail, so the cost of a write does not depend on the state's size.
 * The tail never takes the space that the next snapshot needs, because only that can replace it.
 *
 * While a peer is recovering, it may need every slot after its snapshot, so only the tail grows.
 *
 * With sync(), the application's storage takes that role, and only peers need snapshots and tails.
 */
#include <errno.h>

#include "../clock.h"
#include "../history.h"
#include "machine.h"

#define SPILL_SLOTS 256		/* in one step: more than a round applies */
#define TAIL_FACTOR 4
#define SMALL_TAIL 32		/* a tail below this fraction of the journal is not worth a save */
#define LOOK_US 1000000		/* between checks that the files still exist */
#define PATIENCE_US 1800000000	/* for a recovering peer, however long the tail gets */
#define QUIET_US 60000000	/* after which a peer's request begins a new transfer */
#define BACKLOG_FACTOR 4	/* unapplied slots per applied one, if a trim frees little */
#define SMALL_TRIM_US 1000000	/* between such trims */

bool keeper_extensible(const struct paxos *paxos)
{
	const struct snap *snap = &paxos->store.current;

	return snap->fd >= 0 && snap->end.last + 1 >= paxos->view.status.first &&
	       !memcmp(snap->header.log, paxos->replica.log, sizeof(snap->header.log));
}

void keeper_claim(struct paxos *paxos)
{
	const struct ipc_claim *claim = claim_find(&paxos->view.status, MACHINE_NAME);
	/* A snapshot that the application has rejected does not count as saved. */
	uint64_t slot = paxos->trial.rejections ? paxos->stored.slot : machine_saved(paxos);

	/* Nor does a state that may belong to another history. */
	if (fingerprint_waits(paxos))
		slot = claim ? claim->slot : 0;
	if (paxos->directory && (!claim || claim->slot != slot) &&
	    paxos->now_us >= paxos->keeper.claim_us)
		session_request(paxos->session, LINK_CLAIM, slot, MACHINE_COMMAND_MS);
}

void keeper_answered(struct paxos *paxos, enum link_command command, int error, uint64_t slot,
		     const char *why)
{
	struct keeper *keeper = &paxos->keeper;

	paxos->view.stale = true;
	if (command == LINK_TRIM) {
		keeper->trimmed = error ? 0 : slot;
		keeper->small_trim_us = error ? 0 : now_us() + SMALL_TRIM_US;
		space_trimmed(&keeper->space, error, paxos->replica.applied);
		keeper->trim_us = error ? paxos->tick_us : 0;
	} else {
		keeper->claim_us = error ? paxos->tick_us : 0;
	}
	if (command == LINK_CLAIM && error == -ENOSPC)
		machine_warn(paxos, "cannot claim the log: %s", why);
}

/*
 * If the program lags, most of the log is not yet applied, and may keep the journal above its mark
 * after a trim.  A save and a trim in every round would slow the program down further.
 */
static bool is_trim_premature(const struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	uint64_t applied = paxos->replica.applied;

	return paxos->now_us < paxos->keeper.small_trim_us && applied >= status->first &&
	       applied + (applied - status->first) * BACKLOG_FACTOR < status->delivered;
}

static uint64_t find_goal(const struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	const struct space *space = &paxos->keeper.space;
	uint64_t saved = machine_saved(paxos);

	if (status->first <= paxos->keeper.trimmed || is_trim_premature(paxos))
		return 0;
	return space_goal(space, MACHINE_NAME, status, paxos->replica.applied, saved) ?:
	       space_surplus(space, MACHINE_NAME, status, saved);
}

static bool is_outgrown(const struct paxos *paxos)
{
	return space_outgrown(&paxos->keeper.space, &paxos->view.status, paxos->replica.applied,
			      machine_saved(paxos), paxos->now_us);
}

struct spill {
	struct save *save;
	struct snap_appender appender;
};

static int spill_entry(void *context, uint64_t slot, const void *value, size_t size)
{
	struct spill *spill = context;
	int error = snap_append(&spill->appender, value, size);

	if (spill->save->phase != SAVE_IDLE && slot == spill->save->snap.header.slot)
		spill->save->split = spill->appender.end.size;
	return error;
}

/* Appends entries through @slot to the tail, in steps, and syncs it if a trim to @goal needs it. */
static void spill(struct paxos *paxos, uint64_t slot, uint64_t goal)
{
	struct snap *snap = &paxos->store.current;
	struct spill state = { &paxos->save, { snap, snap->end } };
	uint64_t count = slot > snap->end.last ? slot - snap->end.last : 0;
	int error = session_read(paxos->session, snap->end.last + 1,
				 count < SPILL_SLOTS ? count : SPILL_SLOTS, spill_entry, &state) ?:
		    snap_append_flush(&state.appender);

	if (!error && snap->end.last >= goal && paxos->store.durable.last < goal)
		error = store_sync(&paxos->store);
	/* A quota is not visible in the free space. */
	if (error == -ENOSPC || error == -EDQUOT)
		snap_truncate(snap, paxos->store.durable);
	if (error) {
		/* Meanwhile a snapshot takes its place, and reports a lasting file error. */
		paxos->keeper.spill_us = now_us() + MACHINE_RETRY_US;
		paxos->view.stale = true;
	} else if (count > SPILL_SLOTS) {
		session_wake(paxos->session);
	}
}

/*
 * A tail can still be in the way of the next snapshot, for example if an older version wrote it.
 * Then the entries that the log also has are removed, once the claim no longer includes them.
 * Returns true while that is in progress.
 */
static bool shorten_tail(struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	const struct ipc_claim *claim = claim_find(status, MACHINE_NAME);
	struct store *store = &paxos->store;
	struct keeper *keeper = &paxos->keeper;
	uint64_t last = store->current.end.last;

	if (!keeper_extensible(paxos) || paxos->options.sync) {
		/* Somebody else has trimmed the log meanwhile, so the entries are needed. */
		if (keeper->shortening)
			store_cut(store, UINT64_MAX);
		keeper->shortening = false;
	} else if (keeper->shortening) {
		keeper_claim(paxos);
		if (session_requesting(paxos->session, LINK_CLAIM) || (claim && claim->slot > last))
			return true;
		snap_truncate(&store->current, store->current.end);
		keeper->shortening = false;
	} else if (paxos->save.failures && paxos->save.phase == SAVE_IDLE &&
		   store->current.end.size &&
		   status->first <= last && last <= status->durable && !status->retain &&
		   status->first > keeper->trimmed && paxos->now_us >= keeper->trim_us &&
		   !session_requesting(paxos->session, LINK_TRIM) &&
		   !snap_leaves_room(&store->current, 0)) {
		store_cut(store, status->first - 1);
		session_wake(paxos->session);
		keeper->shortening = true;
	}
	return keeper->shortening || !store->loaded;
}

/* An estimate of the size of a tail through the applied slot. */
static uint64_t full_tail_size(const struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	const struct snap_mark *end = &paxos->store.current.end;
	uint64_t applied = paxos->replica.applied, slots = applied - status->first + 1;

	if (applied <= end->last || applied < status->first)
		return end->size;
	return end->size + status->disk_used / slots * (applied - end->last);
}

/*
 * True while a peer is recovering a state that this host's tail continues.  A newer snapshot would
 * make it restore again.  It sends nothing during restore(), but its node shows that it runs.
 */
static bool is_tail_awaited(const struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;

	for (unsigned int i = 0; i < status->peers; i++) {
		const struct ipc_claim *program = reporter_running(&status->peer[i], MACHINE_NAME);

		if (program && !program->report.ready &&
		    program->slot >= paxos->store.current.header.slot)
			return true;
	}
	return false;
}

static bool is_tail_excessive(const struct paxos *paxos)
{
	const struct snap *snap = &paxos->store.current;

	return snap->end.size / TAIL_FACTOR >
	       snap_size(&snap->header) + paxos->view.status.disk_size;
}

/* A program that hangs looks like one that is restoring. */
static bool waits_for_peer(struct paxos *paxos)
{
	struct keeper *keeper = &paxos->keeper;

	if (!is_tail_awaited(paxos)) {
		keeper->patience_us = 0;
		return false;
	}
	keeper->patience_us = keeper->patience_us ?: paxos->now_us + PATIENCE_US;
	return paxos->now_us < keeper->patience_us || !is_tail_excessive(paxos);
}

/* A new snapshot restarts the transfer, so later on it pays only if the tail has outgrown it. */
static bool must_restart_transfer(const struct paxos *paxos, bool extensible)
{
	const struct snap *snap = &paxos->store.current;
	uint64_t size = snap_size(&snap->header);

	if (paxos->sender.needed > snap->end.last && !extensible)
		return true;
	if (paxos->keeper.awaited)
		return false;
	if (paxos->sender.needed > snap->header.slot && paxos->now_us >= paxos->keeper.quiet_us)
		return size + paxos->view.status.disk_size / SMALL_TAIL <= full_tail_size(paxos);
	return is_tail_excessive(paxos);
}

static bool peer_needs_save(const struct paxos *paxos, bool serving, bool extensible)
{
	const struct snap *snap = &paxos->store.current;

	if (snap->fd >= 0 && snap->header.id == paxos->sender.damaged)
		return true;
	if (!keeper_extensible(paxos) && paxos->sender.wanted)
		return true;
	return serving && (!paxos->options.sync || keeper_extensible(paxos)) &&
	       must_restart_transfer(paxos, extensible);
}

static bool must_save(const struct paxos *paxos, uint64_t goal, bool serving, bool extensible)
{
	const struct ipc_status *status = &paxos->view.status;
	const struct snap *snap = &paxos->store.current;
	bool exists = snap->fd >= 0;
	bool needed = !paxos->options.sync, behind = needed && goal > paxos->store.durable.last;

	/* The state may belong to another history, but the comparison may have to await a trim. */
	if (!fingerprint_allows_sending(paxos))
		return goal && (paxos->keeper.missing || (behind && !extensible));
	if (paxos->keeper.missing)
		return true;
	/* A restart could not continue from the directory. */
	if (!keeper_extensible(paxos) && needed && (exists || status->first > 1))
		return true;
	if (behind && !extensible)
		return true;
	if (serving && (needed || keeper_extensible(paxos)))
		return false;
	/* The state was ahead of the fetched snapshot, so that one was never restored. */
	if (paxos->store.trial)
		return true;
	/* Only a save that succeeds shows that the reported failure is over. */
	if (needed && paxos->save.failures)
		return true;
	if (needed && !paxos->keeper.awaited && is_outgrown(paxos))
		return true;
	/* An imported backup that carries values is in a format that older libraries reject. */
	return paxos->save.waiters.first || marker_wants_save(paxos) || snap->header.values ||
	       (behind && !paxos->keeper.awaited &&
		snap_size(&snap->header) <= snap->end.size + status->disk_used / 2);
}

/* Returns true once the log may be trimmed through @goal. */
static bool secure_with_snapshot(struct paxos *paxos, uint64_t goal, bool serving, bool extensible)
{
	if (extensible && (serving || goal > paxos->store.durable.last))
		spill(paxos, serving ? paxos->replica.applied : goal, goal);
	return goal <= paxos->store.durable.last;
}

/* The same with sync().  The tail is extended only while a peer is reading it, or is about to. */
static bool secure_with_storage(struct paxos *paxos, uint64_t goal, bool serving, bool extensible)
{
	bool kept = save_follow(paxos, goal);

	if (extensible && paxos->save.phase == SAVE_IDLE &&
	    (paxos->now_us < paxos->sender.busy_us || paxos->now_us < paxos->stored.tail_us ||
	     paxos->keeper.awaited))
		kept = secure_with_snapshot(paxos, goal, serving, true);
	stored_advance(paxos, is_outgrown(paxos) ? paxos->replica.applied : goal);
	stored_expire(paxos);
	return kept && goal <= paxos->stored.slot;
}

/* With sync(), a restart does not depend on the snapshot. */
static void check_files(struct paxos *paxos)
{
	struct keeper *keeper = &paxos->keeper;

	if (paxos->options.sync || (!keeper->missing && paxos->now_us < keeper->look_us))
		return;
	keeper->look_us = paxos->now_us + LOOK_US;
	keeper->missing = store_is_missing(&paxos->store);
	if (keeper->missing)
		store_recreate(&paxos->store, paxos->directory);
}

void keeper_step(struct paxos *paxos)
{
	struct keeper *keeper = &paxos->keeper;
	const struct store *store = &paxos->store;
	bool serving = paxos->now_us < paxos->sender.busy_us;
	bool extensible = keeper_extensible(paxos) && paxos->now_us >= keeper->spill_us;
	uint64_t trim, goal;
	bool secure;

	keeper->space.unsized = paxos->options.sync;
	keeper->space.size = paxos->options.sync ? 0 : snap_size(&store->current.header);
	trim = find_goal(paxos);
	goal = trim ?: space_wanted(&paxos->view.status, paxos->replica.applied,
				    machine_saved(paxos));
	if (shorten_tail(paxos))
		return;
	check_files(paxos);
	keeper->awaited = waits_for_peer(paxos) && extensible;
	if (must_save(paxos, goal, serving, extensible))
		save_begin(paxos);
	else if (peer_needs_save(paxos, serving, extensible))
		pace_save(paxos);
	if (serving)
		keeper->quiet_us = now_us() + QUIET_US;
	if (!store->loaded || !paxos->recovery.running)
		return;
	/* No peer is served during a save, and a recent snapshot needs no tail. */
	serving &= paxos->save.phase == SAVE_IDLE &&
		   paxos->sender.needed > store->current.header.slot;
	secure = paxos->options.sync ? secure_with_storage(paxos, goal, serving, extensible) :
				       secure_with_snapshot(paxos, goal, serving, extensible);
	keeper_claim(paxos);
	if (trim && secure && !keeper->missing && paxos->now_us >= keeper->trim_us)
		session_request(paxos->session, LINK_TRIM, trim, MACHINE_COMMAND_MS);
}
