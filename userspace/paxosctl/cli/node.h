/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_NODE_H
#define PAXOSCTL_NODE_H

#include "../../lib/health.h"
#include "../../lib/journal.h"
#include "output.h"

#define WHY_RECENT_MS 60000	/* a stray that came longer ago asks for nothing any more */

/* What is said of a node of a group, by whatever shows it. */
enum color state_color(unsigned int state);
enum color health_color(unsigned int health);
/* "2/3 (2 needed)", or "unknown" on a node that does not know the voters yet. */
#define QUORUM_TEXT_MAX 48
const char *quorum_text(const struct ipc_status *status, char text[QUORUM_TEXT_MAX]);
/* Removes the former members that the module still lists, for example after a salvage. */
void drop_former_members(struct ipc_status *status);
/* A joining node has reached the group, and peers do not talk to it until it is added. */
bool peer_awaits_admission(const struct ipc_status *status, const struct ipc_peer *peer);
const char *peer_role(const struct ipc_status *status, const struct ipc_peer *peer);
/* Is @peer a member whose log has other values than this node's, or than the other voters'? */
bool peer_differs(const struct ipc_peer *peer);
/* This node's log differs, and a majority of the voters works without it. */
bool others_agree(const struct ipc_status *status);
/* The HEALTH column of member list and peer list. */
const char *peer_listed_health(const struct ipc_peer *peer);
/* The HEALTH column of status and top. */
const char *peer_health(const struct ipc_status *status, const struct ipc_peer *peer);
/* Slots that @peer is behind @chosen. */
uint64_t peer_lag(const struct ipc_peer *peer, uint64_t chosen);
/* Slots that this node is behind its most advanced peer. */
uint64_t node_lag(const struct ipc_status *status);

/* Voters that are able to vote, including this node. */
unsigned int voters_able(const struct ipc_status *status);
/* The address of a member that does not answer although its other one does, or NULL. */
const union address *failed_address(const struct ipc_peer *peer);
/* The setting, mode or learn, in which @peer differs from this node; or NULL. */
const char *mismatched_setting(const struct ipc_status *status, const struct ipc_peer *peer);
/*
 * If nothing else explains a reduced failure tolerance, a link between two other nodes is down.
 * Returns the voters that can tell which one, as in "2, 3".  Otherwise returns NULL.
 */
#define VOTERS_TEXT_MAX (PAXOS_VOTERS_MAX * sizeof("65535, "))
const char *disconnected_voters(const struct ipc_status *status, char text[VOTERS_TEXT_MAX]);
/* A node stops receiving while too much waits for its disk, so the peers only seem silent. */
bool peers_unknown(const struct ipc_status *status);
/*
 * The failure tolerance is below that of the configuration, a voter is unable to vote, a link or an
 * address has failed, or the settings differ.
 */
bool group_degraded(const struct ipc_status *status);
/* Why @peer cannot vote: a reason code or its health.  NULL for a learner, unless it differs. */
const char *peer_obstacle(const struct ipc_peer *peer);
/* "2 of 3 voters can vote, failure tolerance 0; node 3: unreachable" */
#define GROUP_HEALTH_MAX 320
const char *group_health(const struct ipc_status *status, char text[GROUP_HEALTH_MAX]);

#endif
