// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Keeps a program away from another application's group, such as one whose name was mistyped.
 *
 * A snapshot lacks the values of other programs, so a trim would destroy them.  Once any host has
 * the claim, even the nodes without a program trim.  The log is therefore examined before the first
 * claim or proposal.  ../README.md has the rules.
 */
#include <stdio.h>
#include <string.h>

#include "../clock.h"
#include "../filler.h"
#include "../history.h"
#include "state.h"

#define SAMPLE_VALUES 256
#define STRAY_MAX 100		/* values of other programs among those, in the program's own log */
#define STEP_SLOTS 1024
#define BARRIER_MS 2000

static unsigned int list_applications(const struct ipc_claim *list, unsigned int claims,
				      unsigned int unclaimed)
{
	unsigned int set = 0;

	/* After the claims, an entry without a report stands for the claim of a silent peer. */
	for (unsigned int i = 0; i < claims + unclaimed; i++)
		if ((i < claims || !list[i].reported) && paxos_is_application(list[i].name))
			set |= 1u << paxos_application_index(list[i].name);
	return set;
}

/* The applications that have a claim on any host, as bits by their index. */
static unsigned int find_applications(const struct ipc_status *status)
{
	unsigned int set = list_applications(status->claim, status->claims, status->unclaimed);

	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		set |= list_applications(at->claim, at->claims, at->unclaimed);
	return set;
}

/* The barrier's answer is no longer needed, and must not hold up the program's own barriers. */
static void drop_barrier(struct session *session)
{
	if (session->owner.asking)
		session->command[LINK_BARRIER].ticket = 0;
	session->owner.asking = false;
}

static void accept_log(struct session *session)
{
	drop_barrier(session);
	session->owner.accepted = true;
}

void owner_note_claims(struct session *session, const struct ipc_status *status)
{
	if (find_applications(status) & 1u << paxos_application_index(session->options.name))
		accept_log(session);
}

void owner_forget(struct session *session)
{
	drop_barrier(session);
	session->owner = (struct owner){};
}

void owner_answered(struct session *session, int error, uint64_t slot)
{
	struct owner *owner = &session->owner;

	owner->asking = false;
	owner->has_end = !error;
	owner->end = slot;
	owner->retry_us = session->tick_us;
}

/* No later slot can change the verdict. */
static bool is_sample_complete(const struct owner *owner)
{
	return owner->own + owner->foreign >= SAMPLE_VALUES || owner->foreign > STRAY_MAX;
}

static int add_to_sample(void *context, uint64_t slot, const void *value, size_t size)
{
	struct reader reader = { .at = value, .left = size };
	struct session *session = context;
	struct owner *owner = &session->owner;
	struct entry_head head;

	owner->last = slot;
	if (!value || is_filler(value, size))
		return 0;
	if (entry_read_head(&reader, session->options.format, &head))
		owner->own++;
	else
		owner->foreign++;
	return is_sample_complete(owner);
}

/* Reads the next slots through @end, and returns false if none could be read. */
static bool extend_sample(struct session *session, uint64_t end)
{
	uint64_t last = session->owner.last;

	session_read(session, last + 1, end - last < STEP_SLOTS ? end - last : STEP_SLOTS,
		     add_to_sample, session);
	return session->owner.last > last;
}

static bool is_sample_foreign(const struct owner *owner)
{
	return owner->foreign > (owner->own ? STRAY_MAX : 0);
}

/* A host that this node has not heard, or that a salvage has left out, may have the state. */
static bool may_have_state_elsewhere(const struct ipc_status *status)
{
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->member && !at->reports)
			return true;
	return status->lineage.ancestors;
}

static enum owner_verdict wait_for(struct session *session, const char *what)
{
	snprintf(session->owner.text, sizeof(session->owner.text), "waiting for %s", what);
	return OWNER_WAITING;
}

static enum owner_verdict refuse(struct session *session, const struct ipc_status *status,
				 const char *evidence)
{
	if (reports_pending(status))
		return wait_for(session, "the claims of the other hosts");
	snprintf(session->owner.text, sizeof(session->owner.text),
		 "group %s belongs to another application, because %s: check the name, or create a new group",
		 session->group, evidence);
	return OWNER_FOREIGN;
}

static enum owner_verdict refuse_values(struct session *session, const struct ipc_status *status)
{
	enum owner_verdict verdict = refuse(session, status, "its log has other values");
	char *text = session->owner.text;
	size_t length = strlen(text);

	if (verdict == OWNER_FOREIGN)
		snprintf(text + length, sizeof(session->owner.text) - length,
			 ". Only if those values may be discarded, run: paxosctl claim set %s %s 0",
			 session->group, session->options.name);
	return verdict;
}

static enum owner_verdict examine_log(struct session *session, const struct ipc_status *status)
{
	struct owner *owner = &session->owner;
	uint64_t end = owner->has_end ? owner->end : status->delivered;
	bool unread;

	/* Only a barrier shows that this node does not lag, or has not just joined. */
	if (!owner->has_end && !owner->asking && now_us() >= owner->retry_us)
		owner->asking = !session_request(session, LINK_BARRIER, 0, BARRIER_MS);
	if (owner->last + 1 < status->first) {
		owner->last = status->first - 1;
		owner->trimmed = true;
	}
	unread = owner->last < end && !is_sample_complete(owner);
	if (unread && extend_sample(session, end))
		return OWNER_READING;
	/* Such a node cannot read further without this program's snapshot. */
	if (status->snapshot && owner->own && !is_sample_foreign(owner))
		return OWNER_OURS;
	if (unread || !owner->has_end)
		return wait_for(session, "the end of the log, to check whose values it has");
	if (is_sample_foreign(owner))
		return refuse_values(session, status);
	if (owner->own || !owner->trimmed)
		return OWNER_OURS;
	if (may_have_state_elsewhere(status))
		return wait_for(session, "a host with this program's claim: check the group's name");
	return refuse(session, status, "its log is trimmed, and no host has this program's claim");
}

enum owner_verdict session_check_owner(struct session *session, const struct ipc_status *status,
				       const char **why)
{
	enum owner_verdict verdict;

	*why = session->owner.text;
	owner_note_claims(session, status);
	if (session->owner.accepted)
		return OWNER_OURS;
	if (find_applications(status))
		return refuse(session, status, "a host has that application's claim");
	verdict = examine_log(session, status);
	if (verdict == OWNER_OURS)
		accept_log(session);
	else if (verdict == OWNER_READING)
		strcpy(session->owner.text, "checking whose values the log has");
	return verdict;
}
