/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_PLAN_H
#define PAXOSCTL_PLAN_H

#include <limits.h>

#include "../../lib/ipc.h"

/* What the first "sandbox up" decided.  It is saved before any other file is created. */
struct plan {
	unsigned int nodes;		/* 0: there is no sandbox */
	uint8_t cluster[16];
	uint16_t port[PAXOS_VOTERS_MAX];
	uint64_t size;			/* of each journal */
	bool shared;			/* with the members of @gid */
	uint32_t gid;
	bool locks;
	uint8_t kernel;			/* enum paxos_kernel, or 0 */
};

/* The sandbox's directory, which stays locked while it is open. */
struct sandbox {
	char directory[PAXOS_DEVICE_PATH_MAX - 32];
	int fd;				/* -1: it does not exist */
	struct plan plan;
};

/* The names that belong to one node. */
struct sandbox_node {
	char group[PAXOS_NAME_MAX + 1];
	char device[PAXOS_DEVICE_PATH_MAX + 1];
	char conf[PATH_MAX];
};

void sandbox_node(const struct sandbox *sandbox, unsigned int id, struct sandbox_node *node);
/* Is the journal @device, as a status names it, that of a sandbox node? */
bool sandbox_has_device(const char *device);

/* These return an exit status; the error has been printed. */

/* Locks the directory, if it exists.  sandbox_close() must follow, even after a failure. */
int sandbox_open(struct sandbox *sandbox);
void sandbox_close(struct sandbox *sandbox);
int sandbox_read_plan(struct sandbox *sandbox);
/* Gives @sandbox->plan a cluster and free ports, and saves it in a new directory. */
int sandbox_create(struct sandbox *sandbox);
/* Writes the key and the configuration files, except those that exist. */
int sandbox_write_files(const struct sandbox *sandbox);
/* Removes the sandbox's files and markers.  *@removed: there were any. */
int sandbox_remove_files(struct sandbox *sandbox, bool *removed);

#endif
