// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Reading the log.  Entries are pulled from the slot after the last one, when a notification or a
 * result announces them, and periodically because notifications may be lost.  An own proposal that
 * was chosen in the next slot is delivered from memory, which saves the request.
 */
#include <errno.h>
#include <stdlib.h>

#include <paxos/lost.h>

#include "../clock.h"
#include "state.h"

#define PULL_SLOTS 128		/* before the caller's other work has a turn */
#define PULL_US 250000		/* the same for slots that are slow to apply */
#define SOLO_SLOTS 8		/* own ones in a row, after which notifications are turned off */
#define SOLO_US 5000		/* without a slot, after which they are turned on again */

struct scan {
	struct session *session;
	uint64_t next;
	int (*visit)(void *context, uint64_t slot, const void *value, size_t size);
	void *context;
	void (*missing)(void *context, uint64_t slot);
	uint64_t until_us;	/* stop after the entry that passes this time; 0: no limit */
};

/* Each start of a group has its own generation. */
static int take_head(void *context, const struct ipc_log *log)
{
	struct follow *follow = &((struct scan *)context)->session->follow;

	if (!follow->generation)
		follow->generation = log->generation;
	return log->generation == follow->generation ? 0 : -EIDRM;
}

static int take_entry(void *context, const struct ipc_entry *entry)
{
	struct scan *scan = context;
	int error;

	if (entry->slot != scan->next)
		return entry->slot > scan->next ? -EAGAIN : 0;
	scan->next++;
	if (scan->missing && paxos_slot_is_lost(entry->type, entry->origin, entry->ballot))
		scan->missing(scan->session->options.context, entry->slot);
	error = scan->visit(scan->context, entry->slot,
			    entry->type == PAXOS_ENTRY_VALUE ? entry->value : NULL,
			    entry->type == PAXOS_ENTRY_VALUE ? entry->length : 0);
	return error ?: scan->until_us && now_us() >= scan->until_us ? -ECANCELED : 0;
}

static int run_scan(struct scan *scan, uint64_t count)
{
	const struct ipc_reader reader = { scan, take_head, take_entry };

	return link_learn(scan->session->link, scan->next, count, &reader);
}

int session_read(struct session *session, uint64_t from, uint64_t count,
		 int (*visit)(void *context, uint64_t slot, const void *value, size_t size),
		 void *context)
{
	struct scan scan = { session, from, visit, context, NULL, 0 };
	int error = count ? run_scan(&scan, count) : 0;

	return error ?: scan.next == from + count ? 0 : -EAGAIN;
}

static int note_generation(void *context, const struct ipc_log *log)
{
	*(uint64_t *)context = log->generation;
	return 0;
}

static int ignore_entry(void *context, const struct ipc_entry *entry)
{
	(void)context;
	(void)entry;
	return 0;
}

/* A dump from beyond the end of the log consists of its head. */
int session_check(struct session *session)
{
	uint64_t before = session->follow.generation, generation = 0;
	const struct ipc_reader reader = { &generation, note_generation, ignore_entry };
	int error = link_learn(session->link, UINT64_MAX, 1, &reader);

	if (error || !generation)
		return error ?: -EAGAIN;
	session->follow.generation = generation;
	if (!before || before == generation)
		return 0;
	session_restarted(session);
	return -EIDRM;
}

/* The event may pause the session, or restart it at another slot. */
static int deliver(void *context, uint64_t slot, const void *value, size_t size)
{
	struct session *session = context;
	struct follow *follow = &session->follow;
	uint64_t generation = follow->generation;

	follow->last = slot;
	follow->advanced = true;
	session->options.events->entry(session->options.context, slot, value, size);
	return follow->active && follow->last == slot && follow->generation == generation ?
	       0 : -ECANCELED;
}

static void pull(struct session *session)
{
	struct follow *follow = &session->follow;
	uint64_t from = follow->last + 1;
	struct scan scan = {
		session, from, deliver, session, session->options.events->missing,
		now_us() + PULL_US,
	};
	int error = run_scan(&scan, PULL_SLOTS);

	follow->unsure = true;
	if (scan.next != from)
		session->solo.slots = 0;
	if (!error && scan.next - from < PULL_SLOTS) {
		follow->unsure = false;
		follow->end = follow->last;
		retry_release(session);
	} else if (scan.next != from) {
		session_wake(session);
	} else if ((error == -EIDRM || error == -ESTALE) && !session_check(session) &&
		   error == -ESTALE) {
		session->options.events->trimmed(session->options.context);
	}
}

void follow_deliver(struct session *session)
{
	struct follow *follow = &session->follow;
	size_t size;
	void *value;

	/* The owner may decline the first slot, and its proposal has to stay pending then. */
	while (follow->active && follow->last) {
		value = retry_take(session, follow->last + 1, &size);
		if (!value)
			break;
		deliver(session, follow->last + 1, value, size);
		free(value);
		session->solo.slots += session->solo.slots < SOLO_SLOTS;
	}
	if (session->options.lazy && !retry_needs_log(session))
		return;
	if (follow->active && (follow->unsure || follow->last < follow->end))
		pull(session);
}

/* Meanwhile the slot of an own result or of a barrier reveals the entries of others. */
void follow_solo(struct session *session, uint64_t now)
{
	struct solo *solo = &session->solo;

	if (session->options.lazy ||
	    (solo->check_us ? now < solo->check_us : solo->slots < SOLO_SLOTS))
		return;
	if (!solo->check_us) {
		link_subscribe(session->link, false);
	} else if (solo->slots < SOLO_SLOTS || solo->checked == session->follow.last) {
		session->follow.unsure = true;
		session_wake(session);
		if (!link_subscribe(session->link, true)) {
			*solo = (struct solo){ 0 };
			return;
		}
	}
	solo->checked = session->follow.last;
	solo->check_us = now + SOLO_US;
}

void session_follow(struct session *session, uint64_t last)
{
	session->follow.last = last;
	session->follow.active = true;
	session->follow.unsure = true;
	session_wake(session);
}

void session_skip(struct session *session, uint64_t last)
{
	session->follow.last = last;
}

void session_pause(struct session *session)
{
	session->follow.active = false;
}
