/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_KEYROTATE_H
#define PAXOSCTL_KEYROTATE_H

#include "../cli/args.h"
#include "../config/conf.h"

#define ROTATION_SUFFIX ".rotating"
#define ROTATION_PATH_MAX (PATH_MAX + sizeof(ROTATION_SUFFIX))

extern const struct command key_rotate_command;

/* If the key of @conf is being rotated, makes sure that a background process finishes that. */
void rotation_resume(const struct conf *conf);
/* Does the configuration @file show a rotation?  @sending: its key_file is the new key. */
bool rotation_find(const char *file, char new_path[ROTATION_PATH_MAX], bool *sending);

#endif
