// SPDX-License-Identifier: LGPL-2.1-only
/*
 * The state before slot 1.
 *
 * Without a snapshot, a start applies the whole log, so a state that has outlived the previous
 * handle would get its values twice.  Before slot 1 is applied, the application therefore saves its
 * state.  The first result for a log is kept, and is restored if a later one differs.
 */
#include <errno.h>
#include <unistd.h>

#include "../history.h"
#include "machine.h"

bool initial_is_due(const struct paxos *paxos)
{
	const struct paxos_options *options = &paxos->options;

	return paxos->directory && options->save && options->restore && !options->sync &&
	       paxos->initial.phase == INITIAL_DUE && !paxos->replica.applied &&
	       paxos->view.status.lineage.known;
}

void initial_begin(struct paxos *paxos)
{
	paxos->initial.phase = INITIAL_SAVING;
	save_begin(paxos);
}

/* The state of another log is never replaced, because this log does not have its values. */
static bool open_kept(struct paxos *paxos, struct snap *kept)
{
	int result = store_reopen(&paxos->store, kept, STORE_INITIAL);

	if (!result)
		do
			result = snap_verify(kept, UINT64_MAX);
		while (result == SNAP_MORE);
	return !result &&
	       history_match(&paxos->view.status.lineage, kept->header.log, 1) == HISTORY_SAME;
}

static void restore_kept(struct paxos *paxos, const struct snap *kept)
{
	int error = lseek(kept->fd, snap_data_offset(&kept->header), SEEK_SET) < 0 ? -errno :
		    paxos->options.restore(paxos->options.user, kept->fd);

	if (error)
		machine_fail(paxos, error < 0 ? error : -EIO,
			     "the state differs from that of the first start, and the application could not restore %s/%s. If the program starts with an empty state, delete that file",
			     paxos->directory, STORE_INITIAL);
}

void initial_end(struct paxos *paxos, struct snap *saved)
{
	struct snap kept;

	paxos->initial.phase = INITIAL_DONE;
	if (!open_kept(paxos, &kept)) {
		if (saved)
			store_rename(&paxos->store, saved, STORE_SAVING, STORE_INITIAL);
	} else if (!saved || saved->header.data_size != kept.header.data_size ||
		   saved->header.data_sum != kept.header.data_sum) {
		restore_kept(paxos, &kept);
	}
	snap_close(&kept);
	session_wake(paxos->session);
}
