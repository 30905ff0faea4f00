/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_UP_H
#define PAXOSCTL_UP_H

#include <jansson.h>

#include "../cli/args.h"
#include "../config/conf.h"

/* A configuration file and its group. */
struct up {
	struct ipc *ipc;
	struct conf conf;
	bool running;			/* before this command */
	bool too_early;			/* the disk or the address was absent before the start */
	struct ipc_group group;		/* node and cluster, once the group runs */
	bool left_out[PAXOS_NODES_MAX];	/* peers of the file that the kernel was not given */
};

/* These return an exit status; the error has been printed. */

/* Reads the file of @name (conf_read()), and finds out whether its group is running. */
int up_open(struct up *up, const char *name, bool must_run);
/* Places the file (conf_place()) and reads its keys, which the caller has to wipe. */
int up_prepare(struct up *up);
/* Starts the group with its peers, completely or not at all, or completes an interrupted start. */
int up_start(struct up *up);
/* For the commands that start a node even if its unit is masked. */
void up_warn_of_mask(const struct up *up);
/* paxosctl up FILE, without its output. */
int up_node(const char *file);
/* paxosctl init FILE --size SIZE, without its output and without waiting for the peers. */
int init_node(const char *file, uint64_t size);
/* Gives an existing group time to reject the new node of @file, which is running. */
int init_await_verdict(const char *file);

/* Was the start of the running group interrupted?  Call it before up_prepare(). */
bool up_is_incomplete(const struct up *up);

json_t *up_json(const struct up *up);
void up_print(const struct up *up);

#endif
