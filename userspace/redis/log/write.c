// SPDX-License-Identifier: GPL-2.0
/* Queues operations in the library's outbox, and reports their failures to the clients. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "../../lib/log/outbox.h"
#include "../clients/overdue.h"
#include "../clients/transaction.h"
#include "../expiry/clocks.h"
#include "../expiry/expiry.h"
#include "../expiry/tracker.h"
#include "../failover/report.h"
#include "../server/host.h"
#include "../snapshot/away.h"
#include "../snapshot/guard.h"
#include "entry.h"
#include "log.h"
#include "profile.h"
#include "rules.h"
#include "run.h"
#include "write.h"

/* A client's operation that waits until it is known which keys have to expire before it. */
struct early {
	struct early *next;
	struct client *client;
	struct bytes operation;
	uint64_t deadline_us;
};

static struct {
	struct early *first, **end;
} early_writes = { .end = &early_writes.first };

static void fail(void *context, void *client, int error, const char *why)
{
	char text[256];

	if (error == -ETIMEDOUT) {
		client_refuse_unknown(client, why);
		return;
	}
	snprintf(text, sizeof(text), "TRYAGAIN nothing was changed: %s", why);
	client_refuse(client, text);
}

struct outbox write_outbox = {
	.format = &entry_format,
	.timeout_us = LOG_TIMEOUT_MS * 1000,
	.failed = fail,
	.clock_ms = clocks_timestamp,
};

const char *write_open(void)
{
	write_outbox.session = log_session();
	if (outbox_open(&write_outbox))
		return "cannot generate a random number";
	write_outbox.origin = rules_mark_origin(write_outbox.origin);
	return NULL;
}

static void enqueue(struct client *client, struct bytes *operation)
{
	uint32_t word = read_u32(&(struct reader){ .at = operation->at, .left = operation->size });
	int error;

	expiry_before_write(operation);
	if (rules_finalized()) {
		word |= rules_flags() | profile_attach(operation);
		/* An older module must recognize a switch, or it would miss all later writes. */
		if ((word & OPERATION_KIND) == OPERATION_SWITCH)
			word &= ~OPERATION_RULES_6;
		write_u32(operation->at, word);
	}
	error = outbox_add(&write_outbox, ENTRY_BATCH, operation->at, operation->size, client);
	bytes_free(operation);
	if (error == -ENOMEM)
		must(NULL);
	if (error)
		client_refuse(client, "ERR paxos: the command is too large for the log");
}

/*
 * The first replay may still bring a key that has expired.  Writes that the outbox would refuse
 * do not wait for it.
 */
static bool awaits_replay(void)
{
	static bool replayed;

	replayed |= log_following() && run.slot >= log_ready_slot();
	return !replayed && (guard_reason() ? !guard_overdue() : log_following());
}

bool write_awaits_replay(void)
{
	return early_writes.first && !guard_reason() && awaits_replay();
}

void write_add(struct client *client, struct bytes *operation)
{
	struct early *early;

	client_set_writing(client, true);
	overdue_watch(client);
	if (!client || !client->blocked || !(tracker_in_doubt() || awaits_replay())) {
		enqueue(client, operation);
		return;
	}
	early = must(malloc(sizeof(*early)));
	*early = (struct early){ NULL, client, *operation, now_us() + write_outbox.timeout_us };
	*operation = (struct bytes){ 0 };
	*early_writes.end = early;
	early_writes.end = &early->next;
}

/* Queues the first early write, or refuses it if @why is not NULL. */
static void release_early(const char *why)
{
	struct early *early = early_writes.first;

	early_writes.first = early->next;
	if (!early->next)
		early_writes.end = &early_writes.first;
	if (why) {
		fail(NULL, early->client, -EAGAIN, why);
	} else {
		transaction_expire(early->client);
		enqueue(early->client, &early->operation);
	}
	bytes_free(&early->operation);
	free(early);
}

void write_refuse_unsent(const char *why)
{
	while (early_writes.first)
		release_early(why);
	outbox_refuse_unsent(&write_outbox, true, -EAGAIN, why);
}

void write_now(struct client *client, struct bytes *operation)
{
	if (guard_reason())
		write_refuse_unsent(guard_reason());
	client_set_writing(client, true);
	enqueue(client, operation);
	write_outbox.progress_us = now_us();
	outbox_flush(&write_outbox);
}

void write_flush(void)
{
	while (!awaits_replay() && early_writes.first && !tracker_in_doubt())
		release_early(NULL);
	while (early_writes.first && tracker_in_doubt() &&
	       now_us() >= early_writes.first->deadline_us)
		release_early(away_reason() ?: "no quorum since this server started");
	if (!write_outbox.first)
		return;
	if (guard_reason()) {
		if (guard_overdue())
			write_refuse_unsent(guard_reason());
	} else if (log_following()) {
		/* The timeout begins now, even if the operation has been waiting. */
		write_outbox.progress_us = now_us();
		outbox_flush(&write_outbox);
	} else {
		/* The session sends nothing while it is paused. */
		outbox_refuse_unsent(&write_outbox, false, -EAGAIN,
				     away_reason() ?: "this host is not following the log");
	}
}

void write_abandon(void)
{
	outbox_abandon(&write_outbox, "the data was replaced");
}

void write_failed(uint64_t number, int error, const char *why)
{
	outbox_fail(&write_outbox, number, error,
		    error == -ENOSPC ? report_explain_full(why) : why);
}
