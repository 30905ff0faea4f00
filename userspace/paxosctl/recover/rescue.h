/* SPDX-License-Identifier: GPL-2.0 */
/* Exactly-once delivery of the values that follow a missing slot: see rescue.c. */
#ifndef PAXOSCTL_RESCUE_H
#define PAXOSCTL_RESCUE_H

#include "../core.h"

struct rescue;

/* Rescued values get client ids from @client on, which must not be 0. */
struct rescue *rescue_new(uint64_t client);
void rescue_free(struct rescue *rescue);

/* Must be called for each missing slot. */
void rescue_skip(struct rescue *rescue);
/*
 * Must be called for each entry after the first missing slot, before @table applies it, unless its
 * condition fails.  It may change the entry's proposal id.  Returns false if the entry must be
 * reported as missing.
 */
bool rescue_entry(struct rescue *rescue, const struct paxos_table *table,
		  struct paxos_entry *entry);
/*
 * Must be called for each entry, after rescue_entry() and before @table applies it.  It removes the
 * order of an entry whose predecessors are in missing slots.
 */
void rescue_order(struct rescue *rescue, const struct paxos_table *table,
		  struct paxos_entry *entry);

#endif
