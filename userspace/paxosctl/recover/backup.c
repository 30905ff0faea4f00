// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl backup GROUP FILE: a dormant copy of a running node's journal, in a ring that is just
 * large enough.  Nothing holds back trimming, so the copy is repeated if the node overtakes it.
 */
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../application/application.h"
#include "../cli/file.h"
#include "../cli/step.h"
#include "../health/queued.h"
#include "../disk/backing.h"
#include "copy.h"
#include "../disk/dormant.h"
#include "../disk/layout.h"
#include "procedures.h"

#define WAIT_MS 60000	/* without --timeout; an attempt that has begun is completed */
#define RETRY_MS 50

struct backup {
	struct queued queued;
	struct ipc_status status;
	const char *path;
	bool force;		/* a failed barrier is accepted */
	uint64_t goal;		/* the slot that the copy must reach */
	bool complete;		/* a barrier gave that slot */
	uint64_t first;		/* the node's first slot before that barrier */
	struct target target;
	struct inspection from;
	struct copy copy;
};

static int write_failed(const struct backup *backup, int error)
{
	if (error == -EEXIST)
		return fail(EXIT_REFUSED, "%s exists, and a backup never replaces a file",
			    backup->path);
	return error ? fail(error == -ENOENT ? EXIT_MISSING : EXIT_REFUSED, "cannot write %s: %s",
			    backup->path, strerror(-error)) : EXIT_DONE;
}

static int read_status(struct backup *backup)
{
	int error = ipc_status(backup->queued.ipc, backup->queued.group, &backup->status);

	return error ? ipc_fail(backup->queued.ipc, error) : EXIT_DONE;
}

/* Such a node's log may have the only copy of some values, even in its undecided slots. */
static bool has_diverged(const struct ipc_status *status)
{
	return status->reason_code == PAXOS_REASON_HISTORY_DIFFERS;
}

static int check_kind(const struct ipc_status *status)
{
	if (status->locks)
		return fail(EXIT_REFUSED, "group %s holds only locks, which need no backup",
			    status->group);
	for (struct application app = { 0 }; application_next(status, &app);)
		if (!app.in_log && !has_diverged(status))
			return fail(EXIT_REFUSED, "the log of group %s lacks the state of %s: use %s",
				    status->group, app.name, strcmp(app.name, "redis") ?
				    "paxosctl backup GROUP DIRECTORY FILE" : "paxos-redis backup");
	return EXIT_DONE;
}

/* A barrier succeeds on such a node, but with a slot that the node cannot reach. */
static bool is_stranded(const struct ipc_status *status)
{
	return status->snapshot && status->reason_code != PAXOS_REASON_SNAPSHOT_FOR_REPAIR &&
	       status->kernel != PAXOS_KERNEL_MACHINE;
}

static int find_goal(struct backup *backup)
{
	struct ipc_result result;
	struct queued barrier;
	const char *outer;
	int error;

	backup->first = backup->status.first;
	if (is_stranded(&backup->status)) {
		backup->complete = false;
		backup->goal = backup->status.durable;
		return backup->force ? EXIT_DONE :
		       fail(EXIT_UNHEALTHY, "this node needs a snapshot, and other hosts have newer values, so only --force takes a backup here");
	}
	step_wait("barrier", "finding the newest acknowledged slot");
	queued_start(&barrier, backup->queued.ipc, backup->queued.group, PAXOS_TIMEOUT_DEFAULT_MS);
	error = ipc_barrier(barrier.ipc, barrier.group, barrier.timeout_ms);
	error = queued_await(&barrier, error, &result);
	backup->complete = !error && !result.error;
	backup->goal = backup->complete ? result.slot : backup->status.durable;
	if (backup->complete || (!error && backup->force))
		return EXIT_DONE;
	outer = output_context("other hosts may have newer values, so only --force takes a backup here: ");
	error = queued_judge(&barrier, error, &result);
	output_context(outer);
	return error;
}

/*
 * A kernel state machine's checkpoint follows the trim point, and a node that lags skips to that
 * point before it has the checkpoint.  Only a later barrier is certain to include all its parts.
 */
static bool needs_barrier(const struct backup *backup, uint64_t first)
{
	return backup->status.kernel == PAXOS_KERNEL_MACHINE && first > backup->first;
}

static bool is_sufficient(const struct backup *backup, const struct inspection *seen)
{
	return seen->outcome == OUTCOME_OK && seen->delivered >= backup->goal &&
	       !needs_barrier(backup, seen->trim + 1) &&
	       !memcmp(seen->super->cluster, backup->status.cluster, sizeof(seen->super->cluster));
}

/* Has an earlier run written all that this one would? */
static bool is_up_to_date(struct backup *backup)
{
	struct inspection *seen = &backup->copy.seen;
	struct device_label label;
	bool current = backing_is_file(backup->path) && device_label(backup->path, &label) &&
		       !image_open(backup->path, &seen->image);

	if (!current)
		return false;
	current = !inspect_replay(seen, NULL) && seen->backup_of && !seen->damages &&
		  is_sufficient(backup, seen) &&
		  !memcmp(seen->lineage.id, backup->status.lineage.id, sizeof(seen->lineage.id));
	image_close(&seen->image);
	free(seen->live);
	return current;
}

static int read_super(struct backup *backup)
{
	struct inspection *from = &backup->from;
	struct image image = from->image;
	int code;

	*from = (struct inspection) { .image = image };
	code = inspect_super(from);
	if (code || (from->good && le16_to_cpu(from->super->node) == backup->status.node &&
		     !memcmp(from->super->cluster, backup->status.cluster, 16)))
		return code;
	return fail(EXIT_UNHEALTHY, "%s does not hold the running node's journal: see paxosctl status",
		    image.path);
}

/* Formatting takes time, so the start of the journal is read again after it. */
static int attempt(struct backup *backup, bool *done)
{
	struct copy *copy = &backup->copy;
	int error, code = read_super(backup);

	if (code)
		return code;
	copy->from = &backup->from;
	copy->through = has_diverged(&backup->status) ? 0 : backup->goal;
	copy->ring_size = layout_ring_size(backup->status.disk_used + PAXOS_DEVICE_MIN);
	copy->to = (struct image) {
		.path = backup->path, .fd = backup->target.fd,
		.size = PAXOS_RING_OFFSET + copy->ring_size + PAXOS_RING_TAIL,
	};
	error = ftruncate(copy->to.fd, copy->to.size) ? -errno :
		copy_prepare(copy->to.fd, backup->from.super, copy->ring_size);
	code = write_failed(backup, error) ?: read_super(backup);
	if (code)
		return code;
	error = copy_journal(copy);
	if (error == -EBADMSG)
		return fail(EXIT_UNHEALTHY, "%s has corrupt values: take the backup on another host",
			    backup->from.image.path);
	*done = !error && is_sufficient(backup, &copy->seen);
	return error && error != -EFBIG ?
	       fail(EXIT_REFUSED, "cannot copy %s to %s: %s", backup->from.image.path, backup->path,
		    strerror(-error)) : EXIT_DONE;
}

static int write_backup(struct backup *backup)
{
	const struct ipc_status *status = &backup->status;
	struct copy *copy = &backup->copy;
	struct dormant_note note = { 0 };
	bool done = false;
	int code = write_failed(backup, target_open(&backup->target, backup->path));

	if (code)
		return code;
	step("copy", "copying the log through slot %" PRIu64, backup->goal);
	code = image_open(backup->status.device, &backup->from.image);
	while (!code && !done) {
		code = read_status(backup);
		if (!code && (needs_barrier(backup, status->first) ||
			      (is_stranded(status) && status->durable < backup->goal)))
			code = find_goal(backup);
		if (!code && backup->status.durable >= backup->goal)
			code = attempt(backup, &done);
		if (!code && !done && queued_is_over(&backup->queued))
			code = fail(EXIT_UNKNOWN,
				    "timed out: the journal lacks slot %" PRIu64 ", is damaged, or is trimmed faster than it can be copied; %suse another host",
				    backup->goal,
				    backup->status.kernel ? "" : "set a claim, or ");
		if (!done)
			usleep(RETRY_MS * 1000);
	}
	if (code)
		return code;
	step("commit", "writing %s", backup->path);
	note.ring_size = backup->from.super->ring_size;
	dormant_set(&copy->super, DORMANT_BACKUP, &note);
	return write_failed(backup,
			    super_replace(copy->to.fd, NULL, 0, &copy->super, copy->to.size) ?:
			    target_commit(&backup->target));
}

static int report(const struct backup *backup)
{
	const struct inspection *seen = &backup->copy.seen;

	if (seen->trim && backup->status.kernel != PAXOS_KERNEL_MACHINE)
		warning("the log is trimmed through slot %" PRIu64 ": also keep an application snapshot of a slot from %"
			PRIu64 " to %" PRIu64, seen->trim, seen->trim, seen->delivered);
	if (settings.brief && !settings.json)
		printf("%" PRIu64 "\n", seen->delivered);
	return step_finish(json_pack("{s:o,s:I,s:I,s:b,s:I}", "file", json_text(backup->path),
				     "slot", (json_int_t)seen->delivered,
				     "bytes", (json_int_t)seen->image.size,
				     "complete", backup->complete,
				     "trimmed", (json_int_t)seen->trim),
			   "%s: %" PRIu64 " bytes, through slot %" PRIu64 "%s", backup->path,
			   seen->image.size, seen->delivered,
			   backup->complete ? "" : "; any later values are not in it");
}

int backup_journal(const char *group, const char *file, bool force)
{
	int code = EXIT_DONE;
	struct ipc *ipc = ipc_get(&code);
	struct backup *backup;

	if (!ipc)
		return code;
	step_reset();
	backup = must(calloc(1, sizeof(*backup)));
	backup->path = file;
	backup->force = force;
	backup->target = (struct target) { .directory = -1, .fd = -1 };
	backup->from.image.fd = -1;
	queued_start(&backup->queued, ipc, group, WAIT_MS);
	code = read_status(backup) ?: check_kind(&backup->status) ?: find_goal(backup);
	if (!code && !is_up_to_date(backup))
		code = write_backup(backup);
	code = code ?: report(backup);
	image_close(&backup->from.image);
	target_close(&backup->target);
	free(backup);
	return code;
}
