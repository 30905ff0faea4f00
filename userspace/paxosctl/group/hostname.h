/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_HOSTNAME_H
#define PAXOSCTL_HOSTNAME_H

#include <jansson.h>

#include "../cli/output.h"
#include "../config/conf.h"

/* The host names of a group's nodes, where they are known. */
struct hostnames {
	unsigned int count;
	struct {
		uint16_t node;
		char name[CONF_HOST_MAX + 1];
	} of[PAXOS_NODES_MAX + 1];
};

void hostnames_find(struct hostnames *names, const struct ipc_status *status);
/* NULL if @node has none. */
const char *hostname_of(const struct hostnames *names, uint16_t node);
/* Adds the member "name" to the object @json, if @node has one. */
void hostname_json(json_t *json, const struct hostnames *names, uint16_t node);
/* Adds the cell of @node, or the heading for node 0.  Without any names there is no such column. */
void hostname_cell(struct table *table, const struct hostnames *names, uint16_t node);

#endif
