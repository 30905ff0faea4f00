/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_STACK_H
#define PAXOSCTL_STACK_H

#include <sys/types.h>

/* Reads the sysfs attribute @name of the block device @device. */
bool stack_attribute(dev_t device, const char *name, char *value, size_t size);
/* The disk of which @device is a partition; otherwise @device itself. */
dev_t stack_whole_disk(dev_t device);
bool stack_is_zram(dev_t disk);
/* Opens @disk for reading, by the kernel's name for it.  Returns -1 if that fails. */
int stack_open(dev_t disk);
/* Is @disk built from other devices, as by LVM or RAID, and does @test hold for all of them? */
bool stack_all_below(dev_t disk, bool (*test)(dev_t device));

#endif
