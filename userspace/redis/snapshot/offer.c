// SPDX-License-Identifier: GPL-2.0
/*
 * Supplies libpaxos's sender with Redis's snapshot file and with a tail of the later entries.
 *
 * The file is kept open, so later saves do not disturb a transfer.  The tail has no name, so it
 * disappears with the process.  Both exist only while peers ask for them.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../lib/log/reporter.h"
#include "../../lib/snapshot/sender.h"
#include "../log/run.h"
#include "../log/series.h"
#include "../server/call.h"
#include "../server/timer.h"
#include "away.h"
#include "demand.h"
#include "guard.h"
#include "offer.h"
#include "rdb.h"
#include "saving.h"
#include "snapshot.h"

#define STEP_MS 10
#define SPILL_SLOTS 256		/* in one step: more than an event-loop iteration applies */
#define SAVE_AGAIN_US 1000000
#define TAIL_FACTOR 4

static unsigned char buffer[SNAP_BUFFER_BYTES];

static struct {
	struct sender sender;
	struct snap snap;
	bool sealed;		/* the header has the checksum */
	bool scheduled;
	bool save_failed;
	uint64_t floor;		/* the slot that the waiting peers need in the file */
	uint64_t wanted_us;	/* they wait until then */
	uint64_t save_us;	/* no new save before this time */
	uint64_t first;		/* slot in this node's log */
	ino_t damaged;		/* a file that must be saved again */
} offer = { .snap = { .fd = -1, .tail = -1, .bare = true, .buffer = buffer } };

static bool may_offer(void)
{
	return guard_verified() && !away() && !series_forcing() && source_of_data()->has_id;
}

void offer_withdraw(void)
{
	snap_close(&offer.snap);
	offer.sealed = false;
	offer.sender.busy_us = 0;
	demand_reset();
}

bool offer_serving(void)
{
	return now_us() < offer.sender.busy_us;
}

const char *offer_problem(void)
{
	if (!offer.save_failed || offer.snap.fd >= 0 || now_us() >= offer.wanted_us)
		return NULL;
	return REPORTER_CANNOT_SAVE " for a peer: see the server's log";
}

uint64_t offer_limit(void)
{
	return offer.snap.fd >= 0 ? offer.snap.end.last : UINT64_MAX;
}

static void give_up(int error)
{
	redis.log(call_ctx, "warning", "paxos: cannot send a snapshot: %s", snap_error(error));
	offer_withdraw();
	offer.save_us = now_us() + SAVE_AGAIN_US;
}

/* False if the file is missing or unsuitable. */
static bool open_file(void)
{
	struct snap *snap = &offer.snap;
	struct stat status;
	struct rdb rdb;

	snap->fd = open(snapshot_file(), O_RDONLY | O_CLOEXEC);
	if (snap->fd < 0)
		return false;
	rdb_read_source(snap->fd, &rdb);
	if (fstat(snap->fd, &status) || status.st_ino == offer.damaged || !rdb.has_source ||
	    !rdb.source.has_id || memcmp(rdb.source.id, source_of_data()->id, SOURCE_ID_BYTES) ||
	    rdb.source.slot < offer.floor || rdb.source.slot + 1 < offer.first ||
	    rdb.source.slot < snapshot_slot() || rdb.source.slot > run.slot) {
		snap_close(snap);
		return false;
	}
	snap->header.slot = rdb.source.slot;
	snap->header.data_size = status.st_size;
	memcpy(snap->header.log, rdb.source.id, SOURCE_ID_BYTES);
	snap_rewind(snap);
	offer.damaged = 0;
	offer.sender.damaged = 0;
	return true;
}

static void prepare(struct redis_ctx *ctx)
{
	char name[] = "temp-paxos-XXXXXX";

	if (open_file()) {
		offer.snap.tail = mkostemp(name, O_CLOEXEC);
		if (offer.snap.tail < 0 || unlink(name))
			give_up(-errno);
	} else if (now_us() >= offer.save_us && !(redis.ctx_flags(ctx) & REDIS_CTX_ACTIVE_CHILD)) {
		offer.save_us = now_us() + SAVE_AGAIN_US;
		offer.save_failed = saving_failed();
		if (offer.save_failed)
			demand_reset();
		redis.log(ctx, "notice", "paxos: saving a snapshot for a peer");
		redis.free_reply(call_plain(call_ctx, "BGSAVE", "E"));
	}
}

static int seal(void)
{
	struct snap *snap = &offer.snap;
	int result = offer.sealed ? 0 : snap_sum(snap, UINT64_MAX);

	if (result || offer.sealed)
		return result;
	snap->header.data_sum = snap->data.value;
	offer.sealed = true;
	return snap_write_header(snap);
}

static int append(void *appender, uint64_t slot, const void *value, size_t size)
{
	return snap_append(appender, value, size);
}

static int spill(void)
{
	struct snap_appender appender = { &offer.snap, offer.snap.end };
	uint64_t count = run.slot - offer.snap.end.last;

	return session_read(log_session(), offer.snap.end.last + 1,
			    count < SPILL_SLOTS ? count : SPILL_SLOTS, append, &appender) ?:
	       snap_append_flush(&appender) ?: count > SPILL_SLOTS ? SNAP_MORE : 0;
}

static bool is_obsolete(const struct log_status *status)
{
	const struct snap *snap = &offer.snap;
	struct stat file;

	if (offer.sealed && snap->header.id == offer.sender.damaged && !fstat(snap->fd, &file)) {
		offer.damaged = file.st_ino;
		return true;
	}
	/* A new snapshot restarts the transfer, which pays only if the tail has outgrown it. */
	if (snap->end.size / TAIL_FACTOR > snap_size(&snap->header) + status->kernel.disk_size &&
	    offer.floor <= snap->header.slot)
		offer.floor = snap->header.slot + 1;
	return snap->header.slot < offer.floor || snap->end.last + 1 < status->first;
}

/* True if more work is ready. */
static bool maintain(struct redis_ctx *ctx, const struct log_status *status)
{
	int summed, spilled;

	offer.first = status->first;
	if (offer.snap.fd >= 0 && is_obsolete(status))
		offer_withdraw();
	if (offer.snap.fd < 0 && now_us() < offer.wanted_us)
		prepare(ctx);
	if (offer.snap.fd < 0)
		return false;
	summed = seal();
	spilled = spill();
	if (summed >= 0 && spilled >= 0)
		return summed || spilled;
	/* A newer file needs a shorter tail. */
	if (spilled == -EXFULL || spilled == -ENOSPC || spilled == -EDQUOT)
		offer.floor = offer.snap.header.slot + 1;
	else
		offer.wanted_us = 0;
	give_up(summed < 0 ? summed : spilled);
	return false;
}

static void step(struct redis_ctx *ctx, void *user)
{
	uint64_t began_us = now_us();
	struct log_status status;

	offer.scheduled = (offer_serving() || now_us() < offer.wanted_us) && !log_check() &&
			  !log_status(&status) && may_offer();
	if (offer.scheduled) {
		timer_start(maintain(ctx, &status) ? 0 : STEP_MS, step, user);
		demand_charge(began_us);
		return;
	}
	offer_withdraw();
	offer.floor = 0;
	offer.save_failed = false;
}

void offer_take(uint16_t node, const struct transfer_message *request)
{
	uint64_t began_us = now_us();
	bool admitted = may_offer() && demand_admits(node, request);
	const struct sender_stock stock = {
		.snap = offer.sealed && admitted ? &offer.snap : NULL,
		.first = offer.first,
		.applied = admitted ? run.slot : 0,
	};

	sender_serve(&offer.sender, log_session(), &stock, node, request);
	if (admitted)
		demand_charge(began_us);
	if (offer.sender.wanted && request->offset <= stock.applied) {
		offer.wanted_us = now_us() + TRANSFER_STALL_US;
		if (request->offset > offer.floor)
			offer.floor = request->offset;
	}
	offer.sender.wanted = false;
	if (offer.scheduled || now_us() >= offer.wanted_us)
		return;
	offer.scheduled = true;
	timer_start(0, step, NULL);
}
