// SPDX-License-Identifier: LGPL-2.1-only
/*
 * The state before slot 1.
 *
 * Without a snapshot, a start applies the whole log, so a state that has outlived the previous
 * handle would get its values twice.  Before slot 1 is applied, the application therefore saves its
 * state.  The first result for a log is kept, and is restored if a later one differs.
 *
 * Values never wait for a save in the background, because the program may be in paxos_wait().  Such
 * a result cannot be compared in time, so it is marked as used, and every start restores it.
 */
#include <errno.h>
#include <unistd.h>

#include "../history.h"
#include "machine.h"

enum kept { KEPT_NONE, KEPT_UNREADABLE, KEPT_SAME_LOG, KEPT_BEFORE_SALVAGE };

bool initial_is_due(const struct paxos *paxos)
{
	const struct paxos_options *options = &paxos->options;

	return paxos->directory && options->save && options->restore && !options->sync &&
	       paxos->initial.phase == INITIAL_DUE && !paxos->replica.applied &&
	       paxos->view.status.lineage.known;
}

/* The state of another log is never replaced, because this log does not have its values. */
static enum kept open_kept(struct paxos *paxos, struct snap *kept)
{
	const struct ipc_lineage *lineage = &paxos->view.status.lineage;
	int result = store_reopen(&paxos->store, kept, STORE_INITIAL) ?: SNAP_MORE;

	while (result == SNAP_MORE)
		result = snap_verify(kept, UINT64_MAX);
	if (result && result != -ENOENT) {
		machine_warn(paxos, "cannot read %s/%s: %s. A state on disk may get values twice",
			     paxos->directory, STORE_INITIAL, snap_error(result));
		return KEPT_UNREADABLE;
	}
	if (result || history_match(lineage, kept->header.log, 1) != HISTORY_SAME)
		return KEPT_NONE;
	return memcmp(kept->header.log, lineage->id, sizeof(lineage->id)) ? KEPT_BEFORE_SALVAGE :
									     KEPT_SAME_LOG;
}

static bool restore_kept(struct paxos *paxos, const struct snap *kept)
{
	int error = lseek(kept->fd, snap_data_offset(&kept->header), SEEK_SET) < 0 ? -errno :
		    paxos->options.restore(paxos->options.user, kept->fd);

	if (error)
		machine_fail(paxos, error < 0 ? error : -EIO,
			     "the application could not restore the state of its first start from %s/%s. If the program starts with an empty state, delete that file",
			     paxos->directory, STORE_INITIAL);
	return !error;
}

void initial_begin(struct paxos *paxos)
{
	struct snap kept;

	paxos->initial.phase = INITIAL_DONE;
	session_wake(paxos->session);
	if (open_kept(paxos, &kept) == KEPT_SAME_LOG && kept.header.used) {
		restore_kept(paxos, &kept);
	} else if (paxos->import.phase == IMPORT_IDLE) {
		paxos->initial.phase = INITIAL_SAVING;
		paxos->save.failures = 0;
		save_begin(paxos);
		if (paxos->save.phase == SAVE_WRITING)
			paxos->initial.phase = INITIAL_BACKGROUND;
	}
	snap_close(&kept);
}

static void keep(struct paxos *paxos, struct snap saved, bool in_background)
{
	saved.header.used = in_background;
	if (!snap_write_header(&saved))
		store_rename(&paxos->store, &saved, STORE_SAVING, STORE_INITIAL);
}

/* The salvage may have discarded values that only this state has, so a copy stays. */
static void replace_after_salvage(struct paxos *paxos, struct snap *saved, const struct snap *kept)
{
	if (store_rename(&paxos->store, saved, STORE_SAVING, STORE_REPLACED) ||
	    !restore_kept(paxos, kept))
		return;
	machine_warn(paxos, "the state from before the salvage is now in %s/%s", paxos->directory,
		     STORE_REPLACED);
	/* Keep the restored state for the new log. */
	if (!unlinkat(paxos->store.directory, STORE_INITIAL, 0))
		paxos->initial.phase = INITIAL_DUE;
}

void initial_end(struct paxos *paxos, struct snap *saved)
{
	bool waited = paxos->initial.phase == INITIAL_SAVING;
	struct snap kept;
	enum kept found = open_kept(paxos, &kept);
	bool same = saved && saved->header.data_size == kept.header.data_size &&
		    saved->header.data_sum == kept.header.data_sum;

	paxos->initial.phase = INITIAL_DONE;
	if (saved && (found == KEPT_NONE || (found == KEPT_BEFORE_SALVAGE && same)))
		keep(paxos, *saved, !waited);
	else if (waited && found == KEPT_SAME_LOG && !same)
		restore_kept(paxos, &kept);
	else if (waited && found == KEPT_BEFORE_SALVAGE && saved)
		replace_after_salvage(paxos, saved, &kept);
	snap_close(&kept);
	session_wake(paxos->session);
}
