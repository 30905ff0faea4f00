/* SPDX-License-Identifier: GPL-2.0 */
/* The bindings of channels to netlink sockets.  See also core/transport/channel.h. */
#ifndef _PAXOS_NETLINK_CHANNEL_H
#define _PAXOS_NETLINK_CHANNEL_H

#include <linux/mutex.h>

#include "../core/transport/channel.h"

struct paxos_requester;
struct paxos_group;

struct paxos_channel_binding {
	char name[PAXOS_NAME_MAX + 1];
	/* Holds a reference.  The binding is free if this is NULL or its socket is closed. */
	struct paxos_requester *requester;
};

struct paxos_channels {
	struct mutex lock;		/* protects @closed and @binding */
	bool closed;
	struct paxos_channel_binding binding[PAXOS_CHANNELS_MAX];
	/* Messages received in this engine iteration.  Only the engine thread uses this list. */
	struct paxos_channel_message *first, *last;
};

void paxos_channels_init(struct paxos_channels *channels);
void paxos_channels_close(struct paxos_channels *channels);
void paxos_channels_receive(struct paxos_group *group, u32 member,
			    const struct paxos_message *segment);
void paxos_channels_deliver(struct paxos_group *group);

#endif /* _PAXOS_NETLINK_CHANNEL_H */
