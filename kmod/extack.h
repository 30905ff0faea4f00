/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Netlink error messages (extended ACKs) with a buffer for formatted text, which struct
 * netlink_ext_ack lacks on older kernels.  Every extack that this module passes around is embedded
 * in a struct paxos_extack.  netlink/family.c sets one up for each netlink request.
 */
#ifndef _PAXOS_EXTACK_H
#define _PAXOS_EXTACK_H

#include <linux/netlink.h>

#include "../include/uapi/linux/paxos.h"

struct paxos_extack {
	struct netlink_ext_ack extack;
	char text[PAXOS_MESSAGE_TEXT_MAX + 1];	/* extack._msg may point here */
};

__printf(3, 4)
void paxos_extack(struct netlink_ext_ack *extack, const struct nlattr *attr,
		  const char *format, ...);

#endif /* _PAXOS_EXTACK_H */
