/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_SETTING_H
#define PAXOSCTL_SETTING_H

#include "../../lib/ipc.h"
#include "../cli/option.h"

#define SETTINGS_MAX 32
#define UNSET "unset"

/* The keys of a [group] section, which are also the options of group add. */
extern const struct option_row group_settings[SETTINGS_MAX];

/* The index of the row for a member of struct ipc_group_add. */
#define SETTING(member) setting_at(offsetof(struct ipc_group_add, member))
int setting_at(size_t offset);
const char *setting_key(int setting);
/* Returns a new reference, which is JSON null if the setting is unset. */
json_t *setting_json(int setting, const struct ipc_group_add *add);
/* The value as it is written in a file, or UNSET. */
const char *setting_text(int setting, const struct ipc_group_add *add, char *text, size_t size);
/* The setting of @add that a lock group cannot have, or -1. */
int setting_against_locks(const struct ipc_group_add *add);

#endif
