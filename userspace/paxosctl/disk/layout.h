/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LAYOUT_H
#define PAXOSCTL_LAYOUT_H

#include <stdint.h>

#include "../cli/output.h"
#include "device.h"
#include "paxos/disk.h"

#define LAYOUT_VOTERS_MAX 7

/* What format writes. */
struct layout {
	uint64_t device_size;	/* bytes */
	uint64_t ring_size;	/* bytes, a multiple of PAXOS_BLOCK_SIZE */
	uint8_t cluster[16];
	uint8_t disk[16];
	uint16_t node;
	bool join;		/* a new node of a running group: no voter, and no voters known */
	unsigned int voters;
	uint16_t voter[LAYOUT_VOTERS_MAX];	/* ascending */
};

/*
 * Keeps the voters ascending, so that every node's superblock lists the same.  There is
 * room; false: @node is one already.
 */
bool layout_add_voter(struct layout *layout, uint16_t node);
/*
 * Make @device, unless it holds anything and @overwrite is false, what cluster, node and
 * voters of @layout say, or have it join.  An exit status; the error has been printed.
 * @size limits the ring unless it is 0.
 */
int format_disk(const char *device, const struct layout *layout, uint64_t size, bool overwrite);
/* Fails if format_disk() would refuse, and leaves the device as it was. */
int format_check(const char *device, uint64_t size, bool overwrite);
/* How @disk departs from @layout, to follow "was formatted"; NULL: the node is the same. */
const char *layout_mismatch(const struct layout *layout, const struct device_label *disk);

/* Bytes of the largest ring on a device of @device_size bytes; 0: too small. */
uint64_t layout_ring_size(uint64_t device_size);

/* These write to @fd at block-aligned offsets and sync; 0 or a negative errno. */
int super_wipe(int fd, const struct layout *layout);
int super_write(int fd, const struct layout *layout);
/*
 * Write @next, whose sequence is above that of @now, which counts.  Cut off anywhere, one of
 * them counts: copies in the mask @stale, which were invalid or old, are brought to @now
 * first, since with one of them a torn write would leave two invalid ones.
 */
int super_replace(int fd, const struct paxos_super *now, unsigned int stale,
		  const struct paxos_super *next, uint64_t size);
/* Like super_replace(), but finds the stale copies, and gives @next the next sequence number. */
int super_advance(int fd, const struct paxos_super *now, struct paxos_super *next);
/* Moves the last two copies to the end of a device that has grown to @size; stamps their place. */
int super_extend(int fd, const struct paxos_super *now, uint64_t size);
/* Completes a super_extend() that was cut off at the one point where the module refuses it. */
int super_finish_extension(int fd, uint64_t size);
/* Reads the newest valid copy on a device of @size bytes; false if there is none. */
bool super_read(int fd, uint64_t size, struct paxos_super *super);
int stamp_ring(int fd, const struct layout *layout, struct progress *progress);
/* The same, except for the first @kept bytes of the ring. */
int stamp_rest(int fd, const struct layout *layout, uint64_t kept, struct progress *progress);
/*
 * Stamps what the ring of @super lacks to have @ring_size bytes, except the place of the last two
 * superblock copies.  The node may be running.
 */
int stamp_added(int fd, const struct paxos_super *super, uint64_t ring_size,
		struct progress *progress);

/* The whole of it, in the order that leaves no mixture behind if it is cut off. */
int layout_write(int fd, const struct layout *layout, struct progress *progress);

void super_build(struct paxos_super *super, const struct layout *layout, unsigned int copy);

#endif
