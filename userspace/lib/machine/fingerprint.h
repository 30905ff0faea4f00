/* SPDX-License-Identifier: LGPL-2.1-only */
/* Comparing the state with a log that has its identity, but may have another history. */
#ifndef PAXOS_LIB_FINGERPRINT_H
#define PAXOS_LIB_FINGERPRINT_H

#include <stddef.h>
#include <stdint.h>

#define FINGERPRINT_WAITING "waiting for the log to reach the state's last slot"

struct paxos;

struct fingerprint {
	/* Slot @slot of the log @log had a value with @hash. */
	uint8_t log[16];
	uint64_t slot, hash;
	uint64_t through;	/* the later slots through this one had no value; 0: unknown */

	int fd;			/* of the file; -1: not open */
	uint64_t written;	/* @through in the file */
	uint64_t synced;	/* the same when that was last synced */
	int error;		/* of the last update, which a warning reports */

	/* Since the group's last start: */
	bool confirmed;		/* the state belongs to the log */
	uint64_t compared;	/* the log through this slot does not contradict it */
	bool asking;		/* for a barrier */
	uint64_t asked;		/* the state's slot when that began; 0: none is valid */
	uint64_t end;		/* its result */
	uint64_t retry_us;
};

void fingerprint_open(struct paxos *paxos);
/* Updates the file, if the directory or the storage has become newer than it. */
void fingerprint_store(struct paxos *paxos);
/* Makes the file durable for a snapshot of @slot. */
int fingerprint_secure(struct paxos *paxos, uint64_t slot);
/* @slot is about to be applied. */
void fingerprint_note(struct paxos *paxos, uint64_t slot, const void *value, size_t size);
void fingerprint_restart(struct fingerprint *fingerprint);
/* Continues the comparison.  Returns 0 unless the handle has failed or the log is unreadable. */
int fingerprint_check(struct paxos *paxos);
void fingerprint_answered(struct paxos *paxos, int error, uint64_t slot);
/* True if the state must be neither restored nor used yet. */
bool fingerprint_waits(const struct paxos *paxos);
/* True if a peer may get the state. */
bool fingerprint_allows_sending(const struct paxos *paxos);
/* False if fingerprint_check() has to run before @slot is applied. */
bool fingerprint_allows(const struct fingerprint *fingerprint, uint64_t slot);
/* The slot to skip to, from @needed to @saved, so that the node fetches the entry to compare. */
uint64_t fingerprint_skip_point(const struct fingerprint *fingerprint, uint64_t needed,
				uint64_t saved);

#endif
