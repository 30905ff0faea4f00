/* SPDX-License-Identifier: GPL-2.0 */
/* The netlink side of channels: which socket receives which channel.  See core/transport/channel.h. */
#ifndef _PAXOS_NETLINK_CHANNEL_H
#define _PAXOS_NETLINK_CHANNEL_H

#include <linux/mutex.h>

#include "../core/transport/channel.h"

struct paxos_requester;
struct paxos_group;

struct paxos_channel_binding {
	char name[PAXOS_NAME_MAX + 1];
	struct paxos_requester *requester;	/* with a reference; NULL or closed: this entry is free */
};

struct paxos_channels {
	struct mutex lock;		/* protects @closed and @binding */
	bool closed;
	struct paxos_channel_binding binding[PAXOS_CHANNELS_MAX];
	/* Arrived during this run of the engine.  Only its thread uses these. */
	struct paxos_channel_message *first, *last;
};

void paxos_channels_init(struct paxos_channels *channels);
void paxos_channels_close(struct paxos_channels *channels);
void paxos_channels_receive(struct paxos_group *group, u32 member,
			    const struct paxos_message *segment);
void paxos_channels_deliver(struct paxos_group *group);

#endif /* _PAXOS_NETLINK_CHANNEL_H */
