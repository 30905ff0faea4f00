// SPDX-License-Identifier: GPL-2.0
/* Telling a reused disk from a journal that is corrupt, or whose values look like signatures. */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "captured.h"
#include "commands.h"
#include "core.h"
#include "disk/layout.h"
#include "disk/signature.h"
#include "disk/udev.h"
#include "cli/file.h"
#include "tap.h"

#define SIZE (40u << 20)

/* A signature inside the journal's ring, without a checksum that libblkid could verify. */
#define GFS2_AT 65536
static const char gfs2[32] = { 0x01, 0x16, 0x19, 0x70, [26] = 0x07, 0x09, [30] = 0x07, 0x6c };

static const struct layout layout = {
	.device_size = SIZE, .ring_size = PAXOS_RING_MIN, .cluster = { 0xab }, .disk = { 0xcd },
	.node = 3, .voters = 1, .voter = { 3 },
};

static const struct {
	const char *name;
	uint64_t offset;
	const char *bytes;
	size_t length;
} signatures[] = {
	{ "a partition table (dos)", 510, "\x55\xaa", 2 },
	{ "LVM2_member", 512, "LABELONE\1\0\0\0\0\0\0\0\0\0\0\0\x20\0\0\0LVM2 001", 32 },
	{ "swap", 4086, "SWAPSPACE2", 10 },
	{ "crypto_LUKS", 0, "LUKS\xba\xbe\0\1", 8 },
	{ "linux_raid_member", 4096, "\xfc\x4e\x2b\xa9\1", 5 },
	{ "linux_raid_member", SIZE - 8192, "\xfc\x4e\x2b\xa9\1", 5 },
	/* These leave all four superblock copies valid. */
	{ "gfs2", GFS2_AT, gfs2, sizeof(gfs2) },
	{ "linux_raid_member", SIZE - 65536, "\xfc\x4e\x2b\xa9\0\0\0\0\x5a", 9 },
};

static char path[32] = "/tmp/paxosctl-signature-XXXXXX";
static int fd;

/* Overwrites bytes of the disk, and returns the previous ones in @bytes. */
static void exchange(uint64_t offset, void *bytes, size_t length)
{
	char old[PAXOS_BLOCK_SIZE];

	if (pread(fd, old, length, offset) < 0 || write_at(fd, bytes, length, offset))
		abort();
	memcpy(bytes, old, length);
}

static bool holds(int (*find)(int fd, char *text), const char *wanted)
{
	char found[SIGNATURE_TEXT_MAX];
	int error = find(fd, found);

	if (error || strcmp(found, wanted))
		printf("# error %d, found '%s' instead of '%s'\n", error, found, wanted);
	return !error && !strcmp(found, wanted);
}

static bool gives(int (*command)(const char *path), int wanted, const char *text)
{
	int code;

	capture();
	code = command(path);
	release();
	if (code != wanted || !strstr(printed, text))
		printf("# exit %d, printed: %s\n", code, printed);
	return code == wanted && strstr(printed, text);
}

static int start(const char *device)
{
	int block;

	return device_open_block(device, &block, &(int) { 0 });
}

static int format(const char *device)
{
	return format_disk(device, &layout, 0, false);
}

static int salvage(const char *device)
{
	struct args args = { &salvage_command, .count = 1, .word = (char **)&device };

	return salvage_command.run(&args);
}

static void test_signatures(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(signatures); i++) {
		const char *name = signatures[i].name;
		char bytes[64], title[128];

		memcpy(bytes, signatures[i].bytes, signatures[i].length);
		exchange(signatures[i].offset, bytes, signatures[i].length);
		snprintf(title, sizeof(title), "%s at %llu is refused by name", name,
			 (unsigned long long)signatures[i].offset);
		tap_ok(holds(signature_find_foreign, name) && gives(start, EXIT_REFUSED, name) &&
		       gives(format, EXIT_REFUSED, name) && gives(salvage, EXIT_UNHEALTHY, name) &&
		       gives(udev_identify, EXIT_REFUSED, name), title);
		exchange(signatures[i].offset, bytes, signatures[i].length);
	}
}

static void test_corruption(void)
{
	unsigned int refused = 0;

	for (unsigned int i = 0; i < 100; i++) {
		uint64_t offset = paxos_super_offset(i % PAXOS_SUPER_COPIES, SIZE);
		uint8_t block[PAXOS_BLOCK_SIZE];

		for (size_t at = 0; at < sizeof(block); at++)
			block[at] = i < PAXOS_SUPER_COPIES ? 0 : random();
		exchange(offset, block, sizeof(block));
		refused += !holds(signature_find_foreign, "");
		exchange(offset, block, sizeof(block));
	}
	tap_ok(!refused, "a zeroed or garbled superblock copy is not a signature");
}

static void test_imitation(void)
{
	uint64_t address = GFS2_AT;
	struct paxos_sector sector = { 0 };
	struct paxos_super super;
	struct paxos_ring ring;
	char mbr[] = "\x55\xaa", garbage[] = "garbage";

	super_build(&super, &layout, 0);
	paxos_super_ring(&super, &ring);
	memcpy(sector.data, gfs2, sizeof(gfs2));
	paxos_sector_stamp(&sector, &ring, 1, address);
	exchange(address, &sector, sizeof(sector));
	tap_ok(holds(signature_find, "gfs2") && holds(signature_find_foreign, "") &&
	       gives(udev_identify, EXIT_DONE, "ID_FS_TYPE=paxos\n"),
	       "a value that libblkid takes for a file system is ignored");
	exchange(4200, garbage, sizeof(garbage));
	tap_ok(holds(signature_find_foreign, ""), "also if a superblock copy is corrupt");
	exchange(510, mbr, 2);
	tap_ok(holds(signature_find_foreign, "a partition table (dos)"),
	       "and it does not hide a real signature");
}

int main(void)
{
	struct progress progress;

	fd = mkstemp(path);
	progress_start(&progress, "formatting", layout.ring_size);
	if (fd < 0 || ftruncate(fd, SIZE) || layout_write(fd, &layout, &progress))
		return 1;
	progress_end(&progress);
	tap_ok(gives(udev_identify, EXIT_DONE, "ID_FS_LABEL=paxos-ab000000-3\n") &&
	       strstr(printed, "ID_FS_UUID=cd000000-0000-0000-0000-000000000000\n"),
	       "udev gets the label and the UUID of a journal");
	test_signatures();
	test_corruption();
	test_imitation();
	unlink(path);
	return tap_done();
}
