/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Memory that all guests share with the observer on the host (QEMU's ivshmem).  A report needs no
 * system call, descriptor or network.  observer.py has the same layout.
 */
#ifndef BOARD_H
#define BOARD_H

#include <stdint.h>

#define HOSTS		3
#define BOARD_SIZE	(1 << 20)

enum family { IPV4, IPV6, FAMILIES };

enum behavior {
	PLAIN = 1,
	DAEMON,
	FORK_LOOP,
	FIFO,
	MEMORY,
	STUBBORN,
	LEFTOVER,
	ESCAPED,
};

/* One run of `paxosctl lock`. */
struct contender {
	/* Written by the observer. */
	_Atomic uint64_t order;		/* enum behavior */
	_Atomic uint64_t must_exit;
	/* Written by the holder. */
	_Atomic uint64_t token;
	_Atomic uint64_t process_group;
	_Atomic uint64_t behavior;	/* the order that is in effect */
	_Atomic uint64_t exited;
	_Atomic uint64_t holder;	/* the last challenge that it has read */
	/* Written by the client: the last challenge that came back from each floating address. */
	struct {
		_Atomic uint64_t direct;	/* in a probe to this host's MAC address */
		_Atomic uint64_t routed;	/* in one that followed the neighbor cache */
	} family[FAMILIES];
};

struct board {
	_Atomic uint64_t challenge;	/* the observer's clock */
	_Atomic uint64_t newest[HOSTS];	/* the index of each host's latest contender */
	struct contender contender[];
};

struct board *board_map(void);

#endif
