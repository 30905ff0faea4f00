/* SPDX-License-Identifier: LGPL-2.1-only */
/* The receiving side of a snapshot transfer. */
#ifndef PAXOS_LIB_RECEIVER_H
#define PAXOS_LIB_RECEIVER_H

#include "../log/session.h"
#include "message.h"
#include "store.h"

#define RECEIVER_WINDOW 8

struct receiver_read {
	uint64_t offset, end;	/* equal: unused */
	uint64_t serial;	/* of the last request */
	uint64_t sent_us;
};

/* The search for a peer, and the contact with it. */
struct receiver_peer {
	uint16_t node;		/* 0: none is selected */
	bool offered;
	uint64_t serial;	/* of the first request to it */
	uint64_t heard_us;	/* or when it was selected */
	uint64_t asked_us;
	uint64_t timeout_us;	/* for retransmission */
	uint64_t available;	/* bytes */
	uint64_t sufficient;	/* slot */
};

/* The owner's conditions.  Each is optional. */
struct receiver_terms {
	uint64_t floor;		/* the snapshot itself must reach this slot, without its tail */
	bool trial;		/* a new snapshot is committed with store_commit_trial() */
	bool (*trusted)(uint16_t node);
	/*
	 * Judges a snapshot of which @arrived bytes are here, repeatedly.  Returns SNAP_MORE, or 0
	 * to accept it, or an error and *@why.  -EBADMSG makes the peer replace its snapshot.
	 */
	int (*inspect)(const struct snap *snap, uint64_t arrived, const char **why);
};

struct receiver {
	struct session *session;
	struct store *store;
	const struct ipc_status *status;	/* the owner keeps it current */
	struct receiver_terms terms;

	bool active;
	uint64_t serial;
	unsigned int turn;	/* selects the next peer */
	unsigned int failures;
	uint64_t retry_us;	/* no new peer before this time */
	uint64_t refused;	/* the id of a snapshot that the owner cannot use; 0: none */
	uint16_t source;	/* of the last complete transfer */
	struct receiver_peer peer;
	struct snap incoming;
	struct snap *target;	/* @incoming, or the current snapshot if only its tail grows */
	uint64_t next;		/* offset to request */
	struct receiver_read read[RECEIVER_WINDOW];
	bool advanced;		/* data has arrived; the owner clears this */
	bool full;		/* an attempt has lacked space; the owner clears this */
	char problem[256];	/* why the last attempt failed; empty: none did */
};

void receiver_open(struct receiver *receiver, struct session *session, struct store *store,
		   const struct ipc_status *status);
/* Drives the transfer.  True once the store durably holds a state through @slot or later. */
bool receiver_step(struct receiver *receiver, uint64_t slot);
/* Takes a reply, and ignores other messages. */
void receiver_take(struct receiver *receiver, uint16_t node, const struct transfer_message *reply);
/* Declines snapshot @id from now on, or none if it is 0, and waits @pause_us before it asks. */
void receiver_refuse(struct receiver *receiver, uint64_t id, uint64_t pause_us);
/* Makes the peer of the last attempt the next one to ask. */
void receiver_repeat(struct receiver *receiver);
/* Asks the source of the last transfer to replace its snapshot @id. */
void receiver_complain(struct receiver *receiver, uint64_t id);
/* Abandons the transfer, if there is one. */
void receiver_stop(struct receiver *receiver);
/* The bytes that have arrived without a gap. */
uint64_t receiver_bytes(const struct receiver *receiver);
/* Percent of the bytes that are known so far. */
unsigned int receiver_percent(const struct receiver *receiver);

#endif
