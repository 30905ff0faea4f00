// SPDX-License-Identifier: LGPL-2.1-only
/*
 * A handle without apply(), which only submits.
 *
 * A value that fits into a slot succeeds when the kernel reports it as chosen.  The log is read
 * only to find out whether an earlier attempt was chosen, and whether a long value is complete.
 * Otherwise replica.applied skips ahead, to the slot before the oldest pending proposal.
 */
#include <errno.h>
#include <stdlib.h>

#include "../clock.h"
#include "machine.h"

#define FRESH_US 10000	/* the age of the status at which a proposal needs a newer one */

static bool has_proposed(const struct outbox *outbox)
{
	return outbox->first && outbox->first->number;
}

static void succeed(struct paxos *paxos, uint64_t number)
{
	struct sent *sent = outbox_take(&paxos->outbox, number);

	for (unsigned int i = 0; sent && i < sent->count; i++)
		machine_done(paxos, sent->request[i], 0, NULL);
	sent_free(sent);
}

static void on_chosen(void *context, uint64_t number, uint64_t slot)
{
	struct paxos *paxos = context;
	struct outbox *outbox = &paxos->outbox;
	const struct sent *sent = outbox_find(outbox, number);

	if (outbox->chosen < slot)
		outbox->chosen = slot;
	if (sent && sent->parts == 1) {
		outbox_delivered(outbox, number);
		succeed(paxos, number);
	}
}

/*
 * Values that began before the slots that were read here never finish here.  So this handle drops
 * every value that the replicas drop, but possibly more, and can be sure only of a success.
 */
static void drop_parts(struct paxos *paxos, uint64_t slot)
{
	uint64_t origin, number;

	while (parts_drop(&paxos->replica.parts, &machine_format, slot, &origin, &number)) {
		const struct sent *sent = outbox_find(&paxos->outbox, number);

		if (sent && origin == paxos->outbox.origin)
			outbox_fail(&paxos->outbox, number, sent->data ? -ENOBUFS : -ETIMEDOUT,
				    "too many long values were submitted at once");
	}
}

/* Without the unfinished values, the fate of an own one cannot be determined. */
static void lose_track(struct paxos *paxos, const char *why)
{
	if (!paxos->replica.parts.count)
		return;
	parts_clear(&paxos->replica.parts);
	outbox_abandon(&paxos->outbox, why);
}

/* Keeps one byte of each part.  Returns true if the value is complete. */
static bool count_part(struct paxos *paxos, const struct entry_head *head, struct reader data)
{
	struct part whole = { 0 };
	bool complete;

	if (head->count > machine_format.parts_max || !data.left)
		return false;
	data.left = 1;
	if (parts_take(&paxos->replica.parts, paxos->replica.applied, head, &data, &whole))
		machine_fail(paxos, -ENOMEM, "out of memory");
	complete = whole.data;
	free(whole.data);
	return complete;
}

static void on_entry(void *context, uint64_t slot, const void *value, size_t size)
{
	struct reader reader = { .at = value, .left = size };
	struct paxos *paxos = context;
	struct entry_head head;
	bool complete;

	paxos->replica.applied = slot;
	drop_parts(paxos, slot);
	if (!value || !entry_read_head(&reader, &machine_format, &head))
		return;
	if (head.kind >= ENTRY_IMPORT) {
		lose_track(paxos, "an import may have discarded the value");
		return;
	}
	complete = head.kind == ENTRY_BATCH || count_part(paxos, &head, reader);
	if (head.origin != paxos->outbox.origin)
		return;
	outbox_delivered(&paxos->outbox, head.number);
	if (complete)
		succeed(paxos, head.number);
}

static void on_failed(void *context, uint64_t number, int error, const char *why)
{
	machine_events.failed(context, number, error, why);
}

static void on_interrupted(void *context)
{
	recovery_begin(context);
}

const struct session_events submitter_events = {
	.entry = on_entry,
	.chosen = on_chosen,
	.failed = on_failed,
	.trimmed = on_interrupted,
	.restarted = on_interrupted,
};

static void skip_to(struct paxos *paxos, uint64_t slot)
{
	parts_clear(&paxos->replica.parts);
	paxos->replica.applied = slot;
	session_skip(paxos->session, slot);
}

/* Skips the slots that cannot affect a pending value. */
static void skip_ahead(struct paxos *paxos)
{
	const struct outbox *outbox = &paxos->outbox;
	uint64_t slot = has_proposed(outbox) ? outbox->first->after : outbox->chosen;

	if (paxos->replica.applied < slot)
		skip_to(paxos, slot);
}

/* At the start, after a restart of the group, and when a slot that was needed is trimmed. */
static void resume(struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	struct replica *replica = &paxos->replica;
	bool replaced = memcmp(replica->log, status->lineage.id, sizeof(replica->log));

	if (has_proposed(&paxos->outbox) && !status->lineage.known) {
		paxos->recovery.activity = "waiting for the identity of the log";
		return;
	}
	skip_ahead(paxos);
	if (!has_proposed(&paxos->outbox) || replaced || replica->applied + 1 < status->first) {
		outbox_abandon(&paxos->outbox, replaced ? "the log was replaced" :
							  "the log was trimmed meanwhile");
		paxos->outbox.chosen = status->delivered;
		skip_to(paxos, status->delivered);
	}
	if (recovery_needed(paxos)) {
		paxos->recovery.activity = "the node needs a snapshot";
		return;
	}
	if (!has_proposed(&paxos->outbox) && !recovery_owns_log(paxos))
		return;
	paxos->recovery.running = true;
	session_follow(paxos->session, replica->applied);
}

void submitter_flush(struct paxos *paxos)
{
	const struct view *view = &paxos->view;
	struct outbox *outbox = &paxos->outbox;

	if (view->stale || (outbox->last && !outbox->last->number &&
			    now_us() >= view->read_us + FRESH_US))
		machine_look(paxos);
	if (!paxos->recovery.running || !view->valid) {
		session_rest(paxos->session, false);
		return;
	}
	memcpy(paxos->replica.log, view->status.lineage.id, sizeof(paxos->replica.log));
	if (outbox->chosen < view->status.delivered)
		outbox->chosen = view->status.delivered;
	skip_ahead(paxos);
	session_rest(paxos->session, !paxos->pending);
	outbox_flush(outbox);
}

void submitter_step(struct paxos *paxos)
{
	const struct view *view = &paxos->view;
	char why[MACHINE_TEXT_MAX];
	bool tick;

	paxos->now_us = now_us();
	tick = paxos->now_us >= paxos->tick_us;
	if (tick)
		paxos->tick_us = paxos->now_us + SESSION_TICK_MS * 1000 / 2;
	if (tick || view->stale)
		machine_look(paxos);
	if (!paxos->recovery.running && view->valid && !view->stale)
		resume(paxos);
	if (tick && paxos->pending)
		outbox_refuse_unsent(&paxos->outbox, false, -EHOSTUNREACH,
				     machine_ready(paxos, why, sizeof(why)) ? "timed out" : why);
	submitter_flush(paxos);
}
