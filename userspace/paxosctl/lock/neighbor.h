/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_NEIGHBOR_H
#define PAXOSCTL_LOCK_NEIGHBOR_H

#include "interfaces.h"

struct solicitation {
	union address target;		/* family 0: the message was invalid */
	struct sockaddr_in6 sender;
	int index;			/* of the interface */
};

/* These return a non-blocking socket, or -1 and errno. */
int arp_open(void);
int ndp_open(void);

void arp_announce(int arp, const struct floating_link *link, const union address *ip);
/* Returns false if no message is waiting.  @ip has family 0 unless it answers a probe. */
bool arp_receive(int arp, union address *ip, unsigned char mac[ETH_ALEN]);
/* Also subscribes to the solicitations for @ip on @link. */
void ndp_announce(int ndp, const struct floating_link *link, const union address *ip);
/* Returns false if no message is waiting. */
bool ndp_receive(int ndp, struct solicitation *solicitation);
void ndp_answer(int ndp, const struct floating_link *link, const struct solicitation *solicitation);

#endif
