// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl resize: grows a node's journal, or moves it to another device.  The node keeps its id,
 * its disk UUID, its promises and its log, so the other members see only a restart.
 *
 * In place, one superblock update switches to the larger ring.  dormant.c explains a move.  Either
 * way, the new space is formatted and the log is copied while the node runs.  The stop is only for
 * what the node has written since.  The copy is read back before anything refers to it.  Nothing
 * records how far the formatting or the copy got, so a repetition does both again.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>
#include <uuid/uuid.h>

#include "../application/application.h"
#include "../cli/node.h"
#include "../config/edit.h"
#include "../enroll/node.h"
#include "../cli/step.h"
#include "../config/unit.h"
#include "../health/wait.h"
#include "../disk/backing.h"
#include "copy.h"
#include "../disk/dormant.h"
#include "../disk/durability.h"
#include "../disk/extension.h"
#include "../disk/layout.h"
#include "../group/groups.h"
#include "procedures.h"

/* A round of the copy that takes no more than this leaves little for the stop. */
#define CAUGHT_UP_BYTES	(1u << 20)
/* After a longer wait, the copy catches up again. */
#define BRIEF_WAIT_US	500000
/* How often the copy may fall behind, in its rounds or in a wait, before the node stops anyway. */
#define SETBACKS_MAX	2

struct resize {
	struct conf conf;
	const char *path;		/* where the journal is to be */
	uint64_t size;			/* --size; 0: not given */
	bool force;
	struct ipc_status status;
	bool running;
	bool stopped;			/* by this command */
	int rescued;			/* holds a loop device whose file was deleted, or is -1 */
	struct paxos_super super;	/* the source's, when the command began */
	struct backing file;		/* the destination, if that is a file */
	struct extension extension;	/* the added space, if the journal stays in place */
	bool extending;			/* a superblock may refer to that space */
	struct inspection from;
	struct copy copy;
};

static int write_failed(const struct resize *resize, int error)
{
	if (!error)
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "cannot write %s: %s", resize->path, strerror(-error));
}

static bool is_file(const char *path)
{
	return backing_is_file(path) || (access(path, F_OK) && errno == ENOENT);
}

/* Opens a device that may be in use, without a claim that would keep its node from starting. */
static bool open_shared(const char *path, struct image *image)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	off_t size = fd < 0 ? -1 : lseek(fd, 0, SEEK_END);

	*image = (struct image) { .path = path, .fd = fd, .size = size, .in_use = true };
	if (size < 0) {
		image_close(image);
		return false;
	}
	/* The module's writes bypass the page cache. */
	device_try_direct_io(fd);
	return true;
}

/* Reads a superblock of a device that may be in use.  Returns the device's size, or 0. */
static uint64_t peek(const char *path, struct paxos_super *super)
{
	struct image image;
	bool found = open_shared(path, &image) && super_read(image.fd, image.size, super);

	image_close(&image);
	return found ? image.size : 0;
}

/* Chooses the size of the new ring.  @device_size is ignored for a file. */
static int choose_size(struct resize *resize, uint64_t device_size)
{
	uint64_t old = le64_to_cpu(resize->super.ring_size), *size = &resize->copy.ring_size;
	uint64_t most = layout_ring_size(is_file(resize->path) ? UINT64_MAX : device_size);

	*size = resize->size & ~(uint64_t)(PAXOS_BLOCK_SIZE - 1);
	if (!*size)
		*size = is_file(resize->path) ? old : port_max(most, old);
	if (*size > most)
		return fail(EXIT_REFUSED, "%s has space for a journal of %" PRIu64
			    " bytes at most, but %" PRIu64
			    " are needed: enlarge it, or name a larger device",
			    resize->path, most, *size);
	if (*size < old)
		return fail(EXIT_REFUSED, "the journal already has %" PRIu64
			    " bytes and cannot shrink; only a new node can have a smaller one",
			    old);
	return EXIT_DONE;
}

/* Stopping a node takes nothing from a group that is waiting only for journal space. */
static bool is_stalled_by_space(const struct ipc_status *status)
{
	bool full = journal_full(status);

	for (unsigned int i = 0; i < status->peers; i++)
		full |= status->peer[i].voter && status->peer[i].full;
	return status->voters_up == status->voters &&
	       ((full && status->quorum.tolerance < 0) || machine_lacks_space(status));
}

static int await_safe_stop(struct resize *resize, bool preliminary)
{
	int code = node_look(&resize->conf, &resize->status, &resize->running);

	if (code || !resize->running)
		return code;
	/* Such a node does not vote.  Its loop device might detach itself at the stop. */
	if (resize->status.reason_code == PAXOS_REASON_JOURNAL_DELETED &&
	    !is_file(resize->conf.device) && resize->rescued < 0)
		resize->rescued = open(resize->conf.device, O_RDONLY | O_CLOEXEC);
	if (!resize->force && resize->rescued < 0) {
		const char *outer = output_context("the node must restart, and only --force accepts an outage: ");
		struct ipc *ipc = ipc_get(&code);

		if (preliminary)
			step_wait("check", "checking that the node can be stopped");
		else
			step_wait("wait", "waiting until the node is safe to stop");
		if (ipc)
			code = wait_to_stop(ipc, resize->conf.group, preliminary,
					    is_stalled_by_space);
		output_context(outer);
	}
	return code;
}

/* Such a node has shown that it can start from its journal, and is worth keeping up. */
static bool is_serving(const struct resize *resize)
{
	return resize->running && resize->status.state == PAXOS_STATE_OK;
}

static int copy_failed(const struct resize *resize, int error)
{
	if (error == -EILSEQ)
		return fail(EXIT_UNHEALTHY, "the journal is unchanged, because %s does not return what was written: check that device",
			    resize->path);
	if (!error)
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "cannot copy %s to %s: %s", resize->conf.device, resize->path,
		    strerror(-error));
}

/* Copies what the running node has added.  A changed source is refused only after the stop. */
static int copy_added(struct resize *resize, uint64_t *bytes)
{
	struct inspection *from = must(calloc(1, sizeof(*from)));
	int code = open_shared(resize->conf.device, &from->image) ? inspect_super(from) : EXIT_DONE;

	*bytes = 0;
	if (!code && from->good && from->super->ring_size == resize->super.ring_size &&
	    !memcmp(from->super->disk, resize->super.disk, sizeof(resize->super.disk))) {
		resize->copy.from = from;
		code = copy_failed(resize, copy_advance(&resize->copy, bytes));
		resize->copy.from = NULL;
	}
	image_close(&from->image);
	free(from);
	return code;
}

static int catch_up(struct resize *resize)
{
	uint64_t bytes = UINT64_MAX;
	int code = EXIT_DONE;

	if (!is_serving(resize))
		return EXIT_DONE;
	step("precopy", "copying the journal while the node runs");
	for (int setbacks = 0; !code && bytes > CAUGHT_UP_BYTES && setbacks < SETBACKS_MAX;) {
		uint64_t previous = bytes;

		code = copy_added(resize, &bytes);
		setbacks += bytes > previous / 4 * 3;
	}
	return code;
}

/* Nothing comes between the wait and the stop, because the wait reserves nothing. */
static int stop_safely(struct resize *resize)
{
	uint64_t began_us;
	int code, setbacks = 0;

	do {
		code = catch_up(resize);
		began_us = now_us();
		code = code ?: await_safe_stop(resize, false);
	} while (!code && is_serving(resize) && now_us() - began_us > BRIEF_WAIT_US &&
		 ++setbacks < SETBACKS_MAX);
	if (code || !resize->running)
		return code;
	code = node_stop(&resize->conf);
	resize->stopped = !code;
	return code;
}

static int refuse_damaged(const struct inspection *from)
{
	if (from->outcome == OUTCOME_OK && !from->faulty)
		return EXIT_DONE;
	return fail(EXIT_UNHEALTHY, "%s is damaged (%s): replace the node instead",
		    from->image.path, from->faulty ? "it has corrupt values" : from->reason);
}

static int replay_source(struct resize *resize)
{
	return inspect_replay(&resize->from, NULL) ?: refuse_damaged(&resize->from);
}

/* The copy checks each batch.  Only a replay checks that their records are consistent. */
static int check_source(struct resize *resize)
{
	struct inspection *from = &resize->from;
	int code = inspect_super(from);

	if (code)
		return code;
	if (!is_serving(resize) || !resize->copy.intact || !from->good ||
	    from->super->state == PAXOS_SUPER_FORGOTTEN)
		return replay_source(resize);
	inspect_signature(from);
	return refuse_damaged(from);
}

/* The caller closes the image in any case. */
static int open_source(struct resize *resize)
{
	struct inspection *from = &resize->from;
	struct image *image = &from->image;
	int fd, code = device_open(resize->conf.device, &fd, &image->size);

	if (code)
		return code;
	image->path = resize->conf.device;
	image->fd = fd;
	device_try_direct_io(fd);
	code = check_source(resize);
	if (!code && memcmp(from->super->disk, resize->super.disk, sizeof(resize->super.disk)))
		return fail(EXIT_REFUSED, "%s has just been reformatted", image->path);
	return code;
}

static int finish_copy(struct resize *resize)
{
	const struct inspection *from = &resize->from;
	int code, error;

	step("copy", "completing and verifying the copy");
	resize->copy.from = from;
	error = copy_finish(&resize->copy);
	/* A replay describes the damage, and measures the log. */
	code = error == -EBADMSG || error == -EFBIG ? replay_source(resize) : EXIT_DONE;
	if (!code && error == -EFBIG)
		return fail(EXIT_REFUSED, "the journal is unchanged, because its contents need more space to be rearranged: use a size of at least %"
			    PRIu64 "M", (uint64_t)((from->ring.size + from->bytes) >> 20) + 2);
	return code ?: copy_failed(resize, error);
}

/* The size of the device that the superblocks will record. */
static uint64_t grown_size(const struct resize *resize)
{
	return port_max(PAXOS_RING_OFFSET + resize->copy.ring_size + PAXOS_RING_TAIL,
			(uint64_t)le64_to_cpu(resize->super.device_size));
}

/* Formatting can take long, so most refusals come first.  A stopped node's journal stays open. */
static int check_growth(struct resize *resize)
{
	uint64_t added = grown_size(resize) - le64_to_cpu(resize->super.device_size);
	int code;

	/* The new copies must not overlap the old ones, which are in use until they have moved. */
	if (added && added < PAXOS_RING_TAIL)
		return fail(EXIT_REFUSED, "a journal must grow by at least %u bytes",
			    PAXOS_RING_TAIL);
	code = await_safe_stop(resize, true);
	if (code)
		return code;
	return resize->running ? device_check_not_reused(resize->path) : open_source(resize);
}

static int format_added(struct resize *resize)
{
	const struct extension *extension = &resize->extension;
	uint64_t start = PAXOS_RING_OFFSET + le64_to_cpu(resize->super.ring_size);
	struct progress progress;
	int code, error;

	if (extension->in_file) {
		step("allocate", "allocating space for %s", resize->path);
		/* An interrupted command may have allocated more. */
		extension_release(extension, grown_size(resize), extension->length);
		code = extension_allocate(extension, start, grown_size(resize));
		if (code)
			return code;
	}
	step("format", "formatting the added space");
	progress_start(&progress, "formatting", resize->copy.ring_size);
	error = stamp_added(extension->fd, &resize->super, resize->copy.ring_size, &progress);
	progress_end(&progress);
	return write_failed(resize, error);
}

/* The last two superblock copies must leave the space that the ring will take. */
static int extend(struct resize *resize)
{
	struct inspection *from = &resize->from;
	uint64_t size = grown_size(resize);
	int code = extension_check(&resize->extension, from->image.fd, &resize->super);

	if (code)
		return code;
	extension_release(&resize->extension, size, 0);
	if (size == from->image.size)
		return EXIT_DONE;
	step("extend", "extending %s", resize->path);
	resize->extending = true;
	from->image.size = size;
	return write_failed(resize, super_extend(from->image.fd, from->super, size)) ?:
	       inspect_super(from);
}

static int grow(struct resize *resize)
{
	struct inspection *from = &resize->from;
	struct copy *copy = &resize->copy;
	int code = check_growth(resize) ?: format_added(resize);

	copy->to = (struct image) {
		.path = resize->path, .fd = resize->extension.fd, .size = grown_size(resize),
	};
	copy->in_place = true;
	if (!code && resize->running)
		code = stop_safely(resize) ?: open_source(resize);
	code = code ?: extend(resize) ?: finish_copy(resize);
	if (code)
		return code;
	step("switch", "switching to the larger journal");
	return write_failed(resize, super_advance(from->image.fd, from->super, &copy->super));
}

/* The shortest length of its file that the node accepts.  @incarnation ran when we opened it. */
static uint64_t min_length(struct resize *resize, uint64_t incarnation)
{
	struct ipc_status status;
	struct ipc *ipc;
	int code;

	if (resize->from.image.fd >= 0)
		return 0;
	ipc = ipc_get(&code);
	if (ipc && !ipc_status(ipc, resize->conf.group, &status) &&
	    status.state != PAXOS_STATE_STARTING && status.incarnation == incarnation)
		return resize->extension.length;
	return UINT64_MAX;
}

/* Frees the end of a file that a failure, or an earlier interruption, has left unused. */
static void release_unused(struct resize *resize, uint64_t incarnation)
{
	const struct extension *extension = &resize->extension;
	struct paxos_super super;

	if (extension->length && !resize->extending &&
	    super_read(extension->fd, lseek(extension->fd, 0, SEEK_END), &super))
		extension_release(extension, le64_to_cpu(super.device_size),
				  min_length(resize, incarnation));
}

static int resize_in_place(struct resize *resize)
{
	bool grows = resize->copy.ring_size != le64_to_cpu(resize->super.ring_size);
	uint64_t incarnation = resize->running ? resize->status.incarnation : 0;
	int code;

	if (!grows && !is_file(resize->path))
		return EXIT_DONE;
	code = extension_open(&resize->extension, resize->path, &resize->super);
	if (code)
		return code;
	if (grows)
		code = grow(resize);
	release_unused(resize, incarnation);
	extension_close(&resize->extension);
	return code;
}

/* An earlier move of this journal may have left a dormant copy, which can be overwritten. */
static int check_destination(const struct resize *resize, int fd, uint64_t size)
{
	struct paxos_super super;

	if (super_read(fd, size, &super) && dormant_kind(&super) > DORMANT_BACKUP &&
	    !memcmp(super.disk, resize->super.disk, sizeof(super.disk)))
		return device_check_not_reused(resize->path);
	if (!is_file(resize->path))
		return device_check_blank(resize->path, fd, size);
	return size ? fail(EXIT_REFUSED, "%s already exists: give the name of a new file",
			   resize->path) : EXIT_DONE;
}

/* After a success, close_destination() must follow. */
static int open_destination(struct resize *resize)
{
	struct image *to = &resize->copy.to;
	struct backing *file = &resize->file;
	int code;

	to->path = resize->path;
	if (is_file(to->path)) {
		code = choose_size(resize, 0) ?: backing_begin(file, to->path);
		if (code)
			return code;
		file->for_copy = true;
		code = check_destination(resize, file->fd, file->size) ?:
		       backing_allocate(file, resize->copy.ring_size);
		if (code)
			return backing_finish(file, code);
		durability_warn(to->path, file->fd, &resize->super);
		to->fd = file->fd;
		to->size = file->size;
		return EXIT_DONE;
	}
	code = device_open(to->path, &to->fd, &to->size);
	if (code)
		return code;
	code = device_check_unzoned(to->path, to->fd) ?:
	       (resize->force ? EXIT_DONE : device_check_aligned(to->path, to->fd)) ?:
	       choose_size(resize, to->size) ?: check_destination(resize, to->fd, to->size);
	if (code)
		close(to->fd);
	return code;
}

static int close_destination(struct resize *resize, int code)
{
	if (resize->file.path)
		return backing_finish(&resize->file, code);
	close(resize->copy.to.fd);
	return code;
}

/* The node runs until the destination is filled.  That can take long, so a check comes first. */
static int fill_destination(struct resize *resize)
{
	struct copy *copy = &resize->copy;
	struct dormant_note note = { 0 };
	int fd = copy->to.fd, code = await_safe_stop(resize, true);

	if (code)
		return code;
	step("format", "formatting %s", resize->path);
	device_try_direct_io(fd);
	uuid_generate_random(note.move);
	strcpy(note.other, resize->conf.device);
	/* Until the copy is complete, the destination only refers to the source. */
	copy->super = resize->super;
	copy->super.device_size = cpu_to_le64(copy->to.size);
	dormant_set(&copy->super, DORMANT_RETIRED, &note);
	code = write_failed(resize, super_replace(fd, NULL, 0, &copy->super, copy->to.size) ?:
				    copy_prepare(fd, &resize->super, copy->ring_size)) ?:
	       stop_safely(resize) ?: open_source(resize) ?: finish_copy(resize);
	if (code)
		return code;
	dormant_set(&copy->super, DORMANT_ARRIVING, &note);
	return write_failed(resize, super_replace(fd, NULL, 0, &copy->super, copy->to.size));
}

static int name_destination(struct resize *resize)
{
	struct edit edit = { 0 };

	step("configure", "setting device = %s in %s", resize->path, resize->conf.path);
	edit.value[SETTING(device)] = resize->path;
	return edit_apply(resize->conf.path, &edit);
}

static int move(struct resize *resize)
{
	const struct image *source = &resize->from.image;
	int code = durability_require(resize->path,
				      "name a block device, or a new file on a disk") ?:
		   open_destination(resize);

	if (code)
		return code;
	code = close_destination(resize, fill_destination(resize)) ?: name_destination(resize);
	if (code)
		return code;
	/* The start of the node completes the move. */
	step("retire", "retiring %s, which can be reused once this command has ended",
	     source->path);
	return dormant_retire(source->fd, source->size, resize->path, &resize->copy.super);
}

/* Completes what an interruption has left, as a start of the node would. */
static int settle(const char *path)
{
	uint64_t size;
	int fd, code = device_open(path, &fd, &size);

	if (code)
		return code;
	code = dormant_settle(path, fd, size);
	close(fd);
	return code;
}

static int change_journal(struct resize *resize)
{
	const struct conf *conf = &resize->conf;
	uint64_t size;
	int code = node_look(conf, &resize->status, &resize->running);

	if (!code && !resize->running)
		code = settle(conf->device);
	if (code)
		return code;
	size = peek(conf->device, &resize->super);
	if (!size)
		return fail(EXIT_MISSING, "cannot read a journal on %s: see paxosctl inspect",
			    conf->device);
	if (conf->line[SETTING(cluster)] &&
	    memcmp(conf->add.cluster, resize->super.cluster, sizeof(conf->add.cluster)))
		return conf_fail(conf, EXIT_REFUSED, conf->line[SETTING(cluster)],
				 "%s belongs to another cluster", conf->device);
	if (!device_same(resize->path, conf->device))
		return move(resize);
	return choose_size(resize, size) ?: resize_in_place(resize);
}

static int change_and_start(struct resize *resize)
{
	struct conf *conf = &resize->conf;
	const struct ipc_status *status = &resize->status;
	char path[PATH_MAX];
	int started, code = change_journal(resize);

	image_close(&resize->from.image);
	if (code && !resize->stopped)
		return code;
	/* After a failure too, the file names a journal from which the node can start. */
	strcpy(path, conf->path);
	started = conf_read(path, conf) ?: node_start(conf, &resize->status);
	code = code ?: started ?: node_rejoin(conf, &resize->status);
	if (code)
		return code;
	if (status->state == PAXOS_STATE_SUSPENDED || status->state == PAXOS_STATE_FORGOTTEN)
		return fail(EXIT_UNHEALTHY, "the node does not run: %s", status->reason);
	return step_finish(json_pack("{s:s,s:i,s:o,s:I}", "group", conf->group,
				     "node", status->node, "device", json_text(conf->device),
				     "ring_bytes", (json_int_t)resize->copy.ring_size),
			   "group %s: node %u runs with a journal of %" PRIu64 " MiB on %s",
			   conf->group, status->node, resize->copy.ring_size >> 20, conf->device);
}

#define OPTIONS_OF struct resize
static const struct option_row resize_options[] = {
	{ "size", "BYTES", "the new size (default: a whole block device, or unchanged for a file)",
	  AS_SIZE(size, PAXOS_RING_MIN) },
	{ 0 },
};

static int resize_run(const struct args *args)
{
	struct resize *resize = must(calloc(1, sizeof(*resize)));
	struct conf *conf = &resize->conf;
	int lock, code = args_words(args, 1, 2) ?: args_store(args, resize);

	step_reset();
	resize->force = args->force;
	resize->from.image.fd = -1;
	resize->rescued = -1;
	resize->path = args->count > 1 ? args->word[1] : conf->device;
	code = code ?: conf_read(args->word[0], conf) ?: edit_check_path(resize->path) ?:
	       edit_lock(conf->path, &lock);
	if (!code) {
		/* Another command may have changed the file while it had the lock. */
		code = conf_read(args->word[0], conf) ?: unit_refuse_masked(conf) ?:
		       change_and_start(resize);
		close(lock);
	}
	if (resize->rescued >= 0)
		close(resize->rescued);
	copy_close(&resize->copy);
	free(resize->from.live);
	free(resize);
	return code;
}

COMMAND(resize, "resize", resize_run, CATEGORY_SPACE, "GROUP [DEVICE]",
	"grow this node's journal, or move it to another device", .example = "kv --size 1G",
	.options = resize_options, .changes = true,
	.notes = "The node keeps its id and its log. It runs while the new space is formatted and "
		 "the log is copied, is stopped once that is safe, and is running when the command "
		 "ends. DEVICE is a blank block device or a new file. "
		 "Run it on one host at a time: concurrent commands can stop a majority.",
	.force = "stop the node even if the group needs it, and accept a misaligned DEVICE");
