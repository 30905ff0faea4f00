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
/* The setting that reserves the log of @add for a kernel module, if log_is_reserved(). */
int setting_reserving(const struct ipc_group_add *add);
/* A setting of @add that cannot be combined with that one, or -1. */
int setting_conflict(const struct ipc_group_add *add);
#define CONFLICT_REASON "one kernel module owns the log, and trims it"

/* The start of the row for --kernel, in each command that has it. */
#define KERNEL_OPTION "kernel", "machine|exclusive", "reserve the log for a kernel module", \
	AS_CHOICE(kernel, PAXOS_KERNEL_MACHINE, PAXOS_KERNEL_EXCLUSIVE)

#endif
