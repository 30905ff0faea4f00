/* SPDX-License-Identifier: GPL-2.0 */
/* The systemd unit of a group. */
#ifndef PAXOSCTL_UNIT_H
#define PAXOSCTL_UNIT_H

#include "../group/conf.h"

/* These return an exit status.  They do nothing where the unit would not run the node of @conf. */
int unit_enable(const struct conf *conf);
int unit_stop(const struct conf *conf);

#endif
