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
	return value ? XXH64(value, size < ENTRY_HEAD_BYTES ? size : ENTRY_HEAD_BYTES, size) | 1 : 0;
}

void fingerprint_note(struct paxos *paxos, uint64_t slot, const void *value, size_t size)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;

	if (slot <= fingerprint->through)
		return;
	if (value || !fingerprint->slot || slot != fingerprint->through + 1) {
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

/* An older or missing file only weakens the comparison, so errors are ignored. */
static void write_file(struct paxos *paxos, bool sync)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;
	unsigned char bytes[FILE_BYTES], *at;

	at = write_bytes(bytes, fingerprint->log, sizeof(fingerprint->log));
	at = write_u64(at, fingerprint->slot);
	at = write_u64(at, fingerprint->hash);
	at = write_u64(at, fingerprint->through);
	write_u64(at, XXH64(bytes, SUMMED_BYTES, 0));
	fingerprint->written = fingerprint->through;
	/* A snapshot may have created the directory again. */
	if (sync && fingerprint->fd >= 0)
		close(fingerprint->fd);
	if (sync || fingerprint->fd < 0)
		fingerprint->fd = openat(paxos->store.directory, FILE_NAME,
					 O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fingerprint->fd >= 0 && !snap_write(fingerprint->fd, bytes, sizeof(bytes), 0) && sync)
		fdatasync(fingerprint->fd);
}

/* A storage can hold any slot that was applied. */
void fingerprint_store(struct paxos *paxos)
{
	const struct fingerprint *fingerprint = &paxos->fingerprint;
	uint64_t stored = paxos->options.sync ? paxos->replica.applied :
						paxos->store.current.end.last;

	if (fingerprint->written < stored && stored <= fingerprint->through)
		write_file(paxos, fingerprint->written < paxos->store.durable.last);
}

/* ---- the comparison ---- */

void fingerprint_restart(struct fingerprint *fingerprint)
{
	fingerprint->confirmed = false;
	fingerprint->compared = 0;
	fingerprint->has_end = false;
}

/* The state is gone, or a salvage has cut the log before the fingerprint. */
static void forget(struct paxos *paxos)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;

	fingerprint->slot = 0;
	fingerprint->through = 0;
	if (fingerprint->written)
		write_file(paxos, true);
}

static int refuse(struct paxos *paxos, uint64_t slot)
{
	static const char why[] = "is from another history of the log, as after restored disks";

	if (paxos->options.sync)
		return machine_fail(paxos, -EXDEV,
				    "the application's storage %s (slot %" PRIu64 "). " ADVICE_STORAGE,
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

/* Slots that are trimmed cannot be compared. */
static int compare_delivered(struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	struct fingerprint *fingerprint = &paxos->fingerprint;
	uint64_t from = larger(larger(fingerprint->slot, fingerprint->compared + 1), status->first);
	uint64_t last = fingerprint->through < status->delivered ? fingerprint->through :
								   status->delivered;

	if (from <= last && session_read(paxos->session, from, last - from + 1, compare_entry, paxos))
		return paxos->fatal ?: -EAGAIN;
	fingerprint->compared = status->delivered;
	return 0;
}

int fingerprint_check(struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	struct fingerprint *fingerprint = &paxos->fingerprint;
	uint64_t slot = larger(larger(paxos->replica.applied, paxos->stored.synced.slot),
			       paxos->store.current.end.last);
	int error;

	if (fingerprint->confirmed || !paxos->view.valid)
		return 0;
	if (!slot ||
	    history_match(&status->lineage, fingerprint->log, fingerprint->through) != HISTORY_SAME)
		forget(paxos);
	error = compare_delivered(paxos);
	/* A node that has lost a value needs this program's snapshot to go on. */
	if (error)
		return paxos->fatal ?: status->snapshot ? 0 : error;
	slot = larger(slot, fingerprint->through);
	if (fingerprint->has_end && fingerprint->end < slot && status->delivered < slot)
		return refuse(paxos, slot);
	fingerprint->confirmed = slot <= status->delivered ||
				 (fingerprint->has_end && fingerprint->through <= status->delivered);
	if (!fingerprint->confirmed && !fingerprint->has_end && !fingerprint->asking &&
	    !status->snapshot && paxos->now_us >= fingerprint->retry_us)
		fingerprint->asking = !session_request(paxos->session, LINK_BARRIER, 0, BARRIER_MS);
	return 0;
}

void fingerprint_answered(struct paxos *paxos, int error, uint64_t slot)
{
	struct fingerprint *fingerprint = &paxos->fingerprint;

	fingerprint->asking = false;
	fingerprint->has_end = !error;
	fingerprint->end = slot;
	fingerprint->retry_us = paxos->tick_us;
	paxos->view.stale = true;
}

/* The node needs a trim, or a peer needs a snapshot before the group has a quorum. */
static bool group_needs_program(const struct ipc_status *status)
{
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->reason_code == PAXOS_REASON_SNAPSHOT_NEEDED &&
		    status->state == PAXOS_STATE_NO_QUORUM)
			return true;
	return journal_fills(status) || journal_full(status);
}

bool fingerprint_waits(const struct paxos *paxos)
{
	return !paxos->fingerprint.confirmed && !group_needs_program(&paxos->view.status);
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
