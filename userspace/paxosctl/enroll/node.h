/* SPDX-License-Identifier: GPL-2.0 */
/* The steps that stop and start a configured node.  These return an exit status. */
#ifndef PAXOSCTL_PROCEDURE_NODE_H
#define PAXOSCTL_PROCEDURE_NODE_H

#include "../config/conf.h"

/* As paxosctl wait, without its output. */
int node_wait(const struct conf *conf, const char *condition);
int node_stop(const struct conf *conf);
/* Starts the node from its file unless it runs, and waits until it has replayed its journal. */
int node_start(const struct conf *conf, struct ipc_status *status);

/*
 * Give a node that has just started the time of an election to find its peers and the leader.  It
 * is no error if it does not, because the group may lack a quorum.  Updates @status.
 */
int node_rejoin(const struct conf *conf, struct ipc_status *status);

#endif
