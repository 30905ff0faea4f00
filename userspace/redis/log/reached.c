// SPDX-License-Identifier: GPL-2.0
/*
 * Reports cannot prove that an entry was never acknowledged: they lag, and a restart of the node
 * erases them.  So the slot is kept in a mapped file, which costs no system call and outlasts a
 * crash of the server.
 *
 * After a reboot the file may be stale, unless it is sealed.  A server seals it when it starts and
 * when it exits, and durably breaks the seal before it gets any further.
 */
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../../lib/log/skip.h"
#include "../snapshot/snapshot.h"
#include "reached.h"

#define BOOT_BYTES 36

/* The file, in this host's byte order. */
struct record {
	char boot[BOOT_BYTES];
	uint32_t sealed;
	uint64_t slot;
	uint64_t suspect_slot, suspect_operation;
};

static struct record unmapped, *record = &unmapped;
static struct sigaction server_action;
static char path[PATH_MAX];

/* A full or failing file system must not crash the server. */
static void on_fault(int number, siginfo_t *info, void *context)
{
	if ((uintptr_t)info->si_addr - (uintptr_t)record < sizeof(*record) &&
	    mmap(record, sizeof(*record), PROT_READ | PROT_WRITE,
		 MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) != MAP_FAILED) {
		record->slot = UINT64_MAX;
		unlink(path);
	}
	sigaction(SIGBUS, &server_action, NULL);
}

static void map_file(void)
{
	const struct sigaction action = { .sa_sigaction = on_fault, .sa_flags = SA_SIGINFO };
	int fd = open(snapshot_path(path, ".reached"), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	void *mapped = MAP_FAILED;

	if (fd >= 0 && !posix_fallocate(fd, 0, sizeof(*record)))
		mapped = mmap(NULL, sizeof(*record), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (fd >= 0)
		close(fd);
	if (mapped == MAP_FAILED) {
		unlink(path);
		return;
	}
	record = mapped;
	sigaction(SIGBUS, &action, &server_action);
}

static void seal(bool sealed)
{
	record->sealed = sealed;
	if (record != &unmapped && msync(record, sizeof(*record), MS_SYNC))
		unlink(path);
}

void reached_open(void)
{
	int fd = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);
	char boot[BOOT_BYTES] = "";
	bool known = fd >= 0 && read(fd, boot, sizeof(boot)) == sizeof(boot);

	if (fd >= 0)
		close(fd);
	map_file();
	if (!record->sealed && (!known || memcmp(boot, record->boot, sizeof(boot))))
		record->slot = UINT64_MAX;
	memcpy(record->boot, boot, sizeof(boot));
	/* paxosctl does not name the entry if any host is in doubt, or is down. */
	if (record->suspect_slot)
		redis.log(NULL, "warning",
			  "paxos: the previous server stopped in entry %s, which may have been acknowledged: run paxosctl status, and see RECOVERY in paxos-redis(7)",
			  skip_value(SKIP_ENTRY, record->suspect_slot,
				     record->suspect_operation).text);
	record->suspect_slot = 0;
	seal(true);
}

void reached_close(void)
{
	seal(true);
}

uint64_t reached_slot(void)
{
	return record->slot;
}

void reached_note(uint64_t slot)
{
	record->suspect_slot = 0;
	if (slot <= record->slot)
		return;
	record->slot = slot;
	if (record->sealed)
		seal(false);
}

void reached_limit(uint64_t slot)
{
	if (slot < record->slot)
		record->slot = slot;
}

void reached_suspect(uint64_t slot, uint32_t operation)
{
	record->suspect_slot = slot;
	record->suspect_operation = operation;
}
