// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Restored disks keep the log's identity, but its slots may then be chosen again.  After each start
 * of the group, the log must therefore have the last value that was applied, and must reach the
 * state's slot.  A file keeps that value's fingerprint for the directory and the storage.
 *
 * A node that lags cannot decide this yet, so the handle waits.  If the node needs the program to
 * catch up, the handle runs meanwhile, but serves no request.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <unistd.h>
#include <xxhash.h>

#include "../history.h"
#include "../journal.h"
#include "machine.h"

#define FILE_NAME "fingerprint"
#define SUMMED_BYTES 40
#define FILE_BYTES (SUMMED_BYTES + sizeof(uint64_t))
#define BARRIER_MS 2000

static uint64_t larger(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* An entry's head has a random origin and a number. */
static uint64_t hash_of(const void *value, size_t size)
{
	if (!value)
		return 0;
	return XXH64(value, size < ENTRY_HEAD_BYTES ? size : ENTRY_HEAD_BYTES, size) | 1;
}

void fingerprint_note(struct paxos *paxos, uint64_t slot, const void *value, size_t size)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;

	/* After a restore, only the next value shows anything. */
	if (slot <= fingerprint->through ||
	    (!value && (!fingerprint->slot || slot != fingerprint->through + 1)))
		return;
	if (value) {
		fingerprint->slot = slot;
		fingerprint->hash = hash_of(value, size);
	}
	fingerprint->through = slot;
	memcpy(fingerprint->log, paxos->replica.log, sizeof(fingerprint->log));
}

/* ---- the file ---- */

void fingerprint_open(struct paxos *paxos)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;
	unsigned char bytes[FILE_BYTES];
	struct reader sum = { bytes + SUMMED_BYTES, sizeof(uint64_t), false };
	struct reader reader = { bytes, SUMMED_BYTES, false };

	fingerprint->confirmed = !paxos->options.apply;
	if (!paxos->directory || store_read(&paxos->store, FILE_NAME, bytes, sizeof(bytes)) ||
	    read_u64(&sum) != XXH64(bytes, SUMMED_BYTES, 0))
		return;
	memcpy(fingerprint->log, reader.at, sizeof(fingerprint->log));
	read_bytes(&reader, sizeof(fingerprint->log));
	fingerprint->slot = read_u64(&reader);
	fingerprint->hash = read_u64(&reader);
	fingerprint->through = read_u64(&reader);
	fingerprint->written = fingerprint->through;
}

static int write_file(struct paxos *paxos)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;
	unsigned char bytes[FILE_BYTES], *at;
	int error;

	at = write_bytes(bytes, fingerprint->log, sizeof(fingerprint->log));
	at = write_u64(at, fingerprint->slot);
	at = write_u64(at, fingerprint->hash);
	at = write_u64(at, fingerprint->through);
	write_u64(at, XXH64(bytes, SUMMED_BYTES, 0));
	if (fingerprint->fd < 0)
		fingerprint->fd = openat(paxos->store.directory, FILE_NAME,
					 O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	error = fingerprint->fd < 0 ? -errno : snap_write(fingerprint->fd, bytes, sizeof(bytes), 0);
	if (!error)
		fingerprint->written = fingerprint->through;
	return error;
}

/* The file is also closed, because the next snapshot may create the directory again. */
static int sync_file(struct fingerprint *fingerprint)
{
	int error;

	if (fingerprint->fd < 0)
		return 0;
	error = fdatasync(fingerprint->fd) ? -errno : 0;
	close(fingerprint->fd);
	fingerprint->fd = -1;
	if (error)
		fingerprint->written = fingerprint->synced;
	fingerprint->synced = fingerprint->written;
	return error;
}

static int write_if_older(struct paxos *paxos, uint64_t slot)
{
	const struct fingerprint *fingerprint = &paxos->fingerprint;

	return fingerprint->written < slot && slot <= fingerprint->through ? write_file(paxos) : 0;
}

/* An older fingerprint could vouch for a snapshot from another history, so this precedes it. */
int fingerprint_secure(struct paxos *paxos, uint64_t slot)
{
	return write_if_older(paxos, slot) ?: sync_file(&paxos->fingerprint);
}

/* A storage can hold any slot that was applied.  After an error, the next round tries again. */
void fingerprint_store(struct paxos *paxos)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;
	uint64_t stored = paxos->options.sync ? paxos->replica.applied :
						paxos->store.current.end.last;
	int error = write_if_older(paxos, stored);

	if (!error && fingerprint->synced < machine_saved(paxos))
		error = sync_file(fingerprint);
	if (error && error != fingerprint->error)
		machine_warn(paxos, "cannot write %s/" FILE_NAME ": %s", paxos->directory,
			     strerror(-error));
	else if (!error && fingerprint->error)
		paxos->warning[0] = '\0';
	fingerprint->error = error;
}

/* ---- the comparison ---- */

void fingerprint_restart(struct fingerprint *fingerprint)
{
	fingerprint->confirmed = false;
	fingerprint->compared = 0;
	fingerprint->asked = 0;
}

/* The state is gone, or a salvage has cut the log before the fingerprint. */
static void forget(struct paxos *paxos)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;

	fingerprint->slot = 0;
	fingerprint->through = 0;
	if (fingerprint->written && !write_file(paxos))
		sync_file(fingerprint);
}

static int refuse(struct paxos *paxos, uint64_t slot)
{
	static const char why[] = "is from another history of the log, as after restored disks";

	if (paxos->options.sync)
		return machine_fail(paxos, -EXDEV,
				    "the application's storage %s (slot %" PRIu64 "). "
				    ADVICE_STORAGE,
				    why, slot, paxos->directory);
	if (paxos->fingerprint.written < paxos->fingerprint.through)
		return machine_fail(paxos, -EXDEV,
				    "the state in memory %s (slot %" PRIu64 "): restart the program",
				    why, slot);
	return machine_fail(paxos, -EXDEV,
			    "%s/" STORE_SNAPSHOT " %s (slot %" PRIu64 "). " ADVICE_SNAPSHOT,
			    paxos->directory, why, slot);
}

static int compare_entry(void *context, uint64_t slot, const void *value, size_t size)
{
	struct paxos *paxos = context;
	struct fingerprint *fingerprint = &paxos->fingerprint;

	if (hash_of(value, size) != (slot == fingerprint->slot ? fingerprint->hash : 0))
		return refuse(paxos, slot);
	fingerprint->compared = slot;
	return 0;
}

/* Trimmed and corrupt slots cannot be compared. */
static int compare_delivered(struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	struct fingerprint *fingerprint = &paxos->fingerprint;
	uint64_t from = larger(larger(fingerprint->slot, fingerprint->compared + 1), status->first);
	uint64_t last = fingerprint->through < status->delivered ? fingerprint->through :
								   status->delivered;

	if (from <= last &&
	    session_read(paxos->session, from, last - from + 1, compare_entry, paxos) &&
	    (paxos->fatal || !status->damaged))
		return paxos->fatal ?: -EAGAIN;
	fingerprint->compared = status->delivered;
	return 0;
}

static uint64_t state_slot(const struct paxos *paxos)
{
	return larger(larger(paxos->replica.applied, paxos->stored.synced.slot),
		      paxos->store.current.end.last);
}

/* A barrier shows whether the log reaches @slot only if it begins after the state has. */
static bool knows_end(struct paxos *paxos, uint64_t slot)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;

	if (fingerprint->asking)
		return false;
	if (fingerprint->asked >= slot)
		return true;
	if (!paxos->view.status.snapshot && paxos->now_us >= fingerprint->retry_us &&
	    !session_request(paxos->session, LINK_BARRIER, 0, BARRIER_MS)) {
		fingerprint->asking = true;
		fingerprint->asked = slot;
	}
	return false;
}

int fingerprint_check(struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	struct fingerprint *fingerprint = &paxos->fingerprint;
	uint64_t slot = state_slot(paxos);
	int error;

	if (fingerprint->confirmed || !paxos->view.valid)
		return 0;
	if (!slot ||
	    history_match(&status->lineage, fingerprint->log, fingerprint->through) != HISTORY_SAME)
		forget(paxos);
	error = compare_delivered(paxos);
	if (error)
		return error;
	slot = larger(slot, fingerprint->through);
	if (slot > status->delivered) {
		if (!knows_end(paxos, slot))
			return 0;
		if (fingerprint->end < slot)
			return refuse(paxos, slot);
	}
	fingerprint->confirmed = fingerprint->through <= status->delivered;
	return 0;
}

void fingerprint_answered(struct paxos *paxos, int error, uint64_t slot)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;

	fingerprint->asking = false;
	if (error)
		fingerprint->asked = 0;
	fingerprint->end = slot;
	fingerprint->retry_us = paxos->tick_us;
	paxos->view.stale = true;
}

/*
 * Without a quorum, the node cannot reach a fingerprint that is newer than the state.  A peer may
 * need that state to form one.
 */
bool fingerprint_allows_sending(const struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	bool needed = false;

	if (paxos->fingerprint.confirmed)
		return true;
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		needed |= at->reason_code == PAXOS_REASON_SNAPSHOT_NEEDED;
	return needed && status->state == PAXOS_STATE_NO_QUORUM &&
	       state_slot(paxos) <= status->delivered;
}

bool fingerprint_waits(const struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;

	return !fingerprint_allows_sending(paxos) && !journal_fills(status) &&
	       !journal_full(status);
}

bool fingerprint_allows(const struct fingerprint *fingerprint, uint64_t slot)
{
	return fingerprint->confirmed || slot < fingerprint->slot || slot <= fingerprint->compared;
}

uint64_t fingerprint_skip_point(const struct fingerprint *fingerprint, uint64_t needed,
				uint64_t saved)
{
	if (fingerprint->confirmed || fingerprint->slot <= larger(needed, fingerprint->compared) ||
	    fingerprint->slot > saved)
		return saved;
	return fingerprint->slot - 1;
}
