// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl backup: the complete state of a program on libpaxos, in one file.
 *
 * The backup is the directory's snapshot and its tail, followed by the node's log through the slot
 * of a barrier.  That needs no help from the program.  Only if those do not fit together is the
 * program asked for a new snapshot.  Nothing here writes to the directory or holds back trimming.
 * An earlier backup can take the directory's place.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../lib/history.h"
#include "../../lib/log/reporter.h"
#include "../../lib/machine/backup.h"
#include "../../lib/snapshot/store.h"
#include "../cli/output.h"
#include "../commands.h"
#include "../recover/procedures.h"
#include "../cli/file.h"
#include "request.h"

#define AGAIN (-1)	/* in place of an exit status: the directory has a new snapshot */
#define UNFINISHED_US 2000000	/* to wait for the rest of long values */
#define UNFINISHED_SLOTS 256	/* in one request */

struct job {
	struct queued queued;	/* without a group if --offline */
	struct ipc_status status;
	uint64_t through;	/* --through; 0: not given */
	bool force;		/* the backup may lack the newest values */
	uint64_t goal;		/* the slot that the backup must reach */
	bool complete;		/* a barrier gave that slot */
	bool asked;		/* the program was asked for a snapshot */
	const char *path;
	int directory;		/* -1: @path is an earlier backup */
	ino_t inode;		/* of the snapshot that is being read; 0: there is none */
	struct target target;
	struct backup_writer writer;
	int entry_error;
	unsigned char buffer[SNAP_BUFFER_BYTES];
};

static int file_fail(const char *verb, const char *path, int error)
{
	if (error == -EEXIST)
		return fail(EXIT_REFUSED, "%s exists, and a backup never replaces a file", path);
	return fail(error == -ENOENT ? EXIT_MISSING : EXIT_REFUSED, "cannot %s %s: %s", verb, path,
		    strerror(-error));
}

static int read_status(struct job *job)
{
	int error = ipc_status(job->queued.ipc, job->queued.group, &job->status);

	return error ? ipc_fail(job->queued.ipc, error) : EXIT_DONE;
}

static int find_goal(struct job *job)
{
	struct queued barrier;
	struct ipc_result result;
	int error;

	job->goal = job->through;
	if (job->through && job->through <= job->status.delivered)
		return EXIT_DONE;
	queued_start(&barrier, job->queued.ipc, job->queued.group, PAXOS_TIMEOUT_DEFAULT_MS);
	error = ipc_barrier(barrier.ipc, barrier.group, barrier.timeout_ms);
	error = queued_await(&barrier, error, &result);
	if (error)
		return ipc_fail(barrier.ipc, error);
	if (result.error && !job->force) {
		const char *outer = output_context("other hosts may have newer values, so only --force takes a backup here: ");
		int code = queued_judge(&barrier, 0, &result);

		output_context(outer);
		return code;
	}
	error = read_status(job);
	job->complete = !result.error && !job->through;
	job->goal = result.error ? job->status.delivered : result.slot;
	if (!error && job->through > job->goal)
		return fail(EXIT_REFUSED, "the log ends at slot %" PRIu64 ", before slot %" PRIu64,
			    job->goal, job->through);
	job->goal = job->through ?: job->goal;
	return error;
}

static int open_files(struct job *job, const char *file)
{
	struct stat source, target;
	int error;

	job->directory = open(job->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (job->directory < 0 && (errno != ENOTDIR || !job->queued.group))
		return file_fail("open", job->path, -errno);
	error = target_open(&job->target, file);
	if (error)
		return file_fail("create", file, error);
	if (!fstat(job->directory, &source) && !fstat(job->target.directory, &target) &&
	    source.st_dev == target.st_dev && source.st_ino == target.st_ino)
		return fail(EXIT_REFUSED, "%s belongs to the program: put the backup elsewhere",
			    job->path);
	return EXIT_DONE;
}

/* A snapshot after --through is not needed if this node has its whole log. */
static int ignore_snapshot(struct job *job)
{
	struct snap *from = &job->writer.from;

	if (!job->queued.group || job->status.first > 1 ||
	    history_match(&job->status.lineage, from->header.log, job->through) != HISTORY_SAME)
		return -ERANGE;
	snap_close(from);
	*from = (struct snap){ .fd = -1, .tail = -1, .buffer = job->buffer };
	return 0;
}

static int open_snapshot(struct job *job)
{
	const int flags = O_RDONLY | O_CLOEXEC | O_NONBLOCK;
	struct snap *from = &job->writer.from;
	struct stat status;
	int error;

	backup_close(&job->writer);
	snap_close(from);
	job->writer = (struct backup_writer){
		.from = { .fd = -1, .tail = -1, .buffer = job->buffer },
		.to = { .fd = job->target.fd, .tail = -1, .buffer = job->buffer },
	};
	job->inode = 0;
	if (ftruncate(job->target.fd, 0))
		return -errno;
	from->fd = job->directory < 0 ? open(job->path, flags) :
					openat(job->directory, store_newest(job->directory), flags);
	if (from->fd < 0)
		return errno == ENOENT && job->directory >= 0 ? 0 : -errno;
	if (fstat(from->fd, &status))
		return -errno;
	job->inode = status.st_ino;
	error = snap_read_header(&from->header, from->fd);
	if (!error && job->through && from->header.slot > job->through)
		return ignore_snapshot(job);
	return error || job->directory < 0 ? error : backup_open_tail(from, job->directory);
}

/* The old snapshot is still open, so no other file has its inode number. */
static bool is_replaced(const struct job *job)
{
	struct stat status;

	return !fstatat(job->directory, store_newest(job->directory), &status, 0) &&
	       status.st_ino != job->inode;
}

static int read_directory(struct job *job, uint64_t ceiling)
{
	int result;

	do {
		result = backup_read(&job->writer, ceiling);
	} while (result == SNAP_MORE);
	return result;
}

static int take_head(void *context, const struct ipc_log *log)
{
	(void)context;
	(void)log;
	return 0;
}

static int take_entry(void *context, const struct ipc_entry *entry)
{
	bool value = entry->type == PAXOS_ENTRY_VALUE;
	struct job *job = context;

	if (entry->slot > job->writer.last + 1)
		return -ESTALE;
	job->entry_error = backup_add(&job->writer, entry->slot, value ? entry->value : NULL,
				      value ? entry->length : 0);
	return job->entry_error;
}

/* If the program trims the log meanwhile, the tail gains those slots. */
static int read_group(struct job *job)
{
	const struct ipc_reader reader = { job, take_head, take_entry };
	struct backup_writer *writer = &job->writer;
	const struct snap_header *header = &writer->from.header;
	uint64_t ceiling = 0;
	int error;

	/* After a salvage, the tail may still have slots that the log has discarded. */
	if (!history_shared(&job->status.lineage, header->log, &ceiling))
		ceiling = 0;
	if (header->slot > ceiling)
		return -EXDEV;
	if ((job->complete || job->through) && job->goal < ceiling)
		ceiling = job->goal;
	writer->log = job->status.lineage.id;
	error = read_directory(job, ceiling);
	while (!error && writer->last < job->goal) {
		uint64_t last = writer->last;

		job->entry_error = 0;
		error = ipc_learn(job->queued.ipc, job->queued.group, last + 1, job->goal - last,
				  &reader);
		if (job->entry_error)
			return job->entry_error;
		if (writer->last == last)
			error = read_directory(job, ceiling) ?: error;
		if (writer->last > last && error == -ESTALE)
			error = 0;
		if (writer->last == last && !error && !program_pause(&job->queued))
			error = -ETIMEDOUT;
	}
	return error;
}

static int take_part(void *context, const struct ipc_entry *entry)
{
	struct job *job = context;

	return job->writer.parts.count ? take_entry(job, entry) : 0;
}

/* The log can continue a backup only from a slot at which no long value is unfinished. */
static int finish_values(struct job *job)
{
	const struct ipc_reader reader = { job, take_head, take_part };
	struct backup_writer *writer = &job->writer;
	uint64_t end_us = now_us() + UNFINISHED_US;

	while (job->complete && writer->parts.count && now_us() < end_us) {
		uint64_t last = writer->last;
		int error;

		job->entry_error = 0;
		error = ipc_learn(job->queued.ipc, job->queued.group, last + 1, UNFINISHED_SLOTS,
				  &reader);
		if (error || (writer->last == last && !program_pause(&job->queued)))
			return job->entry_error;
	}
	return 0;
}

/* A program with sync() may have begun with a state, which only its snapshot would have. */
static int check_not_empty(const struct job *job)
{
	return job->writer.from.fd < 0 && !job->writer.values ? -ENODATA : 0;
}

static int finish(struct job *job)
{
	int result;

	do {
		result = backup_finish(&job->writer);
	} while (result == SNAP_MORE);
	return result;
}

/* What follows the path in the name of the snapshot. */
static const char *suffix(const struct job *job)
{
	return job->directory < 0 ? "" : "/" STORE_SNAPSHOT;
}

static int copy_fail(const struct job *job, int error)
{
	if (error == -ERANGE)
		return fail(EXIT_REFUSED,
			    "%s%s has the state of slot %" PRIu64 ", which is after slot %" PRIu64
			    ": start from an earlier backup instead",
			    job->path, suffix(job), job->writer.from.header.slot, job->through);
	if (error == -ENOSPC || error == -EDQUOT || error == -EFBIG)
		return file_fail("write", job->target.path, error);
	return fail(error == -EBADMSG ? EXIT_UNHEALTHY : EXIT_REFUSED,
		    "cannot back up %s%s: %s", job->path, suffix(job), snap_error(error));
}

static int copy_offline(struct job *job)
{
	struct backup_writer *writer = &job->writer;
	int error = open_snapshot(job) ?: read_directory(job, job->through ?: UINT64_MAX);

	if (is_replaced(job) && job->inode)
		return AGAIN;
	if (error)
		return copy_fail(job, error);
	if (writer->from.fd < 0)
		return fail(EXIT_MISSING, "%s has no snapshot of libpaxos", job->path);
	if (writer->last < job->through)
		return fail(EXIT_MISSING, "%s ends at slot %" PRIu64 ", before slot %" PRIu64,
			    job->path, writer->last, job->through);
	if (backup_is_outdated(job->directory) && !job->force && !job->through)
		return fail(EXIT_REFUSED,
			    "the program of %s keeps a newer state in its own storage: see paxos_position(3), or use --force for the older state of slot %"
			    PRIu64, job->path, writer->last);
	/* Damage after the requested slot does not matter. */
	writer->torn &= !job->through;
	if (writer->torn && !job->force)
		return fail(EXIT_UNHEALTHY,
			    "the snapshot's tail in %s is damaged after slot %" PRIu64
			    ": use another host's directory, or --force to keep the slots until then",
			    job->path, writer->last);
	if (writer->torn)
		warning("the tail is damaged after slot %" PRIu64 ", and the rest is left out",
			writer->last);
	error = finish(job);
	return error ? copy_fail(job, error) : EXIT_DONE;
}

/* A handle locks its directory. */
static bool is_in_use(const struct job *job)
{
	if (flock(job->directory, LOCK_SH | LOCK_NB))
		return true;
	flock(job->directory, LOCK_UN);
	return false;
}

/* Waits until the program has replaced its snapshot, which cannot be used because of @cause. */
static int await_snapshot(struct job *job, int code, const char *cause)
{
	const struct ipc_status *status = &job->status;
	const struct ipc_claim *claim;
	struct application program;
	bool failed_before = true;
	uint64_t slot;

	if (job->directory < 0)
		return fail(code, "%s: use another host, or start from another backup", cause);
	/* A new snapshot would be too late. */
	if (job->through)
		return fail(code, "%s: use another host, or start from an earlier backup", cause);
	do {
		bool in_use = is_in_use(job);
		int failure;

		if (is_replaced(job))
			return AGAIN;
		if (!in_use)
			return fail(code, "%s, and no program is using %s: check the directory, start the program, or use another host",
				    cause, job->path);
		failure = read_status(job);
		if (failure)
			return failure;
		claim = program_find(status, &program) ? program.replica[0].claim : NULL;
		if (!claim || !claim->reported || !job->complete)
			return fail(code, "%s, and the program cannot be asked for a snapshot: use another host",
				    cause);
		if (replica_cannot_save(program.replica) && !failed_before)
			return fail(EXIT_REFUSED, "the program %s", claim->report.error);
		failed_before = replica_cannot_save(program.replica);
		if (!job->asked)
			failure = program_ask(&job->queued, MARKER_SAVE, status->node, &slot);
		if (failure)
			return failure;
		job->asked = true;
	} while (program_pause(&job->queued));
	return fail(EXIT_UNKNOWN,
		    "%s, and the program saved no snapshot in time: try a longer --timeout%s%s",
		    cause, claim->report.error[0] ? "; it last reported: " : "",
		    claim->report.error);
}

static int copy_online(struct job *job)
{
	const struct ipc_lineage lineage = job->status.lineage;
	const struct snap_header *header = &job->writer.from.header;
	int error = open_snapshot(job) ?: read_group(job) ?: finish_values(job) ?:
		    check_not_empty(job) ?: finish(job);
	int code = read_status(job);
	char cause[128];

	if (code)
		return code;
	if (lineage.known && memcmp(lineage.id, job->status.lineage.id, sizeof(lineage.id)))
		return fail(EXIT_REFUSED, "the group's log was replaced during the backup");
	switch (error) {
	case 0:
		return EXIT_DONE;
	case -EXDEV:
		if (job->directory < 0)
			return fail(EXIT_REFUSED,
				    "the group's log does not continue %s, so it can only be imported into a new group",
				    job->path);
		return fail(EXIT_REFUSED,
			    "%s/" STORE_SNAPSHOT " %s: check the directory, or back it up alone with --offline",
			    job->path,
			    history_match(&lineage, header->log, header->slot) == HISTORY_DIVERGED ?
			    "has values that a salvage discarded" : "belongs to a different log");
	case -ETIMEDOUT:
		return fail(EXIT_UNKNOWN,
			    "timed out: this node has slot %" PRIu64 ", but the backup needs slot %"
			    PRIu64 "; use another host", job->writer.last, job->goal);
	case -EBADMSG:
		return await_snapshot(job, EXIT_UNHEALTHY, "the snapshot is damaged");
	case -ENODATA:
		return await_snapshot(job, EXIT_MISSING, "there are no values and no snapshot");
	case -ESTALE:
	case -EUCLEAN:
	case -EINPROGRESS:
		if (backup_is_outdated(job->directory) && !job->through)
			return await_snapshot(job, EXIT_MISSING,
					      "a state on disk needs a new snapshot for a backup");
		snprintf(cause, sizeof(cause),
			 "neither the %s nor the log has the values of slot %" PRIu64,
			 job->directory < 0 ? "backup" : "directory", job->writer.last + 1);
		return await_snapshot(job, EXIT_MISSING, cause);
	}
	return copy_fail(job, error);
}

static int copy(struct job *job)
{
	for (;;) {
		int code = job->queued.group ? copy_online(job) : copy_offline(job);

		if (code != AGAIN)
			return code;
		if (queued_is_over(&job->queued))
			return fail(EXIT_UNKNOWN, "timed out: the snapshot in %s keeps changing",
				    job->path);
	}
}

static void warn_about_contents(const struct job *job)
{
	const struct backup_writer *writer = &job->writer;
	struct application program;
	const struct replica *rival;

	if (writer->parts.count)
		warning("a long value is unfinished at slot %" PRIu64
			", so this backup can only be imported into a new group", writer->last);
	if (!job->queued.group || !program_find(&job->status, &program))
		return;
	rival = application_rival(&program, program.replica);
	if (rival && writer->from.fd >= 0 && job->directory >= 0 &&
	    application_suspects(&program, program.replica))
		warning("this host's state differs from that of node %u, so the backup may be wrong: keep the earlier backups, and see paxosctl status",
			rival->node);
	for (const struct replica *replica = program.replica; replica->node; replica++) {
		uint64_t slot = reporter_slot(replica_error(replica) ?: "");

		if (replica->condition == CONDITION_FAILED && slot && slot <= writer->last) {
			warning("the program on node %u failed while applying slot %" PRIu64
				", which is in this backup; --through %" PRIu64
				" leaves out that slot and all later ones",
				replica->node, slot, slot - 1);
			return;
		}
	}
}

static void print_result(const struct job *job)
{
	uint64_t slot = job->writer.last, bytes = snap_size(&job->writer.to.header);

	if (settings.json)
		print_json(json_pack("{s:o,s:I,s:I,s:b}", "file", json_text(job->target.path),
				     "slot", (json_int_t)slot, "bytes", (json_int_t)bytes,
				     "complete", job->complete));
	else if (settings.brief)
		printf("%" PRIu64 "\n", slot);
	else
		output_line("%s: %" PRIu64 " bytes, through slot %" PRIu64 "%s", job->target.path,
			    bytes, slot, job->complete ? "" : "; any later values are not in it");
	if (!settings.json && !settings.brief && job->through && slot < job->status.delivered)
		output_line("to go back to that slot, import it into a new group, as restore.md describes: this group would apply the later values again");
}

static int run(struct job *job, const char *file)
{
	bool online = job->queued.group;
	int code = online ? program_check(&job->queued, &job->status, "use paxos-redis backup") : 0;
	int error;

	code = code ?: open_files(job, file) ?: online ? find_goal(job) : 0;
	code = code ?: copy(job);
	if (code)
		return code;
	error = target_commit(&job->target);
	if (error)
		return file_fail("write", file, error);
	warn_about_contents(job);
	print_result(job);
	return EXIT_DONE;
}

struct request {
	uint64_t through;
};

#define OPTIONS_OF struct request
static const struct option_row backup_options[] = {
	{ "through", "SLOT", "leave out the values after SLOT", AS_NUMBER(through, 1, INT64_MAX) },
	{ "offline", .help = "use only the directory, because the group is gone" },
	{ 0 },
};

static int backup_program(const struct args *args)
{
	bool offline = args_has(args, "offline");
	struct request request = { 0 };
	int words = offline ? 2 : 3;
	int code = args_store(args, &request) ?: args_words(args, words, words);
	struct ipc *ipc = code || offline ? NULL : ipc_get(&code);
	struct job *job;

	if (code)
		return code;
	job = must(calloc(1, sizeof(*job)));
	queued_start(&job->queued, ipc, ipc ? args->word[0] : NULL, PROGRAM_WAIT_MS);
	job->through = request.through;
	job->force = args->force;
	job->path = args->word[words - 2];
	job->directory = -1;
	job->target = (struct target){ .directory = -1, .fd = -1 };
	job->writer.from = (struct snap){ .fd = -1, .tail = -1 };
	code = run(job, args->word[words - 1]);
	backup_close(&job->writer);
	snap_close(&job->writer.from);
	target_close(&job->target);
	if (job->directory >= 0)
		close(job->directory);
	free(job);
	return code;
}

static int backup_run(const struct args *args)
{
	if (args->count == 2 && !args->options)
		return backup_journal(args->word[0], args->word[1], args->force);
	return backup_program(args);
}

COMMAND(backup, "backup", backup_run, CATEGORY_RECOVERY, "GROUP|--offline [DIRECTORY] FILE",
	"save a raw log or a libpaxos program's state in a file",
	.example = "kv /var/lib/kv kv.backup", .options = backup_options, .changes = true,
	.notes = "DIRECTORY is the program's directory on this host, or an earlier backup. "
		 "Without it, the log itself is copied, and recover restores it.",
	.force = "write a backup that may lack the newest values");
