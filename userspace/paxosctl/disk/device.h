/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_DEVICE_H
#define PAXOSCTL_DEVICE_H

#include <stdint.h>

#include <linux/paxos.h>

/* Opens @path, an unused block device or regular file, exclusively.  An exit status. */
int device_open(const char *path, int *fd, uint64_t *size);
/*
 * The same for the module: *@fd is always a block device, a loop device if @path is a file.
 * *@file is the open file behind a loop device, or -1.  Refuses a device with a foreign signature.
 */
int device_open_block(const char *path, int *fd, int *file);
/* Is @path still the journal of the running node that was started on the path @started_as? */
bool device_is_running(const char *path, const char *started_as);
/* Sets O_DIRECT on @fd if that works. */
void device_try_direct_io(int fd);
/* Do both paths name the same device? */
bool device_same(const char *path, const char *other);
/* Whose disk a device is. */
struct device_label {
	uint8_t cluster[16];
	uint16_t node;
	uint8_t disk[16];
	uint64_t ring_size;
	bool join;				/* formatted with --join */
	unsigned int voters;
	uint16_t voter[PAXOS_VOTERS_MAX];	/* the initial voters, ascending */
};

/* That of @path, in use or not; false: it is no node's, or cannot be read. */
bool device_label(const char *path, struct device_label *label);
/* Has @path lost the superblocks that its running node wrote?  False if it cannot be opened. */
bool device_is_overwritten(const char *path, const uint8_t cluster[16], uint16_t node,
			   uint64_t incarnation);
/*
 * Refuses a device whose blocks share physical ones of the disk with its neighbours: a
 * power cut while one is written may take more than was written.
 */
int device_check_aligned(const char *path, int fd);
int device_check_unzoned(const char *path, int fd);
/* Refuses a journal, in use or not, on which a foreign signature has appeared. */
int device_check_not_reused(const char *path);
/* Refuses a device that holds anything known, a paxos node included. */
int device_check_empty(const char *path, int fd, uint64_t size);
/* The same, for a command whose --force does not override the check. */
int device_check_blank(const char *path, int fd, uint64_t size);
/* Takes the signatures of what else was there away. */
int device_wipe_signatures(const char *path, int fd);
/* Deletes a journal file, or wipes the superblocks of a device.  Fails if it is in use. */
int device_erase(const char *path);

#endif
