/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_FLOATING_H
#define PAXOSCTL_LOCK_FLOATING_H

#include "interfaces.h"

/* Descriptors that a forked process must keep open.  Unused ones are -1. */
enum {
	FLOATING_POLL,		/* readable when floating_serve() has work */
	FLOATING_TUN,		/* the addresses disappear when its last copy is closed */
	FLOATING_EVENTS,	/* link and address events */
	FLOATING_ARP,
	FLOATING_NDP,
	FLOATING_FDS,
};

/*
 * The floating addresses of one request.  With an empty list, all functions do nothing.
 *
 * Waiters and holders call floating_serve() whenever fd[FLOATING_POLL] is readable or the time
 * floating_due_us() has come.  They must not block for long, because a holder answers IPv6 neighbor
 * solicitations there.
 */
struct floating {
	const struct floating_list *list;
	struct floating_links links[FLOATING_ADDRESSES_MAX];
	bool foreign[FLOATING_ADDRESSES_MAX];	/* another program has assigned it on this host */
	bool rival[FLOATING_ADDRESSES_MAX];	/* another host has answered for it */
	int fd[FLOATING_FDS];
	uint32_t index;			/* of the tun device */
	bool assigned;
	unsigned int announced;		/* times since the assignment or the last link event */
	uint64_t announced_us, surveyed_us;
	char fault[160];		/* such as "eth0 has no carrier"; empty: none */
	uint64_t fault_us;		/* the fault counts from then on */
};

/*
 * Checks the addresses and creates their device, still without them.  Returns an exit status.
 * A link that is down is a fault, not an error.  Call floating_close() even after a failure.
 */
int floating_prepare(struct floating *floating, const struct floating_list *list,
		     const char *group);
/* Ties the addresses to the lock of @device, and assigns and announces them.  0 or an errno. */
int floating_assign(struct floating *floating, int device);
/* Handles events, restores removed addresses and sends what is due.  It may be called any time. */
void floating_serve(struct floating *floating);
/* The now_us() at which that is due without an event, or UINT64_MAX. */
uint64_t floating_due_us(const struct floating *floating);
void floating_close(struct floating *floating);

#endif
