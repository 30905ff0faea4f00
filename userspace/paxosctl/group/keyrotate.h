/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_KEYROTATE_H
#define PAXOSCTL_KEYROTATE_H

#include "../cli/args.h"
#include "conf.h"

extern const struct command key_rotate_command;

/* If the key of @conf is being rotated, makes sure that a background process finishes that. */
void rotation_resume(const struct conf *conf);

#endif
