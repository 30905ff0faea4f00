// SPDX-License-Identifier: GPL-2.0
/*
 * A node must never have two journals that can start.  Every other copy is dormant: the upper half
 * of its superblock's version says why, so every module refuses it as an unsupported version.  The
 * newest superblock copy is authoritative, so one block write changes that state atomically.
 *
 * A move writes the destination as ARRIVING, names it in the configuration file, makes the source
 * RETIRED, and then clears the destination's state.  Whoever opens an ARRIVING device for the
 * module takes the last two steps, so a node also starts after a power cut between them.
 */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "device.h"
#include "dormant.h"
#include "layout.h"

#define KIND_SHIFT 16
#define NOTE_OFFSET (sizeof(struct paxos_super) - sizeof(struct dormant_note))

static_assert(NOTE_OFFSET >= offsetof(struct paxos_super, reserved1), "the note hides no field");
static_assert(sizeof(((struct dormant_note *)0)->other) > PAXOS_DEVICE_PATH_MAX, "a path fits");

enum dormancy dormant_kind(const struct paxos_super *super)
{
	uint32_t kind = le32_to_cpu(super->version) >> KIND_SHIFT;

	return kind <= DORMANT_RETIRED ? kind : DORMANT_NOT;
}

struct dormant_note dormant_note(const struct paxos_super *super)
{
	struct dormant_note note;

	memcpy(&note, (const char *)super + NOTE_OFFSET, sizeof(note));
	note.other[sizeof(note.other) - 1] = '\0';
	return note;
}

void dormant_set(struct paxos_super *super, enum dormancy kind, const struct dormant_note *note)
{
	static const struct dormant_note none;
	uint32_t version = le32_to_cpu(super->version) & ((1u << KIND_SHIFT) - 1);

	super->version = cpu_to_le32(version | kind << KIND_SHIFT);
	memcpy((char *)super + NOTE_OFFSET, note ?: &none, sizeof(none));
}

int dormant_refuse(const char *path, const struct paxos_super *super)
{
	const struct dormant_note note = dormant_note(super);

	switch (dormant_kind(super)) {
	case DORMANT_BACKUP:
		return fail(EXIT_REFUSED, "%s is a backup: restore it with paxosctl recover", path);
	case DORMANT_ARRIVING:
		return fail(EXIT_REFUSED, "%s is an unfinished copy of %s: repeat paxosctl resize",
			    path, note.other);
	case DORMANT_RETIRED:
		return fail(EXIT_REFUSED,
			    "the journal on %s has moved: set device = %s in the configuration file",
			    path, note.other);
	case DORMANT_NOT:
		break;
	}
	return EXIT_DONE;
}

static int write_failed(const char *path, int error)
{
	return error ? fail(EXIT_REFUSED, "cannot write %s: %s", path, strerror(-error)) : 0;
}

static int change(const char *path, int fd, struct paxos_super *super, enum dormancy kind,
		  const struct dormant_note *note)
{
	struct paxos_super next = *super;

	dormant_set(&next, kind, note);
	return write_failed(path, super_advance(fd, super, &next));
}

/* Every start raises the source's sequence number, which the destination has copied. */
int dormant_retire(int fd, uint64_t size, const char *path, const struct paxos_super *arriving)
{
	const struct dormant_note from = dormant_note(arriving);
	struct dormant_note note = from;
	struct paxos_super super;
	bool ours = super_read(fd, size, &super) &&
		    !memcmp(super.disk, arriving->disk, sizeof(super.disk));

	if (ours && dormant_kind(&super) == DORMANT_RETIRED) {
		note = dormant_note(&super);
		ours = !memcmp(note.move, from.move, sizeof(note.move));
	} else {
		ours = ours && !dormant_kind(&super) && super.sequence == arriving->sequence;
	}
	if (!ours)
		return fail(EXIT_REFUSED,
			    "%s is an unfinished copy of %s, which has changed since: set device to the node's journal, and repeat paxosctl resize",
			    path, from.other);
	/* Written again if it is retired already, because that may be only in a cache. */
	snprintf(note.other, sizeof(note.other), "%s", path);
	return change(from.other, fd, &super, DORMANT_RETIRED, &note);
}

static int retire_source(const char *path, const struct paxos_super *arriving)
{
	const struct dormant_note note = dormant_note(arriving);
	uint64_t size;
	int fd, code = device_open(note.other, &fd, &size);

	if (code)
		return code;
	device_try_direct_io(fd);
	code = dormant_retire(fd, size, path, arriving);
	close(fd);
	return code;
}

static int settle(const char *path, int fd, uint64_t size)
{
	struct paxos_super super;
	int code = write_failed(path, super_finish_extension(fd, size));

	if (code || !super_read(fd, size, &super))
		return code;
	if (dormant_kind(&super) != DORMANT_ARRIVING)
		return dormant_refuse(path, &super);
	return retire_source(path, &super) ?: change(path, fd, &super, DORMANT_NOT, NULL);
}

/* The module bypasses the page cache, so cached blocks may be stale now, and would be later. */
int dormant_settle(const char *path, int fd, uint64_t size)
{
	int code, flags = fcntl(fd, F_GETFL);

	device_try_direct_io(fd);
	code = settle(path, fd, size);
	fcntl(fd, F_SETFL, flags);
	return code;
}
