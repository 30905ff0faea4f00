/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_RESOLVE_H
#define PAXOSCTL_RESOLVE_H

#include "../cli/args.h"
#include "conf.h"

/*
 * Sets the address of @peer from its host name, in @family unless that is AF_UNSPEC.
 * On failure the peer is left without an address, and has an error and a problem.
 */
void resolve_peer(struct conf_peer *peer, sa_family_t family);
/* The name follows this host's addresses: treat even a single current one as a failure. */
void resolve_reject_own(struct conf_peer *peer);
/* The group spans several hosts: treat a name that resolved to loopback as a failure. */
void resolve_reject_loopback(struct conf_peer *peer);
/* Resolves a peer of a node that listens on @listen, and rejects an unreachable loopback. */
void resolve_for(struct conf_peer *peer, const union address *listen);

/* Argument @at as an address or a host name, for the group in argument 0.  An exit status. */
int resolve_argument(const struct args *args, int at, union address *address);

void address_from_socket(union address *address, const struct sockaddr *from, in_port_t port);

#endif
