/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOOP_H
#define PAXOSCTL_LOOP_H

#include <limits.h>
#include <stdbool.h>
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
/* Warns if @device, named @path, is a loop device with direct I/O. */
void loop_warn_direct(const char *path, dev_t device);

#endif
