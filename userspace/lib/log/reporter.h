/* SPDX-License-Identifier: LGPL-2.1-only */
/* An application's reports to the members of its group, and what it learns from theirs. */
#ifndef PAXOS_LIB_REPORTER_H
#define PAXOS_LIB_REPORTER_H

#include <string.h>

#include "session.h"

/* These phrases are recognized in the reports of other processes. */
#define REPORTER_APPLYING "applying slot "	/* and its number */
#define REPORTER_CANNOT_SAVE "cannot save a snapshot"
#define REPORTER_FAILED "failed"		/* begins every last report except the next */
#define REPORTER_CLOSED "the program has stopped"

static inline bool reporter_says(const char *error, const char *phrase)
{
	return !strncmp(error, phrase, strlen(phrase));
}

struct reporter {
	struct session *session;	/* NULL: nothing is reported */
	struct ipc_report sent;
	uint64_t due_us;

	/* After an unclean exit, the slots from this one on are reported singly.  0: none are. */
	uint64_t suspect;
	uint64_t watch_us;		/* until then; 0: the slot was not reached yet */
	char inherited[PAXOS_REASON_MAX + 1];	/* the previous process's error about that slot */
	uint32_t unapplied;		/* from the same report */
};

/* Finds out from @status how the previous process with the claim @name ended. */
void reporter_open(struct reporter *reporter, struct session *session,
		   const struct ipc_status *status, const char *name);
/* Sends @report if it is due, or if more than its applied slot has changed. */
void reporter_update(struct reporter *reporter, struct ipc_report *report, uint64_t now);
/*
 * Call it before each slot, so that the report names a slot that crashes the program.  A program
 * that can skip a single @value calls it for each of those too, counting from 1; otherwise it is 0.
 */
void reporter_applying(struct reporter *reporter, uint64_t slot, uint32_t value);
/* Call it between values, so that a program with much to apply keeps reporting. */
void reporter_advance(struct reporter *reporter, uint64_t applied);
/* Sends the last report. */
void reporter_close(struct reporter *reporter, uint64_t applied, const char *why);

/* The slot that a program was applying when it reported @error, or 0. */
uint64_t reporter_slot(const char *error);
/* The last report of the program @name on @peer, or NULL. */
const struct ipc_claim *reporter_find(const struct ipc_peer *peer, const char *name);
/* The same, but only if the peer is up, and its program is running and has not failed. */
const struct ipc_claim *reporter_running(const struct ipc_peer *peer, const char *name);

/*
 * For a full journal: describes a failure to save in @text, and returns true if there is one.  It
 * is @own, this program's last error, or the error of the claim @name on another node.
 */
bool reporter_blame(const struct ipc_status *status, const char *name, const char *own, char *text,
		    size_t size);

#endif
