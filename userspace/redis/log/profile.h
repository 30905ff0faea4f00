/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What an operation may use, compared with an unmodified Redis 7.0.
 *
 * The proposer attaches a profile to each operation: what its own server and all known peers
 * support.  Every host refuses what the profile excludes.  A host that lacks something which the
 * profile includes, and which the operation uses, stops.
 *
 * A name is a command ("hexpire"), an option ("set:ifeq") or a removed command ("-keys").
 */
#ifndef PAXOS_REDIS_PROFILE_H
#define PAXOS_REDIS_PROFILE_H

#include "../server/api.h"
#include "../server/bytes.h"

struct profile {
	uint32_t optional;	/* a bit for each of verdicts_optional[] */
	uint32_t databases;
	const char *names;	/* the other names, separated by spaces */
	size_t size;
};

/* For new operations. */
extern struct profile profile_offered;
/* Of the operation that is being executed.  Between operations, @databases is 0. */
extern struct profile profile_current;
/* The number of this host's databases. */
extern uint32_t profile_databases;

/* The module argument "allow": names separated by commas.  False if @names is malformed. */
bool profile_allow(const char *names);
bool profile_allows(const char *name);
void profile_open(void);
/* The server's commands have changed. */
void profile_refresh(void);
/* Computes profile_offered again, because the rules have changed. */
void profile_combine(void);

bool profile_has(const struct profile *profile, const char *name);
/* A node that is known to lack @name, or 0. */
unsigned int profile_node_without(const char *name);
/* A node that is known to reject a payload of this RDB version, or 0. */
unsigned int profile_node_rejecting(unsigned int version);

/* Appends the offered profile to @operation unless it is the default.  Returns the flag to set. */
uint32_t profile_attach(struct bytes *operation);
/* Takes the profile from the end of an operation, until profile_end(). */
void profile_begin(uint32_t operation, struct reader *reader);
void profile_end(void);

#endif
