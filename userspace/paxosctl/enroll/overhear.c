// SPDX-License-Identifier: GPL-2.0
/*
 * A node keeps sending HELLOs to a member that has gone silent.  A wiped host can therefore find
 * members that nobody has told it about.  Their datagrams are not authenticated here, so a sender
 * is only an address to ask at.
 */
#include <endian.h>
#include <poll.h>
#include <unistd.h>

#include "../cli/output.h"
#include "overhear.h"

#include "../../../kmod/core/format/datagram.h"

#define POLL_MS 50
#define QUEUED_MAX 1024		/* datagrams that are read after the time is up */

void overhear_begin(struct overhearing *overhearing, const union address *listen)
{
	int fd = socket(listen->family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), on = 1;

	*overhearing = (struct overhearing) {
		.fd = fd, .end_us = now_us() + ROSTER_SILENCE_MS * 1000ull,
	};
	if (fd >= 0 && listen->family == AF_INET6)
		setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof(on));
	if (fd >= 0 && bind(fd, (const void *)listen, address_size(listen)))
		overhear_end(overhearing);
}

/* Returns false if no datagram is queued. */
static bool receive(struct overhearing *overhearing, struct roster *roster)
{
	union address source = {};
	socklen_t size = sizeof(source);
	uint32_t magic = 0;

	if (recvfrom(overhearing->fd, &magic, sizeof(magic), 0, (void *)&source, &size) < 0)
		return false;
	/* A member that is too old to work with this host still shows that the group exists. */
	if (le32toh(magic) != PAXOS_MAGIC_V1 && le32toh(magic) != PAXOS_MAGIC_V2)
		return true;
	roster_add_seed(roster, &source);
	for (unsigned int i = 0; i < roster->seeds; i++)
		overhearing->heard[i] |= address_equal(&roster->seed[i], &source);
	return true;
}

void overhear_collect(struct overhearing *overhearing, struct roster *roster)
{
	struct pollfd ready = { overhearing->fd, POLLIN, 0 };

	if (ready.fd < 0)
		return;
	while (now_us() < overhearing->end_us)
		if (!receive(overhearing, roster))
			poll(&ready, 1, POLL_MS);
	for (int i = 0; i < QUEUED_MAX; i++)
		if (!receive(overhearing, roster))
			break;
}

void overhear_end(struct overhearing *overhearing)
{
	if (overhearing->fd >= 0)
		close(overhearing->fd);
	overhearing->fd = -1;
}
