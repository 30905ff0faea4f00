/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_PEERS_H
#define PAXOSCTL_PEERS_H

#include "../../lib/ipc.h"
#include "../cli/output.h"

#define ADDRESSES_TEXT_MAX (2 * ADDRESS_TEXT_MAX + 5)

/* "FIRST and SECOND", or only FIRST if @second has family 0. */
const char *addresses_print(const union address *first, const union address *second,
			    char text[ADDRESSES_TEXT_MAX]);

/* How a peer is shown, by peer list and by status. */
json_t *peer_json(const struct ipc_peer *peer);
void peer_heard_cell(struct table *table, const struct ipc_peer *peer);
void peer_rtt_cell(struct table *table, const struct ipc_peer *peer);
/* The columns LOSS and WINDOW. */
void peer_path_cells(struct table *table, const struct ipc_peer *peer);
/* A table of the peers that have two addresses; nothing if none has. */
void peer_print_networks(const struct ipc_peer *list, unsigned int count);

#endif
