/* SPDX-License-Identifier: GPL-2.0 */
/* The systemd unit of a group. */
#ifndef PAXOSCTL_UNIT_H
#define PAXOSCTL_UNIT_H

#include "conf.h"

/* Would the unit run the node of @conf? */
bool unit_exists(const struct conf *conf);
/* A recovery masks the units of the old nodes, because Requires= starts even a disabled unit. */
bool unit_is_masked(const struct conf *conf);

/* These return an exit status.  The first four change nothing unless the unit exists. */
int unit_refuse_masked(const struct conf *conf);
/* The file must no longer describe the old node, or its disk must be erased. */
int unit_unmask(const struct conf *conf);
int unit_enable(const struct conf *conf);
int unit_stop(const struct conf *conf);
/* Does not wait for the node. */
int unit_restart(const struct conf *conf);
/* Stops the unit, if it exists and is not masked, and keeps it from starting at boot. */
int unit_disable(const struct conf *conf);

/* For the application's @unit, which may be NULL.  The second does not wait for it. */
int unit_check_service(const char *unit);
int unit_start_service(const char *unit, bool restart);

#endif
