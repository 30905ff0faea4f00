// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Snapshots that the application cannot restore.
 *
 * A fetched snapshot is on trial until it was restored, and the previous one stays in place.  If
 * restore() fails, or ends the process repeatedly, the peers are asked for a different snapshot.
 * If none arrives, a fetched one is tried again, and the host's own one fails the handle.
 */
#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "../clock.h"
#include "../history.h"
#include "../snapshot/attempts.h"
#include "machine.h"

#define ATTEMPTS_FILE "restoring"
#define PEER_US 2000000		/* for each peer to offer another snapshot */

static bool can_ask_peers(const struct paxos *paxos)
{
	return paxos->trial.rejections <= paxos->view.status.peers;
}

static void reject(struct paxos *paxos, uint64_t id)
{
	struct trial *trial = &paxos->trial;
	uint64_t pause_us = attempts_pause_us(trial->rejections++);
	uint64_t peers = paxos->view.status.peers;

	trial->rejected = id;
	trial->retry_us = now_us() + (peers ? pause_us + peers * PEER_US : 0);
	receiver_refuse(&paxos->receiver, id, pause_us);
}

static void note_own(struct paxos *paxos, int error)
{
	struct trial *trial = &paxos->trial;

	if (paxos->store.trial)
		return;
	trial->own_id = paxos->store.current.header.id;
	trial->own_last = paxos->store.durable.last;
	trial->own_error = error;
}

bool trial_begin(struct paxos *paxos)
{
	struct trial *trial = &paxos->trial;
	uint64_t id = paxos->store.current.header.id;
	struct attempts attempts = attempts_read(paxos->store.directory, ATTEMPTS_FILE);
	bool inherited = attempts.id == id && !trial->rejections;
	bool suspect = inherited && attempts.count >= ATTEMPTS_MAX;

	if (inherited)
		paxos->receiver.turn = attempts.turn;
	if (suspect) {
		machine_warn(paxos, "the program ended %u times while restoring %s/%s",
			     attempts.count, paxos->directory, store_name(&paxos->store));
		trial->rejections = attempts.count - ATTEMPTS_MAX;
		note_own(paxos, 0);
		reject(paxos, id);
	} else {
		attempts = (struct attempts){ id, attempts.count + 1, paxos->receiver.turn };
		attempts_write(paxos->store.directory, ATTEMPTS_FILE, attempts);
	}
	return !suspect;
}

static void succeed(struct paxos *paxos)
{
	struct trial *trial = &paxos->trial;
	struct store *store = &paxos->store;

	if (trial->rejections)
		paxos->warning[0] = '\0';
	if (store->trial && trial->own_id &&
	    !renameat(store->directory, STORE_SNAPSHOT, store->directory, STORE_REJECTED))
		machine_warn(paxos, "renamed %s/" STORE_SNAPSHOT " to " STORE_REJECTED
			     ", because the application could not restore it", paxos->directory);
	/* If the log has moved on meanwhile, the same peer has the rest in its tail. */
	if (store->trial && paxos->receiver.source)
		receiver_repeat(&paxos->receiver);
	/* If this fails, the next save ends the trial. */
	store_accept(store);
}

void trial_end(struct paxos *paxos, int error)
{
	struct trial *trial = &paxos->trial;
	struct store *store = &paxos->store;

	unlinkat(store->directory, ATTEMPTS_FILE, 0);
	if (paxos->fatal)
		return;
	if (!error) {
		succeed(paxos);
		return;
	}
	/* The state may be half replaced, so it must be neither continued nor saved. */
	paxos->replica.applied = 0;
	trial->dirty = true;
	machine_warn(paxos, "the application could not restore %s/%s: %s", paxos->directory,
		     store_name(store), strerror(-error));
	note_own(paxos, error);
	/* The peer's save() may have failed unnoticed, while its state is intact. */
	if (store->trial && can_ask_peers(paxos))
		receiver_complain(&paxos->receiver, store->current.header.id);
	reject(paxos, store->current.header.id);
}

/* True if there is a fetched snapshot, and the claim needs nothing after slot @last. */
static bool can_withdraw(const struct paxos *paxos, uint64_t last)
{
	const struct ipc_claim *claim = claim_find(&paxos->view.status, MACHINE_NAME);

	return paxos->store.trial && !paxos->receiver.target && claim && claim->slot <= last &&
	       !session_requesting(paxos->session, LINK_CLAIM);
}

static void withdraw_if_useless(struct paxos *paxos)
{
	const struct trial *trial = &paxos->trial;
	struct receiver *receiver = &paxos->receiver;

	if (trial->own_id && trial->own_last + 1 >= paxos->view.status.first &&
	    can_withdraw(paxos, trial->own_last)) {
		/* It was no better, so a corrected program should find the host's own one. */
		store_withdraw(&paxos->store);
	} else if (receiver->full && paxos->store.kept && trial_is_stuck(paxos) &&
		   can_withdraw(paxos, paxos->stored.slot)) {
		/* A peer offers another one, and the directory has space for only two. */
		store_withdraw(&paxos->store);
		receiver_repeat(receiver);
	}
	receiver->full = false;
}

bool trial_needs_peer(struct paxos *paxos)
{
	struct trial *trial = &paxos->trial;
	const struct snap_header *header = &paxos->store.current.header;
	bool own = !paxos->store.trial && header->id == trial->own_id;

	if (trial->rejected && (own || header->id == trial->rejected)) {
		withdraw_if_useless(paxos);
		if (!paxos->store.loaded || paxos->receiver.peer.offered ||
		    (paxos->now_us < trial->retry_us &&
		     (!own || !trial->own_error || can_ask_peers(paxos))))
			return true;
		if (own && trial->own_error)
			machine_fail(paxos, trial->own_error,
				     "the application could not restore %s/" STORE_SNAPSHOT ": %s",
				     paxos->directory, strerror(-trial->own_error));
	}
	trial->rejected = 0;
	receiver_refuse(&paxos->receiver, 0, 0);
	/* Such a snapshot builds on the empty state. */
	if (trial->dirty && (!header->slot || header->blank))
		machine_fail(paxos, -EIO,
			     "a failed restore has left the state unusable: restart the program");
	return false;
}

bool trial_is_stuck(const struct paxos *paxos)
{
	return !can_ask_peers(paxos);
}
