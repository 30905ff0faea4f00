// SPDX-License-Identifier: GPL-2.0
/*
 * Starts on a device that somebody has changed, as a seed draws it: bits that flipped, sectors that
 * are gone or stand elsewhere, and, which no disk does by itself, fields that make no sense under
 * checksums that are right.
 *
 *	starts DEVICE SEED COUNT	"OUTCOME NUMBER" for each outcome
 *
 * The device is of a node that was stopped; it gets its content back before each start.  Whatever
 * it holds, the kernel has to come to a result within START_S, and to let go of it.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include <linux/fs.h>
#include <linux/genetlink.h>
#include <linux/paxos.h>

#include "../../../kmod/core/format/superblock.h"
#include "../../../userspace/port/port.h"
#include "raw.h"

#define START_S		30
#define RING		PAXOS_RING_OFFSET
#define IMAGE_MAX	(4u << 20)	/* bytes; what the node had written is less */
#define CHANGES_MAX	3u
#define LATE		60000u		/* ms: nobody is to campaign meanwhile */

/* The device's beginning and its end, as they were, and as they are changed. */
static u8 was[IMAGE_MAX];
static u8 image[IMAGE_MAX] __attribute__((aligned(4096)));
static u8 tail_was[PAXOS_RING_TAIL] __attribute__((aligned(4096)));
static u8 tail[PAXOS_RING_TAIL] __attribute__((aligned(4096)));
static u32 used;		/* bytes of the journal that were written */
static u32 length;		/* of the image: where a start looks, and writes */
static u64 device_size, random_state;
static const char *device;

enum { REFUSED = PAXOS_STATE_JOINING + 1, OUTCOMES };
static const char * const outcome[OUTCOMES] = {
	[PAXOS_STATE_UNCONFIRMED] = "unconfirmed", [PAXOS_STATE_OK] = "ok",
	[PAXOS_STATE_FORGOTTEN] = "forgotten", [PAXOS_STATE_SUSPENDED] = "suspended",
	[PAXOS_STATE_NO_QUORUM] = "no-quorum", [PAXOS_STATE_REMOVED] = "removed",
	[PAXOS_STATE_SNAPSHOT_NEEDED] = "snapshot-needed", [PAXOS_STATE_JOINING] = "joining",
	[REFUSED] = "refused",
};

static u32 below(u32 limit)
{
	random_state ^= random_state << 13;
	random_state ^= random_state >> 7;
	random_state ^= random_state << 17;
	return (random_state * 0x2545f4914f6cdd1dull >> 32) % limit;
}

/* ---- the device ---- */

static void transfer(bool write, void *data, size_t size, u64 at)
{
	int fd = open(device, O_RDWR | O_DIRECT | O_CLOEXEC);
	ssize_t done = write ? pwrite(fd, data, size, at) : pread(fd, data, size, at);

	if (done != (ssize_t)size)
		raw_die(device);
	close(fd);
}

static struct paxos_sector *sector_at(u32 offset)
{
	return (struct paxos_sector *)(image + offset);
}

static void take_image(void)
{
	int fd = open(device, O_RDONLY | O_CLOEXEC);
	u32 at;

	if (fd < 0 || ioctl(fd, BLKGETSIZE64, &device_size))
		raw_die(device);
	close(fd);
	transfer(false, image, sizeof(image), 0);
	transfer(false, tail, sizeof(tail), device_size - sizeof(tail));
	memcpy(was, image, sizeof(was));
	memcpy(tail_was, tail, sizeof(tail));
	for (at = RING; at < sizeof(image); at += PAXOS_SECTOR_SIZE)
		if (sector_at(at)->sequence)
			used = at + PAXOS_SECTOR_SIZE - RING;
	length = RING + (used + PAXOS_REPLAY_WINDOW + 4095) / 4096 * 4096;
	if (!used || length > sizeof(image)) {
		fprintf(stderr, "%s: %u bytes of its journal were written: too few or too many\n",
			device, used);
		exit(1);
	}
}

/* ---- changes ---- */

static void stamp(u32 at)
{
	struct paxos_sector *sector = sector_at(at);

	sector->crc = cpu_to_le32(port_crc(sector, sizeof(*sector) - sizeof(sector->crc)));
}

static u32 any_sector(void)
{
	return RING + below(used / PAXOS_SECTOR_SIZE) * PAXOS_SECTOR_SIZE;
}

/* As numbers go wrong: by a little, or altogether. */
static void spoil(u8 *bytes, u32 size)
{
	u32 at = below(size), i, run = 1 + below(8);

	if (below(2))
		bytes[at] += below(2) ? 1 : -1;
	else
		for (i = at; i < size && i < at + run; i++)
			bytes[i] = below(3) ? below(256) : 0xff * below(2);
}

/* All copies alike, or one may be as good as none. */
static void spoil_superblocks(void)
{
	struct paxos_super super;
	u32 copy, size = below(2) ? offsetof(struct paxos_super, reserved1) :
				    offsetof(struct paxos_super, member);

	memcpy(&super, image, sizeof(super));
	spoil((u8 *)&super + offsetof(struct paxos_super, sequence),
	      size - offsetof(struct paxos_super, sequence));
	for (copy = 0; copy < PAXOS_SUPER_COPIES; copy++) {
		paxos_super_seal(&super, copy, device_size);
		memcpy(copy < 2 ? image + copy * sizeof(super) : tail + (copy - 2) * sizeof(super),
		       &super, sizeof(super));
	}
}

/* A batch's header, or what it says of a record, with all sums as they should be. */
static void spoil_header(void)
{
	struct paxos_batch_header *header;
	u32 at = any_sector(), size;

	while (at > RING && le32_to_cpu(((struct paxos_batch_header *)sector_at(at)->data)->magic) !=
			    PAXOS_BATCH_MAGIC)
		at -= PAXOS_SECTOR_SIZE;
	header = (struct paxos_batch_header *)sector_at(at)->data;
	size = sizeof(*header) + le16_to_cpu(header->records) * sizeof(struct paxos_record_tag);
	if (size > PAXOS_SECTOR_DATA)
		return;
	spoil((u8 *)&header->sequence, size - offsetof(struct paxos_batch_header, sequence));
	header->crc = 0;
	header->crc = cpu_to_le32(port_crc(header, size));
	stamp(at);
}

static void change(void)
{
	u32 at = any_sector(), bit = below(8);

	switch (below(8)) {
	case 0:
		image[below(length)] ^= 1 << bit;
		break;
	case 1:
		tail[below(sizeof(tail))] ^= 1 << bit;
		break;
	case 2:
		memset(image + at, 0, PAXOS_SECTOR_SIZE);
		break;
	case 3:
		memcpy(image + at, image + any_sector(), PAXOS_SECTOR_SIZE);
		break;
	case 4:
		spoil(sector_at(at)->data, PAXOS_SECTOR_DATA);
		stamp(at);
		break;
	case 5:
		spoil_superblocks();
		break;
	default:
		spoil_header();
	}
}

static void lay_out(void)
{
	u32 changes = 1 + below(CHANGES_MAX);

	memcpy(image, was, length);
	memcpy(tail, tail_was, sizeof(tail));
	while (changes--)
		change();
	transfer(true, image, length, 0);
	transfer(true, tail, sizeof(tail), device_size - sizeof(tail));
}

/* ---- the kernel ---- */

struct answer {
	int error;
	u8 state;
};

static bool take(const struct nlmsghdr *header, void *context)
{
	struct answer *answer = context;
	char text[RAW_TEXT_MAX];

	if (header->nlmsg_type == NLMSG_ERROR)
		answer->error = raw_error(header, text);
	else
		answer->state = raw_number(raw_inside(raw_top(header, PAXOS_A_STATUS),
						      PAXOS_STATUS_A_STATE));
	return true;
}

/* What was begun; the answer to that, not its acknowledgment, says that it is done. */
static struct answer ask(void)
{
	struct answer answer = {};

	raw_put_string(PAXOS_A_GROUP, "starts");
	raw_send();
	while (!raw_receive(take, &answer))
		;
	return answer;
}

static struct answer add(void)
{
	struct sockaddr_in listen = {
		.sin_family = AF_INET, .sin_port = htons(7400),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	int fd = open(device, O_RDWR | O_EXCL | O_CLOEXEC);
	u32 heartbeat = LATE / 10, election = LATE;
	struct answer answer;

	if (fd < 0)
		raw_die(device);
	raw_begin(raw_family, 0, PAXOS_CMD_GROUP_ADD, PAXOS_GENL_VERSION);
	raw_put_string(PAXOS_A_DEVICE, device);
	raw_put(PAXOS_A_DEVICE_FD, &fd, sizeof(fd));
	raw_put(PAXOS_A_LISTEN, &listen, sizeof(listen));
	raw_put(PAXOS_A_INSECURE, NULL, 0);
	raw_put(PAXOS_A_HEARTBEAT_MS, &heartbeat, sizeof(heartbeat));
	raw_put(PAXOS_A_ELECTION_MS, &election, sizeof(election));
	answer = ask();
	close(fd);
	return answer;
}

static u8 state_once_started(void)
{
	time_t until = time(NULL) + START_S;
	struct answer answer;

	for (;; usleep(500)) {
		raw_begin(raw_family, 0, PAXOS_CMD_STATUS, PAXOS_GENL_VERSION);
		answer = ask();
		if (answer.error || time(NULL) > until) {
			fprintf(stderr, "status: error %d, state %u\n", answer.error, answer.state);
			exit(1);
		}
		if (answer.state != PAXOS_STATE_STARTING)
			return answer.state;
	}
}

/* What came of it. */
static u8 start(void)
{
	struct answer answer = add();
	u8 state;

	if (answer.error)
		return REFUSED;
	state = state_once_started();
	raw_begin(raw_family, 0, PAXOS_CMD_GROUP_DEL, PAXOS_GENL_VERSION);
	answer = ask();
	if (answer.error)
		raw_refused(answer.error, "the group does not go");
	return state;
}

int main(int argc, char **argv)
{
	unsigned int came[OUTCOMES] = {};

	if (argc != 4) {
		fputs("usage: starts DEVICE SEED COUNT\n", stderr);
		return 2;
	}
	device = argv[1];
	random_state = strtoull(argv[2], NULL, 10) * 0x9e3779b97f4a7c15ull | 1;
	/* To ask how far a start is would take as much of the processor as the start. */
	if (sched_setscheduler(0, SCHED_IDLE, &(struct sched_param) {}))
		raw_die("SCHED_IDLE");
	raw_open();
	raw_resolve(NULL);
	take_image();
	for (unsigned long left = strtoul(argv[3], NULL, 10); left; left--) {
		lay_out();
		came[start()]++;
	}
	memcpy(image, was, length);
	transfer(true, image, length, 0);
	transfer(true, tail_was, sizeof(tail_was), device_size - sizeof(tail_was));
	for (u32 i = 0; i < OUTCOMES; i++)
		if (came[i])
			printf("%s %u\n", outcome[i], came[i]);
	return 0;
}
