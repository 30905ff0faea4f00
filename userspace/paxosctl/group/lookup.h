/* SPDX-License-Identifier: GPL-2.0 */
/* Which member an argument of the form HOST|ID means. */
#ifndef PAXOSCTL_LOOKUP_H
#define PAXOSCTL_LOOKUP_H

#include "../cli/args.h"
#include "../config/conf.h"

struct lookup_member {
	uint16_t node;
	union address address[4];	/* family 0: unused */
	const char *name;		/* as status shows it; may be NULL */
	bool here;			/* it belongs to this host */
	bool up;
	bool matches;			/* the result */
};

struct lookup {
	const union address *listen;		/* of any member, to resolve names as it does */
	in_port_t port;				/* of a HOST that has none; 0: any */
	const union address *destination;	/* where the member is moving; may be NULL */
	bool joining;				/* any loopback name means this host */
	unsigned int members;
	struct lookup_member member[PAXOS_NODES_MAX + 1];
};

/* These return an exit status. */

/* Marks the members that the host @text can mean.  There may be none, or several. */
int lookup_members(struct lookup *lookup, const char *text);

/*
 * Argument 1 as one member of the running group in argument 0.  An id is returned unchecked.
 * With @optional, a host that resolves but has no member is not an error, and yields node 0.
 */
int lookup_argument(const struct args *args, const union address *destination, bool optional,
		    uint16_t *node);

#endif
