/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_REKEY_H
#define PAXOSCTL_REKEY_H

#include "../../lib/ipc.h"

#define REKEY_OBSTACLE_MAX 256

/* The ids of the keys that @add asks for.  Its key files must have been read. */
struct ipc_keys rekey_wanted(const struct ipc_group_add *add, const uint8_t cluster[16]);

/* Sets *@id to a key of @keys that was dropped from this node earlier; false if none was. */
bool rekey_find_retired(const struct ipc_keys *keys, const uint8_t cluster[16], uint16_t node,
			uint32_t *id);

/*
 * Explains in @obstacle why the node cannot change to @wanted; leaves it empty if it can.
 * Returns true if the obstacle is a peer's keys, which may be about to change.
 */
bool rekey_check(const struct ipc_status *status, const struct ipc_keys *wanted, bool force,
		 char obstacle[REKEY_OBSTACLE_MAX]);

/* Changes the keys from those of @before to those of @add.  0 or a negative errno. */
int rekey_apply(struct ipc *ipc, const struct ipc_status *before,
		const struct ipc_group_add *add, bool force);
/* Returns to the keys of @before; false if that is no longer possible. */
bool rekey_undo(struct ipc *ipc, const struct ipc_status *before);

#endif
