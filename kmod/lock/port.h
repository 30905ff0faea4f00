/* SPDX-License-Identifier: GPL-2.0 */
/* The includes that let entry.c and machine.c build both in the kernel and in the tests. */
#ifndef _PAXOS_LOCK_PORT_H
#define _PAXOS_LOCK_PORT_H

#ifdef __KERNEL__
#include <linux/build_bug.h>
#include <linux/string.h>
#include <linux/types.h>
#include <asm/byteorder.h>
#else
#include "../core/port.h"
#endif

#include <linux/errno.h>

#include "../../include/linux/paxos_machine.h"
#include "../../include/uapi/linux/paxos_lock.h"

#endif /* _PAXOS_LOCK_PORT_H */
