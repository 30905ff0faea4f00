/* SPDX-License-Identifier: GPL-2.0 */
/* This host's file, disk and node, as create and join set them up. */
#ifndef PAXOSCTL_HOST_H
#define PAXOSCTL_HOST_H

#include "../cli/args.h"
#include "../config/conf.h"
#include "../disk/layout.h"
#include "roster.h"

enum kind { KIND_UNSET, KIND_RAW, KIND_LIBPAXOS, KIND_REDIS, KIND_LOCKS, KIND_MACHINE };

/* How a host comes to replace a member. */
enum succession {
	SUCCESSION_REBUILT,		/* it has that member's address */
	SUCCESSION_OTHER,
	SUCCESSION_CORRECTED,		/* an unfinished join was for another member, or for none */
};

struct host {
	/* The options. */
	const char *device, *key_file, *gid, *address, *single_copy, *service;
	uint64_t size, retain;
	uint8_t kind;			/* enum kind */
	bool force;			/* the device may be erased */
	bool tie_breaker;
	const char *tie_breaker_host;	/* create */
	const char *replace;		/* join, as are the next two */
	bool learner, server;
	bool has_port;			/* a host on the command line has one */
	bool keeps_role;		/* create: the group decides the role of a member */

	struct ipc *ipc;
	struct conf list;		/* its peers are the hosts on the command line */
	struct conf conf;		/* the file with the options applied, or only those */
	bool configured;		/* the file exists */
	const char *differs;		/* a setting that an option changes; NULL: none */
	bool other_device;		/* --device is not the file's */
	struct conf_peer own;		/* this host's addresses, as far as they are known */
	struct device_label disk;	/* no node: the device holds none */
	bool written;			/* this command has written the file */
	uint16_t resumed;		/* the member that an interrupted join was to replace */
	struct roster roster;
};

bool host_parse_kind(struct value *value);

/* Changes the port of a @peer from host_parse(). */
void host_set_port(struct conf_peer *peer, in_port_t port);

/* Runs a command whose arguments are a group and @least to @most hosts. */
int host_run(const struct args *args, int least, int most, int (*run)(struct host *host));

/* The rest return an exit status, unless they are predicates. */

/* Parses FIRST[,SECOND] into @peer, without resolving a name. */
int host_parse(const char *text, struct conf_peer *peer);
/* Reads the file and the disk's label, and applies the options that are the same for any role. */
int host_open(struct host *host);
/* Changes a setting in @host->conf, unless @text is NULL. */
int host_set(struct host *host, int setting, const char *text);
/* inherit.c: applies the other options.  @in_group: the file's gid overrides a default. */
int host_apply_role(struct host *host, bool in_group);
/* The same, after the settings of the group and of the member that this host replaces, or 0. */
int host_inherit(struct host *host, uint16_t predecessor, enum succession how);
/* Completes the addresses of this host from its routes to the members. */
int host_find_addresses(struct host *host);

/* The address that this host sends from to reach @to, with @port; family 0 if there is no route. */
union address host_route_to(const union address *to, in_port_t port);
/* What the node listens on in a group with these peers; family 0: its own address. */
union address host_wildcard(const struct host *host, const struct conf_peer *peer,
			    unsigned int peers);

/* Does the disk hold a node of @cluster?  The same for the file's cluster. */
bool host_holds(const struct host *host, const uint8_t cluster[16]);
bool host_owns_disk(const struct host *host);
bool host_is_running(const struct host *host);
/* Is the disk a copy of that of a member which runs elsewhere, as in a cloned VM? */
bool host_is_copy(const struct host *host);

/* The steps.  Each does nothing if its result is already there, unless it writes the file. */

/*
 * Fails unless the disk is durable, and may be erased or holds no node.  @why explains that its
 * node is of no use.
 */
int host_check_format(const struct host *host, const char *why);
/*
 * Writes the file for the node of @layout.  A peer at this host's address is left out.  Unless @why
 * is NULL, it also erases and formats the disk.  If it refuses, the host is as it was.
 */
int host_set_up(struct host *host, const struct layout *layout, const struct conf_peer *peer,
		unsigned int peers, const char *why);
/* Gives the file, which lacks it, and the running node @peer. */
int host_add_peer(struct host *host, const struct conf_peer *peer);
/* Fails if the options contradict the file, which is not going to be written. */
int host_keep_file(const struct host *host);
/* Returns when the node has replayed its journal, with its @status. */
int host_start(struct host *host, struct ipc_status *status);
/* Say where the key goes: once it has been created here, and if it is missing here. */
void host_note_key(const struct host *host);
int host_fail_without_key(const struct host *host, const char *advice);
/* The unit of --service; NULL if there is none, or on a tie-breaker. */
const char *host_service(const struct host *host);
int host_start_service(const struct host *host);
/* Prints the result. */
int host_finish(struct host *host);

/* join.c: makes this host a member of the group that the roster or its own disk shows. */
int host_join(struct host *host);

#endif
