// SPDX-License-Identifier: GPL-2.0
/* The size of the journal that a salvage writes to a block device, here a memory file. */
#include <assert.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "captured.h"
#include "disk/backing.h"
#include "disk/layout.h"
#include "recover/rebuild.h"
#include "tap.h"

#define MIB		(1ull << 20)
#define TRIM		1000
#define SLOTS_16_MIB	131072		/* what a ring of that size can retain */

static const struct layout old = {
	.device_size = PAXOS_DEVICE_MIN, .ring_size = PAXOS_RING_MIN,
	.cluster = "cluster-uuid-16", .disk = "disk-uuid-is-16",
	.node = 1, .voters = 1, .voter = { 1 },
};

static int device;
static struct layout stamped;
static uint64_t progress_total;

bool backing_is_file(const char *)
{
	return false;
}

int device_open(const char *, int *fd, uint64_t *size)
{
	*fd = dup(device);
	*size = lseek(device, 0, SEEK_END);
	return EXIT_DONE;
}

int device_check_blank(const char *, int, uint64_t)
{
	return EXIT_DONE;
}

/* The slots take no space, so only their number matters. */
int merge_run(struct merge *, struct merge_sink *)
{
	return EXIT_DONE;
}

int stamp_rest(int, const struct layout *layout, uint64_t, struct progress *progress)
{
	stamped = *layout;
	progress_total = progress->total;
	return 0;
}

static const struct example {
	const char *name;
	uint64_t space;			/* for a ring on the device */
	uint64_t slots;
	uint64_t backup_of;
	uint64_t ring_size;		/* 0: the device is refused */
} examples[] = {
	{ "on a large device, the journal keeps its old size", 1024 * MIB, 10, 0, 16 * MIB },
	{ "a backup's journal gets the size of its original", 1024 * MIB, 10, 40 * MIB, 40 * MIB },
	{ "a smaller device limits that size", 20 * MIB, 10, 40 * MIB, 20 * MIB },
	{ "the journal grows until it can retain all slots",
	  1024 * MIB, 2 * SLOTS_16_MIB + 1, 0, 64 * MIB },
	{ "a device that can just retain them is accepted", 16 * MIB, SLOTS_16_MIB, 0, 16 * MIB },
	{ "with one more slot it is refused", 16 * MIB, SLOTS_16_MIB + 1, 0, 0 },
	{ "so is a device below the minimum size", 15 * MIB, 1, 0, 0 },
};

static bool holds(const struct example *example)
{
	static struct inspection seen = { .super = &seen.now, .ring.size = PAXOS_RING_MIN };
	static struct survey disk[2] = { { .seen = &seen } };
	struct merge merge = {
		.disk = disk, .disks = 1, .trim = TRIM, .last = TRIM + example->slots,
		.version = PAXOS_LOG_FORMAT,
	};
	uint64_t size = PAXOS_RING_OFFSET + example->space + PAXOS_RING_TAIL;
	struct paxos_super super;
	char path[32];
	int code;

	super_build(&seen.now, &old, 0);
	seen.backup_of = example->backup_of;
	snprintf(path, sizeof(path), "/proc/self/fd/%d", device);
	assert(!ftruncate(device, 0) && !ftruncate(device, size));
	capture();
	code = rebuild_disk(&merge, path, false);
	release();
	if (!example->ring_size)
		return code == EXIT_REFUSED && strstr(printed, "is too small") &&
		       lseek(device, 0, SEEK_DATA) < 0;
	return !code && super_read(device, size, &super) &&
	       le64_to_cpu(super.ring_size) == example->ring_size &&
	       stamped.ring_size == example->ring_size && progress_total == example->ring_size &&
	       !memcmp(stamped.disk, old.disk, sizeof(old.disk));
}

int main(void)
{
	device = memfd_create("device", MFD_CLOEXEC);
	for (size_t i = 0; i < ARRAY_SIZE(examples); i++)
		tap_ok(holds(&examples[i]), examples[i].name);
	return tap_done();
}
