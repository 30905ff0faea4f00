/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_FLOATING_H
#define PAXOSCTL_LOCK_FLOATING_H

#include <net/if.h>
#include <netinet/in.h>

/* A floating IPv4 address.  It disappears when the last copy of @tun is closed. */
struct floating {
	struct in_addr address;
	int tun;
	int packet;		/* socket for ARP */
};

/* Checks the address and creates its device, still without it.  Returns an exit status. */
int floating_prepare(struct floating *floating, struct in_addr address);
/* Assigns the address.  Returns 0 or a positive errno. */
int floating_assign(const struct floating *floating);
/* Sends a gratuitous ARP request on each Ethernet interface whose subnet contains the address. */
void floating_announce(const struct floating *floating);
void floating_close(struct floating *floating);

#endif
