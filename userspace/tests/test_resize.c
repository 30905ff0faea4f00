// SPDX-License-Identifier: GPL-2.0
/* The steps of paxosctl resize, and what each failure leaves, with a fake node on a memory file. */
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <uuid/uuid.h>

#include "captured.h"
#include "cli/file.h"
#include "cli/step.h"
#include "config/edit.h"
#include "config/unit.h"
#include "core.h"
#include "disk/backing.h"
#include "disk/durability.h"
#include "disk/layout.h"
#include "disk/loop.h"
#include "enroll/node.h"
#include "group/groups.h"
#include "health/wait.h"
#include "inspect/image.h"
#include "fake_node.h"
#include "line.h"
#include "recover/procedures.h"
#include "tap.h"

#define KIB		1024
#define STAMPED		(512 * KIB)	/* an empty journal is not read beyond this */
#define INCARNATION	3
#define GROW		"--size 16448K"	/* by 64 KiB */

enum presence { RUNS, STOPPED, DELETED };

enum mishap {
	NO_FAULT,
	UNSAFE_AT_ONCE,
	UNSAFE_LATER,		/* and so are the next three */
	RESTARTED,
	STARTING,
	NO_STATUS,
	REUSED,
	WRITE_FAILS,		/* from the step "extend" on */
};

/* The sizes are in KiB beyond those of the smallest journal. */
static const struct example {
	const char *name;
	const char *options, *steps;
	enum presence node;
	enum mishap fault;
	bool is_device, moves;
	unsigned int spare;	/* the superblocks include this, but the ring does not */
	unsigned int leftover;	/* data after the last superblock */
	const char *error;
	unsigned int ring, length;
} examples[] = {
	{ "a running node is stopped only after the new space is formatted", GROW,
	  "check allocate format precopy wait stop extend copy switch start",
	  .ring = 64, .length = 64 },
	{ "a stopped node needs no check", GROW, "allocate format extend copy switch start",
	  .node = STOPPED, .ring = 64, .length = 64 },
	{ "--force skips the checks", GROW " --force",
	  "allocate format precopy stop extend copy switch start", .ring = 64, .length = 64 },
	{ "a journal can grow by the size of its last superblocks", "--size 16392K --force",
	  "allocate format precopy stop extend copy switch start", .ring = 8, .length = 8 },
	{ "but not by less", "--size 16388K", "", .error = "must grow by at least 8192 bytes" },
	{ "space before the last superblocks needs no extension", GROW " --force",
	  "allocate format precopy stop copy switch start",
	  .spare = 64, .ring = 64, .length = 64 },
	{ "a file that an interrupted command made too long is shortened", GROW " --force",
	  "allocate format precopy stop extend copy switch start",
	  .leftover = 128, .ring = 64, .length = 64 },
	{ "without growth, a running node's file keeps its length but not its unused blocks", "",
	  "start", .leftover = 128, .length = 128 },
	{ "a device that is used in full stays as it is", "", "start", .is_device = true },
	{ "by default, a journal takes all of a device that has grown", "--force",
	  "format precopy stop extend copy switch start",
	  .is_device = true, .leftover = 64, .ring = 64, .length = 64 },

	{ "a node that the group needs is refused before any change", GROW, "check",
	  .fault = UNSAFE_AT_ONCE, .error = "only --force accepts an outage" },
	{ "so is a disk that something else uses", GROW, "check",
	  .fault = REUSED, .error = "reused" },
	{ "a later refusal gives the added space back", GROW,
	  "check allocate format precopy wait",
	  .fault = UNSAFE_LATER, .error = "needed" },
	{ "the file keeps its new length if the node has restarted with it", GROW,
	  "check allocate format precopy wait", .fault = RESTARTED, .error = "needed",
	  .length = 64 },
	{ "or is starting", GROW,
	  "check allocate format precopy wait", .fault = STARTING, .error = "needed",
	  .length = 64 },
	{ "or has no status", GROW,
	  "check allocate format precopy wait", .fault = NO_STATUS, .error = "needed",
	  .length = 64 },
	{ "a failed extension keeps the space, and the node is started again", GROW " --force",
	  "allocate format precopy stop extend start",
	  .fault = WRITE_FAILS, .error = "cannot write", .length = 64 },

	{ "a move is refused before it formats the destination", "", "check",
	  .fault = UNSAFE_AT_ONCE, .moves = true, .error = "needed" },
	{ "a move off a device waits until the node is safe to stop", "",
	  "check format precopy wait", .fault = UNSAFE_LATER, .is_device = true, .moves = true,
	  .error = "needed" },
	{ "a move off a loop device whose file was deleted does not wait", "",
	  "format precopy stop copy configure retire start",
	  .node = DELETED, .is_device = true, .moves = true },
	{ "a node whose own file was deleted is checked like any other", GROW, "check",
	  .node = DELETED, .fault = UNSAFE_AT_ONCE, .error = "needed" },
};

static const struct example *example;
static char journal_path[32], target_path[32];
static int journal;

static struct {
	char steps[128];
	unsigned int held_at_stop;	/* the command's descriptors of the journal */
	bool excess;			/* unneeded blocks remained during the formatting */
	int progress_bars;		/* begun and not ended */
} seen;

/* The number of descriptors of the journal, other than the test's own. */
static unsigned int count_holders(void)
{
	struct stat own, other;
	unsigned int count = 0;

	assert(!fstat(journal, &own));
	for (int fd = journal + 1; fd < journal + 16; fd++)
		count += !fstat(fd, &other) && other.st_dev == own.st_dev &&
			 other.st_ino == own.st_ino;
	return count;
}

/* Freed blocks read as zeroes. */
static bool has_data_from(off_t offset)
{
	static char zeroes[128 * KIB], data[128 * KIB];
	ssize_t count = pread(journal, data, sizeof(data), offset);

	return count < 0 || memcmp(data, zeroes, count);
}

/* ---- the fake host ---- */

static void note_step(const char *name)
{
	sprintf(strchr(seen.steps, '\0'), "%s%s", *seen.steps ? " " : "", name);
}

void step(const char *name, const char *, ...)
{
	note_step(name);
	if (!strcmp(name, "format") && example->leftover)
		seen.excess = has_data_from(PAXOS_DEVICE_MIN + example->length * KIB);
	if (!strcmp(name, "extend") && example->fault == WRITE_FAILS)
		assert(!fcntl(journal, F_ADD_SEALS, F_SEAL_WRITE));
}

void step_wait(const char *name, const char *, ...)
{
	note_step(name);
}

void progress_start(struct progress *progress, const char *what, uint64_t total)
{
	*progress = (struct progress) { .what = what, .total = total };
	seen.progress_bars++;
}

void progress_end(struct progress *)
{
	seen.progress_bars--;
}

int conf_read(const char *, struct conf *conf)
{
	*conf = (struct conf) { .path = "kv.conf", .group = "kv" };
	strcpy(conf->device, journal_path);
	return EXIT_DONE;
}

int edit_lock(const char *, int *fd)
{
	*fd = memfd_create("lock", MFD_CLOEXEC);
	return EXIT_DONE;
}

int edit_apply(const char *, const struct edit *)
{
	return EXIT_DONE;
}

int unit_refuse_masked(const struct conf *)
{
	return EXIT_DONE;
}

bool backing_is_file(const char *path)
{
	return !example->is_device || strcmp(path, journal_path);
}

int fstat(int fd, struct stat *status)
{
	int result = fstatat(fd, "", status, AT_EMPTY_PATH);

	if (example->is_device)
		status->st_mode = S_IFBLK;
	return result;
}

bool loop_examine(int, int, struct loop_backing *)
{
	return false;
}

int device_open(const char *path, int *fd, uint64_t *size)
{
	*fd = open(path, O_RDWR | O_CLOEXEC);
	*size = lseek(*fd, 0, SEEK_END);
	return EXIT_DONE;
}

int device_check_not_reused(const char *)
{
	return example->fault == REUSED ? fail(EXIT_REFUSED, "reused") : EXIT_DONE;
}

int durability_require(const char *, const char *)
{
	return EXIT_DONE;
}

void durability_warn(const char *, int, const struct paxos_super *)
{
}

int backing_begin(struct backing *file, const char *path)
{
	*file = (struct backing) { .path = path };
	return device_open(path, &file->fd, &file->size);
}

int backing_finish(struct backing *file, int code)
{
	close(file->fd);
	return code;
}

int backing_allocate(struct backing *file, uint64_t ring_size)
{
	file->size = PAXOS_RING_OFFSET + ring_size + PAXOS_RING_TAIL;
	return ftruncate(file->fd, file->size);
}

int stamp_ring(int fd, const struct layout *layout, struct progress *progress)
{
	struct paxos_super ringless = { .device_size = cpu_to_le64(PAXOS_DEVICE_MIN) };

	memcpy(ringless.disk, layout->disk, sizeof(ringless.disk));
	return stamp_added(fd, &ringless, STAMPED, progress);
}

/* Omits the part of the read-ahead that no replay reaches. */
int image_read(const struct image *image, uint64_t offset, void *to, size_t length)
{
	return pread(image->fd, to, port_min(length, (size_t)STAMPED), offset) < 0 ? -errno : 0;
}

/* ---- the fake node ---- */

int node_look(const struct conf *conf, struct ipc_status *status, bool *running)
{
	*running = !ipc_status(NULL, conf->group, status);
	return EXIT_DONE;
}

int wait_to_stop(struct ipc *, const char *, bool preliminary, bool (*)(const struct ipc_status *))
{
	enum mishap fault = example->fault;

	if (fault != UNSAFE_AT_ONCE && (preliminary || fault < UNSAFE_LATER || fault > NO_STATUS))
		return EXIT_DONE;
	fake.status.state = fault == STARTING ? PAXOS_STATE_STARTING : PAXOS_STATE_OK;
	fake.status.incarnation += fault == RESTARTED;
	fake.status_error = fault == NO_STATUS ? -ENOENT : 0;
	return fail(EXIT_REFUSED, "the node is needed");
}

int node_stop(const struct conf *)
{
	note_step("stop");
	seen.held_at_stop = count_holders();
	fake.status_error = -ENOENT;
	return EXIT_DONE;
}

int node_start(const struct conf *conf, struct ipc_status *status)
{
	note_step("start");
	fake.status_error = 0;
	return ipc_status(NULL, conf->group, status);
}

int node_rejoin(const struct conf *, struct ipc_status *)
{
	return EXIT_DONE;
}

/* ---- the tests ---- */

static int create(char path[32])
{
	int fd = memfd_create("journal", MFD_CLOEXEC | MFD_ALLOW_SEALING);

	snprintf(path, 32, "/proc/self/fd/%d", fd);
	return fd;
}

static void format_journal(void)
{
	struct layout layout = {
		.device_size = PAXOS_DEVICE_MIN + example->spare * KIB, .ring_size = PAXOS_RING_MIN,
		.cluster = "cluster-uuid-16", .node = 1, .voters = 1, .voter = { 1 },
	};

	/* The command's lock is named after the disk, and this test may run twice at once. */
	uuid_generate_random(layout.disk);
	assert(!stamp_ring(journal, &layout, NULL) && !super_write(journal, &layout));
	if (example->leftover)
		assert(!write_at(journal, "x", 1, PAXOS_DEVICE_MIN + example->leftover * KIB - 1));
}

static bool journal_is_as_expected(void)
{
	off_t length = lseek(journal, 0, SEEK_END);
	struct paxos_super super;

	return length == PAXOS_DEVICE_MIN + example->length * KIB &&
	       super_read(journal, length, &super) &&
	       le64_to_cpu(super.ring_size) == PAXOS_RING_MIN + example->ring * KIB &&
	       (example->fault == WRITE_FAILS || !has_data_from(le64_to_cpu(super.device_size)));
}

static void run_example(void)
{
	int code, target = create(target_path);
	char line[LINE_TEXT_MAX];
	bool holds;

	journal = create(journal_path);
	format_journal();
	memset(&seen, 0, sizeof(seen));
	fake.status = (struct ipc_status) {
		.node = 1, .state = PAXOS_STATE_OK, .incarnation = INCARNATION,
		.reason_code = example->node == DELETED ? PAXOS_REASON_JOURNAL_DELETED : 0,
	};
	fake.status_error = example->node == STOPPED ? -ENOENT : 0;
	snprintf(line, sizeof(line), "kv %s %s", example->moves ? target_path : "",
		 example->options);
	capture();
	code = line_run(&resize_command, line);
	release();
	holds = code == (example->error ? EXIT_REFUSED : EXIT_DONE) &&
		strstr(printed, example->error ?: "node 1 runs with a journal of 16 MiB") &&
		!strcmp(seen.steps, example->steps) && journal_is_as_expected() &&
		!seen.excess && !seen.progress_bars && !count_holders();
	tap_ok(holds, example->name);
	if (!holds)
		printf("# exit %d after \"%s\": %s\n", code, seen.steps, printed);
	if (example->node == DELETED && example->moves)
		tap_ok(seen.held_at_stop == 1, "that device is held open while the node stops");
	close(journal);
	close(target);
}

int main(void)
{
	/* Each replay takes large buffers, which are much cheaper to reuse than to map again. */
	mallopt(M_MMAP_THRESHOLD, 6 << 20);
	mallopt(M_TRIM_THRESHOLD, 64 << 20);
	for (example = examples; example < examples + ARRAY_SIZE(examples); example++)
		run_example();
	return tap_done();
}
