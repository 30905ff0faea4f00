/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_SETTING_H
#define PAXOSCTL_SETTING_H

#include "../../lib/ipc.h"

/* What may be said of a group: by an option of group add, or a key of its file. */
enum setting {
	SETTING_DEVICE,
	SETTING_LISTEN,
	SETTING_INSECURE,
	SETTING_HEARTBEAT,
	SETTING_ELECTION,
	SETTING_MODE,
	SETTING_LEARN,
	SETTING_ROLE,
	SETTING_NODE,
	SETTING_GID,
	SETTING_RETAIN,
	SETTING_GID_SNAPSHOTS,
	SETTING_KEY_FILE,
	SETTING_NEXT_KEY_FILE,
	SETTING_PRIORITY,
	SETTING_LEADER,
	SETTING_LOCKS,
	SETTING_CLUSTER,
	SETTINGS
};

/* Names by enum setting, ended by NULL. */
extern const char *const setting_names[SETTINGS + 1];

#define SETTING_WANTS_MAX 64
/*
 * Put what @text says of @setting into @add; paths are not copied.
 * False: @text is no good, and @wants says what would be.
 */
bool setting_take(enum setting setting, const char *text, struct ipc_group_add *add,
		  char wants[SETTING_WANTS_MAX]);
/* The same for a priority, which a [peer] section may have as well. */
bool setting_take_priority(const char *text, uint8_t *priority, char wants[SETTING_WANTS_MAX]);
/* The same for the leader setting. */
bool setting_take_leader(const char *text, bool *never, char wants[SETTING_WANTS_MAX]);
/* The value of that setting, as it is written in a file. */
const char *setting_leader_text(bool never);
/* What else can be said of such a @text, to end a message with; may be empty. */
const char *setting_hint(enum setting setting, const char *text);
/* The setting of @add that a lock group cannot have; SETTINGS: there is no conflict. */
enum setting setting_against_locks(const struct ipc_group_add *add);

#endif
