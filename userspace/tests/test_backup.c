// SPDX-License-Identifier: GPL-2.0
/* How far paxosctl backup copies a journal, and which copies it accepts, with a fake node. */
#include <assert.h>
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "application/application.h"
#include "captured.h"
#include "cli/file.h"
#include "cli/output.h"
#include "disk/layout.h"
#include "disk/loop.h"
#include "recover/copy.h"
#include "recover/procedures.h"
#include "fake_clock.h"
#include "fake_node.h"
#include "tap.h"

#define BARRIER	20	/* the newest acknowledged slot */
#define ROUNDS	3	/* until the timeout */
#define COPY_MS	10000

static const struct layout layout = {
	.device_size = PAXOS_DEVICE_MIN, .ring_size = PAXOS_RING_MIN,
	.cluster = "cluster-uuid-16", .disk = "disk-uuid-is-16",
	.node = 1, .voters = 1, .voter = { 1 },
};

static const struct example {
	const char *name;
	int code;
	const char *says;
	unsigned int copies;
	uint64_t through;		/* what a copy is asked to reach */
	enum { NO_STATE, STATE_IN_LOG, STATE_IN_FILES } state;
	bool diverged, no_quorum;	/* either one fails the barrier, and adds --force */
	uint64_t lag;			/* of the node's journal behind the barrier */
	uint64_t shortfall;		/* of a copy */
	bool damaged;
} examples[] = {
	{ "a backup reaches the newest acknowledged slot",
	  EXIT_DONE, "copy: copying the log through slot 20\n", 1, .through = BARRIER },
	{ "without a quorum, --force copies what the node has",
	  EXIT_DONE, "through slot 15; any later values are not in it", 1, .through = 15,
	  .no_quorum = true, .lag = 5 },
	{ "nothing is copied while the journal lacks that slot",
	  EXIT_UNKNOWN, "the journal lacks slot 20", 0, .lag = 1 },
	{ "a copy that ends early is repeated, and never kept",
	  EXIT_UNKNOWN, "timed out", ROUNDS, .through = BARRIER, .shortfall = 1 },
	{ "so is a damaged copy",
	  EXIT_UNKNOWN, "timed out", ROUNDS, .through = BARRIER, .damaged = true },
	{ "a state machine whose state is in the log is backed up",
	  EXIT_DONE, "through slot 20\n", 1, .through = BARRIER, .state = STATE_IN_LOG },
	{ "an application with its own files is refused",
	  EXIT_REFUSED, "lacks the state of", 0, .state = STATE_IN_FILES },
	{ "a diverged node's journal is copied in full, even with such an application",
	  EXIT_DONE, "any later values", 1, .through = 0, .state = STATE_IN_FILES,
	  .diverged = true },
};

static const struct example *example;
static int journal;

static struct {
	unsigned int copies;
	uint64_t through;
	bool committed;
} seen;

/* ---- the node ---- */

static void store_replies(void)
{
	fake.status = (struct ipc_status) {
		.node = 1, .first = 1, .durable = BARRIER - example->lag,
		.reason_code = example->diverged ? PAXOS_REASON_HISTORY_DIFFERS : 0,
	};
	memcpy(fake.status.cluster, layout.cluster, sizeof(layout.cluster));
	sprintf(fake.status.device, "/proc/self/fd/%d", journal);
	fake.result = example->diverged || example->no_quorum ?
		      (struct ipc_result) { .error = EHOSTUNREACH } :
		      (struct ipc_result) { .slot = BARRIER };
}

bool application_next(const struct ipc_status *, struct application *app)
{
	if (app->name || example->state == NO_STATE)
		return false;
	app->name = "files";
	app->in_log = example->state == STATE_IN_LOG;
	return true;
}

/* ---- the fake copy ---- */

unsigned int loop_find(const struct stat *, char[LOOP_PATH_MAX])
{
	return 0;
}

int target_open(struct target *target, const char *)
{
	target->fd = memfd_create("backup", MFD_CLOEXEC);
	return 0;
}

int target_commit(struct target *)
{
	seen.committed = true;
	return 0;
}

int copy_prepare(int, const struct paxos_super *, uint64_t)
{
	return 0;
}

int copy_journal(struct copy *copy)
{
	fake_clock.us += COPY_MS * 1000;
	seen.copies++;
	seen.through = copy->through;
	copy->super = *copy->from->super;
	copy->seen.super = &copy->super;
	copy->seen.outcome = example->damaged ? OUTCOME_FORGOTTEN : OUTCOME_OK;
	copy->seen.delivered = BARRIER - example->lag - example->shortfall;
	return 0;
}

int main(void)
{
	settings.timeout_ms = ROUNDS * COPY_MS;
	journal = memfd_create("journal", MFD_CLOEXEC);
	assert(!super_write(journal, &layout));
	for (example = examples; example < examples + ARRAY_SIZE(examples); example++) {
		int code;

		memset(&seen, 0, sizeof(seen));
		store_replies();
		capture();
		code = backup_journal("kv", "/nonexistent/backup",
				      example->diverged || example->no_quorum);
		release();
		tap_ok(code == example->code && strstr(printed, example->says) &&
		       seen.copies == example->copies && seen.through == example->through &&
		       seen.committed == !code, example->name);
	}
	return tap_done();
}
