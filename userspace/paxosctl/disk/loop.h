/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOOP_H
#define PAXOSCTL_LOOP_H

#include <limits.h>
#include <sys/stat.h>

#define LOOP_PATH_MAX 32

/*
 * Attaches @file, the open file @path, to a free loop device, and opens that exclusively as
 * *@fd.  The device detaches itself when it is closed for the last time.  Returns an exit status.
 */
int loop_attach(const char *path, int file, int *fd);
/* Counts the loop devices that are backed by @file, and names one of them. */
unsigned int loop_find(const struct stat *file, char device[LOOP_PATH_MAX]);
/* The file behind @device; false if that is not an attached loop device. */
bool loop_backing_file(dev_t device, char path[PATH_MAX]);

/* What a loop device, or a partition of one, is attached to. */
struct loop_backing {
	dev_t device;		/* a block device; 0: a regular file */
	int file;		/* that file, for the caller to close; -1: it cannot be opened */
	bool deleted;
	bool has_offset;	/* the device does not begin where the file does */
};

/* False if the open block device @fd is not a loop device.  The file is opened with @flags. */
bool loop_examine(int fd, int flags, struct loop_backing *backing);
/* Must precede the start of a node on the open @file.  loop_attach() includes it. */
void loop_prepare_file(int file);

#endif
